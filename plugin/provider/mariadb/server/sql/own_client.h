/* A client inside the provider. The server takes it for any other client of its socket, so it
 * replicates its statements, aborts them for an applier and repeats them as it does for those. It
 * needs no listening socket, and has all privileges. One thread at a time may have one. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SQL_OWN_CLIENT_H
#define LS_PROVIDER_MARIADB_SERVER_SQL_OWN_CLIENT_H

#include "wsrep/base/error.h"

#include <stddef.h>
#include <stdint.h>

struct ls_own_client {
    int socket;
    bool in_transaction; /* after the last statement that has succeeded */
    char message[512];   /* of the last error */
    uint8_t packet[512]; /* the beginning of the last one that was read */
    size_t size;
    uint8_t sequence;
};

/* Logs in, once the server has read its grant tables. The session has the server's global settings.
 */
enum ls_rc ls_own_client_open(struct ls_own_client *c, struct ls_error *err);
/* Executes one statement, and discards its results. Returns the error's number; 0: none. */
unsigned ls_own_client_execute(struct ls_own_client *c, const char *text, size_t len);
/* Returns when the server has ended the session. */
void ls_own_client_close(struct ls_own_client *c);

#endif
