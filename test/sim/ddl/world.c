/* The log, the membership, the clients and the faults. */
#include "test/sim/ddl/model.h"

#include "plugin/records/old_formats.h"

#include <stdio.h>

#define FAULTS_US INT64_C(20000000)
#define END_US INT64_C(120000000)
#define REMOVAL_US 3000000
#define SOURCE_US 4000000 /* the wait for a node without the mark */
#define STATEMENTS 8
#define HICCUP_US 2500000
#define OPERATOR_US 5000000 /* with a runaway statement */

uint32_t draw(struct world *w, uint32_t below)
{
    w->random = w->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)(w->random >> 33) % below;
}

struct ls_uuid id_of(int node)
{
    return (struct ls_uuid){.b = {(uint8_t)(node + 1)}};
}

static struct ls_member *member_of(const struct world *w, const struct node *n)
{
    struct ls_uuid id = id_of(n->index);

    return (struct ls_member *)ls_config_find(&w->members, &id);
}

static bool is_reachable(const struct node *n)
{
    return n->p.up && !n->cut;
}

static bool has_quorum(const struct world *w)
{
    uint32_t there = 0;

    for (int i = 0; i < w->count; i++) {
        there += is_reachable(&w->nodes[i]) && member_of(w, &w->nodes[i]) != NULL;
    }
    return 2 * there > w->members.count;
}

bool is_primary(const struct world *w, const struct node *n)
{
    return n->admitted && is_reachable(n) && has_quorum(w);
}

void submit(struct world *w, const struct node *n, struct entry e)
{
    e.origin = n->index;
    e.incarnation = n->incarnation;
    if (is_primary(w, n) && w->flying_count < ENTRIES_MAX) {
        w->flying[w->flying_count++] = e;
    }
}

static void append(struct world *w, const struct entry *e)
{
    if (w->last == ENTRIES_MAX - 1) {
        oracle_fail(w, "live", "the log grows without end", w->last);
        return;
    }
    w->log[++w->last] = *e;
    if (w->verbose) {
        printf("%.2f: %lld: type %d from n%d: behaviour %d held %d repeat %d; word %d on %lld; "
               "outcome %d on %lld; value %llu on %lld\n",
               (double)w->now_us / 1e6, (long long)w->last, e->type, e->origin, e->behaviour,
               e->held, e->repeat, e->clearance.word, (long long)e->clearance.seqno,
               e->outcome.kind, (long long)e->outcome.seqno, (unsigned long long)e->value,
               (long long)e->about);
    }
}

static void order_result(struct world *w, const struct entry *result)
{
    struct entry *s = &w->log[result->about];

    if (s->result == 0) {
        append(w, result);
        s->result = w->last;
    }
}

/* Any node would find this result as soon. Without all answers, an error is for the node that has
 * it to find. */
static void order_vote(struct world *w, const struct entry *vote)
{
    struct entry *s = &w->log[vote->about];
    struct ls_uuid voter = id_of(vote->origin);
    struct entry result = {.type = E_RESULT, .about = vote->about};

    s->asked_us = s->ballot.count == 0 ? w->now_us : s->asked_us;
    s->asked_at = vote->asks ? w->last : s->asked_at;
    ls_ballot_add(&s->ballot, &voter, vote->value);
    bool late = w->now_us - s->asked_us > LS_VOTE_LATE_US;
    if (ls_ballot_decide(&s->ballot, &w->members, 0, late, &result.value) &&
        (!late || result.value == LS_VOTE_SUCCESS)) {
        order_result(w, &result);
    }
}

/* What is in flight when its node loses the primary component may be ordered or lost. */
static void order(struct world *w)
{
    int kept = 0;

    for (int i = 0; i < w->flying_count; i++) {
        const struct entry *e = &w->flying[i];
        const struct node *origin = &w->nodes[e->origin];
        if (e->type == E_TABLE && origin->admitted && !is_primary(w, origin)) {
            w->flying[kept++] = *e; /* a transaction is lost only with a non-primary view */
            continue;
        }
        if (!has_quorum(w) || (!is_primary(w, &w->nodes[e->origin]) && draw(w, 2) == 0)) {
            continue;
        }
        if (is_primary(w, &w->nodes[e->origin]) && draw(w, 3) == 0) {
            w->flying[kept++] = *e;
        } else if (e->type == E_VOTE) {
            order_vote(w, e);
        } else if (e->type == E_RESULT) {
            order_result(w, e);
        } else {
            append(w, e);
        }
    }
    w->flying_count = kept;
}

static const struct node *find_donor(const struct world *w)
{
    for (int i = 0; i < w->count; i++) {
        const struct node *n = &w->nodes[i];
        if (n->p.synced && is_primary(w, n) && n->p.step == IDLE && n->disk.marks == 0) {
            return n;
        }
    }
    return NULL;
}

static bool is_in_doubt(const struct node *n)
{
    return n->p.outcomes.mismatches.doubt_upto > 0;
}

/* After the faults an operator may pick a node in doubt. */
static bool is_eligible(const struct world *w, const struct node *n)
{
    return n->p.interrupted && (!is_in_doubt(n) || w->now_us >= FAULTS_US);
}

