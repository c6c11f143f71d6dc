/* Finds slots in the virtual tables of handlers, which are not exported, and keeps the functions
 * that were in InnoDB's. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_HANDLER_SLOTS_H
#define LS_PROVIDER_MARIADB_HOOKS_HANDLER_SLOTS_H

#include "plugin/provider/mariadb/hooks/slots.h"

#include <stdint.h>

typedef int ls_handler_step(void *handler, uint8_t *row);
typedef bool ls_handler_alter(void *handler, void *table, void *change);
typedef void ls_handler_reserve(void *handler, uint64_t offset, uint64_t step, uint64_t wanted,
                                uint64_t *first, uint64_t *reserved);

/* The functions of InnoDB's handler, and five of a partitioned table's. handler.c sets them. */
extern struct ls_usual_handler {
    int (*write)(void *handler, const uint8_t *row);
    int (*update)(void *handler, const uint8_t *before, const uint8_t *after);
    int (*remove)(void *handler, const uint8_t *row);
    ls_handler_reserve *reserve, *reserve_in_partitions;
    int (*lock)(void *handler, void *connection, int type);
    int (*begin_statement)(void *handler, void *connection, int type);
    int (*extra)(void *handler, int what);
    ls_handler_alter *alter, *alter_partitions;
    uint64_t (*version_of_partitions)(const void *handler);
    int (*init_scan)(void *handler, bool scans);
    int (*init_partitions)(void *handler, bool scans);
    int (*init_index)(void *handler, unsigned index, bool sorted);
    int (*find)(void *handler, uint8_t *row, const void *key, unsigned long parts, int how);
    int (*find_last)(void *handler, uint8_t *row, const void *key, unsigned long parts);
    int (*next_same)(void *handler, uint8_t *row, const void *key, unsigned size);
    int (*at_position)(void *handler, uint8_t *row, void *position);
    ls_handler_step *next, *previous, *first, *last, *next_of_text, *next_of_scan,
        *next_of_partitions;
    void (*position)(void *handler, const uint8_t *row);
    void (*unlock_row)(void *handler);
} ls_usual;

/* Returns a handler of InnoDB as its constructor has left it, or NULL. It is made once and kept.
 * Call it only while the hooks are being installed, with the storage engines up. */
const void *ls_handler_sample(void);

/* Returns the slot that holds this inherited function, or NULL unless there is exactly one. Call it
 * only while the hooks are being installed, with the storage engines up. */
ls_slot_function **ls_handler_slot(ls_slot_function *inherited);

/* Returns the same slot for the handler of partitioned tables. NULL if the server has none, or the
 * inherited function is not at the same place in both tables. */
ls_slot_function **ls_handler_partition_slot(ls_slot_function **slot, ls_slot_function *inherited);

/* Returns the virtual table of the handlers of any storage engine, which is a handlerton. Returns
 * NULL if it has no handlers of its own. Only one thread at a time may call it. */
ls_slot_function **ls_handler_table_of(void *engine);

/* Saves a slot's function in `usual`, and replaces it. */
#define LS_HANDLER_WRAP(slot, usual, function)                                                     \
    ((usual) = (typeof(usual))*(slot),                                                             \
     ls_slot_replace((void *)(slot), (ls_slot_function *)(function)))

#endif
