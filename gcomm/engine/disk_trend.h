/* Estimates when a disk will be full, from its free space in the last hour. */
#ifndef LS_ENGINE_DISK_TREND_H
#define LS_ENGINE_DISK_TREND_H

#include <stdint.h>

#define DISK_TREND_SAMPLES 7

/* {0} has no samples. */
struct disk_trend {
    uint64_t free_bytes[DISK_TREND_SAMPLES]; /* the newest first */
    unsigned count;
    int64_t due_us;
};

/* Takes a sample if one is due. Returns the seconds until the disk is full; 0: it is not filling,
 * or has been watched for less than half an hour. */
uint32_t engine_disk_trend_follow(struct disk_trend *t, int64_t now_us, uint64_t free_bytes);

#endif
