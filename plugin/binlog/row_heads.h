/* Changes the heads of row events in place, in ways that every server and release can read. A
 * *stamp* is a seqno in such a head, which the server ignores (provider/apply/snapshots.h). It also
 * makes inserts into a table without a key safe to apply twice. */
#ifndef LS_BINLOG_ROW_HEADS_H
#define LS_BINLOG_ROW_HEADS_H

#include "plugin/binlog/table_writes.h"

typedef bool ls_row_event_test(void *ctx, const struct ls_row_event *e);

/* Returns a copy of the events, for ls_spill_free(), in which an applier skips the wanted ones.
 * NULL: none is wanted. */
void *ls_row_heads_disable(struct ls_piece events, ls_row_event_test *is_wanted, void *ctx);

/* Stamps the wanted events with a seqno that lies before their write-set's. */
void ls_row_heads_stamp(void *events, size_t size, ls_row_event_test *is_wanted, void *ctx,
                        int64_t stamp);
/* Gets the stamp from the events of the write-set with this seqno. Returns false if they have
 * none. */
bool ls_row_heads_read_stamp(struct ls_piece events, int64_t seqno, int64_t *stamp);

/* ---- rows of a table without a key ---- */

/* Makes inserts into a table without a key safe to apply twice: equal rows are deleted first. */

/* Returns a copy of the events, for ls_spill_free(), which begins with a delete for each insert
 * that is wanted. It must be applied so that a missing row is no error. NULL: none is wanted. */
void *ls_delete_first(struct ls_piece events,
                      bool (*is_wanted)(void *ctx, const struct ls_row_event *e), void *ctx,
                      size_t *copy_size);
/* Returns only those deletes, for ls_spill_free(), or NULL if none is wanted. */
void *ls_delete_first_alone(struct ls_piece events,
                            bool (*is_wanted)(void *ctx, const struct ls_row_event *e), void *ctx,
                            size_t *size);

#endif
