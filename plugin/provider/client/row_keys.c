/* Looks up the table and index of each key, and passes them to certification/keys. */
#include "plugin/provider/client/row_keys.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/client/converted_writes.h"
#include "plugin/provider/client/row_settings.h"
#include "plugin/provider/client/submit.h"
#include "plugin/provider/mariadb/formats/row_hashes.h"
#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/victim.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"
#include "plugin/provider/transparent/client/unshared.h"

#include "certification/keys/row_key.h"
#include "plugin/binlog/statement_time.h"
#include "plugin/binlog/version_ends.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t UNREAD_LOG_US = 60'000'000;

enum { SCHEMA = LS_KEY_SCHEMA, TABLE = LS_KEY_TABLE, ROW = LS_KEY_ROW, PARTS = LS_ROW_KEY_PARTS };

/* ---- the time of a cascade ---- */

/* Finds a statement among the events by the size that the server's cache had while it ran. */

/* Notes the time of the running statement, which has passed a key of a versioned table. */
static void note_cascade_time(struct ls_trx *trx)
{
    struct ls_trx_rows *rows = &trx->rows;
    struct ls_statement_time time;
    uint64_t size;

    if (!ls_failed_statement_cache_size(trx->session, &size) || size < trx->sent_size ||
        !ls_session_microseconds(&time.microseconds)) {
        return;
    }
    time.at = (size_t)(size - trx->sent_size);
    /* Drops the times from this offset on. They are of this statement, or of one that has written
     * nothing or was rolled back. */
    while (rows->time_count > 0 && rows->times[rows->time_count - 1].at >= time.at) {
        rows->time_count--;
    }
    if (rows->time_count == rows->time_capacity) {
        rows->time_capacity = rows->time_capacity == 0 ? 4 : 2 * rows->time_capacity;
        rows->times = ls_resize(rows->times, rows->time_capacity * sizeof(time));
    }
    rows->times[rows->time_count++] = time;
}

struct copy {
    struct ls_ws_builder *builder;
    enum ls_rc rc;
};

static bool put(void *ctx, struct ls_piece bytes)
{
    struct copy *c = ctx;

    c->rc = ls_ws_add_data(c->builder, bytes.data, bytes.len, true);
    return c->rc == LS_OK;
}

enum ls_rc ls_cascade_times_add(struct ls_trx *trx)
{
    struct copy c = {trx->builder, LS_OK};
    size_t size;

    if (trx->rows.time_count > 0) {
        void *events = ls_ws_take_ordered_data(trx->builder, &size);
        (void)ls_statement_times_insert((struct ls_piece){events, size}, trx->rows.times,
                                        trx->rows.time_count, put, &c);
        ls_spill_free(events);
    }
    return c.rc;
}

/* ---- the keys of rows ---- */

static void log_unread(struct ls_provider *p, const struct ls_piece parts[PARTS])
{
    int64_t now_us = ls_clock_us(), due_us = atomic_load(&p->client->unread_log_us);

    if (now_us >= due_us && atomic_compare_exchange_strong(&p->client->unread_log_us, &due_us,
                                                           now_us + UNREAD_LOG_US)) {
        ls_warn("Cannot read the definition of table %.*s.%.*s. Writes to it on this node conflict "
                "with all concurrent writes to it on other nodes (error 1213). Check its .frm "
                "file, open_files_limit and lockstep_server_missing",
                (int)parts[SCHEMA].len, (const char *)parts[SCHEMA].data, (int)parts[TABLE].len,
                (const char *)parts[TABLE].data);
    }
}

static bool refuses_unlogged(void)
{
    return ls_session_logs_only_rows() &&
           ls_server_fail_statement(
               "Refused, and no node has changed. The server does not replicate this kind of "
               "statement for a table that is versioned by transaction ids. Use INSERT ... VALUES "
               "or a statement on that table alone, or version it by timestamps");
}

static bool is_named(struct ls_piece part, const char *name)
{
    return part.len == strlen(name) && memcmp(part.data, name, part.len) == 0;
}

