/* The appointed writer asks the voters for a promise at every heartbeat. A voter gives its promise
 * to one node at a time, and two quorums share a voter, so there is one lease at most. It needs no
 * leader, and so outlasts an election.
 *
 * The lease counts from when the writer asked, and a promise from when the voter answered. The
 * promise lasts LS_CORE_HOLD_US longer, also after a release or a closed connection. */
#include "gcomm/core/writer_lease.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/epoch.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"

constexpr int64_t MARGIN_US = 50'000; /* clocks differ by less in one lease */
constexpr int64_t EAGER_US =
    1'000'000; /* a new writer asks in every tick, since old promises end any moment */

static bool promise(struct ls_core *c, const struct ls_uuid *to)
{
    struct writer_lease *l = &c->writer_lease;

    if (c->now_us < l->promised_until_us && !ls_uuid_equal(&l->promised, to)) {
        return false;
    }
    l->promised = *to;
    l->promised_until_us = c->now_us + WRITER_PROMISE_US;
    return true;
}

static void end_promise(struct ls_core *c, const struct ls_uuid *to)
{
    struct writer_lease *l = &c->writer_lease;

    if (ls_uuid_equal(&l->promised, to) && l->promised_until_us > c->now_us + LS_CORE_HOLD_US) {
        l->promised_until_us = c->now_us + LS_CORE_HOLD_US;
    }
}

/* The previous process may have promised any node. */
void core_writer_lease_start(struct ls_core *c)
{
    promise(c, &ls_uuid_zero);
}

static uint64_t latest_index(const struct ls_core *c)
{
    return c->pending_index != 0 ? c->pending_index : c->config_index;
}

static bool is_named(const struct ls_core *c, const struct ls_config *config)
{
    return ls_appointment_names(&config->writer, &c->me) && core_quorum_is_voter(config, &c->me.id);
}

static bool wants_lease(const struct ls_core *c)
{
    return is_named(c, &c->latest) && core_is_primary(c) && !c->params.isolated;
}

static int64_t asked_for_grant_us(const struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(c, id);

    return ls_uuid_equal(id, &c->me.id) ? c->writer_lease.own_granted_us
           : p != NULL                  ? p->writer.granted_us
                                        : 0;
}

static bool has_granted(struct ls_core *c, const struct ls_uuid *id)
{
    return asked_for_grant_us(c, id) >= c->writer_lease.counted_us;
}

/* Finds the latest request that a quorum has granted. */
static void count_grants(struct ls_core *c)
{
    struct writer_lease *l = &c->writer_lease;
    int64_t best_us = 0;

    for (uint32_t i = 0; i < c->latest.count; i++) {
        l->counted_us = asked_for_grant_us(c, &c->latest.members[i].id);
        if (l->counted_us > best_us && core_quorum_majority(c, has_granted)) {
            best_us = l->counted_us;
        }
    }
    /* A lease that has not lapsed has kept any other from beginning. */
    if (best_us != 0 && (c->now_us <= l->until_us || c->now_us >= l->disjoint_until_us)) {
        int64_t until_us = best_us + WRITER_LEASE_US - MARGIN_US;

        l->until_us = until_us > l->until_us ? until_us : l->until_us;
    }
}

static void send_to(struct ls_core *c, const struct peer *p, enum ls_promise_kind kind,
                    int64_t asked_us)
{
    struct ls_msg *m = core_send(c, &p->id, LS_MSG_PROMISE);

    m->u.promise.kind = (uint8_t)kind;
    m->u.promise.asked_us = asked_us;
    m->u.promise.config = latest_index(c);
}

static void send_to_voters(struct ls_core *c, enum ls_promise_kind kind)
{
    for (uint32_t i = 0; i < c->peer_count; i++) {
        const struct peer *p = &c->peers[i];

        if (p->up && core_quorum_votes(c, &p->id)) {
            send_to(c, p, kind, c->now_us);
        }
    }
}

static void ask(struct ls_core *c)
{
    struct writer_lease *l = &c->writer_lease;

    l->asked_us = c->now_us;
    if (l->wanted_us == 0) {
        l->wanted_us = c->now_us;
    }
    if (promise(c, &c->me.id)) {
        l->own_granted_us = c->now_us;
    }
    send_to_voters(c, LS_PROMISE_ASK);
    count_grants(c); /* a sole voter needs no answer */
}

