/* The conditions of provider/ddl/origin/build.c, as a client can see them; see ahead.h. */
#include "plugin/ctl/cmd/alter/ahead.h"

#include "gcomm/options/option_table.h"
#include "plugin/ctl/cmd/alter/defaults.h"
#include "plugin/ctl/cmd/alter/related_tables.h"
#include "plugin/ctl/cmd/alter/steps.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/sql/lexer.h"

#include <string.h>

/* These options are shown only once they have been set. For free(). */
static char *option_of(const struct ls_ctl_node *n, const char *name)
{
    char *value = ls_ctl_provider_option(n, name);

    return value != NULL ? value : ls_ctl_format("%s", ls_provider_option_find(name)->initial);
}

/* A node that cannot build executes the whole statement in its turn. One of another series, or with
 * its own algorithm, takes other locks than the empty copy has shown. */
static bool all_can_build(const struct ls_alter_run *r)
{
    LS_EACH_NODE (n, &r->cluster) {
        if (n->mysql != NULL &&
            (strstr(ls_ctl_status(n, "lockstep_server_missing"), "build-ahead:") != NULL ||
             strstr(ls_ctl_status(n, "lockstep_server_omitted"), "build-ahead") != NULL ||
             strcmp(ls_ctl_variable(n, "alter_algorithm"), "COPY") == 0 ||
             (strcmp(ls_ctl_variable(n, "log_bin"), "ON") == 0 &&
              (strstr(ls_ctl_status(n, "lockstep_server_missing"), "binlog:") != NULL ||
               strstr(ls_ctl_status(n, "lockstep_server_omitted"), "binlog") != NULL)) ||
             !ls_verify_same_series(r->node, n))) {
            return false;
        }
    }
    return true;
}

/* InnoDB's estimate can be far too low. The size of the file needs the PROCESS privilege. */
static bool is_large(struct ls_alter_run *r, const struct ls_alter_table *t)
{
    LS_AUTO char *setting = option_of(r->node, "ddl.build_min_size");
    int64_t least;

    if (!ls_option_parse_size(setting, &least)) {
        return false;
    }
    json_auto_t *rows = ls_ctl_rows(
        r->node,
        "SELECT FILE_SIZE FROM information_schema.INNODB_SYS_TABLESPACES WHERE BINARY NAME = "
        "CONCAT(BINARY CONVERT('%s' USING filename), '/', BINARY CONVERT('%s' USING filename))",
        r->db, r->table);
    return ls_ctl_json_number(json_array_get(rows, 0), "FILE_SIZE", t->bytes) >= least;
}

static bool has(const char *text, const char *pattern)
{
    struct ls_lexer s = ls_lexer_of(text);

    return ls_lexer_seek(&s, pattern);
}

bool ls_alter_ahead_may_build(struct ls_alter_run *r, const struct ls_alter_table *t)
{
    LS_AUTO char *setting = option_of(r->node, "ddl.build_ahead");
    bool is_on = false;

    return ls_alter_format(r->node) >= LS_ALTER_FORMAT_BUILDS &&
           ls_option_parse_bool(setting, &is_on) && is_on && ls_ctl_is_synced(r->node) &&
           ls_ctl_status(r->node, "wsrep_schema_change")[0] != '{' && all_can_build(r) &&
           r->change.step_of == NULL && strcmp(r->db, "mysql") != 0 &&
           !has(r->change.text.text, "PARTITION|ORDER BY|RAND (|VERSIONING") &&
           !has(t->definition, "PARTITION BY") && is_large(r, t);
}

/* The provider refuses these as unsafe. */
static bool fills_unequally(const struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    const char *clock = ls_ctl_variable(r->node, "secure_timestamp");

    return ls_alter_steps_needed(p) ||
           (ls_alter_has_column(&p->changed, ls_alter_takes_time) &&
            (strcmp(clock, "YES") == 0 || strcmp(clock, "REPLICATION") == 0));
}

/* The server checks a new foreign key only in a copy, and a copy locks all parents. */
bool ls_alter_ahead_plan(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    struct ls_alter_ahead *a = &p->ahead;
    bool has_parents = json_array_size(r->change.parents) > 0;

    if (!a->may_build || fills_unequally(r, p)) {
        return true;
    }
    a->in_place = a->in_place && !has_parents;
    has_parents = has_parents || has(p->original.definition, "FOREIGN KEY");
    if (a->in_place ? p->without_lock : a->copies_online && !has_parents) {
        a->method = LS_ALTER_BY_ONLINE;
        return true;
    }
    a->method = LS_ALTER_BY_FENCE;
    a->locked = ls_alter_related_locked(r, !a->in_place);
    return a->locked != NULL;
}
