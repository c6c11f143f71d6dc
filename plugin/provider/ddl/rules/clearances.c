/* Encodes clearances, and keeps the held statements that are not simply to be executed. */
#include "plugin/provider/ddl/rules/clearances.h"

#include "wsrep/base/assert.h"

#include <stdlib.h>

#define FIRST_CAPACITY 8

void ls_clearance_encode(const struct ls_clearance *c, uint8_t out[LS_CLEARANCE_SIZE])
{
    struct ls_writer w = ls_writer_init(out, LS_CLEARANCE_SIZE);

    LS_ASSERT(c->word < LS_WORD_NONE);
    ls_put_u8(&w, LS_CLEARANCE_VERSION);
    ls_put_u8(&w, (uint8_t)c->word);
    ls_put_i64(&w, c->seqno);
}

bool ls_clearance_decode(const void *data, size_t size, struct ls_clearance *out)
{
    struct ls_reader r = ls_reader_init(data, size);
    uint8_t version = ls_get_u8(&r);
    uint8_t word = ls_get_u8(&r);

    out->word = word < LS_WORD_NONE ? (enum ls_clearance_word)word : LS_WORD_NONE;
    out->seqno = ls_get_i64(&r);
    return size == LS_CLEARANCE_SIZE && version == LS_CLEARANCE_VERSION &&
           out->word != LS_WORD_NONE && out->seqno > 0;
}

enum ls_clearance_state ls_clearance_next(enum ls_clearance_state from, enum ls_clearance_word word)
{
    static const enum ls_clearance_state next[2][LS_WORD_NONE] = {
        [LS_CLEARANCE_OPEN] = {LS_CLEARANCE_EXECUTE, LS_CLEARANCE_SKIP, LS_CLEARANCE_CLAIMED,
                               LS_CLEARANCE_SKIP, LS_CLEARANCE_DROP},
        [LS_CLEARANCE_CLAIMED] = {LS_CLEARANCE_EXECUTE, LS_CLEARANCE_SKIP, LS_CLEARANCE_CLAIMED,
                                  LS_CLEARANCE_CLAIMED, LS_CLEARANCE_DROP},
    };

    return ls_clearance_is_final(from) || word >= LS_WORD_NONE ? from : next[from][word];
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

void ls_clearances_open(struct ls_clearances *all, const struct ls_entry *e, bool claims,
                        int64_t now_us)
{
    /* After an SST from another cluster state a seqno can come a second time. */
    struct ls_held *same = ls_clearances_find(all, e->seqno);

    if (same != NULL) {
        forget(all, same);
    }
    if (all->count == all->capacity) {
        all->capacity = all->capacity == 0 ? FIRST_CAPACITY : 2 * all->capacity;
        all->held = realloc(all->held, all->capacity * sizeof(*all->held));
        LS_ASSERT(all->held != NULL);
    }
    all->held[all->count++] = (struct ls_held){.seqno = e->seqno,
                                               .index = e->index,
                                               .origin = e->sub.origin,
                                               .incarnation = e->sub.incarnation,
                                               .claims = claims,
                                               .since_us = now_us,
                                               .says = LS_WORD_NONE};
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

    return h != NULL ? h->state : LS_CLEARANCE_EXECUTE;
}

enum ls_clearance_effect ls_clearances_take(struct ls_clearances *all, const struct ls_clearance *c,
                                            int64_t now_us)
{
    struct ls_held *h = ls_clearances_find(all, c->seqno);
    enum ls_clearance_effect effect = LS_EFFECT_NONE;

    if (h == NULL || ls_clearance_next(h->state, c->word) == h->state) {
        return effect;
    }
    h->state = ls_clearance_next(h->state, c->word);
    h->since_us = now_us;
    if (ls_clearance_is_final(h->state) && h->left_open) {
        effect = h->state == h->matches ? LS_EFFECT_CONFIRMS : LS_EFFECT_CONTRADICTS;
        h->left_open = false;
    }
    if (h->state == LS_CLEARANCE_EXECUTE) {
        forget(all, h);
    }
    return effect;
}

/* The turn of this seqno has come, so those far below it are of no more use. */
static void forget_old(struct ls_clearances *all, int64_t seqno)
{
    for (size_t i = all->count; i-- > 0;) {
        if (all->held[i].seqno < seqno - LS_CLEARANCES_KEPT && !all->held[i].left_open) {
            forget(all, &all->held[i]);
        }
    }
}

void ls_clearances_await(struct ls_clearances *all, int64_t seqno, int64_t now_us)
{
    forget_old(all, seqno);
    struct ls_held *h = ls_clearances_find(all, seqno);
    if (h == NULL) {
        return;
    }
    /* To withdraw costs nothing, because the origin orders the statement again. So a stalled origin
     * is waited for once, however many statements it has ordered. */
    if (!h->claims || h->state != LS_CLEARANCE_OPEN) {
        h->since_us = now_us;
    }
    h->awaited = true;
}

bool ls_clearances_say(struct ls_clearances *all, const struct ls_clearance *c, int64_t due_us)
{
    struct ls_held *h = ls_clearances_find(all, c->seqno);

    if (h == NULL || (h->said && h->says != LS_WORD_CLAIM)) {
        return false;
    }
    h->says = c->word;
    h->said = false;
    h->due_us = due_us;
    return true;
}

void ls_clearances_leave_open(struct ls_clearances *all, int64_t seqno,
                              enum ls_clearance_state matches)
{
    struct ls_held *h = ls_clearances_find(all, seqno);

