/* Runs an instant change, and compares the nodes' definitions; see instant.h. */
#include "plugin/ctl/alter/instant.h"

#include "plugin/ctl/alter/defaults.h"
#include "plugin/ctl/alter/nodes.h"
#include "plugin/ctl/frame/output.h"
#include "plugin/provider/mariadb/statement.h"

#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>

#define WHAT "alter the table"

static bool has_column(const struct ls_alter_table *t, bool (*is)(const struct ls_alter_column *c))
{
    for (size_t i = 0; i < t->column_count; i++) {
        if (is(&t->columns[i])) {
            return true;
        }
    }
    return false;
}

bool ls_alter_instant_check(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    if (!ls_alter_plan_columns(r, p) && r->end == LS_ALTER_REFUSED) {
        r->end = LS_ALTER_GOING; /* a column whose source is not known counts as new */
    }
    if (has_column(&p->changed, ls_alter_is_unrepeatable)) {
        p->algorithm = NULL;
    }
    return r->end == LS_ALTER_GOING;
}

/* After everything that was committed; for free(). NULL: the node does not tell. */
static char *definition_on(const struct ls_alter_run *r, struct ls_ctl_node *n)
{
    json_t *rows = ls_ctl_rows(n,
                               "SET STATEMENT wsrep_sync_wait=15, sql_mode='', time_zone='+00:00', "
                               "sql_quote_show_create=1 FOR SHOW CREATE TABLE %s",
                               r->quoted.text);

    if (rows == NULL) {
        return n->error_number == ER_NO_SUCH_TABLE ? ls_ctl_alloc(1) : NULL;
    }
    char *text = ls_alter_definition_in(ls_ctl_json_get(json_array_get(rows, 0), "Create Table"));
    json_decref(rows);
    return text;
}

enum likeness { EQUAL, UNEQUAL, NOT_KNOWN };

/* The first node is read twice, so that other DDL in between is not taken for a difference. Two
 * versions of the server may print one table differently. */
static enum likeness compare_with(const struct ls_alter_run *r, struct ls_ctl_node *n)
{
    char *before = definition_on(r, r->node);
    char *other = before != NULL ? definition_on(r, n) : NULL;
    char *after = other != NULL ? definition_on(r, r->node) : NULL;
    enum likeness found = NOT_KNOWN;

    if (after != NULL && (strcmp(other, before) == 0 || strcmp(other, after) == 0)) {
        found = EQUAL;
    } else if (after != NULL && strcmp(before, after) == 0 &&
               strcmp(ls_ctl_variable(n, "version"), ls_ctl_variable(r->node, "version")) == 0) {
        found = UNEQUAL;
    }
    free(before);
    free(other);
    free(after);
    return found;
}

/* This method does not need the other nodes to accept the account, or to be Synced. */
static bool compare_nodes(struct ls_alter_run *r)
{
    for (size_t i = 1; i < r->cluster.count; i++) {
        struct ls_ctl_node *n = r->cluster.nodes[i];
        bool answers = ls_alter_nodes_is_member(&r->cluster, i) && ls_ctl_is_synced(n);
        enum likeness found = answers ? compare_with(r, n) : NOT_KNOWN;
        if (found == UNEQUAL) {
            return ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                                 "the table has another definition on %s than on %s. See their "
                                 "error logs, and compare the nodes with lockstepctl verify",
                                 n->name, r->node->name);
        }
        if (found == NOT_KNOWN) {
            ls_ctl_warn("the table on %s was not compared. lockstepctl status shows DDL that has "
                        "failed there",
                        n->name);
        }
    }
    return true;
}

static bool execute(struct ls_alter_run *r, struct ls_alter_plan *p, struct ls_alter_instant *out)
{
    struct ls_ctl_node *n = r->node;

    out->changed = ls_ctl_exec(n, "ALTER TABLE %s %s" LS_STATEMENT_OWN_ALGORITHM "%s",
                               r->quoted.text, r->change.text.text, p->algorithm);
    if (out->changed) {
        return true;
    }
    if (n->error_number == ER_ALTER_OPERATION_NOT_SUPPORTED ||
        n->error_number == ER_ALTER_OPERATION_NOT_SUPPORTED_REASON) {
        p->algorithm = NULL;
        p->method = LS_ALTER_UNDECIDED;
        return true;
    }
    out->in_doubt = n->mysql == NULL || ls_alter_undecided(n) || ls_alter_conflicted(n);
    return ls_alter_failed(r, WHAT);
}

bool ls_alter_instant_make(struct ls_alter_run *r, struct ls_alter_plan *p,
                           struct ls_alter_instant *out)
{
    /* The server replicates the time of DDL in whole seconds. */
    bool rounds = has_column(&p->changed, ls_alter_takes_fraction);

    if ((rounds && !ls_alter_exec(r, WHAT, "SET SESSION timestamp=UNIX_TIMESTAMP()")) ||
        !execute(r, p, out) ||
        (rounds && !ls_alter_exec(r, WHAT, "SET SESSION timestamp=DEFAULT"))) {
        return false;
    }
    out->unequal = !compare_nodes(r);
    out->in_doubt = out->unequal && !out->changed;
    return !out->unequal;
}
