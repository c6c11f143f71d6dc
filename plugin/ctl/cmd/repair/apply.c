/* See apply.h. */
#include "plugin/ctl/cmd/repair/apply.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/ctl/compare/known_differences.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>

#define FIRST_BATCH 32 /* of a table that is split */
#define BATCH_BYTES (1 << 20)
#define WORK_US 20000 /* that a batch should add to a pause */
#define RESTS 4  /* on a busy cluster, commits run this many times as long as they were paused */
#define TRIES 12 /* in a row that may fail */
#define LATE_TRIES 3 /* of those: pauses that ran out of time */
#define LOCKED_TRIES                                                                               \
    3 /* that meet a lock, of which the last is followed by one that locks first                   \
       */
#define RETRY_US 100000

struct work {
    struct ls_repair *r;
    struct ls_repair_progress *progress;
    struct ls_repair_share *shares; /* of the family */
    size_t count;
    int tries, late, locked; /* failures since the last batch that succeeded */
    bool locks_first;        /* the next try */
    char lock_error[sizeof(((struct ls_verify *)NULL)->error)]; /* "" unless a lock is the cause */
};

static bool is_transient(const struct ls_verify *v)
{
    return v->error_number == ER_LOCK_WAIT_TIMEOUT || ls_verify_may_retry(v);
}

enum outcome { DONE, AGAIN, GIVEN_UP };

/* A try that locks first and then fails has held up the writes of another node. */
static enum outcome after_failure(struct work *w, enum ls_verify_alignment result)
{
    struct ls_verify *v = &w->r->v;
    bool locked = v->error_number == ER_LOCK_WAIT_TIMEOUT;

    if (locked || !w->locks_first) {
        snprintf(w->lock_error, sizeof(w->lock_error), "%s", locked ? v->error : "");
    }
    w->late += result == LS_VERIFY_BUSY && !w->locks_first;
    w->locks_first = locked && !w->locks_first && ++w->locked % LOCKED_TRIES == 0;
    if (!ls_verify_recover(v) || !is_transient(v) || ++w->tries == TRIES || w->late == LATE_TRIES) {
        return GIVEN_UP;
    }
    ls_ctl_sleep(w->tries * (int64_t)RETRY_US);
    return AGAIN;
}

static enum outcome try_batch(struct work *w, const struct ls_repair_share *shares, size_t count)
{
    struct ls_verify *v = &w->r->v;
    int64_t seqno = v->seqno, start_us = ls_clock_us();
    enum ls_verify_alignment result = ls_repair_batch_run(
        w->r, &(struct ls_repair_batch){shares, count, w->locks_first}, w->progress);

    if (result != LS_VERIFY_ALIGNED) {
        return after_failure(w, result);
    }
    w->tries = w->late = w->locked = 0;
    w->locks_first = false;
    w->lock_error[0] = '\0';
    if (v->seqno > seqno + 2) { /* more was ordered than the last pause and its record */
        int64_t took_us = ls_clock_us() - start_us;

        ls_ctl_sleep(RESTS * (took_us < v->longest_pause_us ? took_us : v->longest_pause_us));
    }
    return DONE;
}

static bool repair_whole(struct work *w)
{
    enum outcome outcome = AGAIN;

    while (outcome == AGAIN && ls_verify_goes_on(&w->r->v)) {
        outcome = try_batch(w, w->shares, w->count);
    }
    return outcome == DONE;
}

static size_t batch_size(const struct ls_repair_entry *entries, size_t left, size_t limit)
{
    int64_t bytes = entries[0].bytes;
    size_t count = 1;

    while (count < left && count < limit && (bytes += entries[count].bytes) <= BATCH_BYTES) {
        count++;
    }
    return count;
}

