/* What each method needs of the change, the table and the cluster; see method.h. The checks refuse
 * as everywhere in this folder, and a refusal of one method leads to the next. */
#include "plugin/ctl/cmd/alter/method.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cmd/alter/ahead.h"
#include "plugin/ctl/cmd/alter/defaults.h"
#include "plugin/ctl/cmd/alter/nodes.h"
#include "plugin/ctl/cmd/alter/on_each_node.h"
#include "plugin/ctl/cmd/alter/settings.h"
#include "plugin/ctl/cmd/alter/steps.h"
#include "plugin/ctl/compare/definitions.h"

#include <string.h>

#define POLL_US 500000
#define CATCH_UP_POLLS 60
#define PLAIN_KEY "  KEY `"

const char *ls_alter_method_name(enum ls_alter_method method)
{
    static const char *const names[] = {[LS_ALTER_BY_INSTANT] = "instant",
                                        [LS_ALTER_BY_ONLINE] = "online",
                                        [LS_ALTER_BY_COPY] = "copy",
                                        [LS_ALTER_BY_FENCE] = "fenced"};

    return names[method];
}

/* ---- the server's own ALTER TABLE on each node ---- */

static bool check_node(struct ls_alter_run *r, struct ls_alter_plan *p, const struct ls_ctl_node *n)
{
    if (n->provider != LS_CTL_LOCKSTEP) {
        return REFUSE(r, "%s does not run Lockstep", n->name);
    }
    if (ls_ctl_status(n, "wsrep_schema_change")[0] == '{') {
        p->too_early = true;
        return REFUSE(r, "another table is being altered; see lockstepctl status");
    }
    if (!ls_ctl_is_synced(n)) {
        p->too_early = true;
        return REFUSE(r, "%s is not Synced", n->name);
    }
    return ls_verify_same_series(r->node, n) ||
           REFUSE(r, "%s and %s run different series of MariaDB", r->node->name, n->name);
}

/* A member that is not Synced, for free(); NULL if there is none. A joiner takes no SQL. */
static char *find_unsynced(const struct ls_alter_run *r)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(r->node);

    LS_EACH_MEMBER (m, &members) {
        if (!m->arbitrator && !m->replica && m->state != LS_CTL_SYNCED &&
            m->state != LS_CTL_NOT_REPORTED) {
            return ls_ctl_format("%s", m->name);
        }
    }
    LS_EACH_NODE (n, &r->cluster) {
        if (n->mysql != NULL && !ls_ctl_is_synced(n)) {
            return ls_ctl_format("%s", n->name);
        }
    }
    return NULL;
}

static bool await_synced(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    for (int polls = 0;; polls++) {
        LS_AUTO char *name = find_unsynced(r);

        p->too_early = name != NULL;
        if (name == NULL || polls == CATCH_UP_POLLS) {
            return name == NULL || REFUSE(r, "%s is not Synced", name);
        }
        if (polls == 0) {
            ls_ctl_say(LS_CTL_PLAIN, "Waiting until %s is Synced", name);
        }
        if (!ls_alter_sleep(r, POLL_US) || !ls_alter_nodes_refresh(r)) {
            return false;
        }
    }
}

static bool check_cluster(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    if (r->node->provider == LS_CTL_LOCKSTEP && !p->too_early && p->super &&
        ls_ctl_status(r->node, "wsrep_schema_change")[0] != '{' && !await_synced(r, p)) {
        return false;
    }
    LS_EACH_NODE (n, &r->cluster) {
        if (n->mysql != NULL && !check_node(r, p, n)) {
            return false;
        }
    }
    return (p->super || REFUSE(r, "it needs the SUPER privilege")) &&
           ls_alter_nodes_need_all(r, LS_ALTER_REFUSED);
}

/* Sorts the lines of a definition, without their commas, into keys that are not unique and the
 * rest. */
