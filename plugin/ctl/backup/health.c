/* See health.h. An archiver knows only its own node's log, so its report is compared with the
 * cluster's seqno. */
#include "plugin/ctl/backup/health.h"

#include "gcomm/log/names.h"
#include "gcomm/log/reader.h"
#include "plugin/ctl/backup/store.h"
#include "plugin/ctl/backup/timelines.h"
#include "plugin/ctl/bucket/bucket.h"
#include "plugin/ctl/frame/interrupt.h"
#include "plugin/ctl/history/moment.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdlib.h>

#define LATE_S 30
#define POLL_US 250000
#define POLLS 16

static LS_CTL_PRINTF(3, 4) void add(json_t *findings, bool warning, const char *fmt, ...)
{
    struct ls_ctl_buf text = {0};
    va_list args;

    va_start(args, fmt);
    ls_ctl_buf_vadd(&text, fmt, args);
    va_end(args);
    json_array_append_new(
        findings, json_pack("{s:b, s:o}", "warning", warning, "text", ls_ctl_json_text(text.text)));
    ls_ctl_buf_free(&text);
}

static int64_t age_s(const json_t *state, const char *name)
{
    int64_t age = ls_moment_now() - ls_ctl_json_number(state, name, 0);

    return age > 0 ? age : 0;
}

static bool is_stalled(const json_t *state, int64_t seqno)
{
    return ls_ctl_json_number(state, "seqno", 0) < seqno && age_s(state, "grew") > LATE_S;
}

/* The first commit after a quiet time looks like a stall until the archiver's next round. */
static json_t *read_state(const char *store, int64_t seqno, struct ls_error *err)
{
    json_t *state = ls_store_read_json(store, "log/state.json", err);

    for (int polls = 0; polls < POLLS && is_stalled(state, seqno) &&
                        age_s(state, "updated") <= LATE_S && ls_ctl_sleep(POLL_US);
         polls++) {
        json_decref(state);
        state = ls_store_read_json(store, "log/state.json", err);
    }
    return state;
}

/* By the names of the files, which is quick for any size and needs no key. */
static void check_segments(json_t *findings, const char *store, int timeline)
{
    char *dir = ls_timeline_dir(store, timeline);
    uint64_t lowest = UINT64_MAX, highest = 0, count = 0, number;
    struct ls_file_list list = {0};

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
    ls_file_list_free(&list);
    free(dir);
}

static void check_state(json_t *findings, const char *store, const json_t *state, int64_t seqno)
{
    int64_t archived = ls_ctl_json_number(state, "seqno", 0);
    int64_t behind = seqno > archived ? seqno - archived : 0;
    const char *plural = behind == 1 ? "" : "s";
    int64_t lag_s = age_s(state, is_stalled(state, seqno) ? "grew" : "caught_up");
    int timeline = (int)ls_ctl_json_number(state, "timeline", 1);
    char *previous = ls_timeline_dir(store, timeline - 1);

    if (ls_ctl_json_get(state, "problem")[0] != '\0') {
        add(findings, true, "The archiver on %s has stopped at seqno %" PRId64 ": %s",
            ls_ctl_json_get(state, "host"), archived, ls_ctl_json_get(state, "problem"));
    } else if (age_s(state, "updated") > LATE_S) {
        add(findings, true,
            "No archiver has run for %s, and the archive is %" PRId64
            " seqno%s behind. Start lockstep-archive.service",
            ls_ctl_duration(age_s(state, "updated") * 1000000).text, behind, plural);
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
    free(previous);
}

json_t *ls_archive_findings(const struct ls_ctl_node *n)
{
    int64_t seqno = ls_ctl_status_number(n, "wsrep_last_committed", 0);
    char *store = ls_store_configured();

    if (store != NULL && ls_bucket_is_url(store)) { /* see posts.h */
        free(store);
        store = NULL;
    }
    json_t *findings = json_array();
    struct ls_error err = {0};
    json_t *state = store != NULL ? read_state(store, seqno, &err) : NULL;

    if (state != NULL) {
        check_state(findings, store, state, seqno);
    } else if (store != NULL) {
        add(findings, true, "The state of the archive is unknown: %s", err.text);
    }
    json_decref(state);
    free(store);
    return findings;
}
