/* See builds.h. */
#include "plugin/provider/ddl/build/builds.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/node/node.h"
#include "plugin/records/error_classes.h"
#include "plugin/records/note.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REPORT_US 1000000
#define UNHEARD_US 3000000 /* then a node without the record takes a build for over */
#define CANCEL_US 5000000
#define LACKS_SPACE                                                                                \
    "is nearly full. Free enough disk space for a second copy of the table, and repeat the "       \
    "statement"

/* ---- the list ---- */

void ls_builds_start(struct ls_provider *p)
{
    p->apply->builds = ls_alloc(sizeof(struct ls_builds));
    ls_mutex_init(&p->apply->builds->interrupting);
}

static void remove_at(struct ls_builds *all, struct ls_build **at)
{
    struct ls_build *b = *at;

    *at = b->next;
    atomic_fetch_sub(&all->count, 1);
    free(b);
}

void ls_builds_stop(struct ls_provider *p)
{
    struct ls_builds *all = p->apply->builds;

    while (all->first != NULL) {
        remove_at(all, &all->first);
    }
    ls_mutex_destroy(&all->interrupting);
    free(all);
}

struct ls_build *ls_builds_find(struct ls_provider *p, int64_t seqno)
{
    struct ls_build *b = p->apply->builds->first;

    while (b != NULL && b->seqno != seqno) {
        b = b->next;
    }
    return b;
}

bool ls_builds_have_connection(struct ls_provider *p, unsigned long id)
{
    const struct ls_build *b = p->apply->builds->first;

    while (b != NULL && (b->connection == NULL || b->connection_id != id)) {
        b = b->next;
    }
    return b != NULL;
}

static void keep_first(void *ctx, const char *db, const char *table)
{
    struct ls_table_name *name = ctx;

    if (name->table[0] == '\0') {
        snprintf(name->db, sizeof(name->db), "%s", db);
        snprintf(name->table, sizeof(name->table), "%s", table);
    }
}

bool ls_builds_table_of(wsrep_buf_t note, struct ls_table_name *out)
{
    out->db[0] = out->table[0] = '\0';
    return ls_note_each(note.ptr, note.len, keep_first, out) && out->table[0] != '\0';
}

static struct ls_build *add(struct ls_provider *p, int64_t seqno, const struct ls_uuid *origin,
                            wsrep_buf_t note)
{
    struct ls_build *b = ls_alloc(sizeof(*b) + note.len);

    b->seqno = seqno;
    b->origin = *origin;
    b->note = (wsrep_buf_t){memcpy(b + 1, note.ptr, note.len), note.len};
    (void)ls_builds_table_of(note, &b->name);
    b->begun_us = b->heard_us = b->builders.since_us = ls_clock_us();
    b->next = p->apply->builds->first;
    p->apply->builds->first = b;
    atomic_fetch_add(&p->apply->builds->count, 1);
    return b;
}

struct ls_build *ls_builds_use(struct ls_provider *p, int64_t seqno, const struct ls_uuid *origin,
                               wsrep_buf_t note)
{
    ls_mutex_lock(&p->lock);
    struct ls_build *b = ls_builds_find(p, seqno);
    b = b != NULL ? b : add(p, seqno, origin, note);
    b->users++;
    ls_mutex_unlock(&p->lock);
    return b;
}

void ls_builds_release(struct ls_provider *p, struct ls_build *b)
{
    ls_mutex_lock(&p->lock);
    LS_ASSERT(b->users > 0);
    b->users--;
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
}

/* ---- ends ---- */

static const struct ls_ddl *record_of(const struct ls_provider *p, const struct ls_build *b)
{
    return ls_ddls_find(&p->apply->ddls, b->seqno);
}

bool ls_builds_is_over(struct ls_provider *p, const struct ls_build *b)
{
    const struct ls_ddl *d = record_of(p, b);

    if (d == NULL) {
        return b->has_ended || b->connection != NULL || ls_clock_us() - b->heard_us > UNHEARD_US;
    }
    return d->state > LS_CLEARANCE_CONFIRMED &&
           !ls_ddl_is_building(d, ls_monitor_position(&p->apply_order));
}

