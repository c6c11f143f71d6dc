/* See disks.h. The other nodes keep the last report of a node that is missing, and so know whether
 * a full disk is the cause, even if its storage engine has aborted the server. */
#include "gcomm/engine/disks.h"

#include "gcomm/engine/disk_full.h"
#include "gcomm/engine/reports.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <limits.h>

constexpr int64_t MEASURE_US = 1'000'000;

static bool is_full(const struct ls_engine *e, const struct ls_report_disk *d)
{
    return (d->holds & e->disk.full) != 0 ||
           (d->holds != LS_DISK_LOG && d->free_bytes < DISK_LEAST_BYTES);
}

static void measure(struct ls_engine *e)
{
    static const uint8_t kinds[LS_REPORT_DISKS] = {LS_DISK_DATA, LS_DISK_LOG, LS_DISK_BINLOG};
    char binlog[PATH_MAX];
    bool has_binlog =
        e->opt.binlog_dir != NULL && e->opt.binlog_dir(e->opt.chore_ctx, binlog, sizeof(binlog));
    const char *dirs[] = {e->opt.database_dir, e->opt.data_dir, has_binlog ? binlog : NULL};
    struct ls_report_disks all = {.disconnected = e->disk.full != 0};

    for (size_t i = 0; i < LS_REPORT_DISKS; i++) {
        struct ls_report_disk d = {.holds = kinds[i]};

        if (dirs[i] == NULL ||
            ls_file_space(dirs[i], &d.free_bytes, &d.size_bytes, NULL) != LS_OK ||
            d.size_bytes == 0) {
            continue;
        }
        for (size_t k = i + 1; k < LS_REPORT_DISKS; k++) {
            if (dirs[k] != NULL && ls_file_on_same_disk(dirs[i], dirs[k])) {
                d.holds |= kinds[k];
                dirs[k] = NULL;
            }
        }
        d.full = is_full(e, &d);
        d.full_in_s = engine_disk_trend_follow(&e->disk.trends[i], e->now_us, d.free_bytes);
        ls_text_copy(d.path, sizeof(d.path), dirs[i]);
        all.at[all.count++] = d;
    }
    e->disk.measured = all;
    e->disk.measure_us = e->now_us + MEASURE_US;
}

void engine_disks_tick(struct ls_engine *e)
{
    if (e->now_us >= e->disk.measure_us) {
        measure(e);
    }
}

void engine_disks_announce(struct ls_engine *e)
{
    measure(e);
    engine_reports_send_soon(e);
    engine_reports_tick(e);
}
