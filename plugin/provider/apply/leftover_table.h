/* Looks after the table that an applied CREATE TABLE ... SELECT has left. It is dropped if no node
 * could apply the rows: the server keeps it, and each node may have come to another point. */
#ifndef LS_PROVIDER_APPLY_LEFTOVER_TABLE_H
#define LS_PROVIDER_APPLY_LEFTOVER_TABLE_H

#include "wsrep/base/hash.h"

/* Drops the table that these events create, if any, on this node only. Returns false if it may
 * still be there. Call it after their rollback, and before their seqno passes. */
bool ls_leftover_table_drop(struct ls_piece events);

/* Notes the table that these events create, if any, as changed (changed_tables.h). Call it once
 * they are applied. */
void ls_leftover_table_note(struct ls_piece events);

#endif
