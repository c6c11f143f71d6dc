/* Gathers a simulated machine's evidence, and carries out the plans of gcomm/core/start.h. */
#include "test/sim/starts/sites.h"

#include <stdio.h>
#include <stdlib.h>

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
    f->alone = me != NULL && 2 * ls_member_votes(me, ls_config_weight(c)) > ls_config_votes(c);
    *fits = *fits || ls_start_view_fits(view, c, view->view_seqno > f->last.seqno);
}

static void read_files(struct machine *m)
{
    const struct volume *v = &m->v;
    const struct ls_lineage *view = &m->ev.data.view;
    struct ls_start_files *f = &m->ev.files;
    struct ls_config c;
    bool fits = false;

    *f = (struct ls_start_files){
        .identity = ls_uuid_is_zero(&v->disk.id) ? LS_FOUND_MISSING : LS_FOUND_WHOLE,
        .log = LS_FOUND_WHOLE,
        .beside_database = true,
        .member_group = v->member_group,
        .member_epoch = v->member_epoch,
        .paused_seqno = v->paused_seqno,
        .refused_seqno = v->refused_seqno,
        .home = m->world->plant == PLANT_FORGET_HOME ? m->ev.home : v->home,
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
}

static void decide(struct machine *m, bool bootstrap)
{
    const struct volume *v = &m->v;
    struct ls_start_evidence *ev = &m->ev;
    bool vouched = v->saved < LS_SAVED_MISSING && v->disk.db.valid;

    *ev = (struct ls_start_evidence){
        .bootstrap = bootstrap,
        .permit = m->permit,
        .home = {m->name, (uint64_t)m->address + 1, v->inode, (uint64_t)m->site + 1},
        .position = vouched ? position_of(v) : nowhere,
        .data = {.saved = v->saved, .named = vouched, .clean = v->clean, .stored = nowhere},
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
        v->home = (struct ls_start_home){0};
        v->refused_seqno = 0;
    }
    if (m->plan.action == LS_START_NEW_LOG || m->plan.action == LS_START_NEW_MEMBER) {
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
    struct ls_error err = {0};
    struct ls_core_start s = {
        .me = {.id = d->id, .incarnation = d->incarnation, .weight = 1, .proto_app = 4},
        .term = d->term,
        .vote = d->vote,
        .first_term = d->incarnation / 100000,
        .base = ls_disk_base(d),
        .last = ls_disk_last(d),
        .commit = known_index(m),
        .position = m->plan.log_usable ? d->db.seqno : -1,
        .keep = d->db.valid ? m->v.group : ls_uuid_zero,
        .stores_views = true,
        .context = d->segments[0].context,
        .context_size = d->segments[0].context_size,
        .seed = ls_prng_next(&m->world->rng),
        .log = ls_disk_core_log(d),
    };

    if (m->plan.offers_view) {
        s.lineage = m->ev.data.view;
    }
    (void)snprintf(s.me.addr, sizeof(s.me.addr), "%d", m->address);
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

void machine_start(struct machine *m, bool bootstrap)
{
    struct ls_event join = {.type = LS_EV_JOIN};

    if (m->core != NULL) {
        return;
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
    m->inherited = m->plan.remembers ? (struct ls_config){0} : *process_config(m);
    ls_config_remove(&m->inherited, &m->v.disk.id);
    join.u.join.need_state = !m->plan.log_usable;
    process_step(m, bootstrap ? bootstrap_event(m) : join);
}

/* ---- which peers count ---- */

static bool counts(const struct machine *m, const struct ls_member *member)
{
    const struct ls_member *old = ls_config_find(&m->inherited, &member->id);

    return old == NULL || old->incarnation != member->incarnation;
}

bool machine_dials(struct machine *m, const struct machine *to)
{
    const struct ls_config *c = process_config(m);
    bool dials = m->site == to->site;

    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *member = &c->members[i];
        dials = dials || (strtol(member->addr, NULL, 10) == to->address && counts(m, member) &&
                          !ls_uuid_equal(&member->id, &m->v.disk.id));
    }
    return dials;
}

static struct ls_start_peer describe(const struct machine *m, const struct machine *peer)
{
    const struct peer *p = &m->peers[peer->address];
    const struct ls_member *member = ls_config_find(process_config(m), &peer->v.disk.id);
    bool vouches = m->site == peer->site || (member != NULL && counts(m, member));

    return (struct ls_start_peer){p->up && vouches, p->group, p->epoch_id};
}

bool machine_leads_to(struct machine *m, const struct machine *to)
{
    const struct ls_config *c = process_config(m);
    const struct ls_start_peer peer = describe(m, to);
    struct ls_start_peer known[MACHINES];

    for (int i = 0; i < MACHINES; i++) {
        known[i] = describe(m, &m->world->machines[i]);
    }
    known[m->address] =
        (struct ls_start_peer){m->plan.remembers || m->welcomed, c->group, c->epoch_id};
    return m->world->plant == PLANT_JOIN_ANYONE || ls_start_leads_to(&peer, known, MACHINES);
}

static int64_t last_committed(const struct machine *m)
{
    const struct ls_disk_entry *e;

    for (uint64_t i = ls_disk_last(&m->v.disk).index; (e = ls_disk_find(&m->v.disk, i)) != NULL;
         i--) {
        if (e->e.type == LS_ENTRY_WRITESET && e->e.verdict == LS_VERDICT_PASS) {
            return e->e.seqno;
        }
    }
    return LS_SEQNO_UNDEFINED;
}

static bool may_be_replaced(struct machine *m, const struct ls_msg *msg)
{
    const struct ls_config *c = msg->u.welcome.config;
    const struct ls_start_answer answer = {
        .joined = {c->group, msg->u.welcome.joined_pos.seqno},
        .diverged = (msg->flags & LS_WELCOME_DIVERGED) != 0 &&
                    ls_uuid_equal(&c->group, &process_config(m)->group),
        .lineage = (msg->flags & LS_WELCOME_LINEAGE) != 0 ? msg->u.welcome.lineage : 0,
        .lacks_commit = (msg->flags & LS_WELCOME_LACKS_COMMIT) != 0,
    };
    struct ls_start_plan plan;

    ls_start_welcomed(&m->ev, &answer, last_committed(m), m->plan.offers_view && !m->welcomed,
                      &plan);
    if (plan.action == LS_START_REFUSE && m->world->plant != PLANT_NEVER_REFUSE) {
        sites_trace(m, "%s", plan.text);
        m->world->plans[LS_START_REFUSE]++;
        m->refused = plan.position;
        m->v.refused_seqno = plan.position.seqno;
        m->ends = true;
        return false;
    }
    if (m->v.disk.db.valid && ls_uuid_equal(&m->v.group, &c->group) &&
        m->v.written >= answer.joined.seqno && m->ev.permit.seqno < m->v.written) {
        sites_fail(m->world, "kept: machine %d gives up seqno %lld for a cluster at %lld unasked",
                   m->address, (long long)m->v.written, (long long)answer.joined.seqno);
    }
    return true;
}

bool machine_may_receive(struct machine *m, const struct machine *from, const struct ls_msg *msg)
{
    if (msg->type == LS_MSG_EPOCH) {
        m->peers[from->address].group = msg->u.epoch.group;
        m->peers[from->address].epoch_id = msg->u.epoch.epoch_id;
        return true;
    }
    if (!m->welcomed && m->inherited.count > 0 && !machine_leads_to(m, from)) {
        return false;
    }
    return msg->type != LS_MSG_WELCOME || msg->u.welcome.from_log || m->open ||
           (msg->flags & LS_WELCOME_VOTER) != 0 || may_be_replaced(m, msg);
}

void machine_settle(struct machine *m)
{
    const struct ls_config *c = process_config(m);
    bool foreign = false;

    if (c->count > 0) {
        m->v.member_group = c->group;
        m->v.member_epoch = c->epoch_id;
    }
    for (int i = 0; i < MACHINES; i++) {
        const struct machine *peer = &m->world->machines[i];
        const struct ls_member *old = ls_config_find(&m->inherited, &peer->v.disk.id);
        if (old != NULL && m->peers[i].up && old->incarnation == peer->v.disk.incarnation &&
            machine_leads_to(m, peer)) {
            ls_config_remove(&m->inherited, &peer->v.disk.id);
        }
    }
    for (uint32_t i = 0; i < c->count; i++) {
        foreign = foreign || !counts(m, &c->members[i]);
    }
    if (m->welcomed && !foreign && ls_disk_last(&m->v.disk).index >= m->joined.index) {
        m->v.home = m->ev.home;
        m->v.refused_seqno = 0;
    }
}
