/* The checks of lockstepctl status. An error: a node cannot serve, or data is at risk. A warning:
 * the cluster is degraded. A note: intended or harmless. */
#include "plugin/ctl/status/problems.h"

#include "gcomm/options/cluster_url.h"
#include "plugin/ctl/backup/health.h"
#include "plugin/ctl/frame/fenced.h"
#include "plugin/ctl/frame/login.h"
#include "plugin/ctl/frame/members.h"
#include "plugin/ctl/frame/mismatches.h"
#include "wsrep/base/status_socket.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define BEHIND_S 5 /* as the health endpoint */
#define CERTIFICATE_DAYS 30

enum level { ERROR, WARNING, NOTE, LEVELS };

struct findings {
    json_t *lists[LEVELS];
};

/* Several nodes may report the same thing about the cluster; it is listed once. */
static LS_CTL_PRINTF(4, 5) void add(struct findings *f, enum level level, const char *node,
                                    const char *fmt, ...)
{
    static const char *const names[] = {"error", "warning", "note"};
    struct ls_ctl_buf text = {0};
    json_t *entry, *other;
    va_list args;
    size_t i;

    va_start(args, fmt);
    ls_ctl_buf_vadd(&text, fmt, args);
    va_end(args);
    entry = json_pack("{s:s, s:o*, s:o}", "level", names[level], "node",
                      node != NULL ? ls_ctl_json_text(node) : NULL, "text",
                      ls_ctl_json_text(text.text));
    ls_ctl_buf_free(&text);
    json_array_foreach(f->lists[level], i, other)
    {
        if (json_equal(entry, other)) {
            json_decref(entry);
            return;
        }
    }
    json_array_append_new(f->lists[level], entry);
}

static bool has(const struct ls_ctl_node *n, const char *name)
{
    return ls_ctl_status(n, name)[0] != '\0';
}

static bool is_starting(const struct ls_ctl_node *n)
{
    return n->without_sql && ls_ctl_status_is(n, LS_STATUS_STARTING, "ON");
}

static void report_fence(struct findings *f, const struct ls_ctl_node *n)
{
    struct ls_fence fence;

    if (ls_ctl_stored_fence(n, &fence)) {
        add(f, ERROR, n->name,
            "is fenced by %s for a migration to Galera. Go on with 'lockstepctl migrate switch', "
            "or call it off with 'lockstepctl migrate unfence'",
            fence.owner);
    } else {
        add(f, ERROR, n->name,
            "is fenced (wsrep_reject_queries)%s. After 'lockstepctl migrate fence', go on with "
            "'migrate switch', or call it off with 'migrate unfence'",
            ls_ctl_has_quorum(n) ? "" : ", and has no quorum");
    }
}

static void check_state(struct findings *f, const struct ls_ctl_node *n)
{
    const char *state = ls_ctl_status(n, "wsrep_local_state_comment");
    const char *waiting = ls_ctl_status(n, "lockstep_waiting_for");
    const char *transfer = ls_ctl_status(n, "lockstep_transfer");

    if (strcmp(state, "Inconsistent") == 0) {
        add(f, ERROR, n->name,
            "is inconsistent and has left the cluster. Restart it: it gets an SST");
    } else if (is_starting(n)) {
        add(f, ls_ctl_has_quorum(n) ? WARNING : ERROR, n->name, "%s", n->error);
    } else if (ls_ctl_status_is(n, "wsrep_cluster_status", "Disconnected")) {
        add(f, ERROR, n->name, "is disconnected from the cluster. See its error log");
    } else if (ls_ctl_is_fenced(n)) {
        report_fence(f, n);
    } else if (!ls_ctl_has_quorum(n)) {
        add(f, ERROR, n->name, "has no quorum, and commits nothing%s%s",
            *waiting != '\0' ? ": " : "", waiting);
    } else if (ls_ctl_status_is(n, "lockstep_flow_control_left", "ON")) {
        add(f, WARNING, n->name, "applies too slowly: it has left flow control and is catching up");
    } else if (strcmp(state, "Donor/Desynced") == 0) {
        add(f, WARNING, n->name, "%s",
            *transfer != '\0' ? transfer : "is a donor, or is desynced (wsrep_desync)");
    } else if (strcmp(state, "Synced") != 0) {
        add(f, WARNING, n->name, "is %s, not Synced%s%s", state, *transfer != '\0' ? ": " : "",
            transfer);
    } else if (n->mysql != NULL && !ls_ctl_status_is(n, "wsrep_ready", "ON")) {
        add(f, ERROR, n->name, "is not ready: statements get error 1047");
    } else if (*transfer != '\0') {
        add(f, NOTE, n->name, "%s", transfer);
    }
}