static void split_definition(const char *text, struct ls_ctl_buf *keys, struct ls_ctl_buf *rest)
{
    while (*text != '\0') {
        size_t size = strcspn(text, "\n");
        struct ls_ctl_buf *to = strncmp(text, PLAIN_KEY, strlen(PLAIN_KEY)) == 0 ? keys : rest;
        ls_ctl_buf_bytes(to, text, size - (size > 0 && text[size - 1] == ','));
        ls_ctl_buf_add(to, "\n");
        text += size + (text[size] == '\n');
    }
}

/* The empty copy has no foreign keys, so this rests on the clauses. A key that is dropped may be
 * added again as it was. */
static bool changes_foreign_keys(const struct ls_alter_change *c, const char *definition)
{
    bool sure = c->drops_foreign && json_array_size(c->parents) == 0;

    for (size_t i = 0; !sure && i < json_array_size(c->adds_foreign); i++) {
        const char *name = json_string_value(json_array_get(c->adds_foreign, i));
        LS_AUTO_BUF struct ls_ctl_buf line = {};
        ls_ctl_buf_sql(&line, "CONSTRAINT `%s` ", name);
        sure = !c->may_drop_foreign || (*name != '\0' && strcasestr(definition, line.text) == NULL);
    }
    return sure;
}

/* A new foreign key may bring back an index that the empty copy has lost. */
static bool changes_definition(const struct ls_alter_change *c, const struct ls_alter_plan *p)
{
    LS_AUTO_BUF struct ls_ctl_buf keys = {}, before = {}, after = {};
    bool keys_count = json_array_size(c->parents) == 0;

    split_definition(p->empty_definition, keys_count ? &before : &keys, &before);
    split_definition(p->changed.definition, keys_count ? &after : &keys, &after);
    bool differs = strcmp(ls_ctl_buf_text(&before), ls_ctl_buf_text(&after)) != 0;
    return differs || changes_foreign_keys(c, p->original.definition);
}

static bool is_stored(const struct ls_table_column *c)
{
    return c->stored_expression[0] != '\0';
}

/* After an interruption, only the definition shows whether a node has run the statement. Unless
 * that is sure to change, nodes that have run it stay beside nodes that have not, so it must leave
 * the content alone. A rebuild in place does; one in which the server copies computes stored
 * columns again.
 * No index clause counts as a rebuild: the definition hides whether an index is the implicit one of
 * a present or former foreign key, which the server drops when a later index covers it. */
static bool check_outcome(struct ls_alter_run *r, const struct ls_alter_plan *p, bool in_place)
{
    bool computes = !in_place && ls_alter_has_column(&p->original, is_stored);
    bool rebuilds = r->change.only_rebuilds;

    return changes_definition(&r->change, p) || (rebuilds && !computes) ||
           REFUSE(r,
                  "it may %s, and the definition may not show which nodes have made it. Add "
                  "another change to it, such as a new COMMENT",
                  rebuilds ? "compute stored columns again" : "do more than rebuild the table");
}

static bool indexes_generated(const struct ls_alter_table *t, const char *keys)
{
    bool found = false;

    for (size_t i = 0; !found && i < t->columns.count; i++) {
        LS_AUTO_BUF struct ls_ctl_buf name = {};
        ls_ctl_buf_sql(&name, "`%s`", t->columns.at[i].name);
        found = t->columns.at[i].generated && strstr(keys, name.text) != NULL;
    }
    return found;
}

/* Nodes finish at different times, so both definitions must accept the same writes, and give them
 * the same certification keys. Those contain an index's number; an index that is not unique has
 * them in a parent table, and in one without a primary key. */
