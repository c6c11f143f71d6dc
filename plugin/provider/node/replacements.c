/* Keeps the list of open replacements, and one mark in grastate.dat for each. */
#include "plugin/provider/node/replacements.h"

#include "plugin/provider/mariadb/definitions.h"
#include "plugin/provider/node/ddl_mark.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>

/* Returns whether one was open. `lock` is held. */
static bool supersede(struct ls_provider *p, const struct ls_table_name *name)
{
    bool found = false;

    for (struct ls_replacement *r = p->data.replacements; r != NULL; r = r->next) {
        if (!r->superseded && strcmp(r->name.db, name->db) == 0 &&
            strcmp(r->name.table, name->table) == 0) {
            r->superseded = found = true;
        }
    }
    return found;
}

void ls_replacements_supersede(struct ls_provider *p, const struct ls_table_name *name)
{
    ls_mutex_lock(&p->lock);
    supersede(p, name);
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
    struct ls_replacement *r = calloc(1, sizeof(*r));
    LS_ASSERT(r != NULL);
    r->name = name != NULL ? *name : r->name;
    ls_ddl_mark_doubt(p);
    ls_mutex_lock(&p->lock);
    bool inherits = name != NULL && supersede(p, name);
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

bool ls_replacements_abandon(struct ls_provider *p, struct ls_replacement *r)
{
    ls_mutex_lock(&p->lock);
    bool abandoned = r->abandoned = atomic_load(&p->state.phase) < LS_PHASE_PRIMARY;
    ls_mutex_unlock(&p->lock);
    return abandoned;
}

static struct ls_replacement *take_one(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    struct ls_replacement *r = p->data.replacements;
    while (r != NULL && !r->abandoned) {
        r = r->next;
    }
    if (r != NULL) {
        remove_from_list(p, r);
    }
    ls_mutex_unlock(&p->lock);
    return r;
}

bool ls_replacements_take_abandoned(struct ls_provider *p)
{
    struct ls_replacement *r;
    bool differs = false;

    while ((r = take_one(p)) != NULL) {
        bool equal = r->superseded && r->linked == 0;
        if (equal || differs) {
            ls_ddl_mark_end(p);
        }
        differs = differs || !equal;
        free(r);
    }
    return differs;
}
