/* An IST is the ordered stream itself. This file only logs its start and measures its
 * progress. */
#include "plugin/provider/node/ist.h"

#include "plugin/provider/mariadb/server/abi/services.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>

void ls_ist_begin(struct ls_provider *p, int64_t position, int64_t last)
{
    ls_info(
        "This node is at seqno %lld. It receives the missing write-sets up to seqno %lld by IST.",
        (long long)position, (long long)last);
    if (last > position) {
        ls_info("Receiving IST: %lld write-sets, seqnos %lld-%lld", (long long)(last - position),
                (long long)position + 1, (long long)last);
        ls_timeline_add(&p->timeline, "transfer", LS_TIMELINE_INFO,
                        "This node receives seqnos %lld to %lld by IST", (long long)position + 1,
                        (long long)last);
    }
    ls_mutex_lock(&p->lock);
    p->state.ist.running = true;
    p->state.ist.base = position;
    p->state.ist.meter = (struct ls_meter){};
    ls_meter_start(&p->state.ist.meter, LS_METER_APPLYING, ls_clock_us());
    p->state.ist.meter.sst_faster = p->state.ist.sst_faster;
    p->state.ist.sst_faster = false;
    ls_mutex_unlock(&p->lock);
}

bool ls_ist_end(struct ls_provider *p)
{
    bool was = p->state.ist.running;

    p->state.ist.running = false;
    return was;
}

/* `lock` is held. False: there is nothing to show. */
static bool update(struct ls_provider *p, int64_t applied)
{
    struct ls_ist *ist = &p->state.ist;
    int64_t all = p->cluster.joined_seqno - ist->base, done = applied - ist->base;

    if (!ist->running || all <= 0 || done < 0) {
        return false;
    }
    ist->meter.total = (uint64_t)all;
    ist->meter.done = (uint64_t)(done < all ? done : all);
    return true;
}

void ls_ist_get(struct ls_provider *p, struct ls_meter *out)
{
    int64_t applied = ls_monitor_position(&p->apply_order);

    ls_mutex_lock(&p->lock);
    *out = update(p, applied) ? p->state.ist.meter : (struct ls_meter){.phase = LS_METER_OFF};
    ls_mutex_unlock(&p->lock);
}

void ls_ist_log_progress(struct ls_provider *p)
{
    int64_t applied = ls_monitor_position(&p->apply_order);

    ls_mutex_lock(&p->lock);
    bool due = update(p, applied) && ls_meter_sample(&p->state.ist.meter, ls_clock_us());
    struct ls_meter m = p->state.ist.meter;
    ls_mutex_unlock(&p->lock);
    if (due && m.done < m.total) {
        long long done = (long long)m.done, all = (long long)m.total;
        char json[160], text[LS_METER_TEXT_SIZE];

        /* The first sentence is Galera's, which log analysers read. */
        ls_info("Receiving IST... %.1f%% (%lld/%lld events) complete. %s",
                100.0 * (double)done / (double)all, done, all, ls_meter_text(&m, text));
        /* for wsrep_status_file, of MariaDB 11 */
        snprintf(json, sizeof(json),
                 "{\"from\": %d, \"to\": %d, \"total\": %lld, \"done\": %lld, \"undefined\": -1}",
                 WSREP_MEMBER_JOINER, WSREP_MEMBER_JOINED, all, done);
        ls_services_event("progress", json);
    }
}
