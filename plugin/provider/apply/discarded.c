/* See discarded.h. The delivery thread only notes suspects and their origins' answers. A thread of
 * this file checks a suspect against the log, lists it, and then saves its rows, so that a start
 * after a crash finds what is left to do. */
#include "plugin/provider/apply/discarded.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/ordered.h"
#include "plugin/records/entry.h"

#include "sst/state/files.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t ANSWERS_KEPT = 1024;
constexpr int64_t ANSWER_US =
    30'000'000; /* the wait for an origin that stays a member, and is silent */
/* A node that reads an old result hears within this time whether it was dismissed meanwhile. */
constexpr int64_t DISMISSAL_US = 3'000'000;
constexpr int64_t RETRY_US = 5'000'000;
constexpr int64_t POLL_US = 100'000;
constexpr size_t LIST_BYTES_MAX = (size_t)256 << 20;

/* A process's own outcome of a write-set. */
struct answer {
    int64_t seqno;
    struct ls_uuid node;
    uint64_t incarnation;
    bool failed;
};

struct suspect {
    struct ls_discarded_record record;
    bool statement;
    int64_t since_us;
};

struct ls_discarded {
    char dir[LS_SETTING_PATH_SIZE];
    ls_thread thread;
    bool started;

    ls_mutex lock; /* guards the rest; taken before the provider's */
    ls_cond changed;
    struct answer answers[ANSWERS_KEPT]; /* a ring */
    size_t answer_count;
    struct suspect *suspects;
    size_t suspect_count;
    struct ls_discarded_list list;
    bool unsaved, stopping;
    int64_t store_us; /* after a failure, the list is not written again before; else 0 */
};

static void path_of_list(const struct ls_discarded *d, char out[PATH_MAX])
{
    snprintf(out, PATH_MAX, "%.*s/" LS_DISCARDED_STEM ".sst", PATH_MAX / 2, d->dir);
}

/* Another cluster can have the same seqno. */
static void path_of_rows(const struct ls_discarded *d, const struct ls_discarded_record *r,
                         char out[PATH_MAX])
{
    snprintf(out, PATH_MAX, "%.*s/" LS_DISCARDED_STEM "-%.8s-%lld.sst", PATH_MAX / 2, d->dir,
             LS_UUID_STR(&r->cluster), (long long)r->commit.seqno);
}

static struct ls_uuid cluster_of(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    struct ls_uuid cluster = p->cluster.group;
    ls_mutex_unlock(&p->lock);
    return cluster;
}

/* ---- what the log says ---- */

static bool is_by_origin(const struct answer *a, const struct ls_discarded_commit *c)
{
    return a->seqno == c->seqno && a->incarnation == c->incarnation &&
           ls_uuid_equal(&a->node, &c->origin);
}

static bool has_answered(const struct ls_discarded *d, const struct ls_discarded_commit *c,
                         bool failed)
{
    for (size_t i = 0; i < d->answer_count && i < ANSWERS_KEPT; i++) {
        if (d->answers[i].failed == failed && is_by_origin(&d->answers[i], c)) {
            return true;
        }
    }
    return false;
}

static struct suspect *find_suspect(const struct ls_discarded *d, int64_t seqno)
{
    for (size_t i = 0; i < d->suspect_count; i++) {
        if (d->suspects[i].record.commit.seqno == seqno) {
            return &d->suspects[i];
        }
    }
    return NULL;
}

static void drop_suspect(struct ls_discarded *d, struct suspect *s)
{
    d->suspect_count--;
    memmove(s, s + 1, (size_t)(d->suspects + d->suspect_count - s) * sizeof(*s));
}

/* An error clears the suspect, or ends a report that was made because the origin was silent. */
static void note_answer(struct ls_provider *p, const struct answer *a)
{
    struct ls_discarded *d = p->apply->discarded;

    ls_mutex_lock(&d->lock);
    d->answers[d->answer_count++ % ANSWERS_KEPT] = *a;
    struct suspect *s = find_suspect(d, a->seqno);
    if (s != NULL && a->failed && is_by_origin(a, &s->record.commit)) {
        drop_suspect(d, s);
    }
    for (size_t i = d->list.count; a->failed && i-- > 0;) {
        if (is_by_origin(a, &d->list.at[i].commit)) {
            ls_info("The commit with seqno %lld is not lost after all: it has failed on its origin "
                    "too, and its client got an error. Do not put it back",
                    (long long)a->seqno);
            ls_discarded_list_remove(&d->list, &d->list.at[i]);
            d->unsaved = true;
        }
    }
    ls_cond_signal(&d->changed);
    ls_mutex_unlock(&d->lock);
}

/* False: the write-set commits nothing, or this node's log begins after it. If a fragment is voted
 * down, the commit of its transaction fails too, and gets a vote of its own. */
