/* Reads information_schema.SYSTEM_VARIABLES once. */
#include "plugin/provider/mariadb/server/session/variable_list.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

/* The server reads the value of each variable whose name passes. Those of replication take locks,
 * and crash it while it starts. */
static const char list_query[] =
    "SELECT LOWER(variable_name), variable_type, IFNULL(default_value, ''), "
    "IFNULL(enum_value_list, ''), variable_scope = 'SESSION' "
    "FROM information_schema.system_variables WHERE variable_name NOT RLIKE "
    "'^(GTID_|MAX_RELAY_LOG_SIZE|REPLICATE_|RPL_|SLAVE_|SQL_SLAVE_|WSREP_)' "
    "AND variable_scope <> 'SESSION ONLY' AND read_only = 'NO' ORDER BY 1";

enum { NAME, TYPE, STOCK, MEMBERS, OF_SESSION, COLUMNS };

static ls_mutex listing = LS_MUTEX_STATIC;
static struct ls_variables variables; /* constant once is_listed is set */
static atomic_bool is_listed;

static void take_variable(void *ctx, const struct ls_own_row *row)
{
    char *const *text = row->values;
    const unsigned kind = row->count == COLUMNS && text[TYPE] != NULL
                              ? ls_settings_kind_of(text[NAME], text[OF_SESSION][0] == '1')
                              : 0;

    if (kind != 0 && variables.count < LS_SETTINGS_MAX) {
        variables.list[variables.count++] =
            (struct ls_variable){ls_strdup(text[NAME]), ls_strdup(text[TYPE]),
                                 ls_strdup(ls_settings_stock_of(text[NAME], text[STOCK])),
                                 ls_strdup(text[MEMBERS]), kind};
    }
}

static void forget_list(void)
{
    for (struct ls_variable *v = variables.list; v < variables.list + variables.count; v++) {
        free(v->name);
        free(v->type);
        free(v->stock);
        free(v->members);
    }
    variables.count = 0;
}

const struct ls_variables *ls_variables_list(void)
{
    static const struct ls_variables none;

    if (!atomic_load(&is_listed) && ls_server_has_tables() && ls_own_session_known()) {
        ls_mutex_lock(&listing);
        if (!atomic_load(&is_listed)) {
            forget_list();
            atomic_store(&is_listed,
                         ls_local_sql_ask(list_query, LS_HURRIED, take_variable, NULL) == 0);
        }
        ls_mutex_unlock(&listing);
    }
    return atomic_load(&is_listed) ? &variables : &none;
}

void ls_variables_append_names(struct ls_edit *list, unsigned kinds)
{
    const struct ls_variables *all = ls_variables_list();

    for (const struct ls_variable *v = all->list; v < all->list + all->count; v++) {
        if ((v->kind & kinds) != 0) {
            ls_edit_append(list, ", _latin1'", strlen(", _latin1'"));
            ls_edit_append(list, v->name, strlen(v->name));
            ls_edit_append(list, "'", 1);
        }
    }
}
