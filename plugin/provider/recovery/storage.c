/* Installs the hooks of the server adapter once the storage engine is up, and follows InnoDB's
 * settings. */
#include "plugin/provider/recovery/storage.h"

#include "plugin/provider/mariadb/admission.h"
#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/hooks/hooks.h"
#include "plugin/provider/mariadb/hooks/read_lock.h"
#include "plugin/provider/mariadb/hooks/read_session.h"
#include "plugin/provider/mariadb/server/abi/layouts.h"
#include "plugin/provider/mariadb/server/abi/mirror.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/data_files.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/session/client_reads.h"
#include "plugin/provider/node/commit_settings.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/restrictions.h"
#include "plugin/provider/recovery/binlog.h"
#include "plugin/provider/recovery/binlog_report.h"
#include "plugin/provider/recovery/fulltext.h"
#include "plugin/provider/source/start.h"

#include "sst/state/outside.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/process.h"

#include <string.h>

#define KEEP_TIMES 10
#define USUAL_SECONDS 6 /* longer, and the log grows by what is written in more than 60 s */

/* The write-set log brings back a replica's position only with a write-set (source/position.h).
 * DDL that was filtered out, and rows of other storage engines, have none. */
static void keep_order(struct ls_provider *p)
{
    if (!atomic_load(&p->binlog.hooked)) {
        ls_innodb_keep_order(&p->innodb);
    }
    if (!ls_innodb_syncs_prepares(&p->innodb) && ls_server_replicas() == LS_REPLICAS_RUN) {
        ls_innodb_require_syncs(&p->innodb,
                                "this node is an asynchronous replica: after a crash it "
                                "would apply its source's last transactions twice");
    }
}

static void follow_settings(void *ctx)
{
    struct ls_provider *p = ctx;

    if (atomic_load(&p->state.storage_up)) {
        keep_order(p);
        ls_restrictions_enforce(p);
    }
}

/* Reports a crash with patches that is followed by a start without them. Only the hook can keep the
 * write-sets that InnoDB has lost out of the binary log, which has them already. */
static void check_binlog_lead(struct ls_provider *p)
{
    const char *dir = ls_saved_state_dir(p->data.saved);

    if (ls_mirror_is_open() && !atomic_load(&p->binlog.hooked) && ls_server_has_binlog() &&
        ls_recovery_mark_is_set(dir, LS_MARK_BINLOG)) {
        ls_binlog_report(
            "The binary log can have the last transactions twice: this node has crashed with "
            "patches, and has started without them (server.patches)");
        (void)ls_recovery_mark_clear(dir, LS_MARK_BINLOG, NULL);
    }
}

static void sync_for_snapshot(void *p)
{
    ls_node_storage_sync(p);
}

static void note_read(void *p)
{
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        ls_engine_note_read(e);
        ls_node_drop_engine(p);
    }
}

static const struct ls_read_watcher stale_reads = {ls_read_session_waits, note_read};

void ls_node_storage_up(struct ls_provider *p)
{
    const bool is_first = !atomic_load(&p->state.storage_up);

    if (is_first) {
        ls_mirror_start(follow_settings, p);
        ls_layouts_verify();
    }
    ls_hooks_install(LS_HOOKS_ENGINES_UP);
    if (is_first) {
        ls_admission_confirm(&p->innodb);
        ls_compat_note_redo_hook(&p->compat);
        ls_node_binlog_open(p);
        check_binlog_lead(p);
        ls_read_lock_watch(sync_for_snapshot, p);
        ls_client_reads_watch(&stale_reads, p);
        ls_fulltext_open(ls_saved_state_dir(p->data.saved));
        ls_source_start_storage_up();
        /* Without the mark, an SST leaves those files to the operator. */
        (void)ls_outside_mark_own(p->server.data_dir, NULL, NULL);
    }
    keep_order(p);
    if (atomic_load(&p->commits_early) && ls_failed_statement_sees_commits()) {
        ls_table_locks_watch_writes();
    }
    if (!atomic_exchange(&p->state.storage_up, true)) {
        ls_data_files_watch(p->server.data_dir);
        ls_restrictions_enforce(p);
        ls_restrictions_report();
    }
}

void ls_node_storage_down(void)
{
    ls_read_lock_watch(NULL, NULL);
    ls_client_reads_watch(NULL, NULL);
    ls_fulltext_close();
}

void ls_node_storage_watch(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);
    unsigned seconds = ls_innodb_flush_timeout(&p->innodb);

    if (!ls_mirror_is_open()) { /* whose thread does this: it takes SQL, which can wait */
        follow_settings(p);
    }
    if (e == NULL) {
        return;
    }
    if (atomic_load(&p->state.storage_up) && !ls_failed_statement_sees_commits()) { /* nor reads */
        ls_engine_note_read(e);
    }
    ls_engine_keep(e, KEEP_TIMES * seconds);
    ls_node_drop_engine(p);
    if (seconds == p->flush_timeout_s) {
        return;
    }
    p->flush_timeout_s = seconds;
    if (seconds > USUAL_SECONDS) {
        ls_warn("innodb_flush_log_at_timeout is %u: a crash can take that many seconds of commits "
                "from InnoDB, so the write-set log keeps the last %u s. If its disk fills up, "
                "commits wait. Set innodb_flush_log_at_timeout=1.",
                seconds, KEEP_TIMES * seconds);
    }
}

