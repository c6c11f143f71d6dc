/* Evaluates the samples of the apply order; see fitness_rule.h. */
#include "plugin/provider/node/fitness_rule.h"

constexpr int64_t SECOND_US = 1'000'000;
constexpr int64_t ASK_PEERS_US = 500'000; /* a head of this age is compared with the peers */
constexpr int64_t CURRENT_US = 1'000'000; /* a node that applies within this time can commit */
constexpr int64_t LATE_US = 3'000'000; /* a node whose head has arrived so long ago applies late */
constexpr int64_t LINGER_US =
    10'000'000;                         /* a stall outlasts its clients, whom a proxy disconnects */
constexpr int64_t STALL_US = 5'000'000; /* a node is stalled if its head has stood for so long, */
constexpr int64_t STALL_CAUSE_US = 2'000'000; /* and for so long for a cause on this node */
constexpr int64_t THROTTLING_US = 2'000'000;
constexpr int64_t OWN_DDL_US =
    15'000'000; /* on top of other DDL's time: its client must not lose the answer */
#define SLOWEST_BYTES_PER_MS 128 /* of an applier that works */
constexpr int64_t IN_USE_US =
    60'000'000; /* after a commit, where no proxy shows that the writer has clients */
constexpr int64_t OUTRUN_US =
    30'000'000; /* after two peers have finished the head, plus twice their time */
constexpr int64_t CATCH_UP_US =
    10'000'000;       /* the least time to catch up after work that excuses a lag */
#define REPAY_EVERY 4 /* a backlog must shrink by one for so many applied write-sets */

/* What the decisions share. */
struct facts {
    int64_t passed_us; /* since the last sample */
    int64_t age_us;    /* since the head arrived */
    bool stands;       /* the last sample had the same head */
    bool overdue;      /* see is_overdue() */
    bool slow;
    bool any_ahead;
    uint32_t synced, ahead, current; /* of the Synced peers */
};

