/* What a server does with fragments and views. The open streams are a part of the database, as
 * mysql.wsrep_streaming_log is: a crash takes them back with the position, and an SST copies them.
 */
#include "test/sim/host.h"
#include "test/sim/streams.h"
#include "test/sim/workload.h"
#include "wsrep/base/assert.h"

#include <inttypes.h>

bool ls_stream_view_ends(const struct ls_config *c, uint64_t index, const struct ls_uuid *origin)
{
    const struct ls_member *m = ls_config_find(c, origin);

    return m == NULL || m->joined_index == index;
}

void ls_stream_admit(struct ls_node *n, const struct ls_entry *e)
{
    struct ls_config c;

    if (n->world->plant == LS_PLANT_LATE_FRAGMENT ||
        ls_config_decode(e->payload, e->size, &c, NULL) != LS_OK) {
        return;
    }
    for (uint32_t i = 0; i < c.count; i++) {
        if (c.members[i].joined_index == e->index) {
            ls_cert_admit(n->srv.cert, &c.members[i].id);
        }
    }
}

static void close_stream(struct ls_database *db, struct ls_open_stream *s)
{
    *s = db->streams[--db->stream_count];
}

static void apply_view(struct ls_node *n, const struct ls_entry *e)
{
    struct ls_database *db = &n->srv.db;
    uint64_t index = n->world->plant == LS_PLANT_KEEP_STREAMS ? UINT64_MAX : e->index;
    struct ls_config c;

    if (ls_config_decode(e->payload, e->size, &c, NULL) != LS_OK) {
        return; /* reported at its delivery */
    }
    for (uint32_t i = db->stream_count; i-- > 0;) {
        if (ls_stream_view_ends(&c, index, &db->streams[i].origin)) {
            close_stream(db, &db->streams[i]);
        }
    }
    if (ls_stream_view_ends(&c, index, &n->disk.id)) {
        ls_stream_clients_abort(n);
    }
}

static struct ls_open_stream *find_stream(struct ls_database *db, const struct ls_uuid *origin,
                                          uint64_t trx_id)
{
    for (uint32_t i = 0; i < db->stream_count; i++) {
        if (db->streams[i].trx_id == trx_id && ls_uuid_equal(&db->streams[i].origin, origin)) {
            return &db->streams[i];
        }
    }
    return NULL;
}

static void open_stream(struct ls_node *n, const struct ls_entry *e, const struct ls_ws_header *h)
{
    struct ls_database *db = &n->srv.db;

    if (find_stream(db, &e->sub.origin, h->trx_id) != NULL) {
        ls_oracle_fail(&n->world->oracle,
                       "stream: node %d opens transaction %" PRIu64
                       " of node %d twice, at index %" PRIu64,
                       n->slot, h->trx_id, e->sub.origin.b[15], e->index);
    } else if (db->stream_count == LS_SIM_OPEN_STREAMS) {
        ls_oracle_fail(&n->world->oracle, "stream: node %d has %u streams open", n->slot,
                       db->stream_count);
    } else {
        db->streams[db->stream_count++] = (struct ls_open_stream){
            .origin = e->sub.origin, .trx_id = h->trx_id, .number = h->conn_id, .fragments = 1};
    }
}

static void apply_fragment(struct ls_node *n, const struct ls_entry *e,
                           const struct ls_ws_header *h, bool local)
{
    struct ls_open_stream *s = find_stream(&n->srv.db, &e->sub.origin, h->trx_id);
    bool pass = e->verdict == LS_VERDICT_PASS;
    /* The client has rolled back, and left a streaming applier without rows. */
    bool abandoned = !local && ls_host_is_own(n, &e->sub);

    if (abandoned && (h->flags & (LS_WS_TRX_END | LS_WS_ROLLBACK)) == 0) {
        return;
    }
    if ((h->flags & LS_WS_TRX_START) != 0) {
        if (pass) {
            open_stream(n, e, h);
        }
        return;
    }
    if (pass && (h->flags & LS_WS_TRX_END) != 0) {
        bool found = s != NULL && s->number == h->conn_id;
        ls_oracle_stream_committed(n, h->conn_id, found ? 1 + (abandoned ? 0 : s->fragments) : 0);
    }
    if (s == NULL) {
        return;
    }
    if (!pass || (h->flags & (LS_WS_TRX_END | LS_WS_ROLLBACK)) != 0) {
        close_stream(&n->srv.db, s);
    } else {
        s->fragments++;
    }
}

void ls_stream_apply(struct ls_node *n, const struct ls_sim_apply *a)
{
    const struct ls_disk_entry *d = ls_disk_find(&n->disk, a->index);
    struct ls_ws_view view;

    LS_ASSERT(d != NULL); /* the log is purged only below the database's position */
    if (d->e.type == LS_ENTRY_CONFIG) {
        apply_view(n, &d->e);
    } else if (ls_ws_view_init(&view, d->e.payload, d->e.size, NULL) == LS_OK) {
        if (d->e.verdict == LS_VERDICT_PASS && (view.header.flags & LS_WS_ROLLBACK) == 0) {
            ls_oracle_stream_passed(n, &d->e, ls_workload_tag(&view));
        }
        if (ls_ws_is_fragment(view.header.flags)) {
            apply_fragment(n, &d->e, &view.header, a->local);
        }
    }
}
