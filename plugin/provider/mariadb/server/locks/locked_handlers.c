/* Each handler has one place in a table, and is not counted if another one is there. */
#include "plugin/provider/mariadb/server/locks/locked_handlers.h"

#include "plugin/provider/mariadb/server/abi/server.h"

#include <stdatomic.h>

#define HANDLERS_MAX 1021 /* a prime, because handlers are aligned */

static const void *_Atomic handlers[HANDLERS_MAX];
static atomic_int count;

static bool replace(const void *handler, const void *old, const void *new)
{
    const void *_Atomic *place = &handlers[(uintptr_t)handler % HANDLERS_MAX];

    return atomic_load(place) == old && atomic_compare_exchange_strong(place, &old, new);
}

void ls_locked_handlers_add(const void *handler)
{
    if (ls_server_holds_table_locks() && replace(handler, NULL, handler)) {
        atomic_fetch_add(&count, 1);
    }
}

void ls_locked_handlers_remove(const void *handler)
{
    if (replace(handler, handler, NULL)) {
        atomic_fetch_sub(&count, 1);
    }
}

bool ls_locked_handlers_exist(void)
{
    return atomic_load(&count) > 0;
}
