/* See reapply.h. */
#include "plugin/provider/apply/reapply.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/remote.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/unsynced_commit.h"
#include "plugin/provider/mariadb/server/schema/foreign_keys.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/gate.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/ordered.h"
#include "plugin/provider/recovery/binlog.h"
#include "plugin/provider/recovery/fulltext.h"
#include "plugin/provider/recovery/storage.h"

#include "certification/order/repeat.h"
#include "plugin/binlog/ctas.h"
#include "plugin/binlog/row_changes.h"
#include "plugin/binlog/table_writes.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/process.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- rows that fail after a crash ---- */

/* Collects the evidence for ls_ballot_after_crash(), and acts on its answer. */

constexpr int64_t POLL_US = 100'000;
/* For the other nodes' reports. Too short a wait costs a restart, and no data. */
constexpr int64_t EVIDENCE_US = 5'000'000;

bool ls_reapply_covers(const struct ls_provider *p, int64_t seqno)
{
    return seqno <= p->apply->crash_upto;
}

/* A member reports calm_at only once it has caught up itself, and while it is consistent. */
static bool is_applied_elsewhere(struct ls_provider *p, int64_t seqno)
{
    struct ls_member_reports *reports = ls_alloc(sizeof(*reports));
    struct ls_engine *e = ls_node_use_engine(p);
    bool applied = false;

    if (e != NULL) {
        ls_engine_get_reports(e, reports);
        ls_node_drop_engine(p);
    }
    ls_mutex_lock(&p->lock);
    for (uint32_t i = 0; i < reports->count; i++) {
        const struct ls_member_report *r = &reports->others[i];
        const struct ls_member *m = ls_config_find(&p->cluster.config, &r->id);
        applied =
            applied || (m != NULL && !m->no_data && !m->replica && ls_node_is_full(m->state) &&
                        r->connected && r->report.calm_at >= seqno);
    }
    ls_mutex_unlock(&p->lock);
    free(reports);
    return applied;
}

/* An earlier vote on the rows lies behind them in the log, so that is read first. */
static enum ls_after_crash await_evidence(struct ls_provider *p, int64_t seqno)
{
    int64_t deadline_us = ls_clock_us() + EVIDENCE_US;

    for (;;) {
        bool read = atomic_load(&p->delivered_seqno) >= p->apply->crash_upto;
        struct ls_crash_evidence e = {.applied_elsewhere = read && is_applied_elsewhere(p, seqno),
                                      .disputed = ls_votes_disputed(p, seqno)};
        ls_mutex_lock(&p->lock);
        e.permitted = seqno <= p->settings.vote_upto;
        bool reading = !read && atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY;
        ls_mutex_unlock(&p->lock);

        enum ls_after_crash action = ls_ballot_after_crash(&e);
        if (action != LS_AFTER_CRASH_STOP || (!reading && ls_clock_us() > deadline_us)) {
            return action;
        }
        ls_thread_sleep(POLL_US);
    }
}

/* No signal, because a service manager would start the server again and again. The node does not
 * leave the cluster, so its log still counts when it returns. */
[[noreturn]] static void stop(int64_t seqno, const char *summary, int64_t crash_upto)
{
    ls_logger_write(
        LS_LOGGER_FATAL,
        "The commit with seqno %lld (%s) cannot be re-applied after the crash, see the error "
        "above, and no other node reports that it has it. The server exits. Nothing is lost: the "
        "write-set log keeps this commit and all later ones. Repair the table, with the server "
        "stopped or started with --wsrep-on=OFF --skip-networking --event-scheduler=OFF "
        "--skip-slave-start, then start it as usual. If it "
        "cannot be repaired, add recovery.vote_upto=%lld to wsrep_provider_options: each commit "
        "up to that seqno is then lost if it fails on most nodes",
        (long long)seqno, summary, (long long)crash_upto);
    ls_process_exit(EXIT_FAILURE);
}

bool ls_reapply_failed(struct ls_provider *p, int64_t seqno, bool stored)
{
    char summary[LS_SUMMARY_SIZE] = "rows", why[LS_SUMMARY_SIZE + 128];
    struct ls_ordered o;

    if (atomic_load(&p->state.inconsistent)) {
        return false;
    }
    atomic_fetch_add(&p->gate.votes_awaited, 1);
    ls_gate_resume(p);
    enum ls_after_crash action = await_evidence(p, seqno);
    atomic_fetch_sub(&p->gate.votes_awaited, 1);
    ls_gate_recheck(p);
    if (action == LS_AFTER_CRASH_VOTE) {
        return true;
    }
    if (ls_ordered_open(p, seqno, &o)) {
        if (o.is_writeset) {
            ls_summary_of(o.view.data, o.view.data_size, summary);
        }
        ls_ordered_close(p, &o);
    }
    if (action == LS_AFTER_CRASH_STOP && !stored) {
        stop(seqno, summary, p->apply->crash_upto);
    }
    snprintf(why, sizeof(why),
             "the commit with seqno %lld (%s) cannot be re-applied after the crash",
             (long long)seqno, summary);
    ls_fatal_diverge(p, why);
    return false;
}

/* ---- rows that must not be applied twice ---- */

/* Passes each row event to the rule, and finds the commit that a crash may have interrupted. */

#define WALK_TABLES 8

