/* The server decides whether a setting takes effect. Our own parser only names the line at fault.
 */
#include "plugin/ctl/host/option_effect.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/server_options.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/base/options.h"
#include "wsrep/os/address.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define SUFFIX "-lockstep-trial"
#define HIDDEN "********"
#define TRIAL_GROUP "mysqld" SUFFIX
#define TRIAL_SCRIPT_GROUP "sst" SUFFIX

/* ---- the other files ---- */

struct conflicts {
    char *node, *no_network, *bootstrap;
};

static bool is_on(const char *value)
{
    bool on = true;

    return value == NULL || !ls_option_parse_bool(value, &on) || on;
}

static void set_place(char **place, const struct ls_ctl_setting *s)
{
    free(*place);
    *place = is_on(s->value) ? ls_ctl_format("%s in %s, line %d", s->name, s->path, s->line) : NULL;
}

static void look_for_conflict(const struct ls_ctl_setting *s, void *ctx)
{
    struct conflicts *c = ctx;

    if (!ls_ctl_is_server_group(s->group)) {
        return;
    }
    if (strcmp(s->name, "wsrep-on") == 0) {
        set_place(&c->node, s);
    } else if (strcmp(s->name, "skip-networking") == 0) {
        set_place(&c->no_network, s);
    } else if (strcmp(s->name, "wsrep-new-cluster") == 0) {
        set_place(&c->bootstrap, s);
    }
}

bool ls_setup_effect_is_node(void)
{
    struct conflicts c = {};

    (void)ls_ctl_option_files_read(look_for_conflict, &c, NULL);
    bool is_node = c.node != NULL;
    free(c.bootstrap);
    free(c.node);
    free(c.no_network);
    return is_node;
}

static char *own_dir(void)
{
    const char *path = ls_setup_settings_path();

    return ls_ctl_format("%.*s", (int)(strrchr(path, '/') - path), path);
}

enum ls_ctl_exit ls_setup_effect_check_others(bool is_node)
{
    struct conflicts c = {};
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err;
    LS_AUTO char *dir = own_dir();

    if (ls_ctl_file_choice.none || ls_ctl_file_choice.only != NULL) {
        code = ls_ctl_fail(LS_CTL_USAGE, "This command sets up the server of the default option "
                                         "files. Omit --defaults-file and --no-defaults");
    } else if (ls_ctl_option_files_read(look_for_conflict, &c, &err) != LS_OK) {
        code = ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
    } else if (c.node != NULL && !is_node) {
        code = ls_ctl_fail(
            LS_CTL_REFUSED,
            "This server is a cluster node already (%s), and nothing was changed. "
            "See 'lockstepctl adopt', or first 'lockstepctl migrate' if it runs Galera. "
            "If that cluster is lost, stop the server, and restore or empty its data directory "
            "first",
            c.node);
    } else if (c.no_network != NULL) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "%s conflicts with the cluster's settings, and nothing was changed. "
                           "Remove that line",
                           c.no_network);
    } else if (c.bootstrap != NULL) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "%s would make each start a new cluster, and nothing was changed. "
                           "Remove that line",
                           c.bootstrap);
    } else if (ls_setup_place_lacking() != NULL) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "The server reads no directory of option files, and nothing was "
                           "changed. Create %s, and add the line '!includedir %s' at the end of %s",
                           dir, dir, ls_setup_place_lacking());
    }
    free(c.bootstrap);
    free(c.node);
    free(c.no_network);
    return code;
}

/* ---- the trial ---- */

struct trial {
    json_t *values; /* the server's; NULL: see complaint */
    struct ls_error complaint;
    json_t *lost;   /* the names of our settings that it has otherwise: true once explained */
    json_t *script; /* our settings in [sst] */
    const char *path;
    bool behind;   /* the parser has passed the copy */
    json_t *lines; /* that override them */
};

