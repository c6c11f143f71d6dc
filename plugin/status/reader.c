/* Asks the server about a connection. The symbols are looked up by name, so that a server without
 * one of them still loads the plugin, and shows less. */
#include "plugin/status/reader.h"

#include <dlfcn.h>
#include <stdint.h>
#include <string.h>

#define SQLCOM_SHOW_STATUS 16
#define PROCESS_ACL (UINT64_C(1) << 8)

/* fn points to a function pointer. */
static bool find(const char *name, void *fn)
{
    void *symbol = dlsym(RTLD_DEFAULT, name);

    memcpy(fn, (void *)&symbol, sizeof(symbol));
    return symbol != NULL;
}

void *reader_connection(void)
{
    void *(*current)(void) = NULL;

    return find("_current_thd", (void *)&current) ? current() : NULL;
}

bool reader_shows_status(void *connection)
{
    int (*command)(const void *thd) = NULL;

    return !find("thd_sql_command", (void *)&command) || command(connection) == SQLCOM_SHOW_STATUS;
}

bool reader_may_see_keys(void *connection)
{
    bool (*lacks)(void *thd, uint64_t privileges, bool no_error) = NULL;

    return find("_Z19check_global_accessP3THD11privilege_tb", (void *)&lacks) &&
           !lacks(connection, PROCESS_ACL, true);
}
