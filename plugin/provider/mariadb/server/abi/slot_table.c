/* See slot_table.h. */
#include "plugin/provider/mariadb/server/abi/slot_table.h"

struct ls_slot_calls ls_slot_calls;

#define NAME_OF(name, function) [LS_SLOT_##name] = (function),

const char *ls_slot_name(enum ls_slot slot)
{
    static const char *const names[] = {LS_SLOTS(NAME_OF)};

    return names[slot];
}
