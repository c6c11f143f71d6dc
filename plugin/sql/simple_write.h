/* Tells from its text whether a write is *simple*: it names one table, computes its values from
 * nothing but constants and the row's own columns, and leaves no trace if it is rolled back.
 * Whatever is not listed here is not simple. Texts are UTF-8.
 *
 *     INSERT [INTO] table [(column, ...)] VALUES (expression, ...), ...
 *     INSERT [INTO] table SET column = expression, ...
 *     UPDATE table [[AS] alias] SET column = expression, ... WHERE expression
 *     DELETE FROM table WHERE expression */
#ifndef LS_SQL_SIMPLE_WRITE_H
#define LS_SQL_SIMPLE_WRITE_H

#include "plugin/sql/functions.h"
#include "plugin/sql/lexer.h"

/* What the functions of a simple write may depend on, also those of its table's defaults. */
constexpr unsigned LS_SIMPLE_WRITE_TRAITS = LS_FN_RANDOM | LS_FN_TIME | LS_FN_ZONE | LS_FN_SETTING |
                                            LS_FN_TIME_OF_DAY | LS_FN_KEYWORD | LS_FN_BARE |
                                            LS_FN_BARE_IN_ORACLE;

bool ls_write_is_simple(const struct ls_sql_text *text);

#endif
