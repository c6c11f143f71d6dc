/* The command: chooses the method of a change and runs it, or takes over an earlier run's, and
 * reports what has become of the table. README.md has the design. */
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/names.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/reports.h"
#include "plugin/ctl/cmd/alter/ahead.h"
#include "plugin/ctl/cmd/alter/checks.h"
#include "plugin/ctl/cmd/alter/copy.h"
#include "plugin/ctl/cmd/alter/defaults.h"
#include "plugin/ctl/cmd/alter/nodes.h"
#include "plugin/ctl/cmd/alter/plan.h"
#include "plugin/ctl/cmd/alter/run.h"
#include "plugin/ctl/cmd/alter/settings.h"
#include "plugin/ctl/cmd/alter/steps.h"
#include "plugin/ctl/cmd/alter/table.h"
#include "plugin/ctl/cmd/alter/triggers.h"
#include "plugin/records/facts.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- a statement that is not instant ---- */

/* A thread waits for the statement, while a second session shows its progress, and kills it after
 * Ctrl-C. */

enum alter_built {
    ALTER_BUILT,
    NOT_BUILT,   /* no node has changed; the run's node has the error */
    MAYBE_BUILT, /* the statement may also be running still */
};

#define POLL_US 50000
#define FIRST_REPORT_US 2000000
#define REPORT_US 10000000
#define CANCEL_US 30000000

struct statement {
    struct ls_ctl_node *node;
    const char *sql;
    bool succeeded;
    atomic_bool has_ended;
};

static void *execute(void *statement)
{
    struct statement *s = statement;

    s->succeeded = ls_ctl_exec(s->node, "%s", s->sql);
    atomic_store(&s->has_ended, true);
    return NULL;
}

/* Behind a load balancer it may reach another node, where the session's id is another client's. */
static bool reach_origin(const struct ls_alter_run *r, struct ls_ctl_node *watcher)
{
    if ((watcher->mysql != NULL || ls_ctl_connect(watcher)) &&
        !ls_ctl_status_is(watcher, "wsrep_gcomm_uuid", r->node_uuid)) {
        ls_ctl_disconnect(watcher);
    }
    return watcher->mysql != NULL;
}

static void show_progress(const struct ls_alter_run *r, struct ls_ctl_node *watcher)
{
    bool answers = watcher->mysql != NULL ? ls_ctl_refresh(watcher) : ls_ctl_connect(watcher);
    json_auto_t *build = answers ? ls_ctl_build_of(watcher, r->db, r->table) : NULL;

    if (build != NULL) {
        LS_AUTO char *progress = ls_ctl_build_progress(build);
        ls_ctl_say(LS_CTL_PLAIN, "Building: %s", progress);
    }
}

/* The kill is repeated, because the first may come before the statement. */
static void watch(const struct ls_alter_run *r, struct ls_ctl_node *watcher, struct statement *s)
{
    int64_t due_us = ls_clock_us() + FIRST_REPORT_US;

    for (; !atomic_load(&s->has_ended); ls_thread_sleep(POLL_US)) {
        if (ls_ctl_interrupted() && reach_origin(r, watcher)) {
            (void)ls_ctl_exec(watcher, "KILL QUERY %lu", r->session);
        } else if (ls_clock_us() >= due_us) {
            show_progress(r, watcher);
            due_us = ls_clock_us() + REPORT_US;
        }
    }
}

static char *definition_on(const struct ls_alter_run *r, struct ls_ctl_node *n)
{
    return ls_alter_take_comparable(ls_ctl_rows(n, LS_ALTER_SHOW_COMPARABLE, r->db, r->table));
}

/* A signal breaks the connection after a second, and the server may take longer to roll back. */
static bool ends_unchanged(const struct ls_alter_run *r, struct ls_ctl_node *watcher,
                           const char *before)
{
    for (int64_t until_us = ls_clock_us() + CANCEL_US; ls_clock_us() < until_us;
         ls_thread_sleep(POLL_US)) {
        if (reach_origin(r, watcher) && !ls_ctl_exec(watcher, "KILL %lu", r->session) &&
            watcher->error_number == ER_NO_SUCH_THREAD) {
            LS_AUTO char *after = definition_on(r, watcher);
            return after != NULL && strcmp(before, after) == 0;
        }
    }
    return false;
}

/* Runs the statement on the run's node, and shows each node's progress. A signal kills it. */
static enum alter_built building_run(struct ls_alter_run *r, const char *sql)
{
    struct ls_ctl_node *n = r->node;
    LS_AUTO_NODE struct ls_ctl_node *watcher = ls_ctl_node_new(n->address);
    LS_AUTO char *before = definition_on(r, n);
    struct statement s = {.node = n, .sql = sql};
    ls_thread thread;

    if (before == NULL) {
        return NOT_BUILT;
    }
    if (ls_thread_start(&thread, "ls-alter", execute, &s)) {
        watch(r, watcher, &s);
        ls_thread_join(thread);
    } else {
        execute(&s);
    }
    if (s.succeeded) {
        return ALTER_BUILT;
    }
    if (n->mysql != NULL && n->error_number == ER_QUERY_INTERRUPTED) {
        /* An applier takes over a statement that is not held, if the kill comes before its turn. */
        LS_AUTO char *after = reach_origin(r, watcher) ? definition_on(r, watcher) : NULL;
        return after != NULL && strcmp(before, after) == 0 ? NOT_BUILT : MAYBE_BUILT;
    }
    bool is_unchanged = n->mysql == NULL
                            ? ls_ctl_interrupted() && ends_unchanged(r, watcher, before)
                            : !ls_alter_undecided(n) && n->error_number != ER_LOCK_DEADLOCK &&
                                  n->error_number != ER_CONNECTION_KILLED &&
                                  n->error_number != ER_SERVER_SHUTDOWN;
    return is_unchanged ? NOT_BUILT : MAYBE_BUILT;
}

/* ---- the statement of another client ---- */

/* The run's node has caught up, so it is asked first. */
static const struct ls_ctl_node *find_witness(const struct ls_alter_run *r)
{
    LS_EACH_NODE (n, &r->cluster) {
        json_auto_t *builds = ls_ctl_builds(n);
        if (builds != NULL) {
            return n;
        }
    }
    return r->node;
}

/* Refuses while the table of any client's statement is being built. That may be the same change. */
static bool building_check_none(struct ls_alter_run *r)
{
    json_auto_t *build = ls_ctl_build_of(find_witness(r), r->db, r->table);

    return build == NULL ||
           REFUSE(r,
                  "%s from %s is changing it, and goes on even if its client has gone. Wait until "
                  "lockstepctl status no longer shows it and check SHOW CREATE TABLE, or end it "
                  "with --cancel",
                  ls_ctl_json_get(build, "statement"), ls_ctl_json_get(build, "node"));
}

