/* A setting counts as in force only if the node's server shows its value. */
#include "plugin/ctl/cmd/set/report.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/shared_settings.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/settings/rules.h"
#include "plugin/settings/table.h"

#include <string.h>

constexpr int64_t CHANGE_US = 60'000'000;
constexpr int64_t LIST_US = 3'000'000;
constexpr int64_t POLL_US = 100'000;
#define VALUE_COLUMNS 40

enum state { IN_FORCE, PENDING, LATER, UNKNOWN, IGNORED, OVERRIDDEN, FAILED, LATE, STATES };

static const struct {
    const char *word, *advice;
    bool is_problem;
} states[STATES] = {
    [IN_FORCE] = {"in force", NULL, false},
    [PENDING] = {"pending", "A pending setting needs a restart. " LS_CTL_SHARED_RESTART ".", false},
    [LATER] = {"later",
               "A node that could not be asked takes the settings by itself: at once if it runs, "
               "or else when it is back.",
               false},
    [UNKNOWN] = {"unknown", "A node without the plugin lockstep_status cannot report.", false},
    [IGNORED] = {"ignored", "A server with " LS_SHARED_VARIABLE "=no has only its option files.",
                 false},
    [OVERRIDDEN] = {"overridden", "To end an override by SET GLOBAL, set the value again.", true},
    [FAILED] = {"failed",
                "A node goes on without a setting that it cannot take. Set another value, or take "
                "it back with --reset.",
                true},
    [LATE] = {"unconfirmed",
              "A node has not confirmed the settings yet. Run 'lockstepctl status', and then "
              "'lockstepctl set --list'.",
              true},
};

struct survey {
    const struct ls_ctl_cluster *c;
    json_t *rows, *absent;
    bool seen[STATES];
};

static void free_survey(struct survey *s)
{
    json_decref(s->rows);
    json_decref(s->absent);
}

static bool is_awaited(const struct ls_ctl_node *n, const json_t *rows)
{
    json_auto_t *report = ls_ctl_shared_report(n);

    return report != NULL && ls_ctl_is_synced(n) && !ls_ctl_shared_is_ignored(n) &&
           !ls_ctl_shared_has_followed(n, rows);
}

static void refresh(struct ls_ctl_node *n, size_t index, void *ctx)
{
    (void)ls_ctl_refresh(n);
}

static void reconnect(struct ls_ctl_node *n, size_t index, void *ctx)
{
    (void)ls_ctl_connect(n);
}

/* Reads the table anew each time, because another command may change it. False: see the error of
 * `source`. */
static bool take_survey(struct survey *s, struct ls_ctl_cluster *c, struct ls_ctl_node *source,
                        int64_t limit_us)
{
    struct ls_wait wait = ls_wait_begin(limit_us, POLL_US);
    bool is_due;

    s->c = c;
    do {
        json_decref(s->rows);
        s->rows = ls_ctl_shared_rows(source);
        if (s->rows == NULL) {
            return false;
        }
        ls_ctl_cluster_each(c, refresh, NULL);
        is_due = false;
        LS_EACH_NODE (n, c) {
            is_due = is_due || is_awaited(n, s->rows);
        }
    } while (is_due && ls_wait_again(&wait));
    ls_ctl_cluster_each(c, reconnect, NULL); /* for their variables */
    s->absent = c->listed ? json_array() : ls_ctl_missing(c);
    return true;
}

/* A server of another series has other flags in a list such as optimizer_switch. */
static bool is_overridden(const char *name, const char *wanted, const char *value)
{
    return wanted != NULL && value != NULL && ls_shared_kind_of(name) == LS_SHARED_LIVE &&
           strchr(wanted, '=') == NULL && !ls_shared_is_same(name, wanted, value);
}

static json_t *state_row(struct survey *s, const char *node, enum state state, const char *value,
                         const char *reason)
{
    s->seen[state] = true;
    return json_pack("{s:o, s:s, s:o, s:o}", "node", ls_ctl_json_text(node), "state",
                     states[state].word, "value", ls_ctl_json_text(value), "reason",
                     ls_ctl_json_text(reason));
}

