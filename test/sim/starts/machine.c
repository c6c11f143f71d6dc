/* Gathers a simulated machine's evidence, and carries out the plans of gcomm/core/start.h. */
#include "test/sim/starts/sites.h"

#include "gcomm/core/database_past_log.h"

#include <stdio.h>
#include <stdlib.h>

#define LIST_TRIED_US 2000000

static const struct ls_gtid nowhere = {.seqno = LS_SEQNO_UNDEFINED};

static struct ls_gtid position_of(const struct volume *v)
{
    return v->disk.db.valid ? (struct ls_gtid){v->group, v->disk.db.seqno} : nowhere;
}

static void note_config(struct machine *m, const struct ls_config *c, bool *fits)
{
    const struct ls_member *me = ls_config_find(c, &m->v.disk.id);
    const struct ls_lineage *view = &m->ev.data.view;
    struct ls_start_files *f = &m->ev.files;

    f->group = c->group;
    f->left = me == NULL && (f->listed || f->left);
    f->listed = me != NULL;
    ls_start_note_others(f, c, &m->v.disk.id);
    f->alone = me != NULL && 2 * ls_member_votes(me, ls_config_weight(c)) > ls_config_votes(c);
    *fits = *fits || ls_start_view_fits(view, c, view->view_seqno > f->last.seqno);
}

static void read_files(struct machine *m)
{
    const struct volume *v = &m->v;
    const struct ls_lineage *view = &m->ev.data.view;
    struct ls_start_files *f = &m->ev.files;
    const struct ls_core_log log = ls_disk_core_log(&m->v.disk);
    const struct ls_log_pos base = ls_disk_base(&v->disk);
    struct ls_config c = {};
    bool fits = false;

    *f = (struct ls_start_files){
        .identity = ls_uuid_is_zero(&v->disk.id) ? LS_FOUND_MISSING : LS_FOUND_WHOLE,
        .log = LS_FOUND_WHOLE,
        .beside_database = true,
        .member_group = v->member_group,
        .member_epoch = v->member_epoch,
        .rebooted = v->rebooted,
        .term = v->disk.term,
        .durable_index = ls_disk_last(&v->disk).index,
        .ahead_seqno = v->ahead_seqno,
        .ahead = v->ahead,
        .paused_seqno = v->paused_seqno,
        .refused_seqno = v->refused_seqno,
        .home = m->world->plant == PLANT_FORGET_HOME ? m->ev.home : v->home,
        .met = v->met,
        .base_seqno = ls_disk_base(&v->disk).seqno,
        .last = ls_disk_last(&v->disk),
        .last_commit = LS_SEQNO_UNDEFINED,
        .paused_commit = LS_SEQNO_UNDEFINED,
        .voted = LS_SEQNO_UNDEFINED,
    };
    if (ls_core_context_config(v->disk.segments[0].context, v->disk.segments[0].context_size, &c)) {
        note_config(m, &c, &fits);
    }
    for (uint64_t i = ls_disk_base(&v->disk).index + 1; i <= f->last.index; i++) {
        const struct ls_entry *e = &ls_disk_find(&v->disk, i)->e;
        if (e->type == LS_ENTRY_WRITESET) {
            f->last_commit = e->seqno;
            f->paused_commit = e->seqno <= v->paused_seqno ? e->seqno : f->paused_commit;
        } else if (e->type == LS_ENTRY_CONFIG &&
                   ls_config_decode(e->payload, e->size, &c, NULL) == LS_OK) {
            note_config(m, &c, &fits);
        }
    }
    f->foreign_view = view->count > 0 && view->view_seqno > f->base_seqno && !fits;
    f->ahead_proven = v->ahead.term != 0 && ls_ahead_check(&v->ahead, v->ahead_seqno, &log, &base,
                                                           &c.epoch_id) == LS_LINEAGE_PROVEN;
}

uint64_t machine_name_hash(const struct machine *m)
{
    char name[24];

    return ls_hash64(name,
                     (size_t)snprintf(name, sizeof(name), "%llu", (unsigned long long)m->name));
}

