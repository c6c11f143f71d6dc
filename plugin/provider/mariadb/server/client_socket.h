/* The socket of this thread's client. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CLIENT_SOCKET_H
#define LS_PROVIDER_MARIADB_SERVER_CLIENT_SOCKET_H

#include <stdbool.h>

/* Makes the server close the connection as soon as it has answered the present statement, which
 * must not be a stored program's. False: the client has sent further statements, or the socket was
 * not found. */
bool ls_client_socket_close_after_answer(void);

#endif
