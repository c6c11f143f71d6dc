/* Makes CREATE TABLE ... SELECT safe to re-apply after a crash, or on a copy of a database.
 *
 * The statement is ordered like a transaction: the CREATE TABLE, then the rows. InnoDB persists
 * the table at once, the rows and the position later, and on the origin no position at all. So a
 * database can have the table and an earlier position. No table of that name existed when the
 * write-set was ordered, so we rewrite the statement to CREATE OR REPLACE. That holds with IF NOT
 * EXISTS too, which would add the rows twice: the server orders nothing if the table exists. */
#ifndef LS_BINLOG_CTAS_H
#define LS_BINLOG_CTAS_H

#include <stddef.h>

/* Returns a copy of these binary log events, for ls_spill_free(), in which CREATE TABLE replaces an
 * existing table. NULL: they create no table, and can be applied unchanged. The events may be any
 * bytes. */
void *ls_ctas_replacing(const void *events, size_t size, size_t *copy_size);
/* Returns a copy of these events, for ls_spill_free(), with one more that ends the server's event
 * group. An applier ends it by itself, and a replay does not. NULL: they create no table. */
void *ls_ctas_grouped(const void *events, size_t size, size_t *copy_size);
/* Whether these events create a table. */
bool ls_ctas_is_in(const void *events, size_t size);

#endif
