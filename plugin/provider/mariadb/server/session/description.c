/* The description is "MariaDB thread id N, ..., query id N HOST ADDRESS USER STAGE", and the
 * statement on the next line. */
#include "plugin/provider/mariadb/server/session/description.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "wsrep/os/thread.h"

#include <string.h>

#define TRIES_MAX 100
#define RETRY_US 100

static const char *describe(char *buffer, size_t size, size_t statement_size)
{
    void *connection = ls_symbols.describe != NULL ? ls_server_connection() : NULL;

    return connection != NULL
               ? ls_symbols.describe(connection, buffer, (unsigned)size, (unsigned)statement_size)
               : "";
}

/* The server leaves the statement out while another thread has the connection's lock. */
const char *ls_description_statement(char *buffer, size_t size)
{
    for (int i = 0; i < TRIES_MAX; i++) {
        const char *line = strchr(describe(buffer, size, size - LS_DESCRIPTION_HEAD_SIZE), '\n');

        if (line != NULL) {
            return line + 1;
        }
        ls_thread_sleep(RETRY_US);
    }
    return "";
}

/* A client has a host or an address before its user. */
bool ls_description_is_of_replica(void)
{
    static const char marker[] = ", query id ", user[] = " <replication_slave>";
    char buffer[LS_DESCRIPTION_HEAD_SIZE];
    const char *at = strstr(describe(buffer, sizeof(buffer), 1), marker);

    if (at == NULL) {
        return false;
    }
    at += strlen(marker);
    return strncmp(at + strspn(at, "0123456789"), user, strlen(user)) == 0;
}
