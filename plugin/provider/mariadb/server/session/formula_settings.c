/* With patches, the node's values are read when the first table is opened. Without them, an applier
 * asks for those that no SET GLOBAL has changed. */
#include "plugin/provider/mariadb/server/session/formula_settings.h"

#include "plugin/provider/mariadb/server/session/variables.h"

#include "certification/traits/traits.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t COLLATIONS = 3;
constexpr size_t COUNT = 4;

static const struct {
    char *name, *type;
    uint32_t trait;
} settings[COUNT] = {
    {"div_precision_increment", "INT", LS_TRAIT_DIVIDING_COLUMN},
    {"default_regex_flags", "VARCHAR", LS_TRAIT_SETTING_COLUMN},
    {"old_passwords", "BOOLEAN", LS_TRAIT_SETTING_COLUMN},
    [COLLATIONS] = {"character_set_collations", "VARCHAR", LS_TRAIT_COLLATING_COLUMN},
};

/* These are constant once is_read is set. */
static struct ls_variable variables[COUNT];
static struct ls_variable_values own;
static atomic_bool is_read;

static void read_own(void)
{
    static ls_mutex lock = LS_MUTEX_STATIC;
    const struct ls_variables all = {COUNT, variables};

    if (atomic_load(&is_read)) {
        return;
    }
    ls_mutex_lock(&lock);
    if (!atomic_load(&is_read)) {
        for (size_t i = 0; i < COUNT; i++) {
            variables[i] = (struct ls_variable){.name = settings[i].name,
                                                .type = settings[i].type,
                                                .kind = LS_SETTINGS_OF_EXPRESSIONS,
                                                .found = ls_variables_look_up(settings[i].name)};
        }
        if (ls_variables_can_show()) {
            (void)ls_variables_read(&all, LS_VARIABLES_GLOBAL, LS_SETTINGS_OF_EXPRESSIONS, &own);
        } else {
            ls_variables_read_initial(&all, LS_SETTINGS_OF_EXPRESSIONS, &own);
        }
        atomic_store(&is_read, own.count > 0);
    }
    ls_mutex_unlock(&lock);
}

/* NULL: the server lacks that variable, or its value is unknown. */
static const char *own_value(size_t i)
{
    return atomic_load(&is_read) ? ls_variable_value(&own, i) : NULL;
}

uint32_t ls_formula_settings_trait_of(const struct ls_lexer *name)
{
    for (size_t i = 0; i < COUNT; i++) {
        if (ls_lexer_is(name, settings[i].name)) {
            return settings[i].trait;
        }
    }
    return 0;
}

static bool session_differs(size_t i)
{
    char *value =
        own_value(i) != NULL ? ls_variables_show(&variables[i], LS_VARIABLES_SESSION) : NULL;
    const bool differs = value != NULL && strcmp(value, own_value(i)) != 0;

    free(value);
    return differs;
}

uint32_t ls_formula_settings_of_session(uint32_t traits)
{
    uint32_t differing = 0;

    if (!ls_variables_can_show()) {
        return 0;
    }
    read_own();
    for (size_t i = 0; i < COUNT; i++) {
        differing |=
            (settings[i].trait & traits) != 0 && session_differs(i) ? settings[i].trait : 0;
    }
    return differing;
}

void ls_formula_settings_append_own(struct ls_edit *list, uint32_t traits, bool is_this)
{
    read_own();
    for (size_t i = 0; i < COUNT; i++) {
        const char *value = own_value(i);

        if ((settings[i].trait & traits) != 0 && value != NULL &&
            (!is_this || session_differs(i))) {
            const char *quote = strcmp(settings[i].type, "VARCHAR") == 0 ? "'" : "";
            const char *const parts[] = {
                list->len > 0 ? ", " : "", settings[i].name, "=", quote, value, quote};

            for (size_t k = 0; k < sizeof(parts) / sizeof(parts[0]); k++) {
                ls_edit_append(list, parts[k], strlen(parts[k]));
            }
        }
    }
}

bool ls_formula_settings_have_collations(void)
{
    read_own();
    return own_value(COLLATIONS) != NULL;
}

uint32_t ls_formula_settings_of_record(struct ls_piece record)
{
    uint32_t differing = 0;

    read_own();
    for (size_t i = 0; i < COUNT; i++) {
        const struct ls_variable *v = ls_variables_find(ls_variables_list(), settings[i].name);
        const char *wanted = v != NULL ? ls_settings_value(record, v) : NULL;

        if (wanted != NULL && (own_value(i) == NULL || strcmp(wanted, own_value(i)) != 0)) {
            differing |= settings[i].trait;
        }
    }
    return differing;
}

struct ls_edit ls_formula_settings_record(size_t most)
{
    const struct ls_variables *all = ls_variables_list();
    struct ls_variable_values values = {};
    struct ls_edit record = {};

    if (ls_variables_read(all, LS_VARIABLES_SESSION, LS_SETTINGS_OF_EXPRESSIONS, &values)) {
        read_own();
        for (size_t i = 0; i < COUNT; i++) {
            const struct ls_variable *v = ls_variables_find(all, settings[i].name);

            if (v != NULL && own_value(i) != NULL) {
                ls_variable_values_set(&values, (size_t)(v - all->list), own_value(i));
            }
        }
        record = ls_settings_begin(LS_SETTINGS_OF_EXPRESSIONS);
        ls_settings_encode(&record, all, &values, most);
    }
    ls_variable_values_free(&values);
    return record;
}
