/* Takes the place of get_thread_statement_locker in the table of the performance schema, which the
 * server calls also while that is off. It is the only call through a slot between the slow log of
 * one statement, which needs the old time, and the parser of the next. */
#include "plugin/provider/mariadb/hooks/own_time.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include <stdint.h>

#define ASSIGNMENT_WORDS_MAX 32

/* The function has four parameters. No function beside it has more than six. */
static void *(*usual)(uintptr_t state, uintptr_t b, uintptr_t c, uintptr_t d, uintptr_t e,
                      uintptr_t f);

/* The first statement is announced before the connection has its command. A stored program keeps
 * the state of its statements on the stack, and the server sets their time where that is due. */
static bool is_later_statement(void *connection, uintptr_t state)
{
    return ls_server_executes_query() &&
           state - (uintptr_t)connection < ls_server_connection_size(connection) &&
           ls_symbols.replicates(connection) && ls_symbols.is_local(connection);
}

/* Does what SET timestamp = 0 does. Wherever the server looks in the assignment, it finds a value
 * that is not DEFAULT, and as a double is less than a microsecond. */
static void take_present_time(void *connection)
{
    uintptr_t assignment[ASSIGNMENT_WORDS_MAX];

    for (size_t i = 0; i < ASSIGNMENT_WORDS_MAX; i++) {
        assignment[i] = 1;
    }
    (void)ls_symbols.set_time(NULL, connection, assignment);
}

static void *announce(uintptr_t state, uintptr_t b, uintptr_t c, uintptr_t d, uintptr_t e,
                      uintptr_t f)
{
    ls_slot_note(LS_SLOT_ANNOUNCE);
    void *connection = ls_server_connection();

    if (is_later_statement(connection, state) && ls_symbols.follows_clock(NULL, connection)) {
        take_present_time(connection);
    }
    return usual(state, b, c, d, e, f);
}

bool ls_hook_own_time(void)
{
    if (ls_series() == NULL || ls_symbols.instruments == NULL) {
        return false;
    }
    void **slot = *ls_symbols.instruments + ls_series()->announce_slot;

    usual = (typeof(usual))*(ls_slot_function **)slot;
    return ls_slot_replace((void *)slot, (ls_slot_function *)announce);
}
