/* Clients that run streaming transactions. They send whenever their node has data, also outside a
 * primary component and before the readmitting view is applied: that allows more than the provider
 * does. A fragment's connection id is the oracle's number of its transaction. */
#include "test/sim/host.h"
#include "test/sim/server.h"
#include "test/sim/streams.h"
#include "test/sim/workload.h"
#include "wsrep/base/assert.h"

#include <inttypes.h>

#define FRAGMENTS_MAX 6
#define THINK_US 150000
#define IDLE_US 8000000 /* a long pause, with which a stream lives through a partition */

static void think(struct ls_node *n, struct ls_sim_client *c)
{
    struct ls_world *w = n->world;

    c->next_at = w->now + (ls_world_chance(w, 0.02) ? ls_world_between(w, 0, IDLE_US)
                                                    : ls_world_exponential(w, THINK_US));
}

static void end(struct ls_node *n, struct ls_sim_client *c, enum ls_fate fate)
{
    ls_world_trace(n->world, n, "--- stream %" PRIu32 " (transaction %" PRIu64 ") %s", c->number,
                   c->trx_id, fate == LS_FATE_ACKED ? "commits" : "rolls back");
    ls_oracle_stream_ended(n->world, c->number, fate);
    c->state = fate == LS_FATE_ACKED ? LS_CLIENT_FREE : LS_CLIENT_OWES_ROLLBACK;
}

static void send_rollback(struct ls_node *n, struct ls_sim_client *c)
{
    const struct ls_ws_header h = {.flags = LS_WS_ROLLBACK | LS_WS_PA_UNSAFE,
                                   .last_seen = LS_WS_NOTHING_SEEN,
                                   .trx_id = c->trx_id,
                                   .conn_id = c->number};

    c->state = LS_CLIENT_ROLLBACK_SENT;
    /* A control submission holds no commit cut back, and is never cancelled. */
    uint64_t id =
        ls_host_submit(n, LS_ENTRY_WRITESET, ls_workload_encode(n->world, &h, false), INT64_MAX);
    LS_ASSERT(id != 0);
    struct ls_sim_sub *s = ls_host_find_sub(n, id);
    if (s != NULL) {
        s->given_up = true;
    }
}

static void send_fragment(struct ls_node *n, struct ls_sim_client *c)
{
    struct ls_world *w = n->world;
    struct ls_ws_header h = {
        .last_seen = n->srv.db.seqno, .trx_id = c->trx_id, .conn_id = c->number};

    h.flags = c->sent == 0 ? LS_WS_TRX_START : 0;
    h.flags |= ++c->sent == c->fragments ? LS_WS_TRX_END | LS_WS_PA_UNSAFE : 0;
    c->state = LS_CLIENT_SENT;
    struct ls_blob *blob = ls_workload_encode(w, &h, ls_world_chance(w, 0.1));
    uint64_t id = ls_host_submit(n, LS_ENTRY_WRITESET, blob, h.last_seen);
    LS_ASSERT(id != 0);
}

static void begin(struct ls_node *n, struct ls_sim_client *c)
{
    uint32_t fragments = (uint32_t)ls_world_between(n->world, 2, FRAGMENTS_MAX);

    *c = (struct ls_sim_client){.state = LS_CLIENT_EXECUTING,
                                .trx_id = ++n->srv.last_trx_id, /* repeats after a restart */
                                .number = ls_oracle_stream_begun(n->world, fragments),
                                .fragments = fragments};
}

bool ls_stream_clients_hold_back(const struct ls_node *n)
{
    for (int i = 0; i < LS_SIM_CLIENTS; i++) {
        uint8_t state = n->srv.clients[i].state;
        if (state == LS_CLIENT_OWES_ROLLBACK || state == LS_CLIENT_ROLLBACK_SENT) {
            return n->world->plant != LS_PLANT_OVERTAKE_ROLLBACK;
        }
    }
    return false;
}

