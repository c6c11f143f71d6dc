/* See generated_ids.h. A partitioned table's id comes from the handler of all partitions, before
 * InnoDB's handler gets the row. */
#include "plugin/provider/mariadb/hooks/generated_ids.h"

#include "plugin/provider/mariadb/hooks/handler_slots.h"
#include "plugin/provider/mariadb/hooks/id_steps.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/locks/victim.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/transparent/id_step.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/server/constants.h"

#include "wsrep/api/wsrep_api.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <string.h>

#define NO_INDEX UINT32_MAX

/* An index's key begins with a lower byte, and a row's digest is longer. */
#define KEY_PREFIX 0xff
constexpr size_t KEY_SIZE = 1 + sizeof(uint64_t);

static size_t fields_at;
static atomic_bool is_hooked;

static ls_mutex history_lock = LS_MUTEX_STATIC; /* no other lock is taken inside it */
static struct ls_id_history history;
static thread_local struct ls_id_tables applied_to; /* by this applier's present write-set */
static atomic_bool is_switch_on;
static _Atomic int64_t last_generated_s;

/* The last row of this thread, if it had a generated id and another duplicate. REPLACE writes it
 * again, and the id then counts as given. */
static thread_local struct attempt {
    const void *handler;
    uint64_t trx_id, id;
} failed;

/* Returns the class of a table's id, for id_rule.h. */
static uint64_t class_of(const struct ls_piece name[2], uint64_t id)
{
    return ls_hash64_seeded(name[1].data, name[1].len, ls_hash64(name[0].data, name[0].len)) +
           id % LS_ID_CLASSES;
}

/* Of the row that is being written; 0: none. */
static uint64_t generated_by(const void *top)
{
    return ((const struct ls_server_handler_fields *)((const char *)top + fields_at))->generated;
}

/* Returns false unless the column is an integer. */
static bool read_id(const uint8_t *row, const struct ls_id_column *column, uint64_t *id)
{
    static const uint8_t sizes[] = {[LS_TYPE_TINY] = 1,
                                    [LS_TYPE_SHORT] = 2,
                                    [LS_TYPE_INT24] = 3,
                                    [LS_TYPE_LONG] = 4,
                                    [LS_TYPE_LONGLONG] = 8};
    const size_t size = column->type < sizeof(sizes) ? sizes[column->type] : 0;

    *id = 0;
    for (size_t i = size; i-- > 0;) {
        *id = *id << 8 | row[column->offset + i];
    }
    return size > 0;
}

bool ls_generated_ids_needs_none(const struct ls_piece name[2], const uint8_t *row)
{
    struct ls_id_column column;
    uint64_t id;

    return ls_table_traits_get_id(name[0], name[1], 0, &column) &&
           (column.type == 0 || (read_id(row, &column, &id) && id != 0));
}

static bool has_id(const uint8_t *row, const struct ls_id_column *column, uint64_t id)
{
    const uint8_t *at = row + column->offset;
    uint64_t value;

    if (column->type == LS_MYSQL_TYPE_FLOAT || column->type == LS_MYSQL_TYPE_DOUBLE) {
        const float narrow = (float)id;
        const double wide = (double)id;
        uint8_t bytes[sizeof(wide)];
        const size_t width = column->type == LS_MYSQL_TYPE_FLOAT ? sizeof(narrow) : sizeof(wide);

        memcpy(bytes, width == sizeof(wide) ? (const void *)&wide : &narrow, width);
        return memcmp(at, bytes, width) == 0;
    }
    return read_id(row, column, &value) && value == id;
}

/* Where the table cannot be told, any duplicate may be the id's. */
static bool is_id_taken(void *top, const uint8_t *row, uint64_t id)
{
    struct ls_piece name[2];
    struct ls_id_column column;
    const enum ls_open_table_kind kind = ls_open_table_name(top, name);

    if (kind != LS_OPEN_TABLE_PERMANENT) {
        return kind == LS_OPEN_TABLE_UNKNOWN;
    }
    const unsigned index = ls_symbols.duplicate_index(top, LS_HA_ERR_FOUND_DUPP_KEY);
    return index >= LS_INDEXES_MAX ||
           !ls_table_traits_get_id(name[0], name[1], (uint8_t)index, &column) ||
           (column.is_in_index && has_id(row, &column, id));
}

