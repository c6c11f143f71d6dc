/* While InnoDB does not sync its prepares, lockstep-binlog.dat names the first file that can be
 * ahead of InnoDB. A start with that mark finds the last seqno in the Xids
 * (mariadb/hooks/binlog.h), and applies the write-sets up to it without logging them. The mark
 * follows each rotation, and its file has a second name that outlasts a purge. If the files still
 * cannot tell, the GTIDs may. Otherwise the node logs what is in doubt, and reports that.
 *
 * The low 31 bits of the mark's number are that file's. The higher ones are 0 if only tagged Xids
 * count, as in every mark up to release 0.5.0. Otherwise they are the offset in that file from
 * which untagged Xids are seqnos. */
#include "plugin/provider/recovery/binlog.h"

#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/gtids.h"
#include "plugin/provider/mariadb/server/durability/binlog_files.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "plugin/provider/mariadb/server/durability/unsynced_commit.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/node/commit_settings.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/recovery/binlog_report.h"
#include "plugin/provider/transparent/event_statements.h"
#include "plugin/server/constants.h"

#include "plugin/binlog/ctas.h"
#include "plugin/binlog/unlogged.h"
#include "plugin/provider/node/fatal.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>
#include <string.h>

#define FILE_BITS 31

static const struct ls_binlog_place any_file = {};

/* Keeps ls_node_binlog_watch() out of p->binlog while a seqno is in the commit order. */
static ls_mutex watching = LS_MUTEX_STATIC;
static thread_local bool is_unlogged; /* what this thread applies is not for the binary log */
static thread_local void *grouped;    /* the events that it replays, if they are a copy */

static atomic_bool has_seen_view; /* a new one, after which nothing is applied again */
static atomic_bool
    follows_innodb; /* a bootstrap has yet to compare its GTID with the binary log's */

static const char *directory(struct ls_provider *p)
{
    return ls_saved_state_dir(p->data.saved);
}

static struct ls_uuid cluster_uuid(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    struct ls_uuid uuid = p->cluster.group;
    ls_mutex_unlock(&p->lock);
    return uuid;
}

static enum ls_rc set_mark(struct ls_provider *p, struct ls_binlog_place from, struct ls_error *err)
{
    const struct ls_gtid mark = {cluster_uuid(p), (int64_t)(from.offset << FILE_BITS) | from.file};

    return ls_recovery_mark_set(directory(p), LS_MARK_BINLOG, &mark, err);
}

static struct ls_binlog_place place_of(const struct ls_gtid *mark)
{
    const struct ls_binlog_place place = {.file = mark->seqno & ((INT64_C(1) << FILE_BITS) - 1),
                                          .offset = (uint64_t)mark->seqno >> FILE_BITS};

    return mark->seqno > 0 ? place : any_file;
}

/* The cluster does not depend on the binary log, so no failure here stops the node. */
static void check(enum ls_rc rc, const struct ls_error *err)
{
    if (rc != LS_OK) {
        ls_warn("Cannot keep track of the binary log: %s. After a crash it can have the last "
                "transactions twice. The tables are not affected. Check the disk, and compare "
                "this node's replicas with it after a crash",
                err->text);
    }
}

/* A write-set that is applied again gets the GTID that it had, and the server carries its last
 * GTIDs over a purge. But an unreplicated write in the same domain can have taken the last one. */
static void decide_by_gtids(struct ls_provider *p, const struct ls_binlog_found *found)
{
    uint32_t domain = 0;

    p->binlog.by_gtid =
        !p->binlog.renumbers && ls_server_gtid_domain(&domain) && ls_binlog_last_gtid(domain) != 0;
    if (found->doubt.code == LS_OK) {
        return;
    }
    if (p->binlog.by_gtid && !ls_binlog_shares_domain(domain)) {
        ls_info("The binary log's files do not show its last seqno: %s. The write-sets up to its "
                "last GTID are applied without being logged again",
                found->doubt.text);
    } else {
        ls_binlog_report(
            "The last transactions before a crash may be %s the binary log, whose last "
            "seqno is unknown: %s",
            p->binlog.by_gtid ? "missing from" : "twice in", found->doubt.text);
    }
}

