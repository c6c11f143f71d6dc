/* See sites.h. A takeover forks the history. The one order then follows the new site, and the
 * oracles for it pass over the nodes that are *apart* until that site admits them. */
#include "test/sim/sites.h"

#include "gcomm/core/expected.h"
#include "gcomm/core/start.h"
#include "test/sim/fault.h"
#include "test/sim/hands.h"
#include "test/sim/host.h"
#include "test/sim/server.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define STEP_US 20000
#define ONE_WAY_US 40000
#define REQUEST_US 3000000 /* no disk is lost while a request may still take effect */
#define WELL_US 60000000
#define SWITCH_US 2000000
#define FROZEN_US 300000 /* twice this is less than a request lasts */
#define TAKEOVER_US 90000000
#define SETTLED_US 3000000 /* a process has met its peers by then */

static bool is_standby(const struct ls_node *n)
{
    return strcmp(n->site, "b") == 0;
}

/* One machine of the first site may be a reporting replica. */
void ls_sites_create(struct ls_world *w)
{
    static const char *const places[] = {"a", "b", "c"};

    for (int i = 0; i < w->count; i++) {
        struct ls_node *n = &w->nodes[i];

        snprintf(n->site, sizeof(n->site), "%s", places[n->arbiter ? (int)(w->seed % 3) : i % 2]);
        n->asks_replica = is_standby(n) && !n->arbiter;
    }
    w->nodes[2].asks_replica |= !w->nodes[2].arbiter && ls_world_chance(w, 0.3);
    for (int a = 0; a < w->count; a++) {
        for (int b = 0; b < w->count; b++) {
            if (strcmp(w->nodes[a].site, w->nodes[b].site) != 0) {
                w->net.dir[a][b].latency_us = ONE_WAY_US;
            }
        }
    }
    w->profile.latency_max_us = ONE_WAY_US;
}

static void ask_switch(struct ls_node *asked, const struct ls_node *target)
{
    struct ls_event ev = {.type = LS_EV_SWITCH_SITE, .u.id = target->disk.id};

    ls_world_trace(asked->world, asked, "--- site %s is to have the votes", target->site);
    ls_host_step(asked, &ev);
}

/* A machine that first joins after a switchover gets its role by where the votes are then. */
static bool are_all_known(const struct ls_world *w)
{
    uint32_t known = w->config.missing_count;

    for (uint32_t i = 0; i < w->config.count; i++) {
        known += w->config.members[i].expected;
    }
    return known >= (uint32_t)w->count;
}

void ls_sites_switch(struct ls_world *w)
{
    struct ls_node *asked = ls_fault_random_node(w), *target = ls_fault_random_node(w);

    if (asked->running && !asked->paused && are_all_known(w) && ls_fault_undo_room(w, 1)) {
        ls_fault_undo_at(w, LS_UNDO_ROLE, target->slot, 0, REQUEST_US);
        ask_switch(asked, target);
    }
}

/* ---- what is decided ---- */

/* Whatever was down meanwhile: the nodes with data that are no replicas are those of the primary
 * site, but for a reporting one. An arbitrator follows its site, unless that has no data. */
void ls_sites_check_decided(struct ls_world *w, const struct ls_entry *e)
{
    struct ls_config c;

    if (!w->profile.sites || e->type != LS_ENTRY_CONFIG ||
        ls_config_decode(e->payload, e->size, &c, NULL) != LS_OK) {
        return;
    }
    const char *primary = c.primary_site[0] != '\0' ? c.primary_site : "a";
    w->stats.switchovers +=
        !c.is_bootstrap && strcmp(c.primary_site, w->oracle.members.primary_site) != 0;
    for (uint32_t i = 0; i < c.count; i++) {
        const struct ls_member *m = &c.members[i];
        const struct ls_node *n = &w->nodes[m->id.b[15]];
        bool reporting = n->asks_replica && !is_standby(n);
        bool votes = strcmp(n->site, "c") == 0 || (strcmp(n->site, primary) == 0 && !reporting);

        /* An arbitrator that joins before the rest of its site cannot know that it is a standby. */
        if (votes == (m->replica != 0) && !(n->arbiter && is_standby(n) && !m->replica)) {
            ls_oracle_fail(&w->oracle, "site: %s of site %s is %s at index %" PRIu64 ", under %s",
                           m->name, n->site, m->replica ? "a replica" : "no replica", e->index,
                           primary);
        }
    }
}

/* ---- the fork ---- */

static struct ls_core_status status_of(const struct ls_node *n)
{
    struct ls_core_status st;

    ls_core_get_status(n->core, &st);
    return st;
}

