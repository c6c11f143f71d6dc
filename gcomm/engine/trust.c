/* See trust.h. */
#include "gcomm/engine/trust.h"

#include "gcomm/core/trust.h"
#include "gcomm/engine/bootstrap.h"
#include "gcomm/engine/loop.h"
#include "gcomm/net/plain.h"
#include "wsrep/base/logger.h"

#include <stdio.h>

constexpr int64_t LOG_AGAIN_US = 300'000'000;
constexpr int64_t RIVAL_US = 15'000'000; /* several attempts to connect */
constexpr int64_t REVOKE_US = 250'000;
constexpr int64_t REFUSED_US =
    5'000'000; /* a cluster that does want this node has admitted it by then */

static const struct ls_config *current_config(const struct ls_engine *e)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    return st.config;
}

static void add_anchor(struct ls_key_list *anchors, const struct ls_key_id *key)
{
    if (ls_key_id_is_ca(key)) {
        ls_key_list_add(anchors, key);
    }
}

/* A revoked CA passes the TLS handshake too, so that its node can be told why it is refused. The
 * keys in use come last, because a full list drops its oldest. */
static void set_anchors(struct ls_engine *e)
{
    const struct ls_trust *t = &current_config(e)->trust;
    const struct ls_key_lines *file = &e->trust.file;
    struct ls_key_list anchors = {};

    for (uint32_t i = 0; i < file->revoked.count && i < LS_MAX_REMOVED; i++) {
        add_anchor(&anchors, &file->revoked.keys[i]);
    }
    for (uint32_t i = 0; i < t->removed_count; i++) {
        add_anchor(&anchors, &t->removed[i].key);
    }
    for (uint32_t i = 0; i < file->trusted.count; i++) {
        add_anchor(&anchors, &file->trusted.keys[i]);
    }
    for (uint32_t i = 0; i < t->count; i++) {
        add_anchor(&anchors, &t->nodes[i].key);
    }
    ls_tls_set_anchors(e->tls, &anchors);
}

void engine_trust_config_changed(struct ls_engine *e)
{
    if (e->tls != NULL) {
        set_anchors(e);
    }
    if (e->net != NULL) {
        ls_net_judge_again(e->net);
    }
}

/* So a revocation also reaches a cluster that was restored from a backup. */
static void pass_on_revocation(struct ls_engine *e)
{
    const struct ls_key_list *revoked = &e->trust.file.revoked;

    for (uint32_t i = 0; i < revoked->count; i++) {
        struct ls_event ev = {.type = LS_EV_REMOVE, .u.node.key = revoked->keys[i]};

        if (ls_trust_can_remove(current_config(e), &ev.u.node)) {
            engine_step(e, &ev);
            return;
        }
    }
}

void engine_trust_leave_if_refused(struct ls_engine *e)
{
    const struct engine_trust *t = &e->trust;

    if (t->refused_us != 0 && !e->open && !e->left) {
        ls_error_log("The node at %s refused to admit this node: %s", t->refuser, t->refusal);
        engine_finish(e, t->refusal);
    }
}

void engine_trust_tick(struct ls_engine *e)
{
    struct engine_trust *t = &e->trust;
    struct ls_event ev = {.type = LS_EV_KEY};

    if (e->open) {
        t->refused_us = 0;
    } else if (e->now_us - t->refused_us >= REFUSED_US) {
        engine_trust_leave_if_refused(e);
    }
    if (e->tls != NULL && ls_tls_take_keys(e->tls, &t->loads, &ev.u.node.key, &t->file)) {
        ev.u.node.key = ls_key_id_is_zero(&t->file.next) ? ev.u.node.key : t->file.next;
        engine_step(e, &ev);
        engine_trust_config_changed(e);
    }
    if (e->open && e->now_us >= t->revoke_us) {
        t->revoke_us = e->now_us + REVOKE_US;
        pass_on_revocation(e);
    }
}

const char *engine_trust_judge(void *ctx, const struct ls_uuid *peer, const struct ls_key_id *chain,
                               size_t count)
{
    const struct ls_engine *e = ctx;
    enum ls_trust_verdict verdict =
        ls_trust_judge(current_config(e), &e->trust.file, peer, chain, count);

    return verdict == LS_TRUST_ADMITTED ? NULL : ls_trust_refusal(verdict);
}

/* The refusal may come from a copy of the cluster that has an address of the original. So a primary
 * node stays, and any other one may still be admitted. */
void engine_trust_refused(void *ctx, const char *addr, const char *text)
{
    struct ls_engine *e = ctx;
    struct engine_trust *t = &e->trust;
    int64_t now_us = ls_clock_us();

    if (e->left || engine_bootstrap_on_refusal(e, addr, text)) {
        return;
    }
    t->rival_until_us = e->open ? now_us + RIVAL_US : 0;
    if (e->open && now_us >= t->log_us) {
        t->log_us = now_us + LOG_AGAIN_US;
        ls_error_log("Split brain: this node is primary, but the cluster of the node at %s has "
                     "removed it or revoked its key. Stop this node, unless that cluster is a copy",
                     addr);
    } else if (!e->open && t->refused_us == 0) {
        t->refused_us = now_us;
        snprintf(t->refuser, sizeof(t->refuser), "%s", addr);
        snprintf(t->refusal, sizeof(t->refusal), "%s", text);
    }
}

/* ---- from plain connections to TLS ---- */

/* socket.transition: takes a running cluster from plain connections to TLS.
 *
 * A node that restarts with a certificate of its own CA connects plain, and reports its key (rule
 * 52). Once the keys of both ends are on record, the connection is made again, with TLS. The node
 * stops admitting plain connections when it has one with TLS to every expected node: that proves
 * that each of them knows its key, so none is locked out. */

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
