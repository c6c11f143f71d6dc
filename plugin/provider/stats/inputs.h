/* The state of the node from which variables.c makes its values. Values that must agree
 * with each other are read together. */
#ifndef LS_PROVIDER_STATS_INPUTS_H
#define LS_PROVIDER_STATS_INPUTS_H

#include "plugin/provider/node/commit_wait.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/stats/members.h"

struct ls_inputs_log {
    bool is_read;
    int64_t first_seqno; /* -1: there is no log */
    struct ls_log_stats stats;
};

struct ls_inputs_list {
    json_t *first; /* as many as a variable holds */
    size_t count;  /* all */
};

struct ls_inputs_differences {
    struct ls_inputs_list list;
    int64_t compared; /* the list has the results up to this seqno */
};

struct ls_inputs_wait {
    bool is_read;
    char text[LS_COMMIT_WAIT_SIZE];
    unsigned long blocker; /* the connection that the text names, or 0 */
};

struct ls_inputs {
    struct ls_provider *p;
    const struct ls_members *all;

    /* Copied under the provider's `lock`. */
    const char *log_sync, *ack_level, *read_mode;
    bool left_flow, apply_stalled;
    bool may_write;            /* it has been Synced in the present component */
    struct ls_fitness fitness; /* zero until the node has joined */
    char apply_wait[LS_APPLY_WAIT_SIZE];
    char cluster_address[sizeof(((struct ls_provider *)NULL)->cluster.address)];
    char fenced_by[sizeof(((struct ls_provider *)NULL)->cluster.fenced_by)];

    /* Read at the first call of their functions below. */
    struct ls_inputs_log log;
    struct ls_inputs_differences differences;
    struct ls_inputs_list discarded;
    struct ls_inputs_wait commit_wait;
};

/* Fills in *in, which refers to `all` until ls_inputs_end() frees its lists. */
void ls_inputs_begin(struct ls_inputs *in, struct ls_provider *p, const struct ls_members *all);
void ls_inputs_end(struct ls_inputs *in);

const struct ls_inputs_log *ls_inputs_log(struct ls_inputs *in);
const struct ls_inputs_differences *ls_inputs_differences(struct ls_inputs *in);
const struct ls_inputs_list *ls_inputs_discarded(struct ls_inputs *in);
const struct ls_inputs_wait *ls_inputs_commit_wait(struct ls_inputs *in);

#endif
