/* Puts the measured times and each node's settings into words, with the setting that is faster. */
#include "plugin/ctl/cmd/migrate/speed.h"

#include "plugin/ctl/cluster/commit_cost.h"

#include <string.h>

#define MIN_CAUSAL_READS 1000 /* fewer may be those of tools */

static void add_time(struct ls_ctl_buf *b, double ms)
{
    if (ms >= 0) {
        ls_ctl_buf_add(b, " (about %.1f ms)", ms);
    }
}

static void describe_times(struct ls_ctl_buf *b, double sync_ms, double round_trip_ms)
{
    if (sync_ms >= 0) {
        ls_ctl_buf_add(b, "A sync of this node's data disk takes %.2f ms", sync_ms);
    } else {
        ls_ctl_buf_add(b,
                       "The time of a sync is unknown; run this as root on a node to measure it");
    }
    if (round_trip_ms >= 0) {
        ls_ctl_buf_add(b, ". A round trip to a quorum takes %.2f ms", round_trip_ms);
    }
}

static void describe_commit(struct ls_ctl_buf *b, const struct ls_ctl_node *n, struct ls_cost cost)
{
    bool replaced = strcmp(ls_ctl_variable(n, "innodb_flush_log_at_trx_commit"), "1") == 0;

    cost.innodb_syncs = cost.innodb_syncs && !replaced;
    unsigned syncs = ls_cost_syncs(&cost);

    ls_ctl_buf_add(b, "A commit will wait for a round trip and %u sync%s", syncs,
                   syncs == 1 ? "" : "s");
    add_time(b, ls_cost_commit_ms(&cost));
    if (replaced) {
        ls_ctl_buf_add(b, ", as with Galera: the write-set log's sync normally replaces InnoDB's");
        return;
    }
    ls_ctl_buf_add(b, ", one sync more than with Galera");
    if (cost.innodb_syncs) {
        cost.innodb_syncs = false;
        ls_ctl_buf_add(b, ". `migrate switch --tune safe` saves that sync");
        add_time(b, ls_cost_commit_ms(&cost));
        ls_ctl_buf_add(b, " and loses no commit");
    } else {
        ls_ctl_buf_add(b, ", and survive a power cut of all nodes. `migrate switch --tune galera` "
                          "keeps Galera's speed and its risk");
    }
}

static bool reads_causally(const struct ls_ctl_node *n)
{
    return strcmp(ls_ctl_variable(n, "wsrep_sync_wait"), "0") != 0 ||
           ls_ctl_status_number(n, "wsrep_causal_reads", 0) >= MIN_CAUSAL_READS;
}

static void describe_read(struct ls_ctl_buf *b, struct ls_cost cost)
{
    ls_ctl_buf_add(
        b, "Reads use wsrep_sync_wait, and will be answered locally under a lease, which assumes "
           "that clocks never stop. With read.mode=quorum, each waits for a round trip");
    add_time(b, ls_cost_read_ms(&cost));
}

void ls_migrate_speed_notes(const struct ls_ctl_cluster *c,
                            void (*note)(void *ctx, struct ls_ctl_node *n, const char *text),
                            void *ctx)
{
    LS_AUTO_BUF struct ls_ctl_buf times = {};
    double sync_ms, round_trip_ms;

    ls_cost_probe(c, &sync_ms, &round_trip_ms);
    describe_times(&times, sync_ms, round_trip_ms);
    note(ctx, NULL, times.text);
    LS_EACH_NODE (n, c) {
        struct ls_ctl_buf commit = {}, read = {};

        if (n->mysql == NULL || n->provider != LS_CTL_GALERA) {
            continue;
        }
        struct ls_cost cost = ls_cost_after_switch(n);
        cost.sync_ms = sync_ms;
        cost.round_trip_ms = round_trip_ms;
        describe_commit(&commit, n, cost);
        note(ctx, n, commit.text);
        if (reads_causally(n)) {
            describe_read(&read, cost);
            note(ctx, n, read.text);
        }
        ls_ctl_buf_free(&commit);
        ls_ctl_buf_free(&read);
    }
}
