/* See transparent.h. */
#include "plugin/provider/mariadb/server/transparent.h"

#include <stdatomic.h>

static _Atomic int64_t on_since;

int64_t ls_transparent_since(void)
{
    return atomic_load(&on_since);
}

int64_t ls_transparent_set(int64_t since)
{
    return atomic_exchange(&on_since, since);
}
