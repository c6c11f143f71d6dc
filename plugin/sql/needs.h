/* Recognizes the statements that the applier of a server without patches refuses although their
 * origin has accepted them. The text may be any bytes. */
#ifndef LS_SQL_NEEDS_H
#define LS_SQL_NEEDS_H

#include "plugin/sql/lexer.h"

/* Whether it creates a permanent sequence that has a cache and an increment other than 0. Both are
 * the default. */
bool ls_needs_cached_sequence(const struct ls_sql_text *text);

/* Whether a server with a binary log accepts this CREATE or ALTER FUNCTION only under
 * log_bin_trust_function_creators. */
bool ls_needs_trusted_creator(const struct ls_sql_text *text);

#endif
