/* Writes and runs the statement, and compares the nodes' definitions; see plain.h. */
#include "plugin/ctl/cmd/alter/plain.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cmd/alter/building.h"
#include "plugin/ctl/cmd/alter/defaults.h"
#include "plugin/ctl/cmd/alter/nodes.h"
#include "plugin/ctl/cmd/alter/settings.h"
#include "plugin/records/facts.h"
#include "wsrep/base/alloc.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>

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

bool ls_alter_instant_check(struct ls_alter_run *r, struct ls_alter_plan *p)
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

static void report_not_compared(const char *name, struct ls_alter_plain *out)
{
    json_array_append_new(out->not_compared, ls_ctl_json_text(name));
    ls_ctl_warn(
        "the table on %s was not compared. lockstepctl status shows DDL that has failed there",
        name);
}

/* A missing node is no member now, but executes the statement in its IST. */
static void report_unasked(const struct ls_alter_run *r, const struct ls_alter_plan *p,
                           struct ls_alter_plain *out)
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
                         struct ls_alter_plain *out)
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
                         struct ls_alter_plain *out)
{
    if (!ls_alter_use_plain_session(r)) {
        return false;
    }
    enum ls_alter_built result = ls_alter_building_run(r, sql);
    if (result == LS_ALTER_NOT_BUILT && p->method == LS_ALTER_BY_ONLINE && p->without_lock &&
        refuses_algorithm(r->node)) {
        ls_ctl_say(LS_CTL_PLAIN, "The table does not allow what its empty copy did: %s",
                   r->node->error);
        p->without_lock = false;
        p->method = LS_ALTER_UNDECIDED;
        p->ahead.in_place = false;
        return ls_alter_prepare_session(r);
    }
    out->began = true;
    out->changed = result == LS_ALTER_BUILT;
    out->in_doubt = result == LS_ALTER_MAYBE_BUILT;
    return out->changed ? r->change.step_of == NULL || ls_alter_prepare_session(r)
                        : ls_alter_failed(r, WHAT);
}

static bool execute_instant(struct ls_alter_run *r, struct ls_alter_plan *p, const char *sql,
                            struct ls_alter_plain *out)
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

bool ls_alter_plain_make(struct ls_alter_run *r, struct ls_alter_plan *p,
                         struct ls_alter_plain *out)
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
