/* Applies the records of an earlier release's schema change; see change.h. */
#include "plugin/provider/ddl/change.h"

#include "plugin/provider/apply/remote.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/definitions.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recovery/binlog.h"
#include "plugin/records/change_rule.h"
#include "plugin/records/note.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/scope.h"
#include "wsrep/os/clock.h"

#include <string.h>

constexpr int64_t POLL_US = 10'000;
constexpr int64_t STALLED_US = 30'000'000;
constexpr int64_t UNCHECKED_LOG_US = 10'000'000;

static int64_t joined_seqno(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const int64_t seqno = p->cluster.joined_seqno;
    ls_mutex_unlock(&p->lock);
    return seqno;
}

/* ---- a database from a backup ---- */

/* A restart would find a log of this node's own, and trust the database. So it costs an SST.
 * No change can be open at format 11, where no member writes these records. */
void ls_change_doubt_database(struct ls_provider *p, int64_t position, unsigned format)
{
    p->change.begun_at = 0;
    if (position > 0 && format < LS_FORMAT_11 && atomic_load(&p->change.unchecked) == 0) {
        ls_ddl_mark_doubt(p);
        atomic_store(&p->change.unchecked, position);
    }
}

static void end_doubt(struct ls_provider *p)
{
    if (atomic_exchange(&p->change.unchecked, 0) != 0) {
        (void)ls_saved_state_mark_safe(p->data.saved, nullptr); /* a mark that stays costs an SST */
    }
}

void ls_change_trust_database(struct ls_provider *p)
{
    p->change.begun_at = 0;
    end_doubt(p);
}

static int64_t read_reports(struct ls_provider *p, int64_t position)
{
    LS_AUTO struct ls_member_reports *reports = ls_alloc(sizeof(*reports));
    struct ls_engine *e = ls_node_use_engine(p);
    int64_t calm_at[LS_MAX_MEMBERS] = {};

    if (e != nullptr) {
        ls_engine_get_reports(e, reports);
        ls_node_drop_engine(p);
    }
    ls_mutex_lock(&p->lock);
    for (uint32_t i = 0; i < reports->count; i++) {
        const int at = ls_config_index_of(&p->cluster.config, &reports->others[i].id);
        if (at >= 0) {
            calm_at[at] = reports->others[i].report.calm_at;
        }
    }
    const int64_t checked_at =
        ls_change_checked_at(position, &p->cluster.config, &p->cluster.self, calm_at);
    ls_mutex_unlock(&p->lock);
    return checked_at;
}

/* The first answer is kept: a node that lags would never reach the latest one. */
bool ls_change_tick(struct ls_provider *p)
{
    struct ls_changes_read *c = &p->change;
    const int64_t applied = ls_monitor_position(&p->apply_order);
    const int64_t position = atomic_load(&c->unchecked);

    if (position == 0 || !ls_state_accepts_writes(p)) {
        return false;
    }
    if (c->unchecked_us == 0) {
        c->unchecked_us = ls_clock_us();
        c->checked_at = INT64_MAX;
    }
    if (c->checked_at == INT64_MAX) {
        c->checked_at = read_reports(p, position);
    }
    if (applied >= c->checked_at) {
        end_doubt(p);
        return true;
    }
    if (c->checked_at == INT64_MAX && ls_clock_us() > c->unchecked_us + UNCHECKED_LOG_US) {
        c->unchecked_us = ls_clock_us();
        ls_info("Not Synced yet: no other node can confirm that the database at seqno %lld is not "
                "from the middle of a schema change. Start a node that was Synced in this cluster",
                (long long)position);
    }
    return false;
}

/* In this order: the position also passes a record at which this node has left. */
int64_t ls_change_idle_seqno(struct ls_provider *p)
{
    const int64_t applied = ls_monitor_position(&p->apply_order);

    return applied >= joined_seqno(p) && atomic_load(&p->change.unchecked) == 0 &&
                   ls_state_accepts_writes(p)
               ? applied
               : 0;
}

/* ---- the records ---- */

void ls_change_deliver(struct ls_provider *p, int64_t seqno, const struct ls_ws_view *view)
{
    LS_AUTO struct ls_change_record *r = ls_alloc_raw(sizeof(*r));

    if (ls_change_decode(view->data, view->data_size, r) && ls_change_is_end(r->kind) &&
        seqno <= joined_seqno(p)) {
        atomic_store(&p->change.ended_at, seqno);
    }
}

/* Waits until the log shows whether a change that is open at `seqno` had ended when this node was
 * admitted. Giving up counts as no, which costs a restart and no data. */
static void await_delivery(struct ls_provider *p, int64_t seqno)
{
    int64_t last = 0, deadline_us = 0;

    for (;; ls_thread_sleep(POLL_US)) {
        const int64_t delivered = atomic_load(&p->delivered_seqno);

        if (delivered != last) {
            last = delivered;
            deadline_us = ls_clock_us() + STALLED_US;
        }
        if (delivered >= joined_seqno(p) || atomic_load(&p->change.ended_at) > seqno ||
            ls_clock_us() > deadline_us || ls_server_is_shutting_down()) {
            return;
        }
    }
}

