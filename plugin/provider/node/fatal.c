/* Leaves the cluster or aborts the process. grastate.dat is marked first, so that a crash in
 * between cannot hide the fault. */
#include "plugin/provider/node/fatal.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"

#include "plugin/server/constants.h"
#include "sst/state/exit_position.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/process.h"

#include <stdio.h>

#define LEAVE_BEFORE_ABORT_US 3000000
#define FINAL_BEFORE_END_US 10000000 /* the server may be stuck with the disk */
#define CAUSE_SIZE 400
#define EARLIER_COMMITS_US 10000000
#define FLUSH_MARGIN_US 2000000
#define FLUSH_LIMIT_US 30000000 /* what is unflushed by then is recovered by IST */

static void leave(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);

    ls_mutex_lock(&p->lock);
    p->link.state = ls_link_next(p->link.state, LS_LINK_ON_LEAVE);
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    if (e != NULL) {
        ls_engine_leave(e);
        ls_engine_wake(e);
        ls_node_drop_engine(p);
    }
}

static void mark_corrupt(struct ls_provider *p)
{
    struct ls_error err = {};

    if (ls_saved_state_mark_corrupt(p->data.saved, &err) != LS_OK) {
        ls_error_log("grastate.dat does not show that this node's data is invalid, so a restart "
                     "may trust it. "
                     "Remove that file before the server starts again. Cause: %s",
                     err.text);
    }
}

/* text: what operators and MariaDB's suites search for. restarts: the data need no inspection. */
static void leave_different(struct ls_provider *p, const char *text, bool restarts)
{
    restarts = restarts || ls_replica_is(p); /* it has no commit of its own */
    mark_corrupt(p);                         /* before anything else can go wrong (trap 40) */
    if (!atomic_load(&p->state.storage_up)) {
        ls_fatal_abort(p, text); /* the service manager restarts it, and it receives an SST */
    }
    ls_exit_position_forget();
    ls_timeline_add(
        &p->timeline, "vote", LS_TIMELINE_WARNING,
        "This node is inconsistent, and leaves the cluster. Restart it: it will receive an SST");
    ls_server_notify_manager("Inconsistent, and out of the cluster. Restart it for an SST");
    bool full = ls_engine_disk_is_low(p->server.data_dir);
    ls_error_log("%s. %s", text,
                 full ? "The server aborts, because its disk is full. Free disk space: after a "
                        "restart this node waits for that, and then receives an SST."
                 : restarts ? "The server aborts. After a restart this node receives an SST."
                            : "The server keeps running, disconnected. Restart it: this node will "
                              "receive an SST.");
    ls_mutex_lock(&p->lock);
    p->link.ends_for = full ? "the data disk is full" : restarts ? "it needs an SST" : NULL;
    ls_mutex_unlock(&p->lock);
    struct ls_engine *e = ls_node_use_engine(p);
    if (e != NULL) {
        ls_engine_set_inconsistent(e);
        ls_node_drop_engine(p);
    }
    leave(p);
}

static void diverge(struct ls_provider *p, const char *why, bool restarts)
{
    char text[512];

    if (!atomic_exchange(&p->state.inconsistent, true)) {
        snprintf(text, sizeof(text),
                 "Inconsistency detected: Inconsistent by consensus on %s:%lld: %s. Leaving "
                 "cluster",
                 LS_UUID_STR(&p->cluster.group), (long long)ls_monitor_position(&p->apply_order),
                 why);
        leave_different(p, text, restarts);
    }
}

void ls_fatal_diverge(struct ls_provider *p, const char *why)
{
    diverge(p, why, false);
}

void ls_fatal_overruled(struct ls_provider *p, const char *why)
{
    diverge(p, why, true);
}

void ls_fatal_outvoted(struct ls_provider *p, int64_t seqno, uint64_t vote)
{
    char text[256];

    if (!atomic_exchange(&p->state.inconsistent, true)) {
        snprintf(text, sizeof(text),
                 "Vote %llx%s on %s:%lld is inconsistent with group. Leaving cluster",
                 (unsigned long long)vote, vote == 0 ? " (success)" : "",
                 LS_UUID_STR(&p->cluster.group), (long long)seqno);
        leave_different(p, text, false);
    }
}

void ls_fatal_unconfirmed(struct ls_provider *p, const char *why)
{
    if (ls_replica_is(p)) {
        diverge(p, why, true);
    } else if (!atomic_exchange(&p->state.inconsistent, true)) {
        ls_exit_position_forget();
        ls_error_log("%s. Leaving cluster. The server keeps running, disconnected. Restart it: "
                     "this node will receive an SST.",
                     why);
        leave(p);
    }
}