/* InnoDB writes these rows on each node by itself, so a node could fail to apply a client's. */
static bool refuses_statistics(const struct ls_piece parts[PARTS])
{
    return is_named(parts[SCHEMA], "mysql") &&
           (is_named(parts[TABLE], "innodb_table_stats") ||
            is_named(parts[TABLE], "innodb_index_stats")) &&
           ls_server_fail_statement(
               "Refused, and no node has changed. Each node keeps its own rows in "
               "mysql.innodb_table_stats and innodb_index_stats. Use ANALYZE TABLE, or run the "
               "statement on each node after SET SESSION wsrep_on=OFF");
}

static bool is_versioned_by_time(const struct ls_table_traits *traits)
{
    return ls_table_has(traits, LS_TRAIT_VERSIONED) &&
           !ls_table_has(traits, LS_TRAIT_BY_TRANSACTION);
}

/* What this node had committed when this thread's last statement began; 0: unknown. */
static thread_local int64_t stored_at_begin;

void ls_row_keys_begin_statement(struct ls_provider *p)
{
    stored_at_begin = ls_monitor_position(&p->apply_order);
}

/* Without patches the first key can come after a row is removed. */
static void note_stored(struct ls_provider *p, struct ls_trx *trx)
{
    if (trx->stored_seqno == 0 && trx->rows.table_count == 0) { /* it has removed nothing yet */
        const int64_t now = ls_monitor_position(&p->apply_order);

        trx->stored_seqno = stored_at_begin > 0 && stored_at_begin < now ? stored_at_begin : now;
    }
}

/* Before a statement that updates or deletes, the server passes the names of the table's children.
 * It may find no row to cascade to here, and one when it is replayed. */
static void note_table(struct ls_provider *p, struct ls_trx *trx,
                       const struct ls_piece parts[PARTS], enum ls_key_type type)
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    note_stored(p, trx);
    const bool is_read = ls_table_traits_get_index(parts[SCHEMA], parts[TABLE], 0, &traits, &shape);
    if (type >= LS_KEY_UPDATE) {
        ls_converted_writes_note(trx, parts, traits.is_converted);
    }
    if (!is_read) {
        return;
    }
    if (is_versioned_by_time(&traits)) {
        note_cascade_time(trx);
    }
    ls_row_settings_note(trx, &traits); /* a bulk insert passes no other key */
}

static void note_write(struct ls_trx *trx, const struct ls_table_traits *traits)
{
    ls_trx_rows_add_table(&trx->rows, traits->name);
    trx->rows.has_hashed |= ls_table_has(traits, LS_TRAIT_HASH_KEY);
    if (is_versioned_by_time(traits)) {
        note_cascade_time(trx);
    }
}

/* The key of a current version has its row_end. An older server also gives it the newer one, so
 * that writes to that row conflict across an upgrade. */
static enum ls_rc add_in_both_series(struct ls_ws_builder *b, const struct ls_row_key *key)
{
    const struct ls_piece row = key->parts[ROW];
    const size_t at = ls_version_end_find(row, LS_ENDS_IN_2038);
    struct ls_row_key newer = *key;
    uint8_t bytes[LS_ROW_KEY_MAX];

    LS_TRY(ls_row_key_add(b, key));
    if (at == row.len || row.len > sizeof(bytes)) {
        return LS_OK;
    }
    newer.parts[ROW].data = memcpy(bytes, row.data, row.len);
    bytes[at] = LS_ENDS_IN_2106;
    return ls_row_key_add(b, &newer);
}

