/* Leader placement (rule 7). The leader transfers leadership in four cases.
 *
 * The operator prefers another member as the writer (rule 54), and that member could lead. While
 * the preferred writer leads, the next case does not apply.
 *
 * One member originates nearly all write-sets. As the leader it saves the round trip to the
 * leader: on a WAN, with more than three voters, or when it is busy enough that a message and a
 * wake-up per write-set count. A transfer costs every node some round trips, so it takes a large
 * share over a long time, and a leader that has led for a while.
 *
 * The leader's link loses packets. It is heard often enough to keep leading, but all writes wait
 * for TCP retransmissions. When so many peers answer late that the rest are no quorum, it
 * transfers to a peer that answered just now, and declines leadership for a while; if all links
 * are lossy, transfers therefore stop after one round. Only lateness with retransmissions counts
 * (LS_EV_RETRANSMITTED): a busy machine, or a huge write-set ahead of the answer, would delay any
 * leader.
 *
 * The leader is a donor, desynced or unwilling (rule 14). It transfers to a member that is none of
 * these, and to the writer if it can.
 *
 * The writer (rule 63) follows no transfer. */
#include "gcomm/core/placement.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/internal.h"
#include "gcomm/core/lease.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/reach.h"
#include "gcomm/core/reconfigure.h"

#include <string.h>

constexpr int64_t SAMPLE_US = 1'000'000;
#define STREAK 5 /* samples in a row that name the same member */
constexpr int64_t MIN_TENURE_US =
    10'000'000;                       /* a new leader does not transfer to an origin before */
constexpr int64_t UNFIT_US = 300'000; /* a shorter desync causes no transfer */
#define SHARE_PERCENT 80              /* of the write-sets of a sample */
#define SAMPLE_ENTRIES 5              /* fewer are no evidence */
constexpr int64_t FAR_US = 2000;      /* a round trip worth saving, with three voters or fewer */
#define BUSY_ENTRIES 200              /* of a sample: messages worth saving, however near */

constexpr int64_t LATE_US = 150'000; /* beyond the usual round trip: a retransmission */
constexpr int64_t LOST_US =
    500'000; /* a packet lost this long before a request may delay its answer */
constexpr int64_t LATE_SUM_US =
    450'000; /* lateness of all peers together: more than one lost packet */
constexpr int64_t LATE_MAX_US = 1'000'000; /* the most lateness that is remembered for one peer */
#define LATE_FORGET 10                 /* lateness decays this many times slower than it accrues */
constexpr size_t LATE_BYTES = 1 << 20; /* this much in flight to a peer explains its lateness */
constexpr int64_t LINK_RETRY_US = 500'000;       /* the CAMPAIGN message may be lost too */
constexpr int64_t LINK_DECLINE_US = 300'000'000; /* this node declines leadership for so long, */
constexpr int64_t LINK_HEALTHY_US = 2'000'000;   /* unless its link has been healthy for so long */

constexpr int64_t PREFERRED_WAIT_US =
    2'000'000; /* between transfers to the preferred writer; it doubles */
constexpr int64_t PREFERRED_WAIT_MAX_US = 300'000'000; /* up to this, */
constexpr int64_t PREFERRED_CALM_US = 30'000'000; /* unless none was needed for so much longer */

void core_placement_reset(struct ls_core *c)
{
    c->placement.tick_us = c->now_us;
    c->placement.own = 0;
    c->placement.streak = 0;
    c->placement.unfit_us = 0;
    c->placement.due_us = c->now_us + SAMPLE_US;
    for (uint32_t i = 0; i < c->peer_count; i++) {
        c->peers[i].placement.wrote = 0;
        c->peers[i].placement.timed_index = 0;
        c->peers[i].placement.rtt_us = 0;
        c->peers[i].placement.rtt_sample_us = 0;
        core_placement_forget_late(&c->peers[i]);
    }
}

void core_placement_forget_late(struct peer *p)
{
    p->placement.asked_us = 0;
    p->placement.lease_rtt_us = 0;
    p->placement.late_us = 0;
    p->placement.late = false;
}

static void note_rtt(int64_t *shortest_us, int64_t took_us)
{
    if (*shortest_us == 0 || took_us < *shortest_us) {
        *shortest_us = took_us > 0 ? took_us : 1; /* 0: not known */
    }
}