static void note_left_out(struct ls_world *w, uint64_t index, struct ls_hash128 chain)
{
    struct ls_sim_takeover *t = &w->takeover;

    if (t->left_out_count < sizeof(t->left_out) / sizeof(t->left_out[0])) {
        t->left_out[t->left_out_count++] = (struct ls_log_pos){.index = index, .chain = chain};
    }
}

void ls_sites_acknowledged(struct ls_node *n, uint64_t index)
{
    const struct ls_disk_entry *d = ls_disk_find(&n->disk, index);

    if (n->world->oracle.apart[n->slot] && d != NULL) {
        note_left_out(n->world, index, d->e.chain);
    }
}

static bool is_settled(const struct ls_node *n)
{
    return n->running && n->world->now - n->troubled_at > SETTLED_US;
}

/* A takeover keeps what any node has that it can reach. */
static void check_advanced(struct ls_world *w, const struct ls_node *source, uint64_t kept)
{
    for (int i = 0; i < w->count && w->takeover.well && is_settled(source); i++) {
        const struct ls_node *n = &w->nodes[i];

        if (is_settled(n) && source->up[i] && !w->oracle.apart[i] && n->srv.commit > kept) {
            ls_oracle_fail(&w->oracle,
                           "advanced: n%d takes over after index %" PRIu64 ", n%d has %" PRIu64,
                           source->slot, kept, i, n->srv.commit);
        }
    }
}

/* The actions of the step may append it yet. */
static bool will_hold(const struct ls_node *n, uint64_t index, struct ls_hash128 chain)
{
    const struct ls_disk_entry *d = ls_disk_find(&n->disk, index);
    size_t count;
    const struct ls_action *a = ls_core_actions(n->core, &count);

    while (count-- > 0) {
        if (a[count].type == LS_ACT_APPEND && a[count].u.append.entry.index == index) {
            return ls_hash128_equal(a[count].u.append.entry.chain, chain);
        }
    }
    return d != NULL && ls_hash128_equal(d->e.chain, chain);
}

/* Takes back the part of the one order that the source lacks. */
static void fork_history(struct ls_world *w, const struct ls_node *source,
                         const struct ls_core_status *st)
{
    struct ls_oracle *o = &w->oracle;
    uint64_t kept = o->order_count;

    check_advanced(w, source, st->last.index - 1);
    while (kept > ls_disk_base(&source->disk).index &&
           !will_hold(source, kept, o->order[kept - 1].chain)) {
        kept--;
    }
    for (uint32_t i = 0; i < o->sub_count; i++) {
        struct ls_submit_record *r = &o->subs[i];

        if (r->index > kept && r->fate == LS_FATE_ACKED &&
            o->order[r->index - 1].type == LS_ENTRY_WRITESET) {
            note_left_out(w, r->index, o->order[r->index - 1].chain);
        }
    }
    ls_oracle_rewind(o, kept);
    w->config_index = 0;
    w->writer_at = 0;
    w->takeover.epoch = st->config->epoch;
    w->stats.takeovers++;
    for (int i = 0; i < w->count; i++) {
        o->apart[i] = true;
    }
}

void ls_sites_stepped(struct ls_node *n)
{
    struct ls_world *w = n->world;

    if (!w->profile.sites) {
        return;
    }
    struct ls_core_status st = status_of(n);
    if (st.config->epoch / LS_EPOCH_LEAP > w->takeover.epoch / LS_EPOCH_LEAP) {
        fork_history(w, n, &st);
    }
    w->oracle.apart[n->slot] = st.config->epoch < w->takeover.epoch;
    if (st.primary && st.config->epoch < n->heard_epoch) {
        ls_oracle_fail(&w->oracle, "fence: n%d has met the takeover, and is primary without it",
                       n->slot);
    }
}

void ls_sites_check_dropped(struct ls_node *n, uint64_t index)
{
    const struct ls_sim_takeover *t = &n->world->takeover;

    if (n->arbiter || n->world->oracle.apart[n->slot]) {
        return;
    }
    for (uint32_t i = 0; i < t->left_out_count; i++) {
        const struct ls_disk_entry *d = ls_disk_find(&n->disk, t->left_out[i].index);

        if (d != NULL && d->e.index >= index && d->e.seqno > n->discard &&
            ls_hash128_equal(d->e.chain, t->left_out[i].chain)) {
            ls_oracle_fail(&n->world->oracle,
                           "kept: n%d drops the acknowledged seqno %" PRId64 " unasked", n->slot,
                           d->e.seqno);
        }
    }
}

/* ---- the host ---- */

