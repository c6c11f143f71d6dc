/* The description is "MariaDB thread id N, ..., query id N HOST ADDRESS USER STAGE", and the
 * statement on the next line. */
#include "plugin/provider/mariadb/server/session/description.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/client_address.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "wsrep/base/text.h"

#include <stdlib.h>
#include <string.h>

#define HEAD_SIZE 768
#define PARTY_STATEMENT_SIZE 4096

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
