/* The server's own ways to close a connection, KILL and COMMIT RELEASE, withhold the answer while
 * wsrep is on. */
#include "plugin/provider/mariadb/server/session/client_socket.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/server/constants.h"

#include "wsrep/os/foreign.h"
#include "wsrep/os/hang_up.h"

#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* Copies the connection's NET, which points to the connection and to a field of it. */
static bool find_net(const char *connection, struct ls_server_net *out)
{
    const size_t size = ls_server_connection_size(connection);

    for (size_t at = 0; at + sizeof(*out) <= size; at += sizeof(void *)) {
        memcpy(out, connection + at, sizeof(*out));
        if (out->connection == connection &&
            (uintptr_t)out->server_status - (uintptr_t)connection < size) {
            int fd = -1;

            (void)ls_foreign_peek(out->vio, &fd, sizeof(fd));
            return fd > 0 && fd == out->fd;
        }
    }
    return false;
}

bool ls_client_socket_close_after_answer(void)
{
    const char *connection = ls_server_connection();
    struct ls_server_net net;

    return connection != NULL && find_net(connection, &net) &&
           (*net.server_status & LS_SERVER_MORE_RESULTS_EXISTS) == 0 &&
           ls_hang_up_after_answer(net.fd);
}

bool ls_client_socket_close_any_after_answer(void)
{
    const char *connection = ls_server_connection();
    struct ls_server_net net;

    return connection != NULL && find_net(connection, &net) && ls_hang_up_any_after_answer(net.fd);
}

const void *ls_client_socket_packet(size_t *size)
{
    const char *connection = ls_server_connection();
    struct ls_server_net net;
    const bool has = connection != NULL && find_net(connection, &net) && net.packet != NULL &&
                     net.packet < net.buffer_end;

    *size = has ? (size_t)(net.buffer_end - net.packet) : 0;
    return has ? net.packet : NULL;
}
