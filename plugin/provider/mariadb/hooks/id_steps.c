/* See id_steps.h. The session keeps its step of 1, so the server takes whatever id it is given. */
#include "plugin/provider/mariadb/hooks/id_steps.h"

#include "plugin/provider/mariadb/hooks/handler_slots.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/server/constants.h"

#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"
#include "wsrep/writeset/keyset.h"

#include <stdatomic.h>
#include <string.h>

constexpr int64_t NOTE_AGAIN_US =
    100'000; /* an applier notes the rows of one table no more often */
constexpr size_t OFFSET_BITS_MAX = 16;

static ls_mutex lock = LS_MUTEX_STATIC; /* no other lock is taken inside it */
static struct ls_id_sharing sharing;
static _Atomic uint32_t own_steps; /* the step, and below OFFSET_BITS_MAX the offset */

static bool find_table(const struct ls_piece name[2], uint64_t *table)
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    if (!ls_table_traits_get_index(name[0], name[1], 0, &traits, &shape)) {
        return false;
    }
    *table = traits.name;
    return true;
}

/* INSERT ... SELECT, LOAD DATA and a bulk of parameters also begin by asking for one id. */
static bool has_one_row(void *connection, uint64_t wanted)
{
    const int command = ls_symbols.command_kind(connection);

    return wanted == 1 && (command == LS_SQLCOM_INSERT || command == LS_SQLCOM_REPLACE) &&
           ls_symbols.command(connection) != LS_COM_STMT_BULK_EXECUTE;
}

/* Replaces the session's offset and step by this node's, and returns whether it has. */
static bool take_steps(const void *handler, uint64_t wanted, uint64_t *offset, uint64_t *step)
{
    void *connection = ls_transparent_is_on() && ls_patches_have(LS_FOR_TRANSPARENT)
                           ? ls_server_connection()
                           : NULL;
    const uint32_t own = atomic_load(&own_steps);
    struct ls_piece name[2];
    uint64_t table;

    if (connection == NULL || *step != 1 || own >> OFFSET_BITS_MAX < 2 ||
        ls_open_table_handler(handler) != handler || !ls_symbols.replicates(connection) ||
        !ls_symbols.is_local(connection) ||
        ls_open_table_name(handler, name) != LS_OPEN_TABLE_PERMANENT || !find_table(name, &table)) {
        return false;
    }
    const struct ls_hash128 schema =
        ls_key_hash_next(ls_key_hash_root(), name[0].data, name[0].len);
    const uint64_t ddl_key = ls_key_hash_next(schema, name[1].data, name[1].len).lo;
    const int64_t now_us = ls_clock_us();

    ls_mutex_lock(&lock);
    const bool is_shared = ls_id_sharing_generate(&sharing, table, ddl_key, now_us);
    ls_mutex_unlock(&lock);
    if (!is_shared || !has_one_row(connection, wanted)) {
        return false;
    }
    *offset = own & ((1U << OFFSET_BITS_MAX) - 1);
    *step = own >> OFFSET_BITS_MAX;
    return true;
}

/* InnoDB's handler remembers the last step, and later moves the counter by it after rows that bring
 * their own id. The second call makes that 1 again. It reserves nothing new, because InnoDB takes
 * the given id while the statement has not written the row of its first call. */
void ls_id_steps_reserve(void *handler, uint64_t offset, uint64_t step, uint64_t wanted,
                         uint64_t *first, uint64_t *reserved)
{
    const bool has_steps = take_steps(handler, wanted, &offset, &step);

    ls_usual.reserve(handler, offset, step, wanted, first, reserved);
    if (has_steps && *first != UINT64_MAX && *reserved == 1) {
        uint64_t again = *first, count = 0;

        ls_usual.reserve(handler, 1, 1, 1, &again, &count);
    }
}

/* This handler reserves a whole step, and leaves it to the caller to find the id in it. */
void ls_id_steps_reserve_in_partitions(void *handler, uint64_t offset, uint64_t step,
                                       uint64_t wanted, uint64_t *first, uint64_t *reserved)
{
    const bool has_steps = take_steps(handler, wanted, &offset, &step);

    ls_usual.reserve_in_partitions(handler, offset, step, wanted, first, reserved);
    if (has_steps) {
        *first = ls_id_in_steps(*first, offset, step);
    }
}

void ls_id_steps_set_place(unsigned place, unsigned count)
{
    atomic_store(&own_steps, place > 0 ? count << OFFSET_BITS_MAX | place : 0);
}

void ls_id_steps_note_applied(const struct ls_piece name[2])
{
    static thread_local struct {
        const void *name; /* in the table's share */
        int64_t at_us;
    } last;
    const int64_t now_us = ls_clock_us();
    uint64_t table;

    if ((last.name == name[0].data && now_us - last.at_us < NOTE_AGAIN_US) ||
        !find_table(name, &table)) {
        return;
    }
    last.name = name[0].data;
    last.at_us = now_us;
    ls_mutex_lock(&lock);
    ls_id_sharing_note_applied(&sharing, table, now_us);
    ls_mutex_unlock(&lock);
}

void ls_id_steps_note_loss(const uint64_t *tables, size_t count)
{
    const int64_t now_us = ls_clock_us();

    ls_mutex_lock(&lock);
    for (size_t i = 0; i < count; i++) {
        ls_id_sharing_note_loss(&sharing, tables[i], now_us);
    }
    ls_mutex_unlock(&lock);
}

void ls_id_steps_note_collision(const struct ls_piece name[2])
{
    uint64_t table;

    if (find_table(name, &table)) {
        ls_id_steps_note_loss(&table, 1);
    }
}

void ls_id_steps_note_ddl(const struct ls_ws_view *statement)
{
    for (uint32_t i = 0; i < statement->key_count; i++) {
        struct ls_ws_key key;

        ls_ws_view_key(statement, i, &key);
        if (key.depth == 2 && key.type == LS_KEY_EXCLUSIVE) {
            ls_mutex_lock(&lock);
            ls_id_sharing_note_ddl(&sharing, key.hash.lo);
            ls_mutex_unlock(&lock);
        }
    }
}

size_t ls_id_steps_take_hints(uint64_t out[LS_ID_HINTS_MAX])
{
    ls_mutex_lock(&lock);
    const size_t count = sharing.hint_count;
    memcpy(out, sharing.hints, count * sizeof(*out));
    sharing.hint_count = 0;
    ls_mutex_unlock(&lock);
    return count;
}

void ls_id_steps_note_hint(uint64_t table)
{
    const int64_t now_us = ls_clock_us();

    ls_mutex_lock(&lock);
    ls_id_sharing_note_hint(&sharing, table, now_us);
    ls_mutex_unlock(&lock);
}
