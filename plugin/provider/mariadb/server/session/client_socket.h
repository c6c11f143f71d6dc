/* The socket and the address of a client, which is this thread's unless another is named. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_SOCKET_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_SOCKET_H

#include <stddef.h>

/* Makes the server close the connection as soon as it has answered the present statement, which
 * must not be a stored program's. False: the client has sent further statements, or the socket was
 * not found. */
bool ls_client_socket_close_after_answer(void);
/* Makes the server close the connection after its answer, on any kind of socket. Further statements
 * that the client has sent may still run. */
bool ls_client_socket_close_any_after_answer(void);

/* Whether this thread serves a client, as against an SST, an event or the provider itself. */
bool ls_client_socket_exists(void);
/* Whether that client has disconnected. It costs a system call. */
bool ls_client_socket_is_closed(void);
/* Makes that function say no, around work for which the client does not wait. */
void ls_client_socket_ignore(bool on);
/* Whether a wait of this thread must end: its statement is killed, or its client has disconnected.
 * Work that has begun goes on after a disconnect, as on a single server. */
bool ls_client_stops_waiting(void);

/* Writes the numeric address of the other end of any client's connection, which must not end
 * meanwhile. Under the PROXY protocol that is the proxy, while the server knows only the client.
 * False: it is no TCP socket, or was not found. */
bool ls_client_socket_peer(const void *connection, char *out, size_t size);

/* Returns the place of the last packet that the server has read, and the bytes from there to the
 * end of its buffer. NULL: the socket was not found. */
const void *ls_client_socket_packet(size_t *size);

/* ---- the address ---- */

/* Reads the address from which a client has connected. */

#define LS_CLIENT_IP_SIZE 48

/* Writes the IP address of any thread's connection, which must not end meanwhile; "" if it has not
 * used TCP. False: this server does not tell. */
bool ls_client_address(void *connection, char out[LS_CLIENT_IP_SIZE]);

#endif
