/* Recognizes the statements that a plain server's applier refuses although their origin has
 * accepted them. The text may be any bytes. */
#ifndef LS_SQL_NEEDS_H
#define LS_SQL_NEEDS_H

#include "plugin/sql/lexer.h"

/* Whether it creates a permanent sequence that has a cache and an increment other than 0. Both are
 * the default. */
bool ls_needs_cached_sequence(const struct ls_sql_text *text);

/* For CREATE or ALTER FUNCTION: whether a server with a binary log accepts it only under
 * log_bin_trust_function_creators. */
bool ls_needs_trusted_creator(const struct ls_sql_text *text);

#endif
