/* Takes a statement's tables from its metadata locks. That walks all locks of the server, so it
 * rests after each read that it has found. */
#include "plugin/provider/mariadb/server/session/client_reads.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/session/session.h"

#include "wsrep/os/clock.h"

#include <stdatomic.h>
#include <string.h>

#define REST_US 1000000

typedef void watcher(void *ctx);

static watcher *_Atomic on_read;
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

void ls_client_reads_watch(void (*seen)(void *ctx), void *ctx)
{
    if (seen != NULL) {
        on_read_ctx = ctx;
    }
    atomic_store(&on_read, seen);
}

void ls_client_reads_note(void)
{
    watcher *seen = atomic_load(&on_read);
    struct tables t = {0};

    if (seen == NULL || !ls_session_reads_rows() || !ls_server_can_withhold_answer()) {
        return;
    }
    const int64_t now_us = ls_clock_us();
    if (now_us < atomic_load(&rests_until_us)) {
        return;
    }
    ls_table_locks_each_of(ls_server_connection(), note_table, &t);
    if (t.of_user || !t.any) { /* InnoDB has had a table, so the locks cannot be read */
        atomic_store(&rests_until_us, now_us + REST_US);
        seen(on_read_ctx);
    }
}
