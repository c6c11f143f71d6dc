/* Opens the identity file and the write-set log at a start, collects the evidence for the decision
 * (gcomm/core/start.h), and carries out its plan. */
#include "gcomm/engine/recovery.h"

#include "gcomm/core/trust.h"
#include "gcomm/engine/corruption.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/prefetch.h"
#include "gcomm/engine/restart.h"
#include "gcomm/engine/retention.h"
#include "gcomm/engine/watchdog.h"
#include "gcomm/log/aside.h"
#include "gcomm/log/evidence.h"
#include "wsrep/os/address.h"
#include "wsrep/os/file.h"
#include "wsrep/os/machine.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* What a start has found so far. */
struct opening {
    const struct ls_engine_state *state;
    struct ls_evidence_source source;
    struct ls_identity found; /* before the plan is carried out */
    char boot_id[LS_BOOT_ID_SIZE];
};

static size_t log_context(void *ctx, void *buf, size_t size)
{
    struct ls_engine *e = ctx;

    return e->core != NULL ? ls_core_context_encode(e->core, buf, size) : 0;
}

static void log_written(void *ctx)
{
    engine_wake_loop(ctx);
}

static enum ls_rc open_log(struct ls_engine *e, bool rebooted, bool *damaged, struct ls_error *err)
{
    struct ls_log_options opt = {
        .dir = e->opt.data_dir,
        .context = log_context,
        .context_max = LS_CORE_CONTEXT_MAX,
        .context_ctx = e,
        .written = log_written,
        .rebooted = rebooted,
        .reread = e->opt.params.sync_majority && !rebooted,
        .durable = e->identity.durable_index,
        .reading = e->opt.reading,
        .reading_ctx = e->opt.chore_ctx,
    };
    enum ls_rc rc = engine_retention_options(e, &opt, err);

    return rc == LS_OK ? ls_log_open(&opt, &e->log, damaged, err) : rc;
}

bool engine_recovery_write_identity(struct ls_engine *e)
{
    struct ls_error err = {};
    enum ls_rc rc;

    engine_watchdog_disk_begin(e);
    ls_mutex_lock(&e->identity_mutex);
    rc = ls_identity_write(e->identity_file, &e->identity, &err);
    ls_mutex_unlock(&e->identity_mutex);
    engine_watchdog_disk_end(e);
    if (rc != LS_OK) {
        engine_fail(e, "the identity file cannot be written", &err);
    }
    return rc == LS_OK;
}

void ls_engine_mark_paused(struct ls_engine *e, int64_t seqno)
{
    struct ls_error err = {};

    ls_mutex_lock(&e->identity_mutex);
    e->identity.paused_seqno = seqno;
    enum ls_rc rc = ls_identity_write(e->identity_file, &e->identity, &err);
    ls_mutex_unlock(&e->identity_mutex);
    if (rc != LS_OK) {
        ls_warn("Cannot record a pause in the identity file: %s. Check the disk", err.text);
    }
}

void engine_recovery_log_plan(const struct ls_start_plan *plan)
{
    if (plan->text[0] != '\0') {
        ls_logger_write((enum ls_logger_level)plan->level, "%s", plan->text);
    }
}

/* Members are numbered in the order of their ids. The id starts with the time, so that the first
 * node to start is numbered first, as operators and the server's suites expect
 * (auto_increment_offset follows the number). */
static struct ls_uuid new_member_id(void)
{
    struct ls_prng prng;

    ls_prng_seed(&prng, ls_os_random());
    return ls_uuid_generate_timed(&prng, ls_clock_wall_ms());
}

/* Locks the identity file that has taken the place of the open one. */
static enum ls_rc reopen_identity(struct ls_engine *e, struct ls_identity *out, enum ls_rc *state,
                                  struct ls_error *err)
{
    ls_identity_close(e->identity_file);
    return ls_identity_open(e->opt.data_dir, &e->identity_file, out, state, err);
}

static enum ls_rc set_aside(struct ls_engine *e, struct ls_error *err)
{
    struct ls_identity none;
    enum ls_rc state;
    enum ls_rc rc = ls_aside_put(e->opt.data_dir, err);

