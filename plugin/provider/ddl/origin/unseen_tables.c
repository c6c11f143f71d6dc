/* See unseen_tables.h. A connection's id is never used again, so no entry needs to be removed. */
#include "plugin/provider/ddl/origin/unseen_tables.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/sql/statement.h"

#include "wsrep/base/hash.h"
#include "wsrep/os/thread.h"

#include <limits.h>
#include <string.h>

constexpr size_t TABLES_KEPT = 1024;

/* A ring. Each entry is a hash of the table, the connection and its number of reads. */
static uint64_t tables[TABLES_KEPT];
static size_t count;
static ls_mutex lock = LS_MUTEX_STATIC;

static uint64_t entry_of(const struct ls_table_name *t)
{
    const uint64_t session[] = {ls_server_connection_id(), ls_session_count(LS_COUNTED_SELECT),
                                ls_session_count(LS_COUNTED_SHOW_DEFINITION),
                                ls_session_count(LS_COUNTED_SHOW_TABLE_STATUS)};
    const uint64_t of_session = ls_hash64_seeded(session, sizeof(session), 0);

    return ls_hash64_seeded(t->table, strlen(t->table),
                            ls_hash64_seeded(t->db, strlen(t->db), of_session));
}

void ls_unseen_tables_add(const struct ls_table_name *t)
{
    const uint64_t entry = entry_of(t);

    ls_mutex_lock(&lock);
    tables[count++ % TABLES_KEPT] = entry;
    ls_mutex_unlock(&lock);
}

bool ls_unseen_tables_have(const struct ls_table_name *t)
{
    const uint64_t entry = entry_of(t);
    bool has = false;

    ls_mutex_lock(&lock);
    for (size_t i = 0; i < count && i < TABLES_KEPT && !has; i++) {
        has = tables[i] == entry;
    }
    ls_mutex_unlock(&lock);
    return has && ls_session_count(LS_COUNTED_SELECT) != ULONG_MAX;
}
