/* Keeps the figures of the last quarter of an hour, so that the live page has them when it opens.
 */
#ifndef LS_HEALTH_RECORDER_H
#define LS_HEALTH_RECORDER_H

#include <stddef.h>

struct ls_health;
struct ls_health_recorder;

/* Starts a thread that records a sample every three seconds. Returns NULL if there is no memory or
 * no thread; the functions below accept that. */
struct ls_health_recorder *ls_health_recorder_start(const struct ls_health *h);
/* Ends the thread, and frees the recorder. Call it after the sampler has ended. */
void ls_health_recorder_stop(struct ls_health_recorder *r);

/* Returns the body of /history, for free(), or NULL if memory is short. */
char *ls_health_recorder_render(struct ls_health_recorder *r, bool with_names, size_t *size);

#endif
