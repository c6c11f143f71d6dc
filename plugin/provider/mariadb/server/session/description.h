/* What the server's public description of this thread's connection says. It serves where the
 * connection's command may not be read, as without patches. client_text.h reads its statement. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_DESCRIPTION_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_DESCRIPTION_H

#include "plugin/provider/mariadb/formats/deadlock_report.h"

/* Returns the connection's id, account and statement, as far as they can be read without a wait. */
struct ls_party ls_description_party(void);

/* Whether this is the SQL thread or a worker of an asynchronous replica. */
bool ls_description_is_of_replica(void);
/* Whether it is such a worker. */
bool ls_description_is_of_worker(void);

/* Gets the connection's command as the process list shows it, where "Killed" can stand for any; ""
 * if that cannot be read. It takes a query. */
#define LS_DESCRIPTION_COMMAND_SIZE 32
void ls_description_command(char out[LS_DESCRIPTION_COMMAND_SIZE]);

#endif