static int64_t last_writeset(const struct ls_node *n)
{
    const struct ls_disk_entry *d;

    if (status_of(n).database_seqno > ls_disk_last(&n->disk).seqno) {
        return status_of(n).database_seqno;
    }
    for (uint64_t i = ls_disk_last(&n->disk).index; (d = ls_disk_find(&n->disk, i)) != NULL; i--) {
        if (d->e.type == LS_ENTRY_WRITESET && d->e.verdict != LS_VERDICT_FAIL &&
            (d->e.verdict != LS_VERDICT_UNKNOWN || n->world->plant != LS_PLANT_DROP_UNCERTIFIED)) {
            return d->e.seqno;
        }
    }
    return LS_SEQNO_UNDEFINED;
}

/* As gcomm/engine/joining.c. After a refusal the operator names the commits, and restarts it. */
static bool may_be_replaced(struct ls_node *n, const struct ls_msg *m)
{
    const struct ls_config *config = m->u.welcome.config, *own = status_of(n).config;
    const struct ls_start_evidence ev = {.permit = {n->world->group, n->discard}};
    const struct ls_start_answer answer = {
        .joined = {config->group, m->u.welcome.joined_pos.seqno},
        .rank = ls_epoch_rank(config->epoch, &config->epoch_id),
        .takeover = config->takeover,
        .continued = m->u.welcome.from_log ? m->u.welcome.base.seqno : 0,
    };
    struct ls_start_plan plan;

    if (n->arbiter || n->world->plant == LS_PLANT_DISCARD_UNASKED ||
        !ls_start_taken_over(&ev, &answer, ls_epoch_rank(own->epoch, &own->epoch_id),
                             last_writeset(n), &plan) ||
        plan.action != LS_START_REFUSE) {
        return true;
    }
    ls_world_trace(n->world, n, "--- %s", plan.text);
    ls_host_stop(n);
    n->discard = plan.position.seqno;
    n->start_at = n->world->now + ls_world_between(n->world, 200000, 8000000);
    n->world->stats.discards++;
    return false;
}

bool ls_sites_may_receive(struct ls_node *n, const struct ls_uuid *from, struct ls_msg *m)
{
    struct ls_world *w = n->world;

    if (!w->profile.sites) {
        return true;
    }
    const struct ls_config *own = status_of(n).config;
    switch (m->type) {
    case LS_MSG_WELCOME:
        return may_be_replaced(n, m);
    case LS_MSG_EPOCH:
        if (m->u.epoch.epoch >= LS_EPOCH_LEAP && m->u.epoch.epoch > n->heard_epoch &&
            (ls_config_find(own, from) != NULL || ls_expected_find(own, from) != NULL)) {
            n->heard_epoch = m->u.epoch.epoch;
        }
        if (w->plant == LS_PLANT_PLAIN_EPOCH) {
            m->u.epoch.epoch_id.b[0] ^= m->u.epoch.epoch > own->epoch;
        }
        return true;
    case LS_MSG_CHANGE:
        return m->u.change.kind != LS_RECONFIG_SUPERSEDED || w->plant != LS_PLANT_KEEP_QUIET;
    case LS_MSG_SUBMIT:
        return w->plant != LS_PLANT_DROP_DEMOTED || m->u.submit.entry_type != LS_ENTRY_WRITESET ||
               !ls_config_is_replica(own, from);
    case LS_MSG_VOTE_RESP:
        if (w->plant == LS_PLANT_TAKE_OVER_BLIND && status_of(n).forcing) {
            m->u.vote.pos = (struct ls_log_pos){};
        }
        return true;
    default:
        return true;
    }
}

/* ---- the operator ---- */

static void run_for(struct ls_world *w, int64_t least_us, int64_t most_us)
{
    ls_world_run_until(w, w->now + ls_world_between(w, least_us, most_us));
}

static bool becomes_well(struct ls_world *w)
{
    int64_t until = w->now + WELL_US;

    do {
        ls_world_run_until(w, w->now + REQUEST_US);
    } while (!ls_hands_all_well(w) && w->now < until && !w->oracle.failed);
    ls_world_run_until(w, w->now + REQUEST_US);
    return ls_hands_all_well(w);
}

static const char *primary_site(const struct ls_world *w)
{
    return strcmp(w->oracle.members.primary_site, "b") == 0 ? "b" : "a";
}

/* A node that could lead the standby site; NULL if there is none. */
static struct ls_node *draw_standby(struct ls_world *w, const char *primary)
{
    int first = ls_fault_random_node(w)->slot;

    for (int i = 0; i < w->count; i++) {
        struct ls_node *n = &w->nodes[(first + i) % w->count];

        if (!n->arbiter && strcmp(n->site, primary) != 0 && n->asks_replica == is_standby(n)) {
            return n;
        }
    }
    return NULL;
}

