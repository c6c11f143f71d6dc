/* The far end of a long apply queue, in constant memory (rule 44).
 *
 * The write-sets stay in the write-set log, under one pin for each segment. What the log does not
 * have of them, their dependencies above all, is a record of 32 bytes. Full blocks of records go to
 * a file without a name, and stay in memory only while the disk refuses them. Other items are few,
 * and are kept whole.
 *
 * One thread pushes and one pops at a time. Both may wait for the disk. */
#ifndef LS_PROVIDER_ORDER_OVERFLOW_H
#define LS_PROVIDER_ORDER_OVERFLOW_H

#include "plugin/provider/order/item.h"

#include <stddef.h>

struct ls_overflow;

/* dir: where the file is created, once it is needed; copied. */
struct ls_overflow *ls_overflow_create(const char *dir);
/* No item that is kept whole may be left. */
void ls_overflow_destroy(struct ls_overflow *o);

/* Takes over what the item owns. */
void ls_overflow_push(struct ls_overflow *o, const struct ls_item *item);
/* The oldest item; there must be one. An APPLY item needs ls_item_load(). False, and logged: the
 * file cannot be read. */
bool ls_overflow_pop(struct ls_overflow *o, struct ls_item *out);
/* Before ls_overflow_destroy(): the next item that is kept whole. False: there is none, and the
 * records are dropped. */
bool ls_overflow_pop_left(struct ls_overflow *o, struct ls_item *out);

/* How many blocks of records are in memory. */
size_t ls_overflow_blocks(struct ls_overflow *o);

#endif