static bool check_online(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    LS_AUTO_BUF struct ls_ctl_buf old_keys = {}, new_keys = {}, old_rest = {}, new_rest = {};
    LS_AUTO char *child_key = NULL;
    bool ok = ls_alter_foreign_key(r, r->table, true, &child_key);

    split_definition(p->empty_definition, &old_keys, &old_rest);
    split_definition(p->changed.definition, &new_keys, &new_rest);
    const char *before = ls_ctl_buf_text(&old_keys), *after = ls_ctl_buf_text(&new_keys);
    bool appends = strncmp(before, after, old_keys.size) == 0;
    if (ok && p->ahead.method == LS_ALTER_BY_FENCE) {
        ok = REFUSE(r, "the server cannot make it without a lock");
    } else if (ok && (r->change.foreign || json_array_size(r->change.columns) > 0 ||
                      strcmp(ls_ctl_buf_text(&old_rest), ls_ctl_buf_text(&new_rest)) != 0)) {
        ok = REFUSE(r, "it changes more than indexes that are not unique");
    } else if (ok && !appends && (child_key != NULL || !ls_alter_has_primary_key(&p->original))) {
        ok = REFUSE(r, "it renumbers indexes that certification uses");
    } else if (ok && indexes_generated(&p->changed, after + (appends ? old_keys.size : 0))) {
        ok = REFUSE(r, "it indexes a generated column");
    } else if (ok && !p->without_lock) {
        ok = REFUSE(r, "InnoDB cannot make it under writes");
    }
    /* The nodes' definitions are compared as text. */
    return ok && check_outcome(r, p, true) &&
           (!ls_alter_has_column(&p->changed, ls_alter_has_local_literal) ||
            ls_alter_settings_check_zone(r)) &&
           check_cluster(r, p) && ls_alter_local_check_statement(r, false);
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

static bool check_fenced(struct ls_alter_run *r, struct ls_alter_plan *p)
{
    p->in_steps = ls_alter_steps_needed(p) && !r->change.sorts;
    if (p->in_steps && r->change.step_of != NULL) {
        return REFUSE(r, "another statement has altered the table meanwhile");
    }
    return (!p->in_steps || ls_alter_steps_check(r, p)) && check_values(r, p) &&
           check_outcome(r, p, false) && check_cluster(r, p) &&
           ls_alter_local_check_statement(r, true);
}

/* ---- the choice ---- */

/* A refusal leaves the method to the command's own means, which give the reason if they share it.
 */
static bool choose_ahead(struct ls_alter_run *r, struct ls_alter_plan *p,
                         enum ls_alter_method method)
{
    p->ahead.is_chosen = p->ahead.method == method && check_values(r, p);
    r->end = r->end == LS_ALTER_REFUSED ? LS_ALTER_GOING : r->end;
    return p->ahead.is_chosen;
}

static bool check_table(struct ls_alter_run *r, const struct ls_alter_plan *p)
{
    const char *engine =
        strcmp(p->original.engine, "InnoDB") != 0 ? p->original.engine : p->changed.engine;

    if (strcmp(engine, "InnoDB") != 0) {
        return REFUSE(r, "only InnoDB tables can be altered under writes, not %s. %s", engine,
                      LS_ALTER_ALTERNATIVE);
    }
    if (ls_alter_has_primary_key(&p->original) && !ls_alter_has_primary_key(&p->changed) &&
        r->change.step_of == NULL) {
        return REFUSE(r, "the changed table would have no primary key, which replication needs. "
                         "Add one in the same change");
    }
    return true;
}

/* A plain ALTER TABLE runs on each node too, so it is no way around check_values(). It also
 * lacks the settings and the time that this command gives to all nodes. */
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

bool ls_alter_method_choose(struct ls_alter_run *r, struct ls_alter_plan *p,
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
        if (choose_ahead(r, p, order[i]) || (r->end == LS_ALTER_GOING && checks[order[i]](r, p))) {
            p->method = order[i];
            return true;
        }
        if (r->end != LS_ALTER_REFUSED) {
            return false;
        }
        ls_ctl_buf_add(&p->passed_over, "Not %s: %s. ", ls_alter_method_name(order[i]),
                       r->why.text);
        r->end = LS_ALTER_GOING;
    }
    return p->too_early ? REFUSE(r,
                                 "no method can make the change now. %sWait until all nodes are "
                                 "Synced and no other change is open, then repeat this command",
                                 p->passed_over.text)
                        : refuse_all(r, p);
}
