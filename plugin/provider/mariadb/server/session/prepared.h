/* Remembers the settings under which DDL was prepared, on a node with patches. The server parses
 * such a statement once, and replicates its text with the settings of each execution. `parsed` is
 * the LEX of this thread's statement. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_PREPARED_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_PREPARED_H

#include "plugin/sql/parser_settings.h"

/* Call it when the server has prepared the statement. */
void ls_prepared_note(const void *parsed);
/* False: the statement that is being executed was not prepared. */
bool ls_prepared_find(const void *parsed, struct ls_parser_change *out);

#endif
