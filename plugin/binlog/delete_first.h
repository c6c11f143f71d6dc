/* Makes inserts into a table without a key safe to apply twice: equal rows are deleted first. */
#ifndef LS_BINLOG_DELETE_FIRST_H
#define LS_BINLOG_DELETE_FIRST_H

#include "plugin/binlog/table_writes.h"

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
