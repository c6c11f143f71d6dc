/* Requests an SST and waits for it on the applier that holds the barrier item, so that nothing
 * is applied meanwhile. The delivery thread goes on and fills the certification index. */
#include "plugin/provider/transfer/joiner.h"
#include "plugin/provider/mariadb/server/startup/adjustments.h"
#include "plugin/provider/source/start.h"

#include "plugin/provider/apply/votes.h"
#include "plugin/provider/ddl/mark.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recovery/storage.h"
#include "plugin/provider/transfer/context.h"
#include "plugin/provider/transfer/copied_events.h"
#include "plugin/provider/transfer/failed_donors.h"
#include "plugin/provider/transfer/gtid_domain.h"
#include "plugin/provider/transfer/outside_tables.h"
#include "plugin/provider/transfer/rejoin.h"
#include "plugin/provider/transfer/requests.h"
#include "plugin/provider/transfer/transport.h"
#include "plugin/provider/transfer/watch.h"

#include "sst/donor/donor.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t RETRY_US = 1'000'000;
#define PROGRESS_EVERY 10 /* retries per line in the log */
constexpr int64_t FORMER_DONOR_US = 125'000'000;
constexpr int64_t POLL_US = 50'000;
constexpr int64_t DISCONNECT_US =
    2'000'000; /* from the interrupted sst_received to the disconnect */
#define ONLY_MISMATCHED                                                                            \
    "every available donor has a DDL mismatch. Start another node, or repair a donor and set "     \
    "ddl.dismiss there"

/* What the joiner asks with. */
struct ask {
    struct ls_gtid have; /* seqno undefined: all the data are needed */
    const void *request;
    size_t size;
    bool before_storage; /* the server opens its storage engines when the script has succeeded */
    bool saved;          /* grastate.dat already shows that the SST is complete */
};

static enum ls_rc submit_request(struct ls_provider *p, const struct ask *ask)
{
    struct ls_sst_request r = {
        .joiner = p->cluster.self,
        .position = ask->have,
        .ist_wanted = ask->have.seqno != LS_SEQNO_UNDEFINED,
        .request = ask->request,
        .request_size = ask->size,
    };
    struct ls_engine *e = ls_node_use_engine(p);

    if (e == NULL) {
        return LS_E_NOT_PRIMARY;
    }
    struct ls_engine_stats stats;
    ls_engine_get_stats(e, &stats);
    /* A dump logs in here with the donor's own wsrep_sst_auth, which may be set only on the node
     * that Galera would choose. */
    const struct ls_uuid *spared = ls_requests_is_dump(&r) ? &ls_uuid_zero : &stats.writer.id;
    ls_mutex_lock(&p->lock);
    (void)ls_failed_donors_list(p, spared, r.donors, sizeof(r.donors));
    bool waits = !r.ist_wanted && ls_failed_donors_avoid_mismatches(
                                      p, spared, r.donors, sizeof(r.donors)) == LS_E_NOTFOUND;
    ls_mutex_unlock(&p->lock);
    if (waits) {
        ls_node_drop_engine(p);
        return LS_E_NOTFOUND;
    }
    size_t size;
    void *buf = ls_sst_request_make(&r, &size);
    enum ls_rc rc =
        buf == NULL ? LS_E_TOOBIG : ls_engine_submit_control(e, LS_ENTRY_SST_REQUEST, buf, size);
    free(buf);
    ls_node_drop_engine(p);
    return rc;
}

/* `lock` is held. */
static bool over(const struct ls_provider *p)
{
    return p->transfer->sst.state == LS_SST_RECEIVED || p->transfer->sst.failure[0] != '\0' ||
           ls_link_is_closing(p->link.state);
}

/* `lock` is held. Waits for an answer to the request, which may take as long as the slowest disk:
 * it is lost only with its component. True when a donor was found. */
static bool wait_answer(struct ls_provider *p, uint64_t component)
{
    while (p->transfer->sst.state == LS_SST_ASKING && !over(p) &&
           p->cluster.components == component) {
        ls_cond_wait(&p->changed, &p->lock);
    }
    return !ls_sst_state_needs_donor(p->transfer->sst.state);
}

