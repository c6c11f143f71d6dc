/* Reconciles grastate.dat, --wsrep_start_position and the storage engine at start. */
#include "plugin/provider/start_position.h"

#include "plugin/provider/disk_space.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"

/* The seqno with which earlier releases mark grastate.dat during a schema change (rule 39). */
constexpr int64_t OPEN_CHANGE_MARK = INT64_MAX - 1;

/* Logs the start position and, where the files disagree, why and what follows. A start without
 * --wsrep_start_position gets no warning: the server's suites do that, and count warnings. */
static void log_position(const struct ls_saved_state_found *found, const struct ls_gtid *given,
                         const struct ls_gtid *position, bool sst_interrupted)
{
    const struct ls_gtid *file = &found->state.position;
    bool asked = given->seqno >= 0 && !ls_uuid_is_zero(&given->uuid);

    ls_info("Start position: %s:%lld%s", LS_UUID_STR(&position->uuid), (long long)position->seqno,
            found->missing ? " (there is no grastate.dat)" : "");
    if (ls_uuid_is_zero(&file->uuid)) {
        return;
    }
    if (asked && !ls_uuid_equal(&given->uuid, &file->uuid)) {
        ls_warn("grastate.dat has the cluster state UUID %s, but the database has %s: one of them "
                "is another cluster's. This node has no position and needs an SST",
                LS_UUID_STR(&file->uuid), LS_UUID_STR(&given->uuid));
    } else if (asked && file->seqno >= 0 && given->seqno != file->seqno) {
        ls_info("grastate.dat has seqno %lld, the database is at %lld: using the database's",
                (long long)file->seqno, (long long)given->seqno);
    } else if (!asked && file->seqno < 0 && sst_interrupted) {
        ls_info("An SST into the data directory was interrupted: this node will request another");
    } else if (!asked && file->seqno < 0) {
        ls_info("This node was not shut down cleanly, and the server was started without "
                "--wsrep_start_position, so its position is unknown: it will request an SST. To "
                "avoid that, start it with the position that mariadbd --wsrep-recover prints");
    }
}

static void note_interrupted_ddl(struct ls_provider *p, const struct ls_grastate *found,
                                 const struct ls_gtid *at)
{
    struct ls_grastate s = {.position = {at->uuid, LS_SEQNO_UNDEFINED},
                            .safe_to_bootstrap = found->safe_to_bootstrap};
    const struct ls_gtid *ddl = &found->ddl;

    ls_warn("This node crashed during DDL (seqno %lld; the database is at %lld). It will receive "
            "an SST from a node that completed the statement. If all nodes crashed in it, one "
            "becomes the recovery source and the donor",
            (long long)ddl->seqno, (long long)at->seqno);
    p->data.ddl_seqno = ddl->seqno;
    atomic_store(&p->data.ddl_interrupted, true);
    /* The file has this mark already, so a failure loses nothing. */
    (void)ls_saved_state_mark_ddl(p->data.saved, ddl, NULL);
    (void)ls_saved_state_set(p->data.saved, &s, NULL);
}

/* Fails if the server cannot start as it is configured. */
static enum ls_rc ask_storage(struct ls_provider *p, struct ls_error *err)
{
    if (p->server.start_position.seqno >= 0 || p->data.storage_asked) {
        return LS_OK;
    }
    p->data.storage_asked = true;
    enum ls_rc rc = ls_recover_position(p->server.data_dir, &p->server.start_position, err);
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

/* Where the database is, even if grastate.dat does not vouch for it. */
static enum ls_rc find_stored(struct ls_provider *p, struct ls_gtid *out, struct ls_error *err)
{
    int64_t applied = ls_monitor_position(&p->apply_order);
    struct ls_grastate saved;

    ls_saved_state_get(p->data.saved, &saved);
    *out = (struct ls_gtid){saved.position.uuid, applied};
    if (applied >= 0 || ls_grastate_sst_interrupted(p->server.data_dir)) {
        return LS_OK;
    }
    enum ls_rc rc = ask_storage(p, err);
    if (!ls_uuid_is_zero(&p->server.start_position.uuid)) {
        *out = p->server.start_position;
    }
    return rc;
}

/* The storage engine's position, else the file's, and the stored view if that can be read. */
static enum ls_rc find_view(struct ls_provider *p, struct ls_lineage *out, struct ls_error *err)
{
    const struct ls_gtid *stored = &p->server.start_position;
    struct ls_grastate saved;

