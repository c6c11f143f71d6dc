/* Finds the SEQUENCE from the function's item: through its TABLE_LIST, TABLE and TABLE_SHARE. The
 * first call searches for these pointers, and follows none before it has matched.
 *
 * The server's functions take the object's lock themselves, and ignore the error that they get if
 * this thread holds it already. So the next value is set and used under one hold of that lock.
 * The field `restart`, which the server never reads, has the stamp. */
#include "plugin/provider/mariadb/server/transparent/sequence.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"

#include "plugin/server/constants.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/foreign.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <string.h>

#define NAME_MAX_BYTES 256

/* The word of each pointer. Constant once `is_found` is set. */
static struct {
    size_t list, table, object;
} path;
static atomic_bool is_found;

static const void *global_step, *global_offset;
static uint64_t first_stamp; /* arbitrary, so that no RESTART value is taken for a stamp */
static _Atomic uint64_t stamps;

bool ls_sequence_init(void)
{
    const struct ls_symbols *s = &ls_symbols;
    const int64_t now_ns = ls_clock_ns();

    if (ls_series() == NULL || s->find_variable == NULL || s->global_slot == NULL) {
        return false;
    }
    global_step = s->find_variable("auto_increment_increment", strlen("auto_increment_increment"));
    global_offset = s->find_variable("auto_increment_offset", strlen("auto_increment_offset"));
    first_stamp = ls_hash64(&now_ns, sizeof(now_ns)) >> 2 | UINT64_C(1) << 62;
    return global_step != NULL && global_offset != NULL && ls_foreign_lock_knows_owner();
}

static uint64_t get(const char *object, size_t offset)
{
    uint64_t value;

    memcpy(&value, object + offset, sizeof(value));
    return value;
}

static void set(char *object, size_t offset, uint64_t value)
{
    memcpy(object + offset, &value, sizeof(value));
}

static bool is_unsigned(const char *object, const struct ls_sequence_layout *l)
{
    return l->is_unsigned != 0 && object[l->is_unsigned] != 0;
}

static bool is_less(uint64_t a, uint64_t b, bool as_unsigned)
{
    return as_unsigned ? a < b : (int64_t)a < (int64_t)b;
}

static bool is_sequence(const void *address)
{
    const struct ls_sequence_layout *l = &ls_series()->sequence;
    char object[LS_SEQUENCE_FIELDS_WITHIN + sizeof(uint64_t)];

    (void)ls_foreign_peek(address, object, sizeof(object));
    const uint64_t increment = get(object, l->increment), step = get(object, l->step);

    return (uint32_t)get(object, l->state) == LS_SEQUENCE_READY_TO_USE && step != 0 &&
           (increment == step || (increment == 0 && step <= UINT16_MAX)) &&
           (uint8_t)object[l->cycles] <= 1 &&
           is_less(get(object, LS_SEQUENCE_MIN_AT), get(object, LS_SEQUENCE_MAX_AT),
                   is_unsigned(object, l));
}

static bool contains(void *const *words, size_t count, const void *word)
{
    for (size_t i = 0; i < count; i++) {
        if (words[i] == word) {
            return true;
        }
    }
    return false;
}

/* Both the share and the handler point to it. */
static bool find_object(const void *share, const void *handler)
{
    void *of_share[LS_SHARE_SEQUENCE_WITHIN], *of_handler[LS_HANDLER_SEQUENCE_WITHIN];

    (void)ls_foreign_peek(share, (void *)of_share, sizeof(of_share));
    (void)ls_foreign_peek(handler, (void *)of_handler, sizeof(of_handler));
    for (path.object = 0; path.object < LS_SHARE_SEQUENCE_WITHIN; path.object++) {
        const void *word = of_share[path.object];

        if (contains(of_handler, LS_HANDLER_SEQUENCE_WITHIN, word) && is_sequence(word)) {
            return true;
        }
    }
    return false;
}

static bool is_text(void *const words[2], struct ls_piece text)
{
    char bytes[NAME_MAX_BYTES];

    return (size_t)words[1] == text.len && text.len <= sizeof(bytes) &&
           ls_foreign_peek(words[0], bytes, text.len) == text.len &&
           memcmp(bytes, text.data, text.len) == 0;
}

