/* What each method needs of the change, the table and the cluster; see method.h. The checks refuse
 * as everywhere in this folder, and a refusal of one method leads to the next. */
#include "plugin/ctl/cmd/alter/method.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/alter/ahead.h"
#include "plugin/ctl/cmd/alter/defaults.h"
#include "plugin/ctl/cmd/alter/nodes.h"
#include "plugin/ctl/cmd/alter/settings.h"
#include "plugin/ctl/cmd/alter/steps.h"

#include <string.h>

const char *ls_alter_method_name(enum ls_alter_method method)
{
    static const char *const names[] = {[LS_ALTER_BY_INSTANT] = "instant",
                                        [LS_ALTER_BY_ONLINE] = "online",
                                        [LS_ALTER_BY_COPY] = "copy",
                                        [LS_ALTER_BY_FENCE] = "fenced"};

    return names[method];
}

/* ---- the plain statement ---- */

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
           (a->locked == NULL || REFUSE(r, "the server cannot make it without a lock")) &&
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

/* ---- the choice ---- */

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
        if (checks[order[i]](r, p)) {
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
    return refuse_all(r, p);
}