static bool drop_with(struct ls_provider *p, struct ls_build *b, unsigned code, const char *text)
{
    const bool drops = b->part != LS_PART_FINISHING && !atomic_load(&b->dropped);

    if (drops) {
        ls_text_copy(b->reason, sizeof(b->reason), text);
        b->reason_code = code;
        atomic_store(&b->dropped, true);
        ls_cond_broadcast(&p->changed);
    }
    return drops;
}

void ls_builds_drop(struct ls_provider *p, struct ls_build *b, const char *why)
{
    char text[LS_BUILD_REASON_SIZE];

    snprintf(text, sizeof(text), "Query execution was interrupted, because %s. No node has changed",
             why);
    (void)drop_with(p, b, 0, text);
}

/* Gives the client another node's error. One that is about rows reads as on a single server. If its
 * message is missing or cut off, an origin that still works goes on until it meets that row. */
static void pass_on(struct ls_provider *p, struct ls_build *b, const struct ls_builders_verdict *v)
{
    const size_t len = strlen(v->message);
    const bool is_whole = len > 0 && len + LS_TEXT_UTF8_MAX_BYTES < LS_BUILD_TEXT_SIZE;
    const bool is_of_rows = ls_refusal_is_of_rows(v->error) || ls_refusal_is_of_orphan(v->error);
    char text[LS_BUILD_REASON_SIZE];

    if (is_of_rows && !is_whole && b->part != LS_PART_READY) {
        return;
    }
    snprintf(text, sizeof(text), "%s (on node %.64s; no node has changed)",
             len > 0 ? v->message : "The statement has failed; see the error log", v->failed->name);
    if (drop_with(p, b, ls_refusal_is_of_kill(v->error) ? 0 : v->error,
                  is_of_rows && is_whole ? v->message : text)) {
        ls_info(
            "The DDL statement with seqno %lld is cancelled on all nodes, because it has failed "
            "on node %s with error %u",
            (long long)b->seqno, v->failed->name, v->error);
    }
}

static void follow_failures(struct ls_provider *p, struct ls_build *b)
{
    const struct ls_builders_verdict v =
        ls_builders_judge(&b->builders, &p->cluster.config, &b->origin, ls_clock_us());
    char why[LS_BUILD_REASON_SIZE / 2];

    if (v.failed != NULL && v.error == LS_BUILD_DISK_FULL) {
        snprintf(why, sizeof(why), "the disk of node %.64s " LACKS_SPACE, v.failed->name);
        ls_builds_drop(p, b, why);
    } else if (v.failed != NULL) {
        pass_on(p, b, &v);
    }
}

/* Another node than the origin keeps its work through a partition, unless an SST follows. */
bool ls_builds_review(struct ls_provider *p, struct ls_build *b)
{
    const enum ls_phase phase = atomic_load(&p->state.phase);

    if (atomic_load(&p->state.inconsistent) || phase == LS_PHASE_CLOSED ||
        phase == LS_PHASE_JOINER || (b->own && phase < LS_PHASE_JOINED)) {
        ls_builds_drop(p, b, "this node has left the primary component");
    } else if (ls_builds_is_over(p, b)) {
        ls_builds_drop(p, b, "it was cancelled");
    } else if (b->own) {
        follow_failures(p, b);
    }
    return !atomic_load(&b->dropped);
}

/* A kill is repeated, because parts of the server clear it. A build with a connection has a user,
 * and so stays in the list. */
void ls_builds_interrupt(struct ls_provider *p)
{
    ls_mutex_lock(&p->apply->builds->interrupting);
    ls_mutex_lock(&p->lock);
    for (const struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
        void *connection = b->connection;

        if (connection != NULL && atomic_load(&b->dropped)) {
            ls_mutex_unlock(&p->lock);
            ls_server_interrupt(connection);
            ls_mutex_lock(&p->lock);
        }
    }
    ls_mutex_unlock(&p->lock);
    ls_mutex_unlock(&p->apply->builds->interrupting);
}

