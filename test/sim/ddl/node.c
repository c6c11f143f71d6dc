/* One node: delivery, the timers, and one statement at a time, each step in a tick of its own so
 * that a fault can come between any two. */
#include "test/sim/ddl/model.h"

#include "plugin/provider/apply/failure_rule.h"

#include <stdio.h>
#include <string.h>

static uint64_t fingerprint(const struct node *n, int64_t seqno)
{
    return n->disk.effect[seqno] + 1U;
}

static void mark(struct node *n, int64_t seqno)
{
    if (n->disk.marks++ == 0 || seqno > n->disk.marked) {
        n->disk.marked = seqno;
        n->disk.fingerprint = fingerprint(n, seqno);
    }
}

static void unmark(const struct world *w, struct node *n)
{
    if (w->plant != PLANT_UNSYNCED) {
        n->disk.synced = n->disk.position;
    }
    n->disk.marks--;
}

static void hold(struct node *n, int64_t seqno)
{
    mark(n, seqno);
    n->p.unconfirmed++;
}

static void release(struct node *n)
{
    n->disk.marks--;
    n->p.unconfirmed--;
}

void node_leave(struct world *w, struct node *n, int64_t seqno)
{
    if (w->verbose) {
        printf("n%d leaves over %lld\n", n->index, (long long)seqno);
    }
    if (w->hiccups) {
        oracle_fail(w, "hiccup", "a short freeze has made a node leave", seqno);
    }
    n->disk.corrupt = n->p.left = true;
    n->p.synced = false;
}

static void begin_at(struct node *n, int by, int64_t known)
{
    struct process *p = &n->p;

    p->delivered = p->passed = p->inherited = n->disk.position;
    p->by = by;
    p->known = known;
    ls_outcomes_inherit(&p->outcomes, p->inherited);
}

void node_start(struct world *w, struct node *n)
{
    struct disk *d = &n->disk;

    memset(&n->p, 0, sizeof(n->p));
    ls_streams_init(&n->p.streams);
    n->p.streams.open = 1;
    n->incarnation++;
    n->p.up = true;
    n->p.started_us = w->now_us;
    d->marks = d->marks > 0 && (w->plant != PLANT_TRUST_SEQNO || d->position < d->marked);
    n->p.interrupted = d->marks > 0 && !d->corrupt;
    n->p.needs_sst = d->marks > 0 || d->corrupt;
    n->p.excused = n->p.interrupted ? d->marked : 0;
    snprintf(n->p.outcomes.self, sizeof(n->p.outcomes.self), "n%d", n->index);
    if (w->plant != PLANT_FORGET_MISMATCH) {
        n->p.outcomes.mismatches = n->saved;
    }
    begin_at(n, n->index, d->known);
}

void node_crash(struct node *n, bool power)
{
    if (n->p.up) {
        n->saved = n->p.outcomes.mismatches;
        ls_ddls_clear(&n->p.ddls);
        ls_outcomes_clear(&n->p.outcomes);
        ls_streams_destroy(&n->p.streams);
    }
    n->p.up = n->p.synced = n->admitted = false;
    n->disk.position = power ? n->disk.synced : n->disk.position;
}

void node_take_sst(struct world *w, struct node *n, const struct node *donor)
{
    const struct ls_uuid id = id_of(n->index);

    for (int64_t seqno = 1; seqno <= w->last; seqno++) {
        if (w->log[seqno].result == 0) {
            ls_ballot_retract(&w->log[seqno].ballot, &id);
        }
    }
    n->disk = donor->disk;
    n->disk.synced = n->disk.position;
    n->disk.known = donor->p.delivered;
    n->p.needs_sst = n->p.interrupted = false;
    n->p.excused = 0;
    begin_at(n, donor->index, n->disk.known);
    ls_outcomes_copied(&n->p.outcomes, donor->p.outcomes.self, n->disk.position, &w->members);
}

/* ---- streams: a statement's table is named by its seqno ---- */

static struct ls_ws_builder *with_table(int64_t seqno, enum ls_key_type type)
{
    struct ls_ws_builder *b = ls_ws_builder_create();

