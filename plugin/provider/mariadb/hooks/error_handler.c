/* Wraps the function in the server's error_handler_hook. */
#include "plugin/provider/mariadb/hooks/error_handler.h"

#include "plugin/provider/mariadb/hooks/named_locks.h"
#include "plugin/provider/mariadb/hooks/sequence_statements.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/checks/replace_table.h"
#include "plugin/provider/mariadb/server/locks/innodb_purge.h"
#include "plugin/provider/mariadb/server/session/client_errors.h"
#include "plugin/provider/mariadb/server/session/connections.h"
#include "plugin/provider/mariadb/server/session/isolation.h"
#include "plugin/provider/mariadb/server/session/session.h"

static ls_server_error_handler *usual_handler;

static void handle_error(unsigned code, const char *text, unsigned long flags)
{
    ls_slot_note(LS_SLOT_ERROR);
    ls_sequence_locks_end();
    if (!ls_apply_failure_is_of_copy(code, text) && !ls_innodb_purge_handle_error(code)) {
        ls_isolation_reword_error(&code, &text);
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
