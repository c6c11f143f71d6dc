/* Reads the settings that the parser has in this thread's session. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_PARSER_SESSION_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_PARSER_SESSION_H

#include "plugin/sql/parser_settings.h"

/* With patches, at any time. */
struct ls_parser_settings ls_parser_session_read(void);
/* By a query in the session, which ends its error and its warnings. Call it only before or after a
 * statement. Under LOCK TABLES the values stay unknown. */
struct ls_parser_settings ls_parser_session_query(void);

/* Whether a session that has not set old_mode may take utf8 for utf8mb4, or with is_mb4 false for
 * utf8mb3. After SET GLOBAL, older and newer sessions differ. */
bool ls_parser_session_may_begin_with(bool is_mb4);
/* The same for this thread's session, which is an applier's. */
bool ls_parser_session_applier_may_take(bool is_mb4);

#endif
