/* See slots.h. */
#include "plugin/provider/mariadb/hooks/slots.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"

#include "wsrep/os/program.h"
#include "wsrep/os/protection.h"

void *ls_slot_find(const void *table, size_t size, ls_slot_function *function)
{
    ls_slot_function *const *slots = (ls_slot_function *const *)table;
    void *found = NULL;

    for (size_t i = 0; table != NULL && function != NULL && i < size / sizeof(*slots); i++) {
        if (slots[i] == function) {
            if (found != NULL) {
                return NULL;
            }
            found = (void *)&slots[i];
        }
    }
    return found;
}

void **ls_slot_find_exported(const void *table, ls_slot_function *function)
{
    return (void **)ls_slot_find(table, ls_symbols_size(table), function);
}

bool ls_slot_replace(void *slot, ls_slot_function *function)
{
    if (slot == NULL || ls_program_is_own(*(void **)slot) || !ls_protection_allow_writes(slot)) {
        return false;
    }
    __atomic_store_n((ls_slot_function **)slot, function, __ATOMIC_RELEASE);
    return true;
}
