/* A statement opens its tables before it evaluates anything. */
#include "plugin/provider/mariadb/hooks/own_time.h"

#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/session/session.h"

#include <stdint.h>

#define ASSIGNMENT_WORDS_MAX 32

/* The statement that this thread has last given a time, and that time. */
static thread_local struct {
    const void *statement;
    int64_t seconds;
    uint32_t microseconds;
} given;

/* DDL has sent its time to the other nodes by now. A trigger keeps that of its statement, and the
 * server sets the time of a procedure's statements itself. */
static bool is_later_statement(void *connection)
{
    const struct ls_symbols *s = &ls_symbols;

    if (!ls_server_executes_query() || !ls_client_socket_has_answered() || s->replicates == NULL ||
        s->is_local == NULL || !s->replicates(connection) || !s->is_local(connection)) {
        return false;
    }
    const struct ls_parsed *p = ls_parsed_find(connection);
    return p != NULL && ls_parsed_is_outermost(p, connection);
}

static bool has_its_time(void)
{
    uint32_t microseconds = 0;

    return !ls_session_microseconds(&microseconds) ||
           (given.statement == ls_session_statement() && given.seconds == ls_session_seconds() &&
            given.microseconds == microseconds);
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

void ls_own_time_note_open(void)
{
    void *connection = ls_server_connection();

    if (connection == NULL || ls_symbols.set_time == NULL || ls_symbols.follows_clock == NULL ||
        !is_later_statement(connection) || !ls_symbols.follows_clock(NULL, connection) ||
        has_its_time()) {
        return;
    }
    take_present_time(connection);
    given.statement = ls_session_statement();
    given.seconds = ls_session_seconds();
    (void)ls_session_microseconds(&given.microseconds);
}
