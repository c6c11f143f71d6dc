/* What a sample means for a load balancer. A pure function. */
#ifndef LS_HEALTH_VERDICT_H
#define LS_HEALTH_VERDICT_H

#include "plugin/health/sample.h"
#include "plugin/problems/facts.h"

struct ls_health_policy {
    bool available_when_donor;     /* a donor, or desynced, still counts as up */
    bool available_when_read_only; /* so does a server with read_only */
    int64_t max_lag;               /* write-sets in the receive queue; 0: any number will do */
    double max_lag_s;              /* how old the data of a reader may be; 0: LS_LAG_LIMIT_S */
};

#define LS_HEALTH_REASONS 12
constexpr size_t LS_HEALTH_REASON_SIZE = 320;

struct ls_health_verdict {
    bool answers; /* the server does at all */
    bool up;      /* send traffic, writes too: what clustercheck answers */
    bool donor;   /* is the donor of an SST, or was desynced */
    bool writer;  /* the one that a cluster with a single writer should write to */
    bool replica; /* up but for read_only, and not the writer, unless no other could be one */
    /* Whether it can serve its open sessions, whatever the above say. */
    bool keeps_readers, keeps_writers;
    size_t count; /* why it is not up, or only partly; for people */
    char reasons[LS_HEALTH_REASONS][LS_HEALTH_REASON_SIZE];
};

/* disabled: the file that takes this server out of rotation is there. */
void ls_health_judge(const struct ls_health_sample *s, const struct ls_health_policy *policy,
                     bool disabled, struct ls_health_verdict *out);
/* Adds the fields of /health that say what is wrong with the node and with its cluster. */
void ls_health_add_problems(json_t *o, const struct ls_health_sample *s,
                            const struct ls_health_policy *policy, bool disabled);
/* Valid as long as the sample. */
struct ls_facts ls_health_facts(const struct ls_health_sample *s);

#endif
