/* Reads from the text of a CREATE TABLE ... SELECT what the columns of its table may be, before the
 * server has made them. The text may be any bytes. Pure functions. */
#ifndef LS_SQL_NEW_COLUMNS_H
#define LS_SQL_NEW_COLUMNS_H

#include "plugin/sql/head.h"

/* A literal in a default, or a member of an ENUM or SET. */
struct ls_column_literal {
    const char *bytes; /* without quotes, or decoded from hexadecimal digits */
    size_t len;
    bool is_hex;    /* otherwise it is in the client's character set */
    bool is_binary; /* its column is BINARY or VARBINARY */
};

typedef bool ls_column_literal_test(const struct ls_column_literal *literal);
typedef bool ls_column_source_test(void *ctx, const struct ls_sql_name *table);

/* Whether the test holds for such a literal in the statement's own list of columns. */
bool ls_new_columns_have_literal(const struct ls_statement *st, ls_column_literal_test *test);
/* Returns the union of what `traits_of` gives for the formulas of the generated columns in that
 * list, if one of those is stored or indexed. Otherwise 0. */
uint32_t ls_new_columns_kept_formulas(const struct ls_statement *st,
                                      uint32_t (*traits_of)(const char *formula, size_t len));

/* The next three read from the cursor to the end of its text, which may also be a view's query. */

/* Whether the text may give a name that ls_generated_is_misread() holds for. */
bool ls_new_columns_may_be_misread(struct ls_lexer s);
/* Whether a list behind SELECT has that column or a star, outside any expression. */
bool ls_new_columns_may_copy(struct ls_lexer s, const char *column, size_t len);
/* Whether the test holds for a name that stands where a query may have a table, outside any
 * expression. */
bool ls_new_columns_have_source(struct ls_lexer s, ls_column_source_test *test, void *ctx);

#endif
