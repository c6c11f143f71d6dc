/* The event loop (libuv): timers, wake-ups from other threads, work off the loop's thread.
 *
 * A loop belongs to the thread that runs it. Call every function on that thread (or on any one
 * thread before the loop runs and after it has stopped), except ls_async_send(), which any thread
 * and even a signal handler may call.
 *
 * Objects are freed by their destroy function, at the latest by ls_loop_destroy(). A destroyed
 * object makes no further callback. Callbacks may destroy any object, including their own. */
#ifndef LS_OS_LOOP_H
#define LS_OS_LOOP_H

#include "wsrep/base/error.h"

#include <stddef.h>
#include <stdint.h>

struct ls_loop;
struct ls_timer;
struct ls_async;
struct ls_hook;

enum ls_rc ls_loop_create(struct ls_loop **out, struct ls_error *err);
/* Waits for work in flight off the thread, and frees everything that the loop still owns. */
void ls_loop_destroy(struct ls_loop *loop);

/* Runs until ls_loop_stop(); may be called again. */
void ls_loop_run(struct ls_loop *loop);
/* Makes ls_loop_run() return at the end of this turn of the loop. Call it from a callback. */
void ls_loop_stop(struct ls_loop *loop);

/* ---- timers: resolution 1 ms, delays are rounded up ---- */
enum ls_rc ls_timer_create(struct ls_loop *loop, void (*fired)(void *ctx), void *ctx,
                           struct ls_timer **out);
/* Starts a timer, which fires after delay_us and then each repeat_us (0: once). Starting a running
 * timer restarts it. */
void ls_timer_start(struct ls_timer *t, int64_t delay_us, int64_t repeat_us);
void ls_timer_destroy(struct ls_timer *t); /* NULL is allowed, here and below */

/* ---- wake-ups: several sends before the loop gets there make one call ---- */
enum ls_rc ls_async_create(struct ls_loop *loop, void (*woken)(void *ctx), void *ctx,
                           struct ls_async **out);
void ls_async_send(struct ls_async *a);
void ls_async_destroy(struct ls_async *a);

/* ---- the end of a turn ----
 * A hook runs just before the loop polls again, after the turn's timers, wake-ups and I/O
 * callbacks. It is the place to flush what they batched. The order of hooks is unspecified. */
enum ls_rc ls_hook_create(struct ls_loop *loop, void (*turn_end)(void *ctx), void *ctx,
                          struct ls_hook **out);

/* ---- work off the thread ----
 * work(arg) runs on a thread of the pool (all signals blocked) and may block; done(arg) follows on
 * the loop's thread, always: when the loop is destroyed first, from inside ls_loop_destroy(). */
enum ls_rc ls_loop_work(struct ls_loop *loop, void (*work)(void *arg), void (*done)(void *arg),
                        void *arg);
/* Frees a block of this size by ls_spill_free(). The kernel takes a large one back page by page, so
 * a thread of the pool frees that. loop may be NULL. */
void ls_loop_free(struct ls_loop *loop, void *block, size_t size);

#endif
