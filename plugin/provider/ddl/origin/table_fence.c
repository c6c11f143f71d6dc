/* Checks write-sets and TOI statements against the open schema change; see table_fence.h. */
#include "plugin/provider/ddl/origin/table_fence.h"

#include "plugin/provider/ddl/build/guard.h"
#include "plugin/provider/ddl/change.h"
#include "plugin/provider/ddl/sorted.h"
#include "plugin/provider/ddl/surveys.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"
#include "plugin/sql/statement.h"

#include "wsrep/writeset/keyset.h"

#include <stdio.h>
#include <string.h>

#define RETRY_PAUSE_US 100000
#define REASON_SIZE 512

/* The last fragment of a streaming transaction may have only keys. */
static bool has_named_key(struct ls_open_change *c, const struct ls_ws_builder *b)
{
    const char *db, *table;
    struct ls_ws_key key;
    bool found = false;

    ls_mutex_lock(&c->lock);
    for (size_t at = 0; !found && ls_change_next_table(&c->begin, &at, &db, &table);) {
        struct ls_hash128 hash = ls_key_hash_next(ls_key_hash_root(), db, strlen(db));
        hash = ls_key_hash_next(hash, table, strlen(table));
        found = ls_ws_find_key(b, &hash, &key) >= 0;
    }
    ls_mutex_unlock(&c->lock);
    return found;
}

/* CREATE TABLE ... SELECT is DDL in a write-set, whose keys do not name the new table's parents. */
static bool defines_table(struct ls_open_change *c, const struct ls_table_name *replaced)
{
    const char *db, *table;
    size_t first = 0;

    ls_mutex_lock(&c->lock);
    bool replaces = replaced != NULL && ls_change_next_table(&c->begin, &first, &db, &table) &&
                    (replaced->table[0] == '\0' ||
                     (strcmp(replaced->db, db) == 0 && strcmp(replaced->table, table) == 0));
    ls_mutex_unlock(&c->lock);
    return replaces || ls_refuse_creates_child();
}

/* The events name more tables than the keys: appliers open every table that the statement had
 * locked, also one in which it changed no row.
 *
 * Fragments are refused in an online change too. A stream keeps its locks on every node and asks
 * for more, and the server ends its deadlock with the change's statement by failing the applier. */
bool ls_table_fence_refuses_commit(struct ls_provider *p, struct ls_trx *trx, bool fragment,
                                   const struct ls_table_name *replaced)
{
    struct ls_open_change *c = &p->change;

    trx->fenced = ls_build_guard_refuses_commit(p, trx) || ls_surveys_refuse_commit(p, trx) ||
                  ls_sorted_refuses_commit(trx->builder);
    trx->fence_seen = atomic_load(&c->begun_at);
    if (trx->fenced || !atomic_load(&c->open)) {
        return trx->fenced;
    }
    struct ls_piece data = ls_ws_ordered_data(trx->builder);
    ls_mutex_lock(&c->lock);
    bool applies = c->begin.fenced || fragment;
    ls_mutex_unlock(&c->lock);
    trx->fenced =
        defines_table(c, replaced) || (applies && (has_named_key(c, trx->builder) ||
                                                   ls_change_names_events(p, data.data, data.len)));
    return trx->fenced;
}

bool ls_table_fence_holds(struct ls_provider *p, const char *db, const char *table)
{
    struct ls_open_change *c = &p->change;
    const char *its_db, *its_table;
    size_t first = 0;

    if (!atomic_load(&c->open)) {
        return false;
    }
    ls_mutex_lock(&c->lock);
    const bool holds = c->begin.fenced &&
                       ls_change_next_table(&c->begin, &first, &its_db, &its_table) &&
                       strcmp(its_db, db) == 0 && strcmp(its_table, table) == 0;
    ls_mutex_unlock(&c->lock);
    return holds;
}

static bool is_part(const wsrep_key_t *key, size_t i, const char *name)
{
    return strnlen(key->key_parts[i].ptr, key->key_parts[i].len) == strlen(name) &&
           memcmp(key->key_parts[i].ptr, name, strlen(name)) == 0;
}

/* A key without a table stands for its whole database. */
static bool covers(const wsrep_key_t *key, const char *db, const char *table)
{
    return key->key_parts_num > 0 && key->key_parts[0].len > 0 && is_part(key, 0, db) &&
           (key->key_parts_num == 1 || key->key_parts[1].len == 0 || is_part(key, 1, table));
}

/* of_client: it is this session's statement, which may use tables that its keys do not name. */
static bool uses_open_table(struct ls_open_change *c, struct ls_trx *toi, const wsrep_key_t *keys,
                            size_t count, bool of_client, char reason[REASON_SIZE])
{
    const char *db, *table;
    bool uses = false;

    toi->fence_seen = atomic_load(&c->begun_at);
    ls_mutex_lock(&c->lock);
    for (size_t at = 0; !uses && ls_change_next_table(&c->begin, &at, &db, &table);) {
        uses = of_client && ls_refuse_reads_definitions();
        for (size_t i = 0; !uses && i < count; i++) {
            uses = covers(&keys[i], db, table);
        }
        if (uses) {
            snprintf(reason, REASON_SIZE,
                     "lockstepctl alter is using the table '%.192s.%.192s'. Try again when it has "
                     "ended; see lockstepctl status",
                     db, table);
        }
    }
    ls_mutex_unlock(&c->lock);
    return uses;
}

bool ls_table_fence_refuses_statement(struct ls_provider *p, struct ls_trx *toi,
                                      const wsrep_key_t *keys, size_t count)
{
    char reason[REASON_SIZE];
    bool uses = uses_open_table(&p->change, toi, keys, count, true, reason);

    if (uses) {
        (void)ls_server_fail_statement(reason);
    }
    return uses;
}

bool ls_table_fence_refuses_own_statement(struct ls_provider *p, struct ls_trx *toi,
                                          const wsrep_key_t *key)
{
    char reason[REASON_SIZE];

    return uses_open_table(&p->change, toi, key, 1, false, reason);
}

int64_t ls_table_fence_limit_seen(struct ls_provider *p, const struct ls_trx *trx, int64_t seen)
{
    int64_t begun_at = atomic_load(&p->change.begun_at);

    return begun_at != trx->fence_seen && seen >= begun_at ? begun_at - 1 : seen;
}

int64_t ls_table_fence_pause_us(const struct ls_trx *trx)
{
    return trx->fenced ? RETRY_PAUSE_US : 0;
}
