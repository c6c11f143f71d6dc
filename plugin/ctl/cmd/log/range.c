/* See range.h. */
#include "plugin/ctl/cmd/log/range.h"

#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdio.h>

constexpr int64_t POLL_US = 100'000;
#define POLLS_PER_CHECK 100

struct ls_range_choice ls_range_choice;

static enum ls_rc check_timelines(const struct ls_source *s, struct ls_error *err)
{
    LS_AUTO char *earlier = ls_timeline_dir(ls_source_choice.from, s->timeline - 1);

    if (ls_file_exists(earlier)) {
        ls_ctl_warn("This is timeline %d. For the log before its gap or fork, use --from %s",
                    s->timeline, earlier);
    }
    return ls_timeline_check_newest(ls_source_choice.from, err);
}

/* A time of day that is still to come means yesterday's, unless that is before earliest_s. */
static bool move_to_yesterday(const char *text, int64_t now_s, int64_t earliest_s, int64_t *time_s)
{
    LS_AUTO char *yesterday = ls_ctl_format("yesterday %s", text);
    int64_t then_s;
    bool moves = *time_s > now_s && ls_moment_parse(yesterday, now_s, &then_s, NULL) == LS_OK &&
                 then_s >= earliest_s;

    if (moves) {
        *time_s = then_s;
        ls_ctl_warn("%s is taken as yesterday, %s", text, ls_moment_text(then_s).text);
    }
    return moves;
}

static void settle_future(struct ls_range *r, int64_t now_s)
{
    const struct ls_range_choice *c = &ls_range_choice;

    if (c->since == NULL || r->since_s <= now_s) {
        return;
    }
    if (r->follow || !move_to_yesterday(c->since, now_s, INT64_MIN, &r->since_s)) {
        ls_ctl_warn("--since is in the future: it is %s now", ls_moment_text(now_s).text);
    } else if (c->until != NULL) {
        move_to_yesterday(c->until, now_s, r->since_s, &r->until_s);
    }
}

/* A piece can be written long after its transactions, so --until does not bound the fetch. */
static enum ls_ctl_exit find_source(struct ls_range *r, const struct ls_ctl_node *n, int64_t first,
                                    int64_t last)
{
    if (!ls_source_is_bucket()) {
        r->source = ls_source_find(n);
        return LS_CTL_OK;
    }
    if (r->follow) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "--follow reads a node's log or a directory, not a bucket");
    }
    return ls_source_fetch(
        &(struct ls_mirror_wish){
            .first_seqno = first, .since_s = r->since_s, .last_seqno = last, .until_s = INT64_MAX},
        &r->source);
}

enum ls_ctl_exit ls_range_open(struct ls_range *r, const struct ls_ctl_node *n, bool follow)
{
    const struct ls_range_choice *c = &ls_range_choice;
    struct ls_history *h = &r->history;
    int64_t first = 0, last = INT64_MAX, now_s = ls_moment_now();
    struct ls_error err = {};

    *r = (struct ls_range){.since_s = INT64_MIN, .until_s = INT64_MAX, .follow = follow};
    if ((c->since != NULL && ls_moment_parse(c->since, now_s, &r->since_s, &err) != LS_OK) ||
        (c->until != NULL && ls_moment_parse(c->until, now_s, &r->until_s, &err) != LS_OK)) {
        return ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
    }
    settle_future(r, now_s);
    if (r->since_s > r->until_s) {
        return ls_ctl_fail(LS_CTL_USAGE, "--since is later than --until");
    }
    if (c->seqnos != NULL && !ls_seqnos_parse(c->seqnos, &first, &last)) {
        return ls_ctl_fail(
            LS_CTL_USAGE, "'%s' is not a seqno or a range of seqnos. Write N, FIRST-LAST or FIRST-",
            c->seqnos);
    }