/* `lock` is held. */
static void pause_before_retry(struct ls_provider *p, int64_t pause_us)
{
    int64_t deadline_us = ls_clock_us() + pause_us;
    while (!over(p) && ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
}

/* Asks until there is a donor. */
static void find_donor(struct ls_provider *p, const struct ask *ask)
{
    bool granted = false;

    for (unsigned n = 0; !granted; n++) {
        ls_mutex_lock(&p->lock);
        ls_sst_state_move(&p->transfer->sst.state, LS_SST_ON_ASK);
        uint64_t component = p->cluster.components;
        bool stop = over(p);
        ls_mutex_unlock(&p->lock);
        if (stop) {
            return;
        }
        enum ls_rc rc = submit_request(p, ask);
        ls_mutex_lock(&p->lock);
        granted = rc == LS_OK && wait_answer(p, component);
        if (!granted && !over(p)) {
            if (n % PROGRESS_EVERY == 0) {
                ls_info("Waiting for a donor: %s. Trying again every second.",
                        rc == LS_E_NOTFOUND ? ONLY_MISMATCHED
                        : rc != LS_OK       ? "this node is not in a primary component"
                        : p->transfer->sst.state == LS_SST_REFUSED
                            ? p->transfer->sst.why
                            : "quorum was lost during the request");
            }
            pause_before_retry(p, RETRY_US);
        }
        ls_mutex_unlock(&p->lock);
    }
}

/* Pauses between two checks before an SST. Such a wait may take hours, and the server handles no
 * signal until it has requested the SST, so a shutdown is checked here. False: stop waiting. */
static bool wait_to_begin(struct ls_provider *p, int64_t pause_us)
{
    ls_mutex_lock(&p->lock);
    pause_before_retry(p, pause_us);
    bool stop = over(p);
    ls_mutex_unlock(&p->lock);
    if (!stop && !atomic_load(&p->state.storage_up) && ls_server_is_shutting_down()) {
        p->data.intact = true;
        ls_fatal_abort(p, "The server was shut down before its SST began");
    }
    return !stop;
}

/* An SST onto a full disk would abort this server and occupy a donor, at every restart. */
static void wait_for_space(struct ls_provider *p)
{
    const char *dir = p->server.data_dir;
    bool go_on = true;

    for (unsigned n = 0; go_on && ls_engine_disk_is_low(dir); n++) {
        if (n % PROGRESS_EVERY == 0) {
            ls_warn("The disk of %s is full: this node waits for disk space before it requests an "
                    "SST. Free some, or stop the server",
                    dir);
        }
        go_on = wait_to_begin(p, RETRY_US);
    }
}

/* Whoever has the script's port could take the script's place, or the donor's. */
static void wait_for_port(struct ls_provider *p)
{
    const enum ls_script_method method = ls_script_method_of(ls_server_sst_method());
    struct ls_error err = {};

    for (unsigned n = 0; ls_transport_reserve(p, method, &err) != LS_OK; n++) {
        if (n % PROGRESS_EVERY == 0) {
            ls_warn("This node waits before it requests an SST: %s. Stop the program that has the "
                    "port, or stop the server",
                    err.text);
        }
        if (!wait_to_begin(p, RETRY_US)) {
            p->data.intact = true;
            ls_fatal_abort(p, "The SST script's port is not free");
        }
    }
}

static void *ask_server(struct ls_provider *p, size_t *len)
{
    void *req = NULL;

    *len = 0;
    if (!ls_recover_storage_is_open()) { /* a running server starts no script */
        wait_for_port(p);
    }
    if (p->server.sst_request(p->server.app_ctx, &req, len) != WSREP_CB_SUCCESS) {
        p->data.intact = true;
        ls_fatal_abort(p, "The server could not prepare the SST request");
    }
    return req;
}

/* A full disk is the likely cause, whichever side has noticed the failure. */
[[noreturn]] static void abort_sst(struct ls_provider *p, const char *why)
{
    if (ls_engine_disk_is_low(p->server.data_dir)) {
        ls_error_log("SST failed: the disk of %s is full. It needs space for all of the donor's "
                     "data. mariabackup's incomplete copy is in .sst there, and can be deleted",
                     p->server.data_dir);
    }
    ls_outside_tables_explain(p);
    ls_fatal_abort(p, why);
}

static void check_received(struct ls_provider *p, const struct ls_join *join,
                           const struct ls_sst_wait *got)
{
    char why[300];

    if (got->rcode < 0) {
        snprintf(why, sizeof(why), "The SST script failed: %d (%s)", got->rcode,
                 strerror(-got->rcode));
    } else if (!ls_uuid_equal(&got->position.uuid, &join->config.group)) {
        snprintf(why, sizeof(why), "The SST has the cluster state UUID %s, the cluster has %s",
                 LS_UUID_STR(&got->position.uuid), LS_UUID_STR(&join->config.group));
    } else if (got->position.seqno < join->base.seqno && !join->proven) {
        snprintf(why, sizeof(why),
                 "The SST is at seqno %lld, but this node has the write-sets only after %lld",
                 (long long)got->position.seqno, (long long)join->base.seqno);
    } else {
        return;
    }
    abort_sst(p, why);
}

/* The SST scripts do not sync what they copy. It must be on disk before grastate.dat calls it
 * complete. */
static void sync_sst(const struct ls_provider *p)
{
    struct ls_error err = {};

    if (ls_file_sync_all(p->server.data_dir, &err) != LS_OK) {
        ls_fatal_unrecorded("the SST on disk", &err);
    }
}

/* Records that the database now holds the cluster's data. */
static void take_over(struct ls_provider *p, const struct ls_join *join)
{
    struct ls_grastate s = {.position = {.uuid = join->config.group, .seqno = LS_SEQNO_UNDEFINED}};

    ls_saved_state_mark_replaced(p->data.saved);
    (void)ls_saved_state_set(p->data.saved, &s, NULL);
    if (atomic_exchange(&p->data.diverged, false)) {
        (void)ls_saved_state_mark_safe(p->data.saved, NULL);
    }
}

static void save_sst(struct ls_provider *p, const struct ls_join *join, struct ask *ask)
{
    if (!ask->saved) {
        ask->saved = true;
        ls_outside_tables_end(p);
        sync_sst(p);
        ls_copied_events_note(p, &join->config.group);
        ls_source_start_copied();
        ls_mutex_lock(&p->lock);
        const struct ls_uuid donor = p->transfer->sst.donor;
        ls_mutex_unlock(&p->lock);
        ls_outcome_copied(p, &donor);
        take_over(p, join);
        (void)ls_saved_state_mark_safe(p->data.saved, NULL);
        ls_ddl_mark_settle(p);
    }
}

static bool has_script_succeeded(const struct ask *ask)
{
    return ask->before_storage && ls_recover_storage_is_open();
}

/* The server reports an SST only when it has started, which a typo in its options prevents. So the
 * SST is recorded as soon as donor and script have both succeeded; the next start then recovers the
 * position from the storage engine. Where the former data are kept, it goes back to those. */
static void wait_received(struct ls_provider *p, const struct ls_join *join, struct ask *ask)
{
    ls_mutex_lock(&p->lock);
    for (bool last = false; !last;) {
        ls_mutex_unlock(&p->lock);
        ls_watch_measure(p);
        ls_outside_tables_follow(p);
        ls_mutex_lock(&p->lock);
        ls_transport_check_joiner(p);
        last = over(p);
        if (p->transfer->sst.delivered && !ask->saved && ask->have.seqno < 0 && !p->data.kept &&
            has_script_succeeded(ask)) {
            ls_mutex_unlock(&p->lock);
            save_sst(p, join, ask);
            ls_mutex_lock(&p->lock);
        } else if (!last) {
            ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + POLL_US);
        }
    }
    ls_mutex_unlock(&p->lock);
}