    (void)ls_ws_add_key(b, &(struct ls_piece){&seqno, sizeof(seqno)}, 1, type);
    return b;
}

static void note_statement(struct node *n, int64_t seqno)
{
    struct ls_ws_builder *b = with_table(seqno, LS_KEY_EXCLUSIVE);
    const struct ls_ws_header header = {.flags = LS_WS_TRX_START | LS_WS_TRX_END | LS_WS_ISOLATION};
    struct ls_piece pieces[LS_WS_PIECES];
    uint8_t bytes[256];
    struct ls_writer out = ls_writer_init(bytes, sizeof(bytes));
    struct ls_ws_view view;
    size_t count = ls_ws_encode(b, &header, pieces);

    for (size_t i = 0; i < count; i++) {
        ls_put_bytes(&out, pieces[i].data, pieces[i].len);
    }
    if (ls_ws_view_init(&view, bytes, (size_t)(out.pos - bytes), NULL) == LS_OK) {
        ls_streams_statement(&n->p.streams, seqno, &view);
    }
    ls_ws_builder_destroy(b);
}

/* The stream's client commits after the statement. That passes if it has seen the statement. */
static void commit_stream(struct world *w, struct node *n, int64_t seqno)
{
    struct ls_trx trx = {.builder = with_table(seqno, LS_KEY_SHARED), .stream_seen = seqno - 1};

    if (n->p.synced && !n->disk.stream_gone[seqno] &&
        (ls_streams_last_seen(&n->p.streams, &trx, seqno) == seqno ||
         w->plant == PLANT_KEEP_STREAM)) {
        submit(w, n, (struct entry){.type = E_COMMIT, .about = seqno});
    }
    ls_ws_builder_destroy(trx.builder);
}

/* ---- delivery and timers ---- */

/* What the provider's driver does with the step function. */
enum ls_ddl_next node_drive(struct world *w, struct node *n, int64_t seqno, struct ls_ddl_event ev)
{
    struct ls_ddl *d = ls_ddls_find(&n->p.ddls, seqno);
    struct entry *s = &w->log[seqno];

    if (d == NULL) {
        return LS_NEXT_WAIT;
    }
    ev.now_us = w->now_us;
    ev.members = is_primary(w, n) ? &w->members : NULL;
    ls_ddls_note_time(&n->p.ddls, w->now_us, false);
    if (w->plant == PLANT_HASTY && d->stage == LS_STAGE_AWAITING &&
        w->now_us - d->since_us > LS_DDL_LATE_US) {
        d->since_us -= LS_DDL_PATIENCE_US;
    }
    d->may_be_long &= w->plant != PLANT_NEVER_LONG;
    d->ends_first &= w->plant != PLANT_HASTY_FINISH;
    if (w->plant == PLANT_LATE_CANCEL && ev.type == LS_DDL_ORIGIN_TURN) {
        d->twin = s->first;
    }
    struct ls_ddl_actions a = ls_ddls_step(&n->p.ddls, d, &ev);
    if (w->plant == PLANT_ORPHAN_BUILD && a.says == LS_WORD_CANCEL && !d->own) {
        a.says = LS_WORD_NONE;
    }
    s->ran_long |= a.says == LS_WORD_EXECUTE && d->stage == LS_STAGE_RUNNING && n->p.own;
    if (a.says < LS_WORD_LONG && w->plant == PLANT_IMPATIENT && s->origin != n->index) {
        a.says = LS_WORD_EXECUTE;
    }
    if (a.says != LS_WORD_NONE) {
        submit(w, n, (struct entry){.type = E_CLEARANCE, .clearance = {seqno, a.says}});
    }
    if (a.leaves) {
        node_leave(w, n, seqno);
    }
    if (a.releases) {
        release(n);
    }
    if (ev.type == LS_DDL_END && n->p.own && ev.ending.error == 0 && !ev.ending.builds) {
        s->acknowledged |= (a.next != LS_NEXT_WAIT && !a.closes) ||
                           (w->plant == PLANT_EARLY_ANSWER && d->says == LS_WORD_FINISH);
    }
    return a.next;
}

