/* See shared_settings.h. */
#include "plugin/ctl/cluster/shared_settings.h"

#include "gcomm/options/option_table.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/settings/rules.h"
#include "plugin/settings/table.h"
#include "wsrep/base/alloc.h"

#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

json_t *ls_ctl_shared_report(const struct ls_ctl_node *n)
{
    return ls_ctl_has_status(n) ? ls_ctl_status_json(n, "lockstep_settings") : NULL;
}

bool ls_ctl_shared_is_ignored(const struct ls_ctl_node *n)
{
    json_auto_t *report = ls_ctl_shared_report(n);

    return ls_ctl_json_true(report, "ignored");
}

char *ls_ctl_shared_obstacle(const struct ls_ctl_cluster *c)
{
    bool is_in_cluster = false;

    LS_EACH_NODE (n, c) {
        if (n->mysql != NULL && n->provider != LS_CTL_LOCKSTEP) {
            return ls_ctl_format("%s does not run Lockstep. Edit the option file of each node",
                                 n->name);
        }
        if (ls_ctl_shared_is_ignored(n)) {
            return ls_ctl_format("%s takes settings only from its option files (" LS_SHARED_VARIABLE
                                 "=no). Under the Helm chart, change the values file and run 'helm "
                                 "upgrade'",
                                 n->name);
        }
        is_in_cluster |= ls_ctl_has_status(n) && ls_ctl_status_number(n, "lockstep_format", 0) > 0;
    }
    if (!is_in_cluster) {
        return ls_ctl_format("no node shows the cluster format. Run the command on a node that has "
                             "quorum, or load the plugin lockstep_status");
    }
    return NULL;
}

json_t *ls_ctl_shared_rows(struct ls_ctl_node *n)
{
    json_t *rows = ls_ctl_rows(n, "%s", LS_SHARED_SELECT);

    return rows == NULL && n->error_number == ER_NO_SUCH_TABLE ? json_array() : rows;
}

bool ls_ctl_shared_has_followed(const struct ls_ctl_node *n, const json_t *rows)
{
    json_auto_t *report = ls_ctl_shared_report(n);
    int64_t stamp = 0;

    LS_EACH_JSON (row, rows) {
        stamp += ls_ctl_json_number(row, "stamp", 0);
    }
    return ls_ctl_json_number(report, "stamp", -1) == stamp;
}

/* Lockstep shows its own options only once they are set. */
char *ls_ctl_shared_value(const struct ls_ctl_node *n, const char *name)
{
    const struct ls_option_def *def = ls_provider_option_find(name);
    const char *value = json_string_value(json_object_get(n->variables, name));

    if (def != NULL) {
        char *shown = ls_ctl_provider_option(n, name);

        if (shown != NULL) {
            return shown;
        }
        value = n->provider == LS_CTL_LOCKSTEP ? def->initial : NULL;
    }
    return value != NULL ? ls_ctl_format("%s", value) : NULL;
}

/* ---- overridden lines ---- */

#define OPTION_PREFIX "wsrep_provider_"

struct search {
    const json_t *rows;
    json_t *last; /* by name: the line that counts, or null if that agrees */
};

/* Whether each item of the first list is in the second. */
static bool is_within(const char *items, const char *list)
{
    LS_AUTO char *copy = ls_strdup(items), *all = ls_ctl_format(",%s,", list);
    char *rest = copy;
    bool is_there = true;

    while (is_there && rest != NULL) {
        LS_AUTO char *item = ls_ctl_format(",%s,", strsep(&rest, ","));

        is_there = strcasestr(all, item) != NULL;
    }
    return is_there;
}

