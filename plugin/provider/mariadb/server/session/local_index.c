/* See local_index.h. The variable is replaced by the calls with which the server loads and unloads
 * a plugin's status variables. */
#include "plugin/provider/mariadb/server/session/local_index.h"

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include <stdatomic.h>

static long (*_Atomic provider_index)(void);

static int show(void *connection, struct ls_server_shown *out, void *buffer, void *counters,
                int scope)
{
    long of_view = *ls_symbols.local_index;
    long own = of_view >= 0 ? atomic_load(&provider_index)() : -1;

    out->type = LS_SHOW_ULONG;
    out->value = buffer;
    *(long *)buffer = own >= 0 ? own : of_view;
    return 0;
}

void ls_local_index_show(long (*index)(void))
{
    static struct ls_server_shown list[] = {
        {"wsrep_local_index", {.function = show}, LS_SHOW_SIMPLE_FUNC}, {0}};
    const struct ls_symbols *s = &ls_symbols;

    if (s->local_index != NULL && s->remove_status != NULL && s->add_status != NULL &&
        atomic_exchange(&provider_index, index) == NULL) {
        s->remove_status(list);
        (void)s->add_status(list); /* it needs no memory, since one entry has just gone */
    }
}