static void deliver(struct world *w, struct node *n, int64_t seqno)
{
    const struct entry *e = &w->log[seqno];
    struct process *p = &n->p;

    if (e->type == E_STATEMENT) {
        const struct ls_entry at = {.seqno = seqno, .sub = {id_of(e->origin), e->incarnation, 0}};
        bool own = e->origin == n->index && e->incarnation == n->incarnation;
        uint32_t flags =
            (w->flags & (e->held ? ~0U : LS_WS_PROMPT)) | (e->first != 0 ? LS_WS_BUILT : 0);
        struct ls_ddl *d = ls_ddls_add(&p->ddls, ls_ddl_of(&at, flags, own, w->now_us), p->passed);
        if (e->first != 0) {
            ls_ddls_pair(&p->ddls, d, e->first);
        }
        note_statement(n, seqno);
        if (w->builds && own && e->held && seqno % 3 == 0) {
            node_drive(w, n, seqno,
                       (struct ls_ddl_event){.type = LS_DDL_RETRY, .attempts = (unsigned)seqno});
        }
    } else if (e->type == E_CLEARANCE) {
        node_drive(w, n, e->clearance.seqno,
                   (struct ls_ddl_event){.type = LS_DDL_WORD, .word = e->clearance.word});
    } else if (e->type == E_OUTCOME &&
               ls_outcomes_take(&p->outcomes, &e->outcome, seqno, &w->members) &&
               e->outcome.kind == LS_OUTCOME_RECOVERED) {
        p->recovery[seqno] = true;
        if (seqno > p->known) {
            mark(n, seqno);
        }
    }
    if (e->type == E_OUTCOME && e->outcome.kind == LS_OUTCOME_MISMATCH &&
        strcmp(e->outcome.node, p->outcomes.self) == 0) {
        n->reported = e->outcome.seqno;
    }
    n->disk.known = seqno > n->disk.known ? seqno : n->disk.known;
}

static bool abstains(uint64_t vote)
{
    return ls_vote_failure_of(vote).is_local;
}

static uint64_t own_vote(const struct node *n, const struct entry *e, int64_t seqno)
{
    struct ls_uuid by = id_of(n->p.by);
    uint64_t said = n->p.vote[seqno];

    if (seqno <= n->p.inherited) {
        ls_ballot_get(&e->ballot, &by, &said);
        said = abstains(said) ? LS_VOTE_SUCCESS : said;
    }
    return said;
}

static struct ls_ballot_prospects prospects(const struct world *w, const struct node *n,
                                            int64_t own)
{
    struct ls_ballot_prospects s = {.asked_us = w->log[own].asked_us > n->p.admitted_us
                                                    ? w->log[own].asked_us
                                                    : n->p.admitted_us};

    for (int64_t seqno = 1; seqno <= n->p.delivered; seqno++) {
        const struct entry *e = &w->log[seqno];
        s.unjudged |= e->result != 0 && e->result <= n->p.delivered && !n->p.judged[seqno];
        s.unproven |= n->p.recovery[seqno] && seqno > n->p.passed && e->origin != n->p.by;
    }
    return s;
}

static uint64_t vote_of(const struct world *w, unsigned error)
{
    return error == ERROR_SHORT && w->plant != PLANT_SHORTAGE_VOTES
               ? ls_vote_of_failure((struct ls_vote_failure){error, true, true})
               : error;
}

static void decide_unapplied(struct world *w, struct node *n, int64_t seqno)
{
    const struct entry *e = &w->log[seqno];
    const struct ls_ballot_prospects s = prospects(w, n, seqno);
    const struct ls_ballot_origin o = {id_of(e->origin), e->incarnation,
                                       .lacks_ok = n->p.own && seqno == n->p.passed + 1,
                                       .may_be_mistake = w->plant == PLANT_ORIGIN_ASSUMED};
    const enum ls_origin_state origin = ls_ballot_origin_state(&e->ballot, &w->members, &o);
    const struct ls_ballot_terms terms = {.late = ls_ballot_may_overrule(&s, w->now_us),
                                          .lacks_ok = origin == LS_ORIGIN_HAS_FAILED};
    struct entry result = {.type = E_RESULT, .about = seqno};

    if (origin != LS_ORIGIN_AWAITED &&
        ls_ballot_decide_unapplied(&e->ballot, &w->members, &terms, &result.value)) {
        submit(w, n, result);
    }
}

