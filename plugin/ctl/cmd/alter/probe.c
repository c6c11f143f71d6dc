/* Tries a change on an empty copy of the table: ls_alter_plan_try() of plan.h.
 *
 * The copy exists on this node only, if the account may turn replication off. Replicated, its
 * statements would pause the cluster, and those that fail would be logged by every node. A
 * temporary table does not serve, because the server always alters one by copying. */
#include "plugin/ctl/cmd/alter/plan.h"

#include "plugin/ctl/cmd/alter/ahead.h"
#include "plugin/ctl/cmd/alter/nodes.h"

#include <mysqld_error.h>
#include <stdio.h>
#include <string.h>

#define WHAT "try the change on an empty copy"

static bool create(struct ls_alter_run *r, const char *name)
{
    return ls_alter_exec(r, WHAT, "CREATE OR REPLACE TABLE `%s`.`%s` LIKE `%s`.`%s`", r->db, name,
                         r->db, r->table);
}

/* A run that was killed here has left its copy, whose name ends with its connection id. */
static bool drop_abandoned(struct ls_alter_run *r)
{
    json_auto_t *rows = ls_alter_rows(
        r, WHAT,
        "SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA = '%s' AND "
        "BINARY TABLE_NAME REGEXP '^%s_try[0-9]+$' AND BINARY TABLE_NAME NOT IN "
        "(SELECT CONCAT('%s_try', ID) FROM information_schema.PROCESSLIST)",
        r->db, r->prefix, r->prefix);
    bool ok = rows != NULL;

    for (size_t i = 0; ok && i < json_array_size(rows); i++) {
        ok = ls_alter_exec(r, WHAT, "DROP TABLE IF EXISTS `%s`.`%s`", r->db,
                           ls_ctl_json_get(json_array_get(rows, i), "TABLE_NAME"));
    }
    return ok;
}

static bool tidy_node(struct ls_alter_run *r, void *ctx)
{
    if (!ls_alter_stop_replicating(r)) {
        return true; /* the account is another one there */
    }
    bool ok = drop_abandoned(r);
    return ls_alter_replicate_again(r, WHAT) && ok;
}

bool ls_alter_plan_tidy(struct ls_alter_run *r)
{
    return ls_alter_nodes_each(r, tidy_node, NULL);
}

static bool accepts(struct ls_alter_run *r, const char *name, const char *algorithm,
                    const struct ls_ctl_buf *clauses)
{
    return clauses->size == 0 || ls_ctl_exec(r->node, "ALTER TABLE `%s`.`%s` ALGORITHM=%s, %s",
                                             r->db, name, algorithm, clauses->text);
}

/* Dropping an index is as quick as an instant change, but the server calls it NOCOPY, like building
 * one. So those clauses are tried apart. */
static const char *quick_algorithm(struct ls_alter_run *r, const char *name)
{
    const struct ls_alter_change *c = &r->change;

    if (c->partitions || json_array_size(c->parents) > 0 ||
        !accepts(r, name, "NOCOPY", &c->index_drops) || !accepts(r, name, "INSTANT", &c->rest)) {
        return NULL;
    }
    return c->index_drops.size > 0 ? "NOCOPY" : "INSTANT";
}

static bool apply(struct ls_alter_run *r, const char *name)
{
    const struct ls_alter_change *c = &r->change;
    struct ls_ctl_node *n = r->node;

    if (ls_ctl_exec(n, "ALTER TABLE `%s`.`%s` %s", r->db, name, ls_ctl_buf_text(&c->for_copy))) {
        return true;
    }
    if (n->mysql == NULL || ls_alter_conflicted(n) || ls_alter_undecided(n)) {
        return ls_alter_failed(r, WHAT);
    }
    return REFUSE(r, "the server rejects the change: %s", n->error);
}

/* Takes the first way that the server would. Only MariaDB 11 copies without a lock, so that attempt
 * must not be replicated. */
static bool apply_slowly(struct ls_alter_run *r, const char *name, struct ls_alter_plan *plan)
{
    const struct ls_ctl_buf *clauses = &r->change.for_copy;
    struct ls_alter_ahead *a = &plan->ahead;
    const bool is_built = a->obstacle == NULL;

    plan->without_lock = !r->change.partitions && accepts(r, name, "INPLACE, LOCK=NONE", clauses);
    a->in_place = plan->without_lock || (is_built && accepts(r, name, "INPLACE", clauses));
    a->copies_online =
        !a->in_place && is_built && plan->super && accepts(r, name, "COPY, LOCK=NONE", clauses);
    return a->in_place || a->copies_online || apply(r, name);
}

static bool try_change(struct ls_alter_run *r, const char *name, struct ls_alter_plan *plan)
{
    if (!create(r, name)) {
        return false;
    }
    plan->algorithm = quick_algorithm(r, name);
    if (plan->algorithm == NULL && (!create(r, name) || !apply_slowly(r, name, plan))) {
        return false;
    }
    if (!ls_alter_table_read(r, name, &plan->changed)) {
        return false;
    }
    if (!plan->changed.exists) {
        return REFUSE(r, "another run has removed this one's empty copy. Try again");
    }
    /* For a new storage engine the server copies the table, whatever ALGORITHM says. */
    if (strcmp(plan->original.engine, plan->changed.engine) != 0) {
        plan->algorithm = NULL;
    }
    return true;
}

static bool read_original(struct ls_alter_run *r, struct ls_alter_table *t)
{
    if (!ls_alter_table_read(r, r->table, t)) {
        return false;
    }
    if (!t->exists) {
        return REFUSE(r, "there is no such table, or this account has no privilege on it");
    }
    if (strcmp(t->kind, "BASE TABLE") != 0 && strcmp(t->kind, "SYSTEM VERSIONED") != 0) {
        return REFUSE(r, "it is a %s, not a table", t->kind);
    }
    return true;
}

bool ls_alter_plan_try(struct ls_alter_run *r, struct ls_alter_plan *plan)
{
    struct ls_ctl_node *n = r->node;
    char name[LS_ALTER_NAME_SIZE + 8];

    *plan = (struct ls_alter_plan){};
    if (!read_original(r, &plan->original)) {
        return false;
    }
    plan->ahead = ls_alter_ahead_begin(r, &plan->original);
    snprintf(name, sizeof(name), "%s_try%lu", r->prefix, r->session);
    plan->super = ls_alter_stop_replicating(r);
    if (!plan->super && n->error_number != ER_SPECIFIC_ACCESS_DENIED_ERROR) {
        return ls_alter_failed(r, WHAT);
    }
    bool ok = (!plan->super || drop_abandoned(r)) && try_change(r, name, plan);
    ok = ls_alter_exec(r, WHAT, "DROP TABLE IF EXISTS `%s`.`%s`", r->db, name) && ok;
    return (!plan->super || ls_alter_replicate_again(r, WHAT)) && ok;
}