/* `lock` is held. Waits while the other donors are busy. False: there is none, or the wait is over.
 */
static bool has_other_donor(struct ls_provider *p)
{
    char donors[LS_DONOR_LIST_SIZE];
    enum ls_rc rc = LS_E_BUSY;

    while (p->transfer->sst.state == LS_SST_GRANTED && !ls_link_is_closing(p->link.state) &&
           (rc = ls_failed_donors_list(p, &ls_uuid_zero, donors, sizeof(donors))) == LS_E_BUSY) {
        ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + RETRY_US);
    }
    return rc == LS_OK;
}

/* The server runs its script only once. True: the donor has failed, the script can take another
 * one, and the wait has begun again. */
static bool replace_donor(struct ls_provider *p)
{
    struct ls_sst_wait *w = &p->transfer->sst;

    ls_mutex_lock(&p->lock);
    struct ls_sst_wait was = *w;
    ls_mutex_unlock(&p->lock);
    bool failed = was.state == LS_SST_RECEIVED ? was.rcode < 0 : was.failure[0] != '\0';
    if (!failed || ls_uuid_is_zero(&was.donor) || !ls_failed_donors_add(p, &was.donor) ||
        !was.donor_failed || ls_engine_disk_is_low(p->server.data_dir) ||
        !ls_transport_abandon_donor(p)) {
        return false;
    }
    ls_mutex_lock(&p->lock);
    bool again = has_other_donor(p);
    if (again) {
        memset(w, 0, sizeof(*w));
        ls_sst_state_move(&w->state, LS_SST_ON_BEGIN);
    }
    ls_mutex_unlock(&p->lock);
    if (again) {
        ls_warn("SST failed: %s. Asking another donor", was.failure);
    }
    return again;
}