/* Returns what follows from this node's shortage, or LS_STEP_VOTE while it waits for the result. */
static enum ls_failure_step step_after_shortage(const struct world *w, const struct node *n,
                                                int64_t seqno)
{
    const struct entry *e = &w->log[seqno];
    const bool is_decided = e->result != 0 && e->result <= n->p.delivered;
    const uint64_t result = w->log[e->result].value;
    const struct ls_own_outcome own = {.cause = LS_CAUSE_LOCAL,
                                       .is_of_system = true,
                                       .trace = LS_TRACE_NONE,
                                       .can_repeat = true,
                                       .is_statement = true,
                                       .has_client = n->p.own};
    const struct ls_others others = {
        .state = is_decided ? (result == LS_VOTE_SUCCESS ? LS_OTHERS_APPLIED : LS_OTHERS_FAILED)
                 : is_primary(w, n) ? LS_OTHERS_PENDING
                                    : LS_OTHERS_CUT_OFF,
        .is_local = abstains(result),
        .is_traceless = ls_vote_is_void(result)};

    return ls_failure_rule(&own, &others);
}

static void overrule(struct world *w, struct node *n, int64_t seqno)
{
    const struct entry *e = &w->log[seqno];
    const struct ls_ballot_prospects s = prospects(w, n, seqno);
    struct entry result = {.type = E_RESULT, .about = seqno};

    if (e->ballot.count > 0 && n->p.delivered >= e->asked_at &&
        ls_ballot_may_overrule(&s, w->now_us) &&
        ls_ballot_decide(&e->ballot, &w->members, 0, true, &result.value)) {
        submit(w, n, result);
    }
}

static void follow_vote(struct world *w, struct node *n, int64_t seqno, bool answers)
{
    const struct entry *e = &w->log[seqno];
    struct process *p = &n->p;

    if (e->result == 0 || e->result > p->delivered) {
        uint64_t value = own_vote(n, e, seqno);
        bool asks = value != LS_VOTE_SUCCESS && (p->voting[seqno] || p->by == n->index);
        if (e->result == 0 && answers && (asks || e->asked_at >= p->view) && draw(w, 4) == 0) {
            submit(w, n,
                   (struct entry){.type = E_VOTE, .about = seqno, .value = value, .asks = asks});
            if (asks && abstains(value)) {
                decide_unapplied(w, n, seqno);
            } else if (asks) {
                overrule(w, n, seqno);
            }
        }
        return;
    }
    if (seqno > p->passed && p->step == ABSTAINING) {
        return; /* its thread waits for the result */
    }
    bool known = seqno <= p->inherited && e->result <= p->known;
    if (!known && seqno > p->excused && own_vote(n, e, seqno) != w->log[e->result].value) {
        node_leave(w, n, seqno);
    }
    if (p->voting[seqno]) {
        release(n);
    }
    p->judged[seqno] = true;
    p->voting[seqno] = false;
}

static void follow_votes(struct world *w, struct node *n)
{
    bool answers = true; /* not behind a question of its own */

    for (int64_t seqno = 1; seqno <= w->last && !n->p.left; seqno++) {
        if (!n->p.judged[seqno] &&
            (n->p.voting[seqno] || (w->log[seqno].ballot.count > 0 && seqno <= n->p.passed))) {
            follow_vote(w, n, seqno, answers);
        }
        answers = answers && !n->p.voting[seqno];
    }
}

static void send_due(struct world *w, struct node *n)
{
    bool primary = is_primary(w, n);
    struct entry e = {.type = E_OUTCOME};

    ls_ddls_note_time(&n->p.ddls, w->now_us, true);
    for (size_t i = 0; i < n->p.ddls.count; i++) {
        node_drive(w, n, n->p.ddls.at[i].seqno, (struct ls_ddl_event){.type = LS_DDL_TICK});
    }
    while (primary && ls_outcomes_next_due(&n->p.outcomes, n->p.passed, w->now_us, &e.outcome)) {
        submit(w, n, e);
    }
}

