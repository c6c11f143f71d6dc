/* See health.h. An archiver knows only its own node's log, so its report is compared with the
 * cluster's seqno. */
#include "plugin/ctl/archive/health/health.h"

#include "gcomm/log/names.h"
#include "gcomm/log/reader.h"
#include "plugin/ctl/archive/bucket/bucket.h"
#include "plugin/ctl/archive/health/audit.h"
#include "plugin/ctl/archive/health/job_status.h"
#include "plugin/ctl/archive/history/ancestry.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/problems/jobs.h"
#include "plugin/problems/units.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

constexpr int LATE_S = 30;
constexpr int64_t POLL_US = 250'000;
#define POLLS 16
constexpr int64_t AUDIT_POLL_US = 2'000'000;
#define AUDIT_POLLS 4
constexpr int64_t REUSE_US = 30'000'000;

static LS_CTL_PRINTF(3, 4) void add(json_t *findings, bool warning, const char *fmt, ...)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    va_list args;

    va_start(args, fmt);
    ls_ctl_buf_vadd(&text, fmt, args);
    va_end(args);
    json_array_append_new(
        findings, json_pack("{s:b, s:o}", "warning", warning, "text", ls_ctl_json_text(text.text)));
}

static int64_t age_s(const json_t *state, const char *name)
{
    int64_t age = ls_moment_now() - ls_ctl_json_number(state, name, 0);

    return age > 0                   ? age
           : age < -LS_BACKUP_SKEW_S ? -age
                                     : 0; /* a date in the future proves nothing */
}

static bool is_stalled(const json_t *state, int64_t seqno)
{
    return ls_ctl_json_number(state, "seqno", 0) < seqno && age_s(state, "grew") > LATE_S;
}

/* By the names of the files, which is quick for any size and needs no key. */
static void check_segments(json_t *findings, const char *store, int timeline)
{
    LS_AUTO char *dir = ls_timeline_dir(store, timeline);
    uint64_t lowest = UINT64_MAX, highest = 0, count = 0, number;
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};

    (void)ls_file_list_dir(dir, LS_LOG_PREFIX, LS_LOG_COPY_SUFFIX, &list, NULL);
    for (size_t i = 0; i < list.count; i++) {
        if (ls_names_is_segment(list.names[i], LS_LOG_COPY_SUFFIX, &number)) {
            lowest = number < lowest ? number : lowest;
            highest = number > highest ? number : highest;
            count++;
        }
    }
    if (count > 0 && highest - lowest >= count) {
        add(findings, true,
            "The archive has a gap: a segment is missing in %s. Take a new backup. 'lockstepctl "
            "backup list' shows what can be restored",
            dir);
    }
}

static void check_state(json_t *findings, const char *store, const json_t *state, int64_t seqno)
{
    int64_t archived = ls_ctl_json_number(state, "seqno", 0);
    int64_t behind = seqno > archived ? seqno - archived : 0;
    const char *plural = behind == 1 ? "" : "s";
    int64_t lag_s = age_s(state, is_stalled(state, seqno) ? "grew" : "caught_up");
    int timeline = (int)ls_ctl_json_number(state, "timeline", 1);
    LS_AUTO char *previous = ls_timeline_dir(store, timeline - 1);

    if (ls_ctl_json_get(state, "problem")[0] != '\0') {
        add(findings, true, "The archiver on %s has stopped at seqno %" PRId64 ": %s",
            ls_ctl_json_get(state, "host"), archived, ls_ctl_json_get(state, "problem"));
    } else if (age_s(state, "updated") > LATE_S) {
        add(findings, true,
            "No archiver has run for %s, and the archive is %" PRId64 " seqno%s behind. Check %s",
            ls_ctl_duration(age_s(state, "updated") * 1000000).text, behind, plural,
            ls_advice_on_archiver());
    } else {
        add(findings, lag_s > LATE_S,
            "The archive is at seqno %" PRId64 ", %" PRId64 " seqno%s and %s behind", archived,
            behind, plural, behind > 0 ? ls_ctl_duration(lag_s * 1000000).text : "0 s");
    }
    if (ls_file_exists(previous)) {
        add(findings, false,
            "The archive has a gap or fork before timeline %d. 'lockstepctl backup list' shows "
            "what can be restored",
            timeline);
    }
    check_segments(findings, store, timeline);
}

static bool has_warning(const json_t *findings)
{
    bool has = false;

    LS_EACH_JSON (finding, findings) {
        has |= ls_ctl_json_true(finding, "warning");
    }
    return has;
}

static void add_fork(json_t *findings, const struct ls_archive *a, const struct ls_ctl_node *n)
{
    if (ls_ancestry_has_new_base(a, n)) {
        add(findings, false, "After a fork, the archive is about to go on from the newest backup");
        return;
    }
    add(findings, true,
        "The archive has stopped, since there is a fork: it has commits that this cluster lacks, "
        "as after a takeover or a forced bootstrap. To go on archiving this cluster's data, take a "
        "new backup");
}

