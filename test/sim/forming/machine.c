/* A node of ls-forming. Mirrors gcomm/engine/forming.c, plugin/provider/connect.c and the
 * container's entrypoint, and has the oracles `second` and `kept`. */
#include "test/sim/forming/model.h"

#include <stdio.h>
#include <string.h>

static void note(const struct world *w, unsigned i, const char *what)
{
    if (w->verbose) {
        printf("machine %u %s\n", i, what);
    }
}

static void find(struct world *w, const char *oracle)
{
    w->finding = w->finding != NULL ? w->finding : oracle;
}

static enum ls_forming_kind judge(const struct world *w, const struct disk *d)
{
    const struct ls_gtid none = {.seqno = LS_SEQNO_UNDEFINED};
    struct ls_uuid group = {};
    struct ls_start_plan plan;

    memcpy(&group, &d->cluster, sizeof(d->cluster));
    const struct ls_start_evidence ev = {
        .position = d->grastate ? (struct ls_gtid){group, 1} : none,
        .data = {.saved = d->grastate  ? LS_SAVED_OURS
                          : d->started ? LS_SAVED_NEVER
                                       : LS_SAVED_MISSING,
                 .stored_asked = true,
                 .stored = none,
                 .view_asked = true},
        .files = {.identity = d->log || d->started ? LS_FOUND_WHOLE : LS_FOUND_MISSING,
                  .log = LS_FOUND_WHOLE,
                  .beside_database = true,
                  .member_group = d->log ? group : ls_uuid_zero,
                  .last = {.index = d->log, .seqno = d->log},
                  .last_commit = LS_SEQNO_UNDEFINED},
    };
    const struct ls_forming_disk disk = {
        .system_tables = d->system_tables,
        .databases = (d->standalone || d->seeded) && w->plant != PLANT_IGNORE_DATABASES,
        .used = d->cluster != 0,
        .chosen = d->chosen,
    };
    ls_start_decide(&ev, &plan);
    return ls_forming_classify(&ev, &plan, &disk);
}

void machine_start(struct world *w, unsigned i)
{
    struct machine *m = &w->machines[i];

    if (m->running) {
        return;
    }
    *m = (struct machine){.disk = m->disk, .listed = w->listed};
    m->rule = (struct ls_forming){
        .self = ls_uuid_generate(&w->rng), .expect = w->expect, .kind = judge(w, &m->disk)};
    m->running = m->rule.kind != LS_FORMING_STANDALONE;
    m->cluster = m->disk.grastate ? m->disk.cluster : 0;
    m->disk.started = !m->disk.grastate && !m->disk.log;
    m->disk.log = m->disk.grastate;
    for (unsigned k = 0; k < MACHINES; k++) {
        m->resolves[k] = k;
    }
    note(w, i, m->running ? "starts" : "refuses to start");
}

void machine_stop(struct world *w, unsigned i)
{
    if (w->machines[i].running) {
        note(w, i, "stops");
    }
    w->machines[i] = (struct machine){.disk = w->machines[i].disk};
}

void machine_connect(struct world *w, unsigned i, unsigned j)
{
    struct machine *a = &w->machines[i];
    struct machine *b = &w->machines[j];

    if (i != j && a->running && b->running && a->links[j].serial == 0 && b->links[i].serial == 0) {
        w->connections++;
        a->links[j] = (struct link){.peer = b->rule.self, .serial = w->connections};
        b->links[i] = (struct link){.peer = a->rule.self, .serial = w->connections};
    }
}

static bool is_alive(const struct world *w, unsigned i, unsigned j)
{
    unsigned serial = w->machines[i].links[j].serial;

    return serial != 0 && serial == w->machines[j].links[i].serial;
}

void machine_notice(struct world *w, unsigned i, unsigned j)
{
    if (!is_alive(w, i, j)) {
        w->machines[i].links[j] = (struct link){};
    }
}

static bool send_to(struct world *w, unsigned i, unsigned j, struct message message)
{
    struct link *far = &w->machines[j].links[i];

    if (!is_alive(w, i, j) || far->queued == QUEUE_SIZE) {
        return false;
    }
    far->queue[far->queued++] = message;
    return true;
}

