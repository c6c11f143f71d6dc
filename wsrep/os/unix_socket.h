/* Unix sockets: for one answer to each connection, or for a stream in both directions. */
#ifndef LS_OS_UNIX_SOCKET_H
#define LS_OS_UNIX_SOCKET_H

#include "wsrep/base/error.h"

#include <stddef.h>
#include <stdint.h>

/* A descriptor for ls_listen_accept(), at a socket that only this user, its group and root may use.
 * Replaces a socket that an ended process left. LS_E_EXISTS: a process listens there, or the path
 * is another kind of file. */
enum ls_rc ls_unix_listen(const char *path, int *fd, struct ls_error *err);

/* Sends the answer, as far as the peer takes it within the time, and closes the connection. */
void ls_unix_answer(int connection, const char *text, size_t size, int64_t timeout_us);

/* Connects and reads to the end. *text has a NUL behind it, and is for free(). LS_E_NOTFOUND: no
 * process listens there. */
enum ls_rc ls_unix_fetch(const char *path, size_t cap, int64_t timeout_us, char **text,
                         struct ls_error *err);

/* The same after sending the request, which must fit the socket's buffer. */
enum ls_rc ls_unix_ask(const char *path, const char *request, size_t cap, int64_t timeout_us,
                       char **text, struct ls_error *err);
/* Reads a request up to its newline, which becomes a NUL. False: it is too long or too late, or the
 * peer is neither root nor this user. */
bool ls_unix_take_request(int connection, char *out, size_t size, int64_t timeout_us);

/* A connection for ls_listen_close(). */
enum ls_rc ls_unix_connect(const char *path, int *connection, struct ls_error *err);
/* Two such connections, to each other. */
enum ls_rc ls_unix_pair(int *one, int *other, struct ls_error *err);
/* These two move as many bytes as are ready, and wait only while that is none; *count is 0 if the
 * time has passed. False: the connection has ended. */
bool ls_unix_send(int connection, const void *bytes, size_t size, int64_t timeout_us,
                  size_t *count);
bool ls_unix_receive(int connection, void *bytes, size_t size, int64_t timeout_us, size_t *count);

#endif
