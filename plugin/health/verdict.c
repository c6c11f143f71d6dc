/* Decides from a sample whether a node is up, the writer or a replica, and gives the reasons. */
#include "plugin/health/verdict.h"

#include "plugin/health/sampler.h"
#include "plugin/health/text.h"
#include "wsrep/base/status_socket.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define STATE_DONOR 2
#define STATE_SYNCED 4
#define BEHIND_S 5 /* what it reads is as old */

static void reason(struct ls_health_verdict *v, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

static void reason(struct ls_health_verdict *v, const char *fmt, ...)
{
    va_list args;

    if (v->count < LS_HEALTH_REASONS) {
        va_start(args, fmt);
        vsnprintf(v->reasons[v->count], LS_HEALTH_REASON_SIZE, fmt, args);
        va_end(args);
        ls_health_text_tidy(v->reasons[v->count++]); /* the end may be cut */
    }
}

static const char *text(const struct ls_health_sample *s, const char *name)
{
    const char *value = ls_health_sample_find(s, name);

    return value != NULL ? value : "";
}

/* Why the node itself has not moved, when it has not. */
static const char *stuck_or(const struct ls_health_sample *s, const char *otherwise)
{
    const char *why = text(s, "lockstep_stuck");

    return why[0] != '\0' ? why : otherwise;
}

struct able {
    size_t servers;
    bool donors; /* among them */
};

/* Who could take traffic, by the states that the group knows; an arbitrator has none to take. When
 * no other server is synced, a donor is better than none: the second server of a new cluster copies
 * the first one. */
static struct able find_able(const struct ls_health_sample *s,
                             const struct ls_health_policy *policy)
{
    json_t *members = json_loads(text(s, "lockstep_member_table"), 0, NULL);
    size_t synced = 0, donors = 0;

    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *m = json_array_get(members, i);
        json_int_t state = json_integer_value(json_object_get(m, "state"));
        if (json_integer_value(json_object_get(m, "no_data")) == 0) {
            synced += state == STATE_SYNCED;
            donors += state == STATE_DONOR;
        }
    }
    json_decref(members);
    bool serve = policy->available_when_donor || (donors > 0 && synced == 0);
    return (struct able){.servers = synced + (serve ? donors : 0), .donors = serve};
}

/* Part of a primary component, synced or giving, and ready for statements. */
static bool takes_part(const struct ls_health_sample *s, const struct ls_health_policy *policy,
                       struct ls_health_verdict *v)
{
    const char *status = text(s, "wsrep_cluster_status");
    int64_t state = ls_health_sample_number(s, "wsrep_local_state", -1);
    bool ok = true;

    if (state < 0) {
        reason(v, "the server has no wsrep provider: check wsrep_provider and wsrep_on");
        return false;
    }
    if (strcmp(status, "Primary") != 0) {
        const char *waiting = stuck_or(s, text(s, "lockstep_waiting_for"));
        reason(v, "the node has no quorum (wsrep_cluster_status is %s)%s%s", status,
               waiting[0] != '\0' ? "; " : "", waiting);
        ok = false;
    } else if (text(s, "lockstep_majority_heard")[0] != '\0' &&
               !ls_health_sample_is_on(s, "lockstep_majority_heard")) {
        reason(v, "the node gets no answer from a quorum of the cluster: %s",
               stuck_or(s, "writes are blocked"));
        ok = false;
    }
    v->donor = state == STATE_DONOR;
    if (v->donor) {
        reason(v, "the node is a donor, or is desynced (wsrep_desync)");
        ok = ok && find_able(s, policy).donors;
    } else if (ls_health_sample_is_on(s, "lockstep_flow_control_left")) {
        struct ls_health_policy strict = {0};
        reason(v, "the node applies too slowly: it no longer triggers flow control (fc.time_limit) "
                  "and is catching up");
        ok = ok &&
             find_able(s, &strict).donors; /* nobody is synced, and the group shows it as one */
    } else if (state != STATE_SYNCED) {
        reason(v, "the node is %s, not Synced", text(s, "wsrep_local_state_comment"));
        ok = false;
    }
    int64_t behind_s = ls_health_sample_number(s, "lockstep_behind_seconds", 0);
    if (behind_s >= BEHIND_S) {
        reason(v,
               "the node has not yet received write-sets that the cluster committed %" PRId64
               " s ago: check its network link and the disk of its write-set log",
               behind_s);
        ok = false;
    }
    if (ls_health_sample_is_on(s, LS_STATUS_STARTING)) {
        reason(v, "the server is starting and takes no SQL yet");
        ok = false;
    } else if (!ls_health_sample_is_on(s, "wsrep_ready")) {
        reason(v, "wsrep_ready is not ON: statements get error 1047");
        ok = false;
    }
    return ok;
}