void core_placement_asked(struct ls_core *c, struct peer *p, uint64_t round)
{
    if (p->placement.asked_us == 0) {
        p->placement.asked_us = c->now_us;
        p->placement.asked_round = round;
    }
}

bool ls_core_awaits_answer(struct ls_core *core, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(core, id);

    return core->role == LS_ROLE_LEADER && p != NULL && p->placement.asked_us != 0 &&
           core->now_us - p->placement.asked_us > LATE_US / 2;
}

void core_placement_retransmitted(struct ls_core *c, const struct ls_uuid *id)
{
    struct peer *p = core_peers_find(c, id);

    if (p != NULL) {
        p->placement.retransmitted_us = c->now_us;
    }
}

void core_placement_answered(struct ls_core *c, struct peer *p, uint64_t round)
{
    int64_t took_us = c->now_us - p->placement.asked_us;

    if (p->placement.asked_us == 0 || round < p->placement.asked_round) {
        return;
    }
    p->placement.asked_us = 0;
    note_rtt(&p->placement.lease_rtt_us, took_us);
}

bool core_placement_declines(const struct ls_core *c)
{
    return c->placement.declined_us != 0 &&
           c->now_us - c->placement.declined_us < LINK_DECLINE_US &&
           c->now_us - c->placement.gap_us < LINK_HEALTHY_US;
}

void core_placement_heard(struct ls_core *c, int64_t late_us)
{
    if (late_us > LATE_US) {
        c->placement.gap_us = c->now_us;
    }
}

void core_placement_wrote(struct ls_core *c, const struct ls_uuid *origin)
{
    struct peer *p;

    if (ls_uuid_equal(origin, &c->me.id)) {
        c->placement.own++;
        return;
    }
    p = core_peers_find(c, origin);
    if (p != NULL) {
        p->placement.wrote++;
    }
}

/* Times the round trip of one entry at a time. That includes the peer's disk, so the shortest of
 * each sample counts. */
void core_placement_sent(struct ls_core *c, struct peer *p, uint64_t last)
{
    if (p->placement.timed_index == 0 && last > p->progress.match) {
        p->placement.timed_index = last;
        p->placement.timed_us = c->now_us;
    }
}

void core_placement_acked(struct ls_core *c, struct peer *p, uint64_t index)
{
    int64_t took_us = c->now_us - p->placement.timed_us;

    if (p->placement.timed_index == 0 || index < p->placement.timed_index) {
        return;
    }
    p->placement.timed_index = 0;
    note_rtt(&p->placement.rtt_sample_us, took_us);
}

static uint32_t count_voters(const struct ls_config *config)
{
    uint32_t n = 0;

    for (uint32_t i = 0; i < config->count; i++) {
        n += config->members[i].role == LS_MEMBER_VOTER;
    }
    return n;
}

/* Few entries can take long to fetch, if they are large or the peer's link is thin. */
static bool lags(const struct ls_core *c, const struct peer *p)
{
    return c->leader.commit_then != UINT64_MAX && p->progress.match < c->leader.commit_then;
}

static bool could_lead(struct ls_core *c, const struct peer *p)
{
    const struct ls_member *m = ls_config_find(&c->old, &p->id);

    return m != NULL && m->role == LS_MEMBER_VOTER && !m->no_data && m->weight > 0 &&
           m->state == LS_NODE_SYNCED && !p->progress.unwilling &&
           m->incarnation == p->incarnation && core_reconfigure_is_heard(c, &p->id) &&
           !lags(c, p) && core_reach_could_adopt(c, p) && core_reach_could_serve_all(c, p);
}

/* The peer that originated nearly all write-sets of the last sample; NULL if there is none. */
static struct peer *find_origin(struct ls_core *c)
{
    struct peer *best = NULL;
    uint64_t sum = c->placement.own;

    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        sum += p->placement.wrote;
        if (best == NULL || p->placement.wrote > best->placement.wrote) {
            best = p;
        }
    }
    return best != NULL && sum >= SAMPLE_ENTRIES &&
                   best->placement.wrote * 100 >= sum * SHARE_PERCENT
               ? best
               : NULL;
}

static void next_sample(struct ls_core *c)
{
    c->placement.due_us = c->now_us + SAMPLE_US;
    c->placement.own = 0;
    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        p->placement.wrote = 0;
        p->placement.rtt_us = p->placement.rtt_sample_us;
        p->placement.rtt_sample_us = 0;
    }
}