    LS_TRY(find_source(r, n, first, last));
    enum ls_rc rc = r->source.timeline > 0 && r->source.mirror == NULL
                        ? check_timelines(&r->source, &err)
                        : LS_OK;
    rc = rc != LS_OK ? rc : ls_history_open(h, r->source.dir, r->source.key_file, &err);
    if (rc == LS_OK && first > 0) {
        rc = ls_history_seek(h, first - 1, &err);
    } else if (rc == LS_OK && c->since != NULL) {
        rc = ls_history_seek_time(h, r->since_s, &err);
        if (h->files.parts[0].index > 0 && h->files.parts[0].begun_s > r->since_s) {
            ls_ctl_warn("The log begins only at %s, with seqno %" PRId64,
                        ls_moment_text(h->files.parts[0].begun_s).text,
                        h->files.parts[0].seqno + 1);
        }
    }
    h->upto = last;
    h->waits = follow;
    h->only_discarded = c->discarded;
    r->begun = c->since == NULL;
    return rc == LS_OK ? LS_CTL_OK : ls_source_fail(&err);
}

void ls_range_close(struct ls_range *r)
{
    ls_history_close(&r->history);
    ls_source_free(&r->source);
}

static enum ls_rc follow(struct ls_history *h, struct ls_error *err)
{
    enum ls_rc rc = ls_history_next(h, err);

    for (int polls = 1; (rc == LS_E_NOTFOUND || rc == LS_E_BUSY) && h->seqno < h->upto; polls++) {
        if (fflush(stdout) != 0) {
            return LS_E_NOTFOUND;
        }
        ls_ctl_sleep(POLL_US);
        rc = polls % POLLS_PER_CHECK == 0 ? ls_history_next_patiently(h, err)
                                          : ls_history_next(h, err);
        if (rc == LS_E_BUSY && polls % POLLS_PER_CHECK == 0) {
            break;
        }
    }
    return rc;
}

static enum ls_ctl_exit report_end(const struct ls_history *h)
{
    if (h->open != 0) {
        return ls_ctl_fail(LS_CTL_PROBLEM,
                           "Stopped before seqno %" PRId64
                           ": it still runs, or the log ends before its outcome",
                           h->open);
    }
    if (h->upto != INT64_MAX && h->seqno < h->upto) {
        return ls_ctl_fail(LS_CTL_PROBLEM, "The log in %s ends at seqno %" PRId64, h->files.dir,
                           ls_log_reader_pos(h->reader).seqno);
    }
    return LS_CTL_OK;
}

bool ls_range_next(struct ls_range *r, enum ls_ctl_exit *code)
{
    struct ls_history *h = &r->history;
    const struct ls_transaction *t = &h->transaction;
    struct ls_error err = {};
    enum ls_rc rc;

    *code = LS_CTL_OK;
    while ((rc = r->follow ? follow(h, &err) : ls_history_next_patiently(h, &err)) == LS_OK &&
           t->time_s <= r->until_s && !ls_ctl_output_failed()) {
        if (t->incomplete && ls_range_choice.seqnos == NULL) {
            ls_ctl_warn("Seqno %" PRId64 " is left out: it commits a streaming transaction that "
                        "began before this log does",
                        t->seqno);
        } else if ((r->begun |= t->time_s >= r->since_s)) {
            return true;
        }
    }
    if (rc == LS_E_NOTFOUND && h->seqno < h->upto && r->source.mirror != NULL &&
        r->source.mirror->shortfall.code != LS_OK) {
        err = r->source.mirror->shortfall;
        rc = err.code;
    }
    if (rc == LS_E_NOTFOUND && h->seqno < h->upto &&
        ls_timeline_check_end(h, r->source.reported, &err) != LS_OK) {
        rc = err.code;
    }
    if (rc != LS_OK && !ls_ctl_output_failed()) {
        *code = rc == LS_E_NOTFOUND ? report_end(h) : ls_source_fail(&err);
    }
    return false;
}