/* wanted is NULL for a setting that was taken back. Only a shared setting's value is no secret. */
static json_t *state_on(struct survey *s, const struct ls_ctl_node *n, const char *name,
                        const char *wanted)
{
    json_auto_t *report = ls_ctl_shared_report(n);
    const char *reason =
        json_string_value(json_object_get(json_object_get(report, "waiting"), name));
    const bool shows = n->mysql != NULL && ls_shared_is_allowed(name);
    LS_AUTO char *value = shows ? ls_ctl_shared_value(n, name) : NULL;
    enum state state;

    if (n->mysql == NULL) {
        return state_row(s, n->name, LATER, NULL, n->error);
    }
    if (report == NULL) {
        state = UNKNOWN;
    } else if (ls_ctl_shared_is_ignored(n)) {
        state = IGNORED;
    } else if (!ls_ctl_shared_has_followed(n, s->rows)) {
        state = ls_ctl_is_synced(n) ? LATE : LATER;
    } else if (reason != NULL) {
        state = strcmp(reason, LS_SHARED_PENDING) == 0 ? PENDING : FAILED;
    } else {
        state = is_overridden(name, wanted, value) ? OVERRIDDEN : IN_FORCE;
    }
    return state_row(s, n->name, state, value, state == FAILED ? reason : NULL);
}

/* An array with the state on each data node, for json_decref(). */
static json_t *states_of(struct survey *s, const char *name, const char *wanted)
{
    json_t *all = json_array();

    LS_EACH_NODE (n, s->c) {
        json_array_append_new(all, state_on(s, n, name, wanted));
    }
    LS_EACH_JSON (row, s->absent) {
        if (!ls_ctl_member_is_arbitrator(row)) {
            json_array_append_new(all, state_row(s, ls_ctl_json_get(row, "name"), LATER, NULL,
                                                 "it is missing from the cluster"));
        }
    }
    return all;
}

static enum ls_ctl_exit advise(const struct survey *s)
{
    enum ls_ctl_exit code = LS_CTL_OK;

    for (size_t i = 0; i < STATES; i++) {
        if (s->seen[i] && states[i].advice != NULL) {
            ls_ctl_say(states[i].is_problem ? LS_CTL_WARN : LS_CTL_PLAIN, "%s", states[i].advice);
            code = states[i].is_problem ? LS_CTL_PROBLEM : code;
        }
    }
    return code;
}

/* ---- after a change ---- */

/* MariaDB 11 hands an option on in a form of its own, such as PT259200.000000S for P3D, so a value
 * that means the same is shown as it was given. `given` is NULL for one that was taken back. */
static void say_state(const json_t *on, const char *name, const char *given)
{
    const char *node = ls_ctl_json_get(on, "node"), *reason = ls_ctl_json_get(on, "reason");
    const char *value = ls_ctl_json_get(on, "value");
    const bool has_value = json_is_string(json_object_get(on, "value"));

    if (ls_ctl_json_is(on, "state", states[IN_FORCE].word)) {
        ls_ctl_say(LS_CTL_GOOD, "%s: %s %s%s", node, name, has_value ? "= " : "was taken back",
                   has_value && given != NULL && ls_shared_is_same(name, given, value) ? given
                                                                                       : value);
    } else {
        ls_ctl_say(LS_CTL_WARN, "%s: %s: %s%s%s", node, name, ls_ctl_json_get(on, "state"),
                   reason[0] != '\0' ? ": " : "", reason);
    }
}

enum ls_ctl_exit ls_set_report_change(struct ls_ctl_cluster *c, struct ls_ctl_node *origin,
                                      json_t *values)
{
    LS_AUTO_BY(free_survey) struct survey s = {};
    const char *name;
    json_t *value;

    if (!take_survey(&s, c, origin, CHANGE_US)) {
        return ls_ctl_fail(LS_CTL_PROBLEM,
                           "The change is stored, but %s then failed: %s. Run 'lockstepctl set "
                           "--list'",
                           origin->name, origin->error);
    }
    json_t *changed = json_array();
    json_object_foreach(values, name, value)
    {
        json_auto_t *all = states_of(&s, name, json_string_value(value));

        LS_EACH_JSON (on, all) {
            say_state(on, name, json_string_value(value));
            json_object_set_new(on, "option", ls_ctl_json_text(name));
            json_object_set(on, "value", value);
            json_array_append(changed, on);
        }
    }
    ls_ctl_print_json(json_pack("{s:o}", "changed", changed));
    return advise(&s);
}

/* ---- the list ---- */