/* A peer may be stalled and not say so yet, so what it has applied counts first. */
static bool is_further(const struct peer *p, const struct peer *than)
{
    return p->progress.applied != than->progress.applied
               ? p->progress.applied > than->progress.applied
               : p->progress.match > than->progress.match;
}

/* Of the peers that could lead: the writer, whose commits save a round trip, or the furthest. */
static struct peer *find_synced(struct ls_core *c)
{
    struct peer *best = core_peers_find(c, &c->latest.writer.id);

    if (best != NULL && could_lead(c, best)) {
        return best;
    }
    best = NULL;
    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        if (could_lead(c, p) && (best == NULL || is_further(p, best))) {
            best = p;
        }
    }
    return best;
}

static void transfer_if_unfit(struct ls_core *c)
{
    const struct ls_member *me = ls_config_find(&c->old, &c->me.id);
    const struct peer *p;

    if (!c->params.unwilling && (me == NULL || me->state != LS_NODE_DONOR)) {
        c->placement.unfit_us = 0;
        return;
    }
    if (c->placement.unfit_us == 0) {
        c->placement.unfit_us = c->now_us;
    }
    if (c->now_us - c->placement.unfit_us < UNFIT_US || core_is_leaving(c) ||
        c->pending_index != 0) {
        return;
    }
    p = find_synced(c);
    if (p != NULL) {
        /* The next attempt is in SAMPLE_US. */
        c->placement.unfit_us = c->now_us + SAMPLE_US - UNFIT_US;
        core_log(c, LS_LOGGER_INFO,
                 "Transferring leadership to node %s: this node is desynced, read-only or out of "
                 "rotation, or cannot commit",
                 LS_UUID_STR(&p->id));
        core_lease_transfer(c, &p->id);
    }
}

/* The lost packet may precede the request, and still delay its answer. */
static bool lost_recently(const struct peer *p)
{
    return p->placement.retransmitted_us != 0 &&
           p->placement.retransmitted_us >= p->placement.asked_us - LOST_US;
}

/* A peer that has never answered on this connection is not late: it may be joining or catching
 * up. */
static bool is_late(const struct ls_core *c, const struct peer *p)
{
    return p->up && p->placement.asked_us != 0 && p->placement.lease_rtt_us != 0 &&
           lost_recently(p) &&
           c->now_us - p->placement.asked_us > LATE_US + 2 * p->placement.lease_rtt_us &&
           p->progress.inflight_bytes < LATE_BYTES;
}

static void note_late(struct ls_core *c)
{
    int64_t passed_us = c->now_us - c->placement.tick_us;

    c->placement.tick_us = c->now_us;
    if (passed_us > LATE_US) {
        passed_us = 0; /* this process was stalled itself */
    }
    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        bool late = is_late(c, p);
        p->placement.late_us += !late               ? -passed_us / LATE_FORGET
                                : p->placement.late ? passed_us
                                                    : c->now_us - p->placement.asked_us;
        p->placement.late_us = p->placement.late_us < 0             ? 0
                               : p->placement.late_us < LATE_MAX_US ? p->placement.late_us
                                                                    : LATE_MAX_US;
        p->placement.late = late;
    }
}

static bool is_prompt(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(c, id);

    return ls_uuid_equal(id, &c->me.id) || (p != NULL && p->up && p->placement.late_us == 0);
}

/* A late peer may have a bad link of its own. The leader suspects its own link only when the prompt
 * nodes are no quorum. */
static bool are_many_late(struct ls_core *c)
{
    int64_t sum_us = 0;

    for (uint32_t i = 0; i < c->peer_count; i++) {
        sum_us += c->peers[i].placement.late_us;
    }
    return sum_us >= LATE_SUM_US && !core_quorum_majority(c, is_prompt);
}

static bool is_heard_peer(struct ls_core *c, const struct ls_uuid *id)
{
    return !ls_uuid_equal(id, &c->me.id) && core_reconfigure_is_heard(c, id);
}

/* Chooses the peer that was least late. Our link may be healthy after all, and a late peer's
 * bad. */
static struct peer *find_prompt(struct ls_core *c)
{
    struct peer *best = NULL;

    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];
        if (could_lead(c, p) && core_reconfigure_is_fresh(c, &p->id) &&
            (best == NULL || p->placement.late_us < best->placement.late_us)) {
            best = p;
        }
    }
    return best;
}

