/* The server's own ways to close a connection, KILL and COMMIT RELEASE, withhold the answer while
 * wsrep is on. */
#include "plugin/provider/mariadb/server/session/client_socket.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "plugin/server/constants.h"
#include "wsrep/os/address.h"
#include "wsrep/os/foreign.h"
#include "wsrep/os/hang_up.h"
#include "wsrep/os/listen.h"

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

static _Atomic size_t net_at; /* in any connection; 0: not found yet */

/* Copies the connection's NET, which points to the connection and to a field of it. */
static bool find_net(const char *connection, struct ls_server_net *out)
{
    const size_t size = ls_server_connection_size(connection);

    for (size_t at = atomic_load(&net_at); at + sizeof(*out) <= size; at += sizeof(void *)) {
        memcpy(out, connection + at, sizeof(*out));
        if (out->connection == connection &&
            (uintptr_t)out->server_status - (uintptr_t)connection < size) {
            int fd = -1;

            atomic_store(&net_at, at);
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

bool ls_client_socket_exists(void)
{
    const char *connection = ls_server_connection();
    struct ls_server_net net;

    return connection != NULL && find_net(connection, &net);
}

static thread_local bool is_ignored;

void ls_client_socket_ignore(bool on)
{
    is_ignored = on;
}

bool ls_client_socket_is_closed(void)
{
    const char *connection = ls_server_connection();
    struct ls_server_net net;

    return !is_ignored && connection != NULL && find_net(connection, &net) &&
           ls_hang_up_is_by_peer(net.fd);
}

bool ls_client_stops_waiting(void)
{
    return ls_server_is_killed() || ls_client_socket_is_closed();
}

bool ls_client_socket_peer(const void *connection, char *out, size_t size)
{
    struct ls_server_net net;

    if (!find_net(connection, &net)) {
        return false;
    }
    ls_listen_peer(net.fd, out, size);
    return ls_address_is_numeric(out);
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

/* ---- the address ---- */

/* The server describes a connection for InnoDB's monitor, which is safe from another thread.
 * thd_client_ip() is not: it reads the definer's context while a stored program runs. */

static bool is_ip(const char *word, size_t length)
{
    return length < LS_CLIENT_IP_SIZE &&
           (memchr(word, ':', length) != NULL ||
            (strspn(word, "0123456789.") == length && memchr(word, '.', length) != NULL));
}

/* After the query's id come the host name and the address, where it has them, and then the user. */
bool ls_client_address(void *connection, char out[LS_CLIENT_IP_SIZE])
{
    static const char marker[] = ", query id ";
    char text[1024] = "";

    out[0] = '\0';
    const char *at = ls_symbols.describe != NULL
                         ? strstr(ls_symbols.describe(connection, text, sizeof(text), 1), marker)
                         : NULL;
    if (at == NULL) {
        return false;
    }
    at += strlen(marker);
    for (int word = 0; word < 3; word++) {
        size_t length = strcspn(at, " \n");

        if (is_ip(at, length)) {
            snprintf(out, LS_CLIENT_IP_SIZE, "%.*s", (int)length, at);
            break;
        }
        at += length + (at[length] == ' ');
    }
    return true;
}
