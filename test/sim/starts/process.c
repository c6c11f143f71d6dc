/* The host of a machine's core: its log, its database, and a network that loses nothing. */
#include "test/sim/starts/sites.h"

#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define TICK_US 20000
#define LEAVE_TICKS 300

struct message {
    struct message *next;
    int from, to;
    uint64_t sender, receiver; /* their incarnations */
    struct ls_msg m;
    struct ls_config *config;
    struct ls_blob *payload;
    uint32_t count;
    struct ls_blob **blobs;
    struct ls_entry *entries;
};

/* The payloads of each machine's last submissions, by id. */
#define OWN 64
static struct ls_blob *own[MACHINES][OWN];

static void *allocate(size_t count, size_t size)
{
    void *p = calloc(count + 1, size);

    LS_ASSERT(p != NULL);
    return p;
}

const struct ls_config *process_config(const struct machine *m)
{
    struct ls_core_status st;

    ls_core_get_status(m->core, &st);
    return st.config;
}

bool process_is_voter(const struct machine *m, const struct machine *at)
{
    struct ls_core_status st;

    ls_core_get_status(at->core, &st);
    const struct ls_member *me = ls_config_find(st.old, &m->v.disk.id);
    return me != NULL && me->role == LS_MEMBER_VOTER;
}

bool process_has_newer_log(const struct machine *m, const struct machine *than)
{
    const struct ls_log_pos mine = ls_disk_last(&m->v.disk);
    const struct ls_log_pos theirs = ls_disk_last(&than->v.disk);

    return m->v.epoch != than->v.epoch ? m->v.epoch > than->v.epoch
                                       : ls_log_pos_is_higher(&mine, &theirs);
}

/* ---- the network ---- */

static struct machine *peer_by_id(struct machine *m, const struct ls_uuid *id)
{
    for (int i = 0; i < MACHINES; i++) {
        if (m->peers[i].up && ls_uuid_equal(&m->world->machines[i].v.disk.id, id)) {
            return &m->world->machines[i];
        }
    }
    return NULL;
}

static void take_entries(struct message *q, const struct ls_disk *disk)
{
    uint64_t first = q->m.u.append.first;

    q->count = q->m.u.append.last >= first ? (uint32_t)(q->m.u.append.last - first + 1) : 0;
    q->entries = allocate(q->count, sizeof(*q->entries));
    q->blobs = (struct ls_blob **)allocate(q->count, sizeof(*q->blobs));
    for (uint32_t i = 0; i < q->count; i++) {
        const struct ls_disk_entry *d = ls_disk_find(disk, first + i);
        q->entries[i] = d->e;
        q->entries[i].verdict = (q->m.flags & LS_APPEND_VERDICTS) != 0 ? d->e.verdict : 0;
        q->blobs[i] = ls_blob_ref(d->blob);
    }
    q->m.u.append.entries = q->entries;
    q->m.u.append.count = q->count;
}

static void send_to(struct machine *m, const struct ls_uuid *id, const struct ls_msg *msg)
{
    struct machine *to = peer_by_id(m, id);

    if (to == NULL || !machine_may_send(m, to, msg->type)) {
        return;
    }
    struct message *q = allocate(0, sizeof(*q));
    *q = (struct message){.from = m->address,
                          .to = to->address,
                          .sender = m->v.disk.incarnation,
                          .receiver = to->v.disk.incarnation,
                          .m = *msg};
    if (msg->type == LS_MSG_APPEND || msg->type == LS_MSG_ENTRIES) {
        take_entries(q, &m->v.disk);
    } else if (msg->type == LS_MSG_SUBMIT) {
        q->payload = ls_blob_ref(own[m->address][msg->u.submit.sub.id % OWN]);
        q->m.u.submit.payload = q->payload->data;
    } else if (msg->type == LS_MSG_WELCOME) {
        q->config = allocate(0, sizeof(*q->config));
        *q->config = *msg->u.welcome.config;
        q->m.u.welcome.config = q->config;
        if (m->world->plant == PLANT_TRUST_SEQNO && msg->u.welcome.lineage == LS_LINEAGE_DIVERGED) {
            q->m.u.welcome.lineage = LS_LINEAGE_PROVEN;
        }
    }
    *m->world->queue_end = q;
    m->world->queue_end = &q->next;
}

