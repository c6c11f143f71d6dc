/* Nests the marks of grastate.dat, and counts those that wait for the log. */
#include "plugin/provider/ddl/mark.h"

#include "plugin/provider/mariadb/server/durability/data_files.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"

#include "wsrep/base/logger.h"

/* False: this or an earlier sync has failed, and the node leaves. */
static bool sync_database(struct ls_provider *p)
{
    int64_t applied = ls_monitor_position(&p->apply_order);
    struct ls_error err = {};

    if (!atomic_load(&p->state.storage_up)) {
        return true; /* the joiner has synced its SST */
    }
    enum ls_rc rc;
    do {
        rc = ls_data_files_sync(LS_UNSYNCED_WRITTEN, &err);
        rc = rc == LS_OK ? ls_innodb_sync(&p->innodb, &err) : rc;
    } while (ls_unrecorded_waits_for_files(rc, "the database's files", &err));
    if (rc != LS_OK) {
        atomic_store(&p->data.sync_failed, true);
        (void)ls_error_wrap(&err, rc, "A DDL statement may not have reached this node's disk");
        ls_fatal_unconfirmed(p, err.text);
    }
    atomic_store(&p->data.synced_at, applied);
    return !atomic_load(&p->data.sync_failed);
}

void ls_ddl_mark_sync_earlier(struct ls_provider *p)
{
    if (atomic_load(&p->data.synced_at) != ls_monitor_position(&p->commit_order)) {
        (void)sync_database(p); /* after a failure the statement's mark stays */
    }
}

void ls_ddl_mark_begin(struct ls_provider *p, int64_t seqno, uint64_t fingerprint)
{
    ls_ddl_mark_sync_earlier(p);
    ls_mutex_lock(&p->lock);
    struct ls_gtid ddl = {p->cluster.group, seqno};
    ls_mutex_unlock(&p->lock);
    struct ls_error err = {};
    ls_unrecorded_await_state(p,
                              ls_saved_state_mark_ddl_files(p->data.saved, &ddl, fingerprint, &err),
                              "that a DDL statement begins", &err);
}

void ls_ddl_mark_end(struct ls_provider *p)
{
    if (sync_database(p)) {
        (void)ls_saved_state_mark_safe(p->data.saved, NULL);
    }
}

void ls_ddl_mark_settle(struct ls_provider *p)
{
    if (atomic_exchange(&p->data.ddl_interrupted, false)) {
        ls_ddl_mark_end(p);
    }
}

void ls_ddl_mark_hold(struct ls_provider *p, int64_t seqno)
{
    ls_ddl_mark_begin(p, seqno, 0);
    ls_mutex_lock(&p->lock);
    p->data.unconfirmed++;
    p->data.unconfirmed_seqno = seqno;
    ls_mutex_unlock(&p->lock);
}

void ls_ddl_mark_release(struct ls_provider *p)
{
    (void)ls_saved_state_mark_safe(p->data.saved, NULL);
    ls_mutex_lock(&p->lock);
    p->data.unconfirmed--;
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    ls_state_check_sync(p);
}

void ls_ddl_mark_doubt(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    struct ls_gtid none = {p->cluster.group, 0};
    ls_mutex_unlock(&p->lock);
    struct ls_error err = {};
    ls_unrecorded_await_state(p, ls_saved_state_mark_ddl(p->data.saved, &none, &err),
                              "that this node's tables may be inconsistent", &err);
}

int64_t ls_ddl_mark_interrupted(struct ls_provider *p)
{
    return atomic_load(&p->data.ddl_interrupted) ? p->data.ddl_seqno : 0;
}

void ls_ddl_mark_disconnected(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    unsigned marks = p->data.unconfirmed;
    int64_t seqno = p->data.unconfirmed_seqno;
    p->data.unconfirmed = 0;
    ls_mutex_unlock(&p->lock);
    if (marks == 0) {
        return;
    }
    if (!atomic_load(&p->state.inconsistent)) {
        ls_info("This node disconnects before the cluster has confirmed how the DDL statement with "
                "seqno %lld has ended. It will receive an SST when it returns",
                (long long)seqno);
    }
    p->data.ddl_seqno = seqno;
    marks -= !atomic_exchange(&p->data.ddl_interrupted, true); /* that state has one mark */
    while (marks-- > 0) {
        (void)ls_saved_state_mark_safe(p->data.saved, NULL);
    }
}
