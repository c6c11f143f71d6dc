/* Finds the listed nodes, exchanges statements with them, and bootstraps; see forming.h. */
#include "gcomm/engine/forming.h"

#include "gcomm/engine/bootstrap.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/peers.h"
#include "gcomm/engine/recovery.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t CHECK_US = 100'000;
constexpr int64_t LOG_AFTER_US = 2'000'000; /* a reason that passes sooner is not logged */
constexpr int64_t LOG_AGAIN_US = 60'000'000;

void ls_engine_expect(struct ls_engine *e, uint32_t nodes, enum ls_forming_kind kind,
                      enum ls_rc (*chosen)(void *ctx, struct ls_error *err), void *ctx)
{
    e->forming.rule = (struct ls_forming){.self = e->identity.id, .expect = nodes, .kind = kind};
    e->forming.chosen = chosen;
    e->forming.chosen_ctx = ctx;
}

bool engine_forming_is_active(const struct ls_engine *e)
{
    return e->forming.rule.kind != LS_FORMING_USED;
}

void engine_forming_start(struct ls_engine *e, const char *const *peers, size_t count)
{
    struct forming *f = &e->forming;

    if (!engine_forming_is_active(e)) {
        return;
    }
    f->list = ls_alloc_array(count, sizeof(*f->list));
    f->places = ls_alloc_array(count, sizeof(*f->places));
    for (f->count = 0; f->count < count; f->count++) {
        f->list[f->count] = ls_strdup(peers[f->count]);
    }
    f->listen_until_us = ls_clock_us() + BOOTSTRAP_LISTEN_US;
    ls_info(
        "This node is empty and has cluster.bootstrap_expect=%u. It joins a cluster if it finds "
        "one. If all nodes in wsrep_cluster_address are empty, the first of them bootstraps",
        f->rule.expect);
}

void engine_forming_destroy(struct ls_engine *e)
{
    for (uint32_t i = 0; i < e->forming.count; i++) {
        free(e->forming.list[i]);
    }
    free(e->forming.list);
    free(e->forming.places);
}

void engine_forming_on_message(struct ls_engine *e, const struct ls_uuid *peer,
                               const struct ls_msg *msg)
{
    struct forming *f = &e->forming;

    if (!engine_forming_is_active(e) || e->left ||
        (msg->type != LS_MSG_EPOCH && msg->type != LS_MSG_WELCOME)) {
        return;
    }
    ls_forming_on_cluster(&f->rule, peer, msg->type == LS_MSG_WELCOME);
    if (f->rule.kind == LS_FORMING_SEEDED) {
        engine_finish(e, "this node has databases for a new cluster, but a cluster of this name "
                         "exists. To join it, empty the data directory");
    } else if (!f->joins) {
        f->joins = true;
        engine_join(e, &ls_uuid_zero);
    }
}

static void find_places(struct ls_engine *e)
{
    struct forming *f = &e->forming;

    for (uint32_t i = 0; i < f->count; i++) {
        const struct ls_uuid id = ls_net_find_node(e->net, f->list[i]);
        const struct engine_peer *p = engine_peers_find(e, &id);

        f->places[i] = (struct ls_forming_place){id, p != NULL && p->up ? p->statement : 0};
    }
}

static void send_statement(struct ls_engine *e, uint64_t statement)
{
    for (size_t i = 0; i < e->peer_count; i++) {
        struct engine_peer *p = &e->peers[i];

        if (p->up && p->statement_sent != statement &&
            ls_net_send_signal(e->net, &p->id, LS_SIGNAL_EMPTY, statement) == LS_OK) {
            p->statement_sent = statement;
        }
    }
}

static const char *reason_at_place(uint8_t decision)
{
    switch (decision) {
    case LS_FORMING_UNREACHED:
        return "is not connected, or its name stands for several nodes. It may have data";
    case LS_FORMING_TWICE:
        return "leads to the same node as an earlier entry of wsrep_cluster_address";
    case LS_FORMING_MISPLACED:
        return "is this node, which had another place in wsrep_cluster_address before. Restart it, "
               "with an empty data directory";
    case LS_FORMING_NOT_EMPTY:
        return "is not empty, has seen a cluster, or lacks cluster.bootstrap_expect. See its log";
    case LS_FORMING_OTHER_ROSTER:
        return "is empty, but does not reach the same nodes in the same order. See its log";
    default:
        return "is the first in wsrep_cluster_address, and bootstraps the cluster";
    }
}

static void log_wait(struct ls_engine *e, const struct ls_forming_step *step)
{
    struct forming *f = &e->forming;

    if (step->decision != f->last.decision || step->place != f->last.place) {
        f->last = *step;
        f->log_us = e->now_us + LOG_AFTER_US;
    }
    if (e->now_us < f->log_us || step->decision == LS_FORMING_OVER) {
        return;
    }
    f->log_us = e->now_us + LOG_AGAIN_US;
    if (step->decision == LS_FORMING_UNLISTED) {
        ls_info(
            "Neither joining nor bootstrapping: no entry of wsrep_cluster_address leads to this "
            "node. With cluster.bootstrap_expect, every node must be in the list of every node");
    } else if (step->decision == LS_FORMING_COUNT) {
        ls_info("Not bootstrapping a new cluster: wsrep_cluster_address lists %u nodes, and "
                "cluster.bootstrap_expect is %u. This node only joins an existing cluster",
                f->count, f->rule.expect);
    } else {
        ls_info("Not bootstrapping a new cluster: %s %s", f->list[step->place],
                reason_at_place(step->decision));
    }
}

static void bootstrap(struct ls_engine *e)
{
    ls_info(
        "All %u nodes in wsrep_cluster_address are empty and reach each other, and this node is "
        "the first of them",
        e->forming.count);
    e->forming.rule.kind = LS_FORMING_USED;
    e->bootstrap.requested = e->bootstrap.announce = true;
    engine_recovery_prepare_bootstrap(e);
    engine_bootstrap_now(e, NULL);
}

/* A server without system tables would abort once it is primary, and leave a cluster behind. */
static void ask_for_tables(struct ls_engine *e)
{
    struct ls_error err = {};

    engine_finish(e,
                  e->forming.chosen(e->forming.chosen_ctx, &err) != LS_OK
                      ? err.text
                      : "all nodes are empty and this one is to bootstrap the cluster, but it has "
                        "no system tables. Create them with mariadb-install-db, and start again");
}

void engine_forming_tick(struct ls_engine *e)
{
    struct forming *f = &e->forming;

    if (!engine_forming_is_active(e) || e->left || e->now_us < f->check_us) {
        return;
    }
    f->check_us = e->now_us + CHECK_US;
    find_places(e);
    const struct ls_forming_step step = ls_forming_decide(&f->rule, f->places, f->count);
    bool chosen = step.decision == LS_FORMING_BOOTSTRAP || step.decision == LS_FORMING_INSTALL;

    /* No part of the proof: members that the list lacks get a moment to dial this node. */
    if (chosen && e->now_us < f->listen_until_us) {
        return;
    }
    send_statement(e, step.statement);
    if (step.decision == LS_FORMING_BOOTSTRAP) {
        bootstrap(e);
    } else if (step.decision == LS_FORMING_INSTALL) {
        ask_for_tables(e);
    } else if (step.decision == LS_FORMING_OVER) {
        f->rule.kind = LS_FORMING_USED;
    } else {
        log_wait(e, &step);
    }
}
