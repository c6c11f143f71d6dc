/* See sequence_locks.h. */
#include "plugin/provider/mariadb/hooks/sequence_locks.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/sql/head.h"

#include <stdatomic.h>

static atomic_uint seen_ends;
static _Thread_local char *turned_off;

void ls_sequence_locks_see(enum ls_sequence_lock_end end)
{
    atomic_fetch_or(&seen_ends, (unsigned)end);
}

/* KILL holds this lock from its check of wsrep_on until it has marked the connection. */
static void set(char *replicates, char is_on)
{
    ls_symbols.lock_kill(ls_server_connection());
    *replicates = is_on;
    ls_symbols.unlock_kill(ls_server_connection());
}

/* A sequence has a handler of its own around InnoDB's. */
static bool is_wrapped(const void *handler)
{
    const void *outer = ls_open_table_handler(handler);

    return outer != NULL && outer != handler;
}

static bool only_reads(void)
{
    const struct ls_sql_text text = ls_statement_session_text();
    struct ls_lexer s = ls_statement_parse(&text).at_verb;

    return ls_lexer_is(&s, "LOCK") && !ls_lexer_seek(&s, "WRITE");
}

void ls_sequence_locks_open(const void *handler)
{
    if (!ls_server_holds_table_locks() || !ls_session_locks_tables() ||
        atomic_load(&seen_ends) != (LS_SEQUENCE_LOCK_TAKEN | LS_SEQUENCE_LOCK_FAILED) ||
        !ls_symbols_cover(LS_FOR_ALTER) || !ls_statement_session_is_known()) {
        return;
    }
    char *replicates = ls_session_replicates();

    if (replicates != NULL && *replicates != 0 && only_reads() && is_wrapped(handler)) {
        turned_off = replicates;
        set(replicates, 0);
    }
}

void ls_sequence_locks_end(void)
{
    if (turned_off != NULL) {
        set(turned_off, 1);
        turned_off = NULL;
    }
}
