/* See first_attempt.h. */
#include "plugin/provider/mariadb/server/session/first_attempt.h"

#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"

static thread_local struct {
    void *connection;
    uint64_t trx_id;
    struct ls_first_attempt attempt;
} noted;

static bool is_noted(void *connection)
{
    return noted.connection == connection && noted.trx_id == ls_symbols.transaction_id(connection);
}

/* A stream stores its fragments on this thread, through a connection that is not local. */
void ls_first_attempt_note(void)
{
    void *connection = ls_server_connection();
    const uint64_t *last_insert_id = ls_connection_last_insert_id(connection);

    if (last_insert_id == NULL || is_noted(connection) || !ls_symbols.is_local(connection)) {
        return;
    }
    noted.connection = connection;
    noted.trx_id = ls_symbols.transaction_id(connection);
    noted.attempt.last_insert_id = *last_insert_id;
    noted.attempt.is_self_contained = !ls_server_is_in_transaction() &&
                                      ls_statement_session_insert_id() == 0 &&
                                      ls_session_has_usual_isolation();
}

const struct ls_first_attempt *ls_first_attempt(void)
{
    return noted.connection != NULL && is_noted(ls_server_connection()) ? &noted.attempt : NULL;
}
