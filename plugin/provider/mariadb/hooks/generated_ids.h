/* Keeps two nodes from using the same generated id while cluster.transparent gives them one step.
 * It reports the rows of clients and appliers to certification/order/id_rule.h, which decides. Its
 * ticks are the server's transaction ids.
 *
 * Ids from before and after a change of the switch can be equal, and have no keys in common. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_GENERATED_IDS_H
#define LS_PROVIDER_MARIADB_HOOKS_GENERATED_IDS_H

#include "certification/order/id_rule.h"
#include "wsrep/base/hash.h"

#include <stdint.h>

/* Begins to check inserts and updates, for hooks.c. */
bool ls_hook_generated_ids(void);
/* Whether they are checked. */
bool ls_generated_ids_see_inserts(void);

/* For handler.c. Finds the place of the id in a handler, and returns false if it cannot. */
bool ls_generated_ids_find(void);
/* Whether the server has generated an id for the row that this handler is writing. */
bool ls_generated_ids_are_in_row(const void *handler);
/* Whether the server will generate no id for this row of the table. */
bool ls_generated_ids_needs_none(const struct ls_piece name[2], const uint8_t *row);
/* Each takes the result of InnoDB's handler for this row, and returns the one for the server. */
int ls_generated_ids_check_insert(void *handler, const uint8_t *row, int error);
int ls_generated_ids_check_update(void *handler, const uint8_t *row, int error);

/* Returns whether these three parts are the key of an id, and then adds its table to the set. */
bool ls_generated_ids_note_key(const struct ls_piece parts[3], struct ls_id_tables *tables);
/* Records the tables with ids that may repeat into which this applier has inserted. Call it after a
 * write-set, before that leaves the apply order. */
void ls_generated_ids_note_applied(void);
/* Whether a write-set has inserted into one of these tables since that transaction began. */
bool ls_generated_ids_are_overtaken(const struct ls_id_tables *tables, uint64_t trx_id);

/* Whether the table has an id that no index keeps unique. */
bool ls_generated_ids_may_repeat(const struct ls_piece name[2]);
/* Notes a change of the switch. Call it once the step has changed, and before that view counts as
 * applied. */
void ls_generated_ids_note_switch(bool is_on);
/* Whether the last change that was noted has turned the switch on. */
bool ls_generated_ids_switch_is_on(void);
/* Whether this transaction has begun since that change. */
bool ls_generated_ids_began_after_switch(uint64_t trx_id);

/* Returns when a client last wrote a row with a generated id while the switch was on, in seconds
 * since 1970. 0: none has since the start, or since ls_generated_ids_forget_time(). */
int64_t ls_generated_ids_last_time(void);
/* Resets that time to 0. */
void ls_generated_ids_forget_time(void);

#endif