static void check_progress(struct findings *f, const struct ls_ctl_node *n, bool long_ddl)
{
    int64_t behind = ls_ctl_status_number(n, "lockstep_behind_seconds", 0);

    if (has(n, "lockstep_stuck")) {
        add(f, ERROR, n->name, "is stalled: %s", ls_ctl_status(n, "lockstep_stuck"));
    }
    if (ls_ctl_status_is(n, "lockstep_apply_stalled", "ON")) {
        add(f, ERROR, n->name, "is stalled: %s", ls_ctl_status(n, "lockstep_apply_wait"));
    } else if (has(n, "lockstep_apply_wait") && !long_ddl) {
        add(f, WARNING, n->name, "commits wait: %s", ls_ctl_status(n, "lockstep_apply_wait"));
    }
    if (behind >= BEHIND_S) {
        add(f, WARNING, n->name,
            "receives commits %" PRId64 " s late. Check its network link and the disk of its log",
            behind);
    }
    if (has(n, "lockstep_flow_control_by")) {
        add(f, WARNING, NULL, "Flow control pauses writes: %s",
            ls_ctl_status(n, "lockstep_flow_control_by"));
    } else if (!has(n, "lockstep_version") &&
               ls_ctl_status_is(n, "wsrep_flow_control_requested", "true")) {
        add(f, WARNING, n->name, "triggers flow control, which pauses writes on all nodes");
    }
}

static void check_setup(struct findings *f, const struct ls_ctl_node *n)
{
    int64_t days = ls_ctl_status_number(n, "lockstep_certificate_days", CERTIFICATE_DAYS);

    if (ls_ctl_status_is(n, "lockstep_other_component", "ON")) {
        add(f, ERROR, n->name,
            "sees another primary component (split brain). The writes of one side will be lost: "
            "stop one side now");
    }
    if (ls_ctl_status_is(n, "lockstep_log_disk_full", "ON")) {
        add(f, ERROR, n->name, "the disk of its write-set log is nearly full. Free some space");
    }
    if (ls_ctl_status(n, "lockstep_certificate_days")[0] == '-') {
        add(f, ERROR, n->name, "its certificate has expired, so new connections fail. Renew it");
    } else if (days < CERTIFICATE_DAYS) {
        add(f, WARNING, n->name, "its certificate expires in %" PRId64 " days. Renew it", days);
    }
    if (has(n, "lockstep_server_missing")) {
        add(f, WARNING, n->name, "its server lacks internals that Lockstep needs: %s",
            ls_ctl_status(n, "lockstep_server_missing"));
    }
    if (n->provider == LS_CTL_LOCKSTEP && n->mysql != NULL && !has(n, "lockstep_version")) {
        add(f, NOTE, n->name,
            "has no status plugin, so some checks are skipped. Add "
            "plugin-load-add=lockstep_status");
    }
}

/* A node whose SQL port fails may still be a healthy member, which its row then shows. */
static void check_connection(struct findings *f, const struct ls_ctl_node *n, const json_t *row)
{
    const char *name = ls_ctl_json_get(row, "name");
    bool member = ls_ctl_member_is(row, "member") && !ls_ctl_member_is(row, "stale");

    if (n->mysql != NULL || is_starting(n) || json_is_false(json_object_get(row, "reachable"))) {
        return;
    }
    if (member && ls_ctl_login_refused(n)) {
        add(f, NOTE, NULL,
            "Some nodes refuse this account over TCP, and are shown as the cluster sees them. For "
            "their own checks, give --user and --password");
    } else if (member &&
               (n->address[0] == '\0' || strcmp(ls_ctl_json_get(row, "state"), "Joining") == 0)) {
        add(f, NOTE, name, "%s", n->address[0] == '\0' ? n->error : "takes no SQL yet");
    } else {
        add(f, member || n->without_sql ? WARNING : ERROR,
            strcmp(name, n->address) != 0 ? name : NULL, "%s", n->error);
    }
}