    e->aside = rc == LS_OK;
    return rc == LS_OK ? reopen_identity(e, &none, &state, err) : rc;
}

static void close_log(struct ls_engine *e)
{
    if (e->log != NULL) {
        ls_log_close(e->log);
        e->log = NULL;
    }
}

/* For a node that has lost its member UUID to a fault, and is neither a copy nor asked to start
 * afresh: a removal still applies to it (rule 52). */
static struct ls_uuid next_member_id(const struct ls_engine *e)
{
    const struct ls_start_home *before = &e->identity.home, *now = &e->evidence.home;
    struct ls_uuid id = new_member_id();

    if (before->name == 0 || (before->name == now->name && before->address == now->address)) {
        ls_trust_inherit(&id, &e->identity.id);
    }
    return id;
}

/* Log and identity go together. After a fault the node still knows its database's epoch. */
static enum ls_rc drop_log(struct ls_engine *e, struct ls_error *err)
{
    enum ls_start_reason reason = (enum ls_start_reason)e->plan.reason;
    bool fault = reason != LS_WHY_NOTHING && reason != LS_WHY_NO_SAVED_STATE &&
                 reason != LS_WHY_SNAPSHOT && reason != LS_WHY_PERMITTED;
    bool damaged = false;

    if (e->plan.set_aside) {
        ls_info("The former log has write-sets up to seqno %lld. It is kept (*.held) until this "
                "node has joined a cluster",
                (long long)e->evidence.files.last.seqno);
    }
    close_log(e);
    enum ls_rc rc = e->plan.set_aside ? set_aside(e, err) : LS_OK;
    if (rc == LS_OK) {
        rc = ls_log_remove_all(e->opt.data_dir, err);
    }
    if (rc == LS_OK) {
        rc = open_log(e, false, &damaged, err);
    }
    if (rc == LS_OK) {
        e->identity = (struct ls_identity){.id = fault ? next_member_id(e) : new_member_id(),
                                           .epoch_id = fault ? e->identity.epoch_id : ls_uuid_zero};
    }
    return rc;
}

static enum ls_rc carry_out(struct ls_engine *e, struct ls_error *err)
{
    const struct ls_start_files *f = &e->evidence.files;

    if (e->plan.action == LS_START_NEW_LOG) {
        return drop_log(e, err);
    }
    if (e->plan.transplanted) {
        e->identity.stored_id = e->identity.id;
        e->identity.id = new_member_id();
    } else if (e->plan.renews_id ||
               (e->plan.action == LS_START_NEW_MEMBER && e->plan.reason == LS_WHY_COPY)) {
        e->identity.id = new_member_id();
        e->identity.vote = ls_uuid_zero;
    } else if (e->plan.action == LS_START_NEW_MEMBER) {
        e->identity = (struct ls_identity){.id = new_member_id(),
                                           .incarnation = e->identity.incarnation,
                                           .term = f->last.term,
                                           .superseded_by = e->identity.superseded_by,
                                           .group = f->group};
    }
    if (e->plan.ahead.term != 0) {
        e->identity.ahead = e->plan.ahead;
        e->identity.ahead_seqno = e->position.seqno;
    }
    return LS_OK;
}

const struct ls_start_plan *ls_engine_plan(const struct ls_engine *e)
{
    return &e->plan;
}

const struct ls_start_evidence *ls_engine_evidence(const struct ls_engine *e)
{
    return &e->evidence;
}

bool ls_engine_has_aside(const struct ls_engine *e)
{
    return e->aside;
}

enum ls_rc ls_engine_drop_aside(struct ls_engine *e, struct ls_error *err)
{
    e->aside = false;
    return ls_aside_remove(e->opt.data_dir, err);
}

struct ls_uuid ls_engine_lost_epoch(const struct ls_engine *e)
{
    return ls_uuid_is_zero(&e->identity.group) ? e->identity.epoch_id : ls_uuid_zero;
}

