/* Reads information_schema.SYSTEM_VARIABLES whenever the set of plugins has changed. The server
 * begins the name of a plugin's variable with that of the plugin. */
#include "plugin/provider/mariadb/server/session/variable_list.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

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

static const char plugins_query[] =
    "SELECT LOWER(REPLACE(plugin_name, '-', '_')), CONCAT_WS(' ', plugin_library, plugin_version) "
    "FROM information_schema.plugins WHERE plugin_status = 'ACTIVE'";

enum { NAME, TYPE, STOCK, MEMBERS, OF_SESSION, COLUMNS };

struct listing {
    struct ls_edit plugins; /* for each one its name and its version, each with a NUL */
    struct ls_variables own, of_plugins;
};

static ls_mutex lock = LS_MUTEX_STATIC;
static struct listing known; /* its own variables are constant once is_listed is set */
static atomic_bool is_listed;
static int known_changes; /* count_plugin_changes(), as it was before `known` was last read */

const void *ls_variables_look_up(const char *name)
{
    return ls_symbols.find_variable != NULL ? ls_symbols.find_variable(name, strlen(name)) : NULL;
}

static void take_plugin(void *plugins, const struct ls_own_row *row)
{
    for (size_t i = 0; i < row->count; i++) {
        const char *text = row->values[i] != NULL ? row->values[i] : "";

        ls_edit_append(plugins, text, strlen(text) + 1);
    }
}

static bool is_of_plugin(const struct ls_edit *plugins, const char *name)
{
    for (size_t at = 0; at < plugins->len;) {
        const size_t len = strlen(plugins->text + at);

        if (strncmp(name, plugins->text + at, len) == 0 && name[len] == '_') {
            return !ls_settings_is_known(name);
        }
        at += len + 1;
        at += strlen(plugins->text + at) + 1;
    }
    return false;
}

static void take_variable(void *ctx, const struct ls_own_row *row)
{
    struct listing *l = ctx;
    char *const *text = row->values;
    const unsigned kind = row->count == COLUMNS && text[TYPE] != NULL
                              ? ls_settings_kind_of(text[NAME], text[OF_SESSION][0] == '1')
                              : 0;

    if (kind != 0) {
        const bool of_plugin = is_of_plugin(&l->plugins, text[NAME]);

        ls_variables_add(
            of_plugin ? &l->of_plugins : &l->own,
            &(struct ls_variable){
                text[NAME], text[TYPE], (char *)ls_settings_stock_of(text[NAME], text[STOCK]),
                text[MEMBERS], of_plugin ? LS_SETTINGS_OF_STATEMENTS : kind,
                ls_settings_is_known(text[NAME]) ? ls_variables_look_up(text[NAME]) : NULL});
    }
}

static bool has_same_plugins(const struct listing *l)
{
    return known.plugins.len > 0 && l->plugins.len == known.plugins.len &&
           memcmp(l->plugins.text, known.plugins.text, l->plugins.len) == 0;
}

/* Returns a number that rises at the end of each INSTALL and UNINSTALL, or 0 if it is unknown. It
 * does not count the plugins that the server loads while it starts. */
static int count_plugin_changes(void)
{
    const struct ls_symbols *s = &ls_symbols;

    return s->plugin_changes != NULL && s->started != NULL && *s->started != 0 ? *s->plugin_changes
                                                                               : 0;
}

/* Keeps what is known if a query fails. The lock is held. */
static void refresh(void)
{
    const int changes = count_plugin_changes();
    struct listing now = {};

    if (changes != 0 && changes == known_changes) {
        return;
    }
    const bool has_plugins =
        ls_local_sql_ask(plugins_query, LS_HURRIED, take_plugin, &now.plugins) == 0;
    if (has_plugins && has_same_plugins(&now)) {
        known_changes = changes;
    } else if (has_plugins && ls_local_sql_ask(list_query, LS_HURRIED, take_variable, &now) == 0) {
        const struct listing former = known;

        known_changes = changes;
        known.plugins = now.plugins;
        known.of_plugins = now.of_plugins;
        now.plugins = former.plugins;
        now.of_plugins = former.of_plugins;
        if (!atomic_load(&is_listed)) {
            known.own = now.own;
            now.own = former.own;
            atomic_store(&is_listed, true);
        }
    }
    free(now.plugins.text);
    ls_variables_free(&now.own);
    ls_variables_free(&now.of_plugins);
}

static bool can_ask(void)
{
    return ls_server_has_tables() && ls_own_session_known();
}

const struct ls_variables *ls_variables_list(void)
{
    static const struct ls_variables none;

    if (!atomic_load(&is_listed) && can_ask()) {
        ls_mutex_lock(&lock);
        if (!atomic_load(&is_listed)) {
            refresh();
        }
        ls_mutex_unlock(&lock);
    }
    return atomic_load(&is_listed) ? &known.own : &none;
}

struct ls_variables ls_variables_list_plugins(void)
{
    struct ls_variables copy = {};

    if (can_ask()) {
        ls_mutex_lock(&lock);
        refresh();
        for (size_t i = 0; i < known.of_plugins.count; i++) {
            ls_variables_add(&copy, &known.of_plugins.list[i]);
        }
        ls_mutex_unlock(&lock);
    }
    return copy;
}

void ls_variables_append_names(struct ls_edit *list, const struct ls_variables *all, unsigned kinds)
{
    for (size_t i = 0; i < all->count; i++) {
        const struct ls_variable *v = &all->list[i];

        if ((v->kind & kinds) != 0 && strpbrk(v->name, "'\\") == NULL) {
            ls_edit_append(list, ", _latin1'", strlen(", _latin1'"));
            ls_edit_append(list, v->name, strlen(v->name));
            ls_edit_append(list, "'", 1);
        }
    }
}