/* Returns the last seqno that the files show. Release 0.6.0 has moved its mark even if it did not
 * know that seqno, so the GTIDs also count where no Xid has followed such a mark. */
static int64_t find_logged(struct ls_provider *p)
{
    const struct ls_uuid uuid = cluster_uuid(p);
    const int64_t position = ls_monitor_position(&p->apply_order);
    struct ls_gtid mark;
    struct ls_error err = {};
    struct ls_binlog_found found = {};
    const enum ls_rc rc = ls_recovery_mark_read(directory(p), LS_MARK_BINLOG, &mark, &err);
    bool may_have_moved = false;

    if (rc == LS_OK && ls_uuid_equal(&mark.uuid, &uuid)) {
        found = ls_binlog_last_seqno(place_of(&mark));
        may_have_moved = mark.seqno > 0 && found.seqno == 0 && !found.has_link;
    } else if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        found = ls_binlog_last_seqno(any_file);
        found.doubt = err; /* untagged Xids cannot be read without it */
    }
    atomic_store(&p->binlog.logged, found.seqno > position ? found.seqno : 0);
    p->binlog.settled = p->binlog.by_gtid = false;
    if (found.seqno > position) {
        ls_info("The binary log is at seqno %lld, the database at %lld: the write-sets in between "
                "are applied without being logged again",
                (long long)found.seqno, (long long)position);
    }
    if (found.doubt.code != LS_OK || may_have_moved) {
        decide_by_gtids(p, &found);
    }
    return found.seqno;
}

static void write_has_failed(void *p, int64_t seqno)
{
    ls_fatal_unlogged(p, seqno, ls_session_error());
}

/* Reads the first Xid event of this process back, before its commit is answered. */
static void check_xids(void *ctx)
{
    static ls_mutex probing = LS_MUTEX_STATIC;
    struct ls_provider *p = ctx;

    if (atomic_load(&p->binlog.xids) != LS_XIDS_UNSEEN) {
        return;
    }
    ls_mutex_lock(&probing);
    if (atomic_load(&p->binlog.xids) == LS_XIDS_UNSEEN) {
        atomic_store(&p->binlog.xids, ls_binlog_probe(&p->binlog.probed));
    }
    ls_mutex_unlock(&probing);
    if (atomic_load(&p->binlog.xids) == LS_XIDS_OTHER) {
        ls_node_binlog_sync(p);
        if (!atomic_exchange(&p->binlog.has_warned, true)) {
            ls_warn(
                "This server writes Xid events of an unknown format to its binary log. So InnoDB "
                "syncs each commit from now on, which is slower. Upgrade Lockstep");
        }
    }
}

static void report_relaxed(void *p, struct ls_binlog_gtid gtid)
{
    (void)p;
    ls_binlog_report("gtid_strict_mode is now OFF, because it would have stopped this node: the "
                     "binary log gets number %llu of GTID domain %u twice or out of order. "
                     "Unreplicated writes need a gtid_domain_id of their own",
                     (unsigned long long)gtid.number, gtid.domain);
}

static void sync_unreplicated(void *p)
{
    ls_node_binlog_sync(p);
}

static bool omits_prepare(void *p)
{
    return ls_node_plan_any_commit(p).syncs_once;
}

/* A later commit of the same group commit can be in the binary log, although InnoDB has lost it. */
static void check_refused(struct ls_provider *p)
{
    struct ls_gtid refused;
    struct ls_error err = {};

    if (ls_recovery_mark_read(directory(p), LS_MARK_UNLOGGED, &refused, NULL) == LS_OK &&
        refused.seqno < atomic_load(&p->binlog.logged)) {
        ls_binlog_report("The binary log lacks the commit with seqno %lld, which the server could "
                         "not write, and has later ones",
                         (long long)refused.seqno);
    }
    if (ls_recovery_mark_clear(directory(p), LS_MARK_UNLOGGED, &err) != LS_OK) {
        ls_fatal_unrecorded("that the database is whole", &err);
    }
}

