/* See request.h. */
#include "plugin/ctl/cmd/set/request.h"

#include "gcomm/options/mistakes.h"
#include "gcomm/options/option_table.h"
#include "gcomm/options/provider_options.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/set/value.h"
#include "plugin/settings/rules.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

void ls_set_request_free(struct ls_set_request *r)
{
    for (size_t i = 0; i < r->count; i++) {
        free(r->pairs[i].name);
        free(r->pairs[i].value);
    }
    free(r->pairs);
}

/* Takes both strings. */
static void add(struct ls_set_request *r, char *name, char *value)
{
    r->pairs = ls_resize_array(r->pairs, r->count + 1, sizeof(*r->pairs));
    r->pairs[r->count].name = name;
    r->pairs[r->count++].value = value;
}

char *ls_set_name(const char *text, size_t size)
{
    char *name = ls_ctl_format("%.*s", (int)size, text);

    for (char *c = name; *c != '\0'; c++) {
        *c = (char)(*c == '-' ? '_' : tolower((unsigned char)*c));
    }
    return name;
}

static enum ls_rc add_options(struct ls_set_request *r, const struct ls_options *known,
                              const char *text, struct ls_error *err)
{
    struct ls_option_pair pair;
    enum ls_rc rc;

    while ((rc = ls_options_next_pair(&text, &pair, err)) == LS_OK) {
        if (ls_options_find(known, pair.name) == NULL) {
            ls_option_describe_unknown(known, pair.name, err);
            return LS_E_INVAL;
        }
        LS_AUTO char *value = NULL;
        LS_TRY(ls_set_read_value(pair.name, pair.value, &value, err));
        LS_TRY(ls_options_check(known, pair.name, value, LS_OPT_START, err));
        add(r, ls_strdup(pair.name), ls_strdup(value));
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

static enum ls_rc add_variable(struct ls_set_request *r, const char *text, struct ls_error *err)
{
    LS_AUTO char *copy = ls_strdup(text);
    char *rest = copy;
    const char *given = ls_text_trim(strsep(&rest, "="));

    if (rest == NULL || given[0] == '\0') {
        return ls_error_set(err, LS_E_INVAL, "give '%.64s' as NAME=VALUE", given);
    }
    const char *value = ls_text_unquote(ls_text_trim(rest));
    if (strcasecmp(value, "DEFAULT") == 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "to remove a setting, run 'lockstepctl set --reset %.64s'", given);
    }
    LS_AUTO char *name = ls_set_name(given, strlen(given));
    char *plain;
    LS_TRY(ls_set_read_value(name, value, &plain, err));
    add(r, ls_strdup(name), plain);
    return LS_OK;
}

static bool names_option(const char *text)
{
    LS_AUTO char *copy = ls_ctl_format("%.*s", (int)strcspn(text, "="), text);

    return strpbrk(copy, ".;") != NULL || ls_shared_is_option(ls_text_trim(copy));
}

enum ls_ctl_exit ls_set_request_parse(struct ls_set_request *r, const struct ls_ctl_list *arguments)
{
    struct ls_options *known = ls_options_create(ls_provider_option_defs, ls_provider_option_count);
    struct ls_error err = {.text = "out of memory"};
    enum ls_rc rc = known != NULL ? LS_OK : LS_E_NOMEM;

    for (size_t i = 0; i < arguments->count && rc == LS_OK; i++) {
        const char *text = arguments->items[i];

        rc = names_option(text) ? add_options(r, known, text, &err) : add_variable(r, text, &err);
    }
    ls_options_destroy(known);
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_USAGE, "Nothing was changed: %s", err.text);
    }
    /* A node would refuse these without a reason. Scripts expect the exit code of that. */
    for (const struct ls_set_pair *p = r->pairs; p < r->pairs + r->count; p++) {
        if (ls_shared_is_option(p->name) &&
            ls_provider_options_check_value(p->name, p->value, &err) != LS_OK) {
            return ls_ctl_fail(LS_CTL_FAILED, "Nothing was changed: %s", err.text);
        }
    }
    return r->count > 0 ? LS_CTL_OK : ls_ctl_fail(LS_CTL_USAGE, "Give a setting as NAME=VALUE");
}

static bool is_for_node(const char *name)
{
    return ls_shared_is_option(name) && !ls_shared_is_allowed(name) &&
           ls_shared_kind_of(name) != LS_SHARED_GUARANTEE;
}

bool ls_set_request_is_for_node(const struct ls_set_request *r)
{
    bool all = true;

    for (size_t i = 0; i < r->count; i++) {
        all = all && is_for_node(r->pairs[i].name);
    }
    return all;
}

enum ls_rc ls_set_request_check_running(const struct ls_set_request *r, struct ls_error *err)
{
    for (const struct ls_set_pair *p = r->pairs; p < r->pairs + r->count; p++) {
        const struct ls_option_def *def = ls_provider_option_find(p->name);

        if (def == NULL) {
            return ls_error_set(err, LS_E_INVAL,
                                "%.64s is not a provider option. To change a server variable until "
                                "the next restart, use SET GLOBAL",
                                p->name);
        }
        if ((def->flags & LS_OPT_DYNAMIC) == 0) {
            return ls_error_set(err, LS_E_INVAL,
                                "%s cannot be changed on a running node. Set it in "
                                "wsrep_provider_options in the option file, and restart the node",
                                def->name);
        }
    }
    return LS_OK;
}

enum ls_rc ls_set_request_check_shared(const struct ls_set_request *r, const char **refused,
                                       struct ls_error *err)
{
    for (const struct ls_set_pair *p = r->pairs; p < r->pairs + r->count; p++) {
        const char *stored = ls_shared_stored_name(p->name);

        *refused = p->name;
        if (is_for_node(p->name)) {
            return ls_error_set(err, LS_E_INVAL,
                                "%s is not stored with the other settings. Give it in a command of "
                                "its own",
                                p->name);
        }
        LS_TRY(ls_shared_check(stored, p->value, err));
    }
    return LS_OK;
}
