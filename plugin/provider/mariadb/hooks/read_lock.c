/* Wraps the deleting destructor of MDL_ticket. Both statements get their lock by an upgrade, which
 * ends by deleting a second ticket. The server calls nothing else that can be replaced. */
#include "plugin/provider/mariadb/hooks/read_lock.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/backup_lock.h"
#include "plugin/provider/mariadb/server/session.h"
#include "plugin/provider/mariadb/server/symbols.h"

#include "wsrep/os/thread.h"

#define DELETING_DESTRUCTOR "_ZN10MDL_ticketD0Ev"

static void (*usual)(void *ticket);

static ls_mutex lock = LS_MUTEX_STATIC;
static void (*watcher)(void *ctx);
static void *watcher_ctx;

static void delete_ticket(void *ticket)
{
    usual(ticket);
    if (ls_session_may_block_commits() && ls_backup_lock_blocks_commits()) {
        ls_mutex_lock(&lock);
        if (watcher != NULL) {
            watcher(watcher_ctx);
        }
        ls_mutex_unlock(&lock);
    }
}

bool ls_hook_read_lock(void)
{
    void **table = (void **)ls_symbols.ticket_table;

    for (size_t i = 0; table != NULL && i < ls_symbols.ticket_table_size / sizeof(*table); i++) {
        if (ls_symbols_is_named(table[i], DELETING_DESTRUCTOR)) {
            usual = (void (*)(void *))table[i];
            return ls_slot_replace((void *)&table[i], (ls_slot_function *)delete_ticket);
        }
    }
    return false;
}

void ls_read_lock_watch(void (*fn)(void *ctx), void *ctx)
{
    ls_mutex_lock(&lock);
    watcher = fn;
    watcher_ctx = ctx;
    ls_mutex_unlock(&lock);
}