    ls_saved_state_get(p->data.saved, &saved);
    *out = (struct ls_lineage){
        .position = {saved.position.uuid, ls_monitor_position(&p->apply_order)}};
    if (ls_recover_storage_is_open()) {
        ls_info("The server has opened its storage engine already, as it does with "
                "wsrep_sst_method=mysqldump or skip, so the last view stored there cannot be read");
        return LS_OK;
    }
    LS_TRY(ask_storage(p, err));
    if (stored->seqno < 0) {
        return LS_OK;
    }
    if (!ls_uuid_equal(&stored->uuid, &saved.position.uuid)) {
        ls_warn("grastate.dat has the cluster state UUID %s, but the database has %s: one of them "
                "is another cluster's. This node cannot join without an SST",
                LS_UUID_STR(&saved.position.uuid), LS_UUID_STR(&stored->uuid));
        return LS_OK;
    }
    if (stored->seqno != out->position.seqno) {
        ls_info("grastate.dat has seqno %lld, the database is at %lld: using the database's",
                (long long)out->position.seqno, (long long)stored->seqno);
        out->position.seqno = stored->seqno;
    }
    ls_stored_view_read(out);
    return LS_OK;
}

enum ls_rc ls_start_position_ask(void *ctx, enum ls_start_action what, struct ls_start_data *data,
                                 struct ls_error *err)
{
    if (what == LS_START_ASK_VIEW) {
        data->view_asked = true;
        return find_view(ctx, &data->view, err);
    }
    data->stored_asked = true;
    return find_stored(ctx, &data->stored, err);
}

struct ls_start_data ls_start_position_evidence(struct ls_provider *p)
{
    struct ls_grastate saved;

    ls_saved_state_get(p->data.saved, &saved);
    return (struct ls_start_data){
        .saved = p->data.saved_kind,
        .history = p->data.history,
        .named = !ls_uuid_is_zero(&saved.position.uuid),
        .unsafe = !saved.safe_to_bootstrap,
        .clean = p->data.ended_clean,
        .interrupted_ddl = atomic_load(&p->data.ddl_interrupted),
        .interrupted_sst = ls_grastate_sst_interrupted(p->server.data_dir),
        .stored = {.seqno = LS_SEQNO_UNDEFINED},
    };
}

/* A script may pass on the position that a cluster manager was given, which is the log's. */
static void ignore_reported(struct ls_provider *p, const char *dir)
{
    struct ls_gtid *given = &p->server.start_position;
    struct ls_gtid reported;
    struct ls_error err = {};
    enum ls_rc rc = ls_recovery_mark_read(dir, LS_MARK_REPORTED, &reported, &err);
    bool unreadable = rc != LS_OK && rc != LS_E_NOTFOUND;

    if (unreadable) {
        ls_warn("The position that a cluster manager was given is unknown: %s. Ignoring "
                "--wsrep_start_position, and asking the storage engine",
                err.text);
    }
    if (unreadable || (rc == LS_OK && given->seqno == reported.seqno &&
                       ls_uuid_equal(&given->uuid, &reported.uuid))) {
        *given = (struct ls_gtid){.seqno = LS_SEQNO_UNDEFINED};
    }
}

enum ls_rc ls_start_position_open(struct ls_provider *p, const struct ls_provider_settings *s,
                                  struct ls_gtid *position, struct ls_error *err)
{
    struct ls_saved_state_found found;
    bool sst_interrupted;

    LS_TRY(ls_saved_state_open(s->base_dir, &p->data.saved, &found, err));
    if (found.state.ddl.seqno == OPEN_CHANGE_MARK) {
        return ls_error_set(err, LS_E_VERSION,
                            "this node stopped in a schema change of lockstepctl alter, which this "
                            "release cannot end. Start it with the release of Lockstep that it "
                            "had, and upgrade when wsrep_schema_change is empty. Or, if the other "
                            "nodes run, delete its grastate.dat for an SST");
    }
    if (!found.missing && found.state.position.seqno < 0) {
        LS_TRY(ls_disk_space_await(p->server.data_dir, err));
    }
    ignore_reported(p, s->base_dir);
    sst_interrupted = ls_grastate_sst_interrupted(p->server.data_dir);
    if (sst_interrupted) {
        found.state.unnamed = false; /* the storage engine's position proves nothing then */
    }
    p->data.saved_kind = ls_grastate_evidence(&found).saved;
    p->data.provisioned = found.missing;
    p->data.ended_clean = found.state.position.seqno >= 0;
    if (found.state.position.seqno < 0 && !sst_interrupted &&
        (found.state.unnamed || !ls_uuid_is_zero(&found.state.position.uuid) ||
         !ls_uuid_is_zero(&found.state.ddl.uuid))) {
        p->data.recovery_rc = ask_storage(p, &p->data.recovery_error);
    }
    if (!ls_fatal_check_unlogged(p, &p->server.start_position)) {
        ls_saved_state_close(p->data.saved);
        const enum ls_rc rc = ls_saved_state_open(s->base_dir, &p->data.saved, &found, err);
        if (rc != LS_OK) {
            p->data.saved = NULL;
            return rc;
        }
        p->data.saved_kind = ls_grastate_evidence(&found).saved;
    }
    *position = ls_grastate_start_position(&found.state, &p->server.start_position);
    p->data.history = ls_grastate_history(&found.state, &p->server.start_position);
    if (ls_grastate_has_interrupted_ddl(&found.state, &p->server.start_position)) {
        *position = p->server.start_position;
        note_interrupted_ddl(p, &found.state, position);
    } else if (position->seqno >= 0 && ls_uuid_is_zero(&found.state.position.uuid)) {
        /* The DDL had finished before the crash, or the file names no UUID. */
        ls_saved_state_assume(p->data.saved, &position->uuid);
    }
    if (p->data.recovery_rc == LS_OK) {
        log_position(&found, &p->server.start_position, position, sst_interrupted);
    }
    return LS_OK;
}