void ls_node_binlog_open(struct ls_provider *p)
{
    const struct ls_binlog_calls calls = {write_has_failed, sync_unreplicated, check_xids,
                                          report_relaxed, p};
    const struct ls_gtid position = {cluster_uuid(p), ls_monitor_position(&p->apply_order)};
    struct ls_error err = {};

    if (!ls_fatal_check_unlogged(p, &position)) { /* if the position was unknown at the start */
        ls_fatal_abort(p, "The database lacks a commit");
    }
    ls_binlog_report_open(directory(p));
    if (p->innodb.flush_at_commit != NULL && ls_binlog_watch(&calls)) {
        p->binlog.after_crash = !p->data.ended_clean;
        (void)ls_binlog_take_change();
        check(ls_binlog_end(&p->binlog.hooked_at, &err), &err);
        p->binlog.probed = p->binlog.hooked_at;
        const int64_t logged = find_logged(p);
        ls_binlog_unsynced_check(directory(p), logged, position.seqno);
        atomic_store(&p->binlog.hooked, true);
        ls_unsynced_commit_watch_prepares(omits_prepare, p);
    }
    check_refused(p);
}

void ls_node_binlog_copied(struct ls_provider *p, bool replaced)
{
    struct ls_error err = {};

    if (atomic_load(&p->binlog.hooked)) {
        ls_mutex_lock(&watching);
        check(replaced ? set_mark(p, any_file, &err)
                       : ls_recovery_mark_clear(directory(p), LS_MARK_BINLOG, &err),
              &err);
        ls_binlog_unlink_others(p->server.data_dir, 0);
        (void)find_logged(p);
        ls_mutex_unlock(&watching);
    }
}

/* The write-sets that are applied again must get the GTIDs that they had. But where commits may be
 * lost, new ones must not get theirs: gtid_strict_mode would refuse them. */
void ls_node_binlog_bootstraps(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool whole = p->settings.log_sync_majority && ls_uuid_is_zero(&p->settings.log_discard.uuid);
    ls_mutex_unlock(&p->lock);
    if (whole && !ls_recover_storage_is_open() &&
        (ls_recovery_mark_is_set(directory(p), LS_MARK_BINLOG) || ls_event_records_may_exist())) {
        ls_binlog_hide_domain();
        atomic_store(&follows_innodb, true);
    } else {
        p->binlog.renumbers = true;
    }
}

/* Moves the server's GTID counter past those that unreplicated writes have taken, as a bootstrap
 * does by itself. Nothing may be left to apply again, and nothing later may have begun. */
static void pass_logged_gtids(void)
{
    struct ls_gtid_counter counter = ls_gtid_counter_read();
    uint32_t domain;

    if (counter.is_known && ls_server_gtid_domain(&domain)) {
        const uint64_t logged = ls_binlog_last_own_gtid(domain);
        if (logged > counter.drawn) {
            counter.drawn = logged;
            ls_gtid_counter_restore(&counter);
        }
    }
}

/* The server can have written query ids before it had the hooks. */
static uint64_t untagged_from(const struct ls_provider *p, int64_t file)
{
    const struct ls_binlog_place *hooked_at = &p->binlog.hooked_at;

    return file == hooked_at->file && hooked_at->offset != 0 ? hooked_at->offset
                                                             : LS_BIN_LOG_HEADER_SIZE;
}

/* Syncs InnoDB, and then sets the mark to the binary log's end, *from, or clears it. */
static enum ls_rc record_lead(struct ls_provider *p, enum ls_binlog_lead lead,
                              struct ls_binlog_place *from, struct ls_error *err)
{
    LS_TRY(ls_innodb_sync(&p->innodb, err));
    if (lead == LS_LEAD_NONE) {
        return ls_recovery_mark_clear(directory(p), LS_MARK_BINLOG, err);
    }
    LS_TRY(ls_binlog_end(from, err));
    from->offset = lead == LS_LEAD_UNTAGGED ? untagged_from(p, from->file) : 0;
    if (ls_binlog_link(from->file, err) != LS_OK) {
        ls_info("Cannot keep the binary log's current file from a purge after a crash: %s",
                err->text);
    }
    return set_mark(p, *from, err);
}

