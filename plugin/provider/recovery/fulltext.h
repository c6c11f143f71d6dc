/* Keeps the list of tables whose full-text index a crash may have damaged on this node; see rule 61
 * (single sync). A table stays on it, also over a restart, until it is rebuilt or dropped. */
#ifndef LS_PROVIDER_RECOVERY_FULLTEXT_H
#define LS_PROVIDER_RECOVERY_FULLTEXT_H

#include <stddef.h>
#include <stdint.h>

constexpr size_t LS_FULLTEXT_REPAIR_SIZE = 1024;

/* Prepares the indexes (mariadb/server/schema/fulltext.h), reads the saved list, and watches its
 * tables. Call it once, when the storage engines are up. `dir` is that of grastate.dat. */
void ls_fulltext_open(const char *dir);
/* Stops watching, and frees the list. Call it before the storage engines end. */
void ls_fulltext_close(void);

/* Adds each table with a full-text index for whose name (struct ls_table_traits) is_hit is true.
 * The list is on disk when this returns. */
void ls_fulltext_suspect(int64_t seqno, bool (*is_hit)(void *ctx, uint64_t name), void *ctx);

/* Copies the statements that rebuild the listed tables, as many as fit, or "" if there are none. It
 * never waits for the server. */
void ls_fulltext_repair(char out[LS_FULLTEXT_REPAIR_SIZE]);

#endif
