/* Nests the marks of grastate.dat, and counts those that wait for the log. */
#include "plugin/provider/node/ddl_mark.h"

#include "plugin/provider/mariadb/innodb.h"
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

void ls_ddl_mark_end(struct ls_provider *p)
{
    ls_innodb_sync(&p->innodb);
    ls_saved_state_mark_safe(p->data.saved, NULL);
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
