/* Tells from its text whether a write that was rolled back has left no trace in its connection or
 * at its client, so that it can be repeated. Whatever is not listed as safe is not. Texts are
 * UTF-8. */
#ifndef LS_SQL_TRACELESS_H
#define LS_SQL_TRACELESS_H

#include "plugin/sql/lexer.h"

/* Judges each name in a text, because any of them may be a table, a view or a sequence. */
struct ls_name_judge {
    bool (*is_safe)(void *ctx, const struct ls_sql_name *name);
    void *ctx;
};

/* Whether the text is an INSERT, REPLACE, UPDATE or DELETE that returns no rows, assigns no
 * variable, and has only safe names and safe functions of the server. LAST_INSERT_ID() without an
 * argument is one of those, so the caller must restore its value. */
bool ls_write_is_traceless(const struct ls_sql_text *text, const struct ls_name_judge *judge);

/* Whether the body of this CREATE TRIGGER has only such writes, conditions, SIGNAL, and assignments
 * to its own variables and to the new row. */
bool ls_trigger_is_traceless(const struct ls_sql_text *text, const struct ls_name_judge *judge);

#endif