/* ---- the statement whose turn it is ---- */

static void pass(struct world *w, struct node *n, int64_t seqno, bool marked)
{
    n->disk.position = n->p.passed = seqno;
    n->p.step = marked ? UNMARKING : IDLE;
    follow_votes(w, n);
    if (w->log[seqno].type == E_STATEMENT && w->log[seqno].stream_owner == n->index &&
        seqno > n->p.view && !n->p.left) {
        commit_stream(w, n, seqno);
    }
}

static void conclude(struct world *w, struct node *n, int64_t seqno)
{
    const unsigned error = n->p.ending.error;
    struct ls_outcome o = {.kind = LS_OUTCOME_FAILED, .seqno = seqno, .error = error};
    enum ls_ddl_next next =
        node_drive(w, n, seqno, (struct ls_ddl_event){.type = LS_DDL_END, .ending = n->p.ending});

    if (next == LS_NEXT_WAIT) {
        return;
    }
    if (n->p.ending.builds) {
        build_begin(w, n, seqno);
    } else if (w->log[seqno].first != 0 && n->p.next == LS_NEXT_EXECUTE) {
        build_end(w, n, w->log[seqno].first);
    }
    if (next == LS_NEXT_SUCCEEDED) {
        ls_streams_statement_succeeded(&n->p.streams, seqno);
    } else {
        ls_outcomes_note(
            &n->p.outcomes,
            (struct ls_own_failure){.seqno = seqno, .error = error != 0 ? error : ERROR_LOCAL});
    }
    if (next == LS_NEXT_VOTE && w->plant != PLANT_NO_VOTE) {
        hold(n, seqno);
        n->p.vote[seqno] = vote_of(w, error);
        n->p.voting[seqno] = true;
        n->p.step = n->p.own && abstains(n->p.vote[seqno]) ? ABSTAINING : VOTING;
        return;
    }
    if (next == LS_NEXT_REPORT && w->confirms && w->plant != PLANT_NO_REPORT) {
        snprintf(o.node, sizeof(o.node), "n%d", n->index);
        ls_outcomes_queue(&n->p.outcomes, &o);
    }
    pass(w, n, seqno, n->p.next != LS_NEXT_SKIP);
}

static void finish(struct world *w, struct node *n, int64_t seqno)
{
    unsigned error = server_finish(n, &w->log[seqno], seqno, n->p.own);
    enum effect effect = n->disk.effect[seqno];

    n->p.ending = (struct ls_ddl_ending){.error = error,
                                         .refused = error == ERROR_REFUSED,
                                         .incidental = error == ERROR_SHORT,
                                         .change = effect == ABSENT || w->plant == PLANT_TRUST_ERROR
                                                       ? LS_EFFECT_NOTHING
                                                   : effect == DROPPED ? LS_EFFECT_DROPPED
                                                                       : LS_EFFECT_UNKNOWN};
    if (!n->p.own && abstains(vote_of(w, error))) { /* before the position is stored */
        n->p.vote[seqno] = vote_of(w, error);
        n->p.voting[seqno] = true;
        n->p.step = ABSTAINING;
        return;
    }
    if (draw(w, 2) == 0) { /* the position is written at any time from here on */
        n->disk.position = seqno;
    }
    if (n->p.own && w->log[seqno].held) {
        hold(n, seqno);
    }
    n->p.step = ENDING;
}

/* Returns whether the origin's statement goes on outside the order. */
static bool step_out(struct world *w, struct node *n, int64_t seqno)
{
    const struct ls_ddl_event ev = {.type = LS_DDL_LONG_WORK, .turn.can_build = true};

    if (!n->p.own || !w->log[seqno].may_build || node_drive(w, n, seqno, ev) != LS_NEXT_BUILD) {
        return false;
    }
    n->disk.stream_gone[seqno] = true;
    n->p.ending = (struct ls_ddl_ending){.builds = true, .change = LS_EFFECT_NOTHING};
    hold(n, seqno);
    n->p.step = ENDING;
    return true;
}