/* what: the words before the seqno. is_own: a client of this node waits for that seqno itself. */
static void halt(struct ls_provider *p, int64_t seqno, const char *what, bool is_own)
{
    if (atomic_exchange(&p->state.inconsistent, true)) {
        return;
    }
    ls_exit_position_forget();
    bool commits_wait = is_own || atomic_load(&p->delivered_own) > seqno;
    ls_logger_write(commits_wait ? LS_LOGGER_FATAL : LS_LOGGER_INFO,
                    "This node disconnects before %s "
                    "seqno %lld, and applies nothing from there on.%s Its data are intact: after a "
                    "restart it rejoins by IST",
                    what, (long long)seqno,
                    commits_wait ? " The server aborts, because commits wait behind it." : "");
    if (commits_wait) {
        ls_process_abort();
    }
    leave(p);
}

void ls_fatal_halt(struct ls_provider *p, int64_t seqno)
{
    halt(p, seqno, "the cluster has decided on the DDL statement with", false);
}

void ls_fatal_halt_unapplied(struct ls_provider *p, int64_t seqno, bool is_own)
{
    halt(p, seqno, "it could apply", is_own);
}

static char unable_cause[CAUSE_SIZE];
static atomic_bool is_unable;

void ls_fatal_unable(struct ls_provider *p, int64_t seqno, const char *lack)
{
    if (atomic_load(&p->state.inconsistent)) {
        return;
    }
    snprintf(unable_cause, sizeof(unable_cause),
             "its server lacks a patch, and cannot %s, as seqno %lld needs. Its data are intact. "
             "Start it with the server and the server.patches that it had before, until it is "
             "Synced. Or stop it, delete its grastate.dat, and start it for an SST",
             lack, (long long)seqno);
    atomic_store(&is_unable, true);
    ls_error_log("This node leaves the cluster: %s", unable_cause);
    ls_server_notify_manager("Out of the cluster: the server lacks a patch. See the error log");
    halt(p, seqno, "the DDL statement with", false);
}

void ls_fatal_open_change(struct ls_provider *p, int64_t seqno)
{
    if (atomic_load(&p->state.inconsistent)) {
        return;
    }
    snprintf(unable_cause, sizeof(unable_cause),
             "lockstepctl alter of Lockstep 0.8.0 has a schema change open at seqno %lld, and this "
             "release takes no part in those. Restart this node when wsrep_schema_change is empty "
             "on the nodes of 0.8.0. If none of them is left, run 0.8.0 here until it is empty",
             (long long)seqno);
    atomic_store(&is_unable, true);
    ls_error_log("This node leaves the cluster: %s", unable_cause);
    ls_server_notify_manager("Out of the cluster: a schema change is open. See the error log");
    halt(p, seqno, "the schema change at", false);
}

const char *ls_fatal_unable_cause(void)
{
    return atomic_load(&is_unable) ? unable_cause : NULL;
}

void ls_fatal_refused(struct ls_provider *p, const char *what)
{
    if (atomic_load(&p->state.storage_up)) {
        ls_error_log("The server did not accept %s, see above. Leaving the cluster; this node's "
                     "data is consistent. Restart the server to rejoin",
                     what);
    } else {
        /* An error also because a server that aborts prints no more notes. */
        ls_error_log(
            "The server's start has failed or was stopped before it accepted %s. Leaving the "
            "cluster with this node's data and position unchanged. Fix the error above and "
            "start the server again",
            what);
    }
    leave(p);
}

