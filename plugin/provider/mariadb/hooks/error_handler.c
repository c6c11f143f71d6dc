/* Wraps the function in the server's error_handler_hook. */
#include "plugin/provider/mariadb/hooks/error_handler.h"

#include "plugin/provider/mariadb/hooks/named_locks.h"
#include "plugin/provider/mariadb/hooks/sequence_statements.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/checks/replace_table.h"
#include "plugin/provider/mariadb/server/locks/innodb_purge.h"
#include "plugin/provider/mariadb/server/locks/lock_holders.h"
#include "plugin/provider/mariadb/server/session/client_errors.h"
#include "plugin/provider/mariadb/server/session/connections.h"
#include "plugin/provider/mariadb/server/session/isolation.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/server/constants.h"

static ls_server_error_handler *usual_handler;

/* The error of this thread's last causal wait; 0: it has none of its own. */
static thread_local unsigned wait_error;

static const char *text_of_wait(void)
{
    return wait_error == LS_ER_QUERY_INTERRUPTED ? "Query execution was interrupted"
           : wait_error == LS_ER_STATEMENT_TIMEOUT
               ? "Query execution was interrupted (max_statement_time exceeded)"
               : "WSREP has not yet prepared node for application use";
}

void ls_error_handler_fail_wait(unsigned code)
{
    if (code == LS_ER_QUERY_INTERRUPTED && ls_symbols.kill_error != NULL &&
        ls_symbols.kill_error(ls_server_connection()) == LS_ER_STATEMENT_TIMEOUT) {
        code = LS_ER_STATEMENT_TIMEOUT;
    }
    wait_error = code;
    if (code != 0 && ls_symbols.report_error != NULL) {
        ls_symbols.report_error(code, "%s", 0, text_of_wait());
    }
}

/* After a failed causal wait the server replaces the error by 1205, and once more when the query
 * ends. Its pending error shows that a 1205 is of that kind. */
static void restore_wait_error(unsigned *code, const char **text)
{
    const int *pending = *code == LS_ER_LOCK_WAIT_TIMEOUT && wait_error != 0
                             ? ls_connection_pending_error(ls_server_connection())
                             : NULL;

    if (pending != NULL && *pending != 0 && *pending != LS_PENDING_DEADLOCK) {
        *code = wait_error;
        *text = text_of_wait();
    }
}

/* The server repeats FLUSH TABLES WITH READ LOCK after a deadlock, without end and whatever KILL
 * says. If replication needs a lock of the session, only another error ends that. */
static void end_hopeless_flush(unsigned *code, const char **text)
{
    if (*code == LS_ER_LOCK_DEADLOCK && ls_session_may_block_commits() &&
        !ls_lock_holder_has_priority(ls_server_connection()) &&
        ls_lock_holder_blocks_replication()) {
        *code = LS_ER_ERROR_DURING_COMMIT;
        *text = "Deadlock: the statement waits for replication, which needs a table that this "
                "session has locked. Run BACKUP UNLOCK first";
    }
}

static void handle_error(unsigned code, const char *text, unsigned long flags)
{
    ls_slot_note(LS_SLOT_ERROR);
    ls_sequence_locks_end();
    if (!ls_apply_failure_is_of_copy(code, text) && !ls_innodb_purge_handle_error(code)) {
        ls_isolation_reword_error(&code, &text);
        restore_wait_error(&code, &text);
        end_hopeless_flush(&code, &text);
        const bool is_first = ls_session_error() == 0;
        if (is_first) {
            ls_refused_release_note_error(code);
        }
        usual_handler(code, ls_server_error_text(code, ls_size_error_reword(text)), flags);
        if (ls_session_error() != 0) { /* else a handler has taken it */
            ls_apply_failure_note(code, text, is_first);
        }
        ls_replace_note_error();
        ls_connections_note_error(code, text);
    }
}

bool ls_hook_error_handler(void)
{
    if (*ls_symbols.error_handler != handle_error) {
        usual_handler = *ls_symbols.error_handler;
        *ls_symbols.error_handler = handle_error;
    }
    ls_sequence_locks_see(LS_SEQUENCE_LOCK_FAILED);
    return true;
}
