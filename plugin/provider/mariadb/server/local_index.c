/* See local_index.h. The variable is replaced by the calls with which the server loads and unloads
 * a plugin's status variables. */
#include "plugin/provider/mariadb/server/local_index.h"

#include "plugin/provider/mariadb/server/symbols.h"

#include <stdatomic.h>

/* Of enum_mysql_show_type, which is part of the plugin interface. */
#define SHOWN_LONG 3
#define SHOWN_SIMPLE_FUNCTION 13

/* A SHOW_VAR. A list ends with one that has no name. */
struct shown {
    const char *name;
    union {
        long *number;
        int (*function)(void *connection, struct shown *out, void *buffer, void *counters,
                        int scope);
    } value;
    int type;
};

static long (*_Atomic provider_index)(void);

static int show(void *connection, struct shown *out, void *buffer, void *counters, int scope)
{
    long of_view = *ls_symbols.local_index;
    long own = of_view >= 0 ? atomic_load(&provider_index)() : -1;

    out->type = SHOWN_LONG;
    out->value.number = buffer;
    *out->value.number = own >= 0 ? own : of_view;
    return 0;
}

void ls_local_index_show(long (*index)(void))
{
    static struct shown list[] = {{"wsrep_local_index", {.function = show}, SHOWN_SIMPLE_FUNCTION},
                                  {0}};
    const struct ls_symbols *s = &ls_symbols;

    if (s->local_index != NULL && s->remove_status != NULL && s->add_status != NULL &&
        atomic_exchange(&provider_index, index) == NULL) {
        s->remove_status(list);
        (void)s->add_status(list); /* it needs no memory, since one entry has just gone */
    }
}
