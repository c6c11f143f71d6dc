/* Reads values through the function behind SHOW VARIABLES, or else by SQL. */
#include "plugin/provider/mariadb/server/session/variables.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/server/constants.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/thread.h"

#include <stdlib.h>
#include <string.h>

/* The server's own values of the global variables that have an origin's now. */
static ls_mutex adopting = LS_MUTEX_STATIC;
static struct ls_variable_values displaced;
static struct ls_variable_values adopted; /* what they were set to */
static unsigned adopters;
static thread_local bool has_adopted;

static bool is_wanted(const struct ls_variable *v, enum ls_variable_scope scope, unsigned kinds)
{
    return (v->kind & kinds) != 0 &&
           (scope == LS_VARIABLES_GLOBAL || v->kind != LS_SETTINGS_OF_SERVER);
}

bool ls_variables_can_show(void)
{
    return ls_server_connection() != NULL && ls_symbols.show_variable != NULL &&
           ls_symbols.find_variable != NULL;
}

char *ls_variables_show(const struct ls_variable *v, enum ls_variable_scope scope)
{
    const struct ls_server_shown shown = {.name = v->name,
                                          .value = v->found != NULL ? v->found
                                                                    : ls_variables_look_up(v->name),
                                          .type = LS_SHOW_SYS};
    char buffer[LS_SHOW_VAR_FUNC_BUFF_SIZE];
    const void *charset = NULL;
    size_t len = 0;

    if (shown.value == NULL || !ls_variables_can_show()) {
        return NULL;
    }
    const char *text = ls_symbols.show_variable(ls_server_connection(), &shown,
                                                scope == LS_VARIABLES_GLOBAL ? LS_SHOW_OPT_GLOBAL
                                                                             : LS_SHOW_OPT_SESSION,
                                                LS_SHOW_SYS, NULL, &charset, buffer, &len);
    return memcpy(ls_alloc(len + 1), len > 0 ? text : "", len);
}

struct reading {
    const struct ls_variables *all;
    unsigned kinds;
    struct ls_variable_values *out;
};

static void take_globals(void *ctx, const struct ls_own_row *row)
{
    const struct reading *r = ctx;

    for (size_t i = 0, column = 0; i < r->all->count && column < row->count; i++) {
        if ((r->all->list[i].kind & r->kinds) != 0) {
            const char *text = row->values[column] != NULL ? row->values[column] : "";

            if (strcmp(r->all->list[i].type, "BOOLEAN") == 0) {
                text = text[0] == '0' ? "OFF" : "ON";
            }
            ls_variable_values_set(r->out, i, text);
            column++;
        }
    }
}

static void append(struct ls_edit *text, const char *more)
{
    ls_edit_append(text, more, strlen(more));
}

static bool ask_globals(struct reading r)
{
    struct ls_edit query = {};

    for (size_t i = 0; i < r.all->count; i++) {
        if ((r.all->list[i].kind & r.kinds) != 0) {
            append(&query, query.len == 0 ? "SELECT @@GLOBAL." : ", @@GLOBAL.");
            ls_settings_append_name(&query, r.all->list[i].name);
        }
    }
    const bool ok =
        query.len > 0 && ls_local_sql_ask(query.text, LS_PATIENT, take_globals, &r) == 0;
    free(query.text);
    return ok;
}

static void take_initial(void *ctx, const struct ls_own_row *row)
{
    const struct reading *r = ctx;
    const struct ls_variable *v = ls_variables_find(r->all, row->values[0]);

    if (v != NULL) {
        ls_variable_values_set(r->out, (size_t)(v - r->all->list), row->values[1]);
    }
}

void ls_variables_read_initial(const struct ls_variables *all, unsigned kinds,
                               struct ls_variable_values *out)
{
    struct ls_edit query = {};

    append(&query, "SELECT LOWER(variable_name), IFNULL(global_value, '') "
                   "FROM information_schema.system_variables "
                   "WHERE global_value_origin <> 'SQL' AND variable_name IN (''");
    ls_variables_append_names(&query, all, kinds);
    append(&query, ")");
    (void)ls_local_sql_ask(query.text, LS_HURRIED, take_initial,
                           &(struct reading){all, kinds, out});
    free(query.text);
}

/* A session that was not queried has none of them. */
static bool copy_queried(struct reading r)
{
    bool has_any = false;

    for (size_t i = 0; i < r.all->count; i++) {
        const char *value = is_wanted(&r.all->list[i], LS_VARIABLES_SESSION, r.kinds)
                                ? ls_public_session_value(r.all->list[i].name)
                                : NULL;
        if (value != NULL) {
            ls_variable_values_set(r.out, i, value);
            has_any = true;
        }
    }
    return has_any;
}

bool ls_variables_read(const struct ls_variables *all, enum ls_variable_scope scope, unsigned kinds,
                       struct ls_variable_values *out)
{
    const struct reading r = {all, kinds, out};

    if (all->count == 0) {
        return false;
    }
    if (!ls_variables_can_show()) {
        return scope == LS_VARIABLES_GLOBAL ? ask_globals(r) : copy_queried(r);
    }
    for (size_t i = 0; i < all->count; i++) {
        if (is_wanted(&all->list[i], scope, kinds)) {
            char *value = ls_variables_show(&all->list[i], scope);

            ls_variable_values_set(out, i, value);
            free(value);
        }
    }
    return true;
}

static bool read_server(struct ls_variable_values *out)
{
    return ls_variables_read(ls_variables_list(), LS_VARIABLES_GLOBAL, LS_SETTINGS_OF_SERVER, out);
}

