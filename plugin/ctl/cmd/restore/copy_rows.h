/* Copies the rows of a table from the restored server into the cluster, in small transactions. */
#ifndef LS_CTL_CMD_RESTORE_COPY_ROWS_H
#define LS_CTL_CMD_RESTORE_COPY_ROWS_H

#include "plugin/ctl/schema/chunks.h"
#include "wsrep/base/error.h"

/* db.name is an empty table with the same columns. An error unless the checksums are then equal.
 * Both sessions must have had ls_ctl_chunks_session(). Old versions (versions.h) count as rows, and
 * need system_versioning_insert_history. */
enum ls_rc ls_transfer_rows(struct ls_ctl_node *from, const struct ls_ctl_layout *table,
                            struct ls_ctl_node *to, const char *db, const char *name, int64_t *rows,
                            struct ls_error *err);

#endif
