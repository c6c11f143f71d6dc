/* Follows the parser's settings in each client's session through the audit interface, on a node
 * without patches. The session cannot be queried in the middle of all statements, so that is done
 * before and after those that need it. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_AUDITED_PARSER_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_AUDITED_PARSER_H

#include "plugin/sql/parser_settings.h"

/* The events of this thread's client. A query, or a statement of a stored program, begins: */
void ls_audited_parser_begin(const struct ls_sql_text *text);
/* A statement was prepared; a prepared one begins. A stored program reports neither. */
void ls_audited_parser_prepare(const struct ls_sql_text *text);
void ls_audited_parser_execute(const struct ls_sql_text *text);
/* Any statement has ended. */
void ls_audited_parser_end(const struct ls_sql_text *text, bool has_failed);
/* The session has ended. Any thread may call it. */
void ls_audited_parser_forget(unsigned long connection_id);

/* Whether this thread executes a prepared statement whose settings may have changed since. Call it
 * before any query in the session. */
bool ls_audited_parser_find(struct ls_parser_change *out);
/* Reads what utf8 means in this thread's view or stored program. False: that is not known. */
bool ls_audited_parser_takes_utf8_for_mb4(bool *is_mb4);

#endif