static void transfer_if_lossy(struct ls_core *c)
{
    const struct peer *p;

    note_late(c);
    /* A leader first commits an entry of its term, so that repeated transfers still make
     * progress. */
    if (c->commit < c->term_first || !are_many_late(c) || !core_quorum_majority(c, is_heard_peer) ||
        core_is_leaving(c) || c->pending_index != 0 ||
        (c->lease.transferred_us != 0 && c->now_us - c->lease.transferred_us < LINK_RETRY_US)) {
        return;
    }
    p = find_prompt(c);
    if (p == NULL) {
        return;
    }
    if (!core_placement_declines(c)) {
        core_log(c, LS_LOGGER_WARN,
                 "Transferring leadership to node %s: this node's connections lose packets, and "
                 "too many nodes answer late. Check this node's network",
                 LS_UUID_STR(&p->id));
    }
    c->placement.declined_us = c->placement.gap_us = c->now_us;
    core_lease_transfer(c, &p->id);
}

static bool is_preferred(const struct ls_core *c, const struct ls_uuid *id)
{
    const struct ls_member *m = ls_config_find(&c->old, id);

    return m != NULL && c->old.plan.writer[0] != '\0' && strcmp(m->name, c->old.plan.writer) == 0;
}

/* The preferred writer may reach this node but no quorum, or lose leadership again and again. Each
 * transfer interrupts commits, so they become rarer until the plan changes. */
static void transfer_to_preferred(struct ls_core *c)
{
    struct placement_state *s = &c->placement;
    int64_t since_us = c->now_us - s->preferred_us;
    bool again = s->preferred_us != 0 && s->preferred_version == c->old.plan.version &&
                 since_us < s->preferred_wait_us + PREFERRED_CALM_US;

    if (c->old.plan.writer[0] == '\0' || is_preferred(c, &c->me.id) || core_is_leaving(c) ||
        c->pending_index != 0 || c->commit < c->term_first ||
        c->now_us - c->leader.since_us < LS_WRITER_SETTLE_US ||
        (again && since_us < s->preferred_wait_us) || !core_lease_is_followed(c)) {
        return;
    }
    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];

        if (is_preferred(c, &p->id) && could_lead(c, p) && !p->wants_leave &&
            core_reconfigure_is_fresh(c, &p->id)) {
            int64_t wait_us = again ? 2 * s->preferred_wait_us : PREFERRED_WAIT_US;

            s->preferred_wait_us =
                wait_us < PREFERRED_WAIT_MAX_US ? wait_us : PREFERRED_WAIT_MAX_US;
            s->preferred_us = c->now_us;
            s->preferred_version = c->old.plan.version;
            core_log(c, LS_LOGGER_INFO,
                     "Transferring leadership to node %s: %s is the preferred writer",
                     LS_UUID_STR(&p->id), c->old.plan.writer);
            core_lease_transfer(c, &p->id);
            return;
        }
    }
}

void core_placement_tick(struct ls_core *c)
{
    struct peer *origin;
    bool busy;

    transfer_to_preferred(c);
    transfer_if_unfit(c);
    transfer_if_lossy(c);
    if (c->now_us < c->placement.due_us) {
        return;
    }
    origin = find_origin(c);
    if (origin == NULL || !ls_uuid_equal(&origin->id, &c->placement.to)) {
        c->placement.streak = 0;
    }
    c->placement.streak += origin != NULL;
    c->placement.to = origin != NULL ? origin->id : ls_uuid_zero;
    busy = origin != NULL && origin->placement.wrote >= BUSY_ENTRIES;
    next_sample(c);
    if (origin == NULL || c->placement.streak < STREAK || is_preferred(c, &c->me.id) ||
        c->now_us - c->leader.since_us < MIN_TENURE_US || core_is_leaving(c) ||
        c->pending_index != 0 || !could_lead(c, origin) ||
        (!busy && origin->placement.rtt_us < FAR_US && count_voters(&c->old) <= 3)) {
        return;
    }
    c->placement.streak = 0;
    core_log(c, LS_LOGGER_INFO,
             "Transferring leadership to node %s: it originates nearly all write-sets and is %.1f "
             "ms away",
             LS_UUID_STR(&origin->id), (double)origin->placement.rtt_us / 1000);
    core_lease_transfer(c, &origin->id);
}
