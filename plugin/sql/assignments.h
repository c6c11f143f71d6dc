/* Finds the server's variables that SET statements assign. The text may be any bytes. */
#ifndef LS_SQL_ASSIGNMENTS_H
#define LS_SQL_ASSIGNMENTS_H

#include "plugin/sql/lexer.h"

enum ls_assignment_scope {
    LS_SET_SESSION = 1 << 0,
    LS_SET_GLOBAL = 1 << 1,
    LS_SET_STATEMENT = 1 << 2, /* for DML, DDL or a query */
    LS_SET_PROGRAM = 1 << 3,   /* SET STATEMENT for any other, which may run further statements */
};

/* name: a word without quotes. */
typedef void ls_assignment_fn(void *ctx, const struct ls_lexer *name,
                              enum ls_assignment_scope scope);

/* Calls fn for each assignment of each statement in the text that begins with SET. is_one: the
 * text is one statement, which may contain others. */
void ls_assignments_each(const struct ls_sql_text *text, bool is_one, ls_assignment_fn *fn,
                         void *ctx);

#endif