void ls_node_storage_configure(struct ls_provider *p, const struct ls_provider_settings *s)
{
    const char *log_dir = s->gcache_dir[0] != '\0' ? s->gcache_dir : s->base_dir;

    atomic_store(&p->commits_early, s->commit_early);
    atomic_store(&p->managed, s->managed);
    atomic_store(&p->syncs_log, s->log_sync_majority);
    atomic_store(&p->log_beside_data, ls_file_on_same_disk(log_dir, p->server.data_dir));
}

bool ls_node_storage_syncs_once(const struct ls_provider *p)
{
    return ls_node_plan_any_commit(p).syncs_once;
}

/* As InnoDB does: after a failed sync the kernel may have dropped the pages. */
void ls_node_storage_sync(struct ls_provider *p)
{
    struct ls_error err = {};

    if (atomic_load(&p->state.storage_up) && ls_innodb_sync(&p->innodb, &err) != LS_OK) {
        ls_logger_write(LS_LOGGER_FATAL,
                        "Cannot sync InnoDB's redo log (cluster.managed): %s. The server aborts. "
                        "Check the disk, and start it again",
                        err.text);
        ls_process_abort();
    }
}

void ls_node_storage_sync_for_manager(struct ls_provider *p)
{
    if (atomic_load(&p->managed)) {
        ls_node_storage_sync(p);
    }
}

/* ---- how far the database is on disk ---- */

/* Notes the database's position, and then the end of InnoDB's redo log. The position is on disk
 * once InnoDB has flushed that far. */

#define BUSY_US 200000
#define IDLE_US 1000000
#define NOTES_MAX 16

struct note {
    struct ls_stored at;
    uint64_t lsn;
};

struct notes {
    struct note waiting[NOTES_MAX]; /* oldest first */
    size_t count;
    int64_t committing;     /* had left the commit order at the last sample */
    struct ls_stored seen;  /* at the last sample */
    struct ls_stored known; /* to be on disk */
};

/* With group commit a seqno leaves the commit order before its commit is in the redo log. It is
 * there when it has left the apply order too (provider invariant 3). */
static void read_position(struct ls_provider *p, struct notes *n)
{
    int64_t committing = atomic_load(&p->stored.committing);

    n->seen.applied = ls_monitor_position(&p->apply_order);
    if (committing <= n->seen.applied) {
        n->seen.recorded = committing;
    } else if (n->committing <= n->seen.applied) {
        n->seen.recorded = n->committing;
    }
    n->committing = committing;
}

/* Returns whether the database has changed since what is known. */
static bool sample(struct ls_provider *p, struct notes *n)
{
    struct ls_redo redo;

    read_position(p, n);
    bool changed = n->seen.applied != n->known.applied;
    if (changed) {
        if (!ls_innodb_read_redo(&p->innodb, &redo)) {
            return false;
        }
        n->count -= n->count == NOTES_MAX;
        n->waiting[n->count++] = (struct note){n->seen, redo.current};
        while (n->count > 0 && n->waiting[0].lsn <= redo.flushed) {
            n->known = n->waiting[0].at;
            memmove(n->waiting, n->waiting + 1, --n->count * sizeof(n->waiting[0]));
        }
    }
    struct ls_engine *e = n->seen.applied >= 0 ? ls_node_use_engine(p) : NULL;
    if (e != NULL) {
        ls_engine_stored(e, &n->known);
        ls_node_drop_engine(p);
    }
    return changed;
}

static void *run(void *arg)
{
    const struct ls_stored none = {LS_SEQNO_UNDEFINED, LS_SEQNO_UNDEFINED};
    struct ls_provider *p = arg;
    struct notes n = {.seen = none, .known = none};
    bool busy = false;

    ls_mutex_lock(&p->lock);
    while (p->stored.watching) {
        int64_t due_us = ls_clock_us() + (busy ? BUSY_US : IDLE_US);
        if (!ls_cond_wait_until(&p->stored.stop, &p->lock, due_us)) {
            ls_mutex_unlock(&p->lock);
            if (ls_monitor_position(&p->apply_order) < n.seen.applied) { /* another database */
                n = (struct notes){.seen = none, .known = none};
            }
            busy = atomic_load(&p->state.storage_up) && sample(p, &n);
            if (atomic_load(&p->state.storage_up)) {
                ls_saved_state_sync(p->data.saved);
                ls_node_binlog_watch(p);
            }
            ls_mutex_lock(&p->lock);
        }
    }
    ls_mutex_unlock(&p->lock);
    return NULL;
}

void ls_stored_start(struct ls_provider *p)
{
    ls_cond_init(&p->stored.stop);
    p->stored.watching = true;
    if (!ls_thread_start(&p->stored.thread, "ls-stored", run, p)) {
        p->stored.watching = false;
        ls_warn("Cannot start a thread: the write-set log will need more space on a nearly full "
                "disk. Raise the limit on threads, and restart the server");
    }
}

void ls_stored_stop(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool started = p->stored.watching;
    p->stored.watching = false;
    ls_cond_signal(&p->stored.stop);
    ls_mutex_unlock(&p->lock);
    if (started) {
        ls_thread_join(p->stored.thread);
    }
    ls_cond_destroy(&p->stored.stop);
}