/* Ends such a statement, except with --dry-run. */
static bool building_cancel(struct ls_alter_run *r, bool *found)
{
    const struct ls_ctl_node *witness = find_witness(r);
    json_auto_t *build = ls_ctl_build_of(witness, r->db, r->table);
    LS_AUTO char *seqno = ls_ctl_format("%" PRId64, ls_ctl_json_number(build, "seqno", 0));

    *found = build != NULL;
    if (build == NULL) {
        if (witness->provider == LS_CTL_LOCKSTEP &&
            ls_ctl_status_number(witness, "lockstep_format", 0) == 0) {
            ls_ctl_warn("without the status plugin, a plain statement is found only when this "
                        "command runs as root on a node's machine");
        }
        return true;
    }
    if (!ls_ctl_common.dry_run && !ls_ctl_set_provider_option(r->node, "ddl.cancel", seqno)) {
        return ls_ctl_provider_refused(r->node)
                   ? ls_alter_stop(r, LS_ALTER_CUT_OFF,
                                   "the statement has reached its last step, or the cluster has "
                                   "not answered in time; see lockstepctl status")
                   : ls_alter_failed(r, "cancel the statement");
    }
    ls_ctl_say(LS_CTL_PLAIN, "%s %s on %s.%s from %s. No node has changed",
               ls_ctl_common.dry_run ? "Would cancel" : "Cancelled",
               ls_ctl_json_get(build, "statement"), r->db, r->table,
               ls_ctl_json_get(build, "node"));
    return true;
}

/* ---- the plain statement ---- */

/* One replicated ALTER TABLE, instant or not, whose result is then read on the other nodes. */

struct alter_plain {
    bool began;           /* a statement that is not instant has been sent */
    bool changed;         /* the table has the new definition */
    bool in_doubt;        /* or may have, on some nodes or on all */
    bool unequal;         /* two nodes have different definitions */
    json_t *not_compared; /* names of nodes, for json_decref(); NULL unless the statement has run */
};

#define WHAT "alter the table"

/* With that setting the server copies the table, whatever ALGORITHM says. */
static bool always_copies(const struct ls_ctl_cluster *c)
{
    LS_EACH_NODE (n, c) {
        if (n->mysql != NULL && strcmp(ls_ctl_variable(n, "alter_algorithm"), "COPY") == 0) {
            return true;
        }
    }
    return false;
}

/* Clears the plan's algorithm if the statement could give each node other values, or if a node
 * would copy the table. */
static bool instant_check(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    const struct ls_ctl_node *other_zone = NULL;

    if (!ls_alter_plan_columns(r, p) && r->end == LS_ALTER_REFUSED) {
        r->end = LS_ALTER_GOING; /* a column whose source is not known counts as new */
    }
    if (ls_alter_plan_reads_zone(r, p) && !ls_alter_settings_find_other_zone(r, &other_zone)) {
        return false;
    }
    if (other_zone != NULL || ls_alter_has_column(&p->changed, ls_alter_is_unrepeatable) ||
        always_copies(&r->cluster)) {
        p->algorithm = NULL;
    }
    return r->end == LS_ALTER_GOING;
}

/* This method does not need the other nodes to accept the account, or to be Synced. */
static char *other_definition(const struct ls_alter_run *r, size_t index)
{
    struct ls_ctl_node *n = r->cluster.nodes[index];

    if (!ls_alter_nodes_is_member(&r->cluster, index) || !ls_ctl_is_synced(n)) {
        return NULL;
    }
    char *text =
        ls_alter_take_comparable(ls_ctl_rows(n, LS_ALTER_SHOW_COMPARABLE, r->db, r->table));
    return text == NULL && n->error_number == ER_NO_SUCH_TABLE ? ls_alloc(1) : text;
}

static bool is_same(const char *a, const char *b)
{
    return a != NULL && b != NULL && strcmp(a, b) == 0;
}

static bool has_own_version(const struct ls_alter_run *r, size_t index)
{
    return is_same(ls_ctl_variable(r->cluster.nodes[index], "version"),
                   ls_ctl_variable(r->node, "version"));
}

/* Two versions of the server may print one table differently, so only what each node printed before
 * the statement tells whether it has run there. NULL for a node of the own version. */
static char **read_other_versions(struct ls_alter_run *r)
{
    char **old = ls_alloc(r->cluster.count * sizeof(*old));

    for (size_t i = 1; i < r->cluster.count; i++) {
        old[i] = has_own_version(r, i) ? NULL : other_definition(r, i);
    }
    return old;
}

static void report_not_compared(const char *name, struct alter_plain *out)
{
    json_array_append_new(out->not_compared, ls_ctl_json_text(name));
    ls_ctl_warn(
        "the table on %s was not compared. lockstepctl status shows DDL that has failed there",
        name);
}

/* A missing node is no member now, but executes the statement in its IST. */
static void report_unasked(const struct ls_alter_run *r, const struct ls_alter_plan *p,
                           struct alter_plain *out)
{
    LS_AUTO_MEMBERS missing = ls_ctl_members_take(json_array(), ls_ctl_missing(&r->cluster));

    LS_EACH_MEMBER (m, &missing) {
        if (!m->arbitrator && !m->replica) {
            report_not_compared(m->name, out);
        }
    }
    if (json_array_size(out->not_compared) > 0 && ls_alter_plan_reads_zone(r, p) &&
        strcmp(ls_ctl_variable(r->node, "time_zone"), "SYSTEM") == 0) {
        ls_ctl_warn("the change reads each host's time zone, so a node that was not compared may "
                    "get other values. Run lockstepctl verify when all nodes are Synced");
    }
}

/* The own node is read twice, so that other DDL in between is not taken for a difference. `old` is
 * the node's entry of read_other_versions(), and `own_old` the own node's earlier definition.
 * That node must answer: it leaves the cluster if the statement fails on most nodes. */
static bool compare_with(struct ls_alter_run *r, size_t index, const char *old, const char *own_old,
                         struct alter_plain *out)
{
    const struct ls_ctl_node *n = r->cluster.nodes[index];
    LS_AUTO char *before = ls_alter_comparable_definition(r, r->table);
    LS_AUTO char *other = before != NULL ? other_definition(r, index) : NULL;
    LS_AUTO char *after = before != NULL ? ls_alter_comparable_definition(r, r->table) : NULL;
    bool equal = is_same(other, before) || is_same(other, after);
    bool unchanged = is_same(other, old) && !is_same(after, own_old);