static void receive(struct sites *w, const struct message *q)
{
    struct machine *from = &w->machines[q->from];
    struct machine *to = &w->machines[q->to];
    struct ls_event ev = {.type = LS_EV_MESSAGE,
                          .u.message = {.from = from->v.disk.id, .msg = &q->m}};

    if (to->peers[q->from].up && !to->ends && from->v.disk.incarnation == q->sender &&
        to->v.disk.incarnation == q->receiver && machine_may_receive(to, from, &q->m)) {
        const bool open = to->open;

        ev.u.message.unvetted = !open;
        process_step(to, ev);
        if (q->m.type == LS_MSG_EPOCH) {
            machine_update_abstention(to);
        }
        if (open && !to->open && from->open && (w->rivals >> q->from & 1) != 0 &&
            (w->rivals >> q->to & 1) == 0) {
            sites_fail(w, "yields: machine %d leaves its primary component for the copy on %d",
                       q->to, q->from);
        }
    }
}

static void drain(struct sites *w)
{
    while (w->queue != NULL) {
        struct message *q = w->queue;
        w->queue = q->next;
        w->queue_end = w->queue == NULL ? &w->queue : w->queue_end;
        receive(w, q);
        for (uint32_t i = 0; i < q->count; i++) {
            ls_blob_unref(q->blobs[i]);
        }
        ls_blob_unref(q->payload);
        free((void *)q->blobs);
        free(q->entries);
        free(q->config);
        free(q);
    }
}

static void peer_event(struct machine *m, const struct machine *peer, uint8_t type)
{
    struct ls_event ev = {.type = type};

    ev.u.peer.peer = peer->v.disk.id;
    ev.u.peer.incarnation = peer->v.disk.incarnation;
    ev.u.peer.unreachable = type == LS_EV_PEER_DOWN;
    ev.u.peer.format = LS_RECORD_FORMAT;
    process_step(m, ev);
}

static void connect_to(struct machine *m, const struct machine *peer)
{
    m->peers[peer->address] = (struct ls_start_peer){.id = peer->v.disk.id,
                                                     .incarnation = peer->v.disk.incarnation,
                                                     .up = true,
                                                     .addr = peer->address_text,
                                                     .listed = m->site == peer->site &&
                                                               (m->list >> peer->address & 1) != 0};
}

/* The handshake refuses a second process with one member id. A dial may take its time. */
static void dial(struct machine *a, struct machine *b)
{
    if (a->core == NULL || b->core == NULL || a->peers[b->address].up ||
        ls_uuid_equal(&a->v.disk.id, &b->v.disk.id) || peer_by_id(a, &b->v.disk.id) != NULL ||
        peer_by_id(b, &a->v.disk.id) != NULL || !ls_prng_chance(&a->world->rng, 1, 16) ||
        !machine_dials(a, b)) {
        return;
    }
    if (a->site != b->site) {
        sites_trace(a, "dials machine %d of the other site", b->address);
        operators_note_dial(a, b);
    }
    connect_to(a, b);
    connect_to(b, a);
    peer_event(a, b, LS_EV_PEER_UP);
    peer_event(b, a, LS_EV_PEER_UP);
}

/* ---- the core's actions ---- */

static void append(struct machine *m, const struct ls_entry *e)
{
    const void *payload = e->payload;

    if (payload == NULL && e->size > 0) {
        payload = own[m->address][e->sub.id % OWN]->data;
    }
    ls_disk_append(&m->v.disk, e, ls_blob_create(payload, e->size));
}

static void welcome(struct machine *m, const struct ls_action *a)
{
    struct ls_database *db = &m->v.disk.db;
    const struct ls_config *c = a->u.welcome.config;
    struct ls_log_pos base = ls_disk_base(&m->v.disk);
    bool proven = a->u.welcome.fate == LS_DATA_CONTINUED;
    struct ls_core_status st;

    ls_core_get_status(m->core, &st);
    const struct machine *leader = peer_by_id(m, &st.leader);
    if (leader != NULL && leader->site != m->site && !m->world->clones_met) {
        sites_fail(m->world, "site: machine %d joins the cluster of machine %d", m->address,
                   leader->address);
    }
    if (m->twin) {
        sites_fail(m->world, "twin: the clone on machine %d is primary without a bootstrap",
                   m->address);
    }
    m->joined = a->u.welcome.joined;
    m->has_data = db->valid && ls_uuid_equal(&m->v.group, &c->group) &&
                  (proven || (m->has_data && a->u.welcome.from_log) ||
                   (db->seqno >= base.seqno && db->seqno <= m->joined.seqno));
    db->valid = m->has_data;
    m->world->proven += proven;
    if (!m->welcomed || !a->u.welcome.from_log) {
        m->delivered = m->commit = base.index;
    }
    ls_start_peers_welcomed(&m->rule, c, m->joined.index);
    m->welcomed = m->open = true;
    m->reported = m->v.clean = m->v.zeroed = false;
    m->v.unsafe = m->world->mistakes && c->count > 1;
    m->v.saved = LS_SAVED_OURS;
    m->v.stored_id = m->given_up.uuid = ls_uuid_zero;
    m->confirmed = m->moved_here = false;
    m->v.ahead = (struct ls_ahead){};
    sites_trace(m, "is admitted at seqno %lld of %s, %s", (long long)m->joined.seqno,
                LS_UUID_STR(&c->group), m->has_data ? "with its data" : "and needs an SST");
}

