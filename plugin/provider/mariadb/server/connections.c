/* The counter is private, but the table of SHOW STATUS points to it. */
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