static void decide(struct machine *m, bool bootstrap)
{
    const struct volume *v = &m->v;
    struct ls_start_evidence *ev = &m->ev;
    const uint64_t hardware = m->hardware * MACHINES + (uint64_t)m->address + 1;
    bool vouched = v->saved < LS_SAVED_MISSING && !v->zeroed && v->disk.db.valid;

    *ev = (struct ls_start_evidence){
        .bootstrap = bootstrap,
        .sync_majority = true,
        .confirmed = m->confirmed,
        .moved_here = m->moved_here && v->home.address != (uint64_t)m->address + 1,
        .permit = m->permit,
        .given_up = m->given_up,
        .home = {machine_name_hash(m), (uint64_t)m->address + 1, v->inode,
                 (uint64_t)m->list << 2 | (m->site == 0 ? 1u : 2u),
                 m->world->plant == PLANT_FORGET_MACHINE ? 0 : hardware,
                 m->world->plant == PLANT_FORGET_HARDWARE ? 0 : hardware},
        .position = vouched ? position_of(v) : nowhere,
        .data = {.saved = v->saved,
                 .history = vouched ? v->group : ls_uuid_zero,
                 .named = vouched,
                 .unsafe = v->unsafe,
                 .clean = v->clean,
                 .stored = nowhere},
    };
    if (m->world->plant == PLANT_SKIP_VIEW && vouched) {
        ev->data.saved = LS_SAVED_OURS;
    }
    for (ls_start_decide(ev, &m->plan); m->plan.action < LS_START_CONTINUE;
         ls_start_decide(ev, &m->plan)) {
        if (m->plan.action == LS_START_READ_FILES) {
            ev->position = m->plan.position;
        } else if (m->plan.action == LS_START_ASK_POSITION) {
            ev->data.stored_asked = true;
            ev->data.stored = position_of(v);
        } else {
            ev->data.view_asked = true;
            ev->data.view = v->disk.db.view;
            ev->data.view.position = position_of(v);
        }
        read_files(m);
    }
    m->plan.remembers = m->plan.remembers || m->world->plant == PLANT_KEEP_ADDRESSES;
    m->plan.in_place = m->plan.in_place || m->world->plant == PLANT_TRUST_MACHINE;
    if (m->world->plant == PLANT_TRUST_AHEAD) {
        m->plan.ahead = (struct ls_ahead){};
    }
    m->world->plans[m->plan.action]++;
    sites_trace(m, "%s: plan %u, reason %u. %s", bootstrap ? "bootstraps" : "starts",
                m->plan.action, m->plan.reason, m->plan.text);
}

static void carry_out(struct machine *m)
{
    struct volume *v = &m->v;

    if (m->plan.action == LS_START_NEW_LOG) {
        const struct ls_database db = v->disk.db;
        ls_disk_wipe(&v->disk);
        v->disk.db = db;
        v->member_group = v->member_epoch = ls_uuid_zero;
        v->epoch = 0;
        v->home = (struct ls_start_home){};
        v->met = (struct ls_start_met){};
        v->refused_seqno = v->ahead_seqno = 0;
        v->ahead = (struct ls_ahead){};
    } else if (m->plan.ahead.term != 0) {
        v->ahead = m->plan.ahead;
        v->ahead_seqno = m->plan.position.seqno;
    }
    v->rebooted = false;
    if (m->plan.transplanted) {
        v->stored_id = v->disk.id;
        v->disk.id = ls_uuid_generate(&m->world->rng);
    } else if (m->plan.action == LS_START_NEW_LOG || m->plan.action == LS_START_NEW_MEMBER ||
               m->plan.renews_id) {
        v->disk.id = ls_uuid_generate(&m->world->rng);
        v->disk.vote = ls_uuid_zero;
    }
    v->disk.incarnation = (uint64_t)++m->world->now_us;
    v->paused_seqno = 0;
    v->disk.db.valid = v->disk.db.valid && m->plan.position.seqno >= 0;
}

/* What is known to be committed has a certification result. */
static uint64_t known_index(const struct machine *m)
{
    uint64_t index = ls_disk_base(&m->v.disk).index;
    const struct ls_disk_entry *e;

    while (m->plan.log_usable && (e = ls_disk_find(&m->v.disk, index + 1)) != NULL &&
           e->e.verdict != LS_VERDICT_UNKNOWN) {
        index++;
    }
    return index;
}