static void perform(struct machine *m, const struct ls_action *a)
{
    struct ls_disk *d = &m->v.disk;

    switch (a->type) {
    case LS_ACT_APPEND:
        append(m, &a->u.append.entry);
        break;
    case LS_ACT_TRUNCATE:
        ls_disk_truncate(d, a->u.index);
        break;
    case LS_ACT_RESET:
        d->db.valid = d->db.valid && !a->u.reset.diverged && a->u.reset.fate != LS_DATA_REPLACED;
        ls_disk_reset(d, &a->u.reset.base, a->u.reset.context, a->u.reset.context_size);
        m->has_data = false;
        m->delivered = m->commit = a->u.reset.base.index;
        break;
    case LS_ACT_PERSIST:
        d->term = a->u.persist.term;
        d->vote = a->u.persist.vote;
        break;
    case LS_ACT_SEND:
        send_to(m, &a->u.send.to, &a->u.send.msg);
        break;
    case LS_ACT_COMMIT:
        m->commit = a->u.index;
        break;
    case LS_ACT_WELCOME:
        welcome(m, a);
        break;
    case LS_ACT_NONPRIMARY:
    case LS_ACT_PRIMARY:
        m->open = a->type == LS_ACT_PRIMARY;
        m->world->rivals &= ~(1u << m->address);
        m->reported = false;
        break;
    case LS_ACT_LEFT:
        m->ends = true;
        break;
    case LS_ACT_LOG:
        sites_trace(m, "logs: %s", a->u.log.text);
        break;
    default:
        break;
    }
}

void process_step(struct machine *m, struct ls_event ev)
{
    size_t count;

    LS_ASSERT(m->world != NULL);
    ev.now_us = m->world->now_us;
    ls_core_step(m->core, &ev);
    const struct ls_action *actions = ls_core_actions(m->core, &count);
    for (size_t i = 0; i < count; i++) {
        perform(m, &actions[i]);
    }
    ls_core_actions_done(m->core);
}

static void submit(struct machine *m, uint8_t type, const void *payload, size_t size)
{
    struct ls_event ev = {.type = LS_EV_SUBMIT};
    struct ls_core_status st;

    ls_core_get_status(m->core, &st);
    if (st.pending >= OWN / 2) {
        return;
    }
    uint64_t id = ls_core_next_id(m->core, type, size);
    struct ls_blob **blob = &own[m->address][id % OWN];
    ls_blob_unref(*blob);
    *blob = ls_blob_create(payload, size);
    ev.u.submit.id = id;
    ev.u.submit.entry_type = type;
    ev.u.submit.size = (uint32_t)size;
    ev.u.submit.payload_hash = (*blob)->hash;
    ev.u.submit.payload = (*blob)->data;
    process_step(m, ev);
}

void process_write(struct machine *m)
{
    uint64_t row = ls_prng_next(&m->world->rng);

    if (m->core != NULL && m->open && m->reported && !m->ends) {
        submit(m, LS_ENTRY_WRITESET, &row, sizeof(row));
    }
}

/* ---- the database ---- */

/* The oracle "history": all databases that apply an entry have the same rows after it. */
static void check_history(struct machine *m, const struct ls_entry *e)
{
    struct sites *w = m->world;
    size_t at = e->chain.lo % TRUTHS;

    while (w->truths[at].entry != 0 && w->truths[at].entry != e->chain.lo) {
        at = (at + 1) % TRUTHS;
    }
    if (w->truths[at].entry == 0) {
        w->truths[at].entry = e->chain.lo;
        w->truths[at].data = m->v.disk.db.hash;
    } else if (w->truths[at].data != m->v.disk.db.hash) {
        sites_fail(w, "history: machine %d has other rows than its cluster at seqno %lld",
                   m->address, (long long)e->seqno);
    }
}

