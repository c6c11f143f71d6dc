/* Takes the place of MDL_ticket::get_deadlock_weight() in its virtual table. The server calls it
 * for the awaited locks of a deadlock, and fails the lightest. */
#include "plugin/provider/mariadb/hooks/lock_priority.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/server/constants.h"

#include <stdatomic.h>
#include <stddef.h>

#define HEAVIEST 1000000 /* DDL has 100, and a victim gains 1 each time */
#define APPLIER_WEIGHT (HEAVIEST / 2)

static void *_Atomic favoured; /* a connection's lock context */

static unsigned weigh(void *const *ticket)
{
    ls_slot_note(LS_SLOT_LOCK_WEIGHT);
    const void *context = atomic_load(&favoured);

    for (size_t i = 0; context != NULL && i < LS_TICKET_OWNER_WITHIN; i++) {
        if (ticket[i] == context) {
            return HEAVIEST;
        }
    }
    const void *owner = ls_table_locks_owner(ticket);
    const bool is_ordered = owner != NULL && ls_symbols.has_priority(owner, 0);
    return ls_symbols.weigh_lock(ticket) + (is_ordered ? APPLIER_WEIGHT : 0);
}

bool ls_hook_lock_priority(void)
{
    const struct ls_symbols *s = &ls_symbols;
    void *slot = ls_slot_find((void *)s->ticket_table, s->ticket_table_size,
                              (ls_slot_function *)s->weigh_lock);

    return ls_slot_replace(slot, (ls_slot_function *)weigh);
}

void ls_lock_priority_give(void *connection)
{
    const bool known = connection != NULL && ls_symbols.lock_context != NULL;

    atomic_store(&favoured, known ? ls_symbols.lock_context(connection) : NULL);
}