/* Brings InnoDB's disk up to the binary log, so that nothing before this moment is applied again.
 * That also covers the transactions that were prepared before innodb_flush_log_at_trx_commit
 * became 1. All earlier seqnos are applied. */
static void settle(struct ls_provider *p, enum ls_binlog_lead lead)
{
    struct ls_error err = {};
    struct ls_binlog_place from = any_file;
    const enum ls_rc rc = record_lead(p, lead, &from, &err);

    check(rc, &err);
    if (rc == LS_OK) {
        ls_binlog_unlink_others(p->server.data_dir, from.file);
    }
    atomic_store(&p->binlog.logged, 0);
    p->binlog.lead = lead;
    p->binlog.file = from.file;
    p->binlog.settled = true;
    p->binlog.by_gtid = false;
}

/* Whether the server has left the marked file. After RESET MASTER, even the same number is that of
 * another file. */
static bool has_rotated(struct ls_provider *p)
{
    const enum ls_binlog_change change = ls_binlog_take_change();
    struct ls_binlog_place end;

    if (change == LS_BINLOG_RESET) {
        p->binlog.hooked_at = any_file;
    }
    return change == LS_BINLOG_RESET ||
           (change == LS_BINLOG_OTHER_FILES &&
            (ls_binlog_end(&end, NULL) != LS_OK || end.file != p->binlog.file));
}

static void enter(struct ls_provider *p, int64_t seqno)
{
    ls_mutex_lock(&watching);
    p->binlog.entered = seqno;
    ls_mutex_unlock(&watching);
}

static void take_number(void *number, const struct ls_own_row *row)
{
    *(uint64_t *)number = row->values[0] != NULL ? strtoull(row->values[0], NULL, 10) : 0;
}

static void take_counter(void *number, const struct ls_own_row *row)
{
    const char *dash = row->values[0] != NULL ? strrchr(row->values[0], '-') : NULL;

    if (dash != NULL) {
        *(uint64_t *)number = strtoull(dash + 1, NULL, 10);
    }
}

/* Whether the binary log has reached the GTID of the next TOI statement, which is then in *next.
 * The server assigns it only after the provider's last call. */
static bool has_next_gtid(struct ls_binlog_gtid *next)
{
    uint64_t used = UINT64_MAX;

    if (!ls_server_gtid_domain(&next->domain) ||
        ls_local_sql_ask("SELECT WSREP_LAST_SEEN_GTID()", LS_PATIENT, take_counter, &used) != 0) {
        return false;
    }
    next->number = used + 1;
    return used < ls_binlog_last_gtid(next->domain);
}

/* A statement that changes nothing does not sync InnoDB, so it can come again after a crash. */
static void begin_statement(bool may_be_logged)
{
    struct ls_binlog_gtid next;

    if (!(may_be_logged || ls_binlog_is_strict()) || !ls_binlog_session_logs() ||
        !has_next_gtid(&next)) {
        return;
    }
    if (may_be_logged && !ls_binlog_shares_domain(next.domain)) {
        ls_binlog_omit();
    } else {
        ls_binlog_admit(next);
    }
}

void ls_node_binlog_statement_begin(struct ls_provider *p)
{
    if (atomic_load(&p->binlog.hooked)) {
        begin_statement(false);
    }
}

static bool is_own(struct ls_provider *p, const struct ls_item *item)
{
    ls_mutex_lock(&p->lock);
    const bool yes = ls_uuid_equal(&item->origin, &p->cluster.self);
    ls_mutex_unlock(&p->lock);
    return yes;
}