/* A stream's commit is the only write-set here that depends on a statement. */
static int64_t seen_upto(const struct world *w, const struct node *n)
{
    int64_t upto = 0;

    for (int64_t seqno = 1; seqno <= n->p.delivered; seqno++) {
        const struct entry *e = &w->log[seqno];
        upto = e->type == E_COMMIT && e->about > upto ? e->about : upto;
    }
    return upto;
}

/* The origin has its mark before this, an applier after it. */
static void begin(struct world *w, struct node *n, int64_t seqno)
{
    struct process *p = &n->p;

    p->ending = (struct ls_ddl_ending){0};
    p->ticks = w->log[seqno].runaway ? INT32_MAX : w->log[seqno].ticks;
    p->step = p->next == LS_NEXT_EXECUTE ? RUNNING : ENDING;
    if (p->next == LS_NEXT_DROP) {
        n->disk.effect[seqno] = DROPPED;
        n->disk.stream_gone[seqno] = true;
    }
}

static void decide(struct world *w, struct node *n, int64_t seqno)
{
    const struct entry *e = &w->log[seqno];
    struct process *p = &n->p;
    const struct ls_ddl_event ev = {
        .type = p->own ? LS_DDL_ORIGIN_TURN : LS_DDL_APPLIER_TURN,
        .turn = {.repeat = w->plant == PLANT_REPEAT ? LS_REPEAT_ALWAYS : e->repeat,
                 .can_build = e->may_build && p->synced,
                 .is_certain = e->behaviour < REFUSES && e->short_nodes == 0 && seqno % 2 == 0,
                 .sent_us = e->sent_us,
                 .again = p->interrupted && seqno <= p->excused,
                 .before = seqno == n->disk.marked ? n->disk.fingerprint : LS_FINGERPRINT_NONE,
                 .now = fingerprint(n, seqno),
                 .seen_upto = seen_upto(w, n)}};

    const bool yields = p->own && e->first != 0 && !p->builds[e->first].lives;
    p->next = node_drive(w, n, seqno, yields ? (struct ls_ddl_event){.type = LS_DDL_YIELD} : ev);
    if (p->next == LS_NEXT_WAIT && w->plant == PLANT_GUESS && !p->own && !is_primary(w, n)) {
        p->next = LS_NEXT_EXECUTE;
    }
    if (p->next == LS_NEXT_WAIT) {
        return;
    }
    if (p->next == LS_NEXT_BUILD) {
        build_begin(w, n, seqno);
        p->next = LS_NEXT_SKIP;
    }
    if (!p->own) {
        p->builds[e->first].sent = false;
        oracle_acts(w, n, seqno, p->next);
    }
    if (p->own && p->next != LS_NEXT_EXECUTE) { /* an applier takes it over */
        unmark(w, n);
        p->own = false;
    } else if (p->own || p->next == LS_NEXT_SKIP) {
        begin(w, n, seqno);
    } else {
        p->step = MARKING;
    }
}

/* An origin has ended the statement and holds its mark. An applier has done neither. */
static void await_outcomes(struct world *w, struct node *n, int64_t seqno)
{
    struct process *p = &n->p;
    const enum ls_failure_step step = step_after_shortage(w, n, seqno);

    if (step == LS_STEP_LEAVE) {
        node_leave(w, n, seqno);
    } else if (step == LS_STEP_ACCEPT && p->own) {
        pass(w, n, seqno, true);
    } else if (step == LS_STEP_ACCEPT) {
        p->voting[seqno] = false;
        p->step = ENDING;
    } else if (step == LS_STEP_REPEAT) {
        p->vote[seqno] = LS_VOTE_SUCCESS;
        p->voting[seqno] = false;
        begin(w, n, seqno);
        if (p->own) { /* an applier takes it over */
            release(n);
            n->disk.position = seqno - 1;
            unmark(w, n);
            p->own = false;
            p->step = DECIDING;
        }
    }
}

static void settle(struct world *w, struct node *n)
{
    n->p.interrupted = false;
    unmark(w, n);
}

