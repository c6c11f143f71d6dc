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

static struct text statement_of(void *connection)
{
    const struct text *(*query)(void *thd) = NULL;

    return find(SYMBOL_QUERY, (void *)&query) ? *query(connection) : (struct text){"", 0};
}

bool reader_begins_with(void *connection, const char *comment)
{
    struct text statement = statement_of(connection);

    return skip(&statement, comment);
}

bool reader_asks_for_proxy(void *connection, char *addresses, size_t size)
{
    struct text rest = statement_of(connection);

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

unsigned reader_health_port(void *connection)
{
    const struct text all = statement_of(connection);
    const char *at = all.length > 0 ? memmem(all.at, all.length, LS_HEALTH_PORT_COMMENT,
                                             strlen(LS_HEALTH_PORT_COMMENT))
                                    : NULL;
    unsigned port = 0;

    if (at == NULL) {
        return 0;
    }
    for (at += strlen(LS_HEALTH_PORT_COMMENT);
         at < all.at + all.length && *at >= '0' && *at <= '9' && port <= UINT16_MAX; at++) {
        port = 10 * port + (unsigned)(*at - '0');
    }
    return port <= UINT16_MAX ? port : 0;
}

/* Asks for no privilege, and learns which ones the account has. A check of PROCESS itself would
 * count each reader without it in Access_denied_errors. */
static bool has_privilege(void *connection, uint64_t privilege)
{
    bool (*denies)(void *thd, uint64_t wanted, const char *schema, uint64_t *granted, void *cache,
                   bool needs_no_schema, bool no_error) = NULL;
    uint64_t granted = 0;

    return find(SYMBOL_CHECK_ACCESS, (void *)&denies) &&
           !denies(connection, 0, NULL, &granted, NULL, true, true) && (granted & privilege) != 0;
}

bool reader_may_see_names(void *connection)
{
    return has_privilege(connection, LS_PROCESS_ACL);
}

bool reader_may_see_log(void *connection)
{
    return has_privilege(connection, LS_SUPER_ACL);
}
