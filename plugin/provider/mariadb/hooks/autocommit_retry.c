/* A repetition is forbidden as the server does it for CREATE TABLE ... SELECT: the statement's
 * retries are used up. */
#include "plugin/provider/mariadb/hooks/autocommit_retry.h"

#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/hooks/handler.h"
#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/hooks/read_session.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/traceless_write.h"
#include "plugin/provider/mariadb/server/session/first_attempt.h"
#include "plugin/provider/mariadb/server/session/session.h"

#include <limits.h>
#include <stddef.h>

/* Whether the first attempt has used up no setting of its session (first_attempt.h). A failed
 * statement without such a record has not come as far as InnoDB. */
static bool has_kept_its_settings(void)
{
    const struct ls_first_attempt *attempt = ls_first_attempt();

    return ls_failed_statement_sees_rollbacks() && ls_handler_is_hooked() &&
           (attempt != NULL ? attempt->is_self_contained : ls_session_error() != 0);
}

/* The server would repeat the client's own statement, not the one that EXECUTE or CALL runs. */
static bool has_left_no_trace(void *connection)
{
    const struct ls_parsed *p = ls_parsed_find(connection);

    return p != NULL && ls_parsed_is_outermost(p, connection) &&
           (ls_read_session_takes_locks() ||
            (has_kept_its_settings() && ls_session_write_is_traceless()));
}

void ls_autocommit_retry_decide(void)
{
    void *connection = ls_server_connection();
    const int *error = ls_connection_pending_error(connection);
    unsigned long *retries = ls_connection_retries(connection);
    uint64_t *last_insert_id = ls_connection_last_insert_id(connection);

    if (error == NULL || *error != LS_PENDING_DEADLOCK || retries == NULL ||
        !ls_server_executes_query()) {
        return;
    }
    if (last_insert_id == NULL || !has_left_no_trace(connection)) {
        *retries = ULONG_MAX;
    } else if (ls_first_attempt() != NULL) {
        *last_insert_id = ls_first_attempt()->last_insert_id;
    }
}
