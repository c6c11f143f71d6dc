/* Creates, renames and removes the shadow table; see shadow.h. */
#include "plugin/ctl/cmd/alter/shadow.h"

#include "plugin/ctl/cmd/alter/nodes.h"
#include "plugin/ctl/cmd/alter/settings.h"
#include "plugin/ctl/cmd/alter/triggers.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define RENAME_ATTEMPTS 5

static bool create_alike(struct ls_alter_copy *c, const char *what)
{
    struct ls_alter_run *r = c->run;

    if (c->plan->from_text) {
        return ls_alter_exec(r, what, "CREATE TABLE IF NOT EXISTS `%s`.`%s`%s", r->db,
                             r->names.shadow, c->plan->original.definition);
    }
    return ls_alter_exec(r, what, "CREATE TABLE IF NOT EXISTS `%s`.`%s` LIKE `%s`.`%s`", r->db,
                         r->names.shadow, r->db, r->table);
}

static bool apply_change(struct ls_alter_run *r, const char *what)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};

    ls_ctl_buf_add(&sql, "SET STATEMENT ");
    ls_alter_settings_add_for_appliers(r, &sql);
    ls_ctl_buf_sql(&sql, " FOR ALTER TABLE `%s`.`%s` ", r->db, r->names.shadow);
    ls_alter_settings_add_clauses(r, &sql);
    return ls_ctl_exec(r->node, "%s", sql.text) || ls_alter_failed(r, what);
}

struct definitions {
    const struct ls_ctl_node *node;
    char *original, *shadow;
};

/* Two versions of the server may print one table differently. */
static bool compare_node(struct ls_alter_run *r, void *ctx)
{
    const struct definitions *own = ctx;

    if (r->node == own->node ||
        strcmp(ls_ctl_variable(r->node, "version"), ls_ctl_variable(own->node, "version")) != 0) {
        return true;
    }
    LS_AUTO char *original = ls_alter_comparable_definition(r, r->table);
    LS_AUTO char *shadow =
        original != NULL ? ls_alter_comparable_definition(r, r->names.shadow) : NULL;
    if (shadow != NULL && strcmp(original, own->original) == 0 &&
        strcmp(shadow, own->shadow) != 0) {
        return ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                             "the change gives another definition on %s than on %s. Compare their "
                             "settings, and see their error logs",
                             r->node->name, own->node->name);
    }
    return shadow != NULL;
}

/* Each node has made its own shadow table, and some settings are beyond SET STATEMENT. Equal tables
 * must have given equal ones before a row is written: a node that cannot apply it would leave. */
static bool compare_nodes(struct ls_alter_run *r)
{
    LS_AUTO char *original = ls_alter_comparable_definition(r, r->table);
    LS_AUTO char *shadow =
        original != NULL ? ls_alter_comparable_definition(r, r->names.shadow) : NULL;

    return shadow != NULL && ls_alter_nodes_reach(r, LS_ALTER_IMPOSSIBLE) &&
           ls_alter_nodes_each(r, compare_node, &(struct definitions){r->node, original, shadow}) &&
           ls_alter_nodes_agree(r);
}

bool ls_alter_shadow_create(struct ls_alter_copy *c)
{
    struct ls_alter_run *r = c->run;
    const char *what = "create the shadow table";

    return ls_alter_job_sweep(c->job, false) &&
           ls_alter_job_renew(c->job, c->plan->original.definition) && create_alike(c, what) &&
           apply_change(r, what) && compare_nodes(r) && ls_alter_sleep(r, 0) &&
           ls_alter_triggers_create(r, c->plan) && ls_alter_job_enter(c->job, LS_ALTER_COPY);
}

static bool read_counter(struct ls_alter_run *r, const char *name, uint64_t *counter)
{
    json_auto_t *rows =
        ls_alter_rows(r, "read the AUTO_INCREMENT counter",
                      "SELECT AUTO_INCREMENT AS n FROM information_schema.TABLES WHERE "
                      "TABLE_SCHEMA = '%s' AND TABLE_NAME = '%s'",
                      r->db, name);

    *counter = strtoull(ls_ctl_json_get(json_array_get(rows, 0), "n"), NULL, 10);
    return rows != NULL;
}

/* The ids of rows that were deleted before the copy must not be given out again. Later ids reach
 * the shadow table's counter through the triggers. */
static bool carry_counter(struct ls_alter_run *r)
{
    uint64_t original, shadow;

    return r->change.sets_counter ||
           (read_counter(r, r->table, &original) && read_counter(r, r->names.shadow, &shadow) &&
            (shadow == 0 || shadow >= original ||
             ls_alter_exec(r, "set the AUTO_INCREMENT counter",
                           "ALTER TABLE `%s`.`%s` AUTO_INCREMENT = %" PRIu64, r->db,
                           r->names.shadow, original)));
}

static bool has_no_foreign_key(struct ls_alter_run *r, const char *name)
{
    LS_AUTO char *key = NULL;

    return ls_alter_foreign_key(r, name, &key) &&
           (key == NULL ||
            ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                          "another statement has added the foreign key %s meanwhile", key));
}

