/* Detects a stalled loop thread or sync. */
#ifndef LS_ENGINE_WATCHDOG_H
#define LS_ENGINE_WATCHDOG_H

#include "gcomm/engine/internal.h"

bool engine_watchdog_start(struct ls_engine *e);
void engine_watchdog_stop(struct ls_engine *e);
void engine_watchdog_turn(struct ls_engine *e); /* in each turn of the loop */
/* Around what may wait for the disk on the loop's thread; may be nested. */
void engine_watchdog_disk_begin(struct ls_engine *e);
void engine_watchdog_disk_end(struct ls_engine *e);
void engine_watchdog_check(struct ls_engine *e, struct ls_engine_stats *out); /* under mutex */

#endif
