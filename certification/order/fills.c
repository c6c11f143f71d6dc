/* Keeps the latest fills in the order of their seqnos, with the tick at which each became visible.
 */
#include "certification/order/fills.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/cursor.h"

#include <stdlib.h>

#define MAGIC 0x6c6c6966u /* "fill" */
#define FILL_SIZE 16
#define UNSEEN UINT64_MAX

/* ---- sets ---- */

static int compare_tables(const void *a, const void *b)
{
    const struct ls_parent_value *x = a, *y = b;

    return (x->table > y->table) - (x->table < y->table);
}

static int compare(const void *a, const void *b)
{
    const struct ls_parent_value *x = a, *y = b;

    return x->table != y->table ? compare_tables(a, b)
                                : (x->value > y->value) - (x->value < y->value);
}

void ls_fill_set_add(struct ls_fill_set *set, struct ls_parent_value fill)
{
    if (set->count > 0 && compare(&set->at[set->count - 1], &fill) == 0) {
        return;
    }
    if (set->count == set->capacity) {
        set->capacity = set->capacity == 0 ? 4 : 2 * set->capacity;
        set->at = ls_resize(set->at, set->capacity * sizeof(fill));
    }
    set->at[set->count++] = fill;
}

static void drop_repeats(struct ls_fill_set *set, bool keeps_values)
{
    const size_t count = set->count;

    set->count = 0;
    for (size_t i = 0; i < count; i++) {
        ls_fill_set_add(set, (struct ls_parent_value){
                                 set->at[i].table, keeps_values ? set->at[i].value : LS_FILL_ANY});
    }
}

void ls_fill_set_finish(struct ls_fill_set *set, size_t most)
{
    if (set->count > 1) {
        qsort(set->at, set->count, sizeof(*set->at), compare);
        drop_repeats(set, true);
        drop_repeats(set, set->count <= most);
    }
}

void ls_fill_set_free(struct ls_fill_set *set)
{
    free(set->at);
    *set = (struct ls_fill_set){};
}

void *ls_fill_set_encode(const struct ls_fill_set *set, size_t *size)
{
    *size = sizeof(uint32_t) + set->count * FILL_SIZE;
    void *bytes = ls_alloc_raw(*size);

    struct ls_writer w = ls_writer_init(bytes, *size);
    ls_put_u32(&w, MAGIC);
    for (size_t i = 0; i < set->count; i++) {
        ls_put_u64(&w, set->at[i].table);
        ls_put_u64(&w, set->at[i].value);
    }
    return bytes;
}

bool ls_fills_are_in(struct ls_piece unordered)
{
    if (unordered.len % FILL_SIZE != sizeof(uint32_t)) {
        return false;
    }
    struct ls_reader r = ls_reader_init(unordered.data, unordered.len);
    return ls_get_u32(&r) == MAGIC;
}

static bool has(const struct ls_fill_set *set, struct ls_parent_value fill,
                int (*by)(const void *, const void *))
{
    return bsearch(&fill, set->at, set->count, sizeof(fill), by) != NULL;
}

static bool meets(const struct ls_fill_set *removed, struct ls_parent_value fill)
{
    if (fill.table == LS_FILL_ANY || removed->at[0].table == LS_FILL_ANY) {
        return true;
    }
    return fill.value == LS_FILL_ANY
               ? has(removed, fill, compare_tables)
               : has(removed, fill, compare) ||
                     has(removed, (struct ls_parent_value){fill.table, LS_FILL_ANY}, compare);
}

/* ---- the ring ---- */

static void lose(struct ls_fills *f, const struct ls_filled *oldest)
{
    for (unsigned bit = 0; bit < 64; bit++) {
        if (oldest->fill.table == LS_FILL_ANY || oldest->fill.table % 64 == bit) {
            f->lost[bit] = *oldest;
            f->lost_unapplied |= oldest->seen_from == UNSEEN ? UINT64_C(1) << bit : 0;
        }
    }
    f->applied += f->applied == f->count - LS_FILLS_KEPT;
}

void ls_fills_add(struct ls_fills *f, struct ls_piece unordered, int64_t seqno)
{
    if (!ls_fills_are_in(unordered)) {
        return;
    }
    struct ls_reader r = ls_reader_init(unordered.data, unordered.len);
    (void)ls_get_u32(&r);
    for (; ls_reader_left(&r) > 0; f->count++) {
        struct ls_filled *next = &f->ring[f->count % LS_FILLS_KEPT];

        if (f->count >= LS_FILLS_KEPT) {
            lose(f, next);
        }
        *next = (struct ls_filled){.seqno = seqno, .seen_from = UNSEEN};
        next->fill.table = ls_get_u64(&r);
        next->fill.value = ls_get_u64(&r);
    }
}

bool ls_fills_applied(struct ls_fills *f, int64_t position, uint64_t tick)
{
    for (uint64_t left = f->lost_unapplied; left != 0; left &= left - 1) {
        const int bit = __builtin_ctzll(left);
        if (f->lost[bit].seqno <= position) {
            f->lost[bit].seen_from = tick;
            f->lost_unapplied &= ~(UINT64_C(1) << bit);
        }
    }
    while (f->applied < f->count && f->ring[f->applied % LS_FILLS_KEPT].seqno <= position) {
        f->ring[f->applied++ % LS_FILLS_KEPT].seen_from = tick;
    }
    return f->applied < f->count || f->lost_unapplied != 0;
}

static bool is_unseen(const struct ls_filled *e, uint64_t began_tick, int64_t stored)
{
    return e->seqno > stored && e->seen_from > began_tick;
}

bool ls_fills_may_be_missed(const struct ls_fills *f, const struct ls_fill_set *removed,
                            uint64_t began_tick, int64_t stored)
{
    if (removed->count == 0) {
        return false;
    }
    for (uint64_t back = 1; back <= f->count && back <= LS_FILLS_KEPT; back++) {
        const struct ls_filled *e = &f->ring[(f->count - back) % LS_FILLS_KEPT];

        if (!is_unseen(e, began_tick, stored)) {
            return false;
        }
        if (meets(removed, e->fill)) {
            return true;
        }
    }
    for (size_t i = 0; i < removed->count; i++) {
        if (is_unseen(&f->lost[removed->at[i].table % 64], began_tick, stored)) {
            return true;
        }
    }
    return f->count > LS_FILLS_KEPT && removed->at[0].table == LS_FILL_ANY;
}