static void client_turn(struct ls_node *n, struct ls_sim_client *c)
{
    struct ls_world *w = n->world;

    if (c->state == LS_CLIENT_OWES_ROLLBACK) {
        send_rollback(n, c);
        return;
    }
    /* An open stream hurries when its node returns, to meet the readmitting view. */
    bool hurries = c->state == LS_CLIENT_EXECUTING && n->primary && !n->srv.in_view;
    if (c->next_at > w->now && !(hurries && ls_world_chance(w, 0.5))) {
        return;
    }
    if (c->state == LS_CLIENT_FREE && w->workload_on && ls_server_ready(n) && !n->srv.replica) {
        begin(n, c);
        think(n, c);
    } else if (c->state == LS_CLIENT_EXECUTING && c->sent > 0 && ls_world_chance(w, 0.05)) {
        end(n, c, LS_FATE_REJECTED);
    } else if (c->state == LS_CLIENT_EXECUTING && n->srv.data && !ls_stream_clients_hold_back(n)) {
        think(n, c);
        if (n->srv.in_view || n->primary || ls_world_chance(w, 0.02)) {
            send_fragment(n, c);
        }
    }
}

void ls_stream_clients_turn(struct ls_node *n)
{
    for (int i = 0; n->world->profile.streams && i < LS_SIM_CLIENTS && n->running; i++) {
        client_turn(n, &n->srv.clients[i]);
    }
}

/* The client that waits for this write-set of its process; NULL: there is none. */
static struct ls_sim_client *client_of(struct ls_node *n, const void *data, size_t size)
{
    struct ls_ws_view view;

    if (ls_ws_view_init(&view, data, size, NULL) != LS_OK ||
        !ls_ws_is_fragment(view.header.flags)) {
        return NULL;
    }
    bool rollback = (view.header.flags & LS_WS_ROLLBACK) != 0;
    bool commit = (view.header.flags & LS_WS_TRX_END) != 0;
    for (int i = 0; i < LS_SIM_CLIENTS; i++) {
        struct ls_sim_client *c = &n->srv.clients[i];
        bool waits =
            rollback ? c->state == LS_CLIENT_ROLLBACK_SENT
                     : c->state == LS_CLIENT_SENT || (commit && c->state == LS_CLIENT_UNDECIDED);
        if (waits && c->trx_id == view.header.trx_id) {
            return c;
        }
    }
    return NULL;
}

void ls_stream_clients_unordered(struct ls_node *n, const struct ls_sim_sub *s, enum ls_fate fate)
{
    struct ls_sim_client *c = client_of(n, s->blob->data, s->blob->size);

    if (c == NULL) {
        return;
    }
    if (c->state == LS_CLIENT_ROLLBACK_SENT) {
        c->state = LS_CLIENT_FREE; /* forgotten with the component */
    } else if (fate == LS_FATE_REJECTED || c->sent < c->fragments) {
        end(n, c, LS_FATE_REJECTED);
    } else if (n->world->plant == LS_PLANT_DROP_UNDECIDED) {
        end(n, c, LS_FATE_UNKNOWN);
    } else {
        c->state = LS_CLIENT_UNDECIDED;
    }
}

bool ls_stream_clients_delivered(struct ls_node *n, const struct ls_entry *e, bool pass)
{
    struct ls_sim_client *c = ls_host_is_own(n, &e->sub) ? client_of(n, e->payload, e->size) : NULL;

    if (c == NULL) {
        return false;
    }
    if (c->state == LS_CLIENT_ROLLBACK_SENT) {
        c->state = LS_CLIENT_FREE;
        return false;
    }
    n->world->stats.undecided_ordered += c->state == LS_CLIENT_UNDECIDED;
    if (pass && c->sent == c->fragments) {
        end(n, c, LS_FATE_ACKED);
    } else if (pass && !c->aborted) {
        c->state = LS_CLIENT_EXECUTING;
    } else {
        end(n, c, LS_FATE_REJECTED);
    }
    return true;
}

void ls_stream_clients_end_undecided(struct ls_node *n)
{
    for (int i = 0; i < LS_SIM_CLIENTS; i++) {
        struct ls_sim_client *c = &n->srv.clients[i];
        if (c->state == LS_CLIENT_UNDECIDED) {
            /* Without data the node has missed entries, and the commit may be one of them. */
            end(n, c, n->srv.data ? LS_FATE_REJECTED : LS_FATE_UNKNOWN);
        }
    }
}

void ls_stream_clients_abort(struct ls_node *n)
{
    for (int i = 0; i < LS_SIM_CLIENTS; i++) {
        struct ls_sim_client *c = &n->srv.clients[i];
        if (c->state == LS_CLIENT_EXECUTING && c->sent > 0) {
            end(n, c, LS_FATE_REJECTED);
        } else if (c->state == LS_CLIENT_SENT) {
            c->aborted = true;
        }
    }
}
