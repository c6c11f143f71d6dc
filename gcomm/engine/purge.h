/* Purges the write-set log (rule 20). */
#ifndef LS_ENGINE_PURGE_H
#define LS_ENGINE_PURGE_H

#include "gcomm/engine/internal.h"

void engine_purge_log(struct ls_engine *e);         /* once a second */
void engine_purge_continue(struct ls_engine *e);    /* at each tick: what the last purge left */
void engine_purge_check_space(struct ls_engine *e); /* at each tick: sets purge.log_full */
/* Before the node disconnects for want of disk space: purges what can go now. True: there is more,
 * and the next call continues. */
bool engine_purge_all(struct ls_engine *e);
/* What the log holds above its limit. Writes wait for that to go when the disk is nearly full. */
uint64_t engine_purge_excess_bytes(const struct ls_engine *e);

#endif
