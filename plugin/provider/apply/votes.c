/* Inconsistency voting. If a write-set fails on a minority, those nodes are inconsistent and
 * leave. If it fails alike on a majority because of the data, it counts nowhere, and nodes that
 * applied it leave.
 * Without a vote, one node with a different table could make all other nodes leave. */
#include "plugin/provider/apply/votes.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/discarded.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/order/ballot.h"
#include "plugin/server/constants.h"

#include "sst/donor/request.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define KEPT 32                /* finished votes that are kept */
#define LOST_LIMIT_US 10000000 /* the wait for a primary component that was lost during a vote */
#define POLL_US 500000
#define ASKED_AT_ONCE 8
#define VISITS_TO_ASK 5 /* one call of ls_votes_ask_again() in this many asks */

void ls_votes_start(struct ls_provider *p, uint64_t known_upto)
{
    ls_mutex_lock(&p->lock);
    p->apply->votes.before = ls_monitor_position(&p->apply_order);
    p->apply->votes.by = p->cluster.self;
    p->apply->votes.known_upto = known_upto;
    p->apply->votes.forgotten_upto = 0;
    p->apply->votes.recovery_index = 0;
    p->apply->votes.excused_upto = ls_ddl_mark_interrupted(p);
    p->apply->votes.count = 0; /* votes that still matter are delivered again from the log */
    p->apply->votes.dropped_count = 0;
    atomic_store(&p->apply->votes.next, INT64_MAX);
    ls_mutex_unlock(&p->lock);
}

void ls_votes_copied(struct ls_provider *p, int64_t position, const struct ls_uuid *donor,
                     uint64_t index)
{
    ls_mutex_lock(&p->lock);
    p->apply->votes.before = position;
    p->apply->votes.by = *donor;
    p->apply->votes.known_upto = index;
    p->apply->votes.excused_upto = 0;
    ls_outcomes_inherit(&p->apply->outcomes, position);
    ls_mutex_unlock(&p->lock);
}

/* ---- the table of votes; `lock` is held ---- */

static struct ls_voting *find(struct ls_provider *p, int64_t seqno)
{
    for (size_t i = 0; i < p->apply->votes.count; i++) {
        if (p->apply->votes.held[i].ballot.seqno == seqno) {
            return &p->apply->votes.held[i];
        }
    }
    return NULL;
}

static bool is_over(const struct ls_voting *v)
{
    return v->decided && v->compared && !v->awaited;
}

/* Starts a vote. Once there are KEPT, it replaces the oldest finished one; otherwise the table
 * grows. */
static struct ls_voting *begin(struct ls_provider *p, int64_t seqno)
{
    struct ls_votes *all = &p->apply->votes;
    struct ls_voting *v = NULL;

    LS_ASSERT(find(p, seqno) == NULL); /* a seqno has one vote, and so one result */
    for (size_t i = 0; all->count >= KEPT && i < all->count; i++) {
        struct ls_voting *at = &all->held[i];
        if (is_over(at) && (v == NULL || at->ballot.seqno < v->ballot.seqno)) {
            v = at;
        }
    }
    if (v == NULL && all->count == all->capacity) {
        all->capacity = all->capacity == 0 ? KEPT : 2 * all->capacity;
        all->held = ls_resize(all->held, all->capacity * sizeof(*all->held));
    }
    if (v == NULL) {
        v = &all->held[all->count++];
    } else if (v->ballot.seqno > all->forgotten_upto) {
        all->forgotten_upto = v->ballot.seqno;
    }
    /* This node may have forgotten its own outcome. Then it must not answer a node that has only
     * read in the log that the write-set failed everywhere. A node that has found no result there
     * asks again. */
    bool forgotten = seqno <= all->forgotten_upto;
    *v = (struct ls_voting){.ballot = {.seqno = seqno},
                            .since_us = ls_clock_us(),
                            .answered = forgotten || seqno <= all->before,
                            .compared = forgotten};
    return v;
}

static struct ls_voting *find_or_begin(struct ls_provider *p, int64_t seqno)
{
    struct ls_voting *v = find(p, seqno);

    return v != NULL ? v : begin(p, seqno);
}

void ls_votes_note_dropped(struct ls_provider *p, int64_t seqno)
{
    struct ls_votes *all = &p->apply->votes;

    ls_mutex_lock(&p->lock);
    all->dropped[all->dropped_count++ % LS_VOTES_DROPPED] = seqno;
    ls_mutex_unlock(&p->lock);
}