/* Returns whether the entries behind it may follow. */
static bool take_own_view(struct world *w, struct node *n, int64_t seqno)
{
    struct process *p = &n->p;

    replace_admitted(w, n);
    if (p->left) {
        return false;
    }
    if (p->interrupted && !w->confirms) {
        settle(w, n);
    }
    if (p->interrupted && p->outcomes.recovered_at < seqno) {
        ls_outcomes_queue(&p->outcomes,
                          &(struct ls_outcome){.kind = LS_OUTCOME_RECOVERED, .seqno = seqno});
    }
    return !is_primary(w, n) ||
           (p->unconfirmed == 0 && (!p->interrupted || p->outcomes.recovered_at >= seqno));
}

static void take_recovery(struct world *w, struct node *n, int64_t seqno)
{
    const struct ls_recovery_witness witness = {.is_source = w->log[seqno].origin == n->p.by,
                                                .ahead = n->p.inherited > seqno,
                                                .checked_before = seqno <= n->p.known};

    if (!ls_outcomes_survives_recovery(&witness) && w->plant != PLANT_SILENT_SOURCE) {
        node_leave(w, n, seqno);
    } else if (witness.is_source && n->p.interrupted && seqno > n->p.view) {
        settle(w, n);
    }
    if (seqno > n->p.known) {
        unmark(w, n);
    }
}

static void take_next(struct world *w, struct node *n, int64_t seqno)
{
    const struct entry *e = &w->log[seqno];

    if (e->type == E_STATEMENT) {
        n->p.own = e->origin == n->index && e->incarnation == n->incarnation && seqno > n->p.view;
        n->p.step = n->p.own ? MARKING : DECIDING;
        return;
    }
    if (seqno == n->p.view && !take_own_view(w, n, seqno)) {
        return;
    }
    if (e->type == E_TABLE) {
        replace_apply(w, n, seqno);
    }
    if (e->type == E_COMMIT && !n->disk.stream_gone[e->about]) {
        n->disk.effect[seqno] = WHOLE;
    }
    n->disk.position = n->p.passed = seqno;
    if (n->p.recovery[seqno]) {
        take_recovery(w, n, seqno);
    }
}

static void step(struct world *w, struct node *n)
{
    int64_t seqno = n->p.passed + 1;

    switch (n->p.step) {
    case IDLE:
        while (n->p.step == IDLE && seqno <= n->p.delivered && !n->p.left) {
            take_next(w, n, seqno);
            if (n->p.passed < seqno++) {
                break;
            }
        }
        break;
    case MARKING:
        mark(n, seqno);
        n->p.step = DECIDING;
        if (!n->p.own) {
            begin(w, n, seqno);
        }
        break;
    case DECIDING:
        decide(w, n, seqno);
        break;
    case RUNNING:
        if (n->p.ticks-- == 0 && !step_out(w, n, seqno)) {
            finish(w, n, seqno);
        }
        break;
    case ABSTAINING:
        await_outcomes(w, n, seqno);
        break;
    case ENDING:
        conclude(w, n, seqno);
        break;
    case VOTING:
        if (!n->p.voting[seqno] || !is_primary(w, n)) {
            pass(w, n, seqno, true);
        }
        break;
    case UNMARKING:
        unmark(w, n);
        n->p.step = IDLE;
        break;
    }
}

void node_tick(struct world *w, struct node *n)
{
    struct process *p = &n->p;

    if (!p->up || p->left || p->needs_sst || w->now_us < n->frozen_until_us) {
        return;
    }
    while (is_primary(w, n) && p->delivered < w->last && draw(w, 8) > 0) {
        deliver(w, n, ++p->delivered);
    }
    follow_votes(w, n);
    if (w->now_us >= n->stalled_until_us && !p->left) {
        replace_tick(w, n);
        build_tick(w, n);
        step(w, n);
    }
    if (draw(w, 20) == 0) {
        n->disk.synced = n->disk.position;
    }
    if (!p->left) {
        send_due(w, n);
    }
    p->synced = !p->left && is_primary(w, n) &&
                (p->synced || (p->passed >= p->view && p->unconfirmed == 0 && !p->interrupted));
}
