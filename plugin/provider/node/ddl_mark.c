/* Nests the marks of grastate.dat, and counts those that wait for the log. */
#include "plugin/provider/node/ddl_mark.h"

#include "plugin/provider/mariadb/data_files.h"
#include "plugin/provider/mariadb/innodb.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"

#include "wsrep/base/logger.h"

void ls_ddl_mark_begin(struct ls_provider *p, int64_t seqno, uint64_t fingerprint)
{
    ls_mutex_lock(&p->lock);
    struct ls_gtid ddl = {p->cluster.group, seqno};
    ls_mutex_unlock(&p->lock);
    ls_saved_state_mark_ddl_files(p->data.saved, &ddl, fingerprint, NULL);
}

static void end_when_durable(struct ls_provider *p, enum ls_unsynced_scope scope)
{
    struct ls_error err = {0};
    enum ls_rc rc = ls_data_files_sync(scope, &err);

    if (rc == LS_OK && atomic_load(&p->state.storage_up)) { /* an SST may bring no redo log */
        rc = ls_innodb_sync(&p->innodb, &err);
    }
    if (rc == LS_OK) {
        ls_saved_state_mark_safe(p->data.saved, NULL);
    } else {
        ls_error_wrap(&err, rc, "A DDL statement may not have reached this node's disk");
        ls_fatal_unconfirmed(p, err.text);
    }
}

void ls_ddl_mark_end(struct ls_provider *p)
{
    end_when_durable(p, LS_UNSYNCED_WRITTEN);
}

/* The process that crashed may have left files unsynced. */
void ls_ddl_mark_settle(struct ls_provider *p)
{
    if (atomic_exchange(&p->data.ddl_interrupted, false)) {
        end_when_durable(p, LS_UNSYNCED_ALL);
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
    ls_saved_state_mark_safe(p->data.saved, NULL);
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
    ls_saved_state_mark_ddl(p->data.saved, &none, NULL);
}

int64_t ls_ddl_mark_interrupted(struct ls_provider *p)
{
    if (!atomic_load(&p->data.ddl_interrupted)) {
        return 0;
    }
    return p->data.ddl_seqno == LS_CHANGE_MARK ? ls_saved_state_ddl_files(p->data.saved).seqno
                                               : p->data.ddl_seqno;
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
        ls_saved_state_mark_safe(p->data.saved, NULL);
    }
}