static bool has_leader(const struct ls_world *w, const char *site)
{
    for (int i = 0; i < w->count; i++) {
        const struct ls_node *n = &w->nodes[i];

        if (n->running && n->role == LS_ROLE_LEADER && n->srv.in_view &&
            strcmp(n->site, site) == 0 && status_of(n).commit >= status_of(n).last.index) {
            return true;
        }
    }
    return false;
}

static bool has_old_submission(const struct ls_world *w, int64_t asked_before)
{
    for (int i = 0; i < w->count; i++) {
        for (uint32_t k = 0; k < w->nodes[i].sub_count; k++) {
            if (w->nodes[i].subs[k].asked_at < asked_before) {
                return true;
            }
        }
    }
    return false;
}

/* Without faults, a switchover is quick, and every client learns its outcome. */
static void switch_calmly(struct ls_world *w, struct ls_node *target)
{
    uint64_t unknown = w->stats.unknown;
    int64_t began = w->now;
    bool led = false;

    ask_switch(ls_fault_random_node(w), target);
    while (w->now < began + SWITCH_US && !w->oracle.failed) {
        ls_world_run_until(w, w->now + STEP_US);
        led = led || has_leader(w, target->site);
    }
    if (!led) {
        ls_oracle_fail(&w->oracle, "switchover: site %s has no leader in time", target->site);
    } else if (w->stats.unknown != unknown || has_old_submission(w, began + SWITCH_US / 4)) {
        ls_oracle_fail(&w->oracle, "switchover: a client has not learnt its outcome");
    }
}

static void expect_unmoved(struct ls_world *w, const char *site, const char *when)
{
    for (int i = 0; i < w->count; i++) {
        const struct ls_node *n = &w->nodes[i];

        if (n->running && strcmp(status_of(n).config->primary_site, site) == 0) {
            ls_oracle_fail(&w->oracle, "switchover: n%d moves the votes to site %s %s", i, site,
                           when);
        }
    }
}

/* The site is stalled from just before the request until just after its withdrawal. */
static void switch_to_frozen(struct ls_world *w, struct ls_node *target)
{
    struct ls_event withdrawal = {.type = LS_EV_SWITCH_SITE};
    struct ls_node *asked = NULL;

    for (int i = 0; i < w->count; i++) {
        struct ls_node *n = &w->nodes[(i + w->seed / 4) % (uint64_t)w->count];

        if (strcmp(n->site, target->site) != 0) {
            asked = n;
        } else if (!n->arbiter && ls_fault_undo_room(w, 1)) {
            n->paused = true;
            ls_fault_undo_at(w, LS_UNDO_PAUSE, n->slot, 0, 2 * FROZEN_US);
        }
    }
    if (asked == NULL) {
        return;
    }
    ask_switch(asked, target);
    ls_world_run_until(w, w->now + FROZEN_US);
    expect_unmoved(w, target->site, "without its answer");
    ls_host_step(asked, &withdrawal);
    ls_world_run_until(w, w->now + SWITCH_US);
    expect_unmoved(w, target->site, "after the withdrawal");
    if (asked->running && status_of(asked).switching_to[0] != '\0') {
        ls_oracle_fail(&w->oracle, "switchover: n%d's withdrawal is not confirmed", asked->slot);
    }
}

static void set_link(struct ls_world *w, const char *site, int slot, bool cut)
{
    for (int i = 0; i < w->count; i++) {
        if ((strcmp(w->nodes[i].site, site) == 0) != (strcmp(w->nodes[slot].site, site) == 0)) {
            ls_simnet_cut(w, i, slot, cut);
            ls_simnet_cut(w, slot, i, cut);
            if (cut) {
                ls_simnet_break(w, i, slot);
            }
        }
    }
}

/* The survivors lose contact one by one, so their logs differ. The rest goes on, or is off. */
static void lose_all_but(struct ls_world *w, const char *site)
{
    bool off = ls_world_chance(w, 0.6);

    ls_world_trace(w, NULL, "--- all but site %s is %s", site, off ? "lost" : "cut off");
    for (int i = 0; i < w->count; i++) {
        if (strcmp(w->nodes[i].site, site) == 0) {
            set_link(w, site, i, true);
            run_for(w, 0, 200000);
        }
    }
    for (int i = 0; i < w->count && off; i++) {
        if (strcmp(w->nodes[i].site, site) != 0) {
            ls_host_crash(&w->nodes[i], w->nodes[i].disk.marked);
            w->nodes[i].start_at = w->now + ls_world_between(w, 1000000, 40000000);
        }
    }
}