int64_t ls_engine_given_upto(const struct ls_engine *e)
{
    struct ls_log_pos last = ls_log_last(e->log);

    return e->evidence.files.rebooted || last.index == 0 ? INT64_MAX : last.seqno;
}

/* Returns an incarnation that was never used, even if the identity file is a restored older copy.
 * New submissions must not be mistaken for those of an earlier process. */
static uint64_t next_incarnation(uint64_t before)
{
    uint64_t now_ms = (uint64_t)ls_clock_wall_ms();

    return now_ms > before ? now_ms : before + 1;
}

/* `discard`: the node was asked to start over, which a file from a newer release must not
 * prevent. */
static enum ls_rc open_identity(struct ls_engine *e, bool discard, enum ls_rc *state,
                                struct ls_error *err)
{
    const char *dir = e->opt.data_dir;
    enum ls_rc rc = ls_identity_open(dir, &e->identity_file, &e->identity, state, err);

    if (rc == LS_E_VERSION && discard && ls_identity_remove(dir, NULL) == LS_OK) {
        rc = ls_identity_open(dir, &e->identity_file, &e->identity, state, err);
    }
    return rc;
}

/* The last process was killed while it had a log set aside. It may have been admitted, but only as
 * a learner, so the new log holds no promise. */
static enum ls_rc settle_aside(struct ls_engine *e, enum ls_rc *state, struct ls_error *err)
{
    const char *dir = e->opt.data_dir;
    bool exists = ls_aside_exists(dir);

    enum ls_rc rc = ls_aside_restore(dir, err);
    return rc == LS_OK && exists ? reopen_identity(e, &e->identity, state, err) : rc;
}

static uint64_t hash_text(const char *text)
{
    return text != NULL ? ls_hash64(text, strlen(text)) : 0;
}

static struct ls_machine hash_machine(const struct ls_engine *e)
{
    const char *text = e->opt.advertise != NULL ? e->opt.advertise : e->opt.listen_addr;
    struct ls_address a;

    return ls_machine_fingerprint(
        text != NULL && ls_address_parse(text, 0, &a, NULL) == LS_OK ? a.host : "");
}

/* Without a position, a start that is asked to start over needs nothing of the files. */
static bool starts_over(const struct ls_start_evidence *ev)
{
    return ev->position.seqno < 0 && (ev->bootstrap || ev->data.saved >= LS_SAVED_MISSING);
}

/* node.moved_to counts only at the address that it names, so that it may stay in the option file,
 * and confirms no clone at another one. */
static bool has_moved_here(const struct ls_engine *e, const char *moved_to)
{
    const char *own = e->opt.advertise != NULL ? e->opt.advertise : e->opt.listen_addr;
    struct ls_address here, named;

    if (moved_to == NULL || moved_to[0] == '\0' ||
        e->identity.home.address == e->evidence.home.address) {
        return false;
    }
    if (ls_address_parse_setting(own, 0, &here, NULL) == LS_OK &&
        ls_address_parse_setting(moved_to, here.port, &named, NULL) == LS_OK &&
        strcasecmp(here.host, named.host) == 0 && here.port == named.port) {
        return true;
    }
    ls_info("node.moved_to has no effect: it names '%s', and this node is at %s", moved_to, own);
    return false;
}

static enum ls_rc read_identity(struct ls_engine *e, struct opening *o, struct ls_error *err)
{
    const char *database = e->opt.database_dir;
    enum ls_rc *state = &o->source.identity_state;
    enum ls_rc rc = ls_file_read_boot_id(o->boot_id, err);

    if (rc == LS_OK) {
        rc = open_identity(e, starts_over(&e->evidence), state, err);
    }
    if (rc == LS_OK) {
        rc = settle_aside(e, state, err);
    }
    o->found = e->identity;
    e->evidence.moved_here = has_moved_here(e, o->state->moved_to);
    o->source.rebooted = strcmp(e->identity.boot_id, o->boot_id) != 0;
    o->source.beside_database = database == NULL || ls_file_is_same(database, e->opt.data_dir);
    e->evidence.home.file = rc == LS_OK ? ls_identity_file_id(e->identity_file) : 0;
    return rc;
}

