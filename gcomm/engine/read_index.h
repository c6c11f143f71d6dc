/* Read index for causal reads (rule 25). */
#ifndef LS_ENGINE_READ_INDEX_H
#define LS_ENGINE_READ_INDEX_H

#include "gcomm/engine/internal.h"

void engine_read_index_issue(struct ls_engine *e);
void engine_read_index_done(struct ls_engine *e, uint64_t token, enum ls_rc rc, uint64_t index);
/* Around the actions of each step: readers answer themselves from what the lease allows, without a
 * turn of the loop. That is withdrawn before a message can make it stale, and then renewed. */
void engine_read_index_withdraw(struct ls_engine *e);
void engine_read_index_publish(struct ls_engine *e);
void engine_read_index_fail(struct ls_engine *e);

#endif
