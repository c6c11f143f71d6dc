/* First what rules an SST out, then the option, then the estimated times. Whatever is in doubt
 * counts for the IST, which risks nothing. */
#include "sst/donor/rejoin.h"

#include <stdio.h>

#define MIB ((double)(1 << 20))
#define SPACE_FACTOR 1.25 /* the redo log and the write-set log grow during the copy */
#define SYNCED_WANTED 2   /* the donor, and a node that goes on serving clients */

struct others {
    uint32_t synced; /* with data */
    bool have_quorum;
};

static struct others count_others(const struct ls_rejoin_facts *f)
{
    const struct ls_config *c = f->config;
    uint32_t weight = ls_config_weight(c);
    uint32_t votes = 0, synced = 0;

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i];
        if (ls_uuid_equal(&m->id, &f->self)) {
            continue;
        }
        synced += !m->no_data && !m->stateless && m->state == LS_NODE_SYNCED;
        if (m->role == LS_MEMBER_VOTER && (m->no_data || ls_node_is_full(m->state))) {
            votes += ls_member_votes(m, weight);
        }
    }
    return (struct others){.synced = synced, .have_quorum = 2 * votes > ls_config_votes(c)};
}

/* Why even rejoin.method=sst does not get one; NULL: it does. */
static const char *find_veto(const struct ls_rejoin_facts *f, const struct others *others)
{
    if (f->ist_forced) {
        return "rejoin.method is ist";
    }
    if (f->storage_open) {
        return "the server has opened its storage engines already";
    }
    if (f->irreplaceable) {
        return "this database is a recovery source or was restored, and must not be replaced";
    }
    if (f->failed_before) {
        return "the last start chose an SST, which was not completed";
    }
    if (!f->has_donor) {
        return "no donor is free";
    }
    if (!others->have_quorum) {
        return "the quorum needs this node, and a failed SST would stop it";
    }
    return f->change_open ? "a schema change is open, and donors wait for its end" : NULL;
}

/* Why the node does not choose one by itself; NULL: it may. */
static const char *find_objection(const struct ls_rejoin_facts *f, const struct others *others)
{
    if (f->blocks_donor) {
        return "this wsrep_sst_method, or wsrep_sst_donor_rejects_queries, blocks the donor";
    }
    if (others->synced < SYNCED_WANTED) {
        return "an SST would leave no other node Synced";
    }
    if (f->config->format < LS_FORMAT_EARLY_VOTE) {
        return "this cluster format gives a node no vote during an SST";
    }
    if (f->without_log) {
        return "this database has come without a write-set log, as from a backup";
    }
    if (f->replicates) {
        return "an SST would delete this server's binary log or its replica settings";
    }
    return f->not_kept;
}

static double copy_rate(const struct ls_rejoin_facts *f)
{
    double bytes = (double)f->gap.bytes;

    if (f->copy_rate > 0) {
        return f->copy_rate;
    }
    return bytes > 0 && bytes < LS_REJOIN_COPY_RATE_MAX * f->gap.seconds ? bytes / f->gap.seconds
                                                                         : LS_REJOIN_COPY_RATE_MAX;
}

/* The rest of the gap is taken to be like the part that has arrived. The node receives it either
 * way: an IST applies meanwhile, and an SST begins afterwards. The donor's database is taken to
 * have grown by all of it. */
static void estimate(const struct ls_rejoin_facts *f, struct ls_rejoin_choice *out, char *figures,
                     size_t size)
{
    const struct ls_rejoin_gap *g = &f->gap;
    double scale =
        g->received > 0 && g->received < g->seqnos ? (double)g->seqnos / (double)g->received : 1;
    double keys = (double)g->keys * scale, bytes = (double)g->bytes * scale;
    double receive_seconds = g->seconds * (scale - 1);
    double apply_seconds = (keys + bytes / LS_REJOIN_BYTES_PER_KEY) / f->apply_rate;
    double copy_bytes = (double)f->data_bytes + bytes;

    out->ist_seconds = apply_seconds > receive_seconds ? apply_seconds : receive_seconds;
    out->sst_seconds = receive_seconds + LS_REJOIN_SETUP_SECONDS + copy_bytes / copy_rate(f);
    out->fits = (double)f->free_bytes >= copy_bytes * SPACE_FACTOR;
    snprintf(figures, size,
             "IST about %.0f s (%lld seqnos with %.0f keys and %.1f MiB, at %.0f keys/s), SST %s "
             "%.0f s (%.1f MiB at %.1f MiB/s)",
             out->ist_seconds, (long long)g->seqnos, keys, bytes / MIB, f->apply_rate,
             f->data_bytes > 0 ? "about" : "at least", out->sst_seconds, copy_bytes / MIB,
             copy_rate(f) / MIB);
}

struct ls_rejoin_choice ls_rejoin_choose(const struct ls_rejoin_facts *f)
{
    struct others others = count_others(f);
    struct ls_rejoin_choice out = {0};
    const char *why = find_veto(f, &others);
    char figures[300];

    estimate(f, &out, figures, sizeof(figures));
    if (why == NULL && f->sst_forced) {
        out.sst = true;
        why = "rejoin.method is sst";
    } else if (why == NULL) {
        why = find_objection(f, &others);
    }
    if (why == NULL && f->local_data[0] != '\0') {
        snprintf(out.line, sizeof(out.line),
                 "Rejoining by IST: an SST could lose what only this node has: %s", f->local_data);
        return out;
    }
    if (why == NULL) {
        bool faster = out.sst_seconds * LS_REJOIN_MARGIN < out.ist_seconds;
        out.compared = true;
        out.sst = faster && out.fits;
        why = out.sst  ? "that is clearly faster"
              : faster ? "the disk has no space for a copy beside the present data"
                       : "an SST would not be clearly faster";
    }
    snprintf(out.line, sizeof(out.line), "Rejoining by %s: %s%s%s", out.sst ? "SST" : "IST", why,
             out.compared ? ". Estimates: " : "", out.compared ? figures : "");
    return out;
}
