/* See parsed.h. */
#include "plugin/provider/mariadb/hooks/parsed.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include "wsrep/os/foreign.h"
#include "wsrep/os/protection.h"

#include <stdatomic.h>
#include <string.h>

static _Atomic size_t found_word; /* 0: none yet */

static bool is_read_by_server(void *connection, struct ls_parsed *p)
{
    const int command = p->command;
    const int trial = command == LS_SQLCOM_CREATE_TABLE ? LS_SQLCOM_SELECT : LS_SQLCOM_CREATE_TABLE;

    p->command = trial;
    const bool is = ls_symbols.command_kind(connection) == trial;
    p->command = command;
    return is;
}

struct ls_parsed *ls_parsed_find(void *connection)
{
    if (ls_symbols.query == NULL || ls_symbols.command_kind == NULL) {
        return NULL;
    }
    struct ls_parsed *const *query =
        (struct ls_parsed *const *)(const void *)ls_symbols.query(connection);
    const int command = ls_symbols.command_kind(connection);
    const size_t word = atomic_load(&found_word);

    if (word != 0) {
        return *(query - word);
    }
    for (size_t i = 1; i <= LS_THD_LEX_WITHIN; i++) {
        struct ls_parsed *p = *(query - i), copy;
        const void *function;

        (void)ls_foreign_peek(p, &copy, sizeof(copy));
        (void)ls_foreign_peek(copy.functions, (void *)&function, sizeof(function));
        if (ls_protection_is_code(function) && copy.command == command &&
            is_read_by_server(connection, p)) {
            atomic_store(&found_word, i);
            return p;
        }
    }
    return NULL;
}

/* The connection's own LEX is a field of the connection. */
bool ls_parsed_is_outermost(const struct ls_parsed *p, const void *connection)
{
    return (uintptr_t)p - (uintptr_t)connection < ls_server_connection_size(connection);
}

static unsigned long *place_of(void *connection, const char *name)
{
    return (unsigned long *)ls_symbols.session_slot(ls_symbols.find_variable(name, strlen(name)),
                                                    connection, NULL);
}

/* The server ends the SET STATEMENT and begins it again, as it does for a prepared statement. It
 * has reset two variables for DDL since the first time. */
bool ls_parsed_with_outer_settings(void (*fn)(void *ctx), void *ctx)
{
    const struct ls_symbols *s = &ls_symbols;
    void *connection = ls_server_connection();
    struct ls_parsed *p = connection != NULL ? ls_parsed_find(connection) : NULL;

    if (p == NULL || s->end_settings == NULL || s->begin_settings == NULL ||
        s->find_variable == NULL || s->session_slot == NULL) {
        return false;
    }
    unsigned long *increment = place_of(connection, "auto_increment_increment");
    unsigned long *offset = place_of(connection, "auto_increment_offset");
    const unsigned long in_force[] = {*increment, *offset};

    (void)s->end_settings(p);
    fn(ctx);
    (void)s->begin_settings(connection, p);
    *increment = in_force[0];
    *offset = in_force[1];
    return true;
}
