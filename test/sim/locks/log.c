/* The log: views, the order of submissions, and certification. */
#include "test/sim/locks/model.h"

#include "wsrep/base/assert.h"

#include <stdio.h>

static struct entry *append(struct world *w, const struct entry *e)
{
    LS_ASSERT(w->last + 1 < ENTRIES_MAX);
    struct entry *at = &w->log[++w->last];

    *at = *e;
    at->seqno = at[-1].seqno + (e->type != ENTRY_RECORD);
    return at;
}

void log_view(struct world *w, unsigned removed, unsigned admitted, bool toggles)
{
    const struct ls_lock_view before = w->view;
    struct entry *e = append(w, &(struct entry){.type = ENTRY_VIEW});

    ls_cert_view(w->cert, e->seqno);
    w->view.count = 0;
    for (uint32_t i = 0; i < before.count; i++) {
        const unsigned n = before.members[i].id.b[0] - 1U;
        if (((removed | admitted) >> n & 1) == 0) {
            w->view.members[w->view.count++] = before.members[i];
        } else {
            w->incarnations[n] = 0;
        }
    }
    for (unsigned n = 0; n < NODES; n++) {
        const struct ls_uuid id = id_of(n);
        if ((admitted >> n & 1) != 0) {
            w->view.members[w->view.count++] = (struct ls_lock_member){id, w->last};
            e->admitted[n] = w->incarnations[n] = w->nodes[n].incarnation;
            ls_cert_admit(w->cert, &id);
        }
    }
    if (toggles) {
        w->view.transparent_since = before.transparent_since == 0 ? e->seqno : 0;
    }
    e->view = w->view;
    oracle_view(w, &before);
    e->digest = oracle_digest(&w->bids);
    if (w->verbose) {
        printf("%llu: view removes %#x, admits %#x, on since %lld\n", (unsigned long long)w->last,
               removed, admitted, (long long)w->view.transparent_since);
    }
}

struct entry *log_submit(struct world *w, unsigned node)
{
    LS_ASSERT(w->flight_count < FLIGHTS_MAX);
    struct entry *e = &w->flights[w->flight_count++];

    *e = (struct entry){.node = node, .incarnation = w->nodes[node].incarnation};
    return e;
}

static bool certify(struct world *w, const struct entry *e)
{
    const struct ls_ws_view view = {
        .header = {.flags = e->flags, .last_seen = e->last_seen, .pa_range = LS_WS_PA_RANGE_MAX}};
    const struct ls_uuid source = id_of(e->node);
    struct ls_cert_result result;

    ls_cert_test(w->cert, e->seqno, &source, &view, &result);
    return result.pass;
}

/* What is not of a member waits for its node's return, or is dropped. */
void log_order_one(struct world *w)
{
    if (w->flight_count == 0) {
        return;
    }
    struct entry *flight = &w->flights[below(w, w->flight_count)];
    const bool is_of_member = w->incarnations[flight->node] == flight->incarnation;

    if (!is_of_member && below(w, 16) != 0) {
        return;
    }
    if (is_of_member && !(flight->may_vanish && below(w, 4) == 0)) {
        struct entry *e = append(w, flight);
        if (e->type == ENTRY_RECORD) {
            oracle_record(w, e);
        } else if (certify(w, e)) {
            oracle_commit(w, e);
        } else {
            w->refused_commits++;
        }
        e->digest = oracle_digest(&w->bids);
    } else if (flight->type == ENTRY_COMMIT && !flight->may_vanish) { /* its outcome is unknown */
        w->nodes[flight->node].sessions[flight->session].commits = false;
    }
    *flight = w->flights[--w->flight_count];
}