static void check_member(struct findings *f, const json_t *rows, size_t place)
{
    const json_t *row = json_array_get(rows, place);
    const char *name = ls_ctl_json_get(row, "name"), *state = ls_ctl_json_get(row, "state");
    int64_t silent = ls_ctl_json_number(row, "silent_seconds", -1);
    bool current = !ls_ctl_member_is(row, "stale");

    if (json_is_false(json_object_get(row, "reachable"))) {
        add(f, ERROR, name, "is unreachable%s%s", silent >= 0 ? ", silent for " : "",
            silent >= 0 ? ls_ctl_duration(silent * 1000000).text : "");
    } else if (current && json_object_get(row, "quorum") == NULL && *state != '\0' &&
               strcmp(state, "Synced") != 0) {
        add(f, WARNING, name, "is %s, not Synced", state);
    }
    if (current && ls_ctl_member_is(row, "drained")) {
        add(f, NOTE, name,
            "is drained, or rejects queries. 'lockstepctl undrain' there ends a drain");
    }
    if (place > 0 && *name != '\0' &&
        strcmp(name, ls_ctl_json_get(json_array_get(rows, place - 1), "name")) == 0) {
        add(f, WARNING, name, "is the name of several nodes. Give each its own wsrep_node_name");
    }
}

static bool has_group_address(const json_t *rows, const char *address)
{
    const json_t *row;
    size_t i;

    json_array_foreach(rows, i, row)
    {
        if (strcmp(ls_ctl_json_get(row, "group_address"), address) == 0) {
            return true;
        }
    }
    return false;
}

/* A node that has stopped or crashed is no member any more, so only the configuration shows that it
 * is missing. It is named if the addresses are spelled as the members spell theirs. */
static void check_size(struct findings *f, const struct ls_ctl_node *witness, const json_t *rows)
{
    struct ls_cluster_url *url = ls_ctl_alloc(sizeof(*url));
    size_t size = (size_t)ls_ctl_status_number(witness, "wsrep_cluster_size", 0), unmatched = 0;
    struct ls_ctl_buf missing = {0};

    if (ls_cluster_url_parse(ls_ctl_variable(witness, "wsrep_cluster_address"), url, NULL) ==
            LS_OK &&
        url->count > size) {
        for (size_t i = 0; i < url->count; i++) {
            if (!has_group_address(rows, url->peers[i])) {
                ls_ctl_buf_add(&missing, "%s%s",
                               unmatched++ > 0 ? ", " : ". Missing: ", url->peers[i]);
            }
        }
        add(f, WARNING, NULL, "The cluster has %zu of the %zu nodes in wsrep_cluster_address%s",
            size, url->count, unmatched == url->count - size ? missing.text : "");
    }
    ls_ctl_buf_free(&missing);
    free(url);
}

static bool check_long_ddl(struct findings *f, const struct ls_ctl_cluster *c)
{
    bool found = false;

    for (size_t i = 0; i < c->count && !found; i++) {
        json_t *ddl = ls_ctl_status_json(c->nodes[i], "lockstep_long_ddl");
        const char *table = ls_ctl_json_get(ddl, "table"), *advice = ls_ctl_json_get(ddl, "advice");

        found = ls_ctl_has_status(c->nodes[i]) && json_is_object(ddl);
        if (found) {
            add(f, WARNING, NULL, "%s%s%s from %s has blocked writes for %s%s%s",
                ls_ctl_json_get(ddl, "statement"), *table != '\0' ? " " : "", table,
                ls_ctl_json_get(ddl, "node"),
                ls_ctl_duration(ls_ctl_json_number(ddl, "seconds", 0) * 1000000).text,
                *advice != '\0' ? ". " : "", advice);
        }
        json_decref(ddl);
    }
    return found;
}

static void check_mismatches(struct findings *f, const struct ls_ctl_cluster *c)
{
    json_t *all = ls_ctl_mismatches(c);

    for (size_t i = 0; i < json_array_size(all); i++) {
        char *text = ls_ctl_mismatch_text(json_array_get(all, i));
        char *fix = ls_ctl_mismatch_fix(json_array_get(all, i));

        add(f, WARNING, NULL, "%s %s", text, fix);
        free(text);
        free(fix);
    }
    json_decref(all);
}