static void release(struct ls_core *c)
{
    struct writer_lease *l = &c->writer_lease;

    l->wanted_us = l->until_us = l->own_granted_us = 0;
    for (uint32_t i = 0; i < c->peer_count; i++) {
        c->peers[i].writer.granted_us = 0;
    }
    end_promise(c, &c->me.id);
    send_to_voters(c, LS_PROMISE_RELEASE);
}

void core_writer_lease_tick(struct ls_core *c)
{
    struct writer_lease *l = &c->writer_lease;
    bool eager = c->now_us > l->until_us && c->now_us - l->wanted_us < EAGER_US;

    if (!wants_lease(c)) {
        if (l->wanted_us != 0 || l->until_us != 0) {
            release(c);
        }
    } else if (l->wanted_us == 0 || eager || c->now_us - l->asked_us >= c->params.heartbeat_us) {
        ask(c);
    }
}

/* A node with an older configuration may count a quorum that the cluster no longer has. */
static bool may_grant(const struct ls_core *c, const struct peer *p, const struct ls_msg *m)
{
    return ls_uuid_equal(&c->latest.writer.id, &p->id) &&
           c->latest.writer.incarnation == p->incarnation &&
           m->u.promise.config >= c->config_index && !core_epoch_is_past(c, p);
}

void core_writer_lease_on_message(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    const struct writer_lease *l = &c->writer_lease;
    int64_t asked_us = m->u.promise.asked_us;

    if (m->u.promise.kind == LS_PROMISE_RELEASE) {
        end_promise(c, &p->id);
    } else if (m->u.promise.kind == LS_PROMISE_ASK) {
        p->writer.asked_us = c->now_us;
        if (may_grant(c, p, m) && promise(c, &p->id)) {
            send_to(c, p, LS_PROMISE_GRANT, asked_us);
        }
    } else if (l->wanted_us != 0 && asked_us >= l->wanted_us && asked_us >= p->writer.up_us &&
               asked_us <= l->asked_us && p->up) {
        p->writer.granted_us = asked_us;
        count_grants(c);
    }
}

void core_writer_lease_peer_down(struct ls_core *c, struct peer *p)
{
    struct writer_lease *l = &c->writer_lease;

    end_promise(c, &p->id);
    p->writer.granted_us = 0;
    if (l->until_us > c->now_us && core_quorum_votes(c, &p->id)) {
        l->until_us = c->now_us; /* the remaining grants may extend it at once */
        count_grants(c);
    }
}

static uint32_t votes_lost(const struct ls_config *from, const struct ls_config *to)
{
    const struct ls_missing *tiebreaker = ls_config_tiebreaker(from);
    uint32_t lost = tiebreaker != NULL && core_quorum_weight(to, &tiebreaker->id) == 0;

    for (uint32_t i = 0; i < from->count; i++) {
        uint32_t had = core_quorum_weight(from, &from->members[i].id);
        uint32_t has = core_quorum_weight(to, &from->members[i].id);

        lost += had > has ? had - has : 0;
    }
    return lost;
}

/* Two quorums share a voter as long as their configurations differ by one vote. After a greater
 * change, no lease begins until those of the earlier configurations have ended. A new epoch has no
 * earlier ones. */
void core_writer_lease_reconfigure(struct ls_core *c, const struct ls_config *next)
{
    struct writer_lease *l = &c->writer_lease;
    uint32_t changed = votes_lost(&c->committed, next) + votes_lost(next, &c->committed);

    if (changed == 0 || next->is_bootstrap) {
        return;
    }
    bool again = c->now_us < l->changed_until_us;

    l->changed_until_us = c->now_us + WRITER_PROMISE_US;
    if (changed > 1 || again) {
        l->disjoint_until_us = l->changed_until_us;
    }
}

int64_t core_writer_lease_until_us(const struct ls_core *c)
{
    if (!core_is_primary(c) || c->role == LS_ROLE_LEFT) {
        return 0;
    }
    return wants_lease(c) && is_named(c, &c->committed) ? c->writer_lease.until_us : 0;
}
