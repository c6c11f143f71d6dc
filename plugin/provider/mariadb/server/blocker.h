/* Finds the connection that keeps this server's clients from writing. */
#ifndef LS_PROVIDER_MARIADB_SERVER_BLOCKER_H
#define LS_PROVIDER_MARIADB_SERVER_BLOCKER_H

/* These may be called on any thread while appliers run. They return a CONNECTION_ID(), or 0: there
 * is none, or the server's locks cannot be read. Replication's own connections are never named: in
 * their place comes the client that they wait for. */

/* The client for which another client waits that is about to write or commit. */
unsigned long ls_blocker_of_writers(void);
/* This connection if it is a client's. */
unsigned long ls_blocker_behind(unsigned long id);

#endif