    out->unequal = !equal && other != NULL && is_same(before, after) &&
                   (has_own_version(r, index) || unchanged);
    if (out->unequal) {
        ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                      "the table has another definition on %s than on %s. See their error logs, "
                      "and compare the nodes with lockstepctl verify",
                      n->name, r->node->name);
    } else if (!equal && after != NULL) {
        report_not_compared(n->name, out);
    }
    return r->end == LS_ALTER_GOING;
}

/* What the statement reads, and the server does not replicate, becomes a part of its text. An
 * applier has the settings of its node at its start. It gets the time in whole seconds, and adds a
 * fraction of its own. */
static bool write_statement(struct ls_alter_run *r, const struct ls_alter_plan *p,
                            struct ls_ctl_buf *sql)
{
    bool fraction = ls_alter_has_column(&p->changed, ls_alter_takes_fraction);
    int64_t now = 0;
    bool ok = !fraction || ls_alter_number(r, &now, WHAT, "SELECT UNIX_TIMESTAMP() AS n");

    ls_ctl_buf_add(sql, "SET STATEMENT ");
    if (fraction) {
        ls_ctl_buf_add(sql, "timestamp=%" PRId64 ", ", now);
    }
    if (fraction || ls_alter_has_column(&p->changed, ls_alter_takes_session) ||
        ls_alter_plan_reads_zone(r, p)) {
        ls_alter_settings_add_for_values(r, sql);
        ls_ctl_buf_add(sql, ", ");
    }
    ls_alter_settings_add_for_appliers(r, sql);
    ls_ctl_buf_add(sql, " FOR ALTER TABLE %s ", r->quoted.text);
    /* Only a build is cancelled if one node's table does not allow this. Otherwise that node would
     * fail, for no gain. */
    if (p->method == LS_ALTER_BY_ONLINE && p->ahead.in_place && p->ahead.obstacle == NULL) {
        ls_ctl_buf_add(sql, "ALGORITHM=INPLACE, LOCK=NONE, ");
    } else if (ls_alter_plan_is_plain(p) && p->ahead.obstacle != NULL &&
               strstr(p->original.definition, "\n PARTITION BY ") != NULL) {
        ls_ctl_buf_add(sql, "%s", ls_alter_change_lock(&r->change)); /* all writes wait anyway */
    }
    ls_alter_settings_add_clauses(r, sql);
    if (!ls_alter_plan_is_plain(p)) {
        ls_ctl_buf_add(sql, LS_STATEMENT_OWN_ALGORITHM "%s", p->algorithm);
    }
    return ok;
}

static bool refuses_algorithm(const struct ls_ctl_node *n)
{
    return n->error_number == ER_ALTER_OPERATION_NOT_SUPPORTED ||
           n->error_number == ER_ALTER_OPERATION_NOT_SUPPORTED_REASON;
}

static bool execute_slow(struct ls_alter_run *r, struct ls_alter_plan *p, const char *sql,
                         struct alter_plain *out)
{
    if (!ls_alter_use_plain_session(r)) {
        return false;
    }
    enum alter_built result = building_run(r, sql);
    if (result == NOT_BUILT && p->method == LS_ALTER_BY_ONLINE && p->without_lock &&
        refuses_algorithm(r->node)) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "The server accepted this algorithm for an empty copy of the table, but refuses "
                   "it for the table itself: %s",
                   r->node->error);
        p->without_lock = false;
        p->method = LS_ALTER_UNDECIDED;
        p->ahead.in_place = false;
        return ls_alter_prepare_session(r);
    }
    out->began = true;
    out->changed = result == ALTER_BUILT;
    out->in_doubt = result == MAYBE_BUILT;
    return out->changed ? r->change.step_of == NULL || ls_alter_prepare_session(r)
                        : ls_alter_failed(r, WHAT);
}

static bool execute_instant(struct ls_alter_run *r, struct ls_alter_plan *p, const char *sql,
                            struct alter_plain *out)
{
    struct ls_ctl_node *n = r->node;

    out->changed = ls_ctl_exec(n, "%s", sql);
    if (out->changed) {
        return true;
    }
    if (refuses_algorithm(n)) {
        p->algorithm = NULL;
        p->method = LS_ALTER_UNDECIDED;
        return true;
    }
    out->in_doubt = n->mysql == NULL || ls_alter_undecided(n) || ls_alter_conflicted(n);
    return ls_alter_failed(r, WHAT);
}

/* Runs the statement. Clears the plan's method and what it rested on, and changes nothing, if the
 * table does not allow what its empty copy did: it may have an older row format, or the hidden
 * column of a FULLTEXT index that was dropped. */
static bool plain_make(struct ls_alter_run *r, struct ls_alter_plan *p, struct alter_plain *out)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};
    LS_AUTO char *own_old = ls_alter_comparable_definition(r, r->table);
    LS_AUTO char **old = read_other_versions(r);
    bool ok = own_old != NULL && write_statement(r, p, &sql) &&
              (ls_alter_plan_is_plain(p) ? execute_slow : execute_instant)(r, p, sql.text, out);

    if (out->changed) {
        out->not_compared = json_array();
        for (size_t i = 1; ok && i < r->cluster.count; i++) {
            ok = compare_with(r, i, old[i], own_old, out);
        }
        report_unasked(r, p, out);
        out->changed = ok;
        out->in_doubt = !ok;
    }
    for (size_t i = 0; i < r->cluster.count; i++) {
        free(old[i]);
    }
    return ok;
}

/* ---- the choice of the method ---- */

/* The checks refuse as everywhere in this folder, and a refusal of one method leads to the next. */

/* "online" and so on; NULL for LS_ALTER_UNDECIDED. */
static const char *method_name(enum ls_alter_method method)
{
    static const char *const names[] = {[LS_ALTER_BY_INSTANT] = "instant",
                                        [LS_ALTER_BY_ONLINE] = "online",
                                        [LS_ALTER_BY_COPY] = "copy",
                                        [LS_ALTER_BY_FENCE] = "fenced"};

    return names[method];
}

/* The server goes on from the table's counter, unless the column that had it is dropped. */
static bool moves_counter(const struct ls_alter_plan *p)
{
    bool gives = false, takes = false;

    LS_EACH_COLUMN(c, &p->changed.columns)
    {
        bool had = c->source != NULL && c->source->is_auto_increment;
        gives = gives || (had && !c->is_auto_increment);
        takes = takes || (!had && c->is_auto_increment);
    }
    return gives && takes;
}

