/* In place of failed rows the server orders an empty transaction, which it has not prepared. After
 * a failed fragment it commits the removal of the earlier ones, so there only the error shows. */
#include "plugin/provider/mariadb/server/apply_failure.h"

#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/session.h"
#include "plugin/provider/mariadb/server/symbols.h"

#include <string.h>

#define ER_KEY_NOT_FOUND 1032       /* wsrep_ignore_apply_errors may let the server go on */
#define HA_ERR_CRASHED_ON_USAGE 145 /* the server then checks the table, and opens it again */

static _Thread_local bool raised;

void ls_apply_failure_reset(void)
{
    raised = false;
}

void ls_apply_failure_note(unsigned code)
{
    raised = raised || (code != ER_KEY_NOT_FOUND && code != HA_ERR_CRASHED_ON_USAGE &&
                        ls_session_error() != 0);
}

bool ls_apply_failure_is_seen(bool fragment)
{
    void *connection = ls_symbols.transaction_state != NULL ? ls_server_connection() : NULL;

    if (fragment) {
        return raised;
    }
    return connection != NULL && strcmp(ls_symbols.transaction_state(connection), "executing") == 0;
}