static bool was_dropped(const struct ls_votes *all, int64_t seqno)
{
    for (size_t i = 0; i < all->dropped_count && i < LS_VOTES_DROPPED; i++) {
        if (all->dropped[i] == seqno) {
            return true;
        }
    }
    return false;
}

/* This node's outcome of the write-set, once it is applied. */
static uint64_t own_value(const struct ls_provider *p, const struct ls_voting *v)
{
    uint64_t value = LS_VOTE_SUCCESS;

    if (v->failed) {
        return v->own;
    }
    if (v->ballot.seqno <= p->apply->votes.before) {
        ls_ballot_get(&v->ballot, &p->apply->votes.by, &value);
        const struct ls_vote_failure named = ls_vote_failure_of(value);
        if (named.is_local) { /* that member may have tried again without a result */
            value = LS_VOTE_SUCCESS;
        } else if (v->decided && named.is_traceless && ls_vote_failure_of(v->result).is_traceless) {
            value = v->result;
        }
    } else if (was_dropped(&p->apply->votes, v->ballot.seqno)) {
        value = v->decided
                    ? v->result
                    : ls_ballot_dropped_answer(&v->ballot, &p->cluster.config, &p->cluster.self);
    } else if (!v->decided || v->result != LS_VOTE_SUCCESS) {
        const struct ls_own_failure f = ls_outcomes_failure(&p->apply->outcomes, v->ballot.seqno);
        value = ls_ballot_hidden_answer(&v->ballot, f.error, &f.origin);
    }
    return value;
}

static bool is_outvoted(const struct ls_provider *p, const struct ls_voting *v)
{
    bool known = !v->failed && v->ballot.seqno <= p->apply->votes.before &&
                 v->result_index <= p->apply->votes.known_upto;

    return !known && v->ballot.seqno > p->apply->votes.excused_upto &&
           !ls_vote_is_alike(own_value(p, v), v->result);
}

/* A node asks and answers in seqno order, and not past an open question of its own. Otherwise two
 * nodes could vote each other out. */
static bool follows_own_question(const struct ls_provider *p, const struct ls_voting *v)
{
    for (size_t i = 0; i < p->apply->votes.count; i++) {
        const struct ls_voting *own = &p->apply->votes.held[i];
        if (own->marks && own->ballot.seqno < v->ballot.seqno) {
            return true;
        }
    }
    return false;
}

static bool is_asked(const struct ls_provider *p, const struct ls_voting *v)
{
    return !v->decided && !v->answered && !v->awaited && v->ballot.count > 0 &&
           !ls_ballot_get(&v->ballot, &p->cluster.self, NULL) && !follows_own_question(p, v);
}

static void note_next(struct ls_provider *p)
{
    int64_t next = INT64_MAX;

    for (size_t i = 0; i < p->apply->votes.count; i++) {
        const struct ls_voting *v = &p->apply->votes.held[i];
        if ((is_asked(p, v) || (v->decided && !v->compared && !v->awaited)) &&
            v->ballot.seqno < next) {
            next = v->ballot.seqno;
        }
    }
    atomic_store(&p->apply->votes.next, next);
}

/* ---- answering, and comparing with the result ---- */

static void order(struct ls_provider *p, const struct ls_vote *vote)
{
    uint8_t buf[64];
    struct ls_writer w = ls_writer_init(buf, sizeof(buf));
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        bool fits = ls_vote_encode(vote, &w);
        LS_ASSERT(fits);
        (void)ls_engine_submit_control(e, LS_ENTRY_RECORD, buf, (size_t)(w.pos - buf));
        ls_node_drop_engine(p);
    }
}

/* A replica neither asks nor answers. It orders only an error that the voters share. */
static void submit(struct ls_provider *p, const struct ls_vote *vote)
{
    if (!ls_replica_is(p)) {
        order(p, vote);
    }
}

/* Answers the vote at `next`, or compares this node with its result, if that write-set is applied.
 * False if there is nothing to do. */
