/* The sign of life of the scrub's service: the job "scrub_beat", which a thread posts while the
 * service is able to work. `status` warns when it gets old. It is a job of its own because any
 * service posts it, and only the holder of the lock may post the state of the scrub. */
#ifndef LS_CTL_CMD_SCRUB_BEAT_H
#define LS_CTL_CMD_SCRUB_BEAT_H

#include <stdbool.h>

struct ls_scrub_beat;

/* NULL if there is no thread for it. It begins silent. */
struct ls_scrub_beat *ls_scrub_beat_start(const char *address);
void ls_scrub_beat_set(struct ls_scrub_beat *b, bool able);
/* After an interruption. Removes the job, since a service that was stopped has not fallen silent;
 * any other posts it again. */
void ls_scrub_beat_stop(struct ls_scrub_beat *b);

#endif
