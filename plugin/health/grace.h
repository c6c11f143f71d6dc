/* Decides how long a former writer keeps its sessions, so that open transactions can end. That time
 * is its *grace*. */
#ifndef LS_HEALTH_GRACE_H
#define LS_HEALTH_GRACE_H

#include "plugin/health/sample.h"

#include <stdatomic.h>

constexpr int64_t LS_HEALTH_GRACE_US = 5'000'000;
/* ON in a sample while a drain waits for transactions (LS_DISABLED_WAIT_BEACON). */
#define LS_HEALTH_DRAIN_WAITS "drain_waits"

/* {0}: the node has not been the writer. */
struct ls_health_grace {
    int64_t writer_us;       /* of the last sample, if that showed the writer; else 0 */
    bool lasts;              /* at the last sample */
    _Atomic int64_t ends_us; /* read on any thread */
};

/* Begins or prolongs the grace. Call it with each sample, on one thread. */
void ls_health_grace_follow(struct ls_health_grace *g, const struct ls_health_sample *s,
                            int64_t now_us);

/* Whether the node is the writer by this sample, or was so until a moment ago. */
bool ls_health_grace_covers(const struct ls_health_grace *g, const struct ls_health_sample *s,
                            int64_t now_us);

#endif