static bool settle_next(struct ls_provider *p, int64_t applied)
{
    struct ls_vote own = {.seqno = 0};
    bool outvoted = false, releases = false;

    ls_mutex_lock(&p->lock);
    struct ls_voting *v = find(p, atomic_load(&p->apply->votes.next));
    if (v != NULL && v->ballot.seqno <= applied) {
        own.seqno = v->ballot.seqno;
        own.value = own_value(p, v);
        outvoted = v->decided && is_outvoted(p, v);
        v->compared = v->compared || v->decided;
        v->answered = true;
        releases = v->marks && v->decided;
        v->marks = v->marks && !releases;
    }
    bool answers = own.seqno > 0 && !v->decided;
    note_next(p);
    ls_mutex_unlock(&p->lock);
    if (answers) {
        submit(p, &own);
    } else if (outvoted) {
        ls_fatal_outvoted(p, own.seqno, own.value);
    }
    if (releases) {
        ls_ddl_mark_release(p);
    }
    return own.seqno > 0;
}

void ls_votes_applied(struct ls_provider *p)
{
    /* One thread moves the position and another moves `next`. The fence lets at least one of them
     * see both. */
    atomic_thread_fence(memory_order_seq_cst);
    while (atomic_load_explicit(&p->apply->votes.next, memory_order_relaxed) <=
               ls_monitor_position(&p->apply_order) &&
           !atomic_load(&p->state.inconsistent) &&
           settle_next(p, ls_monitor_position(&p->apply_order))) {
    }
}

/* ---- votes in the log ---- */

/* A write-set that fails alike on all nodes is a conflict like any other, and no event. */
static bool has_dissent(const struct ls_ballot *b, uint64_t result)
{
    for (uint32_t i = 0; i < b->count; i++) {
        if (!ls_vote_failure_of(b->votes[i].value).is_local &&
            !ls_vote_is_alike(b->votes[i].value, result)) {
            return true;
        }
    }
    return false;
}

static bool is_of_data(uint64_t value)
{
    return value != LS_VOTE_SUCCESS && !ls_vote_failure_of(value).is_local;
}

static bool has_error_of_data(const struct ls_ballot *b)
{
    for (uint32_t i = 0; i < b->count; i++) {
        if (is_of_data(b->votes[i].value)) {
            return true;
        }
    }
    return false;
}

/* `lock` is held. */
static void log_vote(struct ls_provider *p, const struct ls_entry *e, const struct ls_vote *v,
                     bool first)
{
    int at_index = ls_config_index_of(&p->cluster.config, &e->sub.origin);
    struct ls_gtid at = {.uuid = p->cluster.group, .seqno = v->seqno};
    char gtid[LS_GTID_STR_SIZE], value[32] = "success";
    const struct ls_vote_failure named = ls_vote_failure_of(v->value);

    if (named.error != 0) {
        snprintf(value, sizeof(value), "%serror %u", named.is_local ? "local " : "", named.error);
    } else if (v->value != LS_VOTE_SUCCESS) {
        snprintf(value, sizeof(value), "error %016llx", (unsigned long long)v->value);
    }
    if (e->index <= p->apply->votes.known_upto) {
        return; /* an earlier process has logged it */
    }
    if (v->is_result) {
        ls_info("Vote on %s: the result: %s. Winner: %016llx", ls_gtid_format(&at, gtid), value,
                (unsigned long long)v->value);
        if (has_dissent(&find(p, v->seqno)->ballot, v->value)) {
            ls_timeline_add(&p->timeline, "vote", LS_TIMELINE_WARNING,
                            "Inconsistency vote on seqno %lld: nodes that %s it must leave",
                            (long long)v->seqno,
                            v->value == LS_VOTE_SUCCESS ? "could not apply"
                                                        : "did not have the majority's error on");
        }
        return;
    }
    ls_info("Member %d(%s) %s vote on %s,%016llx: %s", at_index,
            at_index >= 0 ? p->cluster.config.members[at_index].name : "that has left",
            first            ? "initiates"
            : named.is_local ? "abstains from"
                             : "responds to",
            ls_gtid_format(&at, gtid), (unsigned long long)v->value, value);
}

/* Counts the origin of the rows as having them if it cannot answer, as when it is paused as a
 * donor. Otherwise one node that lacks a row could undo the write-set for all nodes. `lock` is
 * held. */
static void count_silent_writer(struct ls_provider *p, struct ls_voting *v)
{
    const struct ls_member *m = ls_config_find(&p->cluster.config, &v->writer);

    if (m != NULL && m->state != LS_NODE_SYNCED) {
        ls_ballot_add(&v->ballot, &v->writer, LS_VOTE_SUCCESS);
    }
}

/* Whether the origin of the rows has yet to vote. It will, or it will soon be gone and count as
 * having them. */
