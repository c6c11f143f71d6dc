/* Shared keys for tables that a write-set needs although it changes none of their rows. They make
 * it lose against DDL on such a table, instead of waiting for that statement's lock. */
#ifndef LS_PROVIDER_CLIENT_TABLE_KEYS_H
#define LS_PROVIDER_CLIENT_TABLE_KEYS_H

#include "wsrep/writeset/writeset.h"

struct ls_trx;

enum ls_rc ls_table_keys_add(struct ls_trx *trx, const struct ls_piece names[2]);

/* For each table map in its events. The server maps whatever a trigger or a cascade might have
 * changed, and an applier opens all of that for writing. */
enum ls_rc ls_table_keys_add_mapped(struct ls_trx *trx);

/* Whether is() is true of any table that has a table map in the transaction's events. */
bool ls_table_keys_any_mapped(const struct ls_trx *trx, bool (*is)(const struct ls_piece names[2]));

#endif
