/* Encodes clearances, and keeps the statements that are open or were refused. */
#include "plugin/provider/order/clearances.h"

#include "wsrep/base/assert.h"

#include <stdlib.h>

#define FIRST_ROOM 8

void ls_clearance_encode(const struct ls_clearance *c, uint8_t out[LS_CLEARANCE_SIZE])
{
    struct ls_writer w = ls_writer_init(out, LS_CLEARANCE_SIZE);

    ls_put_u8(&w, LS_CLEARANCE_VERSION);
    ls_put_u8(&w, c->refused);
    ls_put_i64(&w, c->seqno);
}

bool ls_clearance_decode(const void *data, size_t size, struct ls_clearance *out)
{
    struct ls_reader r = ls_reader_init(data, size);
    uint8_t version = ls_get_u8(&r);
    uint8_t refused = ls_get_u8(&r);

    out->refused = refused == 1;
    out->seqno = ls_get_i64(&r);
    return size == LS_CLEARANCE_SIZE && version == LS_CLEARANCE_VERSION && refused <= 1 &&
           out->seqno > 0;
}

void ls_clearances_clear(struct ls_clearances *all)
{
    free(all->held);
    *all = (struct ls_clearances){0};
}

static void forget(struct ls_clearances *all, struct ls_held *h)
{
    *h = all->held[--all->count];
}

void ls_clearances_open(struct ls_clearances *all, const struct ls_entry *e, int64_t applied)
{
    /* After an SST from another cluster state a seqno can come a second time. */
    for (size_t i = all->count; i-- > 0;) {
        struct ls_held *h = &all->held[i];
        if (h->seqno == e->seqno || (h->refused && h->seqno < applied - LS_CLEARANCES_KEPT)) {
            forget(all, h);
        }
    }
    if (all->count == all->room) {
        all->room = all->room == 0 ? FIRST_ROOM : 2 * all->room;
        all->held = realloc(all->held, all->room * sizeof(*all->held));
        LS_ASSERT(all->held != NULL);
    }
    all->held[all->count++] = (struct ls_held){.seqno = e->seqno,
                                               .index = e->index,
                                               .origin = e->sub.origin,
                                               .incarnation = e->sub.incarnation,
                                               .due_us = INT64_MAX};
}

struct ls_held *ls_clearances_find(const struct ls_clearances *all, int64_t seqno)
{
    for (size_t i = 0; i < all->count; i++) {
        if (all->held[i].seqno == seqno) {
            return &all->held[i];
        }
    }
    return NULL;
}

enum ls_clearance_state ls_clearances_state(const struct ls_clearances *all, int64_t seqno)
{
    const struct ls_held *h = ls_clearances_find(all, seqno);

    if (h == NULL) {
        return LS_CLEARANCE_EXECUTE;
    }
    return h->refused ? LS_CLEARANCE_REFUSED : LS_CLEARANCE_OPEN;
}

const struct ls_held *ls_clearances_take(struct ls_clearances *all, const struct ls_clearance *c)
{
    struct ls_held *h = ls_clearances_find(all, c->seqno);

    if (h == NULL || h->refused) {
        return NULL;
    }
    if (!c->refused) {
        forget(all, h);
        return NULL;
    }
    h->refused = true;
    return h;
}

void ls_clearances_plan(struct ls_clearances *all, const struct ls_clearance *c, int64_t due_us)
{
    struct ls_held *h = ls_clearances_find(all, c->seqno);

    if (h != NULL) {
        h->refuses = h->refuses || c->refused;
        h->due_us = due_us < h->due_us ? due_us : h->due_us;
    }
}

static bool is_orphan(const struct ls_held *h, const struct ls_config *members)
{
    const struct ls_member *m = ls_config_find(members, &h->origin);

    return m == NULL || m->incarnation != h->incarnation;
}

bool ls_clearances_next_due(struct ls_clearances *all, const struct ls_config *members,
                            int64_t now_us, struct ls_clearance *out)
{
    for (size_t i = 0; i < all->count; i++) {
        struct ls_held *h = &all->held[i];
        if (h->refused || h->due_us == INT64_MAX) {
            continue;
        }
        int64_t again_us = now_us + LS_CLEARANCE_REPEAT_US;
        if (h->due_us <= now_us || (h->due_us > again_us && is_orphan(h, members))) {
            h->due_us = again_us;
            *out = (struct ls_clearance){.seqno = h->seqno, .refused = h->refuses};
            return true;
        }
    }
    return false;
}