void ls_builds_halt(struct ls_provider *p)
{
    for (bool runs = true; runs;) {
        runs = false;
        ls_mutex_lock(&p->lock);
        for (struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
            ls_builds_drop(p, b, "this node has left the cluster");
            b->has_ended = true;
            b->second = 0;
            runs |= b->job != NULL;
        }
        ls_mutex_unlock(&p->lock);
        ls_builds_interrupt(p);
        if (runs) {
            ls_thread_sleep(LS_BUILD_LOOK_US);
        }
    }
}

/* ---- what this node says ---- */

/* `lock` is held, and is released meanwhile. */
static void submit(struct ls_provider *p, const void *bytes, size_t size)
{
    ls_mutex_unlock(&p->lock);
    struct ls_engine *e = ls_node_use_engine(p);
    if (e != NULL) {
        (void)ls_engine_submit_control(e, LS_ENTRY_RECORD, bytes, size);
        ls_node_drop_engine(p);
    }
    ls_mutex_lock(&p->lock);
}

static void submit_report(struct ls_provider *p, const struct ls_build_report *r)
{
    size_t size = 0;
    void *bytes = ls_build_report_encode(r, &size);

    submit(p, bytes, size);
    free(bytes);
}

static void report(struct ls_provider *p, struct ls_build *b)
{
    const int64_t now_us = ls_clock_us();
    struct ls_build_report r = {
        .seqno = b->seqno,
        .progress = {.part = b->part, .rows = atomic_load(&b->rows), .error = b->error}};

    if (b->part == LS_PART_WORKING && !b->copies) {
        r.progress.percent = (uint8_t)atomic_load(&p->alter.percent);
    }
    if (b->part == LS_PART_READY && b->is_held_up) { /* the origin waits for a node that works */
        r.progress.part = LS_PART_WORKING;
        r.progress.percent = b->copies ? 0 : 100;
    }
    if (b->own) {
        r.locks = b->locks;
        r.seconds = (uint32_t)((now_us - b->begun_us) / 1000000);
        r.note = b->note.ptr;
        r.note_size = b->note.len;
        memcpy(r.text, b->statement, sizeof(r.text));
    } else if (b->part == LS_PART_FAILED) {
        memcpy(r.text, b->message, sizeof(r.text));
    }
    b->report_us = now_us + REPORT_US;
    submit_report(p, &r);
}

void ls_builds_report(struct ls_provider *p, struct ls_build *b, enum ls_build_part part)
{
    ls_mutex_lock(&p->lock);
    b->part = part;
    ls_cond_broadcast(&p->changed);
    report(p, b);
    ls_mutex_unlock(&p->lock);
}

void ls_builds_hold_up(struct ls_provider *p, struct ls_build *b, bool is_held_up)
{
    ls_mutex_lock(&p->lock);
    const bool is_news = b->is_held_up != is_held_up && b->part == LS_PART_READY;
    b->is_held_up = is_held_up;
    if (is_news) {
        report(p, b);
    }
    ls_mutex_unlock(&p->lock);
}

void ls_builds_note_blocker(struct ls_provider *p, int64_t seqno, const char *reason)
{
    ls_mutex_lock(&p->lock);
    p->apply->builds->blocker.seqno = seqno;
    p->apply->builds->blocker.reason = reason;
    p->apply->builds->blocker.report_us = ls_clock_us() + LS_DDL_LONG_US;
    ls_mutex_unlock(&p->lock);
}

static void note_reason(struct ls_provider *p, const struct ls_build_report *r)
{
    p->alter.blocker = r->seqno;
    snprintf(p->alter.reason, sizeof(p->alter.reason), "%s", r->text);
}

static void report_blocker(struct ls_provider *p)
{
    struct ls_builds *all = p->apply->builds;
    struct ls_build_report r = {.seqno = all->blocker.seqno, .progress.part = LS_PART_BLOCKS};

    if (all->blocker.reason != NULL && ls_clock_us() >= all->blocker.report_us) {
        snprintf(r.text, sizeof(r.text), "%s", all->blocker.reason);
        all->blocker.reason = NULL;
        note_reason(p, &r);
        if (ls_monitor_position(&p->apply_order) < r.seqno) {
            submit_report(p, &r);
        }
    }
}