void machine_receive(struct world *w, unsigned i, unsigned j)
{
    struct machine *m = &w->machines[i];
    struct link *l = &m->links[j];

    if (l->queued == 0) {
        return;
    }
    const struct message message = l->queue[0];
    memmove(l->queue, l->queue + 1, --l->queued * sizeof(l->queue[0]));
    if (!message.epoch) {
        l->statement = message.statement;
        return;
    }
    l->heard = true;
    ls_forming_on_cluster(&m->rule, &l->peer, false);
    if (m->rule.kind == LS_FORMING_SEEDED) {
        machine_stop(w, i);
    }
}

static struct ls_forming_place place_at(const struct machine *m, unsigned i, unsigned at)
{
    return at == i ? (struct ls_forming_place){.id = m->rule.self}
                   : (struct ls_forming_place){m->links[at].peer, m->links[at].statement};
}

static struct ls_forming_step decide(struct world *w, unsigned i)
{
    struct machine *m = &w->machines[i];
    struct ls_forming_place places[MACHINES] = {};
    unsigned count = m->listed;

    for (unsigned k = 0; k < count; k++) {
        places[k] = place_at(m, i, m->resolves[k]);
    }
    if (w->plant == PLANT_COUNT_ANY) {
        count = 0;
        for (unsigned k = 0; k < MACHINES && count < m->rule.expect; k++) {
            if (k == i || m->links[k].statement != LS_FORMING_SILENT) {
                places[count++] = place_at(m, i, k);
            }
        }
    }
    if (w->plant == PLANT_TRUST_STALE) {
        uint64_t own = ls_forming_decide(&m->rule, places, count).statement;
        for (unsigned k = 0; k < count; k++) {
            places[k].statement = places[k].statement != LS_FORMING_SILENT ? own : 0;
        }
    }
    return ls_forming_decide(&m->rule, places, count);
}

static void bootstrap(struct world *w, unsigned i)
{
    note(w, i, "bootstraps");
    for (unsigned k = 0; k < MACHINES; k++) {
        if (w->machines[k].cluster != 0 || w->machines[k].disk.cluster != 0) {
            find(w, "second");
        }
    }
    w->machines[i].cluster = ++w->clusters;
    w->machines[i].rule.kind = LS_FORMING_USED;
}

/* A bootstrap reaches the disk one step later, so a crash can come between. */
void machine_tick(struct world *w, unsigned i)
{
    struct machine *m = &w->machines[i];

    if (!m->running) {
        return;
    }
    if (m->cluster != 0) {
        m->disk = (struct disk){
            .system_tables = true, .log = true, .grastate = true, .cluster = m->cluster};
    }
    const struct ls_forming_step step = decide(w, i);
    if (step.decision == LS_FORMING_BOOTSTRAP) {
        bootstrap(w, i);
    } else if (step.decision == LS_FORMING_INSTALL) {
        note(w, i, "is chosen, and creates its databases");
        m->disk.chosen = m->disk.system_tables = true;
        m->disk.seeded = ls_prng_chance(&w->rng, 1, 2);
        machine_stop(w, i);
        return;
    }
    for (unsigned j = 0; j < MACHINES; j++) {
        struct link *l = &m->links[j];

        if (l->sent != step.statement &&
            send_to(w, i, j, (struct message){.statement = step.statement})) {
            l->sent = step.statement;
        }
        if (m->cluster != 0 && !l->announced) {
            l->announced = send_to(w, i, j, (struct message){.epoch = true});
        }
    }
}

void machine_join(struct world *w, unsigned i, unsigned j)
{
    struct machine *m = &w->machines[i];
    const struct machine *donor = &w->machines[j];

    if (m->cluster != 0 || !is_alive(w, i, j) || !m->links[j].heard || !donor->disk.grastate ||
        (!ls_forming_may_join(&m->rule) && w->plant != PLANT_JOIN_UNLISTED)) {
        return;
    }
    note(w, i, "receives an SST");
    if (m->disk.standalone || m->disk.seeded) {
        find(w, "kept");
    }
    ls_forming_on_cluster(&m->rule, &donor->rule.self, true);
    m->cluster = donor->cluster;
    machine_tick(w, i);
}
