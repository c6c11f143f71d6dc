/* Reads the status socket (wsrep/base/status_socket.h) of a server on this machine. */
#ifndef LS_SERVICE_STATUS_READER_H
#define LS_SERVICE_STATUS_READER_H

#include "wsrep/base/error.h"
#include "wsrep/base/status_socket.h"

#include <stdint.h>

/* server_socket is the server's own socket. Calls fn for each variable, but only of a complete
 * answer. LS_E_NOTFOUND: no provider serves one there or, with starting_only, its server has
 * finished starting. */
enum ls_rc ls_service_read_status(const char *server_socket, bool starting_only, int64_t timeout_us,
                                  void (*fn)(void *ctx, const char *name, const char *value),
                                  void *ctx, struct ls_error *err);

#endif