static void create_core(struct machine *m)
{
    struct ls_disk *d = &m->v.disk;
    struct ls_error err = {};
    struct ls_core_start s = {
        .me = {.id = d->id, .incarnation = d->incarnation, .weight = 1, .proto_app = 4},
        .term = d->term,
        .vote = d->vote,
        .first_term = d->incarnation / 100000,
        .base = ls_disk_base(d),
        .last = ls_disk_last(d),
        .commit = known_index(m),
        .position = m->plan.log_usable ? d->db.seqno : -1,
        .keep = m->world->plant == PLANT_KEEP_NOTHING ? ls_uuid_zero : m->plan.keeps,
        .stores_views = true,
        .context = d->segments[0].context,
        .context_size = d->segments[0].context_size,
        .seed = ls_prng_next(&m->world->rng),
        .log = ls_disk_core_log(d),
    };

    if (m->plan.offers_view) {
        s.lineage = m->ev.data.view;
    } else if (m->plan.ahead.term != 0) {
        s.lineage = (struct ls_lineage){.position = m->plan.position, .ahead = m->plan.ahead};
    }
    m->address_text[0] = s.me.addr[0] = (char)('0' + m->address);
    (void)snprintf(s.me.name, sizeof(s.me.name), "%llu", (unsigned long long)m->name);
    ls_core_params_default(&s.params);
    m->core = ls_core_create(&s, &err);
    if (m->core == NULL) {
        sites_fail(m->world, "host: the core of machine %d does not start: %s", m->address,
                   err.text);
    }
}

static struct ls_event bootstrap_event(struct machine *m)
{
    struct volume *v = &m->v;
    struct ls_event ev = {.type = LS_EV_BOOTSTRAP};

    if (!v->disk.db.valid) {
        v->group = ls_uuid_generate(&m->world->rng);
        v->disk.db = (struct ls_database){.valid = true, .hash = v->disk.db.hash};
        v->written = 0;
    }
    ev.u.bootstrap.group = v->group;
    ev.u.bootstrap.seqno = m->plan.log_usable ? ls_disk_last(&v->disk).seqno : v->disk.db.seqno;
    return ev;
}

/* As gcomm/engine/bootstrap.c asks it. */
static bool objects(struct machine *m, struct machine *peer)
{
    if (peer == m || peer->core == NULL || process_config(peer)->count == 0 ||
        ls_uuid_equal(&m->v.disk.id, &peer->v.disk.id) ||
        !(machine_dials(m, peer) || machine_dials(peer, m))) {
        return false;
    }
    if (m->plan.new_history ||
        !ls_uuid_equal(&process_config(peer)->group, &m->plan.position.uuid)) {
        return m->plan.new_history || (peer->open && machine_dials(m, peer));
    }
    return peer->open || process_has_newer_log(peer, m);
}

static bool passes_probe(struct machine *m)
{
    for (int i = 0; i < MACHINES && m->world->mistakes; i++) {
        if (objects(m, &m->world->machines[i])) {
            sites_trace(m, "does not bootstrap beside machine %d", i);
            return false;
        }
    }
    return true;
}

void machine_start(struct machine *m, bool bootstrap)
{
    struct ls_event join = {.type = LS_EV_JOIN};

    if (m->core != NULL) {
        return;
    }
    if (!ls_uuid_is_zero(&m->v.stored_id)) {
        m->v.disk.id = m->v.stored_id;
        m->v.stored_id = ls_uuid_zero;
    }
    decide(m, bootstrap);
    m->permit = nowhere;
    if (m->plan.action == LS_START_REFUSE) {
        m->refused = m->plan.position;
        return;
    }
    carry_out(m);
    create_core(m);
    if (m->core == NULL) {
        return;
    }
    m->welcomed = m->open = m->reported = m->paused = m->ends = m->has_data = false;
    m->delivered = m->commit = 0;
    m->abstains = false;
    m->started_us = m->open_us = m->world->now_us;
    ls_start_peers_init(&m->rule, &m->ev, &m->plan, &m->v.disk.id, process_config(m));
    if (bootstrap && !passes_probe(m)) {
        process_kill(m);
        return;
    }
    machine_update_abstention(m);
    join.u.join.need_state = !m->plan.log_usable;
    process_step(m, bootstrap ? bootstrap_event(m) : join);
}

