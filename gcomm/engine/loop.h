/* The event loop of loop.c, as the other files of this folder see it. The interface to the
 * provider is engine.h. */
#ifndef LS_ENGINE_LOOP_H
#define LS_ENGINE_LOOP_H

#include "gcomm/engine/internal.h"

#define TICK_US 10000
#define IDLE_TICK_US 20000 /* the longest that the core allows, and the simulator's */
#define HOUSEKEEPING_US 1000000
#define DAY_US INT64_C(86400000000)
#define WATCH_US 200000
#define ISOLATE_AHEAD_US 30000 /* some ticks: non-primary first, then cut off */
#define PROGRESS_US 5000000
#define LEAVE_LIMIT_US 5000000
#define LINGER_US 100000 /* after LEFT: time for the last messages to get out */

void engine_step(struct ls_engine *e, struct ls_event *ev);
void engine_wake_loop(struct ls_engine *e);
/* Ends this membership: settles every submission and puts LEFT in the stream. */
void engine_finish(struct ls_engine *e, const char *text);
/* The same after an error that forbids further acknowledgements. */
void engine_fail(struct ls_engine *e, const char *what, const struct ls_error *err);
void engine_config_changed(struct ls_engine *e);
/* Starts to look for the primary component (LS_EV_JOIN). */
/* fetch_from: see struct ls_event. */
void engine_join(struct ls_engine *e, const struct ls_uuid *fetch_from);

/* The loop's callbacks and its thread. Each takes the engine. */
void engine_loop_tick(void *ctx);
void engine_loop_turn_end(void *ctx);
void engine_loop_woken(void *ctx);
void *engine_loop_thread(void *arg);

#endif