/* The applier has locked its tables, so what a walk has read of one stays true. */
struct walk {
    struct walked_table {
        struct ls_piece schema, name;
        bool has_links;
        struct ls_table_traits traits;
    } tables[WALK_TABLES]; /* the last ones */
    size_t table_count;
    struct ls_table_traits traits; /* of the last event's table */
    uint64_t sought;               /* a table's name */
    bool found;
};

static bool is_same_name(struct ls_piece a, struct ls_piece b)
{
    return a.len == b.len && memcmp(a.data, b.data, a.len) == 0;
}

/* An insert needs no foreign keys, which saves a system call and the lock on their list. */
static struct ls_table_traits traits_of(struct walk *w, const struct ls_row_event *e)
{
    struct walked_table *t = NULL;
    struct ls_key_shape shape;

    for (size_t i = 0; t == NULL && i < w->table_count && i < WALK_TABLES; i++) {
        if (is_same_name(w->tables[i].name, e->table) &&
            is_same_name(w->tables[i].schema, e->schema)) {
            t = &w->tables[i];
        }
    }
    if (t == NULL) {
        t = &w->tables[w->table_count++ % WALK_TABLES];
        *t = (struct walked_table){.schema = e->schema, .name = e->table};
        if (e->inserts) {
            (void)ls_table_traits_get_index(e->schema, e->table, 0, &t->traits, &shape);
        }
    }
    if (!e->inserts && !t->has_links) {
        t->traits = ls_table_traits_get(e->schema, e->table);
        t->has_links = true;
    }
    return t->traits;
}

/* Describes the event, and reads its table's traits. */
static struct ls_table_write describe(struct walk *w, const struct ls_row_event *e)
{
    w->traits = traits_of(w, e);
    return (struct ls_table_write){
        .inserts = e->inserts,
        .updates = e->updates,
        .deletes = e->deletes,
        .changes_referenced = e->updates && w->traits.links.reached != 0 &&
                              ls_update_may_change(&e->map, &e->event, w->traits.links.columns),
        .keeps_searched = e->updates && w->traits.searched != 0 &&
                          !ls_update_may_change(&e->map, &e->event, w->traits.searched)};
}

static void find_unrepeatable(void *ctx, const struct ls_row_event *e)
{
    struct walk *w = ctx;

    if (!w->found) {
        const struct ls_table_write write = describe(w, e);
        w->found = !ls_write_is_repeatable(&w->traits, &write);
    }
}

/* The last fragment of a stream does not name the tables of the earlier ones. */
void ls_durability_classify(struct ls_remote *r)
{
    struct walk w = {};

    if (r->statement || !ls_server_has_tables()) {
        return;
    }
    r->needs_sync = r->fragment ? r->commits_stream
                                : !ls_table_writes_each(r->rows, find_unrepeatable, &w) || w.found;
}

static void find_transactional(void *ctx, const struct ls_row_event *e)
{
    struct walk *w = ctx;

    (void)describe(w, e);
    w->found |=
        ls_table_has(&w->traits, LS_TRAIT_INNODB) && !ls_table_has(&w->traits, LS_TRAIT_SEQUENCE);
}

static void find_removal(void *ctx, const struct ls_row_event *e)
{
    struct walk *w = ctx;
    const struct ls_table_write write = describe(w, e);

    w->found =
        w->found || (!e->inserts &&
                     (w->traits.name == w->sought || ls_table_has(&w->traits, LS_TRAIT_UNKNOWN) ||
                      (ls_write_may_cascade(&w->traits, &write) &&
                       ls_foreign_keys_may_cascade(w->traits.name, w->sought))));
}

/* Whether the write-set may update or delete a row of that table. */
static bool removes_from(void *ctx, uint64_t name)
{
    const struct ls_remote *r = ctx;
    struct walk w = {.sought = name};

    return r->commits_stream || !ls_table_writes_each(r->rows, find_removal, &w) || w.found;
}

/* InnoDB marks the old documents of a full-text index as deleted in a transaction of its own, just
 * before the commit. If a crash keeps only that one, the same marks fail as duplicates now, and
 * InnoDB silently leaves the new documents out (MDEV-24088). Commits reach the redo log in order,
 * so this can only be the first write-set that would have moved the position. */
static void check_first_commit(struct ls_provider *p, struct ls_remote *r)
{
    struct walk w = {};

    if (!r->after_crash || r->seqno > p->apply->reapply_upto || p->apply->has_passed_crash ||
        !ls_server_has_tables() || ls_ctas_is_in(r->rows.data, r->rows.len)) {
        return;
    }
    if (r->needs_sync) {
        ls_fulltext_suspect(r->seqno, removes_from, r);
    }
    (void)ls_table_writes_each(r->rows, find_transactional, &w);
    p->apply->has_passed_crash = w.found || r->fragment;
}

void ls_durability_plan(struct ls_provider *p, struct ls_remote *r)
{
    const struct ls_commit_traits traits = {.is_remote = true,
                                            .is_fragment = r->fragment,
                                            .is_statement = r->statement,
                                            .needs_sync = r->needs_sync};
    const struct ls_commit_plan plan = ls_node_binlog_commits(p, r->seqno, traits);

    check_first_commit(p, r);
    r->owes_sync = plan.ok_after == LS_WAIT_INNODB;
    ls_unsynced_commit_ask(plan.skips_innodb_sync);
}

void ls_durability_finish(struct ls_provider *p, const struct ls_remote *r)
{
    if (r->owes_sync) {
        ls_node_storage_sync(p);
    }
}