/* Whether that is the TABLE of a sequence which this TABLE_LIST names. */
static bool is_table_of(void *const *list, const void *table)
{
    void *head[2], *handler[3];
    struct ls_piece name[2];

    (void)ls_foreign_peek(table, (void *)head, sizeof(head));
    (void)ls_foreign_peek(head[1], (void *)handler, sizeof(handler));
    if (table == NULL || handler[1] != head[0] || handler[2] != table ||
        ls_open_table_name(head[1], name) == LS_OPEN_TABLE_UNKNOWN) {
        return false;
    }
    for (size_t i = 0; i < LS_LIST_NAMES_WITHIN; i++) {
        if (is_text(&list[i], name[0]) && is_text(&list[i + 2], name[1])) {
            return find_object(head[0], head[1]);
        }
    }
    return false;
}

static bool find_path(const void *item)
{
    void *of_item[LS_SEQUENCE_ITEM_WORDS_MAX], *list[LS_LIST_TABLE_WITHIN];

    (void)ls_foreign_peek(item, (void *)of_item, sizeof(of_item));
    for (path.list = 1; path.list < LS_SEQUENCE_ITEM_WORDS_MAX; path.list++) {
        (void)ls_foreign_peek(of_item[path.list], (void *)list, sizeof(list));
        for (path.table = 0; path.table < LS_LIST_TABLE_WITHIN; path.table++) {
            if (is_table_of(list, list[path.table])) {
                return true;
            }
        }
    }
    return false;
}

static bool knows_path(const void *item)
{
    static ls_mutex lock = LS_MUTEX_STATIC;

    if (!atomic_load(&is_found)) {
        ls_mutex_lock(&lock);
        atomic_store(&is_found, atomic_load(&is_found) || find_path(item));
        ls_mutex_unlock(&lock);
    }
    return atomic_load(&is_found);
}

static void *word_of(const void *object, size_t word)
{
    return object != NULL ? ((void *const *)object)[word] : NULL;
}

enum ls_sequence_kind ls_sequence_find(struct ls_sequence *s)
{
    const void *table =
        knows_path(s->item) ? word_of(word_of(s->item, path.list), path.table) : NULL;

    if (table == NULL) {
        return LS_SEQUENCE_UNKNOWN;
    }
    const enum ls_open_table_kind kind = ls_open_table_name(word_of(table, 1), s->name);
    s->object = word_of(word_of(table, 0), path.object);
    s->layout = &ls_series()->sequence;
    return s->object == NULL || kind == LS_OPEN_TABLE_UNKNOWN ? LS_SEQUENCE_UNKNOWN
           : kind == LS_OPEN_TABLE_TEMPORARY                  ? LS_SEQUENCE_TEMPORARY
                                                              : LS_SEQUENCE_PERMANENT;
}

static void lock(const struct ls_sequence *s)
{
    (void)ls_foreign_lock(s->object + s->layout->lock);
}

static void unlock(const struct ls_sequence *s)
{
    ls_foreign_unlock(s->object + s->layout->lock);
}

/* With the lock held, before and after. */
static enum ls_sequence_call call(struct ls_sequence *s)
{
    s->result = s->function(s->item);
    return ls_foreign_lock(s->object + s->layout->lock) ? LS_SEQUENCE_CALLED
                                                        : LS_SEQUENCE_UNTOUCHED;
}

static bool is_before(const struct ls_sequence *s, uint64_t a, uint64_t b)
{
    const bool descends = (int64_t)get(s->object, s->layout->increment) < 0;

    return is_less(descends ? b : a, descends ? a : b, is_unsigned(s->object, s->layout));
}

/* With INCREMENT BY 0, the next value can be after the row's. */
static uint64_t ceiling_of(const struct ls_sequence *s)
{
    const uint64_t row = get(s->object, LS_SEQUENCE_CEILING_AT),
                   next = get(s->object, s->layout->next);

    return is_before(s, row, next) ? next : row;
}

static bool has_stamp(const struct ls_sequence *s)
{
    return get(s->object, s->layout->restart) - first_stamp < atomic_load(&stamps);
}

static uint64_t global_value(const void *variable)
{
    return *(const volatile unsigned long *)ls_symbols.global_slot(variable, ls_server_connection(),
                                                                   NULL);
}

struct ls_sequence_state ls_sequence_read(struct ls_sequence *s)
{
    const struct ls_sequence_layout *l = s->layout;