static bool describe(struct ls_provider *p, int64_t seqno, struct suspect *s)
{
    struct ls_discarded_commit *c = &s->record.commit;
    struct ls_ordered o;

    if (seqno <= 0 || !ls_ordered_open(p, seqno, &o)) {
        return false;
    }
    uint32_t flags = o.is_writeset && o.entry.seqno == seqno ? o.view.header.flags : 0;
    bool commits = (flags & (LS_WS_TRX_END | LS_WS_ROLLBACK)) == LS_WS_TRX_END;
    if (commits) {
        *c = (struct ls_discarded_commit){.seqno = seqno,
                                          .origin = o.entry.sub.origin,
                                          .incarnation = o.entry.sub.incarnation,
                                          .trx_id = o.view.header.trx_id,
                                          .streamed = (flags & LS_WS_TRX_START) == 0};
        s->statement = (flags & LS_WS_ISOLATION) != 0;
        ls_summary_of(o.view.data, o.view.data_size, c->what);
        ls_ordered_origin(p, &o, c->node);
    }
    ls_ordered_close(p, &o);
    return commits;
}

void ls_discarded_note_result(struct ls_provider *p, const struct ls_entry *e, int64_t seqno)
{
    struct ls_discarded *d = p->apply->discarded;
    struct suspect s = {.record = {.cluster = cluster_of(p), .time_s = ls_clock_wall_ms() / 1000},
                        .since_us = ls_clock_us()};

    if (!describe(p, seqno, &s)) {
        return;
    }
    s.record.announce_us = ls_node_is_past(p, e) ? s.since_us + DISMISSAL_US : 0;
    ls_mutex_lock(&d->lock);
    if (!has_answered(d, &s.record.commit, true) && find_suspect(d, seqno) == NULL &&
        !ls_discarded_list_is_dismissed(&d->list, &s.record.cluster, seqno) &&
        ls_discarded_list_find(&d->list, &s.record.cluster, seqno) == NULL) {
        struct suspect *all = ls_resize(d->suspects, (d->suspect_count + 1) * sizeof(s));

        all[d->suspect_count++] = s;
        d->suspects = all;
        ls_cond_signal(&d->changed);
    }
    ls_mutex_unlock(&d->lock);
}

void ls_discarded_note_answer(struct ls_provider *p, const struct ls_entry *e,
                              const struct ls_record *r)
{
    struct answer a = {ls_discarded_error_in(r), e->sub.origin, e->sub.incarnation, true};

    if (a.seqno != 0) {
        note_answer(p, &a);
    } else if (r->kind == LS_RECORD_KIND_VOTE && !r->vote.is_result) {
        a.seqno = r->vote.seqno;
        a.failed = false;
        note_answer(p, &a);
    }
}

void ls_discarded_dismiss(struct ls_provider *p, const struct ls_gtid *upto)
{
    struct ls_discarded *d = p->apply->discarded;

    ls_mutex_lock(&d->lock);
    size_t before = d->list.count;
    if (ls_discarded_list_dismiss(&d->list, upto)) {
        d->unsaved = true;
        ls_cond_signal(&d->changed);
    }
    if (d->list.count < before) {
        ls_info("The discarded commits up to seqno %lld are dismissed", (long long)upto->seqno);
        ls_timeline_add(&p->timeline, "vote", LS_TIMELINE_INFO,
                        "The discarded commits up to seqno %lld are dismissed",
                        (long long)upto->seqno);
    }
    ls_mutex_unlock(&d->lock);
}

void ls_discarded_each(struct ls_provider *p, ls_discarded_fn *fn, void *ctx)
{
    struct ls_discarded *d = p->apply->discarded;
    const struct ls_uuid cluster = cluster_of(p);
    char path[PATH_MAX];

    ls_mutex_lock(&d->lock);
    for (size_t i = 0; i < d->list.count; i++) {
        const struct ls_discarded_record *r = &d->list.at[i];

        if (r->announced && (ls_uuid_is_zero(&cluster) || ls_uuid_equal(&cluster, &r->cluster))) {
            path_of_rows(d, r, path);
            fn(ctx, r, r->rows == LS_ROWS_SAVED ? path : "");
        }
    }
    ls_mutex_unlock(&d->lock);
}

/* ---- the thread; it holds the lock, except while it reads or writes files ---- */

enum finding { UNDECIDED, INNOCENT, LOST };

/* An origin that has committed leaves when it learns the result. With a statement, an answer of
 * success proves nothing, and an origin that stays has failed too: the server hides some errors. */
static enum finding judge(struct ls_provider *p, const struct suspect *s)
{
    const struct ls_discarded_commit *c = &s->record.commit;