static int64_t least(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static int64_t lasted(int64_t so_far_us, bool holds, const struct facts *f)
{
    return holds ? so_far_us + f->passed_us : 0;
}

/* Once a second. True: the node has triggered flow control for half of its time limit. */
static bool sample_second(struct ls_fitness_memory *m, const struct ls_fitness_sample *s)
{
    int64_t window_s = least(s->time_limit_us / SECOND_US + s->place, LS_FITNESS_SECONDS - 1);
    uint64_t back = window_s > 0 ? (uint64_t)window_s : 1;
    int64_t asked_us = s->triggered_us + m->held_us;

    m->second_us = s->now_us;
    m->delivered_then = m->delivered_last;
    m->delivered_last = s->delivered;
    if (s->left || s->disk_drains) {
        m->seconds = 0;
    }
    m->asked_us[m->seconds++ % LS_FITNESS_SECONDS] = asked_us;
    return m->seconds > back &&
           asked_us - m->asked_us[(m->seconds - 1 - back) % LS_FITNESS_SECONDS] >=
               (int64_t)back * SECOND_US / 2;
}

/* Whether the head has had the time that its size allows, since a peer has finished it. Work that
 * all nodes do may take as long again as it took that peer. The origin of a transaction does not
 * apply it, so there the bytes count, until a second peer shows how long it takes. An error gets no
 * time. */
static bool is_overdue(const struct ls_fitness_memory *m, const struct ls_fitness_head *head,
                       int64_t waited_us)
{
    if (head->fails || m->overtaken_us == 0) {
        return head->fails;
    }
    if (head->ddl || head->own) {
        return m->overtaken_us >=
               waited_us - m->overtaken_us + (head->ddl && head->own ? OWN_DDL_US : 0);
    }
    return m->overtaken_us / 1000 >= (int64_t)(head->size / SLOWEST_BYTES_PER_MS) ||
           m->outrun_us >= OUTRUN_US + 2 * (waited_us - m->outrun_us);
}

static struct facts observe(struct ls_fitness_memory *m, const struct ls_fitness_sample *s)
{
    /* A joiner's queue waits for the SST. */
    bool pending = s->phase >= LS_PHASE_JOINED && s->delivered > s->applied;
    struct facts f = {.passed_us = m->now_us != 0 ? s->now_us - m->now_us : 0,
                      .stands = pending && m->pending && s->applied == m->applied};

    if (!pending || !m->pending) {
        m->delivered.count = 0;
        m->delivered.current_us = s->now_us;
    }
    m->pending = pending;
    ls_lag_marks_add(&m->delivered, (struct ls_lag_mark){s->now_us, s->delivered});
    ls_lag_marks_applied(&m->delivered, s->applied);
    f.age_us = s->now_us - m->delivered.current_us;
    f.slow = s->now_us - m->second_us >= SECOND_US && sample_second(m, s);
    for (uint32_t i = 0; i < s->peer_count; i++) {
        const struct ls_fitness_peer *peer = &s->peers[i];
        bool ahead = peer->applied > s->applied;

        f.any_ahead |= ahead;
        f.synced += peer->synced;
        f.ahead += peer->synced && ahead;
        f.current += peer->synced && ahead && peer->applied >= m->delivered_then;
    }
    m->overtaken_us = lasted(m->overtaken_us, f.stands && f.ahead > 0, &f);
    m->outrun_us = lasted(m->outrun_us, f.stands && f.ahead > 1, &f);
    f.overdue = is_overdue(m, &s->head, lasted(m->last.waited_us, f.stands, &f));
    return f;
}

/* Every node executes DDL, so finishing it last is no fault. Nor is a client's own long commit. */
static bool works(const struct ls_fitness_head *head, const struct facts *f)
{
    return (head->ddl || head->own) && !head->locked && !f->overdue;
}

static bool applies_large(const struct ls_fitness_head *head, const struct facts *f)
{
    return head->big && !head->ddl && !head->own && !head->locked && !f->overdue;
}

/* Whether an excuse holds: while its cause does, and then while the node catches up. The cause
 * earns the time for that, as much as the backlog needs at the slowest rate that is allowed. */
static bool lasts(int64_t *credit_us, bool cause, bool catches_up, const struct facts *f)
{
    if (cause) {
        *credit_us = (*credit_us > 0 ? *credit_us : CATCH_UP_US) + (REPAY_EVERY + 1) * f->passed_us;
    } else {
        *credit_us = catches_up ? *credit_us - least(*credit_us, f->passed_us) : 0;
    }
    return *credit_us > 0;
}

static void decide_health(struct ls_fitness_memory *m, const struct ls_fitness_sample *s,
                          const struct facts *f, struct ls_fitness *v)
{
    v->behind = f->ahead > 0;
    v->waited_us = lasted(m->last.waited_us, f->stands, f);
    v->waiting = v->waited_us >= STALL_US;
    m->behind_us = lasted(m->behind_us, v->behind, f);
    bool working = works(&s->head, f), large = applies_large(&s->head, f);

    m->cause_us = lasted(
        m->cause_us,
        f->stands && (s->head.locked || s->head.fails || (v->behind && !working && !large)), f);
    if (s->desynced) {
        return; /* the health policy decides about those */
    }
    v->lag_us = least(f->age_us, m->behind_us);
    v->stalled = v->waiting && m->cause_us >= STALL_CAUSE_US;

    /* A node that already lags does not get its clients back for a statement in its backlog. */
    bool begins = working && v->lag_us - v->waited_us < LATE_US;
    bool catches_up = !s->left && f->age_us >= CURRENT_US && m->cause_us < LATE_US;
    /* The other nodes execute a client's DDL in any case, so that client must get its answer. */
    bool owes_answer = s->head.ddl && s->head.own && !f->overdue;

    v->busy = lasts(&m->busy_credit_us, owes_answer || (begins && !s->left), catches_up, f);
    v->large = lasts(&m->large_credit_us, large && !s->left, catches_up, f);
}

static bool is_late(const struct facts *f, const struct ls_fitness *v)
{
    return v->waited_us >= CURRENT_US || f->age_us >= LATE_US;
}

/* A wait that the other nodes share, as for flow control or for DDL that they still execute, is not
 * counted: no client would gain by leaving. A wait for one lock continues through the gaps between
 * a client's attempts, but only an attempt begins a stall: the client may be gone. */
static void decide_clients(struct ls_fitness_memory *m, const struct ls_fitness_sample *s,
                           const struct facts *f, struct ls_fitness *v)
{
    bool locked = s->blocked || (s->queued && s->head.locked);
    bool held = locked || (s->queued && v->behind);

    m->barred_us = lasted(m->barred_us, (held || s->lock_stays) && s->commits == m->commits, f);
    m->unawaited_us = lasted(m->unawaited_us, !held, f);
    bool lingers = m->last.commits_stalled && s->lock_stays && m->unawaited_us < LINGER_US;

    v->commit_wait_us = held || lingers ? m->barred_us : 0;
    v->commits_stalled =
        v->commit_wait_us >= s->stall_us && (locked || lingers || !(v->busy || v->large));
    v->may_write =
        s->phase >= LS_PHASE_SYNCED || (m->last.may_write && s->phase == LS_PHASE_JOINED);
}

/* None gets through; or each one takes that long; or the apply order stands so that none would. A
 * desynced node is expected to stand, and is judged by its clients alone. */
static bool cannot_commit(const struct ls_fitness_memory *m, const struct ls_fitness_sample *s,
                          const struct ls_fitness *v)
{
    return v->commit_wait_us >= s->stall_us ||
           (s->queued && v->lag_us >= s->stall_us && !v->busy) ||
           (!s->desynced && m->cause_us >= s->stall_us);
}

/* Notes the waits that a move would not end. A large transaction holds up any successor too, except
 * its origin, and ends by itself. A client that has come through a proxy would be cut off, and
 * would take its lock again on the next writer; so may any client that uses TCP, if the writer has
 * moved for a stall before. */
static void note_excuses(struct ls_fitness_memory *m, const struct ls_fitness_sample *s,
                         const struct facts *f, const struct ls_fitness *v)
{
    bool follows = s->route == LS_ROUTE_SHARED || (s->route == LS_ROUTE_APART && s->backs_off);
    bool locked = s->lock_stays || s->head.locked;
    bool catches_up = f->age_us >= CURRENT_US && v->waited_us < LATE_US && !locked;

    if (lasts(&m->lock_credit_us, follows && locked, catches_up, f) || (v->large && !locked)) {
        m->excused_us = s->now_us;
    }
}

static enum ls_write_ability decide_write_ability(const struct ls_fitness_memory *m,
                                                  const struct ls_fitness_sample *s,
                                                  const struct facts *f, const struct ls_fitness *v)
{
    bool able = s->phase == LS_PHASE_SYNCED && !s->desynced && !is_late(f, v) &&
                v->commit_wait_us < CURRENT_US;
    bool excused = m->excused_us != 0 && s->now_us - m->excused_us < CURRENT_US;

    return !v->may_write || s->disk_stuck       ? LS_WRITE_ABILITY_NONE
           : s->refuses_writes                  ? LS_WRITE_ABILITY_REFUSES
           : s->drained                         ? LS_WRITE_ABILITY_DRAINED
           : cannot_commit(m, s, v) && !excused ? LS_WRITE_ABILITY_STALLED
           : able                               ? LS_WRITE_ABILITY_ABLE
                                                : LS_WRITE_ABILITY_LATE;
}

static void decide_leadership(struct ls_fitness_memory *m, const struct ls_fitness_sample *s,
                              const struct facts *f, struct ls_fitness *v)
{
    bool late = is_late(f, v);
    /* A node that was elected against its will has no sessions to keep. */
    bool yields = f->current > 0 && (cannot_commit(m, s, v) || (late && m->last.unwilling));

    m->led_us = lasted(m->led_us, s->leader, f);
    bool settles = s->leader && !m->last.unwilling && m->led_us < LS_WRITER_SETTLE_US;

    v->unwilling = s->refuses_writes || (s->drained && !settles) || (s->leader ? yields : late);
}

/* Whether the queue grows because of the head alone, so that a pause would not shorten the wait. */
static bool head_excuses(const struct ls_fitness_memory *m, const struct ls_fitness_sample *s,
                         const struct facts *f, const struct ls_fitness *v)
{
    bool stuck = v->waited_us >= LS_FITNESS_STUCK_US && f->any_ahead;

    if (s->head.locked) { /* a node that alone is locked leaves instead */
        return stuck && (2 * f->ahead <= f->synced || v->busy);
    }
    if (s->head.ddl) {
        return f->any_ahead;
    }
    if (s->head.big) {
        return s->big_waiting < LS_FITNESS_BIG_MAX;
    }
    /* A series of small write-sets that are slow to apply is an overload: only the first counts. */
    return stuck && (m->lifted == s->applied + 1 ||
                     (m->last.backlog == 0 && f->age_us - v->waited_us < CURRENT_US));
}

/* The backlog may grow while the head excuses it. Afterwards it must shrink, but gradually: the
 * ordinary limit would stop all commits until the whole of it is applied. */
static uint32_t allow_backlog(struct ls_fitness_memory *m, const struct ls_fitness_sample *s,
                              const struct facts *f, const struct ls_fitness *v)
{
    if (s->queue <= s->queue_limit || s->disk_full) {
        return 0;
    }
    int64_t allowed = s->backlog_limit;

    if (f->stands && head_excuses(m, s, f, v)) {
        m->lifted = s->applied + 1;
    } else if (m->lifted != 0) {
        m->lifted = 0;
        allowed = least(allowed, (int64_t)(s->queue + s->queue / REPAY_EVERY) + s->queue_limit);
    } else {
        allowed = least(allowed, (int64_t)m->last.backlog -
                                     (s->applied / REPAY_EVERY - m->applied / REPAY_EVERY));
    }
    return allowed > s->queue_limit ? (uint32_t)allowed : 0;
}

/* A writer that left flow control would fall behind, and its clients would lose their sessions for
 * the sake of a job on another node. So it paces that job, as long as they can commit in time. */
static bool serves_as_writer(const struct ls_fitness_memory *m, const struct ls_fitness_sample *s,
                             const struct ls_fitness *v)
{
    bool has_clients =
        s->checked || (m->committed_us != 0 && s->now_us - m->committed_us < IN_USE_US);

    return s->writer && has_clients && v->lag_us < s->stall_us;
}

/* A node that leaves is behind one that stays, so they never all leave. If a majority is slow, that
 * is the cluster's speed. With a full disk all nodes are stalled and none is ahead. */
static enum ls_fitness_move choose_move(const struct ls_fitness_memory *m,
                                        const struct ls_fitness_sample *s, const struct facts *f,
                                        const struct ls_fitness *v)
{
    bool excused = m->lifted != 0 && s->queue <= v->backlog && !v->holds_big;

    if (s->disk_drains || excused) {
        return LS_FITNESS_STAY;
    }
    if (m->stuck_us >= LS_FITNESS_STUCK_US) {
        return LS_FITNESS_LEAVE_STUCK;
    }
    return f->slow && 2 * (s->disk_full ? f->synced : f->ahead) > s->peer_count &&
                   (s->disk_full || !(v->busy || serves_as_writer(m, s, v)))
               ? LS_FITNESS_LEAVE_SLOW
               : LS_FITNESS_STAY;
}

static void decide_flow(struct ls_fitness_memory *m, const struct ls_fitness_sample *s,
                        const struct facts *f, struct ls_fitness *v)
{
    m->stuck_us = lasted(m->stuck_us, f->stands && s->triggers && 2 * f->ahead > f->synced, f);
    m->throttled_us = s->triggers ? least(m->throttled_us + f->passed_us, THROTTLING_US)
                                  : m->throttled_us - least(m->throttled_us, f->passed_us);
    v->throttling = m->pending && m->throttled_us == THROTTLING_US;
    if (s->left) {
        bool back = s->phase == LS_PHASE_DONOR && !s->desynced && !s->disk_full &&
                    s->queue <= s->fc_limit / 2 && m->second_us == s->now_us;
        v->move = back ? LS_FITNESS_RETURN : LS_FITNESS_STAY;
    } else if (s->phase == LS_PHASE_SYNCED && s->time_limit_us > 0) {
        v->backlog = allow_backlog(m, s, f, v);
        /* This paces a job of many big transactions, and none of the clients beside it. */
        v->holds_big = v->backlog > 0 && s->big_waiting > 1 && !v->busy && !s->head.locked;
        v->move = choose_move(m, s, f, v);
    }
    if (v->backlog == 0) {
        m->lifted = 0;
    }
    if (v->holds_big && !s->triggers && 2 * f->current > s->peer_count) {
        m->held_us += f->passed_us;
    }
}

struct ls_fitness ls_fitness_step(struct ls_fitness_memory *m, const struct ls_fitness_sample *s)
{
    struct facts f = observe(m, s);
    struct ls_fitness v = {.drained = s->drained && !s->hides_drain};

    if (m->now_us != 0 && s->commits != m->commits) {
        m->committed_us = s->now_us;
    }
    decide_health(m, s, &f, &v);
    decide_clients(m, s, &f, &v);
    note_excuses(m, s, &f, &v);
    v.write_ability = decide_write_ability(m, s, &f, &v);
    decide_leadership(m, s, &f, &v);
    decide_flow(m, s, &f, &v);
    v.needs_peers = s->triggers || v.backlog > 0 || f.age_us >= ASK_PEERS_US;
    m->now_us = s->now_us;
    m->applied = s->applied;
    m->commits = s->commits;
    m->last = v;
    return v;
}