/* "pending on a, b; overridden on c (151)", or that it is in force. For free(). */
static char *summary(const json_t *all)
{
    struct ls_ctl_buf text = {};

    for (size_t i = IN_FORCE + 1; i < STATES; i++) {
        bool is_first = true;

        LS_EACH_JSON (on, all) {
            if (!ls_ctl_json_is(on, "state", states[i].word)) {
                continue;
            }
            if (is_first) {
                ls_ctl_buf_add(&text, "%s%s on ", text.size > 0 ? "; " : "", states[i].word);
            }
            ls_ctl_buf_add(&text, "%s%s", is_first ? "" : ", ", ls_ctl_json_get(on, "node"));
            if (i == OVERRIDDEN || i == FAILED) {
                ls_ctl_buf_add(&text, " (%s)",
                               ls_ctl_json_get(on, i == FAILED ? "reason" : "value"));
            }
            is_first = false;
        }
    }
    return text.text != NULL ? text.text : ls_ctl_format("%s", states[IN_FORCE].word);
}

/* The rows by their names, and an empty one for what a node keeps until its restart. */
static json_t *listed_rows(const struct survey *s)
{
    json_t *listed = json_object(), *state;
    const char *name;

    LS_EACH_JSON (row, s->rows) {
        json_object_set(listed, ls_ctl_json_get(row, "name"), row);
    }
    LS_EACH_NODE (n, s->c) {
        json_auto_t *report = ls_ctl_shared_report(n);

        json_object_foreach(json_object_get(report, "waiting"), name, state)
        {
            if (json_object_get(listed, name) == NULL) {
                json_object_set_new(listed, name, json_object());
            }
        }
    }
    return listed;
}

static json_t *add_line(struct ls_ctl_table *t, struct survey *s, const char *name,
                        const json_t *row)
{
    const char *stored = json_string_value(json_object_get(row, "value"));
    const char *value = stored == NULL || ls_shared_is_allowed(name) ? stored : "(not shown)";
    json_t *all = states_of(s, name, stored);
    LS_AUTO char *state = summary(all);

    ls_ctl_cell(t, LS_CTL_PLAIN, "%s", name);
    ls_ctl_cell(t, LS_CTL_PLAIN, "%.*s%s", VALUE_COLUMNS, value != NULL ? value : "(taken back)",
                value != NULL && strlen(value) > VALUE_COLUMNS ? "..." : "");
    ls_ctl_cell(t, LS_CTL_PLAIN, "%.19s", ls_ctl_json_get(row, "changed"));
    ls_ctl_cell(t, LS_CTL_PLAIN, "%s", ls_ctl_json_get(row, "changed_by"));
    ls_ctl_cell(t, strcmp(state, states[IN_FORCE].word) == 0 ? LS_CTL_GOOD : LS_CTL_WARN, "%s",
                state);
    return json_pack("{s:o, s:o, s:O?, s:O?, s:o}", "name", ls_ctl_json_text(name), "value",
                     ls_ctl_json_text(value), "changed", json_object_get(row, "changed"),
                     "changed_by", json_object_get(row, "changed_by"), "nodes", all);
}

static json_t *say_overridden_lines(const struct survey *s)
{
    const struct ls_ctl_node *n = ls_ctl_node_of_files(s->c);
    json_t *lines = n != NULL ? ls_ctl_overridden_lines(s->rows) : json_array();

    LS_EACH_JSON (line, lines) {
        ls_ctl_say(LS_CTL_PLAIN, "The cluster's %s overrides %s in line %d of %s on this machine.",
                   ls_ctl_json_get(line, "name"), ls_ctl_json_get(line, "text"),
                   (int)ls_ctl_json_number(line, "line", 0), ls_ctl_json_get(line, "path"));
    }
    return lines;
}

enum ls_ctl_exit ls_set_report_list(struct ls_ctl_cluster *c)
{
    LS_AUTO_BY(free_survey) struct survey s = {};
    struct ls_ctl_node *source = c->nodes[0];
    const char *name;
    json_t *row;

    LS_EACH_NODE (n, c) {
        source = !ls_ctl_is_synced(source) && ls_ctl_is_synced(n) ? n : source;
    }
    if (source->mysql == NULL || !take_survey(&s, c, source, LIST_US)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s", source->name, source->error);
    }
    json_auto_t *listed = listed_rows(&s);
    json_t *settings = json_array();
    if (json_object_size(listed) == 0) {
        ls_ctl_say(LS_CTL_PLAIN, "The cluster has no shared settings.");
    } else {
        struct ls_ctl_table *t = ls_ctl_table_new("NAME|VALUE|CHANGED (UTC)|BY|STATE");

        json_object_foreach(listed, name, row)
        {
            json_array_append_new(settings, add_line(t, &s, name, row));
        }
        ls_ctl_table_print(t);
    }
    ls_ctl_print_json(json_pack("{s:o, s:o}", "settings", settings, "overridden_lines",
                                say_overridden_lines(&s)));
    return advise(&s);
}