    ls_mutex_lock(&p->lock);
    const struct ls_member *m = ls_config_find(&p->cluster.config, &c->origin);
    bool gone = m == NULL || m->incarnation != c->incarnation;
    bool synced = !gone && m->state == LS_NODE_SYNCED; /* a paused one cannot learn the result */
    bool caught_up = atomic_load(&p->delivered_seqno) >= p->cluster.joined_seqno;
    bool outvoted =
        atomic_load(&p->state.inconsistent) && ls_uuid_equal(&c->origin, &p->cluster.self);
    bool primary = atomic_load(&p->state.phase) >= LS_PHASE_PRIMARY;
    ls_mutex_unlock(&p->lock);
    bool late = caught_up && ls_clock_us() - s->since_us > ANSWER_US;

    if (outvoted || (gone && caught_up && primary)) {
        return LOST;
    }
    if (!s->statement) {
        return late || has_answered(p->apply->discarded, c, false) ? LOST : UNDECIDED;
    }
    bool passed = atomic_load(&p->counters.cert_cut) >= c->seqno;
    return late && primary && synced && passed ? INNOCENT : UNDECIDED;
}

static struct ls_discarded_log log_of(struct ls_provider *p, struct ls_provider_settings *s)
{
    ls_mutex_lock(&p->lock);
    *s = p->settings;
    ls_mutex_unlock(&p->lock);
    return (struct ls_discarded_log){s->gcache_dir[0] != '\0' ? s->gcache_dir : s->base_dir,
                                     s->log_key_file, s->log_encrypt};
}

/* The origin's error may precede what this process has delivered, so the log has the last word. */
static void convict(struct ls_provider *p, const struct ls_discarded_record *suspect)
{
    struct ls_discarded *d = p->apply->discarded;
    const struct ls_discarded_record r = *suspect;
    struct ls_provider_settings settings;
    const struct ls_discarded_log log = log_of(p, &settings);

    ls_mutex_unlock(&d->lock);
    bool failed = ls_discarded_failed_on_origin(&log, &r.commit);
    ls_mutex_lock(&d->lock);
    struct suspect *s = find_suspect(d, r.commit.seqno);
    if (s != NULL) {
        drop_suspect(d, s);
        d->unsaved = (!failed && ls_discarded_list_add(&d->list, &r)) || d->unsaved;
    }
}

static bool judge_next(struct ls_provider *p)
{
    struct ls_discarded *d = p->apply->discarded;

    for (size_t i = 0; i < d->suspect_count; i++) {
        enum finding finding = judge(p, &d->suspects[i]);

        if (finding == LOST) {
            convict(p, &d->suspects[i].record);
            return true;
        }
        if (finding == INNOCENT) {
            drop_suspect(d, &d->suspects[i]);
            return true;
        }
    }
    return false;
}

static bool store_list(struct ls_discarded *d)
{
    struct ls_error err = {.text = "out of memory"};
    char path[PATH_MAX];

    if (!d->unsaved || ls_clock_us() < d->store_us) {
        return false;
    }
    char *text = ls_discarded_list_encode(&d->list);
    d->unsaved = false;
    ls_mutex_unlock(&d->lock);
    path_of_list(d, path);
    bool stored = text != NULL && ls_file_replace(path, text, strlen(text), &err) == LS_OK;
    free(text);
    ls_mutex_lock(&d->lock);
    if (!stored && d->store_us == 0) {
        ls_warn("Cannot save the list of discarded commits: %s. This node tries again, and forgets "
                "the latest change if it stops first. Check its disk",
                err.text);
    }
    d->unsaved = d->unsaved || !stored;
    d->store_us = stored ? 0 : ls_clock_us() + RETRY_US;
    return true;
}

static void save_rows(struct ls_provider *p, const struct ls_discarded_record *due)
{
    struct ls_discarded *d = p->apply->discarded;
    struct ls_discarded_record copy = *due;
    struct ls_provider_settings settings;
    const struct ls_discarded_log log = log_of(p, &settings);
    struct ls_error err = {};
    char path[PATH_MAX];

    ls_mutex_unlock(&d->lock);
    path_of_rows(d, &copy, path);
    enum ls_rc rc = ls_discarded_save_rows(&log, &copy.commit, path, &err);
    ls_mutex_lock(&d->lock);
    struct ls_discarded_record *r =
        ls_discarded_list_find(&d->list, &copy.cluster, copy.commit.seqno);
    if (r == NULL) {
        return;
    }
    if (rc != LS_OK && !r->failed) {
        ls_warn("Cannot save the rows of the discarded commit with seqno %lld: %s. %sUse the file "
                "of another node, which 'lockstepctl discarded' names",
                (long long)r->commit.seqno, err.text,
                rc == LS_E_NOTFOUND ? "" : "This node tries again. ");
    }
    r->commit = copy.commit;
    r->failed = rc != LS_OK;
    r->rows = rc == LS_OK ? LS_ROWS_SAVED : rc == LS_E_NOTFOUND ? LS_ROWS_MISSING : LS_ROWS_DUE;
    r->save_us = ls_clock_us() + RETRY_US;
    d->unsaved = d->unsaved || rc == LS_OK;
}