bool ls_alter_shadow_settle(struct ls_alter_job *j)
{
    struct ls_alter_run *r = j->run;
    bool shadow, old;

    return j->phase != LS_ALTER_SWAP ||
           (ls_alter_catch_up(r) && ls_alter_exists(r, r->names.old, &old) &&
            ls_alter_exists(r, r->names.shadow, &shadow) &&
            (!old || shadow || ls_alter_job_enter(j, LS_ALTER_DONE)));
}

/* InnoDB's ids of a table and its partitions stay when it is renamed, and rise when it is
 * truncated. */
struct ids {
    const struct ls_ctl_node *node; /* each has its own */
    int64_t sum;                    /* 0: unknown, as without the PROCESS privilege */
};

static struct ids read_ids(struct ls_alter_run *r, const char *name)
{
    json_auto_t *rows = ls_ctl_rows(
        r->node,
        "SELECT SUM(TABLE_ID) AS ids FROM information_schema.INNODB_SYS_TABLES"
        " WHERE BINARY SUBSTRING_INDEX(NAME, '#', 1) ="
        " CONCAT(BINARY CONVERT('%s' USING filename), '/', BINARY CONVERT('%s' USING filename))",
        r->db, name);

    return (struct ids){r->node, ls_ctl_json_number(json_array_get(rows, 0), "ids", 0)};
}

static bool was_not_truncated(struct ls_alter_run *r, const struct ids *before)
{
    const struct ids now = read_ids(r, r->names.old);

    return now.node != before->node || now.sum == 0 || before->sum == 0 || now.sum == before->sum ||
           ls_alter_stop(r, LS_ALTER_IMPOSSIBLE,
                         "another statement has truncated or rebuilt the table");
}

/* No lock spans the last check and the rename. DDL in between has gone to the old table, which is
 * then kept under a name that no run removes. */
static bool check_old_table(struct ls_alter_copy *c, const struct ids *before)
{
    struct ls_alter_run *r = c->run;

    if (ls_alter_is_unchanged(c, r->names.old) && has_no_foreign_key(r, r->names.old) &&
        was_not_truncated(r, before)) {
        return true;
    }
    if (r->end == LS_ALTER_IMPOSSIBLE &&
        ls_ctl_exec(r->node, "RENAME TABLE `%s`.`%s` TO `%s`.`%s_kept`", r->db, r->names.old, r->db,
                    r->names.stem)) {
        ls_ctl_buf_add(&r->why,
                       ", just before the rename. The new table lacks that: repeat the statement. "
                       "The old table is kept as %s_kept",
                       r->names.stem);
    }
    return false;
}

/* The count comes late, because DDL on the table aborts it and it starts again: so it sees a
 * TRUNCATE that came at any time before its end. */
static bool try_rename(struct ls_alter_copy *c, bool last)
{
    struct ls_alter_run *r = c->run;
    struct ls_ctl_node *n = r->node;

    if (!(has_no_foreign_key(r, r->table) && ls_alter_job_check(c->job) &&
          ls_alter_compare_counts(c) && ls_alter_sleep(r, 0) && ls_alter_job_seal(c->job) &&
          ls_alter_catch_up(r) && ls_alter_check_copy(c))) {
        return false;
    }
    if (ls_ctl_exec(n, "RENAME TABLE `%s`.`%s` TO `%s`.`%s`, `%s`.`%s` TO `%s`.`%s`", r->db,
                    r->table, r->db, r->names.old, r->db, r->names.shadow, r->db, r->table)) {
        return ls_alter_job_enter(c->job, LS_ALTER_DONE);
    }
    if (last || !(ls_alter_conflicted(n) || ls_alter_undecided(n))) {
        return ls_alter_failed(r, "rename the tables");
    }
    return ls_alter_shadow_settle(c->job);
}

bool ls_alter_shadow_swap(struct ls_alter_copy *c)
{
    struct ls_alter_run *r = c->run;
    bool ok = carry_counter(r) && ls_alter_exec(r, "update the index statistics",
                                                "ANALYZE TABLE `%s`.`%s`", r->db, r->names.shadow);

    struct ids before = {};

    for (int i = 1; ok && c->job->phase != LS_ALTER_DONE; i++) {
        before = read_ids(r, r->table);
        ok = try_rename(c, i == RENAME_ATTEMPTS);
    }
    return ok && check_old_table(c, &before);
}

/* A rename that an earlier attempt has sent may still arrive, and must not find the triggers gone.
 * A table under the old table's name makes it fail. */
static bool fence_rename(struct ls_alter_job *j)
{
    struct ls_alter_run *r = j->run;
    bool shadow;

    return ls_alter_exists(r, r->names.shadow, &shadow) &&
           (!shadow || ls_alter_exec(r, "remove the copy",
                                     "CREATE TABLE IF NOT EXISTS `%s`.`%s` (id INT PRIMARY KEY) "
                                     "ENGINE=InnoDB",
                                     r->db, r->names.old)) &&
           ls_alter_shadow_settle(j);
}

bool ls_alter_shadow_remove(struct ls_alter_job *j, bool all)
{
    return ls_alter_job_is_ours(j) && (j->phase != LS_ALTER_SWAP || fence_rename(j)) &&
           (j->phase == LS_ALTER_DONE || ls_alter_job_enter(j, LS_ALTER_UNDO)) &&
           ls_alter_job_sweep(j, all);
}