void ls_fatal_abort(struct ls_provider *p, const char *why)
{
    if (!p->data.intact) {
        mark_corrupt(p);
    }
    /* Operators and MariaDB's suites search for these words. */
    ls_logger_write(
        LS_LOGGER_FATAL,
        "Will never receive state. Need to abort. %s. %s Fix the cause, which the lines above or "
        "the donor's error log may name, and start the server again.",
        why,
        p->data.intact ? "This node's data and position are unchanged."
        : p->data.kept ? "The next start puts this node's former data back, and rejoins by IST."
                       : "This node needs an SST.");
    leave(p);
    int64_t deadline_us = ls_clock_us() + LEAVE_BEFORE_ABORT_US;
    ls_mutex_lock(&p->lock);
    while (!ls_link_has_left(p->link.state) &&
           ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    ls_mutex_unlock(&p->lock);
    ls_process_abort();
}

void ls_fatal_unrecorded(const char *what, const struct ls_error *err)
{
    ls_exit_position_forget();
    ls_logger_write(LS_LOGGER_FATAL,
                    "Cannot record %s: %s. The server aborts, because its next start would rely on "
                    "outdated state. Free disk space, check the permissions of the data directory, "
                    "and start the server again",
                    what, err->text);
    ls_process_abort();
}

/* Later commits of the same group commit can have reached InnoDB, so only the next start can tell
 * whether the database has a gap. Of several commits that fail, the first must be the marked one:
 * it never leaves the apply order. */
void ls_fatal_unlogged(struct ls_provider *p, int64_t seqno, unsigned error)
{
    (void)ls_monitor_wait(&p->apply_order, seqno - 1, ls_clock_us() + EARLIER_COMMITS_US, NULL,
                          NULL);
    ls_mutex_lock(&p->lock); /* for good, so that no other thread writes the mark */
    const struct ls_gtid lacked = {p->cluster.group, ls_monitor_position(&p->apply_order) + 1};
    const bool is_marked = ls_recovery_mark_set(ls_saved_state_dir(p->data.saved), LS_MARK_UNLOGGED,
                                                &lacked, NULL) == LS_OK;
    if (!is_marked) {
        mark_corrupt(p);
    }
    ls_exit_position_forget();
    ls_logger_write(LS_LOGGER_FATAL,
                    "The server cannot write the commit with seqno %lld to its binary log (error "
                    "%u), and would go on without that commit. The server aborts. %s, and start "
                    "the server again: %s",
                    (long long)seqno, error,
                    error == LS_ER_GTID_STRICT_OUT_OF_ORDER
                        ? "gtid_strict_mode has refused its GTID. Give gtid_domain_id another "
                          "value than wsrep_gtid_domain_id"
                        : "Check the binary log's disk",
                    is_marked ? "this node then applies the commit from the write-set log"
                              : "this node cannot write to its data directory either, so it will "
                                "receive an SST");
    ls_process_abort();
}

bool ls_fatal_check_unlogged(struct ls_provider *p, const struct ls_gtid *position)
{
    const char *dir = ls_saved_state_dir(p->data.saved);
    struct ls_gtid lacked;
    const enum ls_rc rc = ls_recovery_mark_read(dir, LS_MARK_UNLOGGED, &lacked, NULL);

    if (rc == LS_E_NOTFOUND || position->seqno < 0) {
        return true;
    }
    if (rc == LS_OK &&
        (position->seqno < lacked.seqno || !ls_uuid_equal(&position->uuid, &lacked.uuid))) {
        return true;
    }
    struct ls_error err = {};

    ls_warn("The database is at seqno %lld, but lacks an earlier commit that the server could not "
            "write to its binary log. This node needs an SST",
            (long long)position->seqno);
    if (ls_saved_state_mark_corrupt(p->data.saved, &err) != LS_OK ||
        ls_recovery_mark_clear(dir, LS_MARK_UNLOGGED, &err) != LS_OK) {
        ls_fatal_unrecorded("that the database lacks a commit", &err);
    }
    return false;
}

/* How long the storage engine may take to flush what it has. */
static int64_t flush_us(const struct ls_provider *p)
{
    int64_t us = FLUSH_MARGIN_US + ls_innodb_flush_timeout(&p->innodb) * INT64_C(1000000);

    return us < FLUSH_LIMIT_US ? us : FLUSH_LIMIT_US;
}

void ls_fatal_end_failed(struct ls_provider *p, const char *why)
{
    int64_t deadline_us = ls_clock_us() + FINAL_BEFORE_END_US;

    ls_mutex_lock(&p->lock);
    while (p->link.connected && ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    deadline_us = ls_clock_us() + flush_us(p);
    while (ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    ls_mutex_unlock(&p->lock);
    ls_logger_write(
        LS_LOGGER_FATAL,
        "This node cannot stay in the cluster (%s, see above). The server aborts. systemd restarts "
        "it; under mariadbd-safe, start it by hand. It then rejoins by IST or SST",
        why);
    ls_process_abort();
}

void ls_fatal_unreadable(struct ls_provider *p, int64_t seqno)
{
    ls_error_log("The write-set of seqno %lld cannot be read from the write-set log: its file is "
                 "corrupt or was shortened, or there is no memory to decrypt it. This node leaves "
                 "the cluster before it commits that. Check the disk",
                 (long long)seqno);
    leave(p);
    ls_fatal_end_failed(p, "a write-set cannot be read");
}

/* ---- a mark that cannot be written ---- */

/* Sleeps between the attempts, and logs the cause every ten seconds. */

#define PAUSE_US 100000
#define LOG_US 10000000

static bool pause_for(enum ls_rc rc, const char *what, const struct ls_error *err)
{
    static _Atomic int64_t next_log_us;

    if (ls_server_is_shutting_down()) {
        return false;
    }
    if (ls_clock_us() >= atomic_load(&next_log_us)) {
        atomic_store(&next_log_us, ls_clock_us() + LOG_US);
        ls_warn("Waiting to record %s: %s. Later commits on this node wait too. %s", what,
                err->text,
                rc == LS_E_NOSPC ? "Free disk space"
                                 : "Close connections, or raise the server's limit of open files");
    }
    ls_thread_sleep(PAUSE_US);
    return true;
}

bool ls_unrecorded_waits_for_files(enum ls_rc rc, const char *what, const struct ls_error *err)
{
    return rc == LS_E_NOFILES && pause_for(rc, what, err);
}

bool ls_unrecorded_waits(enum ls_rc rc, const char *what, const struct ls_error *err)
{
    if (rc != LS_OK && ((rc != LS_E_NOFILES && rc != LS_E_NOSPC) || !pause_for(rc, what, err))) {
        ls_fatal_unrecorded(what, err);
    }
    return rc != LS_OK;
}

void ls_unrecorded_await_state(struct ls_provider *p, enum ls_rc rc, const char *what,
                               struct ls_error *err)
{
    while (ls_unrecorded_waits(rc, what, err)) {
        rc = ls_saved_state_write_again(p->data.saved, err);
    }
}
