/* Gives a statement with one row an id in this node's steps while other nodes insert into its
 * table, as certification/order/id_sharing.h decides. It is a part of the hook generated-ids. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_ID_STEPS_H
#define LS_PROVIDER_MARIADB_HOOKS_ID_STEPS_H

#include "certification/order/id_sharing.h"
#include "wsrep/base/hash.h"
#include "wsrep/writeset/writeset.h"

/* For handler.c. They call get_auto_increment() of InnoDB's handler, and of a partitioned table's.
 */
void ls_id_steps_reserve(void *handler, uint64_t offset, uint64_t step, uint64_t wanted,
                         uint64_t *first, uint64_t *reserved);
void ls_id_steps_reserve_in_partitions(void *handler, uint64_t offset, uint64_t step,
                                       uint64_t wanted, uint64_t *first, uint64_t *reserved);

/* Sets this node's place, from 1, among the `count` nodes that take writes. */
void ls_id_steps_set_place(unsigned place, unsigned count);

/* Notes that this applier has inserted into a table. */
void ls_id_steps_note_applied(const struct ls_piece name[2]);
/* Notes that a transaction has written these tables, and lost a conflict. Each is the name of its
 * struct ls_table_traits. */
void ls_id_steps_note_loss(const uint64_t *tables, size_t count);
/* Notes a lost conflict for one table, by its schema and name. */
void ls_id_steps_note_collision(const struct ls_piece name[2]);
/* Notes the tables of a TOI statement that has been ordered. */
void ls_id_steps_note_ddl(const struct ls_ws_view *statement);

/* Takes the hints that are due for the other nodes, and returns their count. */
size_t ls_id_steps_take_hints(uint64_t out[LS_ID_HINTS_MAX]);
void ls_id_steps_note_hint(uint64_t table);

#endif
