/* See id_rule.h. */
#include "certification/order/id_rule.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>

/* A statement that has reserved its ids, on any node, may outlast the view that turns the switch
 * off. So a duplicate is judged by the step alone. */
enum ls_id_action ls_id_action_for(const struct ls_id_row *row)
{
    switch (row->result) {
    case LS_ID_ROW_WRITTEN:
        return row->is_transparent && row->may_repeat ? LS_ID_ADD_KEY : LS_ID_GO_ON;
    case LS_ID_ROW_SAME_ID:
        return row->has_own_step ? LS_ID_GO_ON : LS_ID_ABORT;
    case LS_ID_ROW_OTHER_DUPLICATE:
        return row->has_own_step ? LS_ID_GO_ON : LS_ID_REMEMBER;
    case LS_ID_ROW_FAILED:
        break;
    }
    return LS_ID_GO_ON;
}

/* The search begins at the end, because rows of one table usually follow each other. */
void ls_id_tables_add(struct ls_id_tables *set, uint64_t table)
{
    for (size_t i = set->count; i-- > 0;) {
        if (set->at[i] == table) {
            return;
        }
    }
    uint64_t *at = ls_resize(set->at, (set->count + 1) * sizeof(*at));
    at[set->count++] = table;
    set->at = at;
}

void ls_id_tables_free(struct ls_id_tables *set)
{
    free(set->at);
    *set = (struct ls_id_tables){};
}

/* The place at which the table is, or belongs. */
static size_t place_of(const struct ls_id_history *h, uint64_t table)
{
    size_t low = 0, high = h->count;

    while (low < high) {
        const size_t middle = low + (high - low) / 2;

        if (h->inserts[middle].table < table) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static bool is_at(const struct ls_id_history *h, size_t at, uint64_t table)
{
    return at < h->count && h->inserts[at].table == table;
}

static void forget_oldest(struct ls_id_history *h)
{
    size_t oldest = 0;

    for (size_t i = 1; i < h->count; i++) {
        oldest = h->inserts[i].seen_from < h->inserts[oldest].seen_from ? i : oldest;
    }
    if (h->forgotten_from < h->inserts[oldest].seen_from) {
        h->forgotten_from = h->inserts[oldest].seen_from;
    }
    h->count--;
    memmove(h->inserts + oldest, h->inserts + oldest + 1,
            (h->count - oldest) * sizeof(*h->inserts));
}

void ls_id_history_note(struct ls_id_history *h, uint64_t table, uint64_t tick)
{
    size_t at = place_of(h, table);

    if (!is_at(h, at, table)) {
        if (h->count == LS_ID_TABLES_KEPT) {
            forget_oldest(h);
            at = place_of(h, table);
        }
        memmove(h->inserts + at + 1, h->inserts + at, (h->count - at) * sizeof(*h->inserts));
        h->inserts[at] = (struct ls_id_insert){table, h->forgotten_from};
        h->count++;
    }
    if (h->inserts[at].seen_from < tick) {
        h->inserts[at].seen_from = tick;
    }
}

bool ls_id_may_be_taken(const struct ls_id_history *h, const struct ls_id_tables *tables,
                        uint64_t began)
{
    for (size_t i = 0; i < tables->count; i++) {
        const size_t at = place_of(h, tables->at[i]);

        if (began < (is_at(h, at, tables->at[i]) ? h->inserts[at].seen_from : h->forgotten_from)) {
            return true;
        }
    }
    return false;
}

bool ls_id_began_after_switch(const struct ls_id_history *h, uint64_t began)
{
    return began >= h->switched_at;
}
