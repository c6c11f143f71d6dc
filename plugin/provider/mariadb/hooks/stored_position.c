/* Wraps set_checkpoint of InnoDB's handlerton. */
#include "plugin/provider/mariadb/hooks/stored_position.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include <stdatomic.h>
#include <string.h>

#define PREFIX "WSREPXi"

typedef int store_call(void *engine, const struct ls_server_xid *xid);

static store_call *usual;
static atomic_bool hooked, proven;
static thread_local bool discards;
static thread_local bool (*decides)(void);

static int store(void *engine, const struct ls_server_xid *xid)
{
    ls_slot_note(LS_SLOT_STORE_POSITION);
    if (discards || (decides != NULL && decides())) {
        return 0;
    }
    if (xid->format == 1 && memcmp(xid->data, PREFIX, strlen(PREFIX)) == 0) {
        atomic_store(&proven, true);
    }
    return usual(engine, xid);
}

/* It is the middle one of three functions for wsrep, behind two that InnoDB lacks. */
bool ls_hook_stored_position(void)
{
    store_call **engine = ls_symbols.find_engine != NULL
                              ? (store_call **)ls_symbols.find_engine(NULL, LS_DB_TYPE_INNODB)
                              : NULL;

    if (engine == NULL || ls_series() == NULL) {
        return false;
    }
    store_call **at = engine + ls_series()->slots.set_checkpoint;
    if (at[-3] != NULL || at[-2] != NULL || at[-1] == NULL || at[0] == NULL || at[1] == NULL) {
        return false;
    }
    usual = *at;
    atomic_store(&hooked, ls_slot_replace((void *)at, (ls_slot_function *)store));
    return atomic_load(&hooked);
}

bool ls_stored_position_is_hooked(void)
{
    return atomic_load(&hooked);
}

bool ls_stored_position_is_proven(void)
{
    return atomic_load(&proven);
}

void ls_stored_position_discard(bool on)
{
    discards = on;
}

void ls_stored_position_discard_if(bool (*is_unwanted)(void))
{
    decides = is_unwanted;
}
