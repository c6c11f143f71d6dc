/* Reads the clauses of CREATE and ALTER statements. The text may be any bytes. Pure functions. */
#ifndef LS_PROVIDER_MARIADB_CLAUSES_H
#define LS_PROVIDER_MARIADB_CLAUSES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct ls_sql_text {
    const char *at;
    size_t len;
    uint64_t sql_mode; /* the server's bits; they say where a quote ends */
};

/* How ALTER TABLE gives a column's value to the rows that exist. */
enum ls_fill_kind {
    LS_FILL_UNREPEATABLE, /* by a default that has another value in each session */
    LS_FILL_TIME,         /* by a default that reads the statement's time */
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

/* Calls fn for each such column of an ALTER TABLE, until it returns false. Numbers that follow the
 * digests of `lockstepctl doctor --key-sql` are left out: that order is the same on all nodes. */
void ls_clauses_each_fill(const struct ls_sql_text *text,
                          bool (*fn)(void *ctx, const struct ls_fill *fill), void *ctx);

/* Whether it has the placeholder of a prepared statement. */
bool ls_clauses_have_parameter(const struct ls_sql_text *text);

/* Whether it may leave the collation of a character set to character_set_collations. */
bool ls_clauses_name_charset(const struct ls_sql_text *text);

/* A copy for free() that names one of these collations wherever its character set stands without
 * one. For a table or a database. NULL: there is no such place. */
char *ls_clauses_add_collations(const struct ls_sql_text *text, const char *const *collations,
                                size_t count, size_t *len);

/* A copy for free() that runs under SET STATEMENT with these "name=value, ...", and with its own if
 * it has any. */
char *ls_clauses_add_settings(const struct ls_sql_text *text, const char *settings, size_t *len);

#endif
