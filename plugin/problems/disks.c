/* See disks.h. A share alone would degrade a large volume that has space for months, and an amount
 * alone a small one that is nearly empty. */
#include "plugin/problems/disks.h"

#include "plugin/problems/jobs.h"

#include <stdio.h>
#include <string.h>

#define MEBIBYTE (1024.0 * 1024)
#define GIBIBYTE (1024 * MEBIBYTE)
#define LOW_SHARE 0.1
#define LOW_BYTES GIBIBYTE
constexpr int LOW_S = 86'400;
/* Both are below what the write-set log leaves free (gcomm/engine/retention.c). */
#define TIGHT_BYTES (160 * MEBIBYTE)
#define TIGHT_SHARE 0.33

static bool is(const json_t *object, const char *flag)
{
    return json_is_true(json_object_get(object, flag));
}

static double number_in(const json_t *disk, const char *key)
{
    return json_number_value(json_object_get(disk, key));
}

static double free_share(const json_t *disk)
{
    double size = number_in(disk, "size_bytes");

    return size > 0 ? number_in(disk, "free_bytes") / size : 1;
}

static bool fills_soon(const json_t *disk)
{
    return number_in(disk, "full_in_seconds") > 0 && number_in(disk, "full_in_seconds") < LOW_S;
}

enum ls_disk_level ls_disk_level(const json_t *disk)
{
    double bytes = number_in(disk, "free_bytes"), share = free_share(disk);
    bool low = (share < LOW_SHARE && (bytes < LOW_BYTES || fills_soon(disk))) ||
               (bytes < TIGHT_BYTES && (share < TIGHT_SHARE || is(disk, "data")));

    return is(disk, "full") ? LS_DISK_FULL : low ? LS_DISK_LOW : LS_DISK_AMPLE;
}

bool ls_disk_is_worse(const json_t *disk, const json_t *than)
{
    if (disk == NULL || than == NULL) {
        return disk != NULL;
    }
    return ls_disk_level(disk) != ls_disk_level(than) ? ls_disk_level(disk) > ls_disk_level(than)
                                                      : free_share(disk) < free_share(than);
}

const json_t *ls_disks_worst(const json_t *row)
{
    const json_t *disks = json_object_get(row, "disks"), *worst = NULL;

    for (size_t i = 0; i < json_array_size(disks); i++) {
        if (ls_disk_is_worse(json_array_get(disks, i), worst)) {
            worst = json_array_get(disks, i);
        }
    }
    return worst;
}

struct amount {
    char text[32];
};

static struct amount amount_in(const json_t *disk, const char *key)
{
    double bytes = number_in(disk, key);
    bool large = bytes >= GIBIBYTE;
    struct amount out;

    (void)snprintf(out.text, sizeof(out.text), "%.*f %s", large,
                   bytes / (large ? GIBIBYTE : MEBIBYTE), large ? "GiB" : "MiB");
    return out;
}

struct ls_disk_text ls_disk_describe(const json_t *disk)
{
    struct ls_disk_text out;

    (void)snprintf(out.text, sizeof(out.text), "%.100s has %s free of %s (%.0f%% used)",
                   ls_problems_field(disk, "path"), amount_in(disk, "free_bytes").text,
                   amount_in(disk, "size_bytes").text, 100 * (1 - free_share(disk)));
    return out;
}

/* A node that has disconnected refuses PURGE with error 1047 unless wsrep_on is off. */
static const char *remedy(const json_t *disk)
{
    return is(disk, "binlog")
               ? "Free space on it, or enlarge it. If nothing needs that node's older binary logs, "
                 "delete them there with: mariadb -e 'SET wsrep_on=OFF; PURGE BINARY LOGS BEFORE "
                 "NOW()'"
               : "Free space on it, or enlarge it";
}

bool ls_disks_explain_absence(const json_t *row)
{
    const char *reason = ls_problems_field(row, "reason");

    return is(ls_disks_worst(row), "full") && strcmp(reason, "stopped") != 0 &&
           strcmp(reason, "evicted") != 0;
}

void ls_disks_detail_absence(struct ls_problems *p, const json_t *row)
{
    const json_t *disk = ls_disks_worst(row);

    ls_problems_detail(p,
                       "its disk is full. It last reported that %s. It returns by itself once "
                       "there is space, but if its server is down by then, start it. %s",
                       ls_disk_describe(disk).text, remedy(disk));
}

bool ls_disks_keep_out(const json_t *row)
{
    return is(row, "waits_for_space");
}

static void check_disk(struct ls_problems *p, const json_t *row, const json_t *disk)
{
    const char *name = ls_problems_field(row, "name");

    if (ls_disk_level(disk) == LS_DISK_FULL) {
        ls_problems_add(p, LS_LEVEL_ERROR, LS_PROBLEM_DISK_FULL, name, "has a full disk");
        ls_problems_detail(
            p, "%s. %s. %s", ls_disk_describe(disk).text,
            ls_disks_keep_out(row)
                ? "The node has disconnected, and returns by itself once there is space"
                : "A write that does not fit can abort the server",
            remedy(disk));
    } else if (ls_disk_level(disk) == LS_DISK_LOW) {
        bool soon = fills_soon(disk);

        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_DISK_LOW, name, "is low on disk space");
        ls_problems_detail(p, "%s%s%s. %s", ls_disk_describe(disk).text,
                           soon ? ", and will be full in about " : "",
                           soon ? ls_job_span((int64_t)number_in(disk, "full_in_seconds")).text
                                : "",
                           remedy(disk));
    }
}

void ls_problems_of_disks(struct ls_problems *p, const json_t *row)
{
    const json_t *disks = json_object_get(row, "disks");

    for (size_t i = 0; i < json_array_size(disks); i++) {
        check_disk(p, row, json_array_get(disks, i));
    }
}
