/* Asks the server about a connection. The symbols are looked up by name, so that a server without
 * one of them still loads the plugin, and shows less. */
#include "plugin/status/reader.h"

#include "plugin/health/sampler.h"
#include "plugin/server/constants.h"
#include "plugin/status/symbols.h"

#include <dlfcn.h>
#include <stdint.h>
#include <string.h>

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

    return find(SYMBOL_CURRENT_CONNECTION, (void *)&current) ? current() : NULL;
}

bool reader_shows_status(void *connection)
{
    int (*command)(const void *thd) = NULL;

    return !find(SYMBOL_COMMAND, (void *)&command) || command(connection) == LS_SQLCOM_SHOW_STATUS;
}

struct text {
    const char *at;
    size_t length;
};

static bool skip(struct text *t, const char *prefix)
{
    size_t length = strlen(prefix);

    if (t->length < length || memcmp(t->at, prefix, length) != 0) {
        return false;
    }
    *t = (struct text){t->at + length, t->length - length};
    return true;
}

bool reader_asks_for_proxy(void *connection, char *addresses, size_t size)
{
    const struct text *(*query)(void *thd) = NULL;

    if (!find(SYMBOL_QUERY, (void *)&query)) {
        return false;
    }
    struct text rest = *query(connection);
    if (!skip(&rest, LS_HEALTH_PROXY_COMMENT)) {
        return false;
    }
    const char *end =
        skip(&rest, LS_HEALTH_PROXIES_COMMENT) ? memchr(rest.at, '*', rest.length) : NULL;
    size_t length = end != NULL && (size_t)(end - rest.at) < size ? (size_t)(end - rest.at) : 0;

    memcpy(addresses, rest.at, length);
    addresses[length] = '\0';
    return true;
}

/* Asks for no privilege, and learns which ones the account has. A check of PROCESS itself would
 * count each reader without it in Access_denied_errors. */
bool reader_may_see_names(void *connection)
{
    bool (*denies)(void *thd, uint64_t wanted, const char *schema, uint64_t *granted, void *cache,
                   bool needs_no_schema, bool no_error) = NULL;
    uint64_t granted = 0;

    return find(SYMBOL_CHECK_ACCESS, (void *)&denies) &&
           !denies(connection, 0, NULL, &granted, NULL, true, true) &&
           (granted & LS_PROCESS_ACL) != 0;
}

int lockstep_hides_names_v1(void)
{
    void *connection = reader_connection();

    return connection != NULL && !reader_may_see_names(connection);
}
