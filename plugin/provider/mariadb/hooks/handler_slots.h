/* Finds slots in the virtual tables of handlers, which are not exported. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_HANDLER_SLOTS_H
#define LS_PROVIDER_MARIADB_HOOKS_HANDLER_SLOTS_H

#include "plugin/provider/mariadb/hooks/slots.h"

/* Returns a handler of InnoDB as its constructor has left it, or NULL. It is made once and kept.
 * Call it only while the hooks are being installed, with the storage engines up. */
const void *ls_handler_sample(void);

/* Returns the slot that holds this inherited function, or NULL unless there is exactly one. Call it
 * only while the hooks are being installed, with the storage engines up. */
ls_slot_function **ls_handler_slot(ls_slot_function *inherited);

/* Returns the same slot for the handler of partitioned tables. NULL if the server has none, or the
 * inherited function is not at the same place in both tables. */
ls_slot_function **ls_handler_partition_slot(ls_slot_function **slot, ls_slot_function *inherited);

/* Returns the virtual table of the handlers of any storage engine, which is a handlerton; or NULL.
 * Only one thread at a time may call it. */
ls_slot_function **ls_handler_table_of(void *engine);

/* Saves a slot's function in `usual`, and replaces it. */
#define LS_HANDLER_WRAP(slot, usual, function)                                                     \
    ((usual) = (typeof(usual))*(slot),                                                             \
     ls_slot_replace((void *)(slot), (ls_slot_function *)(function)))

#endif
