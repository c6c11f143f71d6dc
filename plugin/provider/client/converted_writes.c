/* See converted_writes.h. */
#include "plugin/provider/client/converted_writes.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/order/trx.h"
#include "plugin/sql/engines.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdatomic.h>

constexpr int64_t LOG_EVERY_US = 10'000'000;

static _Atomic uint64_t rollbacks;
static _Atomic int64_t next_log_us;

/* A table that a foreign key has only read has keys too. */
static bool has_written_converted(const struct ls_trx *trx, const struct ls_key_name *name)
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;
    struct ls_frm frm;

    return ls_table_traits_get_index(name->schema, name->table, 0, &traits, &shape) &&
           ls_trx_rows_have_table(&trx->rows, traits.name) &&
           ls_frm_read_named(name->schema, name->table, 0, &frm) &&
           frm.average_row_length == LS_ENGINES_LABEL_NUMBER;
}

static void report(const struct ls_key_name *name)
{
    const uint64_t count = atomic_fetch_add(&rollbacks, 1) + 1;
    const int64_t now_us = ls_clock_us();
    int64_t due_us = atomic_load(&next_log_us);

    if (now_us >= due_us &&
        atomic_compare_exchange_strong(&next_log_us, &due_us, now_us + LOG_EVERY_US)) {
        ls_warn("Connection %lu has ended without a commit, so its changes of %.*s.%.*s are lost "
                "(%llu such transactions so far). That table was converted to InnoDB; the storage "
                "engine that its definition asked for would have kept them. Make the application "
                "commit, or turn its autocommit on",
                ls_server_connection_id(), (int)name->schema.len, (const char *)name->schema.data,
                (int)name->table.len, (const char *)name->table.data, (unsigned long long)count);
    }
}

void ls_converted_writes_note_rollback(const struct ls_trx *trx)
{
    struct ls_key_name name;

    if (!ls_server_ends_session()) {
        return;
    }
    for (size_t at = 0; ls_key_names_next_table(&trx->key_names, &at, &name);) {
        if (has_written_converted(trx, &name)) {
            report(&name);
            return;
        }
    }
}

uint64_t ls_converted_writes_rollbacks(void)
{
    return atomic_load(&rollbacks);
}
