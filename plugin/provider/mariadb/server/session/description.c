/* The description is "MariaDB thread id N, ..., query id N HOST ADDRESS USER STAGE", and the
 * statement on the next line. */
#include "plugin/provider/mariadb/server/session/description.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "plugin/server/constants.h"
#include "wsrep/base/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t HEAD_SIZE = 768;
constexpr size_t PARTY_STATEMENT_SIZE = 4096;

/* The first columns of SHOW PROCESSLIST. */
enum { PROCESS_ID, PROCESS_USER, PROCESS_HOST, PROCESS_DB, PROCESS_COMMAND };
enum role { ROLE_UNKNOWN, ROLE_OTHER, ROLE_SQL_THREAD, ROLE_WORKER };

static const char *describe(char *buffer, size_t size, size_t statement_size)
{
    void *connection = ls_symbols.describe != NULL ? ls_server_connection() : NULL;

    return connection != NULL
               ? ls_symbols.describe(connection, buffer, (unsigned)size, (unsigned)statement_size)
               : "";
}

struct ls_party ls_description_party(void)
{
    char buffer[HEAD_SIZE + PARTY_STATEMENT_SIZE];
    const char *text = describe(buffer, sizeof(buffer), PARTY_STATEMENT_SIZE);
    struct ls_party party;

    (void)ls_party_parse(text, strlen(text), &party);
    return party;
}

/* The connection is found with the lock that keeps it from ending. */
bool ls_description_locks_tables_as(unsigned long id, const char *account)
{
    const struct ls_symbols *s = &ls_symbols;
    void *connection = s->describe != NULL && s->find_connection != NULL && s->unlock_kill != NULL
                           ? s->find_connection((long long)id, false)
                           : NULL;
    char buffer[HEAD_SIZE];
    struct ls_party party = {};

    if (connection == NULL) {
        return false;
    }
    if (ls_server_has_locked_tables(connection)) {
        const char *text = s->describe(connection, buffer, sizeof(buffer), 1);

        (void)ls_party_parse(text, strlen(text), &party);
    }
    s->unlock_kill(connection);
    return account[0] != '\0' && strcmp(party.account, account) == 0;
}

struct process {
    unsigned long id;
    char *command;
};

static void note_process(void *ctx, const struct ls_own_row *row)
{
    const struct process *p = ctx;

    if (row->count > PROCESS_COMMAND && row->values[PROCESS_ID] != NULL &&
        row->values[PROCESS_COMMAND] != NULL &&
        strtoul(row->values[PROCESS_ID], NULL, 10) == p->id) {
        ls_text_copy(p->command, LS_DESCRIPTION_COMMAND_SIZE, row->values[PROCESS_COMMAND]);
    }
}

void ls_description_command(char out[LS_DESCRIPTION_COMMAND_SIZE])
{
    out[0] = '\0';
    (void)ls_local_sql_ask("SHOW PROCESSLIST", LS_HURRIED, note_process,
                           &(struct process){ls_server_connection_id(), out});
}

static bool begins_with(const char *text, const char *head)
{
    return strncmp(text, head, strlen(head)) == 0;
}

/* A client has "localhost" or an address, and the SQL thread a user of its own. A worker has none
 * of these, like other threads of the server, so only the process list tells. */
static enum role find_role(void *connection)
{
    static const char marker[] = ", query id ";
    char buffer[HEAD_SIZE], address[LS_CLIENT_IP_SIZE], command[LS_DESCRIPTION_COMMAND_SIZE];
    const char *at = strstr(describe(buffer, sizeof(buffer), 1), marker);

    if (at == NULL) {
        return ROLE_OTHER;
    }
    at += strlen(marker);
    at += strspn(at, "0123456789");
    if (begins_with(at, " <replication_slave>")) {
        return ROLE_SQL_THREAD;
    }
    if (begins_with(at, " localhost ") ||
        (ls_client_address(connection, address) && address[0] != '\0')) {
        return ROLE_OTHER;
    }
    ls_description_command(command);
    return strcmp(command, "Slave_worker") == 0 ? ROLE_WORKER
           : strcmp(command, "Killed") == 0     ? ROLE_UNKNOWN
                                                : ROLE_OTHER;
}

static enum role role(void)
{
    static thread_local unsigned long id;
    static thread_local enum role known;
    const unsigned long now = ls_server_connection_id();

    if (now != 0 && (now != id || known == ROLE_UNKNOWN)) {
        id = now;
        known = find_role(ls_server_connection());
    }
    return now != 0 ? known : ROLE_OTHER;
}

bool ls_description_is_of_replica(void)
{
    return role() == ROLE_SQL_THREAD || role() == ROLE_WORKER;
}

bool ls_description_is_of_worker(void)
{
    return role() == ROLE_WORKER;
}

/* ---- what the guard asks ---- */

#define NO_TRANSACTION (~0ULL)

static void *connection(void)
{
    const struct ls_symbols *s = &ls_symbols;

    return s->replicates != NULL && s->is_local != NULL && s->transaction_id != NULL
               ? ls_server_connection()
               : NULL;
}

/* The thread that writes the rows of INSERT DELAYED has that name, and no wsrep_on. */
bool ls_guarded_session_is_client(const char *user)
{
    void *c = connection();

    return c != NULL && ls_server_connection_id() != 0 && ls_symbols.is_local(c) &&
           (ls_symbols.replicates(c) || strcmp(user, "delayed") == 0);
}

bool ls_guarded_session_has_client(void)
{
    void *c = connection();

    return c != NULL && ls_server_connection_id() != 0 && ls_symbols.is_local(c);
}

bool ls_guarded_session_is_ordered(void)
{
    void *c = connection();

    return c != NULL && !ls_symbols.is_local(c);
}

bool ls_guarded_session_transaction(uint64_t *id)
{
    void *c = connection();

    *id = c != NULL ? ls_symbols.transaction_id(c) : NO_TRANSACTION;
    return *id != NO_TRANSACTION;
}

bool ls_guarded_session_may_lose_rows(bool has_savepoint)
{
    const long long unchecked = LS_OPTION_NO_FOREIGN_KEY_CHECKS | LS_OPTION_RELAXED_UNIQUE_CHECKS;

    return !ls_patches_have(LS_FOR_SAFETY) && ls_server_is_in_transaction() &&
           (has_savepoint || ls_symbols.test_options(connection(), unchecked) == unchecked) &&
           ls_guarded_session_is_client("");
}

bool ls_guarded_session_follows_replacements(void)
{
    return !ls_patches_have(LS_FOR_SAFETY);
}

void ls_guarded_session_stop(const char *reason)
{
    char kill[sizeof("KILL QUERY 18446744073709551615")];

    if (reason != NULL) {
        (void)ls_server_fail_statement(reason);
    }
    snprintf(kill, sizeof(kill), "KILL QUERY %lu", ls_server_connection_id());
    (void)ls_local_sql_ask(kill, LS_HURRIED, NULL, NULL);
}
