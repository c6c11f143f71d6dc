/* See converted_writes.h. */
#include "plugin/provider/client/converted_writes.h"

#include "plugin/provider/client/context.h"
#include "plugin/provider/mariadb/hooks/session_end.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/habits.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

constexpr size_t NAME_SIZE = 200;
constexpr int64_t LOG_EVERY_US = 10'000'000;
constexpr int64_t LONG_OPEN_US = 10'000'000; /* most programs that commit have done so by then */
constexpr int64_t LOST_SHOWN_US = 3'600'000'000;
constexpr int64_t UNDONE_SHOWN_US = 24 * LOST_SHOWN_US;

/* The first write to a converted table in a transaction that no BEGIN has begun. */
struct ls_converted_write {
    char db[NAME_SIZE], table[NAME_SIZE];
    unsigned long connection_id;
    int64_t at_us;
    enum ls_habit habit; /* of its session at that time */
};

/* The latest rollback of one kind. */
struct report {
    struct ls_converted_write write; /* with the time of the rollback */
    int64_t next_log_us;
};

static struct ls_provider *_Atomic served;
static _Atomic uint64_t commits, rollbacks;
static ls_mutex lock = LS_MUTEX_STATIC;
static struct report lost, undone;

void ls_converted_writes_serve(struct ls_provider *p)
{
    static const struct ls_session_end_watcher watcher = {ls_converted_writes_end_session,
                                                          ls_converted_writes_note_unchecked};

    atomic_store(&served, p);
    ls_session_end_watch(p != NULL ? &watcher : NULL);
}

void ls_converted_writes_note(struct ls_trx *trx, const struct ls_piece name[2], bool is_converted)
{
    if (!is_converted) {
        trx->has_unconverted_rows = true;
    } else if (trx->converted == NULL && ls_server_autocommit_is_off() && !ls_server_has_begun()) {
        struct ls_converted_write *w = ls_alloc(sizeof(*w));

        snprintf(w->db, sizeof(w->db), "%.*s", (int)name[0].len, (const char *)name[0].data);
        snprintf(w->table, sizeof(w->table), "%.*s", (int)name[1].len, (const char *)name[1].data);
        w->connection_id = ls_server_connection_id();
        w->at_us = ls_clock_us();
        w->habit = ls_habit_of_session();
        trx->converted = w;
    }
}

/* Returns NULL unless this thread's client has a transaction with keys, and autocommit off. */
static struct ls_trx *own_transaction(void)
{
    struct ls_provider *p = atomic_load(&served);
    uint64_t id = 0;

    return p != NULL && ls_server_autocommit_is_off() && ls_guarded_session_is_client("") &&
                   ls_guarded_session_transaction(&id)
               ? ls_trx_find(&p->client->trxs, id)
               : NULL;
}

void ls_converted_writes_note_unchecked(const struct ls_piece name[2])
{
    struct ls_trx *trx = own_transaction();
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    if (trx != NULL) {
        (void)ls_table_traits_get_index(name[0], name[1], 0, &traits, &shape);
        ls_converted_writes_note(trx, name, traits.is_converted);
    }
}

static bool is_aborted(struct ls_trx *trx)
{
    ls_mutex_lock(&trx->lock);
    const bool is = trx->aborted;
    ls_mutex_unlock(&trx->lock);
    return is;
}

/* A session that was killed is rolled back, as its killer expects. */
void ls_converted_writes_end_session(void)
{
    struct ls_trx *trx = own_transaction();

    if (trx != NULL && trx->converted != NULL && !trx->has_unconverted_rows &&
        !trx->ends_its_session && !ls_server_is_killed() && !is_aborted(trx) &&
        ls_habit_of_session() == LS_HABIT_NONE) {
        trx->ends_its_session = true;
        ls_habit_commit_for_session();
    }
}

