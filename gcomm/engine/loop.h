/* The event loop of loop.c, as the other files of this folder see it. The interface to the
 * provider is engine.h. */
#ifndef LS_ENGINE_LOOP_H
#define LS_ENGINE_LOOP_H

#include "gcomm/engine/internal.h"

constexpr int64_t TICK_US = 10'000;
constexpr int64_t IDLE_TICK_US = 20'000; /* the longest that the core allows, and the simulator's */
constexpr int64_t HOUSEKEEPING_US = 1'000'000;
constexpr int64_t DAY_US = 86'400'000'000;
constexpr int64_t WATCH_US = 200'000;
constexpr int64_t ISOLATE_AHEAD_US = 30'000; /* some ticks: non-primary first, then cut off */
constexpr int64_t PROGRESS_US = 5'000'000;
constexpr int64_t LEAVE_LIMIT_US = 5'000'000;
constexpr int64_t LINGER_US = 100'000; /* after LEFT: time for the last messages to get out */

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
