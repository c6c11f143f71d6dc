/* The columns of a table, the invisible ones too. Every command reads them here. */
#ifndef LS_CTL_SCHEMA_COLUMNS_H
#define LS_CTL_SCHEMA_COLUMNS_H

#include "plugin/ctl/cluster/node.h"

struct ls_table_column {
    const struct ls_columns *all;    /* of its table */
    const char *name, *folded;       /* the second in lower case, as the server compares names */
    const char *type, *full_type;    /* "varchar", "varchar(20)" */
    const char *charset, *collation; /* "" unless it holds text */
    const char *default_value;       /* its DEFAULT as SQL; "" if it has none */
    const char *expression;          /* of a generated column; otherwise "" */
    const char *stored_expression;   /* the same, but only of a STORED one */
    int64_t characters, bytes;       /* limits of a string */
    int64_t digits, scale, fraction; /* of a number; its decimal places; those of a time */
    bool nullable, generated, is_auto_increment, invisible, is_unsigned, is_timestamp;
    bool stored;                     /* false for a VIRTUAL column, and for ROW START and ROW END */
    bool starts_period, ends_period; /* ROW START, ROW END */
    bool in_key;                     /* the primary one, or the unique one that stands for it */
    bool follows_update;             /* it has ON UPDATE */
    /* A CHAR with a NO PAD collation. Its index compares values with their padding and a condition
     * without, so a range of the index can lose rows. Bounds compare its bytes, without an index.
     */
    bool by_bytes;
    size_t enum_values; /* of an ENUM: no fewer than it has */

    /* The caller's own; NULL at first. */
    const struct ls_table_column *source; /* in an altered table: whose values it takes */
    const char *compared;                 /* SQL that is checksummed in its place */
};

/* {0} is empty, as is a table that does not exist. */
struct ls_columns {
    struct ls_table_column *at;
    size_t count;
    json_t *rows; /* owns the strings */
};

#define LS_EACH_COLUMN(c, columns)                                                                 \
    for (struct ls_table_column * (c) = (columns)->at;                                             \
         (c) != NULL && (c) < (columns)->at + (columns)->count; (c)++)

/* False: see n->error. */
bool ls_columns_read(struct ls_ctl_node *n, const char *db, const char *table,
                     struct ls_columns *out);
/* The same in two steps, for a caller that repeats its queries or keeps their rows. It takes the
 * reference to the rows; false if they are NULL. */
#define LS_COLUMNS_QUERY                                                                           \
    "SELECT *, LOWER(COLUMN_NAME) AS folded FROM information_schema.COLUMNS "                      \
    "WHERE TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s' ORDER BY ORDINAL_POSITION"
bool ls_columns_take(json_t *rows, struct ls_columns *out);
void ls_columns_free(struct ls_columns *c);

/* Adds the two of a system-versioned table that has named none, which the server does not list. */
void ls_columns_add_implicit_period(struct ls_columns *c);

/* NULL if there is none, or c is NULL. */
const struct ls_table_column *ls_column_at(const struct ls_columns *c, size_t place);
const struct ls_table_column *ls_column_named(const struct ls_columns *c, const char *name);

/* Whether the word, such as a column's type, is in the list, which blanks separate. */
bool ls_is_among(const char *word, const char *list);

#endif
