/* Tables that are built outside the order (rule 62). The origin orders the last step whenever it is
 * ready itself, because no safety may depend on the other builders. */
#include "test/sim/ddl/model.h"

void build_begin(struct world *w, struct node *n, int64_t seqno)
{
    n->disk.stream_gone[seqno] = true;
    n->p.builds[seqno] = (struct build){.lives = true, .own = n->p.own, .ticks = (int)draw(w, 60)};
}

static void cancel(struct world *w, struct node *n, int64_t first)
{
    node_drive(w, n, first, (struct ls_ddl_event){.type = LS_DDL_CANCEL});
}

/* The origin's "cancel" counts only if the second statement is skipped. */
void build_end(struct world *w, struct node *n, int64_t first)
{
    if (n->p.builds[first].own) {
        cancel(w, n, first);
    }
    n->p.builds[first].lives = false;
}

bool build_any_lives(const struct world *w, const struct node *n)
{
    for (int64_t seqno = 1; seqno <= w->last; seqno++) {
        if (n->p.builds[seqno].lives) {
            return true;
        }
    }
    return false;
}

static void order_second(struct world *w, struct node *n, int64_t first)
{
    submit(w, n,
           (struct entry){.type = E_STATEMENT,
                          .behaviour = draw(w, 4) == 0 ? FAILS_IF_BUILT : SUCCEEDS,
                          .repeat = LS_REPEAT_IF_UNCHANGED,
                          .held = true,
                          .first = first,
                          .stream_owner = (int)draw(w, (uint32_t)w->count),
                          .ticks = (int)draw(w, draw(w, 8) == 0 ? 250 : 4),
                          .sent_us = w->now_us});
}

static void work(struct world *w, struct node *n, const struct ls_ddl *d)
{
    struct build *b = &n->p.builds[d->seqno];
    const bool is_killed = b->own && (!is_primary(w, n) || draw(w, 200) == 0);

    if (is_killed || (!b->sent && !ls_ddl_is_building(d, n->p.passed))) {
        w->log[d->seqno].cancelled |= b->own;
        if (w->plant == PLANT_STALE_POSITION && !b->own) {
            n->disk.position = n->disk.synced = d->seqno;
        }
        build_end(w, n, d->seqno);
    } else if (b->ticks-- <= 0 && b->own && !b->sent) {
        b->sent = true;
        order_second(w, n, d->seqno);
    } else if (b->ticks > 0 && draw(w, 200) == 0) { /* an operator */
        cancel(w, n, d->seqno);
    }
}

void build_tick(struct world *w, struct node *n)
{
    const int64_t finishing =
        n->p.step >= RUNNING && n->p.step < UNMARKING ? w->log[n->p.passed + 1].first : 0;

    for (size_t i = 0; i < n->p.ddls.count; i++) {
        const struct ls_ddl *d = &n->p.ddls.at[i];

        w->log[d->seqno].cancelled |= d->build == LS_BUILD_CANCELLED;
        if (n->p.builds[d->seqno].lives && d->seqno != finishing) {
            work(w, n, d);
        }
    }
}
