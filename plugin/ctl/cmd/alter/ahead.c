/* Gathers the facts for the provider's own rule, as a client can see them; see ahead.h. */
#include "plugin/ctl/cmd/alter/ahead.h"

#include "gcomm/options/option_table.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cmd/alter/steps.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/ctl/schema/foreign_keys.h"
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

static struct ls_buildable kind_of(const struct ls_alter_run *r)
{
    LS_AUTO char *sql =
        ls_ctl_format("ALTER TABLE %s %s", r->quoted.text, ls_ctl_buf_text(&r->change.text));

    return ls_buildable_of(&(struct ls_sql_text){sql, strlen(sql), 0});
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

static struct ls_build_origin_facts origin_facts(struct ls_alter_run *r,
                                                 const struct ls_alter_table *t)
{
    LS_AUTO char *is_on = option_of(r->node, "ddl.build_ahead");
    LS_AUTO char *min_size = option_of(r->node, "ddl.build_min_size");
    struct ls_build_origin_facts facts = {
        .size = size_of(r, t),
        .has_partitions = r->change.partitions || has(t->definition, "PARTITION BY"),
        .format = (unsigned)ls_ctl_status_number(r->node, "lockstep_format", 0)};

    if (!ls_option_parse_bool(is_on, &facts.is_on) ||
        !ls_option_parse_size(min_size, &facts.min_size)) {
        facts.is_on = false;
    }
    return facts;
}

static bool has_guarantee(const struct ls_ctl_node *n, const char *name)
{
    const struct ls_facts f = ls_ctl_facts(n);

    return ls_server_has_guarantee(&f, name);
}

/* Another node's SST does not count, because no commit waits for a donor or a joiner. */
static const char *node_obstacle(const struct ls_alter_run *r, const struct ls_ctl_node *n,
                                 const struct ls_alter_table *t)
{
    return ls_build_node_obstacle(&(struct ls_build_node_facts){
        .has_hooks = has_guarantee(n, "build-ahead"),
        .has_binlog = strcmp(ls_ctl_variable(n, "log_bin"), "ON") == 0,
        .has_binlog_hook = has_guarantee(n, "binlog"),
        .is_in_sst = n == r->node && !ls_ctl_is_synced(n),
        .is_innodb = strcmp(t->engine, "InnoDB") == 0,
        .db = r->db});
}

/* A node of another series, or with its own algorithm, takes other locks than the empty copy has
 * shown. */
static bool locks_as_tried(const struct ls_alter_run *r, const struct ls_ctl_node *n)
{
    return strcmp(ls_ctl_variable(n, "alter_algorithm"), "COPY") != 0 &&
           ls_verify_same_series(r->node, n);
}

struct ls_alter_ahead ls_alter_ahead_begin(struct ls_alter_run *r, const struct ls_alter_table *t)
{
    const struct ls_build_origin_facts origin = origin_facts(r, t);
    const struct ls_buildable kind = kind_of(r);
    struct ls_alter_ahead a = {.obstacle = ls_build_origin_obstacle(&origin),
                               .is_small = origin.size < origin.min_size,
                               .locks_as_tried = !kind.locks_table};

    LS_EACH_NODE (n, &r->cluster) {
        if (n->mysql != NULL) {
            a.obstacle = a.obstacle != NULL ? a.obstacle : node_obstacle(r, n, t);
            a.locks_as_tried = a.locks_as_tried && locks_as_tried(r, n);
        }
    }
    a.obstacle = a.obstacle != NULL ? a.obstacle : kind.obstacle;
    return a;
}

static void add_table(json_t *tables, const char *db, const char *table)
{
    json_auto_t *pair = json_pack("[oo]", ls_ctl_json_text(db), ls_ctl_json_text(table));

    LS_EACH_JSON (item, tables) {
        if (json_equal(item, pair)) {
            return;
        }
    }
    json_array_append(tables, pair);
}

/* The new ones, and those that it has. */
static bool add_parents(struct ls_alter_run *r, json_t *tables)
{
    json_auto_t *keys = ls_alter_foreign_keys(r);

    LS_EACH_JSON (named, r->change.parents) {
        const char *first = json_string_value(json_array_get(named, 0));
        const char *second = json_string_value(json_array_get(named, 1));
        add_table(tables, second != NULL ? first : r->db, second != NULL ? second : first);
    }
    LS_EACH_JSON (key, keys) {
        if (ls_foreign_key_has(key, LS_KEY_CHILD, r->db, r->table)) {
            add_table(tables, ls_foreign_key_db(key, LS_KEY_PARENT),
                      ls_foreign_key_table(key, LS_KEY_PARENT));
        }
    }
    return keys != NULL;
}

/* The server checks a new foreign key only in a copy, and a copy locks all parents. The step that
 * takes a column's values from its helper is a copy too. The provider keeps writers out of a
 * partitioned table that is copied. */
bool ls_alter_ahead_plan(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    struct ls_alter_ahead *a = &p->ahead;
    const bool adds_parents = json_array_size(r->change.parents) > 0;
    const bool is_known = a->locks_as_tried && !ls_alter_steps_needed(p);

    if (a->obstacle == NULL && ls_alter_steps_add_key(p)) {
        a->obstacle = "it numbers the rows of a table without a key";
    }
    a->in_place = a->in_place && is_known && !adds_parents;
    a->copies_online = a->copies_online && is_known && !adds_parents &&
                       !has(p->original.definition, "FOREIGN KEY|PARTITION BY");
    if (a->in_place ? p->without_lock : a->copies_online) {
        return true;
    }
    a->locked = json_array();
    add_table(a->locked, r->db, r->table);
    return a->in_place || add_parents(r, a->locked);
}
