/* Grants read leases, and keeps commits from passing their holders (rule 32). */
#include "gcomm/core/read_grant.h"

#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/read_lease.h"
#include "gcomm/core/store.h"

constexpr int64_t LATE_US =
    10'000; /* mean time by which a holder may acknowledge later than a quorum */
constexpr int64_t STALLED_US =
    200'000;           /* and the longest; with READ_LEASE_US, what it can cost a commit */
#define STRIKES_SLOW 8 /* a hiccup of a disk costs no lease */
#define STRIKES_MAX 16
constexpr int64_t FORGIVEN_US = 5'000'000;

bool core_read_grant_is_reader(const struct ls_config *config, const struct ls_uuid *id)
{
    const struct ls_member *m = ls_config_find(config, id);

    return m != NULL && m->reader && m->role == LS_MEMBER_VOTER;
}

static bool may_be_holder(const struct ls_core *c, const struct ls_uuid *id)
{
    return core_read_grant_is_reader(&c->old, id) || core_read_grant_is_reader(&c->latest, id);
}

bool core_read_grant_is_awaited(const struct ls_core *c, const struct ls_msg *m)
{
    return ((m->flags & LS_APPEND_LEASED) != 0 || core_read_lease_is_held(c)) &&
           core_read_grant_is_reader(&c->old, &c->me.id);
}

/* The index for which the peer's leased reads are known to wait. */
static uint64_t awaited_by(const struct peer *p)
{
    return p->read_lease.pledged > p->acked ? p->read_lease.pledged : p->acked;
}

static bool is_much_nearer(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(c, id);
    int64_t lease_rtt_us = 0;

    if (!ls_uuid_equal(id, &c->me.id)) {
        if (p == NULL || !p->up || p->placement.lease_rtt_us == 0) {
            return false;
        }
        lease_rtt_us = p->placement.lease_rtt_us;
    }
    return 2 * lease_rtt_us + READ_NEAR_US < c->read_lease.compared_us;
}

static bool is_slow(const struct ls_core *c, struct reader_pace *pace)
{
    if (c->now_us - pace->sampled_us > FORGIVEN_US) {
        pace->late_us = 0;
        pace->strikes = 0;
    }
    return pace->strikes >= STRIKES_SLOW || pace->late_us > LATE_US ||
           (pace->held_us != 0 && c->now_us - pace->held_us > STALLED_US);
}

static bool would_slow_commits(struct ls_core *c, struct peer *p)
{
    c->read_lease.compared_us = p->placement.lease_rtt_us;
    return p->placement.lease_rtt_us == 0 || core_quorum_majority(c, is_much_nearer) ||
           is_slow(c, &p->read_lease.pace);
}

bool core_read_grant_suits_leader(struct ls_core *c)
{
    return !is_slow(c, &c->read_lease.own_pace);
}

bool core_read_grant_give(struct ls_core *c, struct peer *p)
{
    if (c->role != LS_ROLE_LEADER || !core_read_grant_is_reader(&c->committed, &p->id) ||
        !core_read_grant_is_reader(&c->latest, &p->id) || would_slow_commits(c, p)) {
        return false;
    }
    p->read_lease.until_us = c->now_us + READ_LEASE_US;
    c->read_lease.granted_until_us = p->read_lease.until_us;
    return true;
}

/* An earlier leader may have given any reader a lease, until just now. */
void core_read_grant_elected(struct ls_core *c)
{
    const struct ls_config *configs[] = {&c->old, &c->latest};

    c->read_lease.own_pace = (struct reader_pace){};
    for (uint32_t i = 0; i < c->peer_count; i++) {
        c->peers[i].read_lease = (struct peer_read_lease){};
    }
    for (size_t k = 0; k < 2; k++) {
        for (uint32_t i = 0; i < configs[k]->count; i++) {
            const struct ls_uuid *id = &configs[k]->members[i].id;
            struct peer *p =
                !ls_uuid_equal(id, &c->me.id) && core_read_grant_is_reader(configs[k], id)
                    ? core_peers_get(c, id)
                    : NULL;
            if (p != NULL) {
                p->read_lease.until_us = c->now_us + READ_LEASE_US;
                c->read_lease.granted_until_us = p->read_lease.until_us;
            }
        }
    }
}

