/* The InnoDB settings that the provider reads or enforces, which no interface exposes. */
#ifndef LS_PROVIDER_MARIADB_SERVER_DURABILITY_INNODB_H
#define LS_PROVIDER_MARIADB_SERVER_DURABILITY_INNODB_H

#include "plugin/server/constants.h"
#include "wsrep/base/error.h"

#include <stddef.h>
#include <stdint.h>

struct ls_server_setting;
struct ls_server_shown;
struct ls_server_switch;

/* Where the server keeps these settings; NULL: not found. */
struct ls_innodb {
    const volatile unsigned *flush_timeout;
    volatile unsigned long *flush_at_commit;
    const struct ls_server_setting *lock_wait_timeout;
    const struct ls_server_switch *strict_mode;
    const char *const volatile *log_dir;
    const struct ls_server_shown *status;
};

/* Finds the settings. Call it at init, while no other thread changes the lists of plugins. */
void ls_innodb_find(struct ls_innodb *innodb);

/* Shortens the lock wait timeout of this thread's connection, an applier's or a replay's, to 2 s.
 * When an ordered write-set has to wait for a lock, InnoDB aborts the transactions that are in its
 * way, but not those that get there during the wait. It checks again when the wait times out, which
 * is no error for such a connection. By default that takes innodb_lock_wait_timeout, 50 s. */
void ls_innodb_recheck(const struct ls_innodb *innodb);
/* Where that connection keeps the timeout. NULL: it was not found. */
unsigned *ls_innodb_lock_wait(const struct ls_innodb *innodb);

/* innodb_strict_mode of this thread's connection. False: it cannot be read from this server. */
bool ls_innodb_get_strict(const struct ls_innodb *innodb, bool *on);
/* Returns whether that has changed it. */
bool ls_innodb_set_strict(const struct ls_innodb *innodb, bool on);

/* The current innodb_flush_log_at_timeout: after this many seconds a commit is on disk, even
 * without a flush at commit. 1 s is assumed if the setting was not found. */
unsigned ls_innodb_flush_timeout(const struct ls_innodb *innodb);

/* Gives SQL a copy of innodb_flush_log_at_trx_commit, which ls_innodb_sync() does not change. */
bool ls_hook_flush_setting(void);
/* Puts all commits so far on the disk, and the position. The storage engine must be up. */
enum ls_rc ls_innodb_sync(const struct ls_innodb *innodb, struct ls_error *err);

/* The size of the blocks in which the redo log is written. 0: it was not found, or this series may
 * use its buffers otherwise than hooks/redo_write.h says. The storage engine must be up. */
size_t ls_innodb_redo_block(void);
/* Whether this open file is the redo log now. Only if that size is known. */
bool ls_innodb_is_redo_file(int fd);

/* Innodb_lsn_current and Innodb_lsn_flushed. */
struct ls_redo {
    uint64_t current, flushed;
};
/* False: this server does not show them. The storage engine must be up. It can wait for the disk.
 */
bool ls_innodb_read_redo(const struct ls_innodb *innodb, struct ls_redo *out);
/* Returns how far the latest ALTER TABLE in place is, in percent; 0 if that is unknown. */
unsigned ls_innodb_alter_percent(const struct ls_innodb *innodb);

/* Whether innodb_flush_log_at_trx_commit is 1 or 3. */
bool ls_innodb_syncs_prepares(const struct ls_innodb *innodb);
/* Whether that is certain. It is not on a node where a SET GLOBAL may have gone unnoticed so far
 * (mirror.h). */
bool ls_innodb_surely_syncs(const struct ls_innodb *innodb);
/* Sets innodb_flush_log_at_trx_commit to 1 unless it is 1 or 3, and logs why. The storage engine
 * must be up. */
void ls_innodb_require_syncs(const struct ls_innodb *innodb, const char *why);
/* Does so if there is a binary log. For a server in which ls_binlog_watch() fails. */
void ls_innodb_keep_order(const struct ls_innodb *innodb);

/* ---- the timer of flushes ---- */

/* Shortens innodb_flush_log_at_timeout to a second while a node with a binary log is paused.
 *
 * An rsync donor rotates its binary log in its pause, and the rotation waits for InnoDB's next
 * flush. No commit causes one then, so the SST and the donor's clients would wait for the timer. */

/* The server lets one pause run at a time. A SET GLOBAL between the two calls stands. */
void ls_flush_timer_shorten(const struct ls_innodb *innodb);
void ls_flush_timer_restore(const struct ls_innodb *innodb);

#endif
