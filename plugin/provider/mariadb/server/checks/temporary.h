/* Finds the session's temporary tables in a TOI statement. The server replicates some statements on
 * them, and the other nodes would miss such a table, or take the one whose name it hides. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_TEMPORARY_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_TEMPORARY_H

#include "wsrep/api/wsrep_api.h"

enum ls_temporary_use {
    LS_TEMPORARY_NONE,  /* or the server deals with them itself */
    LS_TEMPORARY_ONLY,  /* it changes nothing that other nodes have */
    LS_TEMPORARY_MIXED, /* they cannot execute it */
};

/* For the statement of this thread's connection, whose certification keys these are. */
enum ls_temporary_use ls_temporary_use_of(const wsrep_key_t *keys, size_t count);

/* Whether these events of a CREATE TABLE ... LIKE have only a part of the temporary table's
 * definition. The server sends it as SHOW CREATE TABLE prints it in the session's sql_mode. */
bool ls_temporary_is_sent_in_part(const void *events, size_t size);

#endif