static void report(struct report *r, const struct ls_converted_write *w, const char *cause)
{
    const uint64_t count = atomic_fetch_add(&rollbacks, 1) + 1;
    const int64_t now_us = ls_clock_us();

    ls_mutex_lock(&lock);
    const bool is_due = now_us >= r->next_log_us;
    *r = (struct report){*w, is_due ? now_us + LOG_EVERY_US : r->next_log_us};
    r->write.at_us = now_us;
    ls_mutex_unlock(&lock);
    if (is_due) {
        ls_warn("Connection %lu %s, so its changes of %s.%s are lost (%llu such transactions so "
                "far). That table was converted to InnoDB; the storage engine that its definition "
                "asked for would have kept them. If the application relies on that, make it "
                "commit, or turn its autocommit on",
                w->connection_id, cause, w->db, w->table, (unsigned long long)count);
    }
}

/* A session without a habit may also be in its first transaction, which it repeats after an error.
 */
void ls_converted_writes_release(const struct ls_trx *trx, bool committed)
{
    const struct ls_converted_write *w = trx->converted;

    if (w == NULL) {
        return;
    }
    if (committed) {
        atomic_fetch_add(&commits, trx->ends_its_session);
        return;
    }
    const enum ls_habit habit = trx->ends_its_session ? LS_HABIT_NONE : ls_habit_of_session();

    if (trx->ends_its_session || ls_server_closes_session()) {
        report(habit == LS_HABIT_NONE ? &lost : &undone, w,
               trx->ends_its_session       ? "has ended, and the commit of its rows has failed"
               : trx->aborted              ? "has ended after a conflict, and without a commit"
               : trx->has_unconverted_rows ? "has ended without a commit, and has also written a "
                                             "table that is not converted"
                                           : "has ended without a commit");
    } else if (habit == LS_HABIT_NONE) {
        report(ls_clock_us() - w->at_us >= LONG_OPEN_US ? &lost : &undone, w,
               "has never committed, and a conflict or an error has rolled it back");
    } else if (habit == LS_HABIT_ROLLS_BACK) {
        report(&undone, w, "has never committed, and has sent ROLLBACK, as a pool does");
    }
}

uint64_t ls_converted_writes_commits(void)
{
    return atomic_load(&commits);
}

uint64_t ls_converted_writes_rollbacks(void)
{
    return atomic_load(&rollbacks);
}

static void find_oldest(struct ls_trx *trx, void *arg)
{
    const struct ls_converted_write *w = trx->converted;
    struct ls_converted_write *oldest = arg;

    if (w != NULL && w->habit != LS_HABIT_COMMITS && w->at_us <= oldest->at_us) {
        *oldest = *w;
    }
}

void ls_converted_writes_open(char out[LS_CONVERTED_TEXT_SIZE])
{
    struct ls_provider *p = atomic_load(&served);
    struct ls_converted_write oldest = {.at_us = ls_clock_us() - LONG_OPEN_US};

    if (p != NULL && ls_trx_count(&p->client->trxs) > 0) {
        ls_trx_each(&p->client->trxs, find_oldest, &oldest);
    }
    if (oldest.table[0] != '\0') {
        snprintf(out, LS_CONVERTED_TEXT_SIZE, "%s.%s, by connection %lu", oldest.db, oldest.table,
                 oldest.connection_id);
    }
}

static void show(const struct report *r, int64_t shown_us, char out[LS_CONVERTED_TEXT_SIZE])
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    ls_mutex_lock(&lock);
    const struct ls_converted_write w = r->write;
    ls_mutex_unlock(&lock);
    if (w.table[0] != '\0' && ls_clock_us() - w.at_us < shown_us &&
        ls_table_traits_get_index((struct ls_piece){w.db, strlen(w.db)},
                                  (struct ls_piece){w.table, strlen(w.table)}, 0, &traits,
                                  &shape) &&
        traits.is_converted) {
        snprintf(out, LS_CONVERTED_TEXT_SIZE, "%s.%s", w.db, w.table);
    }
}

void ls_converted_writes_lost(char out[LS_CONVERTED_TEXT_SIZE])
{
    show(&lost, LOST_SHOWN_US, out);
}

void ls_converted_writes_undone(char out[LS_CONVERTED_TEXT_SIZE])
{
    show(&undone, UNDONE_SHOWN_US, out);
}
