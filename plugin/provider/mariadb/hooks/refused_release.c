/* See refused_release.h. */
#include "plugin/provider/mariadb/hooks/refused_release.h"

#include "plugin/provider/mariadb/hooks/named_locks.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/client_request.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/server/constants.h"
#include "plugin/sql/lock_releases.h"

#include "wsrep/base/logger.h"

#include <string.h>

/* Returns false if only the server could tell the lock's name. */
static bool carry_out(const struct ls_lock_release *call, const struct ls_client_request *request,
                      bool is_only_call)
{
    switch (call->kind) {
    case LS_RELEASE_NAMED:
        ls_named_locks_release(call->name, strlen(call->name));
        return true;
    case LS_RELEASE_ALL:
        ls_named_locks_release_all();
        return true;
    case LS_RELEASE_PARAMETER:
        if (is_only_call && request->parameter != NULL) {
            ls_named_locks_release(request->parameter, request->parameter_len);
            return true;
        }
        break;
    case LS_RELEASE_COMPUTED:
        break;
    }
    return false;
}

/* The end of the connection releases all its locks, and tells the client so. */
static void close_connection(void)
{
    if (ls_client_socket_close_any_after_answer()) {
        ls_info("Closing connection %lu to release its locks of GET_LOCK(): its RELEASE_LOCK() got "
                "error 1213 for an aborted transaction, and could not be run. Have the client send "
                "ROLLBACK before it releases a lock",
                (unsigned long)ls_server_connection_id());
    }
}

void ls_refused_release_note_error(unsigned code)
{
    struct ls_client_request request;
    struct ls_lock_release calls[LS_LOCK_RELEASES_MAX];

    if (code != LS_ER_LOCK_DEADLOCK) {
        return;
    }
    const int *pending = ls_connection_pending_error(ls_server_connection());
    if (pending == NULL || *pending != LS_PENDING_DEADLOCK || !ls_named_locks_are_held() ||
        !ls_client_request_read(&request) ||
        (request.has_begun && ls_named_locks_statement_may_have_released())) {
        return;
    }
    if (request.kind == LS_CLIENT_RESET) {
        ls_named_locks_release_all();
        return;
    }
    const size_t count = ls_lock_releases_read(&request.text, calls);
    bool is_done = true;

    for (size_t i = 0; i < count; i++) {
        is_done &= request.kind != LS_CLIENT_PREPARE && carry_out(&calls[i], &request, count == 1);
    }
    if (!is_done) {
        close_connection();
    }
}