/* The archiver's job shows its own trouble. posted is the seqno that it has posted, or -1. */
static enum ls_rc check_content(json_t *findings, const struct ls_archive *a,
                                const struct ls_ctl_node *n, int64_t posted, struct ls_error *err)
{
    int64_t seqno = ls_ctl_status_number(n, "wsrep_last_committed", 0);
    json_auto_t *job = ls_ctl_job(n, LS_JOB_BACKUP);
    struct ls_audit audit;
    enum ls_rc rc;
    bool is_short;
    int polls = 0;

    do {
        rc = ls_audit_read(a, &audit, err);
        is_short = a->bucket != NULL && posted >= 0 && audit.reached >= 0 &&
                   audit.reached < seqno &&
                   (audit.reached < posted || llabs(ls_moment_now() - audit.reached_s) > LATE_S);
    } while (is_short && polls++ < AUDIT_POLLS && ls_ctl_sleep(AUDIT_POLL_US));
    if (is_short) {
        add(findings, true,
            "A restore would end at seqno %" PRId64 ", but the cluster is at %" PRId64 ". Check %s",
            audit.reached, seqno, ls_advice_on_archiver());
    } else if (posted >= 0 && ls_ctl_is_local(n) && ls_ancestry_has_forked(a, n, NULL)) {
        add_fork(findings, a, n);
    } else if (rc == LS_OK && ls_routine_latest(&a->backups, n) == NULL &&
               ls_ctl_json_number(job, "succeeded", 0) > 0) {
        add(findings, true, "%s has no backup of this cluster up to now. Run 'lockstepctl backup'",
            a->store);
    }
    if (audit.flaw[0] != '\0' && strcmp(audit.flaw, ls_ctl_json_get(job, "flaw")) != 0) {
        add(findings, true, "%s", audit.flaw);
    }
    return rc;
}

/* The first commit after a quiet time looks like a stall until the archiver's next round, and a
 * new backup ends a gap or fork only then. */
static void check_directory(json_t *findings, const char *store, const struct ls_ctl_node *n)
{
    int64_t seqno = ls_ctl_status_number(n, "wsrep_last_committed", 0);
    struct ls_wait wait = ls_wait_begin(POLLS * POLL_US, POLL_US);
    struct ls_error err = {};

    for (;;) {
        json_auto_t *state = NULL;

        if (ls_store_read_json(store, "log/state.json", &state, &err) != LS_OK) {
            add(findings, true, "The state of the archive is unknown: %s", err.text);
            return;
        }
        bool predates_backup = ls_ctl_json_get(state, "problem")[0] != '\0' &&
                               ls_ctl_json_number(state, "updated", 0) <=
                                   ls_ctl_job_number(n, LS_JOB_BACKUP, "succeeded");

        if (!(is_stalled(state, seqno) || predates_backup) || age_s(state, "updated") > LATE_S ||
            !ls_wait_again(&wait)) {
            check_state(findings, store, state, seqno);
            return;
        }
    }
}

/* A user who may not read the archive is left with what the jobs have posted. */
static void check_archive(json_t *findings, const char *store, const struct ls_ctl_node *n)
{
    json_auto_t *job = ls_ctl_job(n, LS_JOB_ARCHIVE);
    bool is_late =
        ls_ctl_json_get(job, "problem")[0] != '\0' || ls_job_age(job, "caught_up") > LATE_S;
    bool is_bucket = ls_bucket_is_url(store);
    struct ls_error err = {};
    LS_AUTO_BY(ls_archive_close) struct ls_archive a = {};
    enum ls_rc rc = ls_archive_open(&a, store, 0, &err);

    if (rc == LS_OK &&
        ls_archive_admit(&a, n, !ls_job_status_expect_archive(n, store), &err) != LS_OK) {
        add(findings, true, "This cluster is not backed up: %s", err.text);
    } else {
        if (!is_bucket) {
            check_directory(findings, store, n);
        }
        if (rc == LS_OK && a.blank && is_bucket) {
            add(findings, true, "%s has no backups. Mount its disk, or run 'lockstepctl backup'",
                store);
        } else if (rc == LS_OK && !has_warning(findings)) {
            rc = check_content(findings, &a, n, is_late ? -1 : ls_ctl_json_number(job, "seqno", 0),
                               &err);
        }
    }
    if (rc != LS_OK && !has_warning(findings)) {
        add(findings,
            (a.bucket != NULL || !is_bucket) && strstr(err.text, "Permission denied") == NULL,
            "The archive cannot be read back from here: %s", err.text);
    }
}

static json_t *find_or_reuse(const struct ls_ctl_node *n, int64_t reuse_us)
{
    static json_t *known;
    static int64_t known_us;
    LS_AUTO char *store = ls_store_configured();

    if (known == NULL || ls_clock_us() - known_us > (has_warning(known) ? REUSE_US : reuse_us)) {
        json_decref(known);
        known = json_array();
        if (store != NULL) {
            check_archive(known, store, n);
        }
        known_us = ls_clock_us();
    }
    return json_incref(known);
}

json_t *ls_archive_findings(const struct ls_ctl_node *n)
{
    return find_or_reuse(n, REUSE_US);
}

void ls_archive_add_problems(struct ls_problems *p, const struct ls_ctl_node *n, int64_t reuse_us)
{
    json_auto_t *findings = find_or_reuse(n, reuse_us);

    LS_EACH_JSON (finding, findings) {
        ls_problems_add(p, ls_ctl_json_true(finding, "warning") ? LS_LEVEL_WARNING : LS_LEVEL_NOTE,
                        LS_PROBLEM_ARCHIVE, NULL, "%s", ls_ctl_json_get(finding, "text"));
    }
}