/* One request, until its SST has ended. True: another one is due. */
static bool try_donor(struct ls_provider *p, const struct ls_join *join, struct ask *ask)
{
    find_donor(p, ask);
    ls_mutex_lock(&p->lock);
    struct ls_uuid donor = p->transfer->sst.donor;
    ls_mutex_unlock(&p->lock);
    ls_watch_granted(p, ask->request, &donor);
    ls_transport_begin_joiner(p, ask->request, ask->size);
    wait_received(p, join, ask);
    return replace_donor(p);
}

static void begin_wait(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    memset(&p->transfer->sst, 0, sizeof(p->transfer->sst));
    /* Before the server is asked: sst_received may come before that has returned (trap 33). */
    ls_sst_state_move(&p->transfer->sst.state, LS_SST_ON_BEGIN);
    ls_state_shift(p, LS_PHASE_ON_SST);
    ls_mutex_unlock(&p->lock);
}

/* Joining another cluster replaces the local data, as with Galera. That is the purpose of a restore
 * or a new bootstrap, and the server's suites do it, so only commits that no backup of the
 * database can have are worth a warning. */
static void log_if_foreign(struct ls_provider *p, const struct ls_uuid *group)
{
    const struct ls_gtid *tail = &p->data.unapplied;
    int64_t have = ls_monitor_position(&p->apply_order);
    struct ls_grastate own;

    ls_saved_state_get(p->data.saved, &own);
    if (ls_uuid_is_zero(&own.position.uuid) && tail->seqno >= 0 && !ls_uuid_is_zero(&tail->uuid) &&
        !ls_uuid_equal(&tail->uuid, group)) {
        ls_warn("This node's write-set log had the commits of seqnos %lld to %lld of cluster %s, "
                "and grastate.dat has no position. They are lost on this node: it joins a cluster "
                "with another state UUID",
                (long long)p->data.unapplied_base + 1, (long long)tail->seqno,
                LS_UUID_STR(&tail->uuid));
    }
    if (ls_uuid_is_zero(&own.position.uuid) || ls_uuid_equal(&own.position.uuid, group)) {
        return;
    }
    ls_info("This node's data belongs to another cluster (%s:%lld). It will be lost: an SST "
            "replaces it with this cluster's",
            LS_UUID_STR(&own.position.uuid), (long long)have);
    if (have >= 0 && tail->seqno > have && ls_uuid_equal(&tail->uuid, &own.position.uuid)) {
        ls_warn("The commits of seqnos %lld to %lld of cluster %s, which were only in this node's "
                "write-set log, are lost on this node: it joins a cluster that was bootstrapped "
                "with another state UUID",
                (long long)have + 1, (long long)tail->seqno, LS_UUID_STR(&tail->uuid));
    }
}

