/* See sorted.h. */
#include "plugin/provider/ddl/sorted.h"

#include "plugin/provider/ddl/rules/existing_rows.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/node/node.h"

#include "plugin/records/note.h"
#include "wsrep/os/clock.h"
#include "wsrep/writeset/keyset.h"

#include <string.h>

#define FENCE_MIN_US 2000000

struct ls_hash128 ls_sorted_key(const char *db, const char *table)
{
    return ls_key_hash_next(ls_key_hash_next(ls_key_hash_root(), db, strlen(db)), table,
                            strlen(table));
}

static bool is_equal(const struct ls_hash128 *a, const struct ls_hash128 *b)
{
    return memcmp(a, b, sizeof(*a)) == 0;
}

/* ---- the log ---- */

static struct ls_last_use use_by(const struct ls_entry *e, const struct ls_hash128 *table)
{
    struct ls_last_use use = {.seqno = e->seqno};
    struct ls_ws_view view;
    struct ls_ws_key key;

    if (ls_ws_view_init(&view, e->payload, e->size, NULL) != LS_OK) {
        use.is_found = true;
        return use;
    }
    for (uint32_t i = 0; !use.is_found && i < view.key_count; i++) {
        ls_ws_view_key(&view, i, &key);
        use.is_found = is_equal(&key.hash, table);
    }
    use.is_sort = use.is_found && (view.header.flags & LS_WS_ISOLATION) != 0 &&
                  ls_summary_is(view.data, view.data_size, ls_existing_rows_is_sort);
    return use;
}

static struct ls_last_use search(struct ls_log *log, const struct ls_hash128 *table, int64_t after,
                                 int64_t upto)
{
    struct ls_last_use use = {};
    struct ls_log_pin *pin;
    struct ls_entry e = {.seqno = upto};

    for (uint64_t index = ls_log_last(log).index; !use.is_found && e.seqno > after; index--) {
        if (!ls_log_get(log, index, &e, &pin)) {
            return (struct ls_last_use){.is_found = true};
        }
        if (e.type == LS_ENTRY_WRITESET && e.verdict != LS_VERDICT_FAIL && e.seqno > after &&
            e.seqno <= upto) {
            use = use_by(&e, table);
        }
        ls_log_unpin(pin);
    }
    return use;
}

struct ls_last_use ls_sorted_last_use(struct ls_provider *p, const struct ls_hash128 *table,
                                      int64_t after, int64_t upto)
{
    struct ls_last_use use = {.is_found = true};
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        if (ls_log_last(ls_engine_log(e)).seqno >= upto) {
            use = search(ls_engine_log(e), table, after, upto);
        }
        ls_node_drop_engine(p);
    }
    return use;
}

/* ---- the fence ---- */

/* One table at a time. It ends with the next statement on that table, or when the sort's origin has
 * had twice this node's time for it. */
static struct {
    ls_mutex lock;
    struct ls_hash128 table;
    int64_t began_us;         /* 0: no sort is running */
    _Atomic int64_t until_us; /* 0: there is no fence */
} fence = {.lock = LS_MUTEX_STATIC};

static void raise_fence(void *ctx, const char *db, const char *table)
{
    if (fence.began_us == 0) { /* the later names are parents */
        fence.table = ls_sorted_key(db, table);
        fence.began_us = ls_clock_us();
        atomic_store(&fence.until_us, INT64_MAX);
    }
}

static void lift_fence(void *ctx, const char *db, const char *table)
{
    const struct ls_hash128 hash = ls_sorted_key(db, table);

    if (is_equal(&hash, &fence.table)) {
        atomic_store(&fence.until_us, 0);
    }
}

void ls_sorted_begin_statement(const wsrep_buf_t *events, const wsrep_buf_t *note)
{
    const bool sorts = ls_summary_is(events->ptr, events->len, ls_existing_rows_is_sort);

    ls_mutex_lock(&fence.lock);
    (void)ls_note_each(note->ptr, note->len, sorts ? raise_fence : lift_fence, NULL);
    ls_mutex_unlock(&fence.lock);
}

void ls_sorted_end_statement(void)
{
    const int64_t now = ls_clock_us();

    ls_mutex_lock(&fence.lock);
    if (fence.began_us != 0) {
        atomic_store(&fence.until_us, now + FENCE_MIN_US + (now - fence.began_us));
        fence.began_us = 0;
    }
    ls_mutex_unlock(&fence.lock);
}

bool ls_sorted_refuses_commit(const struct ls_ws_builder *b)
{
    struct ls_ws_key key;

    if (atomic_load(&fence.until_us) == 0) {
        return false;
    }
    ls_mutex_lock(&fence.lock);
    const bool stands = ls_clock_us() < atomic_load(&fence.until_us);
    const bool refuses = stands && ls_ws_find_key(b, &fence.table, &key) >= 0;
    if (!stands) {
        atomic_store(&fence.until_us, 0);
    }
    ls_mutex_unlock(&fence.lock);
    return refuses;
}