/* The statement must give every node the same rows, unless it is made in steps. */
static bool check_values(struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    if (moves_counter(p) && !r->change.sets_counter) {
        return REFUSE(r, "each node would number the rows from its own AUTO_INCREMENT counter. Add "
                         "AUTO_INCREMENT=N to the change");
    }
    return ls_alter_settings_check_zone(r);
}

/* The appliers of such a server take their own time. */
static bool check_time(struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    const char *clock = ls_ctl_variable(r->node, "secure_timestamp");

    return !ls_alter_has_column(&p->changed, ls_alter_takes_time) ||
           (strcmp(clock, "YES") != 0 && strcmp(clock, "REPLICATION") != 0) ||
           REFUSE(r,
                  "with secure_timestamp=%s, each node would fill a new column with its own "
                  "time. " LS_ALTER_BY_HAND,
                  clock);
}

static bool check_provider(struct ls_alter_run *r)
{
    LS_EACH_NODE (n, &r->cluster) {
        if (n->mysql != NULL && n->provider != LS_CTL_LOCKSTEP) {
            return REFUSE(r, "%s does not run Lockstep", n->name);
        }
    }
    return true;
}

/* Writes wait for the whole statement on a small table, but no longer than for the DDL of a copy.
 */
static bool check_online(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    const struct ls_alter_ahead *a = &p->ahead;

    return check_provider(r) &&
           (a->obstacle == NULL || a->is_small ||
            REFUSE(r, "the statement would stop all writes, because %s", a->obstacle)) &&
           (a->locked == NULL ||
            REFUSE(r, "the server cannot make this change without locking the table")) &&
           check_time(r, p) && check_values(r, p);
}

static bool check_fenced(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    p->in_steps = ls_alter_steps_needed(p) && !r->change.sorts;
    if (p->in_steps && r->change.step_of != NULL) {
        return REFUSE(r, "another statement has altered the table meanwhile");
    }
    return (!p->in_steps || ls_alter_steps_check(r, p)) && check_time(r, p) && check_values(r, p) &&
           check_provider(r);
}

static bool check_table(struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    const char *engine =
        strcmp(p->original.engine, "InnoDB") != 0 ? p->original.engine : p->changed.engine;

    if (strcmp(engine, "InnoDB") != 0) {
        return REFUSE(r, "only InnoDB tables can be altered while writes continue, not %s. %s",
                      engine, LS_ALTER_ALTERNATIVE);
    }
    if (ls_alter_has_primary_key(&p->original) && !ls_alter_has_primary_key(&p->changed) &&
        r->change.step_of == NULL) {
        return REFUSE(r, "the changed table would have no primary key, which replication needs. "
                         "Add one in the same change");
    }
    return true;
}

/* The user's own ALTER TABLE is no way around check_values(). It also lacks the settings and the
 * time that this command gives to all nodes. */
static bool refuse_all(struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    bool same_rows = !ls_alter_has_column(&p->changed, ls_alter_takes_session) &&
                     !ls_alter_has_column(&p->changed, ls_alter_takes_fraction) &&
                     !ls_alter_has_column(&p->changed, ls_alter_stores_session) &&
                     !ls_alter_steps_needed(p) && check_values(r, p);

    r->end = r->end == LS_ALTER_REFUSED ? LS_ALTER_GOING : r->end;
    return REFUSE(r, "no method can make the change. %s%s", p->passed_over.text,
                  same_rows ? LS_ALTER_ALTERNATIVE
                            : "A plain ALTER TABLE may leave the nodes with different rows");
}

/* Sets the plan's method to the first of online, copy and fenced that can make the change, or
 * refuses. `only` allows one method, unless it is LS_ALTER_UNDECIDED. */
static bool method_choose(struct ls_alter_run *r, struct ls_alter_plan *p,
                          enum ls_alter_method only, bool copy_first)
{
    static bool (*const checks[])(struct ls_alter_run *, struct ls_alter_plan *) = {
        [LS_ALTER_BY_ONLINE] = check_online,
        [LS_ALTER_BY_COPY] = ls_alter_plan_copy,
        [LS_ALTER_BY_FENCE] = check_fenced};
    const enum ls_alter_method order[] = {copy_first ? LS_ALTER_BY_COPY : LS_ALTER_BY_ONLINE,
                                          copy_first ? LS_ALTER_BY_ONLINE : LS_ALTER_BY_COPY,
                                          LS_ALTER_BY_FENCE};

    if (!check_table(r, p) || !ls_alter_plan_columns(r, p) ||
        !ls_alter_nodes_reach(r, LS_ALTER_REFUSED) || !ls_alter_ahead_plan(r, p)) {
        return false;
    }
    for (size_t i = 0; i < sizeof(order) / sizeof(order[0]); i++) {
        if (only != LS_ALTER_UNDECIDED && only != order[i]) {
            continue;
        }
        if (checks[order[i]](r, p)) {
            p->method = order[i];
            return true;
        }
        if (r->end != LS_ALTER_REFUSED) {
            return false;
        }
        ls_ctl_buf_add(&p->passed_over, "Not %s: %s. ", method_name(order[i]), r->why.text);
        r->end = LS_ALTER_GOING;
    }
    return refuse_all(r, p);
}

/* ---- the command ---- */

#define CHUNK_US 40000

static bool cancel;
static const char *method;
static int64_t chunk_us = CHUNK_US, chunk_rows, pause_us;

static const struct ls_ctl_option options[] = {
    {"cancel", NULL,
     "Cancel the table's unfinished change, or any client's `ALTER TABLE` that is building the "
     "table. Give no CHANGE.",
     .flag = &cancel},
    {"method", "NAME",
     "Use this method, or refuse the change: `instant`, `online`, `copy` or `fenced`. A change "
     "that can be instant always is.",
     .text = &method},
    {"chunk-time", "TIME",
     "How long copying a chunk should take. Other commits can wait about as long. Default: 40ms.",
     .duration_us = &chunk_us},
    {"chunk-rows", "N", "Copy this many rows in a chunk, whatever time it takes.",
     .number = &chunk_rows},
    {"pause", "TIME", "Wait this long after each chunk, even if no node lags. Default: 0.",
     .duration_us = &pause_us},
    {0}};