/* Which segments are read depends on the database's position. */
static enum ls_rc read_files(struct ls_engine *e, struct opening *o, struct ls_error *err)
{
    struct ls_error why = {};
    bool damaged = false;
    enum ls_rc rc = e->identity_file == NULL ? read_identity(e, o, err) : LS_OK;

    if (rc != LS_OK) {
        return rc;
    }
    e->position = e->evidence.position = e->plan.position;
    close_log(e);
    rc = open_log(e, o->source.rebooted, &damaged, &why);
    o->source.damaged = o->source.damaged || damaged; /* opening has cut the damage off */
    if (rc == LS_E_CORRUPT || (rc == LS_E_VERSION && starts_over(&e->evidence))) {
        ls_info("Cannot read the write-set log: %s", why.text);
        e->log = NULL;
    } else if (rc != LS_OK) {
        return ls_error_set(err, rc, "%s", why.text);
    }
    return LS_OK;
}

static enum ls_rc collect_evidence(struct ls_engine *e, struct opening *o, struct ls_error *err)
{
    struct ls_start_evidence *ev = &e->evidence;
    enum ls_start_action what = (enum ls_start_action)e->plan.action;

    /* Without the callback, its questions count as answered. */
    LS_ASSERT(what == LS_START_READ_FILES || o->state->ask != NULL);
    enum ls_rc rc = what == LS_START_READ_FILES
                        ? read_files(e, o, err)
                        : o->state->ask(o->state->ask_ctx, what, &ev->data, err);

    if (rc != LS_OK) {
        return rc;
    }
    o->source.log = e->log;
    ls_evidence_collect(&o->source, &ev->files, NULL);
    if (!e->guarded) {
        ev->files.last_commit = LS_SEQNO_UNDEFINED;
    }
    return LS_OK;
}

static enum ls_rc decide(struct ls_engine *e, struct opening *o, struct ls_error *err)
{
    for (;;) {
        ls_start_decide(&e->evidence, &e->plan);
        if (e->plan.action == LS_START_REFUSE && e->plan.reason != LS_WHY_LOSES_COMMITS) {
            return ls_error_set(err, LS_E_INVAL, "%s", e->plan.text);
        }
        engine_recovery_log_plan(&e->plan);
        if (e->plan.action == LS_START_REFUSE) {
            return ls_error_set(err, LS_E_INVAL,
                                "commits that only the write-set log has would be lost, see above");
        }
        if (e->plan.action >= LS_START_CONTINUE) {
            e->position = e->plan.position;
            return carry_out(e, err);
        }
        enum ls_rc rc = collect_evidence(e, o, err);
        if (rc != LS_OK) {
            return rc;
        }
    }
}

enum ls_rc engine_recovery_open(struct ls_engine *e, const struct ls_engine_state *state,
                                struct ls_error *err)
{
    struct opening o = {.state = state,
                        .source = {.identity = &e->identity, .view = &e->evidence.data.view}};
    const struct ls_machine machine = hash_machine(e);

    e->guarded = state->ask != NULL;
    e->evidence = (struct ls_start_evidence){
        .bootstrap = state->bootstrap,
        .arbitrator = e->opt.no_data != 0,
        .container = ls_machine_is_container(),
        .sync_majority = e->opt.params.sync_majority != 0,
        .confirmed = state->confirmed,
        .permit = state->permit,
        .given_up = state->given_up,
        .home = {.name = hash_text(e->opt.node_name),
                 .address = hash_text(e->opt.advertise) ^ hash_text(e->opt.listen_addr) << 1,
                 .peers = hash_text(state->cluster_address),
                 .machine = machine.place,
                 .hardware = machine.hardware},
        .position = state->position,
        .data = state->data,
    };
    if (!e->guarded) {
        e->evidence.data.stored_asked = e->evidence.data.view_asked = true;
    }
    enum ls_rc rc = decide(e, &o, err);
    if (rc != LS_OK) {
        return rc;
    }
    e->identity.paused_seqno = 0;
    e->was_early = e->identity.commits_early;
    e->identity.commits_early |= e->opt.params.commit_early != 0;
    e->incarnation_before = e->identity.incarnation;
    e->identity.incarnation = next_incarnation(e->identity.incarnation);
    engine_restart_open(e, &o.found);
    e->evidence.home.file = ls_identity_file_id(e->identity_file); /* it may have been set aside */
    snprintf(e->identity.boot_id, sizeof(e->identity.boot_id), "%s", o.boot_id);
    e->mark_from = e->opt.params.sync_majority ? 0 : UINT64_MAX;
    if (!e->opt.params.sync_majority) {
        e->identity.durable_index = 0; /* not known again until a clean close */
    } else {
        rc = ls_log_sync(e->log, err); /* the core treats the whole log as durable */
        if (rc != LS_OK) {
            return rc;
        }
        e->identity.durable_index = ls_log_last(e->log).index;
    }
    e->last_appended = ls_log_last(e->log).index;
    ls_log_age(e->log); /* twice: nothing was written just now */
    ls_log_age(e->log);
    return ls_identity_write(e->identity_file, &e->identity, err);
}

