/* Starts and ends this node's tunnel: see transport.h. The thread that runs the SST owns the
 * tunnel; other threads use it only under `lock`. */
#include "plugin/provider/transfer/transport.h"

#include "plugin/provider/mariadb/server/startup/script_options.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/transfer/context.h"
#include "plugin/provider/transfer/watch.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/listen.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t PEER_WAIT_US =
    5'000'000; /* for a joiner that has reached only other members so far */
constexpr int64_t POLL_US = 200'000;

/* ---- the replication engine's thread ---- */

static bool is_same(const struct ls_net_sst_id *a, const struct ls_net_sst_id *b)
{
    return ls_uuid_equal(&a->peer, &b->peer) && a->incarnation == b->incarnation &&
           a->index == b->index;
}

/* `lock` is held. socket.dynamic admits such a connection, but an SST keeps its encryption. */
static bool drops_tls(const struct ls_sst_transport *t, const struct ls_net_sst_id *id)
{
    return t->id.encrypted && !id->encrypted;
}

/* `lock` is held. The request was ordered while this node was out of the cluster, so it could not
 * compute the donor that the other nodes chose. That one makes itself known. */
static void adopt_donor(struct ls_provider *p, const struct ls_net_sst_id *id)
{
    struct ls_sst_wait *w = &p->transfer->sst;
    const struct ls_member *m = ls_config_find(&p->cluster.config, &id->peer);

    if (w->missed_at == 0 || id->index != w->missed_at || m == NULL ||
        m->incarnation != id->incarnation) {
        return;
    }
    ls_sst_state_move(&w->state, LS_SST_ON_GRANTED);
    w->missed_at = 0;
    w->granted_at = id->index;
    w->donor = id->peer;
    w->donor_incarnation = id->incarnation;
    ls_cond_broadcast(&p->changed);
}

static enum ls_rc expects(void *ctx, const struct ls_net_sst_id *id, struct ls_error *err)
{
    struct ls_provider *p = ctx;
    struct ls_sst_transport *t = &p->transfer->transport;
    const struct ls_sst_wait *w = &p->transfer->sst;
    enum ls_rc rc = LS_OK;

    ls_mutex_lock(&p->lock);
    adopt_donor(p, id);
    struct ls_net_sst_id granted = {w->donor, w->donor_incarnation, w->granted_at, false};
    if (w->state == LS_SST_IDLE || w->failure[0] != '\0' ||
        (!ls_sst_state_needs_donor(w->state) && w->missed_at == 0 && !is_same(id, &granted))) {
        rc = ls_error_set(err, LS_E_INVAL, "it does not wait for this SST");
    } else if (t->tunnel == NULL || t->donor || !is_same(id, &granted)) {
        rc = ls_error_set(err, LS_E_BUSY, "it has not yet seen its SST request ordered");
    } else if (drops_tls(t, id)) {
        rc = ls_error_set(err, LS_E_INVAL, "its SST began with TLS, and does not resume without");
    } else {
        t->id = *id;
    }
    ls_mutex_unlock(&p->lock);
    return rc;
}

static void connected(void *ctx, const struct ls_net_sst_id *id, struct ls_tcp_detached *tcp)
{
    struct ls_provider *p = ctx;
    struct ls_sst_transport *t = &p->transfer->transport;

    ls_mutex_lock(&p->lock);
    if (t->tunnel != NULL && is_same(id, &t->id) && !drops_tls(t, id)) {
        t->id.encrypted = id->encrypted;
        ls_tunnel_connected(t->tunnel, tcp);
    } else {
        ls_tcp_detached_close(tcp);
    }
    ls_mutex_unlock(&p->lock);
}

static void not_connected(void *ctx, const struct ls_net_sst_id *id, const char *why, bool refused)
{
    struct ls_provider *p = ctx;
    struct ls_sst_transport *t = &p->transfer->transport;

    ls_mutex_lock(&p->lock);
    if (t->tunnel != NULL && is_same(id, &t->id)) {
        ls_tunnel_not_connected(t->tunnel, why, refused);
    }
    ls_mutex_unlock(&p->lock);
}