bool ls_joiner_discard_data(struct ls_provider *p)
{
    if (atomic_exchange(&p->data.diverged, true)) {
        return false;
    }
    struct ls_error err = {};
    if (ls_saved_state_mark_unsafe(p->data.saved, &err) != LS_OK) {
        ls_fatal_unrecorded("that this node needs an SST", &err);
    }
    return true;
}

void ls_joiner_distrust(void *ctx)
{
    struct ls_provider *p = ctx;
    bool asked_for;

    if (!ls_joiner_discard_data(p)) {
        return;
    }
    ls_mutex_lock(&p->lock);
    asked_for = p->settings.ignore_quorum || p->settings.ignore_sb;
    ls_mutex_unlock(&p->lock);
    if (asked_for) { /* then the operator has asked for it */
        ls_info(
            "This node continued without quorum (pc.ignore_quorum, pc.ignore_sb). What it "
            "committed since, up to seqno %lld, will be lost: an SST will replace the local data",
            (long long)ls_monitor_position(&p->apply_order));
    } else {
        ls_warn("This node committed transactions that the cluster did not, from the split up to "
                "seqno %lld. They will be lost: an SST will replace the local data",
                (long long)ls_monitor_position(&p->apply_order));
    }
}

/* Whether the cluster continues without this node (an eviction, a corrupt log). A server that waits
 * for its SST does not notice that. */
static bool was_removed(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool yes = ls_link_was_lost(p->link.state);
    ls_mutex_unlock(&p->lock);
    return yes;
}

