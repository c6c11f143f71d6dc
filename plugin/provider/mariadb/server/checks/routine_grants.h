/* Replicates the rights that the server gives the creator of a routine (automatic_sp_privileges).
 * It gives them to the session's account, so an applier gives none. They follow as a GRANT. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_ROUTINE_GRANTS_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_ROUTINE_GRANTS_H

#include "plugin/provider/mariadb/server/checks/unreplicated.h"

/* Has fn order those statements from now on. */
void ls_routine_grants_watch(ls_unreplicated_order *fn);

/* Notes the TOI statement that this thread's client is about to execute. */
void ls_routine_grants_begin(wsrep_buf_t events);
/* Call it when that statement has left the order, before its client has the answer. */
void ls_routine_grants_end(bool has_succeeded);

#endif