static bool serves(const struct ls_health_sample *s, const struct ls_health_policy *policy,
                   struct ls_health_verdict *v)
{
    const char *reject = text(s, "wsrep_reject_queries");
    int64_t queue = ls_health_sample_number(s, "wsrep_local_recv_queue", 0);
    bool ok = true;

    if (reject[0] != '\0' && strcmp(reject, "NONE") != 0) {
        reason(v, "the node rejects queries (wsrep_reject_queries is %s)", reject);
        ok = false;
    }
    if (v->donor && ls_health_sample_is_on(s, "wsrep_sst_donor_rejects_queries")) {
        reason(v, "the node rejects queries while it is a donor (wsrep_sst_donor_rejects_queries)");
        ok = false;
    }
    if (ls_health_sample_is_on(s, "lockstep_apply_stalled")) {
        reason(v, "the node is stalled: %s", text(s, "lockstep_apply_wait"));
        ok = false;
    } else if (text(s, "lockstep_apply_wait")[0] != '\0') {
        reason(v, "commits wait: %s", text(s, "lockstep_apply_wait"));
    }
    if (policy->max_lag > 0 && queue > policy->max_lag) {
        reason(v,
               "%" PRId64 " write-sets wait in the receive queue, more than the limit of %" PRId64
               " (max-lag)",
               queue, policy->max_lag);
        ok = false;
    }
    return ok;
}

/* Nothing is wrong by these, but somebody who looks wants to know. */
static void note_more(const struct ls_health_sample *s, struct ls_health_verdict *v)
{
    const char *by = text(s, "lockstep_flow_control_by");

    if (text(s, "lockstep_transfer")[0] != '\0') {
        reason(v, "%s", text(s, "lockstep_transfer"));
    }
    if (by[0] != '\0') {
        reason(v, "flow control pauses writes: %s", by);
    }
    if (ls_health_sample_is_on(s, "lockstep_other_component")) {
        reason(v, "split brain: another primary component has the same cluster name. The writes of "
                  "one of the two will be lost; see the error log");
    }
    if (ls_health_sample_is_on(s, "lockstep_log_disk_full")) {
        reason(v, "the disk of the write-set log is nearly full: free some space");
    }
}

void ls_health_judge(const struct ls_health_sample *s, const struct ls_health_policy *policy,
                     bool disabled, struct ls_health_verdict *out)
{
    const char *failure = ls_health_sample_failure(s);
    bool well, read_only;

    memset(out, 0, offsetof(struct ls_health_verdict, reasons));
    if (disabled) {
        reason(out, "the node is disabled by the operator: remove the disabled-file to put it back "
                    "into rotation");
    }
    if (failure != NULL) {
        reason(out, "%s", failure);
        return;
    }
    out->answers = true;
    well = takes_part(s, policy, out);
    well = serves(s, policy, out) && well && !disabled;
    read_only = ls_health_sample_is_on(s, "read_only");
    if (read_only) {
        reason(out, "read_only is set");
    }
    bool leads = ls_health_sample_is_on(s, "lockstep_writer");
    bool late = ls_health_sample_is_on(s, LS_HEALTH_LATE);
    if (leads && late) {
        reason(out,
               "the server took more than %d ms to answer: another node may be the writer by now",
               LS_HEALTH_FRESH_US / 1000);
    }
    note_more(s, out);
    out->up = well && (!read_only || policy->available_when_read_only);
    out->writer = well && !read_only && leads && !late;
    /* The writer takes the reads, too, where no other server could. */
    out->replica = well && (!out->writer || find_able(s, policy).servers == 1);
}