static bool writer_is_awaited(const struct ls_provider *p, const struct ls_voting *v)
{
    const struct ls_member *m = ls_config_find(&p->cluster.config, &v->writer);

    return m != NULL && m->state == LS_NODE_SYNCED && !m->replica &&
           !ls_ballot_get(&v->ballot, &v->writer, NULL);
}

/* `lock` is held. */
static bool may_overrule(const struct ls_provider *p, const struct ls_voting *own)
{
    const struct ls_votes *all = &p->apply->votes;
    struct ls_ballot_prospects s = {.asked_us = own->since_us,
                                    .unproven = all->recovery_index != 0};

    for (size_t i = 0; i < all->count; i++) {
        s.unjudged = s.unjudged || (all->held[i].decided && !all->held[i].compared);
    }
    return !atomic_load(&p->state.inconsistent) && ls_ballot_may_overrule(&s, ls_clock_us());
}

/* `lock` is held. */
static struct ls_ballot_origin origin_of(const struct ls_provider *p, const struct ls_failure *f)
{
    return (struct ls_ballot_origin){.id = f->origin,
                                     .incarnation = f->incarnation,
                                     .lacks_ok =
                                         f->own.has_client || f->seqno <= p->settings.vote_upto,
                                     .may_be_mistake = f->own.is_statement && !f->own.is_of_system};
}

/* Only a node on which the write-set has failed knows its origin. `lock` is held. */
static bool decide_unapplied(const struct ls_provider *p, const struct ls_voting *v, bool late,
                             uint64_t *result)
{
    const enum ls_origin_state origin =
        v->failed ? ls_ballot_origin_state(&v->ballot, &p->cluster.config, &v->origin)
                  : LS_ORIGIN_AWAITED;
    const struct ls_ballot_terms terms = {.late = late,
                                          .lacks_ok = origin == LS_ORIGIN_HAS_FAILED,
                                          .majority_suffices = v->origin.may_be_mistake &&
                                                               p->settings.vote_policy == 0};

    return origin != LS_ORIGIN_AWAITED &&
           ls_ballot_decide_unapplied(&v->ballot, &p->cluster.config, &terms, result) &&
           (!late || *result == LS_VOTE_SUCCESS || may_overrule(p, v));
}

/* Counts a vote from the log. True if this node should submit *result: the outcome has become
 * certain, which makes every member submit it, or a node that asks again has missed it. `lock` is
 * held. */
static bool take_vote(struct ls_provider *p, const struct ls_entry *e, struct ls_voting *v,
                      const struct ls_vote *vote, struct ls_vote *result)
{
    bool again = ls_ballot_get(&v->ballot, &e->sub.origin, NULL);
    /* A vote from before this connection is asked again if it has no result. */
    bool past = e->index < p->cluster.known_upto;

    if (!again) {
        log_vote(p, e, vote, is_of_data(vote->value) && !has_error_of_data(&v->ballot));
        ls_ballot_add(&v->ballot, &e->sub.origin, vote->value);
    }
    if (!ls_uuid_is_zero(&vote->writer)) { /* the origin is gone, and counts as having the rows */
        ls_ballot_add(&v->ballot, &vote->writer, LS_VOTE_SUCCESS);
    }
    v->answered = past || (v->answered && !again);
    *result = (struct ls_vote){.is_result = true, .seqno = vote->seqno, .value = v->result};
    if (past || v->decided) {
        return !past && again && !ls_uuid_equal(&e->sub.origin, &p->cluster.self);
    }
    bool late = ls_clock_us() - v->since_us > LS_VOTE_LATE_US;
    if (late) {
        count_silent_writer(p, v);
    }
    if (decide_unapplied(p, v, late, &result->value)) {
        return true;
    }
    /* Without the nodes that do not answer, only a node that has the error may declare it the
     * result: only such a node knows the origin of the rows. */
    return ls_ballot_decide(&v->ballot, &p->cluster.config, p->settings.vote_policy, late,
                            &result->value) &&
           (!late || result->value == LS_VOTE_SUCCESS ||
            (own_value(p, v) != LS_VOTE_SUCCESS && !writer_is_awaited(p, v) && may_overrule(p, v)));
}

static bool is_decided(struct ls_provider *p, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    const struct ls_voting *v = find(p, seqno);
    bool decided = v != NULL && v->decided;
    ls_mutex_unlock(&p->lock);
    return decided;
}