void ls_node_binlog_apply_begin(struct ls_provider *p, const struct ls_item *item, uint32_t flags,
                                struct ls_piece events)
{
    if (!atomic_load(&p->binlog.hooked)) {
        return;
    }
    is_unlogged = ((flags & LS_WS_ISOLATION) == 0 &&
                   ls_unlogged_has_flag(events.data, events.len) && is_own(p, item)) ||
                  ls_event_records_are_only_change(flags, events);
    if (is_unlogged || item->seqno <= atomic_load(&p->binlog.logged)) {
        ls_binlog_omit();
    } else if ((flags & LS_WS_ISOLATION) != 0) {
        begin_statement(p->binlog.after_crash || p->binlog.by_gtid);
    }
}

/* The rule below needs a hook. Without it the GTID is logged twice, and the server would abort. */
static void relax_by_sql(void)
{
    uint64_t is_strict = 0;

    if (ls_own_session_known() &&
        ls_local_sql_ask("SELECT @@gtid_strict_mode AND @@wsrep_gtid_mode AND @@log_bin",
                         LS_PATIENT, take_number, &is_strict) == 0 &&
        is_strict != 0 &&
        ls_local_sql_ask("SET GLOBAL gtid_strict_mode = OFF", LS_PATIENT, NULL, NULL) == 0) {
        ls_warn("gtid_strict_mode is now OFF, because it would have stopped this node: without "
                "patches (server.patches), a replayed CREATE TABLE ... SELECT logs its GTID twice");
    }
}

/* The server replays on a new connection, which would log the CREATE TABLE at once, under the GTID
 * that its rows then get too. */
void ls_node_binlog_replay_begin(struct ls_provider *p, bool unlogged, wsrep_buf_t *events)
{
    size_t size = 0;

    if (!atomic_load(&p->binlog.hooked)) {
        if (ls_ctas_is_in(events->ptr, events->len)) {
            relax_by_sql();
        }
        return;
    }
    is_unlogged = unlogged;
    if (unlogged) {
        ls_binlog_omit();
    }
    grouped = ls_ctas_grouped(events->ptr, events->len, &size);
    if (grouped != NULL) {
        *events = (wsrep_buf_t){grouped, size};
        ls_binlog_begin_group();
    }
}

void ls_node_binlog_apply_end(void)
{
    is_unlogged = false;
    ls_spill_free(grouped);
    grouped = NULL;
    ls_binlog_resume();
}

/* A write-set that changes only a sequence or a MyISAM table has no Xid, and does not move InnoDB's
 * position at any innodb_flush_log_at_trx_commit. So it comes again even after a clean stop. */
void ls_node_binlog_leaves(struct ls_provider *p, int64_t seqno)
{
    if (atomic_load(&p->binlog.hooked)) {
        const bool comes_again = !atomic_load(&has_seen_view) && seqno <= p->data.given_upto;
        ls_binlog_commit_leaves(seqno, comes_again || p->binlog.after_crash || p->binlog.by_gtid);
    }
}

/* While the GTIDs decide, the mark stays for the start after another crash. That finds the commits
 * that were logged meanwhile by their tags. */
struct ls_commit_plan ls_node_binlog_commits(struct ls_provider *p, int64_t seqno,
                                             struct ls_commit_traits commit)
{
    if (!atomic_load(&p->binlog.hooked)) {
        return ls_node_plan_commit(p, &commit);
    }
    enter(p, seqno);
    const bool is_logged = seqno <= atomic_load(&p->binlog.logged);
    commit.is_unprepared = ls_unsynced_commit_take_unprepared();
    commit.is_logged = is_logged || p->binlog.by_gtid;
    const struct ls_commit_plan plan = ls_node_plan_commit(p, &commit);

    if (commit.is_logged) {
        ls_binlog_commit_as(seqno,
                            is_logged || is_unlogged ? LS_BINLOG_OMITTED : LS_BINLOG_UNLESS_LOGGED);
        return plan;
    }
    if ((plan.lead != LS_LEAD_NONE && has_rotated(p)) || !p->binlog.settled ||
        plan.lead != p->binlog.lead) {
        ls_monitor_await(&p->apply_order, seqno - 1);
        settle(p, plan.lead);
    }
    ls_binlog_unsynced_follow(ls_monitor_position(&p->apply_order));
    ls_binlog_commit_as(seqno, is_unlogged     ? LS_BINLOG_OMITTED
                               : plan.tags_xid ? LS_BINLOG_TAGGED
                                               : LS_BINLOG_UNTAGGED);
    return plan;
}

