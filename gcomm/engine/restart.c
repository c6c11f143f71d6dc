/* Keeps the last members, makes this node's statement, and restarts the cluster; see restart.h. */
#include "gcomm/engine/restart.h"

#include "gcomm/core/start.h"
#include "gcomm/engine/bootstrap.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/reports.h"
#include "gcomm/engine/trust.h"
#include "gcomm/engine/watchdog.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"
#include "wsrep/base/hash.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

constexpr int64_t CHECK_US = 200'000;
constexpr int64_t LOG_AFTER_US = 2'000'000; /* a reason that passes sooner is not logged */
constexpr int64_t LOG_AGAIN_US = 60'000'000;
constexpr int64_t FORCE_AGAIN_US = 15'000'000;
#define STORED_NOTHING 1 /* in place of a fingerprint: there is no file */

/* ---- the file of the last members ---- */

/* The file in which a node with log.sync=none keeps its last configurations (rule 55). A power cut
 * can take them from its log, and the next start discards that log and the identity.
 *
 * It is lockstep-members.log. The SST scripts spare that name.
 *
 *   size
 *      8  hash of the rest
 *      2  version, 1
 *    2*8  the two incarnations
 *     16  member id
 *      8  term
 *    3*8  name, address and identity file of the home
 *      1  1 if its data were complete
 *         the latest configuration and the committed one, each behind its size (4) */

struct last_members {
    /* The file is true only if the identity file has one of these incarnations: that of the last
     * start as a member, or that of the last start since. No other process has run then. */
    uint64_t member_incarnation, waiting_incarnation;
    struct ls_uuid id;
    uint64_t term; /* the highest that the member has seen; set once it has lost its log */
    struct ls_start_home home;
    bool full; /* the cluster knew its data to be complete */
    struct ls_config latest, old;
};

#define VERSION 1
constexpr size_t HASH_SIZE = 8;
#define FILE_MAX (128 + 2 * LS_CONFIG_MAX_BYTES)

static const char *path_in(const char *dir, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/lockstep-members.log", dir);
    return path;
}

/* The members' states are left out: they change with each SST, and say nothing after an outage. */
static void put_config(struct ls_writer *w, const struct ls_config *config)
{
    struct ls_config stateless = *config;
    struct ls_writer size = *w;

    for (uint32_t i = 0; i < stateless.count; i++) {
        stateless.members[i].state = LS_NODE_UNDEFINED;
    }
    ls_put_u32(w, 0);
    const uint8_t *begin = w->pos;
    if (config->count > 0) {
        (void)ls_config_encode(&stateless, w);
    }
    ls_put_u32(&size, (uint32_t)(w->pos - begin));
}

/* The file's bytes, for free(). */
static uint8_t *encode(const struct last_members *m, size_t *size)
{
    uint8_t *bytes = ls_alloc_raw(FILE_MAX);

    struct ls_writer head = ls_writer_init(bytes, HASH_SIZE);
    struct ls_writer w = ls_writer_init(bytes + HASH_SIZE, FILE_MAX - HASH_SIZE);
    ls_put_u16(&w, VERSION);
    ls_put_u64(&w, m->member_incarnation);
    ls_put_u64(&w, m->waiting_incarnation);
    ls_put_bytes(&w, m->id.b, sizeof(m->id.b));
    ls_put_u64(&w, m->term);
    ls_put_u64(&w, m->home.name);
    ls_put_u64(&w, m->home.address);
    ls_put_u64(&w, m->home.file);
    ls_put_u8(&w, m->full);
    put_config(&w, &m->latest);
    put_config(&w, &m->old);
    LS_ASSERT(!w.failed);
    *size = (size_t)(w.pos - bytes);
    ls_put_u64(&head, ls_hash64(bytes + HASH_SIZE, *size - HASH_SIZE));
    return bytes;
}

/* Equal for two states of which the file would say the same, so it ignores other nodes' states. */
static uint64_t last_members_fingerprint(const struct last_members *m)
{
    size_t size;
    uint8_t *bytes = encode(m, &size);
    uint64_t hash = ls_hash64(bytes, size);

    free(bytes);
    return hash;
}

static enum ls_rc last_members_write(const char *dir, const struct last_members *m,
                                     struct ls_error *err)
{
    char path[PATH_MAX];
    size_t size;
    uint8_t *bytes = encode(m, &size);
    enum ls_rc rc = ls_file_replace(path_in(dir, path), bytes, size, err);

    free(bytes);
    return rc;
}