    LS_ASSERT(h != NULL && !ls_clearance_is_final(h->state));
    h->left_open = true;
    h->matches = matches;
}

static bool is_orphan(const struct ls_held *h, const struct ls_config *members)
{
    const struct ls_member *m = ls_config_find(members, &h->origin);

    return m == NULL || m->incarnation != h->incarnation;
}

/* What a node that is not the origin says now. */
static enum ls_clearance_word impatient_word(const struct ls_held *h,
                                             const struct ls_config *members, int64_t now_us)
{
    bool open = h->state == LS_CLEARANCE_OPEN;
    int64_t patience_us = !h->claims ? LS_CLEARANCE_FORMAT3_US
                          : open     ? LS_CLEARANCE_UNCLAIMED_US
                                     : LS_CLEARANCE_CLAIMED_US;

    if (!h->awaited || (now_us - h->since_us < patience_us && !is_orphan(h, members))) {
        return LS_WORD_NONE;
    }
    return !h->claims ? LS_WORD_EXECUTE : open ? LS_WORD_WITHDRAW : LS_WORD_SKIP;
}

void ls_clearances_tick(struct ls_clearances *all, int64_t now_us)
{
    bool stalled = all->tick_us != 0 && now_us - all->tick_us > LS_CLEARANCE_STALL_US;

    for (size_t i = 0; stalled && i < all->count; i++) {
        all->held[i].since_us = now_us;
    }
    all->tick_us = now_us;
}

bool ls_clearances_next_due(struct ls_clearances *all, const struct ls_config *members,
                            int64_t now_us, struct ls_clearance *out)
{
    for (size_t i = 0; i < all->count; i++) {
        struct ls_held *h = &all->held[i];
        if (members == NULL) {
            h->since_us = now_us;
            continue;
        }
        enum ls_clearance_word word =
            h->says != LS_WORD_NONE ? h->says : impatient_word(h, members, now_us);
        if (h->due_us <= now_us && ls_clearance_next(h->state, word) != h->state) {
            h->said = h->says != LS_WORD_NONE;
            h->due_us = now_us + LS_CLEARANCE_REPEAT_US;
            *out = (struct ls_clearance){.seqno = h->seqno, .word = word};
            return true;
        }
    }
    return false;
}
