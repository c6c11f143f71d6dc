/* The server's waiters read the count every 10 ms, so they need no signal. */
#include "plugin/provider/mariadb/server/locks/replayers.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "wsrep/os/thread.h"

/* The server's mutex is a plain one, followed by a pointer for performance_schema. */
bool ls_replayers_are_known(void)
{
    return ls_symbols.replayers != NULL && ls_symbols.replayers_lock != NULL &&
           ls_symbols.replayers_lock_size == sizeof(ls_mutex) + sizeof(void *);
}

static void add(int count)
{
    if (ls_replayers_are_known()) {
        ls_mutex_lock(ls_symbols.replayers_lock);
        *ls_symbols.replayers += count;
        ls_mutex_unlock(ls_symbols.replayers_lock);
    }
}

void ls_replayers_hide(void)
{
    add(-1);
}

void ls_replayers_show(void)
{
    add(1);
}