    lock(s);
    if (!has_stamp(s)) {
        set(s->object, l->restart, first_stamp + atomic_fetch_add(&stamps, 1));
    }
    const struct ls_sequence_state state = {
        .stamp = get(s->object, l->restart),
        .ceiling = ceiling_of(s),
        .round = get(s->object, l->round),
        .min = get(s->object, LS_SEQUENCE_MIN_AT),
        .max = get(s->object, LS_SEQUENCE_MAX_AT),
        .cache = get(s->object, l->cache),
        .increment = (int64_t)get(s->object, l->increment),
        .step = global_value(global_step),
        .offset = global_value(global_offset),
        .server_id = ls_symbols.server_id != NULL ? (uint32_t)*ls_symbols.server_id : 0,
        .type = l->type != 0 ? (uint8_t)s->object[l->type] : LS_MYSQL_TYPE_LONGLONG,
        .cycles = s->object[l->cycles] != 0,
        .is_unsigned = is_unsigned(s->object, l)};
    unlock(s);
    return state;
}

void ls_sequence_fail(enum ls_sequence_failure why, const char *text)
{
    const unsigned codes[] = {[LS_SEQUENCE_NOT_READY] = LS_ER_UNKNOWN_COM_ERROR,
                              [LS_SEQUENCE_TIMED_OUT] = LS_ER_LOCK_WAIT_TIMEOUT,
                              [LS_SEQUENCE_CONFLICT] = LS_ER_LOCK_DEADLOCK};

    if (why == LS_SEQUENCE_CONFLICT && ls_symbols.request_rollback != NULL) {
        ls_symbols.request_rollback(ls_server_connection(), true);
    }
    ls_symbols.report_error(codes[why], "%s", 0, text);
}

enum ls_sequence_call ls_sequence_hand_out(struct ls_sequence *s, uint64_t stamp, uint64_t round,
                                           uint64_t value)
{
    enum ls_sequence_call how = LS_SEQUENCE_NOT_CALLED;

    lock(s);
    if (get(s->object, s->layout->restart) == stamp && get(s->object, s->layout->round) == round &&
        is_before(s, value, get(s->object, LS_SEQUENCE_CEILING_AT))) {
        set(s->object, s->layout->next, value);
        how = call(s);
    }
    unlock(s);
    return how;
}

enum ls_sequence_call ls_sequence_call_at(struct ls_sequence *s, uint64_t *round, uint64_t *next)
{
    const struct ls_sequence_layout *l = s->layout;

    lock(s);
    const bool is_cached = has_stamp(s) && *round == get(s->object, l->round) &&
                           is_before(s, *next, get(s->object, LS_SEQUENCE_CEILING_AT));
    set(s->object, l->next, is_cached ? *next : ceiling_of(s));
    const enum ls_sequence_call how = call(s);
    *round = get(s->object, l->round);
    *next = get(s->object, l->next);
    unlock(s);
    return how;
}

/* The server keeps the step that it had when it opened the sequence. That was the same on all
 * nodes, and would give them the same values now. */
static void align(const struct ls_sequence *s)
{
    const struct ls_sequence_layout *l = s->layout;
    const uint64_t step = global_value(global_step), max = get(s->object, LS_SEQUENCE_MAX_AT);
    const uint64_t next = ceiling_of(s);
    const bool as_unsigned = is_unsigned(s->object, l);

    if (get(s->object, l->increment) != 0 || get(s->object, l->step) == step ||
        ls_transparent_is_on()) {
        return;
    }
    const uint64_t rest = as_unsigned ? next % step : (uint64_t)((int64_t)next % (int64_t)step);
    const uint64_t gap = (global_value(global_offset) % step + step - rest) % step;
    const bool fits = !is_less(max, next, as_unsigned) && max - next >= gap;

    set(s->object, l->step, step);
    set(s->object, l->next, fits ? next + gap : max + 1);
}

void ls_sequence_call_locally(struct ls_sequence *s)
{
    lock(s);
    if (has_stamp(s)) {
        set(s->object, s->layout->next, ceiling_of(s));
        set(s->object, s->layout->restart, 0);
    }
    align(s);
    (void)call(s);
    unlock(s);
}

/* ---- statement texts ---- */

void ls_annotations_discard(void)
{
    const struct ls_symbols *s = &ls_symbols;
    void *connection = ls_transparent_is_on() ? ls_server_connection() : NULL;

    if (connection == NULL || s->empty_statement_cache == NULL || s->row_cache == NULL ||
        s->cache_size == NULL || ls_server_has_binlog()) {
        return;
    }
    void *cache = s->row_cache(connection, false);
    if (cache != NULL && s->cache_size(cache) > 0) {
        s->empty_statement_cache(connection);
    }
}
