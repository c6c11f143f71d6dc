/* While InnoDB does not sync its prepares, lockstep-binlog.dat names the first file that can be
 * ahead of InnoDB. A start with that mark finds the last seqno in the Xids
 * (mariadb/hooks/binlog.h), and applies the write-sets up to it without logging them.
 *
 * The low 31 bits of the mark's number are that file's. The higher ones are 0 if only tagged Xids
 * count, as in every mark up to release 0.5.0. Otherwise they are the offset in that file from
 * which plain Xids are seqnos. */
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

#define FILE_BITS 31
#define FIRST_EVENT 4

static const struct ls_binlog_place any_file = {0};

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

static enum ls_rc set_mark(struct ls_provider *p, struct ls_binlog_place from, struct ls_error *err)
{
    const struct ls_gtid mark = {cluster_uuid(p), (int64_t)(from.offset << FILE_BITS) | from.file};

    return ls_recovery_mark_set(directory(p), LS_MARK_BINLOG, &mark, err);
}

static struct ls_binlog_place place_of(const struct ls_gtid *mark)
{
    const struct ls_binlog_place place = {.file = mark->seqno & ((INT64_C(1) << FILE_BITS) - 1),
                                          .offset = (uint64_t)mark->seqno >> FILE_BITS};

    return mark->seqno > 0 ? place : any_file;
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

    check(rc == LS_E_NOTFOUND ? LS_OK : rc, &err); /* plain Xids cannot be read without it */
    if (rc != LS_E_NOTFOUND && (rc != LS_OK || ls_uuid_equal(&mark.uuid, &uuid))) {
        check(ls_binlog_last_seqno(rc == LS_OK ? place_of(&mark) : any_file, &logged, &err), &err);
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

static void sync_unreplicated(void *p)
{
    ls_node_binlog_sync(p);
}

static bool omits_prepare(void *p)
{
    return ls_node_plan_any_commit(p).syncs_once;
}

void ls_node_binlog_open(struct ls_provider *p)
{
    const struct ls_binlog_calls calls = {write_has_failed, sync_unreplicated, p};
    struct ls_error err = {0};

    if (p->innodb.flush_at_commit != NULL && ls_binlog_watch(&calls)) {
        p->binlog.after_crash = !p->data.ended_clean;
        (void)ls_binlog_has_new_index();
        check(ls_binlog_end(&p->binlog.hooked_at, &err), &err);
        atomic_store(&p->binlog.hooked, true);
        ls_unsynced_commit_watch_prepares(omits_prepare, p);
        find_logged(p);
    }
}

void ls_node_binlog_copied(struct ls_provider *p, bool replaced)
{
    struct ls_error err = {0};

    if (atomic_load(&p->binlog.hooked)) {
        check(replaced ? set_mark(p, any_file, &err)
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

/* The server can have written query ids before it had the hooks. */
static uint64_t plain_from(const struct ls_provider *p, int64_t file)
{
    const struct ls_binlog_place *hooked_at = &p->binlog.hooked_at;

    return file == hooked_at->file && hooked_at->offset != 0 ? hooked_at->offset : FIRST_EVENT;
}

/* Brings InnoDB's disk up to the binary log, so that nothing before this moment is applied again.
 * That also covers the transactions that were prepared before innodb_flush_log_at_trx_commit
 * became 1. All earlier seqnos are applied. */
static void settle(struct ls_provider *p, enum ls_binlog_lead lead)
{
    struct ls_error err = {0};
    struct ls_binlog_place from = any_file;
    enum ls_rc rc = ls_innodb_sync(&p->innodb, &err);

    if (rc == LS_OK && lead != LS_LEAD_NONE) {
        rc = ls_binlog_end(&from, &err);
        from.offset = lead == LS_LEAD_PLAIN ? plain_from(p, from.file) : 0;
        rc = rc == LS_OK ? set_mark(p, from, &err) : rc;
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

    if (commit.is_logged) {
        ls_binlog_commit_as(seqno, LS_BINLOG_OMITTED);
        return plan;
    }
    /* After RESET MASTER, the mark's number is that of another file, or of none. */
    const bool was_reset = plan.lead != LS_LEAD_NONE && ls_binlog_has_new_index();

    if (was_reset) {
        p->binlog.hooked_at = any_file;
    }
    if (was_reset || !p->binlog.settled || plan.lead != p->binlog.lead) {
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
