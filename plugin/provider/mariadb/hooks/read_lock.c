/* Wraps the deleting destructor of MDL_ticket. Both statements get their lock by an upgrade, which
 * ends by deleting a second ticket. The server calls nothing else that can be replaced. */
#include "plugin/provider/mariadb/hooks/read_lock.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/checks/unreplicated.h"
#include "plugin/provider/mariadb/server/locks/backup_lock.h"
#include "plugin/provider/mariadb/server/session/session.h"

#include "wsrep/base/assert.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>

#define WATCHERS 2

static void (*usual)(void *ticket);
static bool is_installed;
static void (*_Atomic ticket_watcher)(const void *ticket);

static ls_mutex lock = LS_MUTEX_STATIC;
static struct watcher {
    void (*fn)(void *ctx);
    void *ctx;
} watchers[WATCHERS];
static size_t watcher_count;

static void delete_ticket(void *ticket)
{
    ls_slot_note(LS_SLOT_LOCK_END);
    void (*ends)(const void *) = atomic_load(&ticket_watcher);

    if (ends != NULL) {
        ends(ticket);
    }
    usual(ticket);
    ls_unreplicated_note_release();
    if (ls_session_may_block_commits() && ls_backup_lock_blocks_commits()) {
        ls_mutex_lock(&lock);
        for (size_t i = 0; i < watcher_count; i++) {
            watchers[i].fn(watchers[i].ctx);
        }
        ls_mutex_unlock(&lock);
    }
}

bool ls_hook_read_lock(void)
{
    void **slot =
        ls_slot_find_exported((const void *)ls_symbols.ticket_table, ls_symbols.delete_ticket);

    if (slot != NULL) {
        usual = (void (*)(void *))*slot;
        is_installed = ls_slot_replace((void *)slot, (ls_slot_function *)delete_ticket);
    }
    return is_installed;
}

bool ls_read_lock_watch_tickets(void (*fn)(const void *ticket))
{
    atomic_store(&ticket_watcher, fn);
    return is_installed;
}

void ls_read_lock_watch(void (*fn)(void *ctx), void *ctx)
{
    size_t i = 0;

    ls_mutex_lock(&lock);
    while (i < watcher_count && watchers[i].fn != fn) {
        i++;
    }
    if (fn == NULL) {
        watcher_count = 0;
    } else {
        LS_ASSERT(i < WATCHERS);
        watchers[i] = (struct watcher){fn, ctx};
        watcher_count += i == watcher_count;
    }
    ls_mutex_unlock(&lock);
}
