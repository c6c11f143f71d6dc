/* See id_sharing.h. */
#include "certification/order/id_sharing.h"

static bool is_recent(int64_t at_us, int64_t now_us)
{
    return at_us != 0 && now_us - at_us < LS_ID_SHARING_US;
}

static int64_t last_use_us(const struct ls_id_shared_table *t)
{
    return t->own_us > t->others_us ? t->own_us : t->others_us;
}

static struct ls_id_shared_table *find(struct ls_id_sharing *s, uint64_t table)
{
    struct ls_id_shared_table *set = s->tables[table % LS_ID_SHARING_SETS];

    for (size_t i = 0; i < LS_ID_SHARING_WAYS; i++) {
        if (set[i].table == table) {
            return &set[i];
        }
    }
    return NULL;
}

static struct ls_id_shared_table *find_or_add(struct ls_id_sharing *s, uint64_t table)
{
    struct ls_id_shared_table *set = s->tables[table % LS_ID_SHARING_SETS], *t = find(s, table);

    if (t != NULL) {
        return t;
    }
    t = set;
    for (size_t i = 1; i < LS_ID_SHARING_WAYS; i++) {
        t = last_use_us(&set[i]) < last_use_us(t) ? &set[i] : t;
    }
    *t = (struct ls_id_shared_table){.table = table};
    return t;
}

/* A hint that finds no space is sent at the next call. */
static void share(struct ls_id_sharing *s, struct ls_id_shared_table *t, int64_t now_us)
{
    t->shared_us = now_us;
    if ((t->hinted_us == 0 || now_us - t->hinted_us >= LS_ID_HINT_US) &&
        s->hint_count < LS_ID_HINTS_MAX) {
        t->hinted_us = now_us;
        s->hints[s->hint_count++] = t->table;
    }
}

bool ls_id_sharing_generate(struct ls_id_sharing *s, uint64_t table, uint64_t ddl_key,
                            int64_t now_us)
{
    struct ls_id_shared_table *t = find_or_add(s, table);
    const bool steps = is_recent(t->shared_us, now_us) && is_recent(t->others_us, now_us);

    t->own_us = now_us;
    t->ddl_key = ddl_key;
    if (steps) {
        share(s, t, now_us);
    }
    return steps;
}

void ls_id_sharing_note_ddl(struct ls_id_sharing *s, uint64_t ddl_key)
{
    for (size_t set = 0; set < LS_ID_SHARING_SETS; set++) {
        for (size_t i = 0; i < LS_ID_SHARING_WAYS; i++) {
            if (s->tables[set][i].ddl_key == ddl_key) {
                s->tables[set][i] = (struct ls_id_shared_table){};
            }
        }
    }
}

void ls_id_sharing_note_applied(struct ls_id_sharing *s, uint64_t table, int64_t now_us)
{
    find_or_add(s, table)->others_us = now_us;
}

void ls_id_sharing_note_loss(struct ls_id_sharing *s, uint64_t table, int64_t now_us)
{
    struct ls_id_shared_table *t = find(s, table);

    if (t != NULL && is_recent(t->own_us, now_us)) {
        share(s, t, now_us);
    }
}

void ls_id_sharing_note_hint(struct ls_id_sharing *s, uint64_t table, int64_t now_us)
{
    struct ls_id_shared_table *t = find_or_add(s, table);

    t->others_us = t->shared_us = now_us;
}

uint64_t ls_id_in_steps(uint64_t from, uint64_t offset, uint64_t step)
{
    const uint64_t ahead = (offset + step - from % step) % step;

    return from < UINT64_MAX - ahead ? from + ahead : from;
}
