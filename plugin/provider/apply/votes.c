/* Inconsistency voting. If a write-set fails on a minority, those nodes are inconsistent and
 * leave. If it fails alike on a majority it counts nowhere, and nodes that applied it leave.
 * Without a vote, one node with a different table could make all other nodes leave. */
#include "plugin/provider/apply/votes.h"

#include "plugin/provider/apply/ballot.h"
#include "plugin/provider/apply/context.h"
#include "plugin/provider/node/ddl_mark.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"

#include "sst/donor/request.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define KEPT 32                /* write-sets whose votes are kept when they are over */
#define LOST_LIMIT_US 10000000 /* the wait for a primary component that was lost in a vote */
#define LOOK_US 500000
#define ASKED_AT_ONCE 8
#define LOOKS_TO_ASK 5 /* one in so many asks again */

void ls_votes_start(struct ls_provider *p, uint64_t known_upto)
{
    ls_mutex_lock(&p->lock);
    p->apply->votes.before = ls_monitor_position(&p->apply_order);
    p->apply->votes.by = p->cluster.self;
    p->apply->votes.known_upto = known_upto;
    p->apply->votes.forgotten_upto = 0;
    p->apply->votes.recovery_index = 0;
    p->apply->votes.excused_upto = ls_ddl_mark_interrupted(p);
    p->apply->votes.count = 0; /* what still matters is in the log, and comes again */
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

/* ---- what is held; `lock` is held as well ---- */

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
    return v->decided && v->judged && !v->awaited;
}

/* In the place of the oldest one that is over, when there are many; else there is room made. */
static struct ls_voting *begin(struct ls_provider *p, int64_t seqno)
{
    struct ls_votes *all = &p->apply->votes;
    struct ls_voting *v = NULL;

    for (size_t i = 0; all->count >= KEPT && i < all->count; i++) {
        struct ls_voting *at = &all->held[i];
        if (is_over(at) && (v == NULL || at->ballot.seqno < v->ballot.seqno)) {
            v = at;
        }
    }
    if (v == NULL && all->count == all->room) {
        all->room = all->room == 0 ? KEPT : 2 * all->room;
        all->held = realloc(all->held, all->room * sizeof(*all->held));
        LS_ASSERT(all->held != NULL);
    }
    if (v == NULL) {
        v = &all->held[all->count++];
    } else if (v->ballot.seqno > all->forgotten_upto) {
        all->forgotten_upto = v->ballot.seqno;
    }
    /* What came of it here may be forgotten. Then it is no answer to who has only read in the log
     * that it failed everywhere; who has found nothing there asks again. */
    bool forgotten = seqno <= all->forgotten_upto;
    *v = (struct ls_voting){.ballot = {.seqno = seqno},
                            .since_us = ls_clock_us(),
                            .answered = forgotten || seqno <= all->before,
                            .judged = forgotten};
    return v;
}

static struct ls_voting *find_or_begin(struct ls_provider *p, int64_t seqno)
{
    struct ls_voting *v = find(p, seqno);

    return v != NULL ? v : begin(p, seqno);
}

/* What came of it here, once it is applied. */
static uint64_t own_value(const struct ls_provider *p, const struct ls_voting *v)
{
    uint64_t said = LS_VOTE_SUCCESS;

    if (v->failed) {
        return v->own;
    }
    if (v->ballot.seqno <= p->apply->votes.before) {
        ls_ballot_get(&v->ballot, &p->apply->votes.by, &said);
    } else if (!v->decided || v->result != LS_VOTE_SUCCESS) {
        said = ls_ballot_hidden_answer(&v->ballot,
                                       ls_outcomes_error(&p->apply->outcomes, v->ballot.seqno));
    }
    return said;
}

static bool is_outvoted(const struct ls_provider *p, const struct ls_voting *v)
{
    bool known = !v->failed && v->ballot.seqno <= p->apply->votes.before &&
                 v->result_index <= p->apply->votes.known_upto;

    return !known && v->ballot.seqno > p->apply->votes.excused_upto && own_value(p, v) != v->result;
}

/* A node asks and answers in the order of seqnos, and not behind a question of its own. Otherwise
 * two nodes could vote each other out. */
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
        if ((is_asked(p, v) || (v->decided && !v->judged && !v->awaited)) &&
            v->ballot.seqno < next) {
            next = v->ballot.seqno;
        }
    }
    atomic_store(&p->apply->votes.next, next);
}

/* ---- */

