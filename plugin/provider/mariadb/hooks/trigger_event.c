/* Takes the place of Item_trigger_type_of_statement::val_bool() in its virtual table. Each open
 * table has its own items, and only one connection uses it at a time. */
#include "plugin/provider/mariadb/hooks/trigger_event.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"

#include <stdint.h>

static bool is_event(uint32_t number)
{
    return number >= 1 && number <= 3;
}

/* The connection lies between a value of 0 and the event. A release that has fixed the fault may
 * lack it, and have the event in its place. */
static bool tests_event(void *item)
{
    ls_slot_note(LS_SLOT_TRIGGER_EVENT);
    void **connection = (void **)((char *)item + ls_series()->trigger_test_connection_at);
    const uint32_t *halves = (const uint32_t *)connection;

    if (connection[-1] == NULL && !is_event(halves[0]) && is_event(halves[2])) {
        *connection = ls_server_connection();
    }
    return ls_symbols.tests_event(item);
}

bool ls_hook_trigger_event(void)
{
    if (ls_series() == NULL || ls_series()->trigger_test_connection_at == 0) {
        return false;
    }
    void **slot = ls_slot_find_exported(ls_symbols.trigger_test_table,
                                        (ls_slot_function *)ls_symbols.tests_event);

    return ls_slot_replace((void *)slot, (ls_slot_function *)tests_event);
}