void ls_votes_deliver(struct ls_provider *p, const struct ls_entry *e, const struct ls_vote *vote)
{
    struct ls_vote result;
    bool certain = false;

    if (vote->is_result && vote->value != LS_VOTE_SUCCESS && !is_decided(p, vote->seqno)) {
        ls_discarded_note_result(p, e, vote->seqno);
    }
    ls_mutex_lock(&p->lock);
    struct ls_voting *v = find_or_begin(p, vote->seqno);
    if (!vote->is_result) {
        certain = take_vote(p, e, v, vote, &result);
    } else if (!v->decided) {
        log_vote(p, e, vote, false);
        v->decided = true;
        v->result = vote->value;
        v->result_index = e->index;
    }
    note_next(p);
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    if (certain) {
        submit(p, &result);
    }
    ls_votes_applied(p);
}

void ls_votes_retract(struct ls_provider *p, const struct ls_entry *e)
{
    struct ls_sst_request r;
    struct ls_error err = {};

    if (ls_sst_request_decode(e->payload, e->size, &r, &err) != LS_OK || r.ist_wanted) {
        return;
    }
    ls_mutex_lock(&p->lock);
    for (size_t i = 0; i < p->apply->votes.count; i++) {
        if (!p->apply->votes.held[i].decided) {
            ls_ballot_retract(&p->apply->votes.held[i].ballot, &r.joiner);
        }
    }
    note_next(p);
    ls_mutex_unlock(&p->lock);
}

/* Returns success if there is no result. */
static uint64_t result_on(struct ls_provider *p, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    const struct ls_voting *v = find(p, seqno);
    const uint64_t result = v != NULL && v->decided ? v->result : LS_VOTE_SUCCESS;
    ls_mutex_unlock(&p->lock);
    return result;
}

bool ls_votes_failed(struct ls_provider *p, int64_t seqno)
{
    return atomic_load(&p->apply->votes.next) <= seqno && result_on(p, seqno) != LS_VOTE_SUCCESS;
}

bool ls_votes_voided(struct ls_provider *p, int64_t seqno)
{
    return ls_vote_is_void(result_on(p, seqno));
}

bool ls_votes_disputed(struct ls_provider *p, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    const struct ls_voting *v = find(p, seqno);
    const bool disputed =
        v != NULL && (v->decided ? v->result != LS_VOTE_SUCCESS : has_error_of_data(&v->ballot));
    ls_mutex_unlock(&p->lock);
    return disputed;
}

void ls_votes_skip(struct ls_provider *p, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    struct ls_voting *v = find(p, seqno);
    struct ls_vote own = {.seqno = seqno, .value = v->result};
    v->failed = true;
    v->own = v->result;
    ls_mutex_unlock(&p->lock);
    order(p, &own); /* a joiner that gets this database finds its outcome in the log */
}

/* ---- a write-set that failed on this node ---- */

/* Whether this node, or its earlier process, has an error on which there is no result yet. */
static bool needs_result(const struct ls_provider *p, const struct ls_voting *v)
{
    bool earlier = ls_uuid_equal(&p->apply->votes.by, &p->cluster.self) &&
                   v->ballot.seqno <= p->apply->votes.before;

    return !v->decided && (v->asks || earlier) && own_value(p, v) != LS_VOTE_SUCCESS;
}

/* A voter passes a seqno that has failed there only after the result. So where the commit cut has
 * come first, the voters have had no error. `lock` is held. */
static void decide_by_cut(struct ls_provider *p)
{
    int64_t cut = atomic_load(&p->counters.cert_cut);

    for (size_t i = 0; i < p->apply->votes.count; i++) {
        struct ls_voting *v = &p->apply->votes.held[i];
        if (needs_result(p, v) && v->ballot.seqno <= cut) {
            v->decided = true;
            v->result = LS_VOTE_SUCCESS;
            v->result_index = UINT64_MAX;
            note_next(p);
            ls_cond_broadcast(&p->changed);
        }
    }
}

/* The origin reports its own outcome: it may have had to replay the transaction, which may have
 * failed too. Once it is gone, it counts as having the rows. */