/* Each batch's condition selects all that has its keys, wherever the entries are cut. */
static bool repair_in_batches(struct work *w)
{
    const struct ls_repair_table *t = w->shares[0].table;
    size_t done = 0, limit = t->count <= LS_REPAIR_BATCH_ROWS ? t->count : FIRST_BATCH;
    struct ls_verify *v = &w->r->v;
    /* A copy, because a peer that is lost is freed. */
    LS_AUTO char *source = ls_ctl_format("%s", v->peers[t->choice.source].label);
    bool noted = false; /* so that a later vote does not finish it from another node */

    while (done < t->count && ls_verify_goes_on(v)) {
        struct ls_repair_share share = {t, t->entries + done,
                                        batch_size(t->entries + done, t->count - done, limit)};

        if (!noted && share.count < t->count) {
            ls_verify_known_set_source(v, t->db, t->name, source);
            noted = true;
        }
        ls_ctl_progress((int64_t)done, (int64_t)t->count, "rows", "Repairing %s.%s", t->db,
                        t->name);
        enum outcome outcome = try_batch(w, &share, 1);
        if (outcome == GIVEN_UP) {
            break;
        }
        done += outcome == DONE ? share.count : 0;
        if (outcome == AGAIN) {
            limit = (share.count + 1) / 2;
        } else if (w->progress->work_us > WORK_US) { /* a slow link is no faster for fewer rows */
            limit = share.count / 2 > FIRST_BATCH ? share.count / 2 : FIRST_BATCH;
        } else if (w->progress->work_us < WORK_US / 2 && 2 * limit <= LS_REPAIR_BATCH_ROWS) {
            limit *= 2;
        }
    }
    ls_ctl_progress_end();
    if (done > 0 && done < t->count) {
        ls_ctl_warn(
            "Only a part of %s.%s has been copied from %s. To finish that, repeat the same command",
            t->db, t->name, source);
    } else if (noted && ls_verify_goes_on(v)) {
        ls_verify_known_set_source(v, t->db, t->name, done > 0 ? NULL : t->begun_from);
    }
    return done == t->count;
}

static void warn_of_stop(const struct work *w)
{
    const struct ls_verify *v = &w->r->v;
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    for (size_t i = 0; i < w->count; i++) {
        ls_ctl_buf_add(&text, "%s%s.%s", i > 0 ? ", " : "", w->shares[i].table->db,
                       w->shares[i].table->name);
    }
    ls_ctl_buf_add(&text, " has stopped: %s. ",
                   w->lock_error[0] != '\0' ? w->lock_error : v->error);
    if (w->lock_error[0] != '\0') {
        ls_ctl_buf_add(&text,
                       "A transaction holds the rows; repeat it when that has ended. If that "
                       "node's clients always hold them, move those to another node "
                       "meanwhile, as with 'lockstepctl drain'");
    } else if (v->error_number == ER_NET_PACKET_TOO_LARGE ||
               v->error_number == ER_WARN_ALLOWED_PACKET_OVERFLOWED) {
        ls_ctl_buf_add(&text, "Raise that node's max_allowed_packet to twice the size of the row, "
                              "and repeat it");
    } else if (is_transient(v)) {
        ls_ctl_buf_add(&text,
                       "Repeat it with a larger --max-pause, such as %" PRId64 "s, for which "
                       "all commits may wait. Or rebuild the wrong node",
                       10 * (v->max_pause_us / 1000000 + 1));
    } else {
        ls_ctl_buf_add(&text, "Repeat it. If that fails too, rebuild the wrong node");
    }
    ls_ctl_warn("The repair of %s", text.text);
}

static void repair_family(struct ls_repair *r, size_t family, struct ls_repair_progress *progress)
{
    struct work w = {r, progress, .shares = ls_alloc(r->count * sizeof(*w.shares))};
    const struct ls_repair_table *first = &r->tables[family];

    for (const struct ls_repair_table *t = first; t < r->tables + r->count; t++) {
        if (t->family == family && t->count > 0) {
            w.shares[w.count++] = (struct ls_repair_share){t, t->entries, t->count};
        }
    }
    if (w.count > 0) {
        const struct ls_repair_table *t = w.shares[0].table;
        bool splits = w.count == 1 && t->form.has_separate_rows && !t->has_own_parents;
        bool ok = splits ? repair_in_batches(&w) : repair_whole(&w);

        if (!ok && ls_verify_goes_on(&r->v)) {
            warn_of_stop(&w);
        }
    }
    free(w.shares);
}

void ls_repair_apply(struct ls_repair *r, struct ls_repair_progress *progress)
{
    struct ls_verify *v = &r->v;
    bool accounts = false;

    v->session = "SET SESSION wsrep_on = OFF, sql_log_bin = 0, innodb_lock_wait_timeout = 0";
    ls_verify_recover(v);
    for (size_t i = 0; i < r->count && ls_verify_goes_on(v); i++) {
        const struct ls_repair_table *t = &r->tables[i];

        if (t->family == i && t->choice.verdict == LS_REPAIR_GOES_AHEAD) {
            accounts = accounts || ls_verify_has_accounts(t->db, t->name);
            repair_family(r, i, progress);
        }
    }
    /* The server has its accounts in memory too. */
    if (accounts && !ls_verify_each(v, ls_verify_exec, "FLUSH LOCAL PRIVILEGES")) {
        ls_ctl_warn("Run FLUSH LOCAL PRIVILEGES on the repaired nodes: %s", v->error);
        r->stale_accounts = true;
    }
    v->session = NULL;
    for (size_t i = 0; i < v->count; i++) {
        ls_ctl_disconnect(v->peers[i].reader);
    }
    ls_verify_recover(v);
}
