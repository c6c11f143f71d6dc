/* Purges the write-set log (rule 20). */
#ifndef LS_ENGINE_PURGE_H
#define LS_ENGINE_PURGE_H

#include "gcomm/engine/internal.h"

void engine_purge_log(struct ls_engine *e);         /* once a second */
void engine_purge_continue(struct ls_engine *e);    /* at each tick: what the last purge left */
void engine_purge_check_space(struct ls_engine *e); /* at each tick: sets purge.log_full */

#endif
