/* Keeps connections that the server has not joined to replication from writing. It joins one only
 * after init_connect, and not at all while the global wsrep_on is off. Nothing can join it later.
 * While that variable is off, every write is local on purpose, and nothing is done here. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_OUTSIDERS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_OUTSIDERS_H

/* Whether this thread's connection is such a one. False during a TOI statement, which the server
 * does replicate from init_connect. It is cheap enough for each row. */
bool ls_outsiders_include_me(void);
/* Returns true, and sets the client's error, if such a connection is about to change a row of a
 * permanent table through this handler. The hook must then fail as for write_faults.h. */
bool ls_outsiders_refuse_row(const void *handler);
/* For a node without patches: returns the error for such a connection that locks a table of this
 * database for writing, or NULL. user: the name that the server gives it. */
const char *ls_outsiders_refusal_of_lock(const char *user, const char *db);

/* Starts a thread that closes such connections when they are idle, so that their clients connect
 * again. It does nothing without patches. */
void ls_outsiders_start(void);
void ls_outsiders_stop(void);

#endif
