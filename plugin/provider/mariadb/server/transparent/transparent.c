/* See transparent.h. */
#include "plugin/provider/mariadb/server/transparent/transparent.h"

#include <stdatomic.h>

static _Atomic int64_t on_since;
static atomic_bool has_been_on;

int64_t ls_transparent_since(void)
{
    return atomic_load(&on_since);
}

bool ls_transparent_has_been_on(void)
{
    return atomic_load(&has_been_on);
}

int64_t ls_transparent_set(int64_t since)
{
    if (since != 0) {
        atomic_store(&has_been_on, true);
    }
    return atomic_exchange(&on_since, since);
}