void ls_transport_tick(struct ls_provider *p)
{
    struct ls_sst_transport *t = &p->transfer->transport;
    struct ls_engine *e = atomic_load(&t->active) ? ls_node_use_engine(p) : NULL;
    struct ls_error err = {};

    if (e == NULL) {
        return;
    }
    ls_mutex_lock(&p->lock);
    if (!t->peer_known && ls_net_sst_peer(ls_engine_net(e), &t->id.peer, &t->peer)) {
        t->peer_known = true;
        ls_cond_broadcast(&p->changed);
    }
    bool dial = t->tunnel != NULL && ls_tunnel_wants_connection(t->tunnel);
    struct ls_net_sst_id id = t->id;
    ls_mutex_unlock(&p->lock);
    if (dial && !ls_net_sst_dial(ls_engine_net(e), &id, &err)) {
        not_connected(p, &id, err.text, false);
    }
    ls_node_drop_engine(p);
}

/* ---- both roles ---- */

static uint32_t wanted_methods(const struct ls_provider_settings *s)
{
    struct ls_error err = {};
    uint32_t methods = s->sst_transport == LS_SST_TRANSPORT_GROUP ? LS_SCRIPT_ALL : 0;

    if (s->sst_transport == LS_SST_TRANSPORT_AUTO && s->tls &&
        ls_script_options_plain_methods(&methods, &err) != LS_OK) {
        ls_warn("Cannot tell whether the SST scripts use TLS: %s. An SST to this node uses the "
                "replication port. Set sst.transport to group or script",
                err.text);
        methods = LS_SCRIPT_ALL;
    }
    return methods;
}

struct ls_net_sst ls_transport_configure(struct ls_provider *p,
                                         const struct ls_provider_settings *s)
{
    uint32_t methods = wanted_methods(s);

    ls_mutex_lock(&p->lock);
    p->transfer->transport.methods = methods;
    ls_mutex_unlock(&p->lock);
    return (struct ls_net_sst){methods, ls_watch_reported, expects, connected, not_connected, p};
}

/* The option files are read each time, as the script reads them. */
enum ls_rc ls_transport_reserve(struct ls_provider *p, enum ls_script_method method,
                                struct ls_error *err)
{
    struct ls_sst_transport *t = &p->transfer->transport;
    uint16_t port = 0;

    if (method == LS_SCRIPT_MARIABACKUP) {
        LS_TRY(ls_script_options_source_port(&port, err));
    }
    if (port == t->reserved_port) {
        return LS_OK;
    }
    if (t->reserved_port != 0) {
        ls_listen_close(t->reserved_fd);
    }
    const enum ls_rc rc = port != 0 ? ls_listen_reserve(port, &t->reserved_fd, err) : LS_OK;
    t->reserved_port = rc == LS_OK ? port : 0;
    return rc;
}

/* `lock` is held. The tick looks the peer up from now on. */
static struct ls_tunnel_options begin(struct ls_provider *p, bool donor,
                                      const struct ls_net_sst_id *id,
                                      const struct ls_script_request *request)
{
    struct ls_sst_transport *t = &p->transfer->transport;
    const struct ls_member *m = ls_config_find(&p->cluster.config, &id->peer);
    struct ls_tunnel_options opt = {donor, *request, .timeout_us = p->settings.sst_timeout_us};

    ls_text_copy(opt.peer, sizeof(opt.peer), m != NULL ? m->name : "a former member");
    t->donor = donor;
    t->id = *id;
    t->method = request->method;
    t->peer_known = false;
    atomic_store(&t->active, true);
    return opt;
}

static enum ls_rc start_tunnel(struct ls_provider *p, struct ls_tunnel_options *opt,
                               struct ls_address *listening, struct ls_error *err)
{
    struct ls_tunnel *tunnel;

    opt->reserved_port = p->transfer->transport.reserved_port;
    enum ls_rc rc = ls_tunnel_create(opt, &tunnel, listening, err);
    ls_mutex_lock(&p->lock);
    p->transfer->transport.tunnel = tunnel;
    ls_mutex_unlock(&p->lock);
    return rc;
}

static void end(struct ls_provider *p)
{
    struct ls_sst_transport *t = &p->transfer->transport;

    ls_mutex_lock(&p->lock);
    ls_watch_follow_tunnel(p);
    struct ls_tunnel *tunnel = t->tunnel;
    t->tunnel = NULL;
    atomic_store(&t->active, false);
    ls_mutex_unlock(&p->lock);
    ls_tunnel_destroy(tunnel);
}

/* ---- donor ---- */

/* `lock` is held. LS_OK: the joiner wants the tunnel; LS_E_NOTFOUND: it does not. Without its
 * HELLO, a donor that would itself want the tunnel must not send in clear text. */
static enum ls_rc ask_joiner(struct ls_provider *p, struct ls_error *err)
{
    const struct ls_sst_transport *t = &p->transfer->transport;
    const struct ls_member *joiner = ls_config_find(&p->cluster.config, &t->id.peer);
    int64_t deadline_us = ls_clock_us() + PEER_WAIT_US;