/* A server that abandons its start calls sst_received with an error, and then disconnects. */
static bool has_start_failed(struct ls_provider *p, const struct ask *ask,
                             const struct ls_sst_wait *got)
{
    int64_t deadline_us = ls_clock_us() + DISCONNECT_US;

    if (!has_script_succeeded(ask) || (got->state == LS_SST_RECEIVED && got->rcode >= 0)) {
        return false;
    }
    ls_mutex_lock(&p->lock);
    while (!ls_link_is_closing(p->link.state) &&
           ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    bool closing = ls_link_is_closing(p->link.state);
    ls_mutex_unlock(&p->lock);
    return closing;
}

/* False: leaving. */
static bool receive(struct ls_provider *p, const struct ls_join *join, struct ask *ask,
                    struct ls_sst_wait *got)
{
    ls_failed_donors_load(p);
    while (try_donor(p, join, ask)) {
        ls_transport_end_joiner(p);
        ls_watch_granted(p, "", &ls_uuid_zero);
    }
    ls_mutex_lock(&p->lock);
    *got = p->transfer->sst;
    ls_sst_state_move(&p->transfer->sst.state, LS_SST_ON_END);
    ls_mutex_unlock(&p->lock);
    bool received = got->state == LS_SST_RECEIVED;
    /* Before the tunnel ends: the script must not take a part of the data for all of it. */
    if (!received && got->failure[0] != '\0') {
        abort_sst(p, got->failure);
    }
    if (!received && was_removed(p)) {
        abort_sst(p, "This node left the cluster before its SST was complete");
    }
    ls_transport_end_joiner(p);
    ls_watch_end(p, received && got->rcode >= 0);
    if (has_start_failed(p, ask, got)) {
        ls_error_log(
            "The server's start has failed or was stopped. %s. Fix the error above and start "
            "the server again",
            ask->saved             ? "The SST was complete, and is kept"
            : p->data.kept         ? "The next start puts this node's former data back"
            : ask->have.seqno >= 0 ? "This node's data and position are unchanged"
                                   : "The donor had not confirmed the SST, so it is repeated");
        return false;
    }
    if (received) {
        check_received(p, join, got);
        ls_failed_donors_clear(p);
    }
    return received;
}

/* Aborts a running server that needs an SST, and logs why IST is impossible. */
[[noreturn]] static void abort_running(struct ls_provider *p, const struct ls_join *join)
{
    int64_t have = ls_monitor_position(&p->apply_order);
    struct ls_grastate own;
    char why[400];
    const char *how;

    ls_saved_state_get(p->data.saved, &own);
    if (!ls_uuid_equal(&own.position.uuid, &join->config.group)) {
        how = "This node's data belongs to another cluster";
    } else if (atomic_load(&p->data.diverged) || have > join->joined.seqno) {
        how = "This node has diverged: it has write-sets that the cluster has not, which will be "
              "lost";
    } else {
        how = "This node was away for longer than the other nodes keep write-sets (log.retention, "
              "gcache.size)";
    }
    snprintf(why, sizeof(why),
             "%s. A running server cannot receive an SST: restart it (this node is at seqno %lld, "
             "the cluster at %lld, IST is possible from %lld)",
             how, (long long)have, (long long)join->joined.seqno, (long long)join->base.seqno + 1);
    ls_fatal_abort(p, why);
}

/* Computes which member would be the donor now, or why none would. */
static enum ls_rc predict_donor(struct ls_provider *p, struct ls_donor_choice *choice)
{
    struct ls_sst_request r = {.joiner = p->cluster.self, .ist_wanted = true};

    snprintf(r.donors, sizeof(r.donors), "%s", p->transfer->donor_list);
    ls_mutex_lock(&p->lock);
    enum ls_rc rc = ls_donor_choose(&p->cluster.config, NULL, &ls_uuid_zero, &r, choice);
    ls_mutex_unlock(&p->lock);
    return rc;
}

/* With wsrep_sst_method=skip: warns of a gap. Whether its seqnos were write-sets is unknown. */
static void warn_if_behind(const struct ls_provider *p, const struct ls_join *join)
{
    const struct ls_gtid *at = &p->server.start_position;
    int64_t newest = join->joined.seqno - 1;

    if (ls_uuid_equal(&at->uuid, &join->config.group) && at->seqno >= 0 && at->seqno < newest) {
        ls_warn(
            "wsrep_sst_method=skip: this node's data is at seqno %lld. The commits of seqnos %lld "
            "to %lld, if any, are lost on this node. Unless there were none, rejoin with "
            "another SST method",
            (long long)at->seqno, (long long)at->seqno + 1, (long long)newest);
    }
}

static bool has_active_donor(struct ls_provider *p)
{
    bool found = false;

    ls_mutex_lock(&p->lock);
    for (uint32_t i = 0; i < p->cluster.config.count; i++) {
        const struct ls_member *m = &p->cluster.config.members[i];
        found |= m->state == LS_NODE_DONOR && !ls_uuid_equal(&m->id, &p->cluster.self);
    }
    ls_mutex_unlock(&p->lock);
    return found;
}

/* This machine rebooted during an SST, and the donor may not know yet. What it sends next would
 * reach the port of the new SST, and go into the same files. TCP retransmits within two minutes,
 * and the donor then learns that the connection is gone. */
static void wait_for_former_donor(struct ls_provider *p)
{
    int64_t due_us = ls_clock_us() + FORMER_DONOR_US;
    bool go_on = p->data.sst_interrupted;

    p->data.sst_interrupted = false;
    for (unsigned n = 0; go_on && has_active_donor(p) && ls_clock_us() < due_us; n++) {
        if (n % PROGRESS_EVERY == 0) {
            ls_info("The last SST was interrupted, and its donor may still be sending: waiting for "
                    "it to stop, for two minutes at most");
        }
        go_on = wait_to_begin(p, RETRY_US);
    }
}

static bool has_sound_donor(struct ls_provider *p, struct ls_donor_choice *choice)
{
    char donors[LS_DONOR_LIST_SIZE];

    if (predict_donor(p, choice) != LS_OK) {
        return false;
    }
    snprintf(choice->line, sizeof(choice->line), "%s", ONLY_MISMATCHED);
    ls_mutex_lock(&p->lock);
    enum ls_rc rc = ls_failed_donors_avoid_mismatches(p, &ls_uuid_zero, donors, sizeof(donors));
    ls_mutex_unlock(&p->lock);
    return rc == LS_OK;
}

/* The joiner's script waits only minutes for a donor, so it is started once a donor is
 * available. */
static void wait_for_donor(struct ls_provider *p)
{
    struct ls_donor_choice choice;
    bool go_on = true;

    for (unsigned n = 0; go_on && !has_sound_donor(p, &choice); n++) {
        if (n % PROGRESS_EVERY == 1) {
            ls_info("Waiting for a donor: %s. Trying again every second.", choice.line);
        }
        go_on = wait_to_begin(p, RETRY_US);
    }
}

/* The tunnel takes a donor only when the request is delivered here, after all earlier entries. A
 * donor would give up during a long wait for those, and with rsync it blocks writes meanwhile. */
static void wait_for_log(struct ls_provider *p)
{
    int64_t log_us = ls_clock_us() + RETRY_US;

    do {
        ls_mutex_lock(&p->lock);
        bool tunnelled = p->transfer->transport.methods != 0;
        int64_t admitted = p->cluster.joined_seqno;
        ls_mutex_unlock(&p->lock);
        if (!tunnelled || atomic_load(&p->delivered_seqno) >= admitted) {
            return;
        }
        if (ls_clock_us() >= log_us) {
            log_us += PROGRESS_EVERY * (int64_t)RETRY_US;
            ls_info("Receiving the write-sets up to seqno %lld before asking for a donor",
                    (long long)admitted);
        }
    } while (wait_to_begin(p, POLL_US));
}

static void end_wait(struct ls_provider *p)
{
    ls_watch_end(p, false);
    ls_mutex_lock(&p->lock);
    ls_sst_state_move(&p->transfer->sst.state, LS_SST_ON_END);
    ls_mutex_unlock(&p->lock);
}

/* A restored copy that is started with the settings of its old cluster would become one more node
 * of that, and lose what it was restored for. */
static void refuse_old_cluster(struct ls_provider *p, const struct ls_uuid *group)
{
    struct ls_gtid from;
    struct ls_error err = {};
    enum ls_rc rc =
        ls_recovery_mark_read(ls_saved_state_dir(p->data.saved), LS_MARK_RESTORED, &from, &err);

    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        p->data.intact = true;
        (void)ls_error_wrap(&err, rc,
                            "An SST would replace a restored database. To permit that, delete "
                            "lockstep-restored.dat");
        ls_fatal_abort(p, err.text);
    }
    if (rc == LS_OK && ls_uuid_equal(&from.uuid, group)) {
        p->data.intact = true;
        ls_fatal_abort(p, "This database was restored from the cluster that it is about to join, "
                          "and an SST would replace it. "
                          "Bootstrap it as a cluster of its own. To join all the same, delete "
                          "lockstep-restored.dat");
    }
}

