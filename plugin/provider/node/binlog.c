/* While InnoDB does not sync its prepares, commits get tagged Xids (mariadb/hooks/binlog.h), and
 * lockstep-binlog.dat names the first file that can be ahead of InnoDB. A start with that mark
 * finds the last tagged seqno, and applies the write-sets up to it without logging them. */
#include "plugin/provider/node/binlog.h"

#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/server/binlog_files.h"
#include "plugin/provider/mariadb/server/innodb.h"
#include "plugin/provider/mariadb/server/recover.h"
#include "plugin/provider/mariadb/server/unsynced_commit.h"
#include "plugin/provider/node/commit_settings.h"
#include "plugin/provider/node/node.h"

#include "plugin/provider/node/fatal.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"

#define ANY_FILE 0

static const char *directory(struct ls_provider *p)
{
    return ls_saved_state_dir(p->data.saved);
}

static struct ls_uuid cluster_uuid(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    struct ls_uuid uuid = p->cluster.group;
    ls_mutex_unlock(&p->lock);
    return uuid;
}

static enum ls_rc set_mark(struct ls_provider *p, int64_t file, struct ls_error *err)
{
    const struct ls_gtid mark = {cluster_uuid(p), file};

    return ls_recovery_mark_set(directory(p), LS_MARK_BINLOG, &mark, err);
}

/* The cluster does not depend on the binary log, so no failure here stops the node. */
static void check(enum ls_rc rc, const struct ls_error *err)
{
    if (rc != LS_OK) {
        ls_warn("Cannot keep track of the binary log: %s. After a crash it can have the last "
                "transactions twice. The tables are not affected. Check the disk, and compare "
                "this node's replicas with it after a crash",
                err->text);
    }
}

static void find_logged(struct ls_provider *p)
{
    struct ls_uuid uuid = cluster_uuid(p);
    struct ls_gtid mark;
    struct ls_error err = {0};
    int64_t logged = 0, position = ls_monitor_position(&p->apply_order);
    enum ls_rc rc = ls_recovery_mark_read(directory(p), LS_MARK_BINLOG, &mark, &err);

    if (rc != LS_E_NOTFOUND && (rc != LS_OK || ls_uuid_equal(&mark.uuid, &uuid))) {
        check(ls_binlog_last_tagged(rc == LS_OK ? mark.seqno : ANY_FILE, &logged, &err), &err);
    }
    atomic_store(&p->binlog.logged, logged > position ? logged : 0);
    p->binlog.settled = false;
    if (logged > position) {
        ls_info("The binary log is at seqno %lld, the database at %lld: the write-sets in between "
                "are applied without being logged again",
                (long long)logged, (long long)position);
    }
}

static void write_has_failed(void *p, int64_t seqno)
{
    ls_fatal_unlogged(p, seqno);
}

void ls_node_binlog_open(struct ls_provider *p)
{
    if (p->innodb.flush_at_commit != NULL && ls_binlog_watch(write_has_failed, p)) {
        p->binlog.after_crash = !p->data.ended_clean;
        atomic_store(&p->binlog.hooked, true);
        find_logged(p);
    }
}

void ls_node_binlog_copied(struct ls_provider *p, bool replaced)
{
    struct ls_error err = {0};

    if (atomic_load(&p->binlog.hooked)) {
        check(replaced ? set_mark(p, ANY_FILE, &err)
                       : ls_recovery_mark_clear(directory(p), LS_MARK_BINLOG, &err),
              &err);
        find_logged(p);
    }
}

/* The write-sets that are applied again must get the GTIDs that they had. But where commits may be
 * lost, new ones must not get theirs: gtid_strict_mode would refuse them. */
void ls_node_binlog_bootstraps(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool whole = p->settings.log_sync_majority && ls_uuid_is_zero(&p->settings.log_discard.uuid);
    ls_mutex_unlock(&p->lock);
    if (whole && !ls_recover_storage_is_open() &&
        ls_recovery_mark_is_set(directory(p), LS_MARK_BINLOG)) {
        ls_binlog_hide_domain();
    }
}

/* Brings InnoDB's disk up to the binary log, so that nothing before this moment is applied again.
 * That also covers the transactions that were prepared before innodb_flush_log_at_trx_commit
 * became 1. All earlier seqnos are applied. */