/* clean: the loop is over and the log is as the core saw it last. */
void engine_recovery_close(struct ls_engine *e, bool clean)
{
    struct ls_error err = {};

    if (e->log != NULL && clean) {
        enum ls_rc rc = ls_log_sync(e->log, &err);
        if (rc == LS_OK) {
            e->identity.durable_index = ls_log_last(e->log).index;
            rc = ls_identity_write(e->identity_file, &e->identity, &err);
        }
        if (rc != LS_OK) {
            ls_warn("Cannot close the write-set log cleanly: %s. This node may rejoin as a new "
                    "member. Check the disk",
                    err.text);
        }
    }
    close_log(e);
    if (e->aside && e->identity_file != NULL && ls_aside_restore(e->opt.data_dir, &err) != LS_OK) {
        ls_warn("Cannot put the former write-set log back: %s. To keep it, remove the ending "
                "'.held' from the names of its files before the next start",
                err.text);
    }
    if (e->identity_file != NULL) {
        ls_identity_close(e->identity_file);
        e->identity_file = NULL;
    }
}

/* Chooses the cluster state UUID and seqno for a bootstrap. The identity file records the UUID with
 * the first configuration. */
void engine_recovery_prepare_bootstrap(struct ls_engine *e)
{
    struct ls_prng prng;

    if (e->plan.new_history) {
        ls_prng_seed(&prng, ls_os_random());
        e->position.uuid = ls_uuid_generate(&prng);
        e->position.seqno = 0;
    } else if (e->plan.log_usable) {
        if (e->opt.no_data) {
            e->position.uuid = e->identity.group;
        }
        /* what the log holds beyond the database is applied, not lost */
        e->position.seqno = ls_log_last(e->log).seqno;
    }
}

/* The last index known to be committed: a delivered entry, which has a certification result, and
 * all before it. The database's position alone proves nothing. It may come from a donor on the
 * other side of a partition, while the local log ends in uncommitted entries with the same
 * seqnos. */
uint64_t ls_engine_known_index(struct ls_engine *e)
{
    uint64_t base = ls_log_recent_base(e->log).index;
    struct ls_log_pos pos = {.index = base};
    struct ls_entry entry;

    if (!e->plan.log_usable) {
        return base;
    }
    if (!e->opt.no_data && ls_log_find_seqno(e->log, e->position.seqno, &pos)) {
        while (pos.index > base && ls_log_peek(e->log, pos.index, &entry) &&
               entry.verdict == LS_VERDICT_UNKNOWN) {
            pos.index--;
        }
    }
    while (ls_log_peek(e->log, pos.index + 1, &entry) && entry.verdict != LS_VERDICT_UNKNOWN) {
        pos.index++;
    }
    return pos.index;
}

static struct ls_log_pos core_log_base(void *ctx)
{
    struct ls_engine *e = ctx;

    return ls_log_base(e->log);
}

