/* See print.h. */
#include "plugin/ctl/cmd/diagnose/print.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/diagnose/blockers.h"
#include "plugin/ctl/cmd/diagnose/calm.h"

#include <inttypes.h>
#include <string.h>

#define BLOCKERS_SHOWN 5
#define LOCKS_SHOWN 3

/* Every commit passes these, so none names a cause. */
static const struct {
    const char *name, *meaning;
    const char *column; /* of the table above, which helps if commits are slow */
} steps[] = {
    {"send", "being sent", NULL},
    {"quorum", "waiting for a quorum to store them", "LOG SYNC and ROUND TRIP"},
    {"turn", "waiting for earlier write-sets to commit on this node", "QUEUE"},
    {"engine", "committing in InnoDB and the binary log", NULL},
    {"finish", "waiting for the last sync or for other nodes, before the OK", NULL},
};
#define STEPS (sizeof(steps) / sizeof(steps[0]))

static struct ls_ctl_short span(const json_t *o, const char *key)
{
    const int64_t seconds = ls_ctl_json_number(o, key, 0);

    return seconds > 0 ? ls_ctl_duration(seconds * 1000000) : (struct ls_ctl_short){"under 1 s"};
}

static void print_state(const json_t *b)
{
    const char *statement = ls_ctl_json_get(b, "statement");

    if (ls_ctl_json_is(b, "state", "idle")) {
        ls_ctl_say(LS_CTL_PLAIN, "  Doing:   nothing, for %s", span(b, "state_seconds").text);
    } else if (ls_ctl_json_is(b, "state", "running")) {
        ls_ctl_say(LS_CTL_PLAIN, "  Doing:   for %s: %s", span(b, "state_seconds").text, statement);
    } else {
        ls_ctl_say(LS_CTL_PLAIN, "  Doing:   %s",
                   ls_ctl_json_is(b, "state", "committing") ? "its commit; see the steps below"
                   : ls_ctl_json_is(b, "state", "killed") ? "its rollback, after a KILL"
                                                          : "work of replication or of the server");
    }
}

static void print_locks(const json_t *locks)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    LS_EACH_JSON (lock, locks) {
        const char *table = ls_ctl_json_get(lock, "table");

        if (lock_index == LOCKS_SHOWN) {
            ls_ctl_buf_add(&text, ", and %zu more", json_array_size(locks) - lock_index);
            break;
        }
        ls_ctl_buf_add(&text, "%sa %s lock%s%s", lock_index > 0 ? ", " : "",
                       ls_ctl_json_get(lock, "kind"), table[0] != '\0' ? " on " : "", table);
    }
    ls_ctl_say(LS_CTL_PLAIN, "  Holds:   %s", ls_ctl_buf_text(&text));
}

static void print_blocker(const json_t *b)
{
    const char *node = ls_ctl_json_get(b, "node"), *account = ls_ctl_json_get(b, "account");
    const char *statement = ls_ctl_json_get(b, "waiter_statement");
    const int64_t waiters = ls_ctl_json_number(b, "waiters", 0);
    const int64_t changed = ls_ctl_json_number(b, "changed_rows", 0);
    const bool is_old = ls_ctl_json_number(b, "age_seconds", 0) >= LS_BLOCKER_OLD_S;

    ls_ctl_say(is_old ? LS_CTL_BAD : LS_CTL_PLAIN,
               "%s: connection %" PRId64 "%s%s %s %" PRId64 " other%s%s", node,
               ls_ctl_json_number(b, "connection", 0), account[0] != '\0' ? " of " : "", account,
               ls_ctl_json_true(b, "certain") ? "blocks" : "may be what blocks", waiters,
               waiters == 1 ? "" : "s",
               ls_ctl_json_true(b, "blocks_replication") ? ", including replication" : "");
    ls_ctl_say(LS_CTL_PLAIN, "  Age:     %s", span(b, "age_seconds").text);
    print_state(b);
    print_locks(json_object_get(b, "locks"));
    ls_ctl_say(LS_CTL_PLAIN, "  Waiter:  for %s, %s%s%s", span(b, "longest_wait_seconds").text,
               ls_ctl_json_get(b, "waiter_account"), statement[0] != '\0' ? ": " : "", statement);
    if (json_object_get(b, "kill") != NULL) {
        ls_ctl_put(LS_CTL_BOLD, "  To end it, run on %s: %s;", node, ls_ctl_json_get(b, "kill"));
        if (changed > 0) {
            ls_ctl_put(LS_CTL_PLAIN, "  That rolls back %" PRId64 " changed row%s.", changed,
                       changed == 1 ? "" : "s");
        }
        ls_ctl_blank_line();
    } else if (!is_old) {
        ls_ctl_say(LS_CTL_PLAIN, "  This transaction is short. If each run shows one like it, "
                                 "clients are contending for the same rows.");
    }
}

