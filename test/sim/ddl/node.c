/* One node: delivery, the timers, and one statement at a time, each step in a tick of its own so
 * that a fault can come between any two. */
#include "test/sim/ddl/model.h"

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
        ls_clearances_clear(&n->p.clearances);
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

    ls_ws_add_key(b, &(struct ls_piece){&seqno, sizeof(seqno)}, 1, type);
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

static void deliver(struct world *w, struct node *n, int64_t seqno)
{
    const struct entry *e = &w->log[seqno];
    struct process *p = &n->p;

    if (e->type == E_STATEMENT) {
        struct ls_entry held = {.seqno = seqno, .sub = {id_of(e->origin), e->incarnation, 0}};
        if (e->held) {
            ls_clearances_open(&p->clearances, &held, w->claims, w->now_us);
        }
        note_statement(n, seqno);
    } else if (e->type == E_CLEARANCE) {
        enum ls_clearance_effect effect =
            ls_clearances_take(&p->clearances, &e->clearance, w->now_us);
        if (effect == LS_EFFECT_CONTRADICTS) {
            node_leave(w, n, e->clearance.seqno);
        }
        if (effect != LS_EFFECT_NONE) {
            release(n);
        }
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

static uint64_t own_vote(const struct node *n, const struct entry *e, int64_t seqno)
{
    struct ls_uuid by = id_of(n->p.by);
    uint64_t said = n->p.vote[seqno];

    if (seqno <= n->p.inherited) {
        ls_ballot_get(&e->ballot, &by, &said);
    }
    return said;
}

static struct ls_ballot_standing standing(const struct world *w, const struct node *n, int64_t own)
{
    struct ls_ballot_standing s = {.asked_us = w->log[own].asked_us > n->p.admitted_us
                                                   ? w->log[own].asked_us
                                                   : n->p.admitted_us};

    for (int64_t seqno = 1; seqno <= n->p.delivered; seqno++) {
        const struct entry *e = &w->log[seqno];
        s.unjudged |= e->result != 0 && e->result <= n->p.delivered && !n->p.judged[seqno];
        s.unproven |= n->p.recovery[seqno] && seqno > n->p.passed && e->origin != n->p.by;
    }
    return s;
}

static void overrule(struct world *w, struct node *n, int64_t seqno)
{
    const struct entry *e = &w->log[seqno];
    const struct ls_ballot_standing s = standing(w, n, seqno);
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
            if (asks) {
                overrule(w, n, seqno);
            }
        }
        return;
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
    struct entry e = {.type = E_CLEARANCE};

    ls_clearances_tick(&n->p.clearances, w->now_us);
    while (ls_clearances_next_due(&n->p.clearances, primary ? &w->members : NULL, w->now_us,
                                  &e.clearance)) {
        struct entry *s = &w->log[e.clearance.seqno];
        s->ran_long |= e.clearance.word == LS_WORD_EXECUTE && n->p.step == RUNNING && n->p.own;
        if (w->plant == PLANT_IMPATIENT && s->origin != n->index) {
            e.clearance.word = LS_WORD_EXECUTE;
        }
        submit(w, n, e);
    }
    e = (struct entry){.type = E_OUTCOME};
    while (primary && ls_outcomes_next_due(&n->p.outcomes, n->p.passed, w->now_us, &e.outcome)) {
        submit(w, n, e);
    }
}

/* ---- the statement whose turn it is ---- */

static void say(struct world *w, struct node *n, int64_t seqno, enum ls_clearance_word word,
                int64_t in_us)
{
    ls_clearances_say(&n->p.clearances, &(struct ls_clearance){seqno, word}, w->now_us + in_us);
}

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

static void compare(struct world *w, struct node *n, int64_t seqno, unsigned error)
{
    struct ls_outcome o = {.kind = LS_OUTCOME_FAILED, .seqno = seqno, .error = error};
    bool again = n->p.interrupted && seqno <= n->p.excused;

    if (error == 0 && !again) {
        ls_streams_statement_succeeded(&n->p.streams, seqno);
    } else {
        ls_outcomes_note(&n->p.outcomes, seqno, error != 0 ? error : ERROR_LOCAL);
    }
    if (error == ERROR_REFUSED && w->plant != PLANT_NO_VOTE) {
        hold(n, seqno);
        n->p.vote[seqno] = error;
        n->p.voting[seqno] = true;
        n->p.step = VOTING;
        return;
    }
    if (error != 0 && !again && w->claims && w->plant != PLANT_NO_REPORT) {
        snprintf(o.node, sizeof(o.node), "n%d", n->index);
        ls_outcomes_say(&n->p.outcomes, &o);
    }
    pass(w, n, seqno, true);
}

static void finish(struct world *w, struct node *n, int64_t seqno)
{
    struct entry *e = &w->log[seqno];
    unsigned error = server_finish(n, e, seqno, n->p.own);
    enum effect effect = n->disk.effect[seqno];
    struct ls_ddl_ending ending = {.refused = error == ERROR_REFUSED,
                                   .change = effect == ABSENT || w->plant == PLANT_TRUST_ERROR
                                                 ? LS_CHANGE_NOTHING
                                             : effect == DROPPED ? LS_CHANGE_DROPPED
                                                                 : LS_CHANGE_UNKNOWN,
                                   .claims = w->claims};

    n->p.ticks = (int)error;
    if (draw(w, 2) == 0) { /* the position is written at any time from here on */
        n->disk.position = seqno;
    }
    if (n->p.own && e->held) {
        hold(n, seqno);
        n->p.report = ls_ddl_conclude(&ending);
        ls_ddl_report(&n->p.clearances, seqno, &n->p.report);
    }
    n->p.step = REPORTED;
}

static void conclude(struct world *w, struct node *n, int64_t seqno)
{
    struct entry *e = &w->log[seqno];
    enum ls_clearance_state state = ls_clearances_state(&n->p.clearances, seqno);
    unsigned error = (unsigned)n->p.ticks;

    if (!n->p.own || !e->held) {
        e->acknowledged |= n->p.own && error == 0;
        compare(w, n, seqno, error);
        return;
    }
    if (ls_clearance_is_final(state)) {
        if (state != n->p.report.matches) {
            node_leave(w, n, seqno);
        }
        e->acknowledged = error == 0 && !n->p.left;
        release(n);
    } else if (is_primary(w, n)) {
        return;
    } else {
        ls_clearances_leave_open(&n->p.clearances, seqno, n->p.report.matches);
    }
    if (n->p.report.compares && !n->p.left) {
        compare(w, n, seqno, error);
    } else {
        pass(w, n, seqno, true);
    }
}

static void run(struct node *n, const struct entry *e)
{
    n->p.step = RUNNING;
    n->p.ticks = e->ticks;
}

static void await_claim(struct world *w, struct node *n, int64_t seqno)
{
    enum ls_clearance_state state = ls_clearances_state(&n->p.clearances, seqno);

    if (state == LS_CLEARANCE_CLAIMED || !w->claims) {
        say(w, n, seqno, LS_WORD_EXECUTE, LS_CLEARANCE_RUNNING_US);
        run(n, &w->log[seqno]);
    } else if (state != LS_CLEARANCE_OPEN || !is_primary(w, n)) { /* an applier takes it over */
        say(w, n, seqno, LS_WORD_SKIP, 0);
        unmark(w, n);
        n->p.own = false;
        n->p.step = AWAITING;
    }
}

static void await_clearance(struct world *w, struct node *n, int64_t seqno)
{
    enum ls_clearance_state state = ls_clearances_state(&n->p.clearances, seqno);

    if (!ls_clearance_is_final(state) && w->plant == PLANT_GUESS && !is_primary(w, n)) {
        state = LS_CLEARANCE_EXECUTE;
    }
    if (!ls_clearance_is_final(state)) {
        return;
    }
    oracle_acts(w, n, seqno, state);
    n->p.state = state;
    if (state != LS_CLEARANCE_EXECUTE) {
        ls_outcomes_note(&n->p.outcomes, seqno, ERROR_LOCAL);
    }
    if (state == LS_CLEARANCE_SKIP) {
        pass(w, n, seqno, false);
    } else {
        n->p.step = MARKING;
    }
}

static void begin(struct world *w, struct node *n, int64_t seqno)
{
    const struct entry *e = &w->log[seqno];
    bool again = n->p.interrupted && seqno <= n->p.excused;
    uint64_t before = seqno == n->disk.marked ? n->disk.fingerprint : LS_FINGERPRINT_NONE;

    mark(n, seqno);
    if (n->p.own && e->held) {
        if (w->claims) {
            say(w, n, seqno, LS_WORD_CLAIM, 0);
        }
        n->p.step = CLAIMING;
    } else if (n->p.state == LS_CLEARANCE_DROP) {
        n->disk.effect[seqno] = DROPPED;
        n->disk.stream_gone[seqno] = true;
        pass(w, n, seqno, true);
    } else if (again && w->plant != PLANT_REPEAT &&
               !ls_ddl_repeats(e->repeat, before, fingerprint(n, seqno))) {
        compare(w, n, seqno, 0);
    } else {
        run(n, e);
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
    if (p->interrupted && !w->claims) {
        settle(w, n);
    }
    if (p->interrupted && p->outcomes.recovered_at < seqno) {
        ls_outcomes_say(&p->outcomes,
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
        n->p.state = LS_CLEARANCE_EXECUTE;
        n->p.step = e->held && !n->p.own ? AWAITING : MARKING;
        if (n->p.step == AWAITING) {
            ls_clearances_await(&n->p.clearances, seqno, w->now_us);
        }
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
    case AWAITING:
        await_clearance(w, n, seqno);
        break;
    case MARKING:
        begin(w, n, seqno);
        break;
    case CLAIMING:
        await_claim(w, n, seqno);
        break;
    case RUNNING:
        if (n->p.ticks-- == 0) {
            finish(w, n, seqno);
        }
        break;
    case REPORTED:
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

    if (!p->up || p->left || p->needs_sst) {
        return;
    }
    while (is_primary(w, n) && p->delivered < w->last && draw(w, 8) > 0) {
        deliver(w, n, ++p->delivered);
    }
    follow_votes(w, n);
    if (w->now_us >= n->stalled_until_us && !p->left) {
        replace_tick(w, n);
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