static bool core_entry_get(void *ctx, uint64_t index, struct ls_entry *out)
{
    struct ls_engine *e = ctx;

    if (e->core == NULL && e->opt.reading != NULL && index % 65536 == 0) {
        e->opt.reading(e->opt.chore_ctx); /* a new core reads all recent segments */
    }
    return engine_corruption_entry_get(e, index, out);
}

/* Misses what this turn has buffered: the answer may be lower than it could be, which all its uses
 * allow. A flush is not allowed: the core is in the middle of a step. */
static bool core_find_seqno(void *ctx, int64_t seqno, struct ls_log_pos *out)
{
    struct ls_engine *e = ctx;

    return ls_log_find_unwritten(e->log, seqno, out) || ls_log_find_prepared(e->log, seqno, out) ||
           engine_corruption_find_seqno(e, seqno, out) || ls_log_find_archived(e->log, seqno, out);
}

/* The address to announce. Empty if only the other nodes can see it. */
static void fill_address(struct ls_engine *e, char out[LS_ADDR_SIZE])
{
    struct ls_address a;
    uint16_t port = ls_net_port(e->net);
    const char *text = e->opt.advertise != NULL ? e->opt.advertise : e->opt.listen_addr;

    out[0] = '\0';
    if (ls_address_parse(text, port, &a, NULL) != LS_OK || ls_address_is_any(a.host)) {
        return;
    }
    if (a.port == 0) {
        a.port = port;
    }
    if (!ls_address_format(a.host, a.port, out, LS_ADDR_SIZE)) {
        out[0] = '\0';
    }
}

enum ls_rc engine_recovery_create_core(struct ls_engine *e, struct ls_error *err)
{
    struct ls_core_start start = {
        .term = e->identity.term,
        .vote = e->identity.vote,
        .superseded_by = e->identity.superseded_by,
        .first_term = e->identity.incarnation / 1000, /* seconds: elections are rarer */
        .base = ls_log_recent_base(e->log),
        .last = ls_log_last(e->log),
        .commit = ls_engine_known_index(e),
        .position = e->plan.log_usable && !e->opt.no_data ? e->position.seqno : -1,
        .unlogged_position = !e->plan.log_usable && e->position.seqno > 0 &&
                                     ls_uuid_equal(&e->position.uuid, &e->identity.group)
                                 ? e->position.seqno
                                 : 0,
        .was_early = e->was_early,
        .seed = ls_os_random(),
        .params = e->params,
        .log = {.base = core_log_base,
                .entry_get = core_entry_get,
                .find_seqno = core_find_seqno,
                .prepare = engine_prefetch_prepare,
                .find_segment = engine_prefetch_find_segment,
                .ctx = e},
    };
    struct ls_member *me = &start.me;
    const struct ls_uuid lost_epoch = ls_engine_lost_epoch(e);

    me->id = e->identity.id;
    me->incarnation = e->identity.incarnation;
    me->weight = e->opt.weight;
    me->segment = e->opt.segment;
    me->reader = e->opt.read_lease && !e->opt.no_data;
    me->stateless = e->opt.stateless;
    me->asks_replica = e->opt.replica;
    memcpy(me->site, e->opt.site, sizeof(me->site));
    me->no_data = e->opt.no_data;
    me->proto_app = e->opt.proto_app;
    snprintf(me->name, sizeof(me->name), "%s", e->opt.node_name);
    snprintf(me->incoming, sizeof(me->incoming), "%s", e->opt.incoming);
    fill_address(e, me->addr);
    start.keep = e->plan.keeps;
    start.stores_views = true;
    /* A node that knows the epoch of its discarded log can do without the view. */
    if (e->plan.offers_view && (e->evidence.data.view.count > 0 || ls_uuid_is_zero(&lost_epoch))) {
        start.lineage = e->evidence.data.view;
    } else if (e->plan.ahead.term != 0 && !e->evidence.data.interrupted_ddl) {
        start.lineage = (struct ls_lineage){.position = e->position, .ahead = e->plan.ahead};
    }
    start.context = ls_log_context(e->log, &start.context_size);
    e->core = ls_core_create(&start, err);
    return e->core != NULL ? LS_OK : err != NULL ? err->code : LS_E_NOMEM;
}
