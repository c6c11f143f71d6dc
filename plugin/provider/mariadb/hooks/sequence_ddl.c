/* Takes the place of execute() in the virtual tables of both statements. It first runs the server's
 * own, which checks privileges and engine, and changes nothing before that refusal. Then it begins
 * the TOI as the server would have, and runs the statement again. The server checks no ALTER
 * SEQUENCE inside a TOI, and no CREATE TABLE, which shares its code with CREATE SEQUENCE. */
#include "plugin/provider/mariadb/hooks/sequence_ddl.h"

#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/expected_error.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/server/constants.h"

#include "wsrep/os/foreign.h"

#include <string.h>

#define REFUSAL "CACHE without INCREMENT BY 0"
#define NAME_SIZE 256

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