struct alter {
    struct ls_alter_run run;
    struct ls_alter_plan plan;
    struct ls_alter_job job;
    struct alter_plain plain;
    struct ls_alter_copy copy;
    struct ls_alter_steps steps;
    enum ls_alter_method only; /* --method */
    bool remains;              /* an earlier run has left objects, and they are still there */
    bool began;                /* this run works on a copy */
    bool resumed;              /* an earlier run's */
    bool changed;              /* the table has the new definition */
    bool in_doubt;             /* or may have */
    bool blocks;               /* a statement of the plan stops all writes */
    bool met_build;            /* --cancel has found a plain statement */
    int64_t began_us;
};

static bool is_same_change(const struct alter *a)
{
    return strcmp(a->job.change, ls_ctl_buf_text(&a->run.change.text)) == 0;
}

static bool is_resumable(const struct ls_alter_job *j)
{
    return j->phase == LS_ALTER_COPY || j->phase == LS_ALTER_SWAP;
}

static bool remove_earlier(struct alter *a, bool all)
{
    bool ok = ls_alter_shadow_remove(&a->job, all);

    if (ok && a->job.inherited && a->job.phase == LS_ALTER_DONE) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "Cleaned up after an earlier run, which had completed this change: %s",
                   a->job.change);
        a->changed = is_same_change(a);
    } else if (ok) {
        ls_ctl_say(LS_CTL_PLAIN, "Removed the unfinished copy of an earlier run%s%s",
                   a->job.inherited ? ": " : "", a->job.change);
    }
    if (ok && all) {
        ls_alter_job_release(&a->job);
    }
    a->remains = !ok;
    return ok;
}

/* Takes over what an earlier run has left. A copy that could be resumed stays for now, so that a
 * mistyped change does not cost it. */
static bool take_over(struct alter *a)
{
    struct ls_alter_job *j = &a->job;

    if (!ls_alter_job_take_ownership(&a->run, j) || !ls_alter_shadow_settle(j)) {
        return false;
    }
    return (is_resumable(j) && j->same_definition && !cancel) || remove_earlier(a, true);
}

static void print_columns(const struct ls_alter_plan *p)
{
    LS_EACH_COLUMN(from, &p->original.columns)
    {
        const struct ls_table_column *to = NULL;
        LS_EACH_COLUMN(c, &p->changed.columns)
        {
            to = c->source == from ? c : to;
        }
        if (to == NULL && !from->generated) {
            ls_ctl_say(LS_CTL_WARN, "  %s: its values are not kept", from->name);
        } else if (to != NULL && (strcmp(from->name, to->name) != 0 ||
                                  ls_alter_conversion(to) != LS_ALTER_SAME)) {
            bool collates = strcmp(from->collation, to->collation) != 0;
            ls_ctl_say(LS_CTL_PLAIN, "  %s %s becomes %s %s%s%s", from->name, from->full_type,
                       to->name, to->full_type, collates ? " " : "", collates ? to->collation : "");
        }
    }
}

static void print_plan(const struct alter *a)
{
    const struct ls_alter_plan *p = &a->plan;

    ls_ctl_say(LS_CTL_BOLD, "%s.%s must be copied: about %" PRId64 " rows, %s", a->run.db,
               a->run.table, p->original.rows, ls_ctl_bytes(p->original.bytes).text);
    print_columns(p);
    if (!ls_ctl_common.dry_run) {
        return;
    }
    ls_ctl_say(LS_CTL_PLAIN, "Method: copy. Applications go on writing, more slowly; a write that "
                             "conflicts with the chunk being copied gets a deadlock error (1213)");
    ls_ctl_say(LS_CTL_PLAIN, "1. Create a shadow table with the change: %s",
               a->run.change.text.text);
    ls_ctl_say(LS_CTL_PLAIN, "2. Create three triggers that repeat every write there");
    ls_ctl_say(LS_CTL_PLAIN, "3. Copy the rows in chunks, into up to %s on each node",
               ls_ctl_bytes(ls_alter_space_needed(p)).text);
    ls_ctl_say(LS_CTL_PLAIN, "4. Compare both tables");
    ls_ctl_say(LS_CTL_PLAIN, "5. Swap them in one rename, and drop the old one");
}

static bool run_plain(struct alter *a)
{
    if ((a->remains && !remove_earlier(a, true)) || !ls_alter_sleep(&a->run, 0)) {
        return false;
    }
    bool ok = plain_make(&a->run, &a->plan, &a->plain);
    a->changed = a->plain.changed;
    a->in_doubt = a->plain.in_doubt;
    return ok;
}

static bool run_instant(struct alter *a)
{
    struct ls_alter_run *r = &a->run;

    a->plan.method = LS_ALTER_BY_INSTANT;
    if (ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_BOLD, "The change is instant: ALTER TABLE %s ALGORITHM=%s, %s",
                   r->quoted.text, a->plan.algorithm, r->change.text.text);
        ls_ctl_say(
            LS_CTL_PLAIN,
            "This was tested on an empty copy. If the server refuses it for the table itself, %s",
            a->only == LS_ALTER_BY_INSTANT
                ? "the change is refused"
                : "another method is used. --method=instant prevents that");
        return true;
    }
    return run_plain(a);
}

/* An earlier copy that has failed meanwhile is no reason to fail this run. */
static bool can_resume(struct alter *a, bool *can)
{
    struct ls_alter_run *r = &a->run;

    *can = a->job.owned && is_same_change(a) && ls_alter_check_copy(&a->copy) &&
           ls_alter_triggers_check(r);
    if (r->end == LS_ALTER_IMPOSSIBLE) {
        ls_ctl_say(LS_CTL_PLAIN, "The earlier copy cannot be resumed: %s", r->why.text);
        r->end = LS_ALTER_GOING;
    }
    return r->end == LS_ALTER_GOING;
}

static bool check(struct alter *a)
{
    struct ls_alter_run *r = &a->run;
    LS_AUTO_TABLE struct ls_alter_table shadow = {};

    return (!a->job.owned || ls_alter_table_read(r, r->names.shadow, &shadow)) &&
           ls_alter_check_before(r, &a->plan, ls_alter_space_needed(&a->plan) - shadow.bytes);
}

/* Another run may have begun, or even ended, while this one made its plan. */
static bool begin_copy(struct alter *a)
{
    struct ls_alter_run *r = &a->run;

    if (a->resumed) {
        ls_ctl_say(LS_CTL_PLAIN, "Resuming the copy of an earlier run");
        a->began = true;
        return ls_alter_job_enter(&a->job, LS_ALTER_COPY);
    }
    if (!a->job.owned && !ls_alter_job_take_ownership(r, &a->job)) {
        return false;
    }
    if (a->job.inherited && !remove_earlier(a, false)) {
        return false;
    }
    a->began = true;
    LS_AUTO char *definition = ls_alter_definition(r, r->table);
    bool ok =
        definition != NULL && (strcmp(definition, a->plan.original.definition) == 0 ||
                               ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                                             "another statement has altered the table meanwhile"));
    a->job.phase = LS_ALTER_SETUP;
    return ok && ls_alter_shadow_create(&a->copy);
}

