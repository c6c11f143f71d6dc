/* The counters are private, but the table of SHOW STATUS points to them. */
#include "plugin/provider/mariadb/server/connections.h"

#include "plugin/provider/mariadb/server/symbols.h"

#include <string.h>

#define SHOW_UINT 2

/* struct st_mysql_show_var of the plugin interface. */
struct ls_show_var {
    const char *name;
    const volatile void *value;
    int type;
};

bool ls_connections_count(uint32_t *out)
{
    for (const struct ls_show_var *v = ls_symbols.status_variables; v != NULL && v->name != NULL;
         v++) {
        if (v->type == SHOW_UINT && strcmp(v->name, "Threads_connected") == 0) {
            *out = *(const volatile uint32_t *)v->value;
            return true;
        }
    }
    return false;
}

/* The number of its type differs between series. In all, SHOW STATUS reads an unsigned long. */
bool ls_connections_last_id(uint64_t *out)
{
    for (const struct ls_show_var *v = ls_symbols.status_variables; v != NULL && v->name != NULL;
         v++) {
        if (strcmp(v->name, "Connections") == 0) {
            *out = *(const volatile unsigned long *)v->value;
            return true;
        }
    }
    return false;
}

const char *ls_connections_own_address(void)
{
    void *thd = ls_symbols.current != NULL ? ls_symbols.current() : NULL;

    return thd != NULL && ls_symbols.client_ip != NULL ? ls_symbols.client_ip(thd) : NULL;
}