static bool get_config(struct ls_reader *r, struct ls_config *config)
{
    size_t size = ls_get_u32(r);
    const uint8_t *bytes = ls_get_view(r, size);

    *config = (struct ls_config){};
    return !r->failed && (size == 0 || ls_config_decode(bytes, size, config, NULL) == LS_OK);
}

static bool decode(const char *bytes, size_t size, struct last_members *m)
{
    struct ls_reader r = ls_reader_init(bytes, size);
    uint64_t hash = ls_get_u64(&r);

    if (r.failed || hash != ls_hash64(bytes + HASH_SIZE, size - HASH_SIZE) ||
        ls_get_u16(&r) != VERSION) {
        return false;
    }
    m->member_incarnation = ls_get_u64(&r);
    m->waiting_incarnation = ls_get_u64(&r);
    ls_get_bytes(&r, m->id.b, sizeof(m->id.b));
    m->term = ls_get_u64(&r);
    m->home = (struct ls_start_home){.name = ls_get_u64(&r)};
    m->home.address = ls_get_u64(&r);
    m->home.file = ls_get_u64(&r);
    m->full = ls_get_u8(&r) != 0;
    return get_config(&r, &m->latest) && get_config(&r, &m->old);
}

/* LS_E_NOTFOUND: there is none. */
static enum ls_rc last_members_read(const char *dir, struct last_members *m, struct ls_error *err)
{
    char path[PATH_MAX], *bytes;
    size_t size;
    enum ls_rc rc = ls_file_read_small(path_in(dir, path), FILE_MAX, &bytes, &size, err);

    if (rc != LS_OK) {
        return rc;
    }
    bool whole = decode(bytes, size, m);
    free(bytes);
    return whole ? LS_OK : ls_error_set(err, LS_E_CORRUPT, "%s is corrupt", path);
}

/* Durably. LS_OK also if there is none. */
static enum ls_rc last_members_remove(const char *dir, struct ls_error *err)
{
    char path[PATH_MAX];

    if (!ls_file_exists(path_in(dir, path))) {
        return LS_OK;
    }
    enum ls_rc rc = ls_file_unlink(path, err);
    return rc == LS_OK ? ls_file_sync_dir(dir, err) : rc;
}

/* ---- when that file is written and read ---- */

/* An operator has not discarded the log, and the files are no copy (rule 16). */
static bool has_lost_log(const struct ls_engine *e, const struct last_members *m,
                         const struct ls_identity *before)
{
    const struct ls_start_home *now = &e->evidence.home;
    enum ls_start_reason why = (enum ls_start_reason)e->plan.reason;
    int changes = (m->home.name != now->name) + (m->home.address != now->address) +
                  (m->home.file != now->file);
    bool waited = before->incarnation == m->waiting_incarnation;
    bool fault = why == LS_WHY_LOG_SHORT || why == LS_WHY_LOG_CORRUPT ||
                 why == LS_WHY_LOG_MISSING || why == LS_WHY_DATA_AHEAD;

    return (waited ? why == LS_WHY_NOTHING
                   : before->incarnation == m->member_incarnation && fault) &&
           changes < 2 && before->superseded_by == 0 && !e->evidence.bootstrap &&
           ls_log_last(e->log).index == 0;
}

void engine_restart_open(struct ls_engine *e, const struct ls_identity *before)
{
    struct last_members *m = ls_alloc_raw(sizeof(*m));
    struct ls_error err = {};

    enum ls_rc rc = last_members_read(e->opt.data_dir, m, &err);
    if (rc == LS_OK && has_lost_log(e, m, before)) {
        m->term = before->term > m->term ? before->term : m->term;
        m->waiting_incarnation = e->identity.incarnation;
        rc = last_members_write(e->opt.data_dir, m, &err);
        e->restart.former = m;
    } else {
        free(m);
    }
    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        ls_warn("Cannot keep the members of the last primary component: %s. After a power cut the "
                "cluster may need a bootstrap",
                err.text);
    }
}

void engine_restart_start(struct ls_engine *e)
{
    const struct last_members *m = e->restart.former;

    if (m != NULL && m->home.name == e->evidence.home.name &&
        m->home.address == e->evidence.home.address) {
        ls_net_set_members(e->net, &m->latest);
    }
}

void engine_restart_destroy(struct ls_engine *e)
{
    free(e->restart.former);
    e->restart.former = NULL;
}

static bool is_full(const struct ls_config *config, const struct ls_uuid *id)
{
    const struct ls_member *me = ls_config_find(config, id);

    return me != NULL && !me->no_data && ls_node_is_full(me->state);
}

