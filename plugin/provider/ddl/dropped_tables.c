/* Keeps the list of open replacements, and one mark in grastate.dat for each. */
#include "plugin/provider/ddl/dropped_tables.h"

#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/mariadb/server/schema/definitions.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>

/* Returns whether one was open. A local statement does not take over one whose DROP TABLE is
 * ordered: aborted by that, it would order the next. `lock` is held. */
static bool supersede(struct ls_provider *p, const struct ls_table_name *name, bool ordered)
{
    bool found = false;

    for (struct ls_replacement *r = p->data.replacements; r != NULL; r = r->next) {
        if (!r->superseded && (ordered || r->drop_seqno == 0) &&
            strcmp(r->name.db, name->db) == 0 && strcmp(r->name.table, name->table) == 0) {
            r->superseded = found = true;
        }
    }
    return found;
}

void ls_replacements_supersede(struct ls_provider *p, const struct ls_table_name *name)
{
    ls_mutex_lock(&p->lock);
    supersede(p, name, true);
    ls_mutex_unlock(&p->lock);
}

/* A view or a GRANT needs a table that its note does not name, and fails without it. */
static bool links(const struct ls_replacement *r, const void *note, size_t size, bool misses)
{
    const struct ls_note_names names = ls_note_names(note, size, r->name.db, r->name.table);

    return names.table ? names.others : misses;
}

void ls_replacements_meet(struct ls_provider *p, int64_t seqno, const void *note, size_t size,
                          bool misses)
{
    ls_mutex_lock(&p->lock);
    for (struct ls_replacement *r = p->data.replacements; r != NULL; r = r->next) {
        r->is_referenced = r->is_referenced || links(r, note, size, false);
        if (r->superseded && r->linked == seqno) {
            r->linked = 0; /* it has not needed the old table: CREATE OR REPLACE TABLE ... LIKE */
        } else if (!r->superseded && r->linked == 0 && links(r, note, size, misses)) {
            r->linked = seqno;
        }
    }
    ls_mutex_unlock(&p->lock);
}

/* The mark comes first, so that none is missing when an earlier replacement closes. */
struct ls_replacement *ls_replacements_open(struct ls_provider *p, const struct ls_table_name *name,
                                            bool exists, uint64_t fingerprint)
{
    ls_mutex_lock(&p->lock);
    bool others = p->data.replacements != NULL;
    ls_mutex_unlock(&p->lock);
    if (!exists && !others) {
        return NULL;
    }
    struct ls_replacement *r = ls_alloc(sizeof(*r));
    r->name = name != NULL ? *name : r->name;
    ls_ddl_mark_doubt(p);
    ls_mutex_lock(&p->lock);
    bool inherits = name != NULL && supersede(p, name, false);
    r->fingerprint = inherits ? 0 : fingerprint;
    r->next = p->data.replacements;
    p->data.replacements = r;
    ls_mutex_unlock(&p->lock);
    if (!exists && !inherits) {
        ls_replacements_close(p, r);
        return NULL;
    }
    return r;
}

/* `lock` is held. */
static void remove_from_list(struct ls_provider *p, const struct ls_replacement *r)
{
    struct ls_replacement **at = &p->data.replacements;

    while (*at != r) {
        LS_ASSERT(*at != NULL); /* ls_replacements_open() has added it, and it is closed once */
        at = &(*at)->next;
    }
    *at = r->next;
}

void ls_replacements_close(struct ls_provider *p, struct ls_replacement *r)
{
    ls_mutex_lock(&p->lock);
    remove_from_list(p, r);
    ls_mutex_unlock(&p->lock);
    free(r);
    ls_ddl_mark_end(p);
}

static void leave_cluster(struct ls_provider *p)
{
    ls_fatal_diverge(p, "CREATE OR REPLACE TABLE ... SELECT has failed, and may have dropped its "
                        "table on this node only");
}

static bool is_abandoned(const struct ls_replacement *r, int64_t applied)
{
    return r->abandoned;
}

static bool is_dropped(const struct ls_replacement *r, int64_t applied)
{
    return r->drop_seqno != 0 && r->drop_seqno <= applied;
}

static struct ls_replacement *take_one(struct ls_provider *p, int64_t applied,
                                       bool (*matches)(const struct ls_replacement *, int64_t))
{
    ls_mutex_lock(&p->lock);
    struct ls_replacement *r = p->data.replacements;
    while (r != NULL && !matches(r, applied)) {
        r = r->next;
    }
    if (r != NULL) {
        remove_from_list(p, r);
    }
    ls_mutex_unlock(&p->lock);
    return r;
}

/* A node that is leaving passes seqnos without applying them, so its marks stay. */
void ls_replacements_close_applied(struct ls_provider *p)
{
    int64_t applied = ls_monitor_position(&p->apply_order);
    struct ls_replacement *r;

    while (!atomic_load(&p->state.inconsistent) && (r = take_one(p, applied, is_dropped)) != NULL) {
        if (r->linked != 0 && r->linked < r->drop_seqno) {
            leave_cluster(p);
        }
        free(r);
        ls_ddl_mark_end(p);
    }
}

void ls_replacements_close_at(struct ls_provider *p, struct ls_replacement *r, int64_t seqno)
{
    ls_mutex_lock(&p->lock);
    LS_ASSERT(r->drop_seqno == 0 && !r->abandoned);
    r->drop_seqno = seqno;
    ls_mutex_unlock(&p->lock);
    ls_replacements_close_applied(p); /* the applier may have been faster */
}

void ls_replacements_abandon(struct ls_provider *p, struct ls_replacement *r)
{
    ls_mutex_lock(&p->lock);
    LS_ASSERT(r->drop_seqno == 0); /* or an applier would free it */
    bool abandoned = r->abandoned = atomic_load(&p->state.phase) < LS_PHASE_PRIMARY;
    ls_mutex_unlock(&p->lock);
    if (!abandoned) {
        leave_cluster(p);
        ls_replacements_close(p, r);
    }
}

bool ls_replacements_take_abandoned(struct ls_provider *p)
{
    struct ls_replacement *r;
    bool differs = false;

    while ((r = take_one(p, 0, is_abandoned)) != NULL) {
        bool equal = r->superseded && r->linked == 0;
        if (equal || differs) {
            ls_ddl_mark_end(p);
        }
        differs = differs || !equal;
        free(r);
    }
    return differs;
}