static void submit(struct ls_provider *p, const struct ls_vote *vote)
{
    uint8_t buf[64];
    struct ls_writer w = ls_writer_init(buf, sizeof(buf));
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        bool fits = ls_vote_encode(vote, &w);
        LS_ASSERT(fits);
        ls_engine_submit_control(e, LS_ENTRY_VOTE, buf, (size_t)(w.pos - buf));
        ls_node_drop_engine(p);
    }
}

/* One write-set that is applied here and was to be looked at; false: there is none. */
static bool look_at_one(struct ls_provider *p, int64_t applied)
{
    struct ls_vote own = {.seqno = 0};
    bool outvoted = false, releases = false;

    ls_mutex_lock(&p->lock);
    struct ls_voting *v = find(p, atomic_load(&p->apply->votes.next));
    if (v != NULL && v->ballot.seqno <= applied) {
        own.seqno = v->ballot.seqno;
        own.value = own_value(p, v);
        outvoted = v->decided && is_outvoted(p, v);
        v->judged = v->judged || v->decided;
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
    /* The position has moved, or `next` has: of two threads one sees both. */
    atomic_thread_fence(memory_order_seq_cst);
    while (atomic_load_explicit(&p->apply->votes.next, memory_order_relaxed) <=
               ls_monitor_position(&p->apply_order) &&
           !atomic_load(&p->state.inconsistent) &&
           look_at_one(p, ls_monitor_position(&p->apply_order))) {
    }
}

/* ---- the log says something ---- */

/* `lock` is held. */
static void tell(struct ls_provider *p, const struct ls_entry *e, const struct ls_vote *v,
                 bool first)
{
    int at_index = ls_config_index_of(&p->cluster.config, &e->sub.origin);
    struct ls_gtid at = {.uuid = p->cluster.group, .seqno = v->seqno};
    char gtid[LS_GTID_STR_SIZE], value[32] = "success";

    if (v->value != LS_VOTE_SUCCESS) {
        snprintf(value, sizeof(value), "error %016llx", (unsigned long long)v->value);
    }
    if (e->index <= p->apply->votes.known_upto) {
        return; /* an earlier process has told it */
    }
    if (v->is_result) {
        ls_info("Vote on %s: the result: %s. Winner: %016llx", ls_gtid_format(&at, gtid), value,
                (unsigned long long)v->value);
        ls_timeline_add(&p->timeline, "vote", LS_TIMELINE_WARNING,
                        "Inconsistency vote on seqno %lld: nodes that %s it must leave",
                        (long long)v->seqno,
                        v->value == LS_VOTE_SUCCESS ? "could not apply"
                                                    : "did not have the majority's error on");
        return;
    }
    ls_info("Member %d(%s) %s vote on %s,%016llx: %s", at_index,
            at_index >= 0 ? p->cluster.config.members[at_index].name : "that has left",
            first ? "initiates" : "responds to", ls_gtid_format(&at, gtid),
            (unsigned long long)v->value, value);
}

/* Of rows: who wrote them has them, also where it gives its state to another one, stands still for
 * that and cannot say so. Else one that lacks a row could take it back from everybody. `lock` is
 * held. */
static void count_silent_writer(struct ls_provider *p, struct ls_voting *v)
{
    const struct ls_member *m = ls_config_find(&p->cluster.config, &v->writer);

    if (m != NULL && m->state != LS_NODE_SYNCED) {
        ls_ballot_add(&v->ballot, &v->writer, LS_VOTE_SUCCESS);
    }
}

/* Who wrote the rows has not voted, and will: or it is gone soon, and counts as having them. */
static bool writer_is_awaited(const struct ls_provider *p, const struct ls_voting *v)
{
    const struct ls_member *m = ls_config_find(&p->cluster.config, &v->writer);

    return m != NULL && m->state == LS_NODE_SYNCED && !ls_ballot_get(&v->ballot, &v->writer, NULL);
}

/* `lock` is held. */
static bool may_overrule(const struct ls_provider *p, const struct ls_voting *own)
{
    const struct ls_votes *all = &p->apply->votes;
    struct ls_ballot_standing s = {.asked_us = own->since_us, .unproven = all->recovery_index != 0};

    for (size_t i = 0; i < all->count; i++) {
        s.unjudged = s.unjudged || (all->held[i].decided && !all->held[i].judged);
    }
    return !atomic_load(&p->state.inconsistent) && ls_ballot_may_overrule(&s, ls_clock_us());
}

/* A vote is in the log. Whether the result is certain with it, which every member then has ordered;
 * who asks again has missed it. `lock` is held. */
static bool take_vote(struct ls_provider *p, const struct ls_entry *e, struct ls_voting *v,
                      const struct ls_vote *vote, struct ls_vote *result)
{
    bool again = ls_ballot_get(&v->ballot, &e->sub.origin, NULL);
    bool past =
        e->index < p->cluster.known_upto; /* it will be asked again, if there is no result */

    if (!again) {
        tell(p, e, vote, v->ballot.count == 0);
        ls_ballot_add(&v->ballot, &e->sub.origin, vote->value);
    }
    if (!ls_uuid_is_zero(&vote->writer)) { /* it is gone, and has it */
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
    /* Without those who do not answer, an error is for them to find certain who have it: they know
     * whose rows these are. */
    return ls_ballot_decide(&v->ballot, &p->cluster.config, p->settings.vote_policy, late,
                            &result->value) &&
           (!late || result->value == LS_VOTE_SUCCESS ||
            (own_value(p, v) != LS_VOTE_SUCCESS && !writer_is_awaited(p, v) && may_overrule(p, v)));
}

void ls_votes_deliver(struct ls_provider *p, const struct ls_entry *e)
{
    struct ls_vote vote, result;
    struct ls_error err = {0};
    bool certain = false;

    if (ls_vote_decode(e->payload, e->size, &vote, &err) != LS_OK) {
        ls_error_log("Entry %llu of the write-set log is malformed. Every node ignores it, so the "
                     "nodes stay consistent. Report this as a bug, with this log. Cause: %s",
                     (unsigned long long)e->index, err.text);
        return;
    }
    ls_mutex_lock(&p->lock);
    struct ls_voting *v = find_or_begin(p, vote.seqno);
    if (!vote.is_result) {
        certain = take_vote(p, e, v, &vote, &result);
    } else if (!v->decided) {
        tell(p, e, &vote, false);
        v->decided = true;
        v->result = vote.value;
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
    struct ls_error err = {0};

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

bool ls_votes_failed(struct ls_provider *p, int64_t seqno)
{
    if (atomic_load(&p->apply->votes.next) > seqno) {
        return false;
    }
    ls_mutex_lock(&p->lock);
    const struct ls_voting *v = find(p, seqno);
    bool failed = v != NULL && v->decided && v->result != LS_VOTE_SUCCESS;
    ls_mutex_unlock(&p->lock);
    return failed;
}

void ls_votes_skip(struct ls_provider *p, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    struct ls_voting *v = find(p, seqno);
    struct ls_vote own = {.seqno = seqno, .value = v->result};
    v->failed = true;
    v->own = v->result;
    ls_mutex_unlock(&p->lock);
    submit(p, &own); /* a node that copies this database reads in the log what came of it here */
}

/* ---- it failed here ---- */

/* An error that this node has, or its earlier process had, and that nobody has decided on. */
static bool needs_result(const struct ls_provider *p, const struct ls_voting *v)
{
    bool earlier = ls_uuid_equal(&p->apply->votes.by, &p->cluster.self) &&
                   v->ballot.seqno <= p->apply->votes.before;

    return !v->decided && (v->asks || earlier) && own_value(p, v) != LS_VOTE_SUCCESS;
}

/* Who wrote it says himself what came of it: he may have had to replay it, and then it may have
 * failed there, too. Once he is gone he counts as having it. */
void ls_votes_ask_again(struct ls_provider *p)
{
    struct ls_vote open[ASKED_AT_ONCE];
    struct ls_engine *e = atomic_load(&p->link.engine);
    size_t count = 0;

    ls_mutex_lock(&p->lock);
    bool in = atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY;
    for (size_t i = 0; count < ASKED_AT_ONCE && i < p->apply->votes.count; i++) {
        struct ls_voting *v = &p->apply->votes.held[i];
        v->since_us = in ? v->since_us : ls_clock_us(); /* no node can answer meanwhile */
        if (!in || !needs_result(p, v) || follows_own_question(p, v)) {
            continue;
        }
        bool gone = !ls_uuid_is_zero(&v->writer) && !ls_engine_sees(e, &v->writer);
        if (++v->looks % LOOKS_TO_ASK == 0 || gone) {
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
    bool open = false, unsaid = false;

    ls_mutex_lock(&p->lock);
    for (size_t i = 0; i < p->apply->votes.count; i++) {
        const struct ls_voting *v = &p->apply->votes.held[i];
        if (needs_result(p, v)) {
            open = true;
            unsaid = unsaid || (!v->marks && !ls_ballot_get(&v->ballot, &p->cluster.self, NULL));
        }
    }
    ls_mutex_unlock(&p->lock);
    if (unsaid) {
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
        ls_cond_wait_until(&p->changed, &p->lock, now_us + LOOK_US);
    }
    return true;
}

/* One that was started again answers for itself: it may have failed to apply its own. */
static bool was_restarted(const struct ls_provider *p, const struct ls_failure *f)
{
    const struct ls_member *m = ls_config_find(&p->cluster.config, &f->writer);

    return m != NULL && m->incarnation != f->incarnation;
}

/* `lock` is held. */
static void note_error(struct ls_provider *p, const struct ls_failure *f)
{
    struct ls_voting *v = find_or_begin(p, f->seqno);

    v->failed = true;
    v->own = ls_vote_of_error(f->error->ptr, f->error->len);
    v->writer = was_restarted(p, f) ? ls_uuid_zero : f->writer;
    v->judged = v->judged || f->again;
}

static bool vote_on(struct ls_provider *p, const struct ls_failure *f, bool *decided)
{
    ls_mutex_lock(&p->lock);
    struct ls_voting *v = find(p, f->seqno);
    struct ls_vote own = {.seqno = f->seqno, .value = v->own};
    v->asks = v->awaited = true;
    bool its_turn = !follows_own_question(p, v); /* else ls_votes_ask_again() asks */
    ls_mutex_unlock(&p->lock);
    if (its_turn) {
        submit(p, &own);
    }
    ls_mutex_lock(&p->lock);
    *decided = await_result(p, f->seqno);
    v = find(p, f->seqno);
    /* At a shutdown it stays open: ls_votes_left_open(). */
    bool accepted =
        *decided ? v->result == v->own : f->statement || ls_link_is_closing(p->link.state);
    v->awaited = false;
    v->judged = *decided;
    v->marks = f->statement && !*decided;
    note_next(p);
    ls_mutex_unlock(&p->lock);
    return accepted;
}

/* Disks that fill up alike are no reason to take back what was acknowledged. */
static bool is_want_of_room(const struct ls_provider *p, const wsrep_buf_t *error)
{
    static const char *const codes[] = {"Error_code: 1021;", "Error_code: 1026;",
                                        "Error_code: 1114;"}; /* disk, file or table is full */

    for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
        if (memmem(error->ptr, error->len, codes[i], strlen(codes[i])) != NULL) {
            return true;
        }
    }
    return ls_engine_disk_is_short(p->server.data_dir);
}

bool ls_votes_accept(struct ls_provider *p, const struct ls_failure *f)
{
    struct ls_gtid at = {.seqno = f->seqno};
    char gtid[LS_GTID_STR_SIZE];
    bool decided;

    ls_mutex_lock(&p->lock);
    at.uuid = p->cluster.group;
    note_error(p, f);
    ls_mutex_unlock(&p->lock);
    if (f->again) { /* which does not speak against what the others have */
        return true;
    }
    /* A statement has freed what it took, and is as well off failed everywhere. */
    if (!f->statement && is_want_of_room(p, f->error)) {
        ls_fatal_diverge(
            p, "a write-set could not be applied because this node's disk or table is full");
        return false;
    }
    ls_info("Write-set %s failed on this node. Starting an inconsistency vote.",
            ls_gtid_format(&at, gtid));
    if (f->statement) {
        ls_ddl_mark_hold(p, f->seqno);
    }
    atomic_fetch_add(&p->gate.votes_awaited, 1);
    ls_gate_go_on(p);
    bool accepted = vote_on(p, f, &decided);
    atomic_fetch_sub(&p->gate.votes_awaited, 1);
    ls_gate_look_again(p);
    if (accepted) {
        ls_info("%s: %s", gtid,
                decided ? "a majority has the same error, so no node applies it"
                        : "no vote is possible without a primary component, so it stays open");
    } else {
        char why[LS_GTID_STR_SIZE + 96];
        snprintf(why, sizeof(why), "%s failed on this node, %s", gtid,
                 decided ? "but not on a majority of the nodes"
                         : "and there is no primary component to vote on it");
        ls_fatal_diverge(p, why);
    }
    if (f->statement && decided) {
        ls_ddl_mark_release(p);
    }
    return accepted;
}