static void settle(struct ls_provider *p, enum ls_binlog_lead lead)
{
    struct ls_error err = {0};
    int64_t file = ANY_FILE;
    enum ls_rc rc = ls_innodb_sync(&p->innodb, &err);

    if (rc == LS_OK && lead != LS_LEAD_NONE) {
        rc = ls_binlog_current_file(&file, &err);
        rc = rc == LS_OK ? set_mark(p, file, &err) : rc;
    } else if (rc == LS_OK) {
        rc = ls_recovery_mark_clear(directory(p), LS_MARK_BINLOG, &err);
    }
    check(rc, &err);
    atomic_store(&p->binlog.logged, 0);
    p->binlog.lead = lead;
    p->binlog.settled = true;
}

void ls_node_binlog_apply_begin(struct ls_provider *p, int64_t seqno)
{
    if (seqno <= atomic_load(&p->binlog.logged)) {
        ls_binlog_omit();
    }
}

void ls_node_binlog_apply_end(void)
{
    ls_binlog_resume();
}

/* A write-set that changes only a sequence or a MyISAM table has no Xid, and does not move InnoDB's
 * position at any innodb_flush_log_at_trx_commit. */
void ls_node_binlog_leaves(struct ls_provider *p, int64_t seqno)
{
    if (p->binlog.after_crash) {
        ls_binlog_omit_by_gtid(seqno);
    }
}

struct ls_commit_plan ls_node_binlog_commits(struct ls_provider *p, int64_t seqno,
                                             struct ls_commit_traits commit)
{
    if (!atomic_load(&p->binlog.hooked)) {
        return ls_node_plan_commit(p, &commit);
    }
    commit.is_unprepared = ls_unsynced_commit_take_unprepared();
    commit.is_logged = seqno <= atomic_load(&p->binlog.logged);
    const struct ls_commit_plan plan = ls_node_plan_commit(p, &commit);

    ls_unsynced_commit_omit_prepares(plan.syncs_once);
    if (commit.is_logged) {
        ls_binlog_commit_as(seqno, LS_BINLOG_OMITTED);
        return plan;
    }
    if (!p->binlog.settled || plan.lead != p->binlog.lead) {
        ls_monitor_wait(&p->apply_order, seqno - 1, -1, NULL, NULL);
        settle(p, plan.lead);
    }
    ls_binlog_commit_as(seqno, plan.tags_xid ? LS_BINLOG_TAGGED : LS_BINLOG_PLAIN);
    return plan;
}

/* Each view is synced before the binary log has a later seqno. So a view that the database lacks
 * and the binary log has passed is a new one, and histories diverge only at a view. */
void ls_node_binlog_view_begin(struct ls_provider *p, int64_t seqno)
{
    int64_t logged = atomic_load(&p->binlog.logged);

    p->binlog.after_crash = false;
    if (!atomic_load(&p->binlog.hooked) || p->binlog.settled) {
        return;
    }
    if (seqno <= logged) {
        ls_warn("The binary log has transactions that the cluster has lost: it is at seqno %lld, "
                "and the cluster continues after seqno %lld. Rebuild this node's replicas, and "
                "take a new backup",
                (long long)logged, (long long)seqno - 1);
    }
    settle(p, ls_node_plan_any_commit(p).lead);
}

void ls_node_binlog_view_end(struct ls_provider *p, int64_t seqno)
{
    ls_node_binlog_view_begin(p, seqno); /* if this view has started the server */
    ls_node_binlog_sync(p);
}

void ls_node_binlog_sync(struct ls_provider *p)
{
    struct ls_error err = {0};

    if (atomic_load(&p->binlog.hooked)) {
        check(ls_innodb_sync(&p->innodb, &err), &err);
    }
}

/* Spares the next start the reading of the binary log. */
void ls_node_binlog_close(struct ls_provider *p)
{
    if (atomic_load(&p->binlog.hooked) &&
        atomic_load(&p->binlog.logged) <= ls_monitor_position(&p->apply_order)) {
        settle(p, LS_LEAD_NONE);
        p->binlog.settled = false;
    }
}
