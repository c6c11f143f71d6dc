/* Finds the statement behind row events, which binlog_annotate_row_events puts before them. */
#ifndef LS_BINLOG_ANNOTATION_H
#define LS_BINLOG_ANNOTATION_H

#include "wsrep/base/hash.h"

/* Returns the text of the first statement that maps this table, or any table if `table` is "". It
 * points into the events, and is empty if they do not have it. */
struct ls_piece ls_annotation_of(const void *events, size_t size, const char *db,
                                 const char *table);

#endif