/* A later file may choose for itself where the cluster does not depend on it. */
static bool holds(const struct ls_ctl_setting *s, const json_t *values)
{
    const char *found = ls_ctl_json_get(values, s->name);
    const char *wanted = s->value != NULL ? s->value : "ON";

    if (strcmp(s->name, "plugin-load-add") == 0) {
        return json_object_get(values, "lockstep") != NULL;
    }
    if (strcmp(s->name, "bind-address") == 0) {
        return !ls_address_is_loopback(found);
    }
    if (strcmp(s->name, "log-bin") == 0) {
        return found[0] != '\0' && found[0] != '('; /* "(No default value)" */
    }
    if (strncmp(s->name, "maximum-", strlen("maximum-")) ==
            0 || /* the server shows none of these */
        strcmp(s->name, "expire-logs-days") == 0 ||
        strcmp(s->name, "max-binlog-size") == 0) {
        return true;
    }
    if (strcmp(found, "TRUE") == 0) {
        return is_on(wanted);
    }
    return strcasecmp(found, wanted) == 0 || strcmp(s->name, "wsrep-slave-threads") == 0 ||
           strcmp(s->name, "innodb-flush-log-at-trx-commit") == 0 ||
           strncmp(s->name, "lockstep-health-", strlen("lockstep-health-")) == 0;
}

/* A value that the server hides counts as lost only if a later line sets it. */
static void compare(const struct ls_ctl_setting *s, void *ctx)
{
    struct trial *t = ctx;

    if (strcmp(s->group, TRIAL_SCRIPT_GROUP) == 0) {
        json_object_set_new_nocheck(t->script, s->name,
                                    json_string_nocheck(s->value != NULL ? s->value : ""));
    } else if (strcmp(s->group, TRIAL_GROUP) == 0 && !holds(s, t->values)) {
        json_object_set_new_nocheck(
            t->lost, s->name,
            json_boolean(strcmp(ls_ctl_json_get(t->values, s->name), HIDDEN) == 0));
    }
}

/* The server has refused its options, perhaps because of a line that overrides one of ours. */
static void suspect(const struct ls_ctl_setting *s, void *ctx)
{
    struct trial *t = ctx;
    LS_AUTO char *variable = ls_ctl_format("%s", s->name);

    for (char *dash = variable; (dash = strchr(dash, '-')) != NULL;) {
        *dash = '_';
    }
    if (strstr(t->complaint.text, variable) != NULL) {
        json_object_set_new_nocheck(t->lost, s->name, json_true());
    }
}

/* The server says nothing of [sst]. */
static bool overrides_script(const struct trial *t, const struct ls_ctl_setting *s)
{
    return ls_ctl_group_is(s->group, "sst") && json_object_get(t->script, s->name) != NULL &&
           strcmp(ls_ctl_json_get(t->script, s->name), s->value != NULL ? s->value : "") != 0;
}

/* plugin-load drops what earlier lines have added. */
static void blame(const struct ls_ctl_setting *s, void *ctx)
{
    struct trial *t = ctx;
    const char *name = strcmp(s->name, "plugin-load") == 0       ? "plugin-load-add"
                       : strcmp(s->name, "plugin-load-add") == 0 ? ""
                                                                 : s->name;

    if (strcmp(s->group, TRIAL_GROUP) == 0) {
        t->behind = t->behind || ls_file_is_same(s->path, t->path);
    } else if (t->behind && (overrides_script(t, s) || (ls_ctl_is_server_group(s->group) &&
                                                        json_object_get(t->lost, name) != NULL))) {
        json_object_set_new_nocheck(t->lost, name, json_true());
        json_array_append_new(t->lines, json_pack("{s:s,s:o,s:i}", "name", s->name, "path",
                                                  json_string_nocheck(s->path), "line", s->line));
    }
}

