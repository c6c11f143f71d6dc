/* Drops the table of a CREATE TABLE ... SELECT that no node could apply. The server keeps it after
 * a failure of its rows, and each node may have come to another point. */
#ifndef LS_PROVIDER_APPLY_LEFTOVER_TABLE_H
#define LS_PROVIDER_APPLY_LEFTOVER_TABLE_H

#include "wsrep/base/hash.h"

#include <stdbool.h>

/* Drops the table that these events create, if any, on this node only. Returns false if it may
 * still be there. Call it after their rollback, and before their seqno passes. */
bool ls_leftover_table_drop(struct ls_piece events);

#endif
