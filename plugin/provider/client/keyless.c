/* Takes a fragment's tables from its session's metadata locks, and its scans from its events. */
#include "plugin/provider/client/keyless.h"

#include "plugin/provider/client/writes.h"
#include "plugin/provider/mariadb/server/locks/lock_holders.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct table {
    char db[LS_IDENTIFIER_SIZE], name[LS_IDENTIFIER_SIZE];
    bool is_remote; /* the lock is of another node's stream, and not of this session */
    bool may_write;
};

struct tables {
    const void *session;
    struct table *at;
    size_t count;
};

static void collect(void *arg, const struct ls_table_lock *lock)
{
    struct tables *all = arg;
    struct table t = {.is_remote = lock->connection != all->session,
                      .may_write = lock->type == LS_TABLE_LOCK_WRITE};

    if (!lock->granted || lock->db == NULL ||
        (t.is_remote && !(t.may_write && ls_lock_holder_is_remote_stream(lock->connection)))) {
        return;
    }
    snprintf(t.db, sizeof(t.db), "%s", lock->db);
    snprintf(t.name, sizeof(t.name), "%s", lock->table);
    all->at = ls_resize(all->at, (all->count + 1) * sizeof(t));
    all->at[all->count++] = t;
}

static bool has_remote_stream(const struct tables *all, const struct table *t)
{
    for (size_t i = 0; i < all->count; i++) {
        const struct table *other = &all->at[i];
        if (other->is_remote && strcmp(other->db, t->db) == 0 &&
            strcmp(other->name, t->name) == 0) {
            return true;
        }
    }
    return false;
}

/* The lock counts too, because the rows that a foreign key changes have no events. */
static enum ls_table_use use_of(const struct ls_named_table *named, const struct table *t)
{
    const enum ls_table_use use = named != NULL ? named->use : LS_USE_READS;

    return use == LS_USE_READS && t->may_write ? LS_USE_WRITES : use;
}

/* A table whose definition cannot be read may have no key. */
static bool has_primary_key(const struct ls_piece names[2])
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    return ls_table_traits_get_index(names[0], names[1], 0, &traits, &shape) &&
           ls_table_has(&traits, LS_TRAIT_PRIMARY_KEY);
}

static void log_conflict(const struct table *t)
{
    ls_info("A streamed transaction is rolled back with error 1213: another open stream writes "
            "table %s.%s, which has no primary key, and one of the two updates or deletes rows. "
            "Repeat it after that stream, or give the table a primary key",
            t->db, t->name);
}

bool ls_keyless_may_send(struct ls_provider *p, struct ls_trx *trx, const struct ls_writes *w,
                         bool commits)
{
    const int64_t applied = ls_monitor_position(&p->apply_order); /* before the locks are read */
    struct tables all = {.session = trx->session};
    bool may_send = true;

    trx->scan_seen = INT64_MAX;
    if (ls_lock_holders_known()) {
        ls_table_locks_each_as_client(collect, &all);
    }
    for (size_t i = 0; i < all.count && may_send && trx->append_rc == LS_OK; i++) {
        const struct table *t = &all.at[i];
        const struct ls_piece parts[LS_STREAM_KEY_DEPTH] = {
            {t->db, strlen(t->db)}, {t->name, strlen(t->name)}, {"", 0}, {"", 0}};
        enum ls_table_use use = t->is_remote || has_primary_key(parts)
                                    ? LS_USE_READS
                                    : use_of(ls_writes_find(w, parts), t);

        if (use == LS_USE_READS || (use == LS_USE_WRITES && commits)) {
            continue;
        }
        may_send =
            (use != LS_USE_SCANS || !has_remote_stream(&all, t)) &&
            ls_stream_tables_acquire(&p->streams.tables, trx->id, parts, use == LS_USE_SCANS);
        if (may_send) {
            ls_trx_add_key(trx, parts, LS_STREAM_KEY_DEPTH,
                           use == LS_USE_SCANS ? LS_KEY_EXCLUSIVE : LS_KEY_REFERENCE, parts);
            trx->scan_seen = use == LS_USE_SCANS ? applied : trx->scan_seen;
        } else {
            log_conflict(t);
        }
    }
    free(all.at);
    return may_send;
}