/* A node that had disconnected would be left out, and later fill its disk again in the order. */
static bool lacks_space(struct ls_provider *p)
{
    struct ls_builds *all = p->apply->builds;
    const uint64_t before = all->free_bytes;

    all->free_bytes = 0;
    return atomic_load(&all->count) > 0 &&
           ls_file_free_bytes(p->server.data_dir, &all->free_bytes, NULL) == LS_OK &&
           ls_builders_lack_space(before, all->free_bytes);
}

static void tick_one(struct ls_provider *p, struct ls_build *b, bool is_full)
{
    const int64_t now_us = ls_clock_us();

    if (p->gate.parked) { /* no report is delivered meanwhile */
        b->builders.since_us = b->heard_us = now_us;
    }
    if (b->part == LS_PART_QUEUED && !b->own && ls_monitor_position(&p->apply_order) >= b->seqno) {
        b->part = LS_PART_PLAIN;
        b->report_us = 0;
    }
    if (b->connection != NULL && ls_builds_review(p, b) && is_full && b->part == LS_PART_WORKING) {
        b->lacks_space = true;
        ls_builds_drop(p, b, "this node's disk " LACKS_SPACE);
    }
    if (now_us >= b->report_us && !ls_builds_is_over(p, b) &&
        atomic_load(&p->state.phase) >= LS_PHASE_JOINED) {
        report(p, b);
    }
}

/* Only this thread removes a build, so the list stays valid while a report releases the lock. */
void ls_builds_tick(struct ls_provider *p)
{
    struct ls_builds *all = p->apply->builds;
    const bool is_full = lacks_space(p);
    bool in_place = false;

    ls_mutex_lock(&p->lock);
    report_blocker(p);
    for (struct ls_build *b = all->first; b != NULL; b = b->next) {
        tick_one(p, b, is_full);
        in_place |= b->part == LS_PART_WORKING && !b->copies;
    }
    atomic_store(&p->alter.is_in_place, in_place);
    for (struct ls_build **at = &all->first; *at != NULL;) {
        if ((*at)->users == 0 && ls_builds_is_over(p, *at)) {
            LS_ASSERT((*at)->job == NULL); /* its applier or its builder would be a user */
            remove_at(all, at);
        } else {
            at = &(*at)->next;
        }
    }
    ls_mutex_unlock(&p->lock);
    if (atomic_load(&all->count) > 0) {
        ls_builds_interrupt(p);
    }
}

enum ls_rc ls_builds_cancel(struct ls_provider *p, const char *value, struct ls_error *err)
{
    const long long seqno = strtoll(value, NULL, 10);
    const int64_t until_us = ls_clock_us() + CANCEL_US;
    uint8_t word[LS_CLEARANCE_SIZE];

    ls_mutex_lock(&p->lock);
    struct ls_build *b = ls_builds_find(p, seqno);
    if (b == NULL) {
        ls_mutex_unlock(&p->lock);
        return ls_error_set(err, LS_E_INVAL,
                            "ddl.cancel: no statement with seqno %lld is being built", seqno);
    }
    b->users++;
    ls_clearance_encode(&(struct ls_clearance){seqno, LS_WORD_CANCEL}, word);
    for (int64_t due_us = 0, now_us;
         !ls_builds_is_over(p, b) && (now_us = ls_clock_us()) < until_us;) {
        if (now_us >= due_us) {
            due_us = now_us + LS_DDL_REPEAT_US;
            submit(p, word, sizeof(word));
        }
        ls_cond_wait_until(&p->changed, &p->lock, now_us + LS_BUILD_LOOK_US);
    }
    const struct ls_ddl *d = record_of(p, b);
    const bool is_cancelled = d != NULL ? d->build == LS_BUILD_CANCELLED : b->is_cancelled;
    b->users--;
    ls_mutex_unlock(&p->lock);
    return is_cancelled ? LS_OK
                        : ls_error_set(err, LS_E_BUSY,
                                       "ddl.cancel: the statement with seqno %lld is in its last "
                                       "step, or the cluster has not answered in time",
                                       seqno);
}