bool ls_joiner_fetch(struct ls_provider *p, const struct ls_join *join, int64_t *seqno)
{
    struct ls_sst_wait got;
    size_t len;

    ls_info("State transfer required: the cluster is at %s:%lld, this node at seqno %lld, IST is "
            "possible from %lld",
            LS_UUID_STR(&join->config.group), (long long)join->joined.seqno,
            (long long)ls_monitor_position(&p->apply_order), (long long)join->base.seqno + 1);
    refuse_old_cluster(p, &join->config.group);
    log_if_foreign(p, &join->config.group);
    begin_wait(p);
    ls_watch_begin_joiner(p);
    wait_for_space(p);
    if (!atomic_load(&p->state.storage_up)) { /* a running server does not wait for a donor here */
        wait_for_log(p);
        wait_for_former_donor(p);
        wait_for_donor(p);
    }
    bool before_storage = !ls_recover_storage_is_open();
    if (before_storage) {
        ls_outside_tables_begin(p);
    }
    void *req = ask_server(p, &len);
    if (len == 0) {
        free(req);
        abort_running(p, join);
    }
    if (ls_sst_request_is_trivial(req, len)) {
        if (!p->data.provisioned) {
            p->data.intact = true;
            ls_fatal_abort(
                p, "This node needs an SST, and wsrep_sst_method=skip requests none: set another "
                   "method. If you copied the data by hand while no client wrote, remove "
                   "grastate.dat");
        }
        ls_info("wsrep_sst_method=skip: taking the local data for the cluster's");
        free(req);
        end_wait(p);
        take_over(p, join);
        warn_if_behind(p, join);
        *seqno = join->joined.seqno - 1;
        ls_votes_copied(p, *seqno, &ls_uuid_zero, join->joined.index);
        return true;
    }
    ls_rejoin_begin(p);
    struct ask ask = {{join->config.group, LS_SEQNO_UNDEFINED}, req, len, before_storage, false};
    bool received = receive(p, join, &ask, &got);
    free(req);
    if (!received) {
        return false; /* leaving: unless the SST was saved, the file shows no position */
    }
    ls_gtid_domain_save(p);
    save_sst(p, join, &ask);
    ls_rejoin_end(p);
    if (before_storage) {
        ls_upgrade_after_sst(p->server.data_dir);
    }
    p->transfer->copied_at = got.granted_at;
    ls_votes_copied(p, got.position.seqno, &got.donor, got.granted_at);
    ls_info("SST received: %s:%lld", LS_UUID_STR(&got.position.uuid),
            (long long)got.position.seqno);
    *seqno = got.position.seqno;
    return true;
}

