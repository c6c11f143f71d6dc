/* The server describes a connection for InnoDB's monitor, which is safe from another thread.
 * thd_client_ip() is not: it reads the definer's context while a stored program runs. */
#include "plugin/provider/mariadb/server/session/client_address.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"

#include <stdio.h>
#include <string.h>

static bool is_ip(const char *word, size_t length)
{
    return length < LS_CLIENT_IP_SIZE &&
           (memchr(word, ':', length) != NULL ||
            (strspn(word, "0123456789.") == length && memchr(word, '.', length) != NULL));
}

/* After the query's id come the host name and the address, where it has them, and then the user. */
bool ls_client_address(void *connection, char out[LS_CLIENT_IP_SIZE])
{
    static const char marker[] = ", query id ";
    char text[1024] = "";

    out[0] = '\0';
    const char *at = ls_symbols.describe != NULL
                         ? strstr(ls_symbols.describe(connection, text, sizeof(text), 1), marker)
                         : NULL;
    if (at == NULL) {
        return false;
    }
    at += strlen(marker);
    for (int word = 0; word < 3; word++) {
        size_t length = strcspn(at, " \n");

        if (is_ip(at, length)) {
            snprintf(out, LS_CLIENT_IP_SIZE, "%.*s", (int)length, at);
            break;
        }
        at += length + (at[length] == ' ');
    }
    return true;
}