/* Only a note in the error log: MariaDB's suites discard commits, and fail on a new warning. */
static void announce(struct ls_provider *p, struct ls_discarded_record *r)
{
    const struct ls_discarded_commit *c = &r->commit;

    r->announced = true;
    ls_info("A vote has discarded the commit with seqno %lld from %s (%s). It is lost, although "
            "its client may have seen it succeed. 'lockstepctl discarded' shows where its rows are "
            "saved, and how to put them back",
            (long long)c->seqno, c->node, c->what);
    ls_timeline_add(&p->timeline, "vote", LS_TIMELINE_WARNING,
                    "A vote has discarded the commit at seqno %lld from %s", (long long)c->seqno,
                    c->node);
}

/* *waits: a record has something left to do later. */
static bool tend_next(struct ls_provider *p, bool *waits)
{
    struct ls_discarded *d = p->apply->discarded;
    int64_t now_us = ls_clock_us();

    for (size_t i = 0; i < d->list.count; i++) {
        struct ls_discarded_record *r = &d->list.at[i];

        if (r->rows == LS_ROWS_DUE && now_us >= r->save_us && !(d->stopping && r->failed)) {
            save_rows(p, r);
            return true;
        }
        if (!r->announced && (now_us >= r->announce_us || d->stopping)) {
            announce(p, r);
        }
        *waits = *waits || r->rows == LS_ROWS_DUE || !r->announced;
    }
    return false;
}

/* A suspect that is undecided at the stop is not stored. Its origin has yet to apply it, which
 * keeps the commit cut before it, so the next start delivers the result again. */
static void *run(void *arg)
{
    struct ls_provider *p = arg;
    struct ls_discarded *d = p->apply->discarded;

    ls_mutex_lock(&d->lock);
    for (;;) {
        bool waits = false;

        if (judge_next(p) || store_list(d) || tend_next(p, &waits)) {
            continue;
        }
        if (d->stopping) {
            break;
        }
        if (waits || d->unsaved || d->suspect_count > 0) {
            ls_cond_wait_until(&d->changed, &d->lock, ls_clock_us() + POLL_US);
        } else {
            ls_cond_wait(&d->changed, &d->lock);
        }
    }
    ls_mutex_unlock(&d->lock);
    return NULL;
}

static void load(struct ls_discarded *d)
{
    struct ls_error err = {};
    char path[PATH_MAX], *text = NULL;
    size_t size = 0;

    path_of_list(d, path);
    enum ls_rc rc = ls_file_read_small(path, LIST_BYTES_MAX, &text, &size, &err);
    if (rc == LS_OK && !ls_discarded_list_decode(&d->list, text, size)) {
        rc = ls_error_set(&err, LS_E_CORRUPT, "%.300s is corrupt", path);
    }
    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        ls_warn("Cannot read the list of discarded commits: %s. This node may not report all of "
                "them. Run 'lockstepctl discarded', which also asks the other nodes",
                err.text);
    }
    free(text);
    for (size_t i = 0; i < d->list.count; i++) { /* the log may still have those of a lost file */
        struct ls_discarded_record *r = &d->list.at[i];

        path_of_rows(d, r, path);
        r->rows = ls_file_exists(path) ? r->rows : LS_ROWS_DUE;
    }
}

void ls_discarded_start(struct ls_provider *p, const char *dir)
{
    struct ls_discarded *d = ls_alloc(sizeof(*d));

    ls_mutex_init(&d->lock);
    ls_cond_init(&d->changed);
    ls_text_copy(d->dir, sizeof(d->dir), dir);
    for (size_t end = strlen(d->dir); end > 0 && d->dir[end - 1] == '/';) {
        d->dir[--end] = '\0';
    }
    load(d);
    p->apply->discarded = d;
    d->started = ls_thread_start(&d->thread, "ls-discarded", run, p);
    if (!d->started) {
        ls_warn("Cannot start a thread: this node neither saves nor reports commits that a vote "
                "discards. Raise the limit on threads, and restart the server");
    }
}

void ls_discarded_stop(struct ls_provider *p)
{
    struct ls_discarded *d = p->apply->discarded;

    ls_mutex_lock(&d->lock);
    d->stopping = true;
    ls_cond_signal(&d->changed);
    ls_mutex_unlock(&d->lock);
    if (d->started) {
        ls_thread_join(d->thread);
    }
    ls_cond_destroy(&d->changed);
    ls_mutex_destroy(&d->lock);
    ls_discarded_list_clear(&d->list);
    free(d->suspects);
    free(d);
    p->apply->discarded = NULL;
}
