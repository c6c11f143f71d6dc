/* Reads the foreign keys from a table's definition as SHOW CREATE TABLE prints it, with an empty
 * sql_mode and quoted names. The text may be any bytes. */
#ifndef LS_SQL_REFERENCES_H
#define LS_SQL_REFERENCES_H

#include "plugin/sql/lexer.h"

#define LS_REFERENCE_COLUMNS_MAX 32

/* Each cursor is at a name. */
struct ls_reference {
    struct ls_sql_name parent;
    size_t count;
    struct ls_lexer child_columns[LS_REFERENCE_COLUMNS_MAX];
    struct ls_lexer parent_columns[LS_REFERENCE_COLUMNS_MAX];
    bool cascades; /* it has an action that changes the child */
};

typedef void ls_reference_fn(void *ctx, const struct ls_reference *r);

/* Calls fn for each foreign key. Returns false if one has an unknown form. */
bool ls_references_each(const char *definition, size_t len, ls_reference_fn *fn, void *ctx);

#endif