static bool run_copy(struct alter *a)
{
    struct ls_alter_run *r = &a->run;

    a->copy = (struct ls_alter_copy){.run = r,
                                     .plan = &a->plan,
                                     .job = &a->job,
                                     .chunk_us = chunk_us,
                                     .chunk_rows = chunk_rows,
                                     .pause_us = pause_us};
    a->blocks = false;
    if (!can_resume(a, &a->resumed) || !check(a)) {
        return false;
    }
    print_plan(a);
    if (ls_ctl_common.dry_run) {
        return true;
    }
    bool ok = ls_alter_sleep(r, 0) && begin_copy(a) && ls_alter_copy_rows(&a->copy, a->resumed) &&
              ls_alter_job_check(&a->job) && ls_alter_compare_rows(&a->copy) &&
              ls_alter_shadow_swap(&a->copy);
    return ok && ls_alter_shadow_remove(&a->job, true);
}

static void print_waits(const struct ls_alter_plan *p)
{
    const char *name = method_name(p->method);
    LS_AUTO_BUF struct ls_ctl_buf names = {};

    LS_EACH_JSON (pair, p->ahead.locked) {
        ls_ctl_buf_add(&names, "%s%s.%s", names.size > 0 ? ", " : "",
                       json_string_value(json_array_get(pair, 0)),
                       json_string_value(json_array_get(pair, 1)));
    }
    if (p->ahead.is_small) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "Method: %s. The table is smaller than ddl.build_min_size, so all writes on all "
                   "nodes wait for the statement",
                   name);
    } else if (p->ahead.obstacle != NULL) {
        ls_ctl_say(LS_CTL_WARN,
                   "Method: %s. It blocks all writes on all nodes until it ends, and cannot be "
                   "cancelled. The table is not built ahead because %s",
                   name, p->ahead.obstacle);
    } else if (p->ahead.locked != NULL) {
        ls_ctl_say(LS_CTL_WARN,
                   "Method: %s. Until it ends, writes to %s may have to wait. So may those that "
                   "reach them through a foreign key or a trigger. Reads, and all other writes, go "
                   "on",
                   name, names.text);
    } else {
        ls_ctl_say(LS_CTL_PLAIN,
                   "Method: %s. Applications go on writing, with a short wait at the start and at "
                   "the end",
                   name);
    }
}

/* pt-online-schema-change copies the rows by a key, and gives no column random values. */
static bool other_tool_serves(const struct ls_alter_plan *p)
{
    return !p->ahead.is_small && (p->ahead.obstacle != NULL || p->ahead.locked != NULL) &&
           !p->in_steps && ls_alter_has_primary_key(&p->original);
}

static void print_plain_plan(const struct alter *a)
{
    const struct ls_alter_plan *p = &a->plan;

    ls_ctl_say(LS_CTL_BOLD, "%s.%s is %s: about %" PRId64 " rows, %s", a->run.db, a->run.table,
               p->in_steps                 ? "changed by several ALTER TABLE statements"
               : p->ahead.obstacle == NULL ? "built ahead by a plain ALTER TABLE"
                                           : "changed by a plain ALTER TABLE",
               p->original.rows, ls_ctl_bytes(p->original.bytes).text);
    print_columns(p);
    print_waits(p);
    if (p->passed_over.size > 0) {
        ls_ctl_say(LS_CTL_PLAIN, "%s", p->passed_over.text);
    }
    if (other_tool_serves(p)) {
        ls_ctl_say(LS_CTL_PLAIN, "If writes cannot wait, use pt-online-schema-change, which also "
                                 "copies tables with foreign keys or triggers");
    }
    if (p->in_steps) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "One statement would give each node other values, so the change is made in "
                   "steps, with invisible helper columns. The table is rebuilt %s",
                   ls_alter_steps_add_key(p) ? "three times"
                                             : "once, after UPDATEs have filled them");
    }
    ls_ctl_say(LS_CTL_PLAIN,
               "A node that is down or restarts meanwhile executes the whole statement afterwards");
}

static bool run_statements(struct alter *a)
{
    const struct ls_alter_plan *p = &a->plan;

    if (!ls_alter_check_before(&a->run, p, ls_alter_space_needed(p))) {
        return false;
    }
    if (a->run.change.step_of == NULL) {
        print_plain_plan(a);
    } else if (p->ahead.obstacle != NULL && !a->blocks) {
        print_waits(p);
    }
    a->blocks = (a->blocks && a->run.change.step_of != NULL) || p->ahead.obstacle != NULL;
    if (ls_ctl_common.dry_run) {
        return true;
    }
    return p->in_steps ? (!a->remains || remove_earlier(a, true)) && ls_alter_steps_make(&a->steps)
                       : run_plain(a);
}

/* The options of a copy ask for one, and so does an earlier copy that could be resumed. */
static bool run_slow(struct alter *a)
{
    bool copy_first = chunk_us != CHUNK_US || chunk_rows > 0 || pause_us > 0 ||
                      (a->job.owned && is_same_change(a));

    if (a->only == LS_ALTER_BY_INSTANT) {
        return REFUSE(&a->run,
                      "the change cannot be made instantly. Run it without --method=instant");
    }
    enum ls_alter_method only = a->run.change.step_of != NULL ? LS_ALTER_BY_FENCE : a->only;
    return method_choose(&a->run, &a->plan, only, copy_first) &&
           (a->plan.method != LS_ALTER_BY_COPY || (a->job.owned && is_resumable(&a->job)) ||
            ls_alter_nodes_may_copy(&a->run)) &&
           (ls_ctl_common.dry_run || !a->plan.super || ls_alter_plan_tidy(&a->run)) &&
           (a->plan.method == LS_ALTER_BY_COPY ? run_copy(a) : run_statements(a));
}

/* Makes the run's change, which may be one of several steps. If the table refuses a plain statement
 * that its empty copy took, the method is chosen again. */