/* ---- which peers count ---- */

static bool is_at(const char *address, const struct machine *m)
{
    return address[0] != '\0' && strtol(address, NULL, 10) == m->address;
}

static bool dials_missing(const struct machine *m, const struct ls_config *known, uint32_t i,
                          const struct machine *to)
{
    const struct ls_config *c =
        m->world->plant == PLANT_DIAL_ALL_MISSING && m->welcomed ? process_config(m) : known;

    return m->world->plant != PLANT_DIAL_NO_MISSING && is_at(c->missing[i].addr, to) &&
           strtoull(c->missing[i].name, NULL, 10) == to->name;
}

bool machine_has_member_at(struct machine *m, const struct machine *at)
{
    const struct ls_config *c = process_config(m);
    bool has = false;

    for (uint32_t i = 0; i < c->count; i++) {
        has = has || is_at(c->members[i].addr, at);
    }
    return has;
}

bool machine_dials(struct machine *m, const struct machine *to)
{
    if ((m->world->cut >> m->address & 1) != (m->world->cut >> to->address & 1)) {
        return false;
    }
    struct ls_config known = *process_config(m);
    bool dials = m->site == to->site && (m->list >> to->address & 1) != 0;

    ls_start_peers_filter(&m->rule, &known);
    for (uint32_t i = 0; i < known.count; i++) {
        dials = dials || (is_at(known.members[i].addr, to) &&
                          !ls_uuid_equal(&known.members[i].id, &m->v.disk.id));
    }
    for (uint32_t i = 0; i < known.missing_count; i++) {
        dials = dials || dials_missing(m, &known, i, to);
    }
    for (int i = 0; i < MACHINES; i++) { /* gossip */
        dials = dials || (m->peers[i].up && to->peers[i].up);
    }
    return dials;
}

static struct ls_start_scene scene_of(const struct machine *m)
{
    return (struct ls_start_scene){.config = process_config(m),
                                   .peers = m->peers,
                                   .count = MACHINES,
                                   .superseded = m->world->plant == PLANT_ASK_ANY_EPOCH,
                                   .list_tried = m->world->now_us - m->started_us >= LIST_TRIED_US,
                                   .waiting_us = m->world->now_us - m->open_us};
}

static struct ls_gate gate_of(struct machine *m)
{
    struct ls_gate g = {.rule = &m->rule, .now = scene_of(m), .bootstraps = m->ev.bootstrap};

    ls_core_get_status(m->core, &g.core);
    for (int i = 0; i < MACHINES; i++) {
        m->peers[i].known_us = m->world->now_us - m->announced_us[i];
    }
    return g;
}

void machine_update_abstention(struct machine *m)
{
    bool abstains = !m->open && m->world->plant != PLANT_IGNORE_RIVAL;

    if (abstains) {
        const struct ls_gate g = gate_of(m);

        abstains = ls_start_peers_abstains(g.rule, &g.now);
    }
    if (abstains != m->abstains) {
        m->abstains = abstains;
        process_step(m, (struct ls_event){.type = LS_EV_ABSTAIN, .u.abstains = abstains});
    }
}

bool machine_may_send(struct machine *m, const struct machine *to, uint8_t type)
{
    if (m->world->plant == PLANT_JOIN_ANYONE || ls_gate_is_routine(m->open, false, type)) {
        return true;
    }
    const struct ls_gate g = gate_of(m);
    return ls_gate_may_send(&g, &m->peers[to->address], type);
}

/* As ls_evidence_committed(): without a certification result, the database shows a commit. */
static int64_t last_committed(void *ctx, int64_t shown)
{
    const struct ls_disk *d = ctx;
    const struct ls_disk_entry *e;

    for (uint64_t i = ls_disk_last(d).index; (e = ls_disk_find(d, i)) != NULL; i--) {
        if (e->e.type == LS_ENTRY_WRITESET &&
            (e->e.verdict == LS_VERDICT_PASS || e->e.seqno <= shown)) {
            return e->e.seqno;
        }
    }
    return LS_SEQNO_UNDEFINED;
}