static bool is_site_settled(const struct ls_world *w, const char *site)
{
    for (int i = 0; i < w->count; i++) {
        if (strcmp(w->nodes[i].site, site) == 0 && !is_settled(&w->nodes[i])) {
            return false;
        }
    }
    return true;
}

static bool has_best_log(const struct ls_node *source)
{
    struct ls_log_pos own = ls_disk_last(&source->disk);

    for (int i = 0; i < source->world->count; i++) {
        const struct ls_node *n = &source->world->nodes[i];
        struct ls_log_pos other = ls_disk_last(&n->disk);

        if (strcmp(n->site, source->site) == 0 && ls_log_pos_is_higher(&other, &own)) {
            return false;
        }
    }
    return true;
}

/* As lockstepctl recover, on a running node or a stopped one, which may crash at any action. */
static void recover_on(struct ls_node *n)
{
    struct ls_world *w = n->world;
    struct ls_event ev = {.type = LS_EV_TAKE_OVER};

    ls_world_trace(w, n, "--- is to take over");
    if (w->takeover.well && w->takeover.epoch == 0 && has_best_log(n) && ls_world_chance(w, 0.4)) {
        ls_host_crash(n, false);
        n->takes_over = true;
        ls_host_start(n, false);
        return;
    }
    if (ls_world_chance(w, 0.3)) {
        n->crash_after = ls_world_between(w, 0, 40);
        n->crash_power = n->disk.marked;
    }
    ls_host_step(n, &ev);
}

static bool take_over(struct ls_world *w, const char *site, const char *lost)
{
    int64_t until = w->now + TAKEOVER_US;

    while (w->now < until && !w->oracle.failed) {
        run_for(w, 1000000, 5000000);
        if (w->takeover.epoch != 0 && has_leader(w, site)) {
            return true;
        }
        if (is_site_settled(w, site)) {
            recover_on(draw_standby(w, lost));
        }
    }
    return false;
}

/* One node of the old site reaches the new one for a while. That must stop the whole site, for
 * good. */
static void check_contact(struct ls_world *w, const char *site, struct ls_node *contact)
{
    set_link(w, site, contact->slot, false);
    run_for(w, 2 * SETTLED_US, 3 * SETTLED_US);
    set_link(w, site, contact->slot, true);
    for (int i = 0; i < w->count && contact->heard_epoch != 0; i++) {
        struct ls_node *n = &w->nodes[i];

        if (n->running && w->oracle.apart[i] && status_of(n).primary) {
            ls_oracle_fail(&w->oracle, "fence: n%d is primary, and n%d has met the takeover", i,
                           contact->slot);
        }
        if (strcmp(n->site, site) != 0 && ls_world_chance(w, 0.7)) {
            ls_host_crash(n, n->disk.marked);
            n->start_at = w->now + ls_world_between(w, 100000, 2000000);
        }
    }
    run_for(w, SETTLED_US, 4 * SETTLED_US);
}

static void lose_site(struct ls_world *w, bool well)
{
    const char *lost = primary_site(w);
    struct ls_node *survivor = draw_standby(w, lost);

    if (survivor == NULL || !are_all_known(w)) {
        return;
    }
    w->takeover.well = well;
    if (ls_world_chance(w, 0.3) && survivor->running) {
        ask_switch(survivor, survivor);
        run_for(w, 0, 6 * ONE_WAY_US);
        w->takeover.well = false;
    }
    lose_all_but(w, survivor->site);
    if (!take_over(w, survivor->site, lost)) {
        if (w->takeover.well) {
            ls_oracle_fail(&w->oracle, "takeover: site %s has no leader", survivor->site);
        }
        return;
    }
    run_for(w, 0, 20000000); /* the new site's logs may be purged beyond the fork */
    struct ls_node *contact = draw_standby(w, survivor->site);
    if (w->takeover.well && is_site_settled(w, lost) && ls_world_chance(w, 0.6)) {
        check_contact(w, survivor->site, contact);
    }
}

void ls_sites_run(struct ls_world *w)
{
    ls_fault_heal(w);
    w->profile.spike = 0;
    bool well = ls_world_chance(w, 0.8) && becomes_well(w);
    struct ls_node *target = draw_standby(w, primary_site(w));

    if (well && target != NULL && w->params.window_entries > 100 &&
        w->params.window_bytes > 100000) {
        if (w->seed % 4 == 2) {
            switch_to_frozen(w, target);
        } else {
            switch_calmly(w, target);
        }
        well = becomes_well(w);
    }
    lose_site(w, well);
}
