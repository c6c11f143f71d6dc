/* Adds the keys of a local transaction to its write-set.
 *
 * The rules for a row's key are in certification/keys/row_key.h. If the table's definition cannot
 * be read, the key covers the whole table. The server passes no key at all for a unique index USING
 * HASH, so those are taken from the rows. */
#ifndef LS_PROVIDER_CLIENT_ROW_KEYS_H
#define LS_PROVIDER_CLIENT_ROW_KEYS_H

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/error.h"
#include "wsrep/writeset/writeset.h"

struct ls_provider;
struct ls_trx;

/* For the audit interface (guard.h): this thread begins a statement, or its work on the rows. */
void ls_row_keys_begin_statement(struct ls_provider *p);

/* Adds the write-set's keys for one key that the server has passed. Sets *is_refused and the
 * client's error instead if the server would not replicate this change. */
enum ls_rc ls_row_keys_add(struct ls_provider *p, struct ls_trx *trx, const wsrep_key_t *key,
                           enum ls_key_type type, bool *is_refused);

/* Adds the rows' keys for unique indexes USING HASH. Call it when the write-set has all its
 * rows. */
void ls_row_keys_add_hashes(struct ls_trx *trx);

/* ---- the time of a cascade ---- */

/* Lets a cascade into a system-versioned table write the same history on all nodes, by sending the
 * exact time of its statement (plugin/binlog/statement_time.h). */

/* Puts the noted times into the complete write-set. */
enum ls_rc ls_cascade_times_add(struct ls_trx *trx);

#endif