/* An outdated file could make a former minority restart the cluster, so it never stays. */
static void remove_members(struct ls_engine *e)
{
    struct ls_error err = {};

    if (e->restart.stored != STORED_NOTHING &&
        last_members_remove(e->opt.data_dir, &err) != LS_OK) {
        engine_fail(e, "the file of the last members cannot be removed", &err);
    }
    e->restart.stored = STORED_NOTHING;
}

static void store_members(struct ls_engine *e, const struct ls_core_status *st)
{
    struct last_members *m = ls_alloc(sizeof(*m));
    struct ls_error err = {};

    m->member_incarnation = e->identity.incarnation;
    m->id = e->identity.id;
    m->home = e->evidence.home;
    m->full = is_full(st->config, &m->id);
    m->latest = *st->config;
    m->old = *st->old;
    uint64_t fingerprint = last_members_fingerprint(m);
    if (fingerprint != e->restart.stored) {
        engine_watchdog_disk_begin(e);
        e->restart.stored = fingerprint;
        if (last_members_write(e->opt.data_dir, m, &err) != LS_OK) {
            remove_members(e);
        }
        engine_watchdog_disk_end(e);
    }
    e->restart.pending_until = st->old->view != st->config->view ? st->last.index : 0;
    free(m);
}

void engine_restart_config_changed(struct ls_engine *e)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    engine_restart_destroy(e); /* this node has a configuration again */
    if (e->sync_on) {
        remove_members(e);
    } else {
        store_members(e, &st);
    }
}

/* ---- the statement ---- */

static struct ls_restart_statement without_log(const struct ls_engine *e)
{
    const struct last_members *m = e->restart.former;
    bool known = e->position.seqno >= 0 && ls_uuid_equal(&e->position.uuid, &m->latest.group);
    struct ls_restart_statement s = {
        .id = m->id,
        .fit = known && m->full && !e->evidence.data.interrupted_ddl && !e->opt.params.may_differ,
        .holds = known     ? e->position.seqno
                 : m->full ? LS_RESTART_UNKNOWN
                           : 0,
        .term = m->term,
    };

    ls_restart_add_members(&s, &m->latest);
    ls_restart_add_members(&s, &m->old);
    return s;
}

/* The log of a node without complete data holds nothing that a client has seen committed, unless a
 * database has it too or does not sync. */
static struct ls_restart_statement with_log(struct ls_engine *e, const struct ls_core_status *st)
{
    struct ls_restart_statement s = {
        .id = e->identity.id,
        .has_log = true,
        .fit = st->may_force,
        .holds = st->database_seqno > 0 && !e->opt.no_data ? st->database_seqno : 0,
        .last_seqno = st->last.seqno,
        .term = st->last.term,
    };
    struct ls_entry committed;

    if (is_full(st->config, &s.id) && ls_log_peek(e->log, st->commit, &committed) &&
        committed.seqno > s.holds) {
        s.holds = committed.seqno;
    }
    ls_restart_add_members(&s, st->config);
    ls_restart_add_members(&s, st->old);
    return s;
}

static bool is_listed(const struct ls_restart_statement *s)
{
    bool listed = false;

    for (uint32_t i = 0; i < s->count; i++) {
        listed = listed || s->members[i] == ls_restart_tag(&s->id);
    }
    return listed;
}

/* Collects the peers' statements from all[1] on. False: no node has lost its log, or a primary
 * component runs. */
static bool collect(const struct ls_engine *e, const struct ls_restart_statement **all,
                    size_t *count)
{
    bool lost = e->restart.former != NULL;

    for (size_t i = 0; i < e->peer_count; i++) {
        const struct engine_peer *p = &e->peers[i];

        if (p->up && p->primary) {
            return false;
        }
        if (p->up && !ls_uuid_is_zero(&p->restart.id)) {
            all[(*count)++] = &p->restart;
            lost = lost || !p->restart.has_log;
        }
    }
    return lost;
}

bool engine_restart_is_active(const struct ls_engine *e)
{
    return !ls_uuid_is_zero(&e->restart.own.id) && e->restart.last.outcome != LS_RESTART_ELECTION;
}

bool engine_restart_has_source(const struct ls_engine *e)
{
    const struct ls_uuid *choice = &e->restart.choice;

    return !ls_uuid_is_zero(choice) && !ls_uuid_equal(choice, &e->identity.id);
}

/* ---- the decision ---- */

