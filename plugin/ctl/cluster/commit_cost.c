/* Times syncs of a file without a name in the data directory, and empty statements on the other
 * nodes. The estimates count every member but a replica as one vote. */
#include "plugin/ctl/cluster/commit_cost.h"

#include "gcomm/core/config.h"
#include "plugin/ctl/cluster/check.h"
#include "plugin/ctl/cluster/members.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/scratch.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define UNKNOWN (-1.0)
#define SYNCS 9
constexpr int64_t SYNCS_US = 1'000'000;
constexpr size_t BLOCK_BYTES = 4096;
#define ROUND_TRIPS 5

static int ascending(const void *a, const void *b)
{
    double x = *(const double *)a, y = *(const double *)b;

    return (x > y) - (x < y);
}

static double nth_least(double *values, size_t count, size_t n)
{
    qsort(values, count, sizeof(*values), ascending);
    return n < count ? values[n] : UNKNOWN;
}

/* ms: to those of the other members that have answered. */
static double to_quorum(double *ms, size_t count, size_t members)
{
    return members == 1 ? 0 : nth_least(ms, count, members / 2 - 1);
}

static bool write_and_sync(int fd)
{
    static const char block[BLOCK_BYTES] = {1};

    return ls_file_write_at(fd, block, sizeof(block), 0, "", NULL) == LS_OK &&
           ls_file_sync_data(fd, "", NULL) == LS_OK;
}

/* The first sync allocates the block and does not count: the logs are preallocated. */
static double probe_disk(const struct ls_ctl_node *n)
{
    int64_t deadline_us = ls_clock_us() + SYNCS_US;
    double ms[SYNCS];
    size_t count = 0;
    int fd = -1;
    bool ok = ls_ctl_is_local(n) && ls_ctl_variable(n, "datadir")[0] == '/' &&
              ls_scratch_open(ls_ctl_variable(n, "datadir"), &fd, NULL) == LS_OK &&
              write_and_sync(fd);

    while (ok && count < SYNCS && (count == 0 || ls_clock_us() < deadline_us)) {
        int64_t begin_us = ls_clock_us();
        ok = write_and_sync(fd);
        ms[count++] = (double)(ls_clock_us() - begin_us) / 1000;
    }
    ls_file_close(fd);
    return ok ? nth_least(ms, count, count / 2) : UNKNOWN;
}

static double probe_node(struct ls_ctl_node *n)
{
    double ms[ROUND_TRIPS];

    for (size_t i = 0; i < ROUND_TRIPS; i++) {
        int64_t begin_us = ls_clock_us();
        if (n->mysql == NULL || !ls_ctl_exec(n, "DO 0")) {
            return UNKNOWN;
        }
        ms[i] = (double)(ls_clock_us() - begin_us) / 1000;
    }
    return nth_least(ms, ROUND_TRIPS, 0);
}

void ls_cost_probe(const struct ls_ctl_cluster *c, double *sync_ms, double *round_trip_ms)
{
    double ms[LS_MAX_MEMBERS];
    size_t count = 0;

    *sync_ms = *round_trip_ms = UNKNOWN;
    if (c->count == 0 || !ls_ctl_is_local(c->nodes[0])) {
        return;
    }
    *sync_ms = probe_disk(c->nodes[0]);
    for (size_t i = 1; i < c->count && count < LS_MAX_MEMBERS; i++) {
        ms[count] = probe_node(c->nodes[i]);
        count += ms[count] >= 0;
    }
    *round_trip_ms = to_quorum(ms, count, c->count);
}

static double measured_round_trip(const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    double ms[LS_MAX_MEMBERS];
    size_t count = 0, all = 0;

    LS_EACH_MEMBER (m, &members) {
        const json_t *time = json_object_get(m->row, "rtt_ms");
        all += !m->replica;
        if (json_is_number(time) && !m->replica && !m->self && count < LS_MAX_MEMBERS) {
            ms[count++] = json_number_value(time);
        }
    }
    return all > 0 && !ls_ctl_is_replica(n) ? to_quorum(ms, count, all) : UNKNOWN;
}

struct ls_cost ls_cost_after_switch(const struct ls_ctl_node *n)
{
    const char *flush = ls_ctl_variable(n, "innodb_flush_log_at_trx_commit");

    return (struct ls_cost){
        .sync_ms = UNKNOWN,
        .round_trip_ms = UNKNOWN,
        .log_syncs = true,
        .innodb_syncs = strcmp(flush, "1") == 0 || strcmp(flush, "3") == 0,
        .binlog_syncs = strcmp(ls_ctl_variable(n, "log_bin"), "ON") == 0 &&
                        strcmp(ls_ctl_variable(n, "sync_binlog"), "1") == 0,
    };
}

struct ls_cost ls_cost_of_lockstep(const struct ls_ctl_node *n)
{
    struct ls_cost cost = ls_cost_after_switch(n);

    cost.log_syncs = !ls_doctor_option_is(n, "log.sync", "none");
    cost.innodb_syncs = cost.innodb_syncs && !ls_ctl_status_is(n, "lockstep_single_sync", "ON");
    cost.lease = !ls_doctor_option_is(n, "read.mode", "quorum");
    cost.round_trip_ms = measured_round_trip(n);
    cost.sync_ms = ls_doctor_number(n->status, "lockstep_log_sync_ms", UNKNOWN);
    if (!cost.log_syncs && ls_cost_syncs(&cost) > 0) {
        cost.sync_ms = probe_disk(n);
    }
    return cost;
}

unsigned ls_cost_syncs(const struct ls_cost *cost)
{
    return (unsigned)cost->log_syncs + cost->innodb_syncs + cost->binlog_syncs;
}

double ls_cost_commit_ms(const struct ls_cost *cost)
{
    unsigned syncs = ls_cost_syncs(cost);

    if (cost->round_trip_ms < 0 || (syncs > 0 && cost->sync_ms < 0)) {
        return UNKNOWN;
    }
    return cost->round_trip_ms + (syncs > 0 ? syncs * cost->sync_ms : 0);
}

double ls_cost_read_ms(const struct ls_cost *cost)
{
    return cost->lease ? 0 : cost->round_trip_ms;
}
