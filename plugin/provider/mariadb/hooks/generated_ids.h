/* Keeps two nodes from using the same generated id while cluster.transparent gives them one step.
 *
 * Where a unique index has the id alone, locks and certification find the collision, unless the
 * other row was applied after the id was reserved and before its own row was written. The server
 * would take that for a duplicate: it would report error 1062, skip the row, or update the other
 * one. The transaction is aborted instead.
 *
 * Any other table, as with PRIMARY KEY (id, day), would take both rows. So each id gets a
 * certification key. That leaves write-sets which were applied while the transaction ran: it fails
 * if one of them has inserted into the table. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_GENERATED_IDS_H
#define LS_PROVIDER_MARIADB_HOOKS_GENERATED_IDS_H

#include "wsrep/base/hash.h"

#include <stdbool.h>
#include <stdint.h>

bool ls_hook_generated_ids(void);
/* Whether that hook is in place, so that each insert calls ls_first_attempt_note(). */
bool ls_generated_ids_see_inserts(void);

/* If these three parts are the key of an id: its table, as a set with one member. Else 0. */
uint64_t ls_generated_ids_table_of_key(const struct ls_piece parts[3]);
/* On an applier, after a write-set and before it leaves the apply order. */
void ls_generated_ids_note_applied(void);
/* Whether a write-set has inserted into one of these tables since that transaction began. */
bool ls_generated_ids_are_overtaken(uint64_t tables, uint64_t trx_id);

/* Whether the table has an id that no index keeps unique. */
bool ls_generated_ids_may_repeat(const struct ls_piece name[2]);
/* Ids from before and after a change of the switch can be equal, and have no keys in common. Call
 * the first function once the step has changed, and before that view counts as applied. The last
 * tells whether a transaction has begun since. */
void ls_generated_ids_begin_period(bool is_on);
bool ls_generated_ids_period_is_on(void);
bool ls_generated_ids_are_of_period(uint64_t trx_id);

#endif
