/* Walks a table in ranges of its key, and checksums the rows of a range. A bound is SQL text that
 * means the same on every node, and for every table whose key columns have these names and types.
 * Sessions must have had ls_ctl_chunks_session(). After a failure, the reason is in n->error. */
#ifndef LS_CTL_SCHEMA_CHUNKS_H
#define LS_CTL_SCHEMA_CHUNKS_H

#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/schema/columns.h"

/* The spatial types, each between blanks. */
#define LS_CTL_SHAPES                                                                              \
    " geometry point linestring polygon multipoint multilinestring multipolygon "                  \
    "geometrycollection "

struct ls_ctl_layout {
    char *db, *name;
    struct ls_columns columns;

    /* The primary key, or else a unique index on NOT NULL columns. Only its leading columns count:
     * up to the first that is indexed by a prefix or in another direction, or is `by_bytes`, since
     * no index order serves a walk beyond that. key_count 0: the table is one chunk. */
    char *index;
    const struct ls_table_column **key;
    size_t key_count;
    bool key_unique; /* no column was left out, so a bound names one row */
    /* The same two if `by_bytes` columns count too. See ls_ctl_layout_fine(). */
    size_t fine_count;
    bool fine_unique;

    /* See ls_ctl_layout_add_history(): the names of the period's columns, or NULL. */
    const char *row_start, *row_end;
    /* With these: ranges lack the versions that end when they begin, which no INSERT can write. */
    bool skips_empty_periods;
};

/* A value of the key. {0} is no bound: the start or the end of the table. */
struct ls_ctl_bound {
    char **literals; /* one for each key column */
    size_t count;
    char *text; /* for people: 42, or (7, 'abc') */
};

/* Sets the time zone to UTC, in which every TIMESTAMP has one spelling. */
bool ls_ctl_chunks_session(struct ls_ctl_node *n);

/* Free the layout after a failure too. A table that does not exist is error 1146. */
bool ls_ctl_layout_read(struct ls_ctl_node *n, const char *db, const char *name,
                        struct ls_ctl_layout *t);
void ls_ctl_layout_free(struct ls_ctl_layout *t);
/* A view of the layout whose bounds can split a chunk further, at the cost of a scan of the chunk
 * for each query. Bounds of both can be mixed. It is valid as long as `t`, and is not freed. */
struct ls_ctl_layout ls_ctl_layout_fine(const struct ls_ctl_layout *t);

/* For a system-versioned table: ranges then have its old versions too, so a key can have several
 * rows. Without `periods`, a checksum covers only whether a version is current. It does nothing if
 * the period is in transaction ids, which are each node's own. */
void ls_ctl_layout_add_history(struct ls_ctl_layout *t, bool periods);

/* Finds the key of the row number `rows` (from 1) of the range (after, through]. If the range has
 * fewer rows, *end is no bound. The chunks (none, a], (a, b], ..., (z, none) cover every key. */
bool ls_ctl_chunk_end(struct ls_ctl_node *n, const struct ls_ctl_layout *t,
                      const struct ls_ctl_bound *after, const struct ls_ctl_bound *through,
                      int64_t rows, struct ls_ctl_bound *end);
/* Adds two expressions for each key column to a select list, and makes a bound of their values. */
void ls_ctl_key_select(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t);
void ls_ctl_bound_take(const struct ls_ctl_layout *t, MYSQL_ROW row, struct ls_ctl_bound *b);
bool ls_ctl_bound_same(const struct ls_ctl_bound *a, const struct ls_ctl_bound *b);
void ls_ctl_bound_free(struct ls_ctl_bound *b); /* it is no bound afterwards */
void ls_ctl_bound_move(struct ls_ctl_bound *to, struct ls_ctl_bound *from); /* so is `from` */
#define LS_AUTO_BOUND LS_AUTO_BY(ls_ctl_bound_free)

/* Adds "`db`.`name` FORCE INDEX (`PRIMARY`)". */
void ls_ctl_chunk_from(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t);
/* Adds the condition for (after, through], in parentheses; "TRUE" without bounds. A bound may be
 * NULL. Column names are not qualified. */
void ls_ctl_chunk_where(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t,
                        const struct ls_ctl_bound *after, const struct ls_ctl_bound *through);

/* Adds both, as " FROM ... WHERE ...". */
void ls_ctl_chunk_rows(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t,
                       const struct ls_ctl_bound *after, const struct ls_ctl_bound *through);
/* Adds the condition for the rows with this key; "TRUE" for no bound. */
void ls_ctl_key_where(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t,
                      const struct ls_ctl_bound *key);

/* Adds a binary string expression that differs whenever the column's value does: in case, trailing
 * blanks, the last bit of a float, or NULL. It is never NULL, and short for a BLOB. */
void ls_ctl_column_image(struct ls_ctl_buf *sql, const struct ls_table_column *c);
/* Adds the images of all stored columns, separated by commas. */
void ls_ctl_row_images(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t);

struct ls_ctl_sum {
    int64_t rows;
    char hash[48]; /* the sum of the rows' 64-bit hashes, so that duplicates do not cancel out */
};
/* Checksums all stored columns of the rows in (after, through]. */
bool ls_ctl_chunk_sum(struct ls_ctl_node *n, const struct ls_ctl_layout *t,
                      const struct ls_ctl_bound *after, const struct ls_ctl_bound *through,
                      struct ls_ctl_sum *sum);
bool ls_ctl_sum_same(const struct ls_ctl_sum *a, const struct ls_ctl_sum *b);

#endif
