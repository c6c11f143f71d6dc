/* lockstep-binlog-unsynced.dat has the boot id, and a seqno up to which the binary log is on disk.
 * Only a commit with an Xid shows its seqno in the files. So the mark follows an idle node, whose
 * last seqno may be that of a view or of DDL. */
#include "plugin/provider/recovery/binlog_unsynced.h"

#include "plugin/provider/mariadb/server/durability/binlog_files.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/recovery/binlog_report.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>

#define PERIOD_US 5000000 /* at least, between two syncs of an idle node */

enum mode { UNDECIDED, SYNCED, UNSYNCED };

static _Atomic enum mode mode;
static ls_mutex lock = LS_MUTEX_STATIC; /* guards `state`, and changes of `mode` */
static struct {
    char dir[PATH_MAX];
    struct ls_gtid mark;
    int64_t seen, due_us;
} state;

/* A zero UUID if it cannot be read. */
static struct ls_uuid read_boot_id(void)
{
    char text[LS_BOOT_ID_SIZE];
    struct ls_uuid id;

    return ls_file_read_boot_id(text, NULL) == LS_OK && ls_uuid_parse(text, &id) ? id
                                                                                 : ls_uuid_zero;
}

/* With `lock` held. */
static void save(enum mode next, int64_t position)
{
    struct ls_error err = {};
    enum ls_rc rc = ls_binlog_sync(&err);

    state.mark.seqno = position;
    if (rc == LS_OK) {
        rc = next == UNSYNCED
                 ? ls_recovery_mark_set(state.dir, LS_MARK_BINLOG_UNSYNCED, &state.mark, &err)
                 : ls_recovery_mark_clear(state.dir, LS_MARK_BINLOG_UNSYNCED, &err);
    }
    if (rc != LS_OK) {
        ls_warn("Cannot record how far the binary log is on disk: %s. A power cut can take its end "
                "unnoticed. Check the disk, or set sync_binlog=1",
                err.text);
    }
    atomic_store(&mode, next);
}

void ls_binlog_unsynced_check(const char *dir, int64_t logged, int64_t position)
{
    const struct ls_uuid boot = read_boot_id();
    struct ls_gtid mark = {};
    const enum ls_rc rc = ls_recovery_mark_read(dir, LS_MARK_BINLOG_UNSYNCED, &mark, NULL);
    const int64_t kept = rc == LS_OK && mark.seqno > logged ? mark.seqno : logged;
    const bool is_same_boot = !ls_uuid_is_zero(&boot) && ls_uuid_equal(&mark.uuid, &boot);

    if (rc != LS_E_NOTFOUND && !is_same_boot && kept < position) {
        ls_binlog_report(
            "A power cut may have taken the end of the binary log, because sync_binlog "
            "was not 1: it is complete up to seqno %lld, and the database is at %lld",
            (long long)kept, (long long)position);
    }
    ls_mutex_lock(&lock);
    (void)snprintf(state.dir, sizeof(state.dir), "%s", dir);
    state.mark.uuid = boot;
    atomic_store(&mode, UNDECIDED);
    if (rc != LS_E_NOTFOUND) {
        save(UNSYNCED, position);
    }
    ls_mutex_unlock(&lock);
}

void ls_binlog_unsynced_follow(int64_t position)
{
    const enum mode now = ls_session_syncs_binlog() ? SYNCED : UNSYNCED;

    if (now != atomic_load(&mode)) {
        ls_mutex_lock(&lock);
        save(now, position);
        ls_mutex_unlock(&lock);
    }
}

void ls_binlog_unsynced_watch(int64_t position)
{
    ls_mutex_lock(&lock);
    if (atomic_load(&mode) == UNSYNCED && position == state.seen && position != state.mark.seqno &&
        ls_clock_us() >= state.due_us) {
        save(UNSYNCED, position);
        state.due_us = ls_clock_us() + PERIOD_US;
    }
    state.seen = position;
    ls_mutex_unlock(&lock);
}

void ls_binlog_unsynced_close(void)
{
    ls_mutex_lock(&lock);
    save(UNDECIDED, 0);
    ls_mutex_unlock(&lock);
}
