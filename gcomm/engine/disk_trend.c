/* See disk_trend.h. The rate is the median of the intervals, so that one large file, whether it is
 * written or deleted, does not change it. */
#include "gcomm/engine/disk_trend.h"

#include <string.h>

#define INTERVAL_S 600
#define LEAST_INTERVALS 3

static uint64_t median_loss(const struct disk_trend *t)
{
    uint64_t sorted[DISK_TREND_SAMPLES] = {};
    unsigned intervals = t->count - 1;

    for (unsigned i = 0; i < intervals; i++) {
        uint64_t before = t->free_bytes[i + 1], after = t->free_bytes[i];
        uint64_t loss = before > after ? before - after : 0;
        unsigned at = i;

        for (; at > 0 && sorted[at - 1] > loss; at--) {
            sorted[at] = sorted[at - 1];
        }
        sorted[at] = loss;
    }
    return sorted[(intervals - 1) / 2];
}

uint32_t engine_disk_trend_follow(struct disk_trend *t, int64_t now_us, uint64_t free_bytes)
{
    if (now_us >= t->due_us) {
        memmove(t->free_bytes + 1, t->free_bytes, sizeof(t->free_bytes) - sizeof(t->free_bytes[0]));
        t->free_bytes[0] = free_bytes;
        t->count += t->count < DISK_TREND_SAMPLES;
        t->due_us = now_us + INTERVAL_S * INT64_C(1000000);
    }
    uint64_t rate = t->count > LEAST_INTERVALS ? median_loss(t) / INTERVAL_S : 0;

    return rate > 0 && free_bytes / rate < UINT32_MAX ? (uint32_t)(free_bytes / rate) + 1 : 0;
}
