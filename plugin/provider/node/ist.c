/* An IST is the ordered stream itself. This file only logs its start, and its progress every ten
 * seconds. */
#include "plugin/provider/node/ist.h"

#include "plugin/provider/mariadb/services.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>

#define TELL_INTERVAL_US 10000000

void ls_ist_begin(struct ls_provider *p, int64_t position, int64_t last)
{
    ls_info(
        "This node is at seqno %lld. It receives the missing write-sets up to seqno %lld by IST.",
        (long long)position, (long long)last);
    if (last > position) {
        ls_info("Receiving IST: %lld write-sets, seqnos %lld-%lld", (long long)(last - position),
                (long long)position + 1, (long long)last);
    }
    ls_mutex_lock(&p->lock);
    p->state.ist = (struct ls_ist){
        .running = true, .base = position, .next_us = ls_clock_us() + TELL_INTERVAL_US};
    ls_mutex_unlock(&p->lock);
}

bool ls_ist_end(struct ls_provider *p)
{
    bool was = p->state.ist.running;

    p->state.ist.running = false;
    return was;
}

void ls_ist_log_progress(struct ls_provider *p)
{
    int64_t applied = ls_monitor_position(&p->apply_order);
    int64_t now_us = ls_clock_us();

    ls_mutex_lock(&p->lock);
    int64_t all = p->cluster.joined_seqno - p->state.ist.base;
    int64_t done = applied - p->state.ist.base;
    bool due = p->state.ist.running && now_us >= p->state.ist.next_us && done >= 0 && done < all;
    if (due) {
        p->state.ist.next_us = now_us + TELL_INTERVAL_US;
    }
    ls_mutex_unlock(&p->lock);
    if (due) {
        char json[160];

        ls_info("Receiving IST... %.1f%% (%lld/%lld events) complete.",
                100.0 * (double)done / (double)all, (long long)done, (long long)all);
        /* for wsrep_status_file, of MariaDB 11 */
        snprintf(json, sizeof(json),
                 "{\"from\": %d, \"to\": %d, \"total\": %lld, \"done\": %lld, \"undefined\": -1}",
                 WSREP_MEMBER_JOINER, WSREP_MEMBER_JOINED, (long long)all, (long long)done);
        ls_services_event("progress", json);
    }
}