static const char *name_of(uint32_t tag, const struct ls_config *latest,
                           const struct ls_config *old)
{
    for (uint32_t i = 0; i < latest->count + old->count; i++) {
        const struct ls_member *m =
            i < latest->count ? &latest->members[i] : &old->members[i - latest->count];

        if (ls_restart_tag(&m->id) == tag) {
            return m->name;
        }
    }
    return "a node that has joined later";
}

static void log_wait(struct ls_engine *e, const struct ls_restart_decision *d, const char *name)
{
    static const char *const reasons[] = {
        [LS_RESTART_MISSING] = "is not back, or does not know that it was a member",
        [LS_RESTART_DOUBLE] = "runs twice, or was bootstrapped separately",
        [LS_RESTART_UNFIT] =
            "may be the most advanced, but its data are incomplete or may be inconsistent",
        [LS_RESTART_CHOSEN] = "is the most advanced, but not all members have confirmed that",
    };
    struct restart *r = &e->restart;

    if (d->outcome != r->last.outcome || d->tag != r->last.tag) {
        r->last = *d;
        r->log_us = e->now_us + LOG_AFTER_US;
    }
    if (e->now_us >= r->log_us && d->outcome != LS_RESTART_ELECTION) {
        r->log_us = e->now_us + LOG_AGAIN_US;
        ls_info("Too many nodes have lost their unsynced write-set log. The cluster restarts from "
                "the most advanced member when all are back, but %s %s. If that does not change, "
                "stop the node with the highest seqno and run 'lockstepctl recover' there; "
                "transactions that only another node has will be lost. %s",
                name, reasons[d->outcome], LS_ADVICE_MISSING_NODES);
    }
}

static void restart_cluster(struct ls_engine *e)
{
    struct ls_event force = {.type = LS_EV_FORCE_PRIMARY};

    e->restart.act_us = e->now_us + FORCE_AGAIN_US;
    ls_info("All members of the last primary component are back, and this node is the most "
            "advanced, at seqno %lld. Restarting the cluster from it",
            (long long)e->restart.own.holds);
    if (e->restart.former == NULL) {
        engine_trust_leave_if_refused(e);
        engine_step(e, &force);
        return;
    }
    e->bootstrap.requested = e->bootstrap.announce = true;
    engine_bootstrap_now(e, &e->restart.former->latest);
}

/* Two sources could each act on the other's earlier choice, so a process makes only one. */
static void decide(struct ls_engine *e, const struct ls_core_status *st,
                   const struct ls_restart_statement **all, size_t count)
{
    struct restart *r = &e->restart;
    const struct ls_config *latest = r->former != NULL ? &r->former->latest : st->config;
    const struct ls_config *old = r->former != NULL ? &r->former->old : st->old;
    const struct ls_restart_decision d = ls_restart_decide(all, count, latest, old);
    /* With the tiebreaker, the logs may be a quorum after all. */
    const bool is_led = st->majority && !ls_uuid_is_zero(&st->leader);

    if (d.source != NULL && ls_uuid_is_zero(&r->choice) && !is_led) {
        r->choice = d.source->id;
        engine_reports_send_soon(e);
    }
    bool stands = d.source != NULL && ls_uuid_equal(&r->choice, &d.source->id);
    r->own.choice = stands ? r->choice : ls_uuid_zero;
    if (stands && d.agreed && d.source == &r->own && e->now_us >= r->act_us) {
        restart_cluster(e);
    } else if (!(stands && d.agreed)) {
        log_wait(e, &d, name_of(d.tag, latest, old));
    }
}

void engine_restart_tick(struct ls_engine *e)
{
    struct restart *r = &e->restart;
    const struct ls_restart_statement *all[PEERS_MAX + 1] = {&r->own};
    struct ls_core_status st;
    size_t count = 1;

    if (e->left || e->now_us < r->check_us) {
        return;
    }
    r->check_us = e->now_us + CHECK_US;
    ls_core_get_status(e->core, &st);
    if (r->pending_until != 0 && st.commit >= r->pending_until) {
        r->pending_until = 0;
        e->config_dirty = true; /* the members that it has removed are not needed any more */
    }
    if (st.primary) {
        r->choice = ls_uuid_zero;
    }
    r->own.id = ls_uuid_zero;
    if (st.primary || st.superseded || st.role == LS_ROLE_IDLE || e->leave_due_us != 0 ||
        !collect(e, all, &count)) {
        return;
    }
    r->own = r->former != NULL ? without_log(e) : with_log(e, &st);
    if (is_listed(&r->own)) {
        decide(e, &st, all, count);
    } else {
        r->own.id = ls_uuid_zero;
    }
}
