/* Keeps the database's files during an SST that the node has chosen although an IST was possible
 * (rule 45). mariabackup's script deletes them before it knows whether the donor can send.
 *
 * The files get second names, hard links, in LS_KEPT_DIR of the data directory, which the script
 * spares. The file `stamp` there is written last and removed first. It has a hash of the files'
 * names, sizes and times, and then grastate.dat as it was. */
#ifndef LS_STATE_KEPT_H
#define LS_STATE_KEPT_H

#include "wsrep/base/error.h"

#include <stdbool.h>

#define LS_KEPT_DIR ".lockstep-kept.sst"
#define LS_KEPT_ASIDE_DIR ".lockstep-former-%u.sst" /* from 1 on; only an operator deletes it */

struct ls_kept_dirs {
    const char *data;
    const char *state; /* of grastate.dat */
};

/* The storage engines' files are in the data directory, under the names that are known here. The
 * server's options come one a line, their names in lower case and with "-" for "_". */
bool ls_kept_fits_options(const char *options);

/* While the storage engines are closed. *lock_fd is for ls_kept_drop(); the SST script inherits it.
 * On failure nothing is kept. */
enum ls_rc ls_kept_make(const struct ls_kept_dirs *dirs, int *lock_fd, struct ls_error *err);
/* After grastate.dat has recorded the SST. lock_fd may be -1. */
void ls_kept_drop(const char *data_dir, int lock_fd);

/* The next start would put files back. */
bool ls_kept_is_pending(const struct ls_kept_dirs *dirs);
/* Gives the files up for whatever the data directory holds. Unless they are that database, they may
 * be the only copy of the data, and move to LS_KEPT_ASIDE_DIR with a warning. */
enum ls_rc ls_kept_set_aside(const char *data_dir, struct ls_error *err);

enum ls_kept_outcome {
    LS_KEPT_NONE,
    LS_KEPT_UNNEEDED, /* grastate.dat shows no interrupted SST: ls_kept_set_aside() */
    LS_KEPT_CHANGED,  /* the kept files are not what they were */
    LS_KEPT_PUT_BACK,
};

/* At a start, while the storage engines are closed: puts the files and grastate.dat back if the SST
 * was interrupted, and drops the links. After an error or a crash it can be repeated. LS_E_BUSY:
 * that SST's script still runs. */
enum ls_rc ls_kept_settle(const struct ls_kept_dirs *dirs, enum ls_kept_outcome *out,
                          struct ls_error *err);

#endif