/* One record on its way through this node. */
struct turn {
    void *recv_ctx;
    const struct ls_item *item;
    struct ls_remote *remote;
    wsrep_bool_t *exit_loop;
    struct ls_ws_view view;
    struct ls_change_record record;
};

/* Gives the server the end as a TOI statement, so that the binary log has it under the GTID that it
 * has on the other nodes. An error starts no vote, because those have nothing to fail at. */
static void present(struct ls_provider *p, const struct turn *t)
{
    const struct ls_item *item = t->item;
    const struct ls_ws_header *h = &t->view.header;
    const wsrep_buf_t events = {t->record.statement, t->record.statement_size};
    const wsrep_ws_handle_t handle = {.trx_id = h->trx_id, .opaque = t->remote};
    wsrep_trx_meta_t meta = {.gtid.seqno = item->seqno,
                             .stid = {ls_uuid_to_wsrep(&item->origin), h->trx_id, h->conn_id},
                             .depends_on = item->depends_on};

    ls_mutex_lock(&p->lock);
    meta.gtid.uuid = ls_uuid_to_wsrep(&p->cluster.group);
    ls_mutex_unlock(&p->lock);
    t->remote->no_vote = true;
    ls_running_apply(item->seqno);
    ls_running_set_statement(true);
    ls_node_binlog_apply_begin(p, item, LS_WS_ISOLATION, (struct ls_piece){});
    (void)p->server.apply(t->recv_ctx, &handle, LS_WS_TRX_START | LS_WS_TRX_END | LS_WS_ISOLATION,
                          &events, &meta, t->exit_loop);
    ls_node_binlog_apply_end();
    ls_running_set_statement(false);
}

/* 0: the table's definition file is missing or cannot be read. */
static uint64_t fingerprint_of(const struct ls_provider *p, const void *note, size_t size)
{
    struct ls_definitions d;

    ls_definitions_read(p->server.data_dir, note, size, &d);
    return d.first_exists ? ls_definitions_fingerprint(&d) : 0;
}

/* The server may hide the statement's error, but each ALTER TABLE that succeeds writes a new id
 * into the definition file. */
static void execute(struct ls_provider *p, const struct turn *t)
{
    const char *db = t->record.names, *table = db + strlen(db) + 1;
    const wsrep_buf_t parts[] = {{db, strlen(db)}, {table, strlen(table)}};
    size_t size;
    LS_AUTO void *note = ls_note_make(&(wsrep_key_t){parts, 2}, 1, 0, &size);
    const uint64_t before = fingerprint_of(p, note, size);

    ls_info("Altering %s.%s, as the other nodes have done in a schema change. Later write-sets "
            "wait for that",
            db, table);
    ls_ddl_mark_begin(p, t->item->seqno, before);
    t->remote->toi.run.marked = true;
    present(p, t);
    const uint64_t after = fingerprint_of(p, note, size);
    if (before == 0 || after == 0 || after == before) {
        ls_fatal_diverge(p, "lockstepctl alter has ended a schema change, and its statement has "
                            "failed on this node");
    } else {
        (void)ls_compare_noted(p, t->item->seqno, note, size);
    }
}

/* Returns whether the server has had the seqno. */
static bool follow(struct ls_provider *p, const struct turn *t)
{
    struct ls_changes_read *c = &p->change;
    const int64_t seqno = t->item->seqno;

    if (!ls_change_is_end(t->record.kind)) {
        await_delivery(p, seqno);
    }
    switch (ls_change_judge(&t->record, seqno, c->begun_at, atomic_load(&c->ended_at))) {
    case LS_CHANGE_PASSES:
        c->begun_at = t->record.kind == LS_CHANGE_BEGIN ? seqno : c->begun_at;
        break;
    case LS_CHANGE_EXECUTES:
        execute(p, t);
        return true;
    case LS_CHANGE_STOPS:
        ls_fatal_open_change(p, seqno);
        break;
    case LS_CHANGE_LEAVES:
        ls_fatal_diverge(p, "lockstepctl alter has ended a schema change, and this node is not "
                            "known to have the table that the other nodes have");
        break;
    }
    return false;
}

bool ls_change_apply(struct ls_provider *p, void *recv_ctx, const struct ls_item *item,
                     struct ls_remote *remote, wsrep_bool_t *exit_loop)
{
    LS_AUTO struct turn *t = ls_alloc(sizeof(*t));

    t->recv_ctx = recv_ctx;
    t->item = item;
    t->remote = remote;
    t->exit_loop = exit_loop;
    if (ls_ws_view_init(&t->view, item->payload, item->size, nullptr) == LS_OK &&
        ls_change_decode(t->view.data, t->view.data_size, &t->record)) {
        return follow(p, t);
    }
    ls_error_log("The schema change record with seqno %lld is malformed. Every node ignores it. "
                 "Report this as a bug, with this log",
                 (long long)item->seqno);
    return false;
}