void ls_votes_ask_again(struct ls_provider *p)
{
    struct ls_vote open[ASKED_AT_ONCE];
    struct ls_engine *e = atomic_load(&p->link.engine);
    size_t count = 0;

    ls_mutex_lock(&p->lock);
    bool in = atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY;
    if (ls_replica_is(p)) {
        decide_by_cut(p);
    }
    for (size_t i = 0; count < ASKED_AT_ONCE && i < p->apply->votes.count; i++) {
        struct ls_voting *v = &p->apply->votes.held[i];
        v->since_us = in ? v->since_us : ls_clock_us(); /* no node can answer meanwhile */
        if (!in || !needs_result(p, v) || follows_own_question(p, v)) {
            continue;
        }
        bool gone = !ls_uuid_is_zero(&v->writer) && !ls_engine_sees(e, &v->writer);
        if (++v->visits % VISITS_TO_ASK == 0 || gone) {
            open[count++] = (struct ls_vote){.seqno = v->ballot.seqno,
                                             .value = own_value(p, v),
                                             .writer = gone ? v->writer : ls_uuid_zero};
        }
    }
    ls_mutex_unlock(&p->lock);
    for (size_t i = 0; i < count; i++) {
        submit(p, &open[i]);
    }
}

bool ls_votes_left_open(struct ls_provider *p)
{
    bool open = false, unlogged = false;

    ls_mutex_lock(&p->lock);
    for (size_t i = 0; i < p->apply->votes.count; i++) {
        const struct ls_voting *v = &p->apply->votes.held[i];
        if (needs_result(p, v)) {
            open = true;
            unlogged =
                unlogged || (!v->marks && !ls_ballot_get(&v->ballot, &p->cluster.self, NULL));
        }
    }
    ls_mutex_unlock(&p->lock);
    if (unlogged) {
        ls_fatal_diverge(p, "a write-set failed on this node, which disconnected before the "
                            "cluster could vote on it");
    }
    return open;
}

/* `lock` is held. False: the node leaves, or the component was lost and does not come back. */
static bool await_result(struct ls_provider *p, int64_t seqno)
{
    int64_t lost_us = INT64_MAX;

    while (!find(p, seqno)->decided) {
        int64_t now_us = ls_clock_us();
        bool lost = atomic_load(&p->state.phase) < LS_PHASE_PRIMARY;
        lost_us = !lost ? INT64_MAX : lost_us == INT64_MAX ? now_us : lost_us;
        if (ls_link_is_closing(p->link.state) || atomic_load(&p->state.inconsistent) ||
            (lost && now_us - lost_us > LOST_LIMIT_US)) {
            return false;
        }
        ls_cond_wait_until(&p->changed, &p->lock, now_us + POLL_US);
    }
    return true;
}

/* An origin that was restarted answers for itself: it may have failed to apply its own
 * write-set. */
static bool was_restarted(const struct ls_provider *p, const struct ls_failure *f)
{
    const struct ls_member *m = ls_config_find(&p->cluster.config, &f->origin);

    return m != NULL && m->incarnation != f->incarnation;
}

/* Returns the hash of this failure's text, which depends on warnings too. A log below format 10
 * has such a value for every failure. */
static uint64_t hash_of(const struct ls_failure *f)
{
    char text[LS_VOTE_HIDDEN_SIZE];

    return f->report != NULL ? ls_vote_of_error(f->report->ptr, f->report->len)
                             : ls_vote_of_error(text, ls_vote_hidden_text(f->error, text));
}

/* The report on rows names the row, so that nodes which differ in two ways form no majority. */
static uint64_t value_of(const struct ls_failure *f)
{
    const bool is_local = f->own.cause != LS_CAUSE_DATA;

    if (!(is_local || (f->own.is_statement && f->error != 0))) {
        return hash_of(f);
    }
    return ls_vote_of_failure((struct ls_vote_failure){
        f->error != 0 ? f->error : LS_ER_UNKNOWN_ERROR, is_local, f->own.trace == LS_TRACE_NONE});
}

/* A hash does not say what its failure has left. A statement that has left nothing here has left
 * nothing there either, unless it has failed to swap its tables. */
static struct ls_others describe_result(uint64_t result, const struct ls_failure *f)
{
    const struct ls_vote_failure named = ls_vote_failure_of(result);
    const unsigned error = ls_vote_error(result);

    if (result == LS_VOTE_SUCCESS) {
        return (struct ls_others){.state = LS_OTHERS_APPLIED};
    }
    return (struct ls_others){.state = LS_OTHERS_FAILED,
                              .is_alike = ls_vote_is_alike(result, hash_of(f)) ||
                                          (f->own.is_statement && error != 0 && error == f->error),
                              .is_local = named.is_local,
                              .is_traceless = named.error != 0 ? named.is_traceless
                                                               : error != LS_ER_ERROR_ON_RENAME};
}

