/* See sequence_statements.h. */
#include "plugin/provider/mariadb/hooks/sequence_statements.h"

#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/abi/table_use.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/session/client_errors.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"

#include "plugin/server/constants.h"
#include "plugin/sql/head.h"
#include "wsrep/os/foreign.h"

#include <stdatomic.h>
#include <string.h>

/* ---- CREATE SEQUENCE and ALTER SEQUENCE ---- */

/* Takes the place of execute() in the virtual tables of both statements. It first runs the server's
 * own, which checks privileges and engine, and changes nothing before that refusal. Then it begins
 * the TOI as the server would have, and runs the statement again. The server checks no ALTER
 * SEQUENCE inside a TOI, and no CREATE TABLE, which shares its code with CREATE SEQUENCE. */

#define REFUSAL "CACHE without INCREMENT BY 0"
constexpr size_t NAME_SIZE = 256;

static ls_server_execute *usual_create, *usual_alter;

static bool read_name(void *const words[2], char out[NAME_SIZE])
{
    const size_t len = (size_t)words[1];

    return len > 0 && len < NAME_SIZE && ls_foreign_peek(words[0], out, len + 1) == len + 1 &&
           strnlen(out, len + 1) == len;
}

/* A TABLE_LIST has a few links, and then its schema and its name. Sets "schema NUL name NUL", and
 * returns the name. NULL: the layout is unknown. */
static const char *find_names(const struct ls_parsed *p, char key[2 * NAME_SIZE])
{
    for (size_t i = 0; i < LS_LIST_NAMES_WITHIN; i++) {
        if (read_name(p->table + i, key) && read_name(p->table + i + 2, key + strlen(key) + 1)) {
            return key + strlen(key) + 1;
        }
    }
    return NULL;
}

/* Runs the statement, and returns true if the server has refused it for its cache. */
static bool is_refused(ls_server_execute *usual, void *statement, void *thd, bool *failed)
{
    struct ls_expected_error e;

    ls_expected_error_begin(&e, LS_ER_NOT_SUPPORTED_YET, REFUSAL);
    *failed = usual(statement, thd);
    return ls_expected_error_end(&e);
}

/* The server begins no TOI for a temporary sequence, nor on an applier, which is in one. */
static bool run_again(ls_server_execute *usual, void *statement, void *thd, struct ls_parsed *p)
{
    const int command = p->command;
    char key[2 * NAME_SIZE];
    const char *name = find_names(p, key);

    if (name == NULL) {
        return usual(statement, thd);
    }
    if (ls_symbols.enter_order(thd, key, name, p->table, NULL, NULL, NULL) != 0) {
        return true;
    }
    p->command = usual == usual_create ? LS_SQLCOM_CREATE_TABLE : command;
    const bool failed = usual(statement, thd);
    p->command = command;
    return failed;
}

/* An applier executes what its origin has accepted, whatever the switch is now. */
static bool execute(ls_server_execute *usual, void *statement, void *thd)
{
    struct ls_parsed *p =
        ls_transparent_is_on() || !ls_symbols.is_local(thd) ? ls_parsed_find(thd) : NULL;
    bool failed = false;

    if (p == NULL || p->table == NULL) { /* the layout is unknown, and the refusal stays */
        return usual(statement, thd);
    }
    return is_refused(usual, statement, thd, &failed) ? run_again(usual, statement, thd, p)
                                                      : failed;
}

static bool create_sequence(void *statement, void *thd)
{
    ls_slot_note(LS_SLOT_CREATE_SEQUENCE);
    return execute(usual_create, statement, thd);
}

static bool alter_sequence(void *statement, void *thd)
{
    ls_slot_note(LS_SLOT_ALTER_SEQUENCE);
    return execute(usual_alter, statement, thd);
}

bool ls_hook_sequence_ddl(void)
{
    const struct ls_symbols *s = &ls_symbols;
    void *create = ls_slot_find_exported(s->create_sequence_table, s->execute_create);
    void *alter = ls_slot_find_exported(s->alter_sequence_table, s->execute_alter_sequence);

    if (create == NULL || alter == NULL) {
        return false;
    }
    usual_create = *(ls_server_execute **)create;
    usual_alter = *(ls_server_execute **)alter;
    return ls_slot_replace(create, (ls_slot_function *)create_sequence) &&
           ls_slot_replace(alter, (ls_slot_function *)alter_sequence);
}

/* ---- LOCK TABLES ---- */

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