/* Rule 22. A node that is only away has not finished its wait. */
static bool is_source(const struct world *w, const struct node *n)
{
    for (int i = 0; i < w->count; i++) {
        const struct node *other = &w->nodes[i];
        if (other != n && is_reachable(other) && member_of(w, other) != NULL && !other->p.left &&
            (!other->p.needs_sst || (is_eligible(w, other) && i < n->index))) {
            return false;
        }
    }
    return is_eligible(w, n) && w->now_us - n->p.started_us > SOURCE_US;
}

static void admit(struct world *w, struct node *n)
{
    const struct node *donor = find_donor(w);

    if (n->p.needs_sst && donor != NULL) {
        node_take_sst(w, n, donor);
    } else if (n->p.needs_sst && is_source(w, n)) {
        n->p.needs_sst = false;
        w->recovered = true;
        if (n->reported != 0 && w->now_us < FAULTS_US) {
            oracle_fail(w, "source", "a node with a mismatch is the recovery source", n->reported);
        }
    }
    if (n->p.needs_sst) {
        if (member_of(w, n) != NULL) { /* a real joiner is admitted before it has a donor */
            member_of(w, n)->incarnation = n->incarnation;
        }
        return;
    }
    if (member_of(w, n) == NULL) {
        ls_config_add(&w->members, &(struct ls_member){.id = id_of(n->index)});
    }
    member_of(w, n)->incarnation = n->incarnation;
    append(w, &(struct entry){.type = E_VIEW, .origin = n->index});
    n->p.view = w->last;
    n->p.admitted_us = w->now_us;
    n->admitted = true;
}

static void follow_membership(struct world *w, struct node *n)
{
    struct ls_uuid id = id_of(n->index);
    struct ls_member *m = member_of(w, n);

    n->admitted = is_primary(w, n);
    n->away_since_us = is_reachable(n) || !has_quorum(w) ? w->now_us : n->away_since_us;
    if (m != NULL) {
        m->role = LS_MEMBER_VOTER;
        m->state = n->p.synced ? LS_NODE_SYNCED : is_reachable(n) ? LS_NODE_JOINER : m->state;
    }
    if (!has_quorum(w)) {
        return;
    }
    if (m != NULL && w->members.count > 1 &&
        ((n->p.up && n->p.left) || w->now_us - n->away_since_us > REMOVAL_US)) {
        ls_config_remove(&w->members, &id);
        n->admitted = false;
    } else if (!n->admitted && is_reachable(n) && !n->p.left) {
        admit(w, n);
    }
}

static void send_statement(struct world *w, const struct node *n)
{
    struct entry e = {.type = E_STATEMENT,
                      .behaviour = draw(w, 3) == 0 ? SUCCEEDS : (enum behaviour)draw(w, BEHAVIOURS),
                      .repeat = (enum ls_ddl_repeat)draw(w, 3),
                      .victim = (int)draw(w, (uint32_t)w->count),
                      .stream_owner = (int)draw(w, (uint32_t)w->count),
                      .ticks = (int)(draw(w, 4) == 0 ? draw(w, 80) : draw(w, 4)),
                      .sent_us = w->now_us};

    e.held = draw(w, e.behaviour >= REFUSES ? 8 : 2) > 0;
    if (w->hiccups && (e.behaviour >= REFUSES || !e.held)) { /* nothing for which a node leaves */
        e.behaviour = e.held && e.ticks < 4 ? REFUSES : SUCCEEDS;
    }
    if (e.repeat == LS_REPEAT_IF_UNCHANGED && e.behaviour != SUCCEEDS &&
        e.behaviour != FAILS_ON_ONE && !server_has_changed_nothing(&e)) {
        e.repeat = LS_REPEAT_NEVER; /* it is not atomic */
    }
    if (w->builds && e.behaviour == SUCCEEDS) {
        e.may_build = e.held = true;
        e.repeat = LS_REPEAT_IF_UNCHANGED;
        e.ticks *= 2; /* some are too late to leave the order */
    }
    if (w->confirms && !w->hiccups && e.behaviour == SUCCEEDS && !e.held &&
        e.repeat == LS_REPEAT_IF_UNCHANGED) {
        e.short_nodes = draw(w, 1U << w->count);
    }
    submit(w, n, e);
}

static void crash(struct world *w, struct node *n, bool power)
{
    if (n->p.up && !n->p.left && n->p.step == RUNNING && draw(w, 2) == 0) {
        server_half_way(n, &w->log[n->p.passed + 1], n->p.passed + 1);
    }
    node_crash(n, power);
}

/* One node at a time. */
static void freeze(struct world *w)
{
    for (int i = 0; i < w->count; i++) {
        if (w->now_us < w->nodes[i].frozen_until_us + LS_DDL_LATE_US) {
            return;
        }
    }
    w->nodes[draw(w, (uint32_t)w->count)].frozen_until_us = w->now_us + draw(w, HICCUP_US);
}

/* A run without other faults begins with a statement that never ends. Its operator kills all nodes.
 */