uint64_t core_read_grant_acked(const struct ls_core *c, const struct peer *but)
{
    uint64_t acked = UINT64_MAX;

    for (uint32_t i = 0; c->now_us < c->read_lease.granted_until_us && i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];
        if (p != but && c->now_us < p->read_lease.until_us && awaited_by(p) < acked &&
            may_be_holder(c, &p->id)) {
            acked = awaited_by(p);
        }
    }
    return acked;
}

bool core_read_grant_binds(const struct ls_core *c, const struct peer *p)
{
    return c->now_us < c->read_lease.own_until_us || core_read_grant_acked(c, p) != UINT64_MAX;
}

/* Equal disks under load end their syncs up to one sync apart, and an entry waits for one and a
 * half on average. So a reader may take half as long again as the quorum. */
static void end_sample(const struct ls_core *c, struct reader_pace *pace)
{
    int64_t late_us = c->now_us - pace->held_us;

    if (late_us > READ_NEAR_US + (pace->held_us - pace->ordered_us) / 2) {
        pace->strikes += pace->strikes < STRIKES_MAX;
    } else {
        pace->strikes -= pace->strikes > 0;
    }
    pace->late_us += (late_us - pace->late_us) / 8;
    pace->sampled_us = c->now_us;
    pace->index = 0;
    pace->held_us = 0;
}

/* The reader has acknowledged the log up to `acked`, and a quorum up to `held`. */
static void note_pace(const struct ls_core *c, struct reader_pace *pace, uint64_t acked,
                      uint64_t held)
{
    if (pace->index != 0 && pace->held_us == 0 && held >= pace->index) {
        pace->held_us = c->now_us;
    }
    if (pace->held_us != 0 && acked >= pace->index) {
        end_sample(c, pace);
    }
    if (pace->index == 0 && acked < c->last.index) {
        pace->index = c->last.index;
        pace->ordered_us = c->now_us;
    }
}

/* A follower does not know which readers hold a lease, so it waits for all of them. */
static uint64_t acked_by_readers(const struct ls_core *c, const struct ls_config *config,
                                 uint64_t index)
{
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];
        if (m->reader && m->role == LS_MEMBER_VOTER && !ls_uuid_equal(&m->id, &c->me.id)) {
            const struct peer *p = core_peers_find(c, &m->id);
            uint64_t acked = p != NULL ? awaited_by(p) : 0;
            index = acked < index ? acked : index;
        }
    }
    return index;
}

uint64_t core_read_grant_covered(const struct ls_core *c, uint64_t index)
{
    uint64_t limit;

    if (c->role == LS_ROLE_LEADER) {
        limit = core_read_grant_acked(c, NULL);
    } else {
        limit = acked_by_readers(c, &c->latest, acked_by_readers(c, &c->old, index));
        limit = limit > c->follower.unleased ? limit : c->follower.unleased;
    }
    return limit < index ? limit : index;
}

uint64_t core_read_grant_limit(struct ls_core *c, uint64_t index)
{
    for (uint32_t i = 0; c->role == LS_ROLE_LEADER && i < c->old.count; i++) {
        const struct ls_member *m = &c->old.members[i];
        struct peer *p = m->reader ? core_peers_find(c, &m->id) : NULL;

        if (m->reader && ls_uuid_equal(&m->id, &c->me.id)) {
            note_pace(c, &c->read_lease.own_pace, core_store_self_held(c), index);
        } else if (p != NULL) {
            note_pace(c, &p->read_lease.pace, p->acked, index);
        }
    }
    return core_read_grant_covered(c, index);
}