/* Each view is synced before the binary log has a later seqno. So a view that the database lacks
 * and the binary log has passed is a new one, and histories diverge only at a view. */
void ls_node_binlog_view_begin(struct ls_provider *p, int64_t seqno)
{
    int64_t logged = atomic_load(&p->binlog.logged);

    enter(p, seqno);
    p->binlog.after_crash = false;
    if (!atomic_load(&p->binlog.hooked)) {
        return;
    }
    atomic_store(&has_seen_view, true);
    if (atomic_exchange(&follows_innodb, false)) {
        pass_logged_gtids();
    }
    if (p->binlog.settled) {
        return;
    }
    if (seqno <= logged) {
        ls_binlog_report(
            "The binary log has transactions that the cluster has lost: it is at seqno "
            "%lld, and the cluster continues after seqno %lld. Take a new backup",
            (long long)logged, (long long)seqno - 1);
    }
    settle(p, ls_node_plan_any_commit(p).lead);
    ls_binlog_unsynced_follow(seqno);
}

void ls_node_binlog_view_end(struct ls_provider *p, int64_t seqno)
{
    ls_node_binlog_view_begin(p, seqno); /* if this view has started the server */
    ls_node_binlog_sync(p);
}

void ls_node_binlog_sync(struct ls_provider *p)
{
    struct ls_error err = {};

    if (atomic_load(&p->binlog.hooked)) {
        check(ls_innodb_sync(&p->innodb, &err), &err);
    }
}

static bool is_paused(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const bool yes = p->gate.pause != LS_PAUSE_OFF;
    ls_mutex_unlock(&p->lock);
    return yes;
}

/* The files of a paused node may be being copied. */
void ls_node_binlog_watch(struct ls_provider *p)
{
    ls_binlog_report_watch();
    if (!atomic_load(&p->binlog.hooked) || is_paused(p)) {
        return;
    }
    if (atomic_load(&p->binlog.xids) == LS_XIDS_OTHER && !ls_innodb_syncs_prepares(&p->innodb)) {
        ls_innodb_require_syncs(&p->innodb,
                                "this server's Xid events have an unknown format: after "
                                "a crash it would log transactions twice");
    }
    ls_mutex_lock(&watching);
    const int64_t position = ls_monitor_position(&p->apply_order);
    const bool is_idle = p->binlog.entered <= position && p->binlog.settled;
    if (is_idle && p->binlog.lead != LS_LEAD_NONE && has_rotated(p)) {
        settle(p, p->binlog.lead);
    }
    ls_mutex_unlock(&watching);
    if (is_idle) {
        ls_binlog_unsynced_watch(position);
    }
}

/* Spares the next start the reading of the binary log. While the GTIDs decide, it is not known
 * whether the database has caught up. */
void ls_node_binlog_close(struct ls_provider *p)
{
    if (!ls_server_has_binlog()) { /* it may have had one at its last crash */
        (void)ls_recovery_mark_clear(directory(p), LS_MARK_BINLOG, NULL);
        (void)ls_recovery_mark_clear(directory(p), LS_MARK_BINLOG_UNSYNCED, NULL);
        ls_binlog_unlink_others(p->server.data_dir, 0);
    }
    if (!atomic_load(&p->binlog.hooked)) {
        return;
    }
    ls_mutex_lock(&watching);
    if (!p->binlog.by_gtid &&
        atomic_load(&p->binlog.logged) <= ls_monitor_position(&p->apply_order)) {
        settle(p, LS_LEAD_NONE);
        p->binlog.settled = false;
    }
    ls_mutex_unlock(&watching);
    ls_binlog_unsynced_close();
}