/* Reads the values in force. One that is no longer the adopted one was set by a client, and so is
 * the server's own. Call it with the mutex. */
static bool read_present_globals(struct ls_variable_values *out)
{
    const bool ok = read_server(out);

    for (size_t i = 0; i < displaced.count; i++) {
        const char *now = ls_variable_value(out, i);

        if (displaced.of[i] != NULL && now != NULL && strcmp(now, adopted.of[i]) != 0) {
            ls_variable_values_set(&displaced, i, now);
            ls_variable_values_set(&adopted, i, now);
        }
    }
    return ok;
}

/* Reads the values that this server has by itself, whatever an applier has adopted. */
static bool read_own_globals(struct ls_variable_values *out)
{
    ls_mutex_lock(&adopting);
    const bool ok = read_present_globals(out);
    for (size_t i = 0; i < displaced.count; i++) {
        if (displaced.of[i] != NULL) {
            ls_variable_values_set(out, i, displaced.of[i]);
        }
    }
    ls_mutex_unlock(&adopting);
    return ok;
}

struct ls_edit ls_variables_record(unsigned kinds, size_t most)
{
    const struct ls_variables *all = ls_variables_list();
    struct ls_variable_values values = {};
    struct ls_edit record = {};

    /* Without patches, CREATE TABLE ... SELECT runs only under the global values that matter to it
     * (client/changed_settings.h). */
    if (!ls_variables_read(all, LS_VARIABLES_SESSION, kinds, &values) &&
        !((kinds & LS_SETTINGS_OF_STATEMENTS) != 0 && ls_public_session() == NULL &&
          ls_variables_read(all, LS_VARIABLES_GLOBAL, kinds & LS_SETTINGS_OF_SESSION, &values))) {
        kinds &= ~(unsigned)LS_SETTINGS_OF_SESSION;
    }
    if ((kinds & LS_SETTINGS_OF_SERVER) != 0 && !read_own_globals(&values)) {
        kinds &= ~(unsigned)LS_SETTINGS_OF_SERVER;
    }
    if (kinds != 0) {
        record = ls_settings_begin(kinds);
        ls_settings_encode(&record, all, &values, most);
    }
    ls_variable_values_free(&values);
    return record;
}

void ls_variables_record_plugins(struct ls_edit *record, size_t most)
{
    if (record->len == 0 || (record->text[0] & LS_SETTINGS_OF_STATEMENTS) == 0) {
        return;
    }
    struct ls_variables all = ls_variables_list_plugins();
    struct ls_variable_values values = {};

    if (ls_variables_read(&all, LS_VARIABLES_SESSION, LS_SETTINGS_OF_STATEMENTS, &values)) {
        ls_settings_encode(record, &all, &values, most);
    }
    ls_variable_values_free(&values);
    ls_variables_free(&all);
}

static bool set_global(const struct ls_variable *v, const char *value)
{
    static const char verb[] = "SET GLOBAL ";
    struct ls_edit setting = {}, statement = {};
    unsigned error = LS_ER_UNKNOWN_ERROR;

    if (ls_settings_append(&setting, v, value)) {
        ls_edit_append(&statement, verb, strlen(verb));
        ls_edit_append(&statement, setting.text, setting.len);
        error = ls_local_sql_ask(statement.text, LS_PATIENT, NULL, NULL);
    }
    if (error != 0) {
        ls_warn("Cannot set %s to '%s' around replicated DDL (error %u), so its result may differ "
                "on this node. Give all nodes the same value, and run lockstepctl verify",
                v->name, value, error);
    }
    free(setting.text);
    free(statement.text);
    return error == 0;
}

/* As this server prints it. */
static void note_adopted(size_t i, const char *wanted)
{
    struct ls_variable_values now = {};

    (void)read_server(&now);
    const char *value = ls_variable_value(&now, i);
    ls_variable_values_set(&adopted, i, value != NULL ? value : wanted);
    ls_variable_values_free(&now);
}

void ls_variables_adopt(struct ls_piece record)
{
    const struct ls_variables *all = ls_variables_list();
    struct ls_variable_values now = {};

    ls_mutex_lock(&adopting);
    (void)read_present_globals(&now);
    for (size_t i = 0; i < now.count; i++) {
        const char *wanted = now.of[i] != NULL ? ls_settings_value(record, &all->list[i]) : NULL;

        if (wanted != NULL && strcmp(wanted, now.of[i]) != 0 && set_global(&all->list[i], wanted)) {
            note_adopted(i, wanted);
            if (ls_variable_value(&displaced, i) == NULL) {
                ls_variable_values_set(&displaced, i, now.of[i]);
            }
        }
        if (ls_variable_value(&displaced, i) != NULL && !has_adopted) {
            has_adopted = true;
            adopters++;
        }
    }
    ls_mutex_unlock(&adopting);
    ls_variable_values_free(&now);
}

void ls_variables_restore(void)
{
    if (!has_adopted) {
        return;
    }
    const struct ls_variables *all = ls_variables_list();

    has_adopted = false;
    ls_mutex_lock(&adopting);
    if (--adopters == 0) {
        struct ls_variable_values now = {};

        (void)read_present_globals(&now);
        ls_variable_values_free(&now);
        for (size_t i = 0; i < displaced.count; i++) {
            if (displaced.of[i] != NULL && strcmp(displaced.of[i], adopted.of[i]) != 0) {
                (void)set_global(&all->list[i], displaced.of[i]);
            }
        }
        ls_variable_values_free(&displaced);
        ls_variable_values_free(&adopted);
    }
    ls_mutex_unlock(&adopting);
}
