/* Asks the storage engine for its position after a crash, and for the last view. */
#ifndef LS_PROVIDER_MARIADB_SERVER_DURABILITY_RECOVER_H
#define LS_PROVIDER_MARIADB_SERVER_DURABILITY_RECOVER_H

#include "gcomm/core/message.h"
#include "wsrep/base/error.h"
#include "wsrep/base/uuid.h"

#include <stddef.h>

/* A run of this server's program with its own options, and without a port or an error log. */
struct ls_recover_job {
    const char *const *options; /* added to the command line */
    size_t option_count;
    const char *input, *output;          /* paths */
    bool (*is_done)(const char *output); /* from then on a child that hangs is killed */
    const char *without;                 /* arguments that it does not get, one a line; or NULL */
};
/* Only while the storage engine is closed. Returns as ls_process_run_self() does. */
int ls_recover_run(const struct ls_recover_job *job);

/* dir: where the output goes. LS_E_NOTFOUND: the storage engine cannot be asked, is corrupt or has
 * no position. LS_E_INVAL: the server cannot start as it is configured; err says why. */
enum ls_rc ls_recover_position(const char *dir, struct ls_gtid *out, struct ls_error *err);
/* Whether the server has begun to open its storage engines. With wsrep_sst_method=mysqldump or
 * skip it does so before it loads the provider; otherwise after the SST script has succeeded. */
bool ls_recover_storage_is_open(void);
/* Whether the server has yet to accept connections. False where that is unknown. */
bool ls_recover_server_is_starting(void);

/* ---- the stored view ---- */

/* Reads the last view that the server has stored in its database (contract 2.8). */

/* Fills in the view of a lineage that has its position. Only while the storage engine is closed.
 * If there is no such view, count stays 0 and the log says why. */
void ls_stored_view_read(struct ls_lineage *l);
/* Fills in a lineage's view from the query's output, which it changes: for each member a line with
 * the cluster state UUID, view number, view seqno and member UUID, separated by tabs; then a line
 * "end". */
bool ls_stored_view_parse(char *text, struct ls_lineage *l);

#endif
