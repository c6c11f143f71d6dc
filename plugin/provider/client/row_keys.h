/* Adds the keys of a local transaction to its write-set.
 *
 * The rules for a row's key are in certification/keys/row_key.h. If the table's definition cannot
 * be read, the key claims the whole table. The server passes no key at all for a unique index USING
 * HASH, so those are taken from the rows. */
#ifndef LS_PROVIDER_CLIENT_ROW_KEYS_H
#define LS_PROVIDER_CLIENT_ROW_KEYS_H

#include "wsrep/api/wsrep_api.h"
#include "wsrep/writeset/writeset.h"

struct ls_provider;
struct ls_trx;

/* For one key of the server. LS_E_INTERRUPTED: the server would not replicate this change, and the
 * client's error is set. */
enum ls_rc ls_row_keys_add(struct ls_provider *p, struct ls_trx *trx, const wsrep_key_t *key,
                           enum ls_key_type type);

/* When the write-set has all its rows: adds their keys for unique indexes USING HASH. */
enum ls_rc ls_row_keys_add_hashes(struct ls_trx *trx);

#endif