static bool accepts_welcome(struct machine *m, const struct ls_gate *g, const struct ls_msg *msg)
{
    const int64_t base = ls_disk_base(&m->v.disk).seqno;
    const int64_t joined = msg->u.welcome.joined_pos.seqno;
    const struct ls_gate_welcome welcome = {.msg = msg,
                                            .ev = &m->ev,
                                            .plan = &m->plan,
                                            .incarnation = m->v.disk.incarnation,
                                            .guarded = m->world->plant != PLANT_NEVER_REFUSE,
                                            .at_own_address = m->v.disk.id,
                                            .base_seqno = base,
                                            .recent_base = base,
                                            .committed = last_committed,
                                            .ctx = &m->v.disk};
    struct ls_start_plan plan;
    const enum ls_gate_verdict verdict = ls_gate_judge(g, &welcome, &plan);

    if (plan.action == LS_START_REFUSE) {
        sites_trace(m, "%s", plan.text);
        m->world->plans[LS_START_REFUSE]++;
        m->refused = plan.position;
        m->v.refused_seqno = plan.position.seqno;
    }
    if (verdict != LS_GATE_ACCEPT) {
        m->ends = verdict == LS_GATE_LEAVE;
        return false;
    }
    if (!msg->u.welcome.from_log && !m->open && (msg->flags & LS_WELCOME_VOTER) == 0 &&
        m->v.disk.db.valid && ls_uuid_equal(&m->v.group, &msg->u.welcome.config->group) &&
        m->v.written >= joined && m->ev.permit.seqno < m->v.written &&
        ls_uuid_is_zero(&m->given_up.uuid)) {
        sites_fail(m->world, "kept: machine %d gives up seqno %lld for a cluster at %lld unasked",
                   m->address, (long long)m->v.written, (long long)joined);
    }
    return true;
}

bool machine_may_receive(struct machine *m, const struct machine *from, const struct ls_msg *msg)
{
    struct ls_start_peer *p = &m->peers[from->address];

    if (msg->type == LS_MSG_EPOCH) {
        if (ls_uuid_is_zero(&p->group)) {
            m->announced_us[from->address] = m->world->now_us;
        }
        p->group = msg->u.epoch.group;
        p->epoch_id = msg->u.epoch.epoch_id;
        p->primary = msg->u.epoch.primary != 0;
    }
    if (ls_gate_is_routine(m->open, !ls_uuid_equal(&p->epoch_id, &m->v.member_epoch), msg->type)) {
        return true;
    }
    const struct ls_gate g = gate_of(m);
    return (m->world->plant == PLANT_JOIN_ANYONE || ls_gate_may_receive(&g, p, msg->type)) &&
           (msg->type != LS_MSG_WELCOME || accepts_welcome(m, &g, msg));
}

static void tell_missing(const struct machine *m)
{
    struct ls_config known = *process_config(m);

    ls_start_peers_filter(&m->rule, &known);
    for (int i = 0; i < MACHINES; i++) {
        struct machine *to = &m->world->machines[i];

        for (uint32_t k = 0; k < known.missing_count && m->peers[i].up; k++) {
            if (known.missing[k].addr[0] != '\0') {
                (void)ls_start_peers_told(&to->rule, process_config(to), &m->v.disk.id,
                                          ls_start_address_hash(known.missing[k].addr));
            }
        }
    }
}

void machine_settle(struct machine *m)
{
    const struct ls_start_scene now = scene_of(m);

    if (now.config->count > 0) {
        m->v.member_group = now.config->group;
        m->v.member_epoch = now.config->epoch_id;
        m->v.epoch = now.config->epoch;
    }
    (void)ls_start_peers_update(&m->rule, &now);
    m->open_us = m->open ? m->world->now_us : m->open_us;
    if (ls_start_peers_is_settled(&m->rule, ls_disk_last(&m->v.disk).index)) {
        m->v.home = m->ev.home;
        m->v.met = m->rule.met;
        m->v.refused_seqno = 0;
    }
    if (m->welcomed && now.config->missing_count > 0 && m->world->now_us >= m->tell_us) {
        m->tell_us = m->world->now_us + SECOND_US;
        tell_missing(m);
    }
}
