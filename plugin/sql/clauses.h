/* Reads and adds clauses of ALTER TABLE. The text may be any bytes. Pure functions. */
#ifndef LS_SQL_CLAUSES_H
#define LS_SQL_CLAUSES_H

#include "plugin/sql/lexer.h"

/* How ALTER TABLE gives a column's value to the rows that exist. */
enum ls_fill_kind {
    LS_FILL_UNREPEATABLE, /* by a default that has another value in each session */
    LS_FILL_TIME,         /* by a default that reads the statement's time */
    LS_FILL_RANDOM,       /* by a default that calls RAND() */
    LS_FILL_NUMBERS,      /* a new AUTO_INCREMENT column */
    LS_FILL_GAPS,         /* a column becomes AUTO_INCREMENT, which replaces its zeros and NULLs */
};

struct ls_fill {
    enum ls_fill_kind kind;
    const char *column; /* in the text, with its quotes; the old name if it is renamed */
    size_t column_len;
    const char *source; /* what the default calls, such as "UUID" */
    bool if_missing;    /* only if the table does not have the column yet */
};

/* Calls fn for each such column of an ALTER TABLE and each kind, until it returns false. */
void ls_clauses_each_fill(const struct ls_sql_text *text,
                          bool (*fn)(void *ctx, const struct ls_fill *fill), void *ctx);

/* What else decides the rows that ALTER TABLE leaves. */
struct ls_alter {
    struct ls_sql_name table;
    bool ignores;      /* ALTER IGNORE, which keeps the first of the rows with one key */
    bool sets_counter; /* it has the table option AUTO_INCREMENT */
    bool names_engine;
    bool names_innodb;         /* or the default engine, which may be that */
    bool asks_innodb_of_table; /* it names that for the table, and not just for a partition */
    bool copies;               /* its last ALGORITHM is COPY */
    bool sets_seeds;           /* SET STATEMENT gives rand_seed1 and rand_seed2 a number */
    uint64_t seeds[2];
};

/* False: the text has no such table. */
bool ls_clauses_read_alter(const struct ls_sql_text *text, struct ls_alter *out);
/* Whether ALTER TABLE drops this column; whether its ORDER BY has it. */
bool ls_clauses_drop(const struct ls_sql_text *text, const char *column);
bool ls_clauses_order_by(const struct ls_sql_text *text, const char *column);
/* A copy for free() of an ALTER TABLE that has clauses, with this one before them. NULL: it has no
 * table. */
char *ls_clauses_add_first(const struct ls_sql_text *text, const char *clause, size_t *len);

/* Whether it has the placeholder of a prepared statement. */
bool ls_clauses_have_parameter(const struct ls_sql_text *text);

/* A copy for free() that runs under SET STATEMENT with these "name=value, ...", and with its own if
 * it has any. */
char *ls_clauses_add_settings(const struct ls_sql_text *text, const char *settings, size_t *len);

#endif