/* With wsrep_gtid_mode a starting server learns the cluster's GTID domain from a donor's script, if
 * there is a donor. As with Galera's IST, the scripts shake hands and send no data. */
bool ls_joiner_greet(struct ls_provider *p, const struct ls_join *join, int64_t *seqno)
{
    struct ls_donor_choice choice;
    struct ls_sst_wait got;
    size_t len;

    if (atomic_load(&p->state.storage_up) || !ls_server_gtid_mode()) {
        return true;
    }
    if (predict_donor(p, &choice) == LS_OK) {
        wait_for_log(p);
    }
    /* Once it has made a request, the server does not start without an answer. So ask only if a
     * donor is available. */
    if (predict_donor(p, &choice) != LS_OK) {
        ls_gtid_domain_restore(p, &join->config.group);
        return true;
    }
    ls_info("wsrep_gtid_mode: asking a donor for the cluster's GTID domain");
    begin_wait(p);
    p->data.intact = true;
    bool before_storage = !ls_recover_storage_is_open();
    void *req = ask_server(p, &len);
    struct ask ask = {{join->config.group, *seqno}, req, len, before_storage, false};
    bool asks = !ls_sst_request_is_trivial(req, len);
    bool ok = !asks || receive(p, join, &ask, &got);
    p->data.intact = false;
    free(req);
    if (!asks) {
        end_wait(p);
    } else if (ok) {
        *seqno = got.position.seqno;
        ls_gtid_domain_save(p);
        ls_node_storage_up(p);
    }
    return ok;
}

wsrep_status_t ls_joiner_sst_received(wsrep_t *self, const wsrep_gtid_t *id,
                                      const wsrep_buf_t *state, int rcode)
{
    struct ls_provider *p = ls_node_of(self);
    struct ls_uuid uuid = ls_uuid_from_wsrep(&id->uuid);

    ls_mutex_lock(&p->lock);
    bool wanted = ls_sst_state_move(&p->transfer->sst.state, LS_SST_ON_RECEIVED);
    if (wanted) {
        p->transfer->sst.position = (struct ls_gtid){.uuid = uuid, .seqno = id->seqno};
        p->transfer->sst.rcode = rcode < 0 ? rcode : ls_uuid_is_zero(&uuid) ? -EINVAL : 0;
        ls_cond_broadcast(&p->changed);
    }
    ls_mutex_unlock(&p->lock);
    if (!wanted) {
        ls_warn("The server reported the end of an SST that this node does not wait for. The "
                "report is ignored");
        return WSREP_CONN_FAIL;
    }
    return WSREP_OK;
}