/* `lock` is held. */
static struct ls_others others_of(struct ls_provider *p, const struct ls_failure *f)
{
    const struct ls_voting *v = find(p, f->seqno);
    const struct ls_ballot none = {.seqno = f->seqno};
    const struct ls_ballot_origin origin = origin_of(p, f);
    struct ls_others o = {};

    if (v != NULL && v->decided) {
        return describe_result(v->result, f);
    }
    if (ls_ballot_origin_state(v != NULL ? &v->ballot : &none, &p->cluster.config, &origin) ==
        LS_ORIGIN_HAS_FAILED) {
        o.state = LS_OTHERS_ORIGIN_FAILED;
    }
    return o;
}

/* `lock` is held. */
static enum ls_failure_step judge(struct ls_provider *p, const struct ls_failure *f)
{
    const struct ls_others others = others_of(p, f);

    return ls_failure_rule(&f->own, &others);
}

bool ls_votes_release(struct ls_provider *p, const struct ls_failure *f)
{
    ls_mutex_lock(&p->lock);
    const bool releases = judge(p, f) == LS_STEP_ACCEPT;
    ls_mutex_unlock(&p->lock);
    return releases;
}

/* `lock` is held. */
static struct ls_voting *note_error(struct ls_provider *p, const struct ls_failure *f)
{
    struct ls_voting *v = find_or_begin(p, f->seqno);

    v->failed = true;
    v->own = value_of(f);
    v->writer = f->own.is_statement || was_restarted(p, f) ? ls_uuid_zero : f->origin;
    v->origin = origin_of(p, f);
    return v;
}

static const char *gtid_of(struct ls_provider *p, int64_t seqno, char out[LS_GTID_STR_SIZE])
{
    ls_mutex_lock(&p->lock);
    const struct ls_gtid at = {p->cluster.group, seqno};
    ls_mutex_unlock(&p->lock);
    return ls_gtid_format(&at, out);
}

static void leave_after(struct ls_provider *p, const struct ls_failure *f, bool has_result)
{
    char gtid[LS_GTID_STR_SIZE], why[LS_GTID_STR_SIZE + 200];

    gtid_of(p, f->seqno, gtid);
    if (f->own.cause == LS_CAUSE_DATA) {
        snprintf(why, sizeof(why), "%s failed on this node, %s", gtid,
                 has_result ? "but not on a majority of the nodes"
                            : "and there is no primary component to vote on it");
    } else {
        snprintf(why, sizeof(why),
                 "%s failed on this node for a local reason (see above), and cannot be applied "
                 "again: %s",
                 gtid,
                 f->own.cause == LS_CAUSE_DAMAGE ? "a table is corrupt, or a setting forbids it"
                 : f->own.trace == LS_TRACE_LEFT ? "it may have taken effect in part"
                 : !f->own.can_repeat
                     ? "the server cannot reset its stored position to before that seqno"
                     : "the error is not known to be temporary");
    }
    ls_fatal_diverge(p, why);
}

/* Orders this node's error, and returns the step that follows from the result, or from its lack. A
 * statement that passes without a result keeps its mark. */
static enum ls_failure_step vote_on(struct ls_provider *p, const struct ls_failure *f)
{
    /* An applier that can still repeat it has the statement's own mark, and never passes so. */
    const bool holds = f->own.is_statement && (f->own.has_client || !f->own.can_repeat);
    char gtid[LS_GTID_STR_SIZE];

    ls_info("Write-set %s failed on this %s", gtid_of(p, f->seqno, gtid),
            ls_replica_is(p)                ? "replica. Waiting for the voters' outcome."
            : f->own.cause == LS_CAUSE_DATA ? "node. Starting an inconsistency vote."
                                            : "node. Asking for the other nodes' outcomes.");
    if (holds) {
        ls_ddl_mark_hold(p, f->seqno);
    }
    atomic_fetch_add(&p->gate.votes_awaited, 1);
    ls_gate_resume(p);
    ls_mutex_lock(&p->lock);
    struct ls_voting *v = note_error(p, f);
    const struct ls_vote own = {.seqno = f->seqno, .value = v->own};
    v->asks = v->awaited = true;
    const bool its_turn = !follows_own_question(p, v); /* else ls_votes_ask_again() asks */
    ls_mutex_unlock(&p->lock);
    if (its_turn) {
        submit(p, &own);
    }
    ls_mutex_lock(&p->lock);
    const bool decided = await_result(p, f->seqno);
    const struct ls_others silent = {
        .state = ls_link_is_closing(p->link.state) ? LS_OTHERS_CLOSED : LS_OTHERS_CUT_OFF};
    const enum ls_failure_step step = decided ? judge(p, f) : ls_failure_rule(&f->own, &silent);
    const bool marks = holds && !decided && step == LS_STEP_ACCEPT;
    v = find(p, f->seqno);
    v->awaited = false;
    v->marks = marks;
    note_next(p);
    ls_mutex_unlock(&p->lock);
    atomic_fetch_sub(&p->gate.votes_awaited, 1);
    ls_gate_recheck(p);
    if (holds && !marks && step == LS_STEP_LEAVE) {
        leave_after(p, f, decided); /* before the mark ends */
    }
    if (holds && !marks) {
        ls_ddl_mark_release(p);
    }
    return step;
}

