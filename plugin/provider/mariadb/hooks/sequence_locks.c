/* See sequence_locks.h. */
#include "plugin/provider/mariadb/hooks/sequence_locks.h"

#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/abi/table_use.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/sql/head.h"

#include <stdatomic.h>
#include <string.h>

static atomic_uint seen_ends;
static thread_local char *turned_off;

void ls_sequence_locks_see(enum ls_sequence_lock_end end)
{
    atomic_fetch_or(&seen_ends, (unsigned)end);
}

/* KILL holds this lock from its check of wsrep_on until it has marked the connection. */
static void turn_off(char *replicates)
{
    ls_symbols.lock_kill(ls_server_connection());
    *replicates = 0;
    turned_off = replicates;
    ls_symbols.unlock_kill(ls_server_connection());
}

/* A sequence has a handler of its own around InnoDB's. */
static bool is_wrapped(const void *handler)
{
    const void *outer = ls_open_table_handler(handler);

    return outer != NULL && outer != handler;
}

static bool has(struct ls_lexer s, const char *pattern)
{
    return ls_lexer_seek(&s, pattern);
}

static bool is_equal(struct ls_server_text text, struct ls_piece name)
{
    return text.length == name.len && memcmp(text.str, name.data, name.len) == 0;
}

/* Whether the statement names this table first, and not a view of it. */
static bool is_first(const struct ls_parsed *p, const void *handler)
{
    const struct ls_table_use_names *first =
        p->table != NULL ? ls_table_use_names((const void *)p->table) : NULL;
    struct ls_piece name[2];

    return first != NULL && ls_open_table_name(handler, name) == LS_OPEN_TABLE_PERMANENT &&
           is_equal(first->db, name[0]) && is_equal(first->name, name[1]);
}

/* The server has just added the tables of triggers and foreign keys, and adds none twice. */
static void add_sequences(struct ls_parsed *p)
{
    bool has_routines = false;

    if (ls_symbols.mark_inserting != NULL && ls_symbols.add_used_tables != NULL) {
        ls_symbols.mark_inserting(p);
        (void)ls_symbols.add_used_tables(NULL, ls_server_connection(), &p->command, p->table,
                                         &has_routines);
    }
}

/* Returns whether a sequence with this handler may be locked. */
static bool prepare_lock(const void *handler)
{
    const struct ls_sql_text text = ls_statement_session_text();
    const struct ls_lexer s = ls_statement_parse(&text).at_verb;
    struct ls_parsed *p = ls_parsed_find(ls_server_connection());

    if (!ls_lexer_is(&s, "LOCK") || p == NULL) {
        return false;
    }
    if (!has(s, "WRITE")) {
        return true;
    }
    if (has(s, ",") || !ls_parsed_is_outermost(p, ls_server_connection())) {
        return false;
    }
    if (!is_first(p, handler)) {
        return true;
    }
    add_sequences(p);
    return false;
}

void ls_sequence_locks_open(const void *handler)
{
    if (!ls_server_holds_table_locks() || !ls_session_locks_tables() ||
        atomic_load(&seen_ends) != (LS_SEQUENCE_LOCK_TAKEN | LS_SEQUENCE_LOCK_FAILED) ||
        !ls_statement_session_is_known()) {
        return;
    }
    char *replicates = ls_session_replicates();

    if (replicates != NULL && *replicates != 0 && prepare_lock(handler) && is_wrapped(handler)) {
        turn_off(replicates);
    }
}

/* It takes no lock: the server holds that of KILL while it raises a kill's error. */
void ls_sequence_locks_end(void)
{
    if (turned_off != NULL) {
        *turned_off = 1;
        turned_off = NULL;
    }
}
