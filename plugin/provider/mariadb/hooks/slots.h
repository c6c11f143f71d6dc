/* Replaces a function in one of the server's tables of functions. The provider is never unloaded,
 * so a replacement stays. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_SLOTS_H
#define LS_PROVIDER_MARIADB_HOOKS_SLOTS_H

#include <stddef.h>

/* Stands for a function of any type. */
typedef void ls_slot_function(void);

/* Returns the slot of a table of `size` bytes that holds `function`. Returns NULL unless there is
 * exactly one. The table and the function may be NULL. */
void *ls_slot_find(const void *table, size_t size, ls_slot_function *function);
/* Finds a slot like ls_slot_find(), in an exported table, whose size the server tells. */
void **ls_slot_find_exported(const void *table, ls_slot_function *function);
/* Stores `function` in the slot, while other threads may call through it. Returns false if the slot
 * is NULL, has a wrapper already, or its page cannot be made writable. */
bool ls_slot_replace(void *slot, ls_slot_function *function);

#endif
