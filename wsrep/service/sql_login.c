/* Takes a server's error out of the client library's message. */
#include "wsrep/service/sql_login.h"

#include <stdlib.h>
#include <string.h>

unsigned ls_sql_login_error(unsigned number, const char **text)
{
    static const char mark[] = "cannot be verified:";
    const char *at = strstr(*text, mark);
    char *end;
    unsigned long inner = at != NULL ? strtoul(at + strlen(mark), &end, 10) : 0;

    if (inner == 0 || inner > 0xffff || strncmp(end, " - ", 3) != 0) {
        return number;
    }
    *text = end + 3;
    return (unsigned)inner;
}