bool ls_generated_ids_may_repeat(const struct ls_piece name[2])
{
    struct ls_id_column column;

    return ls_table_traits_get_id(name[0], name[1], 0, &column) && column.type != 0 &&
           !column.is_unique;
}

/* An id that cannot be read may be of any class. */
static void note_applied_row(const void *top, const uint8_t *row)
{
    struct ls_piece name[2];
    struct ls_id_column column;
    uint64_t id;

    if (ls_open_table_name(top, name) != LS_OPEN_TABLE_PERMANENT ||
        !ls_table_traits_get_id(name[0], name[1], 0, &column) || column.type == 0) {
        return;
    }
    ls_id_steps_note_applied(name);
    if (column.is_unique) {
        return;
    }
    const unsigned classes = read_id(row, &column, &id) ? 1 : LS_ID_CLASSES;
    for (unsigned i = 0; i < classes; i++) {
        ls_id_tables_add(&applied_to, class_of(name, id + i));
    }
}

static int add_key(void *connection, const struct ls_piece name[2], uint64_t id)
{
    uint8_t bytes[KEY_SIZE] = {KEY_PREFIX};
    const wsrep_buf_t parts[] = {
        {name[0].data, name[0].len}, {name[1].data, name[1].len}, {bytes, sizeof(bytes)}};

    for (size_t i = 0; i < sizeof(id); i++) {
        bytes[1 + i] = (uint8_t)(id >> 8 * i);
    }
    return ls_symbols.append_key(connection, &(wsrep_key_t){parts, 3}, 1,
                                 LS_WSREP_SERVICE_KEY_EXCLUSIVE) == 0
               ? 0
               : LS_HA_ERR_INTERNAL_ERROR;
}

/* As after a BF abort, the server rolls the transaction back, and retries an autocommit. */
static int lose(void *connection)
{
    ls_symbols.abort_self(connection);
    ls_symbols.request_rollback(connection, true);
    return LS_HA_ERR_LOCK_DEADLOCK;
}

static void note_time(void)
{
    const int64_t now_s = ls_clock_wall_ms() / 1000;

    if (atomic_load(&last_generated_s) != now_s) { /* most rows then write no shared memory */
        atomic_store(&last_generated_s, now_s);
    }
}

static int check_local(void *connection, void *top, const uint8_t *row, int error, bool is_new)
{
    const struct attempt before = failed;
    struct attempt now = {top, ls_symbols.transaction_id(connection), generated_by(top)};
    struct ls_piece name[2];

    const bool is_retry = before.handler == top && before.trx_id == now.trx_id;
    if (before.handler == top) { /* else a trigger has come between */
        failed.handler = NULL;
    }
    if (!is_new || now.id == 0) {
        now.id = is_retry ? before.id : 0;
    }
    if (now.id == 0 || now.trx_id == UINT64_MAX) {
        return error;
    }
    struct ls_id_row facts = {LS_ID_ROW_FAILED, .is_transparent = ls_transparent_is_on()};
    if (error == 0) {
        facts.result = LS_ID_ROW_WRITTEN;
        if (facts.is_transparent && ls_open_table_name(top, name) == LS_OPEN_TABLE_PERMANENT) {
            facts.may_repeat = ls_generated_ids_may_repeat(name);
            note_time();
        }
    } else if (error == LS_HA_ERR_FOUND_DUPP_KEY) {
        facts.has_own_step = ls_id_step_is_forced();
        facts.result =
            is_id_taken(top, row, now.id) ? LS_ID_ROW_SAME_ID : LS_ID_ROW_OTHER_DUPLICATE;
    }
    switch (ls_id_action_for(&facts)) {
    case LS_ID_ADD_KEY:
        return add_key(connection, name, now.id);
    case LS_ID_ABORT:
        if (ls_open_table_name(top, name) == LS_OPEN_TABLE_PERMANENT) {
            ls_id_steps_note_collision(name);
        }
        return lose(connection);
    case LS_ID_REMEMBER:
        failed = now;
        break;
    case LS_ID_GO_ON:
        break;
    }
    return error;
}