static enum ls_rc add_row(struct ls_provider *p, struct ls_trx *trx, struct ls_row_key *key,
                          bool *is_refused)
{
    const uint8_t index_number = *(const uint8_t *)key->parts[ROW].data;
    struct ls_table_traits traits;

    if (!ls_table_traits_get_index(key->parts[SCHEMA], key->parts[TABLE], index_number, &traits,
                                   &key->shape)) {
        log_unread(p, key->parts);
        ls_converted_writes_note(trx, key->parts, false);
        return ls_row_key_exclude_table(trx->builder, key);
    }
    if (key->type >= LS_KEY_UPDATE) {
        if (ls_table_has(&traits, LS_TRAIT_BY_TRANSACTION) && refuses_unlogged()) {
            *is_refused = true;
            return LS_OK;
        }
        if (!ls_trx_rows_have_table(&trx->rows, traits.name)) {
            trx->may_repeat_ids |= ls_generated_ids_may_repeat(key->parts);
            ls_converted_writes_note(trx, key->parts, traits.is_converted);
        }
        ls_unshared_note_write(p, trx, &traits);
        note_write(trx, &traits);
        ls_row_settings_note(trx, &traits);
    } else if (ls_row_key_is_secondary_reference(key, &traits)) {
        trx->rows.has_secondary_reference = true;
        traits.links = ls_foreign_keys_of_latched(traits.name);
    }
    if (!ls_row_key_names_row(key, &traits)) {
        return ls_row_key_add_table(trx->builder, key);
    }
    return is_versioned_by_time(&traits) ? add_in_both_series(trx->builder, key)
                                         : ls_row_key_add(trx->builder, key);
}

enum ls_rc ls_row_keys_add(struct ls_provider *p, struct ls_trx *trx, const wsrep_key_t *key,
                           enum ls_key_type type, bool *is_refused)
{
    const size_t count = ls_server_has_tables() ? key->key_parts_num : 0;
    struct ls_row_key row = {.type = type};

    /* Without the server's counter of queries, a transaction's first key stands for its begin. It
     * would else count as older than every fill (certification/order/fills.h). */
    if (count > 0 && ls_victim_next_transaction_id() == UINT64_MAX) {
        note_stored(p, trx);
    }
    for (size_t i = 0; i < count && i < PARTS; i++) {
        row.parts[i] = (struct ls_piece){key->key_parts[i].ptr, key->key_parts[i].len};
    }
    if (count >= ROW && type >= LS_KEY_UPDATE && refuses_statistics(row.parts)) {
        *is_refused = true;
        return LS_OK;
    }
    if (count == PARTS && row.parts[ROW].len > 0 &&
        !ls_generated_ids_note_key(row.parts, &trx->id_tables)) {
        return add_row(p, trx, &row, is_refused);
    }
    if (count == ROW) {
        note_table(p, trx, row.parts, type);
    }
    return ls_submit_add_keys(trx->builder, key, 1, type);
}

/* The numbers of the table's first `most` indexes USING HASH; returns how many there are. */
static size_t find_hashed(const struct ls_piece table[2], uint8_t *numbers, size_t most)
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;
    size_t count = 0;

    for (uint8_t i = 0;
         i < LS_INDEXES_MAX && count < most &&
         ls_table_traits_get_index(table[SCHEMA], table[TABLE], i, &traits, &shape) &&
         ls_table_has(&traits, LS_TRAIT_HASH_KEY) && !shape.absent;
         i++) {
        if (shape.hashed) {
            numbers[count++] = i;
        }
    }
    return count;
}

static size_t count_hashed(void *ctx, const struct ls_piece table[2])
{
    uint8_t numbers[LS_INDEXES_MAX];

    return find_hashed(table, numbers, LS_INDEXES_MAX);
}

/* The key begins with its index's number, like the server's. */
static void add_hash(void *trx, const struct ls_piece table[2], size_t key, const uint8_t *hash)
{
    uint8_t numbers[LS_INDEXES_MAX], row[1 + LS_ROW_HASH_SIZE];
    struct ls_piece parts[PARTS] = {table[SCHEMA], table[TABLE], {row, sizeof(row)}};

    if (find_hashed(table, numbers, key + 1) > key) {
        row[0] = numbers[key];
        memcpy(row + 1, hash, LS_ROW_HASH_SIZE);
        ls_trx_add_key(trx, parts, PARTS, LS_KEY_EXCLUSIVE, table);
    }
}

void ls_row_keys_add_hashes(struct ls_trx *trx)
{
    if (trx->rows.has_hashed) {
        ls_row_hashes_each(ls_ws_ordered_data(trx->builder),
                           &(struct ls_row_hash_visitor){count_hashed, add_hash, trx});
    }
}
