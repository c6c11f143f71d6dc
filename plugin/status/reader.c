/* Asks the server about a connection. The symbols are looked up by name, so that a server without
 * one of them still loads the plugin, and shows less. */
#include "plugin/status/reader.h"

#include "plugin/health/sampler.h"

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

bool reader_asks_for_proxy(void *connection)
{
    const struct {
        const char *text;
        size_t length;
    } * (*query)(void *thd) = NULL;
    size_t length = strlen(LS_HEALTH_PROXY_COMMENT);

    return find("thd_query_string", (void *)&query) && query(connection)->length >= length &&
           memcmp(query(connection)->text, LS_HEALTH_PROXY_COMMENT, length) == 0;
}

/* Asks for no privilege, and learns which ones the account has. A check of PROCESS itself would
 * count each reader without it in Access_denied_errors. */
bool reader_may_see_keys(void *connection)
{
    bool (*denies)(void *thd, uint64_t wanted, const char *schema, uint64_t *granted, void *cache,
                   bool needs_no_schema, bool no_error) = NULL;
    uint64_t granted = 0;

    return find("_Z12check_accessP3THD11privilege_tPKcPS1_P22st_grant_internal_infobb",
                (void *)&denies) &&
           !denies(connection, 0, NULL, &granted, NULL, true, true) && (granted & PROCESS_ACL) != 0;
}
