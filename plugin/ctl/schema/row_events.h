/* Writes rows to a node as row events, the way an applier does. Unlike SQL, that runs no trigger
 * and no cascade, and sets generated columns and the period of a version. */
#ifndef LS_CTL_SCHEMA_ROW_EVENTS_H
#define LS_CTL_SCHEMA_ROW_EVENTS_H

#include "plugin/binlog/rows.h"
#include "plugin/ctl/schema/chunks.h"

/* A table as events describe it. */
struct ls_repair_shape {
    struct ls_columns columns; /* with the implicit period */
    struct ls_ctl_buf map;     /* the table map event */
    struct ls_table_map *read; /* that event as a server reads it */
    struct ls_ctl_buf select;  /* one expression for each column, each after a comma */
};

/* The values of `select`, as the client library has them. */
struct ls_repair_values {
    char *const *at;
    const unsigned long *sizes;
};

/* False: see n->error. Free it in either case. */
bool ls_repair_shape_read(struct ls_ctl_node *n, const struct ls_ctl_layout *t,
                          struct ls_repair_shape *out);
void ls_repair_shape_free(struct ls_repair_shape *s);

/* Texts or bytes in pieces, each of which goes into one statement. {0} is empty. */
struct ls_repair_pieces {
    struct ls_ctl_buf *at;
    size_t count;
};
struct ls_ctl_buf *ls_repair_pieces_add(struct ls_repair_pieces *p);
void ls_repair_pieces_free(struct ls_repair_pieces *p);

/* Adds the image of a row. False: a value does not fit its column. */
bool ls_repair_add_image(struct ls_repair_pieces *images, const struct ls_repair_shape *s,
                         struct ls_repair_values row);
/* Deletes or inserts the rows of one piece. The session has had ls_send_format(). */
bool ls_repair_send_images(struct ls_ctl_node *n, const struct ls_repair_shape *s,
                           enum ls_row_kind kind, const struct ls_ctl_buf *images);

/* Adds an INSERT of the row, for a session in UTC, and a line end. */
void ls_repair_add_insert(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t,
                          const struct ls_repair_shape *s, struct ls_repair_values row);

#endif