static void apply(struct machine *m, const struct ls_entry *e)
{
    struct ls_database *db = &m->v.disk.db;
    struct ls_config c;

    if (e->type == LS_ENTRY_WRITESET) {
        const uint64_t rows[] = {db->hash, e->payload_hash};
        db->hash = ls_hash64(rows, sizeof(rows));
        if (m->world->mistakes) {
            commits_applied(m, e, rows[0]);
        }
        m->v.written = e->seqno;
    } else if (ls_config_decode(e->payload, e->size, &c, NULL) == LS_OK) {
        m->v.unsafe = m->world->mistakes && c.count > 1;
        db->view = (struct ls_lineage){.view = c.view, .view_seqno = e->seqno};
        for (uint32_t i = 0; i < c.count; i++) {
            (void)ls_lineage_add_member(&db->view, &c.members[i].id);
        }
    }
    db->seqno = e->seqno;
    m->world->applied++;
    check_history(m, e);
}

static void receive_sst(struct machine *m)
{
    const struct ls_config *c = process_config(m);

    for (uint32_t i = 0; i < c->count && !m->has_data; i++) {
        const struct machine *donor = peer_by_id(m, &c->members[i].id);
        if (donor != NULL && donor->v.disk.incarnation == c->members[i].incarnation &&
            donor->has_data && donor->open && donor->reported &&
            ls_uuid_equal(&process_config(donor)->epoch_id, &c->epoch_id) &&
            donor->v.disk.db.seqno >= m->joined.seqno) {
            m->v.disk.db = donor->v.disk.db;
            m->v.group = donor->v.group;
            m->v.written = donor->v.written;
            m->has_data = true;
        }
    }
}

static void report_joined(struct machine *m)
{
    const struct ls_member_state state = {.id = m->v.disk.id,
                                          .incarnation = m->v.disk.incarnation,
                                          .state = LS_NODE_JOINED,
                                          .seqno = m->v.disk.db.seqno};
    uint8_t bytes[64];
    struct ls_writer w = ls_writer_init(bytes, sizeof(bytes));

    LS_ASSERT(ls_member_state_encode(&state, &w));
    m->reported = true;
    submit(m, LS_ENTRY_STATE, bytes, (size_t)(w.pos - bytes));
}

static void deliver(struct machine *m)
{
    if (m->open && !m->has_data) {
        receive_sst(m);
    }
    if (!m->has_data || m->paused) {
        return;
    }
    while (m->delivered < m->commit) {
        struct ls_entry *e = &ls_disk_find(&m->v.disk, ++m->delivered)->e;
        e->verdict = LS_VERDICT_PASS;
        if ((e->flags & LS_EF_SEQNO) != 0 && e->seqno > m->v.disk.db.seqno) {
            apply(m, e);
        }
    }
    process_step(m, (struct ls_event){.type = LS_EV_DELIVERED, .u.index = m->delivered});
    if (m->open && !m->reported && m->v.disk.db.seqno >= m->joined.seqno) {
        report_joined(m);
    }
}

/* ---- life ---- */

void process_kill(struct machine *m)
{
    if (m->core == NULL) {
        return;
    }
    machine_settle(m);
    ls_core_destroy(m->core);
    m->core = NULL;
    m->open = false;
    for (int i = 0; i < MACHINES; i++) {
        struct machine *peer = &m->world->machines[i];
        if (m->peers[i].up) {
            m->peers[i] = peer->peers[m->address] = (struct ls_start_peer){};
            peer_event(peer, m, LS_EV_PEER_DOWN);
        }
    }
    for (int i = 0; i < OWN; i++) {
        ls_blob_unref(own[m->address][i]);
        own[m->address][i] = NULL;
    }
}

void process_stop(struct machine *m)
{
    if (m->core == NULL) {
        return;
    }
    process_step(m, (struct ls_event){.type = LS_EV_LEAVE});
    for (int i = 0; i < LEAVE_TICKS && m->core != NULL; i++) {
        sites_run(m->world, TICK_US);
    }
    process_kill(m);
    m->v.clean = m->v.disk.db.valid;
}

static void turn(struct machine *m)
{
    for (int i = 0; i < MACHINES; i++) {
        dial(m, &m->world->machines[i]);
    }
    machine_update_abstention(m);
    process_step(m, (struct ls_event){.type = LS_EV_TICK});
    deliver(m);
    process_step(m, (struct ls_event){.type = LS_EV_FLUSH});
    machine_settle(m);
}

void sites_run(struct sites *w, int64_t duration_us)
{
    for (int64_t until_us = w->now_us + duration_us; w->now_us < until_us; w->now_us += TICK_US) {
        for (int i = 0; i < MACHINES; i++) {
            struct machine *m = &w->machines[i];
            if (m->ends) {
                process_kill(m);
            } else if (m->core != NULL) {
                turn(m);
            }
            drain(w);
        }
    }
    drain(w);
}
