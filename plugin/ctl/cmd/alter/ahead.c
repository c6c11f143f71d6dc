/* Gathers the facts for the provider's own rule, as a client can see them; see ahead.h. */
#include "plugin/ctl/cmd/alter/ahead.h"

#include "gcomm/options/option_table.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cmd/alter/defaults.h"
#include "plugin/ctl/cmd/alter/related_tables.h"
#include "plugin/ctl/cmd/alter/steps.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/problems/server.h"
#include "plugin/records/build_rule.h"
#include "plugin/sql/buildable.h"

#include <string.h>

/* These options are shown only once they have been set. For free(). */
static char *option_of(const struct ls_ctl_node *n, const char *name)
{
    char *value = ls_ctl_provider_option(n, name);

    return value != NULL ? value : ls_ctl_format("%s", ls_provider_option_find(name)->initial);
}

static bool has(const char *text, const char *pattern)
{
    struct ls_lexer s = ls_lexer_of(text);

    return ls_lexer_seek(&s, pattern);
}

/* A statement that locks its table for the build would break the plan's word on who waits. */
static bool text_allows(const struct ls_alter_run *r)
{
    LS_AUTO char *sql =
        ls_ctl_format("ALTER TABLE %s %s", r->quoted.text, ls_ctl_buf_text(&r->change.text));
    const struct ls_buildable kind = ls_buildable_of(&(struct ls_sql_text){sql, strlen(sql), 0});

    return kind.is_of_kind && kind.obstacle == NULL && !kind.locks_table;
}

/* InnoDB's estimate can be far too low. The size of the file needs the PROCESS privilege. */
static int64_t size_of(struct ls_alter_run *r, const struct ls_alter_table *t)
{
    json_auto_t *rows = ls_ctl_rows(
        r->node,
        "SELECT SUM(FILE_SIZE) AS FILE_SIZE FROM information_schema.INNODB_SYS_TABLESPACES "
        "WHERE BINARY SUBSTRING_INDEX(NAME, '#', 1) = "
        "CONCAT(BINARY CONVERT('%s' USING filename), '/', BINARY CONVERT('%s' USING filename))",
        r->db, r->table);
    const int64_t size = ls_ctl_json_number(json_array_get(rows, 0), "FILE_SIZE", t->bytes);

    return size > 0 ? size : 0; /* an unknown size must not count as large */
}

static bool origin_allows(struct ls_alter_run *r, const struct ls_alter_table *t,
                          bool rests_on_rows)
{
    LS_AUTO char *is_on = option_of(r->node, "ddl.build_ahead");
    LS_AUTO char *min_size = option_of(r->node, "ddl.build_min_size");
    struct ls_build_origin_facts facts = {
        .size = size_of(r, t),
        .rests_on_rows = rests_on_rows,
        .has_partitions = r->change.partitions || has(t->definition, "PARTITION BY"),
        .format = (unsigned)ls_ctl_status_number(r->node, "lockstep_format", 0)};

    return ls_option_parse_bool(is_on, &facts.is_on) &&
           ls_option_parse_size(min_size, &facts.min_size) &&
           ls_build_origin_obstacle(&facts) == NULL;
}

static bool has_guarantee(const struct ls_ctl_node *n, const char *name)
{
    const struct ls_facts f = ls_ctl_facts(n);

    return ls_server_has_guarantee(&f, name);
}

/* Another node's SST does not count, because no commit waits for a donor or a joiner. */
static bool node_allows(const struct ls_alter_run *r, const struct ls_ctl_node *n,
                        const struct ls_alter_table *t)
{
    return ls_build_node_obstacle(&(struct ls_build_node_facts){
               .has_hooks = has_guarantee(n, "build-ahead"),
               .has_binlog = strcmp(ls_ctl_variable(n, "log_bin"), "ON") == 0,
               .has_binlog_hook = has_guarantee(n, "binlog"),
               .is_in_sst = n == r->node && !ls_ctl_is_synced(n),
               .is_innodb = strcmp(t->engine, "InnoDB") == 0,
               .db = r->db}) == NULL;
}

/* A node of another series, or with its own algorithm, takes other locks than the empty copy has
 * shown. */
static bool locks_as_tried(const struct ls_alter_run *r, const struct ls_ctl_node *n)
{
    return strcmp(ls_ctl_variable(n, "alter_algorithm"), "COPY") != 0 &&
           ls_verify_same_series(r->node, n);
}

bool ls_alter_ahead_may_build(struct ls_alter_run *r, const struct ls_alter_table *t)
{
    LS_EACH_NODE (n, &r->cluster) {
        if (n->mysql != NULL && (!node_allows(r, n, t) || !locks_as_tried(r, n))) {
            return false;
        }
    }
    /* The steps of a change, and one that is open, use the command's own means. */
    return r->change.step_of == NULL && ls_ctl_status(r->node, "wsrep_schema_change")[0] != '{' &&
           text_allows(r) && origin_allows(r, t, false);
}

/* Whether each node would give the rows other values, which only the empty copy shows. */
static bool fills_unequally(const struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    const char *clock = ls_ctl_variable(r->node, "secure_timestamp");

    return ls_alter_steps_needed(p) ||
           (ls_alter_has_column(&p->changed, ls_alter_takes_time) &&
            (strcmp(clock, "YES") == 0 || strcmp(clock, "REPLICATION") == 0));
}

/* The server checks a new foreign key only in a copy, and a copy locks all parents. The
 * provider keeps writers out of a partitioned table that is copied. */
bool ls_alter_ahead_plan(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    struct ls_alter_ahead *a = &p->ahead;
    bool has_parents = json_array_size(r->change.parents) > 0;

    if (!a->may_build || !origin_allows(r, &p->original, fills_unequally(r, p))) {
        return true;
    }
    a->in_place = a->in_place && !has_parents;
    has_parents = has_parents || has(p->original.definition, "FOREIGN KEY");
    a->copies_online = a->copies_online && !has(p->original.definition, "PARTITION BY");
    if (a->in_place ? p->without_lock : a->copies_online && !has_parents) {
        a->method = LS_ALTER_BY_ONLINE;
        return true;
    }
    a->method = LS_ALTER_BY_FENCE;
    a->locked = ls_alter_related_locked(r, !a->in_place);
    return a->locked != NULL;
}
