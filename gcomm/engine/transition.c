/* See transition.h. */
#include "gcomm/engine/transition.h"

#include "gcomm/core/trust.h"
#include "gcomm/net/plain.h"
#include "wsrep/base/logger.h"

constexpr int64_t CHECK_US = 250'000;
constexpr int64_t PAUSE_MIN_US = 1'000'000; /* for the record to reach the peer too */
constexpr int64_t PAUSE_MAX_US = 60'000'000;

static bool has_key(const struct ls_config *c, const struct ls_uuid *id)
{
    struct ls_key_id key = ls_trust_key_of(&c->trust, id);

    return !ls_key_id_is_zero(&key);
}

/* One connection at a time, so that the quorum stays connected. The pause grows while the attempts
 * fail, and the peers take turns, so that one with a bad certificate keeps no other waiting. */
static void replace_one(struct ls_engine *e, const struct ls_uuid *const *plain, uint32_t count)
{
    struct engine_transition *t = &e->transition;

    if (count != t->plain_count) {
        t->plain_count = count;
        t->pause_us = PAUSE_MIN_US;
        t->replace_us = e->now_us + t->pause_us;
    } else if (count > 0 && e->now_us >= t->replace_us) {
        ls_net_try_tls(e->net, plain[t->attempts++ % count]);
        t->pause_us = t->pause_us < PAUSE_MAX_US / 2 ? 2 * t->pause_us : PAUSE_MAX_US;
        t->replace_us = e->now_us + t->pause_us;
    }
}

void engine_transition_tick(struct ls_engine *e)
{
    const struct ls_uuid *plain[LS_MAX_MEMBERS];
    uint32_t plain_count = 0, encrypted = 0, unconnected = 0;
    struct ls_core_status st;

    if (!e->opt.tls_transition || !e->open || e->now_us < e->transition.check_us ||
        !ls_net_admits_plain(e->net)) {
        return;
    }
    e->transition.check_us = e->now_us + CHECK_US;
    ls_core_get_status(e->core, &st);
    const struct ls_config *c = st.config;
    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_uuid *id = &c->members[i].id;
        enum ls_net_security security = ls_net_security(e->net, id);

        encrypted += security == LS_NET_ENCRYPTED;
        unconnected += security == LS_NET_UNCONNECTED && !ls_uuid_equal(id, &e->identity.id);
        if (security == LS_NET_PLAIN && has_key(c, id) && has_key(c, &e->identity.id)) {
            plain[plain_count++] = id;
        }
    }
    /* A node that is alone, as after a bootstrap, knows nothing of the nodes that will come. */
    if (encrypted > 0 && encrypted + 1 == c->count && c->missing_count == 0) {
        ls_net_end_plain(e->net);
        ls_info("All expected nodes are connected with TLS, so socket.transition has ended. Plain "
                "connections are refused from now on");
    } else if (unconnected == 0) {
        replace_one(e, plain, plain_count);
    }
}
