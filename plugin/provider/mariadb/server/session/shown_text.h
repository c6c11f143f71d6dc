/* Changes the text that the server logs and shows for this thread's statement. What it has parsed
 * stays. Without patches the text cannot be reached, and nothing happens. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_SHOWN_TEXT_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_SHOWN_TEXT_H

#include "plugin/provider/mariadb/server/abi/structs.h"

/* The bytes end with a NUL, and must stay until they are replaced or the statement has ended. */
void ls_shown_text_replace(const struct ls_server_text *with);

#endif