/* ---- what the log says ---- */

void ls_builds_deliver_report(struct ls_provider *p, const struct ls_entry *e,
                              const struct ls_build_report *r)
{
    const int64_t now_us = ls_clock_us();

    ls_mutex_lock(&p->lock);
    struct ls_build *b = ls_builds_find(p, r->seqno);
    if (r->progress.part == LS_PART_BLOCKS) {
        note_reason(p, r);
    } else if (r->note_size > 0 && (b == NULL || !b->own)) {
        b = b != NULL ? b : add(p, r->seqno, &e->sub.origin, (wsrep_buf_t){r->note, r->note_size});
        b->locks = r->locks;
        b->heard_us = now_us;
        b->begun_us = now_us - (int64_t)r->seconds * 1000000;
        snprintf(b->statement, sizeof(b->statement), "%s", r->text);
    }
    if (b != NULL) {
        struct ls_builder_seen seen = {.id = e->sub.origin,
                                       .incarnation = e->sub.incarnation,
                                       .progress = r->progress,
                                       .heard_us = now_us};

        ls_text_copy(seen.message, sizeof(seen.message), r->text);
        ls_builders_note(&b->builders, &seen);
        ls_cond_broadcast(&p->changed);
    }
    ls_mutex_unlock(&p->lock);
}

/* A build goes on if its second statement is skipped. */
static void reopen(struct ls_provider *p, int64_t second)
{
    const struct ls_ddl *d = ls_ddls_find(&p->apply->ddls, second);

    for (struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
        if (b->second == second && d != NULL && d->state == LS_CLEARANCE_SKIP) {
            b->has_ended = false;
            b->second = 0;
        }
    }
}

void ls_builds_deliver_word(struct ls_provider *p, const struct ls_clearance *c)
{
    if (atomic_load(&p->apply->builds->count) == 0) {
        return;
    }
    ls_mutex_lock(&p->lock);
    struct ls_build *b = ls_builds_find(p, c->seqno);
    if (c->word != LS_WORD_CANCEL) {
        reopen(p, c->seqno);
    } else if (b != NULL) {
        b->is_cancelled |= record_of(p, b) == NULL && !b->has_ended;
        b->has_ended = true;
        b->second = 0;
    }
    ls_mutex_unlock(&p->lock);
}

/* The rows of a stream may yet be rolled back, so they do not count. */
void ls_builds_deliver_writeset(struct ls_provider *p, int64_t seqno, const struct ls_ws_view *view)
{
    const uint32_t flags = view->header.flags;

    if (atomic_load(&p->apply->builds->count) == 0 || ls_ws_is_fragment(flags)) {
        return;
    }
    ls_mutex_lock(&p->lock);
    for (struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
        if (!b->has_ended && (flags & LS_WS_BUILT) != 0 &&
            view->header.trx_id == (uint64_t)b->seqno) {
            b->has_ended = true;
            b->second = seqno;
        }
        if (b->part == LS_PART_WORKING && b->copies && (b->own_locks & LS_BUILD_LOCKS_TABLE) == 0) {
            b->users++;
            ls_mutex_unlock(&p->lock);
            const uint64_t rows = ls_row_count((struct ls_piece){view->data, view->data_size},
                                               b->name.db, b->name.table);
            ls_mutex_lock(&p->lock);
            b->users--;
            b->backlog += rows;
            b->backlog_upto = rows > 0 ? seqno : b->backlog_upto;
        }
    }
    ls_mutex_unlock(&p->lock);
}

bool ls_builds_outlast_delivery(struct ls_provider *p)
{
    bool outlasts = false;

    ls_mutex_lock(&p->lock);
    for (const struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
        const struct ls_ddl *d = record_of(p, b);
        outlasts |= d != NULL && b->part < LS_PART_PLAIN &&
                    (d->build == LS_BUILD_OPEN || d->state <= LS_CLEARANCE_CONFIRMED);
    }
    ls_mutex_unlock(&p->lock);
    return outlasts;
}