static void check_archive(struct findings *f, const struct ls_ctl_node *witness)
{
    json_t *findings = ls_archive_findings(witness), *finding;
    size_t i;

    json_array_foreach(findings, i, finding)
    {
        add(f, json_is_true(json_object_get(finding, "warning")) ? WARNING : NOTE, NULL, "%s",
            ls_ctl_json_get(finding, "text"));
    }
    json_decref(findings);
}

static void check_cluster(struct findings *f, const struct ls_ctl_node *witness, const json_t *rows)
{
    if (!ls_ctl_has_quorum(witness)) {
        add(f, NOTE, NULL,
            "Start the missing nodes. If they are lost for good, see 'lockstepctl recover --help'");
        return;
    }
    check_size(f, witness, rows);
    check_archive(f, witness);
    if (has(witness, "lockstep_format_enables") && !has(witness, "lockstep_format_obstacle")) {
        add(f, NOTE, NULL, "'lockstepctl upgrade-format' would enable %s",
            ls_ctl_status(witness, "lockstep_format_enables"));
    }
}

static void check_schema_change(struct findings *f, const struct ls_ctl_cluster *c)
{
    for (size_t i = 0; i < c->count; i++) {
        json_t *change = ls_ctl_status_json(c->nodes[i], "wsrep_schema_change");
        bool fenced = strcmp(ls_ctl_json_get(change, "method"), "fenced") == 0;
        bool found =
            ls_ctl_has_quorum(c->nodes[i]) && json_is_true(json_object_get(change, "member"));
        struct ls_ctl_buf name = {0}, word = {0};

        if (found) {
            ls_ctl_buf_sql(&name, "`%s`.`%s`", ls_ctl_json_get(change, "schema"),
                           ls_ctl_json_get(change, "table"));
            ls_ctl_buf_shell(&word, name.text);
            add(f, WARNING, NULL,
                "lockstepctl alter has a change of %s open: %sSSTs wait. If that command has "
                "ended, run it again, or: lockstepctl alter %s --cancel",
                name.text, fenced ? "writes to the table are refused, and " : "", word.text);
        }
        ls_ctl_buf_free(&name);
        ls_ctl_buf_free(&word);
        json_decref(change);
        if (found) {
            return;
        }
    }
}

json_t *ls_ctl_problems(const struct ls_ctl_cluster *c, const struct ls_ctl_node *witness,
                        const json_t *rows, json_t *const *row_of)
{
    struct findings f = {{json_array(), json_array(), json_array()}};
    bool long_ddl = check_long_ddl(&f, c);

    check_mismatches(&f, c);
    check_schema_change(&f, c);
    for (size_t i = 0; i < c->count; i++) {
        const struct ls_ctl_node *n = c->nodes[i];

        check_connection(&f, n, row_of[i]);
        if (!ls_ctl_has_status(n)) {
            continue;
        }
        if (n->provider == LS_CTL_NO_PROVIDER) {
            add(&f, ERROR, n->name, "has no wsrep provider. Check wsrep_provider and wsrep_on");
            continue;
        }
        if (n != witness && ls_ctl_has_quorum(n) && !n->without_sql &&
            !ls_ctl_status_is(n, "wsrep_cluster_state_uuid",
                              ls_ctl_status(witness, "wsrep_cluster_state_uuid"))) {
            add(&f, ERROR, n->name, "is in another cluster than %s: the cluster state UUIDs differ",
                witness->name);
        }
        check_state(&f, n);
        check_progress(&f, n, long_ddl);
        check_setup(&f, n);
    }
    /* A fenced node is isolated on purpose. */
    bool fenced = witness != NULL && ls_ctl_is_fenced(witness) && !ls_ctl_has_quorum(witness);
    for (size_t i = 0; i < json_array_size(rows) && !fenced; i++) {
        check_member(&f, rows, i);
    }
    if (witness != NULL && !fenced) {
        check_cluster(&f, witness, rows);
    }
    for (enum level level = WARNING; level < LEVELS; level++) {
        json_array_extend(f.lists[ERROR], f.lists[level]);
        json_decref(f.lists[level]);
    }
    return f.lists[ERROR];
}