/* given is the line's name, and shared the value of the row that stands for it. */
static bool agrees(const char *given, const char *value, const char *shared)
{
    int64_t number;
    bool on, shared_on;

    if (strcmp(given, "character_set_server") == 0) {
        LS_AUTO char *charset = ls_ctl_format("%.*s", (int)strcspn(shared, "_"), shared);

        return strcasecmp(strcasecmp(value, "utf8") == 0 ? "utf8mb3" : value, charset) == 0;
    }
    if (ls_shared_is_option(given)) {
        return ls_shared_is_same(given, value, shared);
    }
    if (ls_option_parse_bool(value, &on) && ls_option_parse_bool(shared, &shared_on)) {
        return on == shared_on;
    }
    LS_AUTO char *plain =
        strcmp(given, "expire_logs_days") == 0 ? ls_ctl_format("%.0f", strtod(value, NULL) * 86400)
        : ls_option_parse_int(value, &number)  ? ls_ctl_format("%lld", (long long)number)
                                               : ls_strdup(value);
    /* A list of flags such as optimizer_switch names only those that it changes. */
    return ls_shared_is_same(given, plain, shared) ||
           (is_within(value, shared) && (strchr(value, '=') != NULL || is_within(shared, value)));
}

static void note(const struct search *search, const struct ls_ctl_setting *s, const char *given,
                 const char *value)
{
    const char *name = ls_shared_stored_name(given);
    /* A character set and a collation do not replace each other. */
    const char *key = strcmp(given, "character_set_server") == 0 ? given : name;

    LS_EACH_JSON (row, search->rows) {
        if (!ls_ctl_json_is(row, "name", name) || !ls_shared_is_allowed(name)) {
            continue;
        }
        LS_AUTO char *text = ls_ctl_format("%s=%s", given, value);
        json_object_set_new(search->last, key,
                            agrees(given, value, ls_ctl_json_get(row, "value"))
                                ? json_null()
                                : json_pack("{s:s, s:o, s:i, s:o}", "name", name, "path",
                                            ls_ctl_json_text(s->path), "line", s->line, "text",
                                            ls_ctl_json_text(text)));
    }
}

static char *with_underscores(const char *name)
{
    char *copy = ls_strdup(name);

    for (char *at = copy; (at = strpbrk(at, "-.")) != NULL;) {
        *at = '_';
    }
    return copy;
}

/* MariaDB 11 has a variable for each option of the provider. */
static const char *name_of(const char *variable)
{
    const bool has_prefix = strncmp(variable, OPTION_PREFIX, strlen(OPTION_PREFIX)) == 0;

    for (size_t i = 0; has_prefix && i < ls_provider_option_count; i++) {
        LS_AUTO char *plain = with_underscores(ls_provider_option_defs[i].name);

        if (strcmp(plain, variable + strlen(OPTION_PREFIX)) == 0) {
            return ls_provider_option_defs[i].name;
        }
    }
    return variable;
}

/* A later wsrep_provider_options replaces an earlier one as a whole. */
static void take_options(const struct search *search, const struct ls_ctl_setting *s)
{
    const char *cursor = s->value;
    struct ls_option_pair pair;

    for (size_t i = 0; i < ls_provider_option_count; i++) {
        json_object_del(search->last, ls_provider_option_defs[i].name);
    }
    while (cursor != NULL && ls_options_next_pair(&cursor, &pair, NULL) == LS_OK) {
        note(search, s, pair.name, pair.value);
    }
}

static void take_line(const struct ls_ctl_setting *s, void *search)
{
    LS_AUTO char *name = with_underscores(s->name);

    if (!ls_ctl_is_server_group(s->group)) {
        return;
    }
    if (strcmp(name, OPTION_PREFIX "options") == 0) {
        take_options(search, s);
    } else if (strncmp(name, "skip_", strlen("skip_")) == 0 && !ls_shared_is_allowed(name)) {
        note(search, s, name + strlen("skip_"), "OFF");
    } else {
        note(search, s, name_of(name), s->value != NULL ? s->value : "ON");
    }
}

const struct ls_ctl_node *ls_ctl_node_of_files(const struct ls_ctl_cluster *c)
{
    LS_EACH_NODE (n, c) {
        if (ls_ctl_is_configured(n) && !ls_ctl_shared_is_ignored(n)) {
            return n;
        }
    }
    return NULL;
}

json_t *ls_ctl_overridden_lines(const json_t *rows)
{
    json_auto_t *last = json_object();
    json_t *lines = json_array(), *line;
    const char *name;

    /* main() has reported errors. */
    (void)ls_ctl_option_files_read(take_line, &(struct search){rows, last}, NULL);
    json_object_foreach(last, name, line)
    {
        if (!json_is_null(line)) {
            json_array_append(lines, line);
        }
    }
    return lines;
}