static bool make(void *alter)
{
    struct alter *a = alter;
    struct ls_alter_run *r = &a->run;

    ls_alter_plan_free(&a->plan);
    json_decref(a->plain.not_compared);
    a->plain = (struct alter_plain){};
    return ls_alter_plan_try(r, &a->plan) &&
           (a->plan.algorithm == NULL || instant_check(r, &a->plan)) &&
           (a->plan.algorithm == NULL || run_instant(a)) &&
           (a->plan.algorithm != NULL || run_slow(a)) &&
           (a->plan.method != LS_ALTER_UNDECIDED || run_slow(a));
}

static bool take_over_steps(struct alter *a)
{
    if (ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_WARN,
                   "Another run is altering %s.%s in steps, or has left helper columns. The change "
                   "would be %s",
                   a->run.db, a->run.table, cancel ? "ended" : "finished");
        return true;
    }
    a->resumed = !cancel;
    return cancel ? ls_alter_steps_cancel(&a->steps) : ls_alter_steps_make(&a->steps);
}

/* The provider may be building the table for any client's statement. */
static bool meet_build(struct alter *a)
{
    if (!cancel) {
        return building_check_none(&a->run);
    }
    a->in_doubt = !building_cancel(&a->run, &a->met_build);
    return !a->in_doubt;
}

static bool work(struct alter *a)
{
    struct ls_alter_run *r = &a->run;

    if (!ls_alter_begin(r) || !ls_alter_nodes_refresh(r) || !meet_build(a)) {
        return false;
    }
    if (!ls_alter_steps_find(&a->steps) || a->steps.remains) {
        return r->end == LS_ALTER_GOING && take_over_steps(a);
    }
    if (!ls_alter_job_has_remains(r, &a->remains)) {
        return false;
    }
    if (a->remains && ls_ctl_common.dry_run) {
        ls_ctl_say(LS_CTL_WARN,
                   "Another run is copying %s.%s, or has left a copy, which would be %s", r->db,
                   r->table, cancel ? "removed" : "resumed or removed");
    } else if (a->remains && !take_over(a)) {
        return false;
    } else if (cancel && !a->job.run && !a->met_build) {
        ls_ctl_say(LS_CTL_PLAIN, "%s.%s has no unfinished change", r->db, r->table);
    }
    return cancel || a->changed || make(a);
}

/* A statement that fails in the middle of a copy has often met DDL or a faulty write. */
static void find_cause(struct alter *a)
{
    struct ls_alter_run *r = &a->run;
    LS_AUTO char *first = ls_ctl_format("%s", r->why.text);

    r->end = LS_ALTER_GOING;
    if (ls_alter_check_copy(&a->copy) || r->end == LS_ALTER_CUT_OFF) {
        r->end = LS_ALTER_GOING;
        ls_alter_stop(r, LS_ALTER_IMPOSSIBLE, "%s", first);
    }
}

/* Ctrl-C breaks the connection of a long statement, which would run on in the server. Behind a load
 * balancer the new connection may reach another node, where the id is another client's. */
static void end_statement(struct ls_alter_run *r)
{
    struct ls_ctl_node *n = r->node;

    if (n->mysql != NULL || r->session == 0 || !ls_ctl_interrupted()) {
        return;
    }
    n->timeout_us = ls_ctl_common.timeout_us;
    if (!ls_ctl_connect(n)) {
        return;
    }
    if (ls_ctl_status_is(n, "wsrep_gcomm_uuid", r->node_uuid)) {
        (void)ls_ctl_exec(n, "KILL %lu", r->session);
    }
    if (!ls_alter_prepare_session(r)) {
        ls_ctl_disconnect(n);
    }
}

static void clean_up(struct alter *a)
{
    struct ls_alter_run *r = &a->run;
    struct ls_alter_job *j = &a->job;

    end_statement(r);
    if (a->began && r->end == LS_ALTER_IMPOSSIBLE && j->phase == LS_ALTER_COPY) {
        find_cause(a);
    }
    bool useless =
        r->end == LS_ALTER_IMPOSSIBLE || (r->end == LS_ALTER_STOPPED && !is_resumable(j));
    if (a->began && j->owned && useless) {
        (void)ls_alter_shadow_remove(j, true);
    }
    if (a->began) {
        a->remains = j->owned;
        a->changed = j->phase == LS_ALTER_DONE;
        a->in_doubt = j->phase == LS_ALTER_SWAP;
    }
    if (a->steps.began) {
        a->plan.method = LS_ALTER_BY_FENCE;
        a->remains = a->steps.remains;
        a->changed = a->steps.changed;
        r->end = r->end == LS_ALTER_REFUSED ? LS_ALTER_IMPOSSIBLE : r->end;
    }
    ls_alter_job_release(j);
}

static const char *state_text(const struct alter *a)
{
    if (a->run.end == LS_ALTER_REPLACED) {
        return "This run has stopped, and makes no further change to the table";
    }
    if (a->steps.began) {
        return a->changed
                   ? "The table has been changed. Run the same command again to clean up"
                   : "The table is usable, but may have helper columns. Run the same command "
                     "again, on any node, to finish, or with --cancel to remove them";
    }
    if (a->plain.began && a->in_doubt && !a->plain.unequal) {
        return "The statement may still be running: see lockstepctl status, then check SHOW CREATE "
               "TABLE";
    }
    if (a->plain.began && !a->in_doubt && !a->changed) {
        return "The table is unchanged";
    }
    if (a->changed) {
        return a->remains ? "The table has been changed. Run the same command again to clean up"
                          : "The table has been changed";
    }
    if (a->in_doubt) {
        return a->remains ? "The table is intact, but may or may not be changed. Run the same "
                            "command again, on any node, to finish"
                          : "The change may or may not have been made: check SHOW CREATE TABLE";
    }
    if (a->remains && a->began) {
        return "The table is unchanged, but the copy and its triggers remain. Run the same command "
               "again, on any node, to resume, or with --cancel to remove them";
    }
    return a->began ? "The table is unchanged, and the copy has been removed"
                    : "Nothing was changed";
}

static enum ls_ctl_exit exit_code(const struct alter *a)
{
    switch (a->run.end) {
    case LS_ALTER_GOING:
        return LS_CTL_OK;
    case LS_ALTER_REFUSED:
        return LS_CTL_REFUSED;
    case LS_ALTER_STOPPED:
        return LS_CTL_STOPPED;
    case LS_ALTER_IMPOSSIBLE:
        return a->began || a->steps.began || a->plain.began || a->plain.unequal ? LS_CTL_PROBLEM
                                                                                : LS_CTL_FAILED;
    default:
        return LS_CTL_FAILED;
    }
}