    if (joiner != NULL && joiner->no_data) {
        return LS_E_NOTFOUND; /* an arbitrator's backup goes to the address that it names */
    }
    while (!t->peer_known && !ls_link_is_closing(p->link.state) &&
           ls_config_find(&p->cluster.config, &t->id.peer) != NULL &&
           ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    if (t->peer_known) {
        return (t->peer.methods & t->method) != 0 ? LS_OK : LS_E_NOTFOUND;
    }
    return (t->methods & t->method) == 0
               ? LS_E_NOTFOUND
               : ls_error_set(err, LS_E_CLOSED, "this node is not connected to the joiner");
}

static void log_failure(const char *why)
{
    ls_error_log("SST failed: %s. The joiner asks another donor or aborts. If it is running, check "
                 "the network between the two nodes, their certificates and the allow list",
                 why);
}

/* A method that the tunnel cannot carry has its own connection, of which nothing is known. An
 * arbitrator's backup goes where its operator sends it. */
bool ls_transport_permits(struct ls_provider *p, const struct ls_donation *d)
{
    const char *method = (const char *)d->request;
    struct ls_script_request parsed;

    ls_mutex_lock(&p->lock);
    const struct ls_member *joiner = ls_config_find(&p->cluster.config, &d->joiner);
    bool guarded = p->settings.tls && p->settings.sst_transport != LS_SST_TRANSPORT_SCRIPT &&
                   (joiner == NULL || !joiner->no_data);
    ls_mutex_unlock(&p->lock);
    if (!guarded || strcmp(method, "skip") == 0 || ls_script_parse(d->request, d->size, &parsed)) {
        return true;
    }
    ls_error_log("Refusing an SST by %.64s: replication uses TLS, but this SST cannot use the "
                 "replication port and might send all data in clear text. Set "
                 "wsrep_sst_method=mariabackup on the joiner, or permit it with "
                 "sst.transport=script on this node",
                 method);
    return false;
}

/* `lock` is held. */
static void warn_if_plain(struct ls_provider *p, const struct ls_donation *d)
{
    const struct ls_sst_transport *t = &p->transfer->transport;

    if (d->bypass_at == LS_SEQNO_UNDEFINED && p->settings.tls && t->peer_known &&
        p->settings.sst_transport == LS_SST_TRANSPORT_AUTO && (t->methods & t->method) != 0) {
        ls_info("This SST travels in clear text although replication uses TLS: the joiner asks for "
                "the script's own port. Remove sst.transport=script there");
    }
}

bool ls_transport_begin_donor(struct ls_provider *p, const struct ls_item *item, void **request,
                              size_t *size)
{
    const struct ls_donation *d = item->donation;
    struct ls_net_sst_id id = {d->joiner, d->joiner_incarnation, item->index, false};
    struct ls_script_request parsed;
    struct ls_address listening;
    struct ls_error err = {};
    enum ls_rc rc = LS_E_NOTFOUND;

    if (atomic_load(&p->transfer->transport.active)) {
        log_failure("this node is still sending another SST");
        return false;
    }
    if (ls_script_parse(d->request, d->size, &parsed)) {
        ls_mutex_lock(&p->lock);
        struct ls_tunnel_options opt = begin(p, true, &id, &parsed);
        rc = ask_joiner(p, &err);
        if (rc == LS_E_NOTFOUND) {
            warn_if_plain(p, d);
        }
        ls_mutex_unlock(&p->lock);
        if (rc == LS_OK && ls_transport_reserve(p, parsed.method, &err) != LS_OK) {
            ls_error_log("SST failed: %s. The SST script needs that port. Stop the program that "
                         "has it, or change sourceport in sockopt of [sst]",
                         err.text);
            end(p);
            return false;
        }
        if (rc == LS_OK && start_tunnel(p, &opt, &listening, &err) != LS_OK) {
            rc = LS_E_IO;
        }
    }
    if (rc == LS_OK) {
        *request =
            ls_script_redirect(d->request, d->size, &parsed, listening.host, listening.port, size);
        return true;
    }
    end(p);
    if (rc != LS_E_NOTFOUND) {
        log_failure(err.text);
        return false;
    }
    *size = d->size;
    *request = ls_alloc_raw(d->size);
    memcpy(*request, d->request, d->size);
    return true;
}

static bool is_closing(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool closing = ls_link_is_closing(p->link.state);
    ls_mutex_unlock(&p->lock);
    return closing;
}

/* The script is done when the tunnel has its bytes. Success is announced only when the joiner has
 * them, because it would no longer notice a crash of this node. */
bool ls_transport_end_donor(struct ls_provider *p, bool script_succeeded)
{
    struct ls_sst_transport *t = &p->transfer->transport;
    struct ls_tunnel_status status;
    enum ls_rc rc = LS_E_TIMEOUT;

    ls_mutex_lock(&p->lock);
    struct ls_tunnel *tunnel = t->donor && !t->ending ? t->tunnel : NULL;
    t->ending = t->ending || tunnel != NULL;
    ls_mutex_unlock(&p->lock);
    if (tunnel == NULL) {
        return script_succeeded;
    }
    for (bool go_on = script_succeeded; go_on; go_on = rc == LS_E_TIMEOUT && !is_closing(p)) {
        rc = ls_tunnel_finish(tunnel, ls_clock_us() + POLL_US);
    }
    ls_tunnel_get_status(tunnel, &status);
    if (rc != LS_OK && status.failure[0] != '\0') {
        log_failure(status.failure);
    }
    end(p);
    ls_mutex_lock(&p->lock);
    t->ending = false;
    ls_mutex_unlock(&p->lock);
    return rc == LS_OK;
}

/* ---- joiner ---- */

void ls_transport_begin_joiner(struct ls_provider *p, const void *request, size_t size)
{
    struct ls_sst_wait *w = &p->transfer->sst;
    struct ls_script_request parsed;
    struct ls_error err = {};
    bool carried = ls_script_parse(request, size, &parsed);

    ls_mutex_lock(&p->lock);
    bool asked_for = p->settings.sst_transport == LS_SST_TRANSPORT_GROUP;
    if (ls_uuid_is_zero(&w->donor) || (p->transfer->transport.methods & parsed.method) == 0) {
        ls_mutex_unlock(&p->lock);
        if (asked_for && !carried) {
            ls_warn("sst.transport=group carries only the methods mariabackup and rsync. This SST "
                    "uses the connection of its own script");
        }
        return;
    }
    /* The next donor continues with the same script, so it must encrypt if the last one did. */
    bool encrypted = !p->transfer->transport.donor && p->transfer->transport.id.encrypted;
    struct ls_net_sst_id id = {w->donor, w->donor_incarnation, w->granted_at, encrypted};
    struct ls_tunnel_options opt = begin(p, false, &id, &parsed);
    ls_mutex_unlock(&p->lock);
    if (start_tunnel(p, &opt, NULL, &err) != LS_OK) {
        ls_mutex_lock(&p->lock);
        snprintf(w->failure, sizeof(w->failure), "Cannot receive the SST: %.150s", err.text);
        ls_mutex_unlock(&p->lock);
    }
}

void ls_transport_check_joiner(struct ls_provider *p)
{
    struct ls_sst_transport *t = &p->transfer->transport;
    struct ls_sst_wait *w = &p->transfer->sst;
    struct ls_tunnel_status status;

    if (t->tunnel == NULL || t->donor) {
        return;
    }
    ls_tunnel_get_status(t->tunnel, &status);
    if (status.failure[0] != '\0' && w->failure[0] == '\0') {
        snprintf(w->failure, sizeof(w->failure), "The SST connection has failed: %.160s",
                 status.failure);
    }
}

/* A donor that never connected may have written to the script directly, unless its HELLO shows
 * that it would rather fail: see ask_joiner(). */
bool ls_transport_abandon_donor(struct ls_provider *p)
{
    struct ls_sst_transport *t = &p->transfer->transport;
    struct ls_tunnel_status status;

    ls_mutex_lock(&p->lock);
    struct ls_tunnel *tunnel = t->donor ? NULL : t->tunnel;
    bool never_direct = t->peer_known && (t->peer.methods & t->method) != 0;
    bool rsync = t->method == LS_SCRIPT_RSYNC;
    ls_mutex_unlock(&p->lock);
    if (tunnel == NULL) {
        return false;
    }
    ls_tunnel_get_status(tunnel, &status);
    return (status.connected || never_direct) && ls_tunnel_abandon(tunnel) &&
           (!rsync || ls_script_rsync_waits(p->server.data_dir));
}

/* A donation may outlast a reconnect, after which this node can be a joiner by mysqldump. */
void ls_transport_end_joiner(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool donor = p->transfer->transport.donor;
    ls_mutex_unlock(&p->lock);
    if (!donor) {
        end(p);
    }
}
