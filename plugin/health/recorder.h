/* Keeps the figures of the last quarter of an hour, so that the live page has them when it opens.
 */
#ifndef LS_HEALTH_RECORDER_H
#define LS_HEALTH_RECORDER_H

#include <stddef.h>

struct ls_health;
struct ls_health_recorder;

/* It samples on a thread of its own. NULL, which is allowed below: no memory or no thread. */
struct ls_health_recorder *ls_health_recorder_start(const struct ls_health *h);
/* After the sampler has ended. */
void ls_health_recorder_stop(struct ls_health_recorder *r);

/* The body of /history, for free(); NULL: no memory. */
char *ls_health_recorder_render(struct ls_health_recorder *r, size_t *size);

#endif
