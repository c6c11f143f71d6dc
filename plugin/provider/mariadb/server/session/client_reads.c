/* Takes a statement's tables from its metadata locks. That walks all locks of the server, so it
 * rests after each read that it has found. */
#include "plugin/provider/mariadb/server/session/client_reads.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/session/session.h"

#include "wsrep/os/clock.h"

#include <stdatomic.h>
#include <string.h>

constexpr int64_t REST_US = 1'000'000;

static const struct ls_read_watcher *_Atomic on_read;
static void *on_read_ctx;
static _Atomic int64_t rests_until_us;

struct tables {
    bool any, of_user;
};

static void note_table(void *ctx, const char *db, const char *table)
{
    static const char *const own[] = {"mysql", "sys", "information_schema", "performance_schema"};
    struct tables *t = ctx;
    bool is_own = false;

    for (size_t i = 0; i < sizeof(own) / sizeof(own[0]); i++) {
        is_own |= strcmp(db, own[i]) == 0;
    }
    t->any = true;
    t->of_user |= !is_own;
}

void ls_client_reads_watch(const struct ls_read_watcher *watcher, void *ctx)
{
    if (watcher != NULL) {
        on_read_ctx = ctx;
    }
    atomic_store(&on_read, watcher);
}

void ls_client_reads_note(void)
{
    const struct ls_read_watcher *watcher = atomic_load(&on_read);
    struct tables t = {};

    if (watcher == NULL || !ls_session_reads_rows() || !ls_server_can_withhold_answer()) {
        return;
    }
    const int64_t now_us = ls_clock_us();
    if (now_us < atomic_load(&rests_until_us) || watcher->is_current()) {
        return;
    }
    ls_table_locks_each_of(ls_server_connection(), note_table, &t);
    if (t.of_user || !t.any) { /* InnoDB has had a table, so the locks cannot be read */
        atomic_store(&rests_until_us, now_us + REST_US);
        watcher->seen(on_read_ctx);
    }
}