static char *with_suffix(const char *text)
{
    struct ls_ctl_buf copy = {};

    for (size_t size; *text != '\0'; text += size + (text[size] == '\n')) {
        size = strcspn(text, "\n");
        if (text[0] == '[') {
            ls_ctl_buf_add(&copy, "%.*s" SUFFIX "]\n", (int)size - 1, text);
        } else {
            ls_ctl_buf_add(&copy, "%.*s\n", (int)size, text);
        }
    }
    return copy.text;
}

/* For a setting that is lost although no line overrides it. */
static enum ls_ctl_exit refuse_unexplained(const struct trial *t, const char *name)
{
    LS_AUTO char *files = ls_local_server_own_files(), *dir = own_dir();
    enum ls_ctl_exit code;

    if (strcmp(name, "plugin-load-add") == 0) {
        code = ls_ctl_fail(LS_CTL_FAILED,
                           "The server cannot load the status plugin, and nothing was changed. "
                           "Install lockstep_status.so, built for its series, into %s",
                           ls_ctl_json_get(t->values, "plugin-dir"));
    } else if (files != NULL) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "The server runs with %s, under which %s would not take effect. Nothing "
                           "was changed: start it without that, or end that file with "
                           "'!includedir %s'",
                           files, ls_setup_settings_path(), dir);
    } else {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "The server would have %s=%s in spite of %s, and nothing was changed. "
                           "Remove what sets it: see 'mariadbd --print-defaults'",
                           name, ls_ctl_json_get(t->values, name), ls_setup_settings_path());
    }
    return code;
}

enum ls_ctl_exit ls_setup_effect_find_overrides(const char *text, json_t *lines)
{
    const char *own = ls_setup_settings_path(), *name;
    LS_AUTO char *path = ls_ctl_format("%.*s.trial.cnf", (int)(strlen(own) - strlen(".cnf")), own);
    LS_AUTO char *copy = with_suffix(text);
    struct trial t = {.lost = json_object(), .script = json_object(), .path = path, .lines = lines};
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err;
    json_t *explained;
    enum ls_rc rc = ls_host_put_file(path, 0644, NULL, copy, &err);

    t.values = rc == LS_OK ? ls_setup_ask_values(SUFFIX, &t.complaint) : NULL;
    rc = rc != LS_OK
             ? rc
             : ls_ctl_option_file_read(path, t.values != NULL ? compare : suspect, &t, &err);
    rc = rc != LS_OK ? rc : ls_ctl_option_files_read(blame, &t, &err);
    if (rc != LS_OK) {
        code = ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    } else if (t.values == NULL && json_array_size(lines) == 0) {
        code = ls_ctl_fail(LS_CTL_REFUSED, "%s", t.complaint.text);
    }
    (void)ls_file_unlink(path, NULL);
    json_object_foreach(t.lost, name, explained)
    {
        code = code != LS_CTL_OK || json_is_true(explained) ? code : refuse_unexplained(&t, name);
    }
    json_decref(t.values);
    json_decref(t.lost);
    json_decref(t.script);
    return code;
}

enum ls_ctl_exit ls_setup_effect_refuse(const json_t *line)
{
    bool plugins = ls_ctl_json_is(line, "name", "plugin-load");

    return ls_ctl_fail(LS_CTL_REFUSED,
                       "%s in %s, line %d conflicts with the cluster's settings, and nothing was "
                       "changed. %s",
                       ls_ctl_json_get(line, "name"), ls_ctl_json_get(line, "path"),
                       (int)ls_ctl_json_number(line, "line", 0),
                       plugins ? "Write plugin_load_add there" : "Remove that line");
}

enum ls_ctl_exit ls_setup_effect_prove(const char *text)
{
    json_auto_t *lines = json_array();
    enum ls_ctl_exit code = ls_setup_effect_find_overrides(text, lines);

    if (code == LS_CTL_OK && json_array_size(lines) > 0) {
        code = ls_setup_effect_refuse(json_array_get(lines, 0));
    }
    return code;
}
