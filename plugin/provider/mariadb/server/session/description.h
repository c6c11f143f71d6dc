/* What the server's public description of this thread's connection says. It serves where the
 * connection's command may not be read, as without patches. client_text.h reads its statement. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_DESCRIPTION_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_DESCRIPTION_H

#include "plugin/provider/mariadb/formats/deadlock_report.h"

#include <stdint.h>

/* Returns the connection's id, account and statement, as far as they can be read without a wait. */
struct ls_party ls_description_party(void);
/* Whether the connection with this id holds LOCK TABLES, and has that party's account. */
bool ls_description_locks_tables_as(unsigned long id, const char *account);

/* Whether this is the SQL thread or a worker of an asynchronous replica. */
bool ls_description_is_of_replica(void);
/* Whether it is such a worker. */
bool ls_description_is_of_worker(void);

/* Gets the connection's command as the process list shows it, where "Killed" can stand for any; ""
 * if that cannot be read. It takes a query. */
constexpr size_t LS_DESCRIPTION_COMMAND_SIZE = 32;
void ls_description_command(char out[LS_DESCRIPTION_COMMAND_SIZE]);

/* ---- what the guard asks ---- */

/* What client/guard.c asks about the connection of this thread, with public functions only. */

/* Whether its writes should be replicated as rows. That excludes TOI statements, appliers,
 * wsrep_on=OFF and the provider's own sessions. user: the name that the server gives it. */
bool ls_guarded_session_is_client(const char *user);
/* Whether it is a client's, with or without wsrep_on. */
bool ls_guarded_session_has_client(void);
/* Whether it applies or replays a write-set, or executes a TOI statement. */
bool ls_guarded_session_is_ordered(void);
/* Gets the id of its wsrep transaction. False: it has none. */
bool ls_guarded_session_transaction(uint64_t *id);
/* Whether InnoDB may take other rows back than the row events, if its statement fails now.
 * has_savepoint: a trigger or function of that statement has set one. */
bool ls_guarded_session_may_lose_rows(bool has_savepoint);
/* False if the hooks notice CREATE OR REPLACE TABLE on this node. */
bool ls_guarded_session_follows_replacements(void);

/* Gives its statement error 1180 with this text, unless that is NULL, and kills the query. The
 * server ignores an error while it locks tables, but not a KILL. */
void ls_guarded_session_stop(const char *reason);

#endif
