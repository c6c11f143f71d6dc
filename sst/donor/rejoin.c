/* What rules out an SST by rejoin.method, and the estimated times of IST and SST. The times only
 * lead to advice: an SST deletes what only this node has, and no node can know all of that. */
#include "sst/donor/rejoin.h"

#include <stdio.h>

#define MIB ((double)(1 << 20))
#define SPACE_FACTOR 1.25 /* the redo log and the write-set log grow during the copy */

static bool has_quorum_without_self(const struct ls_rejoin_facts *f)
{
    const struct ls_config *c = f->config;
    uint32_t weight = ls_config_weight(c), votes = 0;

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];

        if (!ls_uuid_equal(&m->id, &f->self) && m->role == LS_MEMBER_VOTER &&
            (m->no_data || ls_node_is_full(m->state))) {
            votes += ls_member_votes(m, weight);
        }
    }
    return 2 * votes > ls_config_votes(c);
}

const char *ls_rejoin_find_veto(const struct ls_rejoin_facts *f)
{
    if (f->storage_open) {
        return "the server has opened its storage engines already";
    }
    if (f->irreplaceable) {
        return "this database is a recovery source or was restored, and must not be replaced";
    }
    if (f->failed_before) {
        return "the SST of the last start was not completed";
    }
    if (f->mismatch) {
        return "a DDL mismatch is listed, so the donor may differ";
    }
    if (!f->has_donor) {
        return "no donor is free";
    }
    if (!has_quorum_without_self(f)) {
        return "the quorum needs this node, and a failed SST would stop it";
    }
    return NULL;
}

static double copy_rate(const struct ls_rejoin_gap *g)
{
    double bytes = (double)g->bytes;

    if (g->copy_rate > 0) {
        return g->copy_rate;
    }
    return bytes > 0 && bytes < LS_REJOIN_COPY_RATE_MAX * g->seconds ? bytes / g->seconds
                                                                     : LS_REJOIN_COPY_RATE_MAX;
}

/* The rest of the gap is taken to be like the part that has arrived. The node receives it either
 * way: an IST applies meanwhile, and an SST begins afterwards. The donor's database is taken to
 * have grown by all of it. */
struct ls_rejoin_estimate ls_rejoin_estimate(const struct ls_rejoin_gap *g)
{
    double scale =
        g->received > 0 && g->received < g->seqnos ? (double)g->seqnos / (double)g->received : 1;
    double keys = (double)g->keys * scale, bytes = (double)g->bytes * scale;
    double receive_seconds = g->seconds * (scale - 1);
    double apply_seconds = (keys + bytes / LS_REJOIN_BYTES_PER_KEY) / g->apply_rate;
    double copy_bytes = (double)g->data_bytes + bytes;
    double ist_seconds = apply_seconds > receive_seconds ? apply_seconds : receive_seconds;
    double sst_seconds = receive_seconds + LS_REJOIN_SETUP_SECONDS + copy_bytes / copy_rate(g);
    struct ls_rejoin_estimate out = {.sst_faster = sst_seconds * LS_REJOIN_MARGIN < ist_seconds,
                                     .disk_bytes = (uint64_t)(copy_bytes * SPACE_FACTOR)};

    snprintf(out.figures, sizeof(out.figures),
             "IST about %.0f s (%lld seqnos with %.0f keys and %.1f MiB, at %.0f keys/s), SST %s "
             "%.0f s (%.1f MiB at %.1f MiB/s)",
             ist_seconds, (long long)g->seqnos, keys, bytes / MIB, g->apply_rate,
             g->data_bytes > 0 ? "about" : "at least", sst_seconds, copy_bytes / MIB,
             copy_rate(g) / MIB);
    return out;
}