/* The next attempt has an outcome of its own, which is compared with the result in turn. */
static void forget_error(struct ls_provider *p, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    struct ls_voting *v = find(p, seqno);
    if (v != NULL) {
        v->failed = v->asks = false;
    }
    ls_mutex_unlock(&p->lock);
}

/* A hash needs the server's report, so a comparison with one must wait for that. */
bool ls_votes_settle_early(struct ls_provider *p, const struct ls_failure *f)
{
    if (!ls_failure_is_curable(&f->own)) {
        return false;
    }
    ls_mutex_lock(&p->lock);
    const struct ls_voting *v = find(p, f->seqno);
    const bool is_hashed = v != NULL && v->decided && v->result != LS_VOTE_SUCCESS &&
                           ls_vote_failure_of(v->result).error == 0;
    enum ls_failure_step step = judge(p, f);
    ls_mutex_unlock(&p->lock);
    if (step == LS_STEP_VOTE) {
        step = vote_on(p, f);
    }
    if (step != LS_STEP_REPEAT || is_hashed) {
        return false;
    }
    forget_error(p, f->seqno);
    return true;
}

/* Records the step, which is to accept or to leave. Returns whether the vote has a result. */
static bool conclude(struct ls_provider *p, const struct ls_failure *f, enum ls_failure_step step)
{
    ls_mutex_lock(&p->lock);
    struct ls_voting *v = note_error(p, f);
    const bool decided = v->decided;
    /* A joiner that gets this database finds its outcome in the log. */
    const bool is_unlogged = decided && !ls_ballot_get(&v->ballot, &p->cluster.self, NULL) &&
                             (ls_replica_is(p) ? step == LS_STEP_ACCEPT : !v->asks);
    if (!v->marks) { /* else ls_votes_applied() compares it, and releases the mark */
        v->own = decided && step == LS_STEP_ACCEPT ? v->result : v->own;
        v->compared = decided;
    }
    const struct ls_vote own = {.seqno = f->seqno, .value = v->own};
    note_next(p);
    ls_mutex_unlock(&p->lock);
    if (is_unlogged) {
        order(p, &own);
    }
    return decided;
}

enum ls_failure_step ls_votes_settle(struct ls_provider *p, const struct ls_failure *f)
{
    char gtid[LS_GTID_STR_SIZE];

    ls_mutex_lock(&p->lock);
    enum ls_failure_step step = judge(p, f);
    /* A failure to re-apply says nothing about the other nodes' data. */
    const bool is_excused = f->again && step != LS_STEP_PASS;
    if (is_excused) {
        note_error(p, f)->compared = true;
    }
    ls_mutex_unlock(&p->lock);
    if (is_excused || step == LS_STEP_PASS) {
        return is_excused ? LS_STEP_ACCEPT : step;
    }
    step = step == LS_STEP_VOTE ? vote_on(p, f) : step;
    LS_ASSERT(step != LS_STEP_VOTE && (step != LS_STEP_REPEAT || f->own.can_repeat));
    if (step == LS_STEP_REPEAT) {
        forget_error(p, f->seqno);
        return step;
    }
    const bool has_result = conclude(p, f, step);
    if (step == LS_STEP_LEAVE) {
        leave_after(p, f, has_result);
    } else {
        ls_info("%s: %s", gtid_of(p, f->seqno, gtid),
                !has_result
                    ? "no vote is possible without a primary component, so its outcome is undecided"
                : f->own.cause == LS_CAUSE_DATA
                    ? "a majority has the same error, so no node applies it"
                    : "it has failed cluster-wide, so no node applies it");
    }
    return step;
}
