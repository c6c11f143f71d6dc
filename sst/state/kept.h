/* Keeps the database's files during an SST by rejoin.method, where an IST was possible
 * (rule 45). mariabackup's script deletes them before it knows whether the donor can send.
 *
 * The files get second names, hard links, in LS_KEPT_DIR of the data directory, which the script
 * spares. While they have both names, any server that is started on the data directory can write to
 * them, as galera_recovery does. So the node removes the first names itself, and records the stage
 * (kept_decide.h) in the name of one file there:
 *
 *     none      SPARE    until the SST is requested, and once it is complete or undone
 *     stamp     SHARED   while the first names are removed, and while they are restored
 *     sealed    SEALED   in between
 *
 * That file has a hash of the files' names, sizes and times, and then grastate.dat as it was. The
 * hash proves nothing: it only notices an operator's changes in LS_KEPT_DIR. */
#ifndef LS_STATE_KEPT_H
#define LS_STATE_KEPT_H

#include "sst/state/kept_decide.h"
#include "wsrep/base/error.h"

#define LS_KEPT_DIR ".lockstep-kept.sst"
/* From 1 on. The server lists a directory as a database unless its name begins with #sql, and
 * mariadb-dump --all-databases fails on that. */
#define LS_KEPT_ASIDE_DIR "#sql-lockstep-former-%u.sst"

struct ls_kept_dirs {
    const char *data;
    const char *state; /* of grastate.dat */
};

/* The storage engines' files are in the data directory, under the names that are known here, and
 * the script deletes what it does by default. The options of server and script come one a line,
 * their names in lower case and with "-" for "_". */
bool ls_kept_fits_options(const char *options);

/* The next three come in this order, while the storage engines are closed. This one makes the
 * links. *lock_fd is for ls_kept_drop(); the SST script inherits it. On failure nothing is kept. */
enum ls_rc ls_kept_make(const struct ls_kept_dirs *dirs, int *lock_fd, struct ls_error *err);
/* Before grastate.dat loses its position. */
enum ls_rc ls_kept_stamp(const struct ls_kept_dirs *dirs, struct ls_error *err);
/* After it has, and before a donor is asked: removes the database from the data directory. */
enum ls_rc ls_kept_seal(const char *data_dir, struct ls_error *err);
/* Instead of ls_kept_seal(), or after grastate.dat has recorded the SST. lock_fd may be -1. */
void ls_kept_drop(const char *data_dir, int lock_fd);

/* The next start would put files back. */
bool ls_kept_is_pending(const struct ls_kept_dirs *dirs);
/* At a start: does what ls_kept_decide() says. LS_KEPT_STOP is an error, and LS_KEPT_WAIT is
 * LS_E_BUSY. After an error or a crash it can be repeated. */
enum ls_rc ls_kept_settle(const struct ls_kept_dirs *dirs, bool storage_open,
                          enum ls_kept_action *out, struct ls_error *err);

#endif
