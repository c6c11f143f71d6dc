/* CREATE OR REPLACE TABLE ... SELECT on one table, which a node drops before it orders anything
 * (rule 42). */
#include "test/sim/ddl/model.h"

static uint64_t fingerprint(int64_t table)
{
    return (uint64_t)(table - TABLE_ABSENT) + 1;
}

static int marks(const struct world *w)
{
    return w->plant != PLANT_UNMARKED_DROP;
}

static void end(const struct world *w, struct node *n)
{
    n->disk.marks -= marks(w);
    n->disk.synced = n->disk.position;
    n->p.replacing = NOT_REPLACING;
}

void replace_begin(struct world *w, struct node *n)
{
    if (n->p.replacing != NOT_REPLACING) {
        return;
    }
    n->disk.marked = n->disk.marks == 0 ? 0 : n->disk.marked;
    n->disk.marks += marks(w);
    n->p.replacing = SELECTING;
    n->p.replaced = n->disk.table;
    n->p.superseded = false;
    n->disk.table = draw(w, 8) > 0 ? TABLE_ABSENT : n->disk.table; /* else the drop is refused */
}

static void fail(struct world *w, struct node *n)
{
    const struct ls_replace_ending e = {.failed = true,
                                        .superseded = n->p.superseded,
                                        .absent = n->disk.table == TABLE_ABSENT,
                                        .before = fingerprint(n->p.replaced),
                                        .now = fingerprint(n->disk.table)};
    enum ls_replace_action action = ls_ddl_after_replace(&e);

    if (action == LS_REPLACE_EQUAL || w->plant == PLANT_LOCAL_DROP) {
        end(w, n);
    } else if (!is_primary(w, n)) {
        n->p.replacing = ABANDONED;
    } else if (action == LS_REPLACE_DROP) {
        submit(w, n, (struct entry){.type = E_TABLE, .drops = true});
        n->p.replacing = ORDERING;
    } else {
        node_leave(w, n, n->p.passed);
    }
}

void replace_tick(struct world *w, struct node *n)
{
    if (n->p.replacing == ORDERING && (!is_primary(w, n) || n->p.passed < n->p.view)) {
        n->p.replacing = ABANDONED; /* the outcome is unknown */
    }
    if (n->p.replacing != SELECTING || draw(w, 10) > 0) {
        return;
    }
    if (is_primary(w, n) && n->p.passed >= n->p.view && !n->p.superseded && draw(w, 2) == 0) {
        submit(w, n, (struct entry){.type = E_TABLE});
        n->p.replacing = ORDERING;
    } else if (!is_primary(w, n) || n->p.passed >= n->p.view) {
        fail(w, n);
    }
}

void replace_apply(struct world *w, struct node *n, int64_t seqno)
{
    const struct entry *e = &w->log[seqno];

    n->disk.table = e->drops ? TABLE_ABSENT : seqno;
    n->p.superseded = n->p.superseded || !e->drops;
    if (n->p.replacing == ORDERING && e->origin == n->index && seqno > n->p.view) {
        n->disk.position = seqno;
        end(w, n);
    }
}

void replace_admitted(struct world *w, struct node *n)
{
    if (n->p.replacing != ABANDONED) {
        return;
    }
    if (n->p.superseded || n->p.interrupted) {
        end(w, n);
    } else if (w->members.count > 1) {
        n->p.left = true; /* with the mark */
        n->p.synced = false;
    } else {
        n->p.replacing = NOT_REPLACING;
        n->p.by = n->index;
        n->p.interrupted = w->recovered = true;
        n->disk.marks += !marks(w);
    }
}