/* The switch is read after the write, since the other row is ordered after the view. */
static int check(void *handler, const uint8_t *row, int error, bool is_new)
{
    if (!ls_transparent_has_been_on() || !atomic_load(&is_hooked)) {
        return error;
    }
    void *connection = ls_server_connection(), *top = ls_open_table_handler(handler);

    if (connection == NULL || top == NULL || !ls_symbols.replicates(connection)) {
        return error;
    }
    if (ls_symbols.is_local(connection)) {
        return check_local(connection, top, row, error, is_new);
    }
    if (is_new && ls_transparent_is_on()) {
        note_applied_row(top, row);
    }
    return error;
}

bool ls_generated_ids_are_in_row(const void *handler)
{
    const void *top = ls_open_table_handler(handler);

    return top != NULL && generated_by(top) != 0;
}

int ls_generated_ids_check_insert(void *handler, const uint8_t *row, int error)
{
    return check(handler, row, error, true);
}

int ls_generated_ids_check_update(void *handler, const uint8_t *row, int error)
{
    return failed.handler != NULL ? check(handler, row, error, false) : error;
}

/* The constructor names no index, and gives a row's position the size of a file offset. */
bool ls_generated_ids_find(void)
{
    const char *sample = ls_handler_sample();
    size_t matches = 0;

    for (size_t at = 0; sample != NULL && at < LS_HANDLER_FIELDS_WITHIN; at += sizeof(uint64_t)) {
        const struct ls_server_handler_fields *f =
            (const struct ls_server_handler_fields *)(sample + at);

        if (f->duplicate[0] == NO_INDEX && f->duplicate[1] == NO_INDEX && f->scanned > 0 &&
            f->scanned <= LS_INDEXES_MAX && f->active == f->scanned && f->read == f->scanned &&
            f->position_size == sizeof(uint64_t) &&
            (f->unused[0] | f->unused[1] | f->unused[2] | f->unused[3] | f->generated) == 0) {
            fields_at = at;
            matches++;
        }
    }
    return matches == 1;
}

bool ls_hook_generated_ids(void)
{
    atomic_store(&is_hooked, true);
    return true;
}

bool ls_generated_ids_see_inserts(void)
{
    return atomic_load(&is_hooked);
}

bool ls_generated_ids_note_key(const struct ls_piece parts[3], struct ls_id_tables *tables)
{
    const bool is_id = parts[2].len == KEY_SIZE && *(const uint8_t *)parts[2].data == KEY_PREFIX;

    if (is_id) {
        const uint8_t *bytes = parts[2].data;
        uint64_t id = 0;

        for (size_t i = KEY_SIZE; i-- > 1;) {
            id = id << 8 | bytes[i];
        }
        ls_id_tables_add(tables, class_of(parts, id));
    }
    return is_id;
}

void ls_generated_ids_note_applied(void)
{
    if (applied_to.count == 0) {
        return;
    }
    ls_mutex_lock(&history_lock);
    for (size_t i = 0; i < applied_to.count; i++) {
        ls_id_history_note(&history, applied_to.at[i], ls_victim_next_transaction_id());
    }
    ls_mutex_unlock(&history_lock);
    ls_id_tables_free(&applied_to);
}

bool ls_generated_ids_are_overtaken(const struct ls_id_tables *tables, uint64_t trx_id)
{
    if (tables->count == 0) {
        return false;
    }
    ls_mutex_lock(&history_lock);
    const bool are = ls_id_may_be_taken(&history, tables, trx_id);
    ls_mutex_unlock(&history_lock);
    return are;
}

void ls_generated_ids_note_switch(bool is_on)
{
    const uint64_t next = ls_victim_next_transaction_id();

    ls_mutex_lock(&history_lock);
    history.switched_at = next != UINT64_MAX ? next : 0;
    ls_mutex_unlock(&history_lock);
    atomic_store(&is_switch_on, is_on); /* last, so that no older transaction goes by it */
}

bool ls_generated_ids_switch_is_on(void)
{
    return atomic_load(&is_switch_on);
}

bool ls_generated_ids_began_after_switch(uint64_t trx_id)
{
    ls_mutex_lock(&history_lock);
    const bool are = ls_id_began_after_switch(&history, trx_id);
    ls_mutex_unlock(&history_lock);
    return are;
}

int64_t ls_generated_ids_last_time(void)
{
    return atomic_load(&last_generated_s);
}

void ls_generated_ids_forget_time(void)
{
    atomic_store(&last_generated_s, 0);
}