static void print_blockers(const json_t *diagnosis)
{
    const json_t *blockers = json_object_get(diagnosis, "blockers");
    int64_t waits = 0;
    bool is_partial = false;

    LS_EACH_JSON (node, json_object_get(diagnosis, "nodes")) {
        waits += ls_ctl_json_number(json_object_get(node, "sessions"), "metadata_waits", 0) +
                 ls_ctl_json_number(json_object_get(node, "sessions"), "row_waits", 0);
        is_partial |= json_object_get(node, "error") != NULL;
    }
    if (json_array_size(blockers) == 0 && waits > 0) {
        ls_ctl_say(LS_CTL_WARN, "Clients wait for a lock whose holder was not found. Check SHOW "
                                "PROCESSLIST for an idle session that has run FLUSH or BACKUP.");
    } else if (json_array_size(blockers) == 0) {
        ls_ctl_say(is_partial ? LS_CTL_PLAIN : LS_CTL_GOOD, "No client waits for a lock%s.",
                   is_partial ? " on a node that has answered" : "");
    }
    LS_EACH_JSON (b, blockers) {
        if (b_index > 0) {
            ls_ctl_blank_line();
        }
        if (b_index == BLOCKERS_SHOWN) {
            ls_ctl_say(LS_CTL_PLAIN, "--json has %zu more.", json_array_size(blockers) - b_index);
            break;
        }
        print_blocker(b);
    }
}

static void print_waits(const json_t *nodes)
{
    bool is_first = true;

    LS_EACH_JSON (node, nodes) {
        const json_t *longest = json_object_get(json_object_get(node, "sessions"), "longest");
        const json_t *waits = json_object_get(node, "waits");
        const char *name = ls_ctl_json_get(node, "name"), *error = ls_ctl_json_get(node, "error");

        if (is_first && (error[0] != '\0' || json_array_size(waits) > 0 || longest != NULL)) {
            is_first = false;
            ls_ctl_blank_line();
        }
        if (error[0] != '\0') {
            ls_ctl_say(LS_CTL_BAD, "%s %s%s.", name,
                       ls_ctl_json_true(node, "missing") ? "" : "could not be asked: ", error);
        }
        LS_EACH_JSON (wait, waits) {
            ls_ctl_say(LS_CTL_WARN, "%s: %s.", name, json_string_value(wait));
        }
        if (longest != NULL) {
            ls_ctl_say(LS_CTL_PLAIN, "%s: connection %" PRId64 " of %s has run for %s: %s", name,
                       ls_ctl_json_number(longest, "connection", 0),
                       ls_ctl_json_get(longest, "account"), span(longest, "seconds").text,
                       ls_ctl_json_get(longest, "statement"));
        }
    }
}

static void add_real(struct ls_ctl_table *t, const json_t *value, int digits, const char *unit)
{
    if (value == NULL) {
        ls_ctl_cell(t, LS_CTL_DIM, "-");
    } else {
        ls_ctl_cell(t, LS_CTL_PLAIN, "%.*f%s", digits, json_number_value(value), unit);
    }
}

