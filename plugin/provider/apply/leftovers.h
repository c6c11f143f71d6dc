/* What a write-set that has failed leaves behind on this node. */
#ifndef LS_PROVIDER_APPLY_LEFTOVERS_H
#define LS_PROVIDER_APPLY_LEFTOVERS_H

#include "wsrep/base/hash.h"

#include <stdint.h>

struct ls_provider;

/* ---- the table of a CREATE TABLE ... SELECT ---- */

/* Looks after the table that an applied CREATE TABLE ... SELECT has left. It is dropped if no node
 * could apply the rows: the server keeps it, and each node may have come to another point. */

/* Drops the table that these events create, if any, on this node only. Returns false if it may
 * still be there. Call it after their rollback, and before their seqno passes. */
bool ls_leftover_table_drop(struct ls_piece events);

/* Notes the table that these events create, if any, as changed (changed_tables.h). Call it once
 * they are applied. */
void ls_leftover_table_note(struct ls_piece events);

/* ---- the server's copy ---- */

/* The server copies a write-set that meets an error to a file GRA_*.log, always in clear. A node
 * that encrypts its write-set log must not keep that file. */

/* Call it only after an error, since it lists the data directory, and without the provider's lock.
 */
void ls_failure_copy_remove(struct ls_provider *p, int64_t seqno);
/* Removes the copy on any node, because its events are not those of that seqno. */
void ls_failure_copy_discard(struct ls_provider *p, int64_t seqno);

#endif