static enum ls_ctl_exit report(const struct alter *a)
{
    const struct ls_alter_run *r = &a->run;
    int64_t took_us = ls_clock_us() - a->began_us;
    const bool is_built_ahead =
        ls_alter_plan_is_plain(&a->plan) && !a->blocks && !a->plan.in_steps && !a->steps.began;

    if (r->end != LS_ALTER_GOING) {
        (void)ls_ctl_fail(exit_code(a), "%s %s.%s: %s. %s",
                          r->end == LS_ALTER_REFUSED ? "not altering" : "stopped altering", r->db,
                          r->table, r->why.text, state_text(a));
    } else if (a->changed && a->began) {
        ls_ctl_say(LS_CTL_GOOD, "Changed %s.%s in %s: %" PRId64 " rows", r->db, r->table,
                   ls_ctl_duration(took_us).text, a->copy.compared);
    } else if (a->changed && (a->steps.began || a->plain.began)) {
        ls_ctl_say(LS_CTL_GOOD, "Changed %s.%s in %s", r->db, r->table,
                   ls_ctl_duration(took_us).text);
    } else if (a->changed && a->plan.method == LS_ALTER_BY_INSTANT) {
        ls_ctl_say(LS_CTL_GOOD, "Changed %s.%s instantly", r->db, r->table);
    }
    ls_ctl_print_json(
        json_pack("{s:o, s:o, s:o, s:o, s:b, s:b, s:b, s:b, s:I, s:f, s:O*, s:o*}", "schema",
                  ls_ctl_json_text(r->db), "table", ls_ctl_json_text(r->table), "method",
                  ls_ctl_json_text(method_name(a->plan.method)), "changed",
                  a->in_doubt ? json_null() : json_boolean(a->changed), "resumed", a->resumed,
                  "unfinished", a->remains, "built_ahead", is_built_ahead, "blocks_writes",
                  a->blocks, "copied_rows", (json_int_t)a->copy.copied, "seconds",
                  (double)(took_us - took_us % 1000) / 1e6, "not_compared", a->plain.not_compared,
                  "error", r->end != LS_ALTER_GOING ? ls_ctl_json_text(r->why.text) : NULL));
    return exit_code(a);
}

static enum ls_ctl_exit read_arguments(struct alter *a, const struct ls_ctl_list *arguments)
{
    struct ls_alter_run *r = &a->run;
    const char *why;

    for (enum ls_alter_method m = LS_ALTER_BY_INSTANT; method != NULL && m <= LS_ALTER_BY_FENCE;
         m++) {
        a->only = strcasecmp(method, method_name(m)) == 0 ? m : a->only;
    }
    if (method != NULL && a->only == LS_ALTER_UNDECIDED) {
        return ls_ctl_fail(LS_CTL_USAGE, "--method is instant, online, copy or fenced, not '%s'",
                           method);
    }
    if (!ls_ctl_split_table_name(arguments->items[0], &r->db, &r->table)) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "'%s' is not DB.TABLE. Put a name that contains a dot in backticks",
                           arguments->items[0]);
    }
    if (cancel != (arguments->count == 1)) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "give either a change, as one argument in quotes, or --cancel");
    }
    if (chunk_us == 0 || chunk_us > 60000000 || chunk_rows > 10000000) {
        return ls_ctl_fail(
            LS_CTL_USAGE,
            "--chunk-time must be above 0 and at most 60s, --chunk-rows at most 10000000");
    }
    switch (cancel ? LS_ALTER_READ : ls_alter_change_read(arguments->items[1], &r->change, &why)) {
    case LS_ALTER_INVALID:
        return ls_ctl_fail(LS_CTL_USAGE, "invalid change: %s", why);
    case LS_ALTER_UNSUPPORTED:
        return ls_ctl_fail(LS_CTL_REFUSED, "not making this change: %s", why);
    default:
        return LS_CTL_OK;
    }
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO struct alter *a = ls_alloc(sizeof(*a));
    struct ls_alter_run *r = &a->run;
    enum ls_ctl_exit code = read_arguments(a, arguments);

    a->steps = (struct ls_alter_steps){.run = r, .make = make, .ctx = a};
    a->began_us = ls_clock_us();
    if (code == LS_CTL_OK) {
        ls_ctl_cluster_open_voters(&r->cluster);
        r->node = r->cluster.nodes[0];
        if (r->node->mysql == NULL) {
            code = ls_ctl_fail(LS_CTL_FAILED, "%s: %s", r->node->name, r->node->error);
        } else if (ls_ctl_is_replica(r->node)) {
            code = ls_ctl_fail(LS_CTL_REFUSED, "%s is a replica. Run this command on a voter",
                               r->node->name);
        } else {
            work(a);
            clean_up(a);
            code = report(a);
        }
        ls_ctl_cluster_close(&r->cluster);
    }
    json_decref(a->plain.not_compared);
    ls_alter_plan_free(&a->plan);
    ls_alter_run_free(r);
    return code;
}

const struct ls_ctl_command ls_ctl_alter_command = {
    .name = "alter",
    .arguments = "DB.TABLE [CHANGE]",
    .min_arguments = 1,
    .max_arguments = 2,
    .summary = "Change a table without stopping the cluster",
    .description =
        "CHANGE is what follows the table's name in `ALTER TABLE`:\n\n"
        "    lockstepctl alter shop.item \"MODIFY price DECIMAL(12,2), ADD INDEX (price)\"\n\n"
        "The command takes the first of these methods that gives the same result as that "
        "statement:\n\n"
        "- `instant` only edits the table's definition.\n"
        "- `online` runs an ordinary `ALTER TABLE`, during which clients can write to the table.\n"
        "- `copy` fills a new table, repeats every write there by triggers, and swaps the two "
        "tables. Clients can write meanwhile. If you give an option for the copy, the command "
        "tries this method first.\n"
        "- `fenced` runs an ordinary `ALTER TABLE`, during which writes to the table and to its "
        "foreign key parents may have to wait.\n\n"
        "The command asks no question, so run it with `--dry-run` first. That prints the method, "
        "and what applications will notice. In the JSON, `built_ahead` is true if the nodes build "
        "the new table while other commits go on. `blocks_writes` is true if all writes on all "
        "nodes must wait for the change.\n\n"
        "An interruption leaves the table intact. Ctrl-C cancels a statement whose table is still "
        "being built. To continue a copy or a change in steps, repeat the command on any node. "
        "Only one run works on a table at a time.\n\n"
        "The command exits with 1 if the change has failed and left the table as it was, or if the "
        "nodes differ after an ordinary `ALTER TABLE`.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