static void print_nodes(const json_t *nodes)
{
    static const char *const counts[] = {"connected", "running", "row_waits", "metadata_waits"};
    struct ls_ctl_table *t = ls_ctl_table_new(
        "NODE|>CLIENTS|>RUNNING|>ROW WAITS|>METADATA WAITS|>QUEUE|>LOG SYNC|>ROUND TRIP");

    LS_EACH_JSON (node, nodes) {
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", ls_ctl_json_get(node, "name"));
        for (size_t i = 0; i < sizeof(counts) / sizeof(counts[0]); i++) {
            ls_ctl_cell_number(
                t, ls_ctl_json_number(json_object_get(node, "sessions"), counts[i], -1));
        }
        ls_ctl_cell_number(t, ls_ctl_json_number(node, "receive_queue", -1));
        add_real(t, json_object_get(node, "log_sync_ms"), 1, " ms");
        add_real(t, json_object_get(node, "rtt_ms"), 1, " ms");
    }
    ls_ctl_blank_line();
    ls_ctl_table_print(t);
}

static double real_of(const json_t *o, const char *key)
{
    return json_number_value(json_object_get(o, key));
}

static void print_commits(const json_t *node)
{
    const json_t *commits = json_object_get(node, "commits");
    const double in_flight = real_of(commits, "in_flight"), rate = real_of(commits, "per_second");
    const bool is_slow = ls_diagnose_has_slow_commits(node);

    ls_ctl_blank_line();
    if (rate > 0) {
        ls_ctl_say(LS_CTL_PLAIN, "%s commits %.0f transactions a second, in %.1f ms each:",
                   ls_ctl_json_get(node, "name"), rate, real_of(commits, "ms_each"));
    } else {
        ls_ctl_say(LS_CTL_WARN, "%s has finished no commit, and has %.0f in flight:",
                   ls_ctl_json_get(node, "name"), in_flight);
    }
    for (size_t i = 0; i < STEPS; i++) {
        const double share = real_of(json_object_get(commits, "steps"), steps[i].name) / in_flight;

        if (share >= 0.005) {
            const bool stands_out = is_slow && share > 0.5;
            const bool has_column = stands_out && steps[i].column != NULL;

            ls_ctl_say(stands_out ? LS_CTL_BOLD : LS_CTL_PLAIN, "  %3.0f%%  %s%s%s", 100 * share,
                       steps[i].meaning, has_column ? ": see " : "",
                       has_column ? steps[i].column : "");
        }
    }
    if (ls_ctl_json_true(commits, "flow_control")) {
        ls_ctl_say(LS_CTL_WARN, "  Flow control has paused this node during the samples.");
    }
}

void ls_diagnose_print(const json_t *diagnosis)
{
    const json_t *nodes = json_object_get(diagnosis, "nodes");
    bool has_sampled = false, has_seen = false;

    print_blockers(diagnosis);
    print_waits(nodes);
    print_nodes(nodes);
    LS_EACH_JSON (node, nodes) {
        const json_t *commits = json_object_get(node, "commits");

        has_sampled |= commits != NULL;
        has_seen |= real_of(commits, "in_flight") > 0;
        if (real_of(commits, "in_flight") > 0 &&
            (real_of(commits, "per_second") > 0 || ls_diagnose_has_slow_commits(node))) {
            print_commits(node);
        }
    }
    if (has_sampled && !has_seen) {
        ls_ctl_blank_line();
        ls_ctl_say(LS_CTL_PLAIN, "No commit was in flight during the samples.");
    }
    if (ls_diagnose_is_calm(diagnosis)) {
        ls_ctl_blank_line();
        ls_ctl_say(LS_CTL_GOOD, "Nothing is slow now.");
    }
}
