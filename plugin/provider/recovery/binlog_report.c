/* lockstep-check-replicas.dat has the latest reason, as a line of text. */
#include "plugin/provider/recovery/binlog_report.h"

#include "plugin/provider/mariadb/server/durability/binlog_files.h"
#include "plugin/provider/mariadb/server/session/session.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <limits.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t REASON_SIZE = 512;

static ls_mutex saving = LS_MUTEX_STATIC; /* guards these two */
static char path[PATH_MAX];
static bool is_saved;

static ls_mutex showing = LS_MUTEX_STATIC;
static char shown[LS_BINLOG_REPORT_SIZE];

/* NULL ends the report. */
static void show(const char *reason)
{
    ls_mutex_lock(&showing);
    shown[0] = '\0';
    if (reason != NULL) {
        (void)snprintf(
            shown, sizeof(shown),
            "%.511s. Compare this node's asynchronous replicas with it, or rebuild them. "
            "Then remove %.400s",
            reason, path);
    }
    ls_mutex_unlock(&showing);
}

void ls_binlog_report_open(const char *dir)
{
    struct ls_error err = {};
    char *text = NULL;
    size_t size;

    ls_mutex_lock(&saving);
    (void)snprintf(path, sizeof(path), "%s%slockstep-check-replicas.dat", dir,
                   dir[0] != '\0' && dir[strlen(dir) - 1] == '/' ? "" : "/");
    const enum ls_rc rc = ls_file_read_small(path, LS_BINLOG_REPORT_SIZE, &text, &size, &err);
    is_saved = rc != LS_E_NOTFOUND;
    show(rc == LS_OK ? ls_text_trim(text) : is_saved ? err.text : NULL);
    ls_mutex_unlock(&saving);
    free(text);
}

void ls_binlog_report(const char *format, ...)
{
    struct ls_error err = {};
    char reason[REASON_SIZE], line[LS_BINLOG_REPORT_SIZE];
    va_list args;

    va_start(args, format);
    (void)vsnprintf(reason, sizeof(reason), format, args);
    va_end(args);
    const int size = snprintf(line, sizeof(line), "%s\n", reason);

    ls_mutex_lock(&saving);
    is_saved = ls_file_replace(path, line, (size_t)size, &err) == LS_OK;
    show(reason);
    ls_binlog_report_get(line);
    ls_warn("%s", line);
    if (!is_saved) {
        ls_warn("That report ends with this process, because it cannot be saved: %s", err.text);
    }
    ls_mutex_unlock(&saving);
}

void ls_binlog_report_watch(void)
{
    ls_mutex_lock(&saving);
    if (is_saved && !ls_file_exists(path)) {
        is_saved = false;
        show(NULL);
    }
    ls_mutex_unlock(&saving);
}

void ls_binlog_report_get(char out[LS_BINLOG_REPORT_SIZE])
{
    ls_mutex_lock(&showing);
    memcpy(out, shown, sizeof(shown));
    ls_mutex_unlock(&showing);
}

/* ---- a binary log that is not synced ---- */

/* lockstep-binlog-unsynced.dat has the boot id, and a seqno up to which the binary log is on disk.
 * Only a commit with an Xid shows its seqno in the files. So the mark follows an idle node, whose
 * last seqno may be that of a view or of DDL. */

constexpr int64_t PERIOD_US = 5'000'000; /* at least, between two syncs of an idle node */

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
        ls_warn("Cannot record how far the binary log is on disk: %s. A power cut could truncate "
                "it unnoticed. Check the disk, or set sync_binlog=1",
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