static void run_away(struct world *w, int64_t *sent_us)
{
    if (*sent_us == 0 && w->nodes[0].p.synced && w->now_us > LS_DDL_LATE_US) {
        *sent_us = w->now_us;
        submit(w, &w->nodes[0],
               (struct entry){.type = E_STATEMENT,
                              .repeat = LS_REPEAT_IF_UNCHANGED,
                              .held = draw(w, 2) == 0,
                              .stream_owner = -1,
                              .runaway = true,
                              .sent_us = w->now_us});
    } else if (*sent_us != 0 && w->now_us == *sent_us + OPERATOR_US) {
        w->faulted = true;
        for (int i = 0; i < w->count; i++) {
            crash(w, &w->nodes[i], draw(w, 2) == 0);
        }
    }
}

static void strike(struct world *w)
{
    struct node *n = &w->nodes[draw(w, (uint32_t)w->count)];
    uint32_t kind = draw(w, 6);
    bool power = draw(w, 2) == 0;

    if (w->verbose) {
        printf("%.2f: fault %u on n%d, power %d\n", (double)w->now_us / 1e6, kind, n->index, power);
    }
    w->faulted = true;
    if (kind == 0 || (n->p.step == RUNNING && draw(w, 2) == 0)) {
        for (int i = 0; i < w->count; i++) {
            crash(w, &w->nodes[i], power);
        }
    } else if (kind < 3) {
        crash(w, n, power);
    } else if (kind < 5) {
        n->cut = true;
    } else {
        n->stalled_until_us = w->now_us + draw(w, 8000000);
    }
}

static void heal(struct world *w, struct node *n, uint32_t one_in)
{
    n->cut = n->cut && draw(w, one_in * (n->index == 2 ? 4 : 1)) > 0; /* one stays away long */
    if (n->p.up && n->p.left && (member_of(w, n) == NULL || w->members.count == 1) &&
        draw(w, one_in) == 0) {
        w->faulted = true;
        node_crash(n, false);
    }
    if (!n->p.up && draw(w, one_in) == 0) {
        node_start(w, n);
    }
}

static bool is_quiet(const struct world *w)
{
    for (int i = 0; i < w->count; i++) {
        const struct process *p = &w->nodes[i].p;
        if (!p->synced || p->step != IDLE || p->passed != w->last || p->unconfirmed > 0 ||
            p->replacing != NOT_REPLACING || p->outcomes.unsent.count > 0 ||
            p->outcomes.unchecked.count > 0 || build_any_lives(w, &w->nodes[i])) {
            return false;
        }
    }
    return w->flying_count == 0;
}

void world_run(struct world *w)
{
    w->random = w->seed * UINT64_C(0x9e3779b97f4a7c15);
    w->count = 2 + (int)draw(w, NODES_MAX - 1);
    const unsigned format = draw(w, 2) == 0 ? 5 : 3 + draw(w, 2);
    w->flags = LS_WS_HELD | (format >= 4 ? LS_WS_CONFIRMS : 0U) | (format >= 5 ? LS_WS_PROMPT : 0U);
    w->builds = format == 5 && w->seed % 2 == 1; /* format 7 adds only these */
    w->confirms = (w->flags & LS_WS_CONFIRMS) != 0;
    const uint32_t fault_one_in = draw(w, 4) == 0 ? 0 : 20 + draw(w, 100);
    w->hiccups = fault_one_in == 0 && w->confirms && draw(w, 2) == 0;
    const bool runaway = fault_one_in == 0 && format == 5 && !w->hiccups && draw(w, 2) == 0;
    int64_t runaway_us = 0;
    int statements = 0;

    for (int i = 0; i < w->count; i++) {
        w->nodes[i].index = i;
        node_start(w, &w->nodes[i]);
        ls_config_add(&w->members, &(struct ls_member){.id = id_of(i)});
    }
    for (; w->failed == NULL && w->now_us < END_US && (w->now_us < FAULTS_US || !is_quiet(w));
         w->now_us += TICK_US) {
        bool faults = w->now_us < FAULTS_US;
        struct node *client = &w->nodes[draw(w, (uint32_t)w->count)];
        if (runaway) {
            run_away(w, &runaway_us);
        }
        if (faults && w->hiccups && draw(w, 10) == 0) {
            freeze(w);
        }
        if (faults && (!runaway || w->now_us > OPERATOR_US) && statements < STATEMENTS &&
            client->p.synced && draw(w, 20) == 0) {
            send_statement(w, client);
            statements++;
        }
        if (faults && !runaway && client->p.synced && draw(w, 150) == 0) {
            replace_begin(w, client);
        }
        if (faults && fault_one_in > 0 && draw(w, fault_one_in) == 0) {
            strike(w);
        }
        order(w);
        for (int i = 0; i < w->count; i++) {
            heal(w, &w->nodes[i], faults ? 50 : 5);
            follow_membership(w, &w->nodes[i]);
            node_tick(w, &w->nodes[i]);
        }
        oracle_step(w);
    }
    oracle_end(w);
    for (int i = 0; i < w->count; i++) {
        node_crash(&w->nodes[i], false);
    }
}
