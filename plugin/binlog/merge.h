/* Merges the events of several transactions into few statements, so that an applier opens each
 * table once. The row events keep their order and their rows. Each node numbers its tables
 * differently, so they get new table ids. Annotations and savepoints are left out. */
#ifndef LS_BINLOG_MERGE_H
#define LS_BINLOG_MERGE_H

#include "plugin/binlog/events.h"

#define LS_MERGE_TABLES 16 /* of one statement */

/* names: its database and its own. */
typedef bool ls_table_test(const struct ls_piece names[2]);

/* Whether these events, which may be any bytes, can be merged. They must consist of complete
 * statements with whole, uncompressed rows that were written with all checks on, and of savepoints
 * that carry no settings. Each mapped table must pass the test. */
bool ls_merge_accepts(struct ls_piece events, ls_table_test *accepts);

struct ls_merge_bytes {
    uint8_t *at;
    size_t size, capacity;
};

/* All zero but for the first field. */
struct ls_merge {
    /* An applier also locks the children of a statement's tables, by the kind of its first event.
     * So a table for which this is true stays in a statement that begins as its own did. */
    ls_table_test *may_have_children;
    struct ls_merge_bytes done; /* complete statements */
    struct ls_merge_bytes rows; /* the row events of the open one */
    size_t last_event;          /* an offset in `rows` */
    int kind;                   /* enum ls_row_kind: that of its first event */
    size_t map_count;
    struct ls_binlog_event maps[LS_MERGE_TABLES];
    bool is_childless[LS_MERGE_TABLES]; /* the test has said so of this map */
};

/* Adds events that were accepted. They must last until ls_merge_end(). */
void ls_merge_add(struct ls_merge *m, struct ls_piece events);
/* Returns the merged events, which last until ls_merge_free(). */
struct ls_piece ls_merge_end(struct ls_merge *m);
void ls_merge_free(struct ls_merge *m);

#endif
