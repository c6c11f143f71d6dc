/* Sends this node's report to the other members once a second, and publishes theirs for the status
 * variables. Nothing here is ordered. */
#include "gcomm/engine/reports.h"

#include "gcomm/core/expected.h"
#include "gcomm/engine/internal.h"

#include <string.h>

constexpr int64_t CHECK_US = 200'000;
constexpr int64_t SEND_US = 1'000'000;

void engine_reports_changed(struct ls_engine *e)
{
    e->reports.check_us = 0;
}

void engine_reports_send_soon(struct ls_engine *e)
{
    e->reports.check_us = e->reports.send_us = 0;
}

void engine_reports_received(struct ls_engine *e, struct engine_peer *p, const struct ls_report *r)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    if (r->drained != p->known.report.drained) {
        engine_reports_changed(e);
    }
    if (r->job_size > 0 && e->opt.job_received != NULL) {
        e->opt.job_received(e->opt.chore_ctx, r->job, r->job_size);
    }
    if (e->opt.excerpt_received != NULL) {
        e->opt.excerpt_received(e->opt.chore_ctx, &p->id, r->excerpt, r->excerpt_size);
    }
    p->restart = r->restart;
    p->known.report = *r;
    p->known.report.job = p->known.report.excerpt = NULL;
    p->known.report.job_size = p->known.report.excerpt_size = 0;
    p->known.reported_us = ls_clock_us();
    /* Compared now: later, everything ordered since would count as lag. */
    p->known.lag = r->applied < 0 ? -1 : 0;
    if (r->applied >= 0 && st.last.seqno > r->applied) {
        p->known.lag = st.last.seqno - r->applied;
    }
}

static struct ls_report own_report(struct ls_engine *e)
{
    struct ls_report r = {.applied = LS_SEQNO_UNDEFINED,
                          .sync_us = e->sync_on ? atomic_load(&e->sync.mean_us) : 0,
                          .format = LS_RECORD_FORMAT,
                          .version = LS_VERSION,
                          .disks = e->disk.measured};

    if (!ls_uuid_is_zero(&e->joining.declined)) {
        r.applied = e->joining.declined_seqno;
    }
    if (e->lag.marks.current_us != 0) {
        r.has_lag = true;
        r.lag_us = e->now_us - e->lag.marks.current_us;
    }
    if (e->opt.report != NULL) {
        e->opt.report(e->opt.chore_ctx, &r);
    }
    return r;
}

static void check_link(struct ls_engine *e, struct engine_peer *p)
{
    struct ls_net_link link = {.round_trip_us = -1};

    p->known.id = p->id;
    p->known.connected = p->up && ls_net_get_link(e->net, &p->id, &link);
    p->known.proxy_known = ls_core_is_proxy_checked(e->core, &p->id, &p->known.proxy_checked);
    p->known.round_trip_us = link.round_trip_us;
    if (p->known.connected && link.received_bytes != p->received_bytes) {
        p->received_bytes = link.received_bytes;
        p->known.heard_us = e->now_us;
    }
}

/* A member whose removal is not committed yet is still shown. */
static bool is_shown(const struct ls_core_status *st, const struct ls_uuid *id)
{
    return ls_config_find(st->config, id) != NULL || ls_config_find(st->old, id) != NULL;
}

/* A node that has lost its log is no member, and knows none (rule 55). Nor need an arbitrator that
 * stays out know the nodes of the new epoch (rule 35). */
static void send_statement(struct ls_engine *e, struct engine_peer *p, const struct ls_report *own)
{
    struct ls_report sent = *own;
    bool has = !ls_uuid_is_zero(&e->restart.own.id);

    sent.restart = e->restart.own;
    if (p->up && (has || p->has_own_statement || !ls_uuid_is_zero(&e->joining.declined))) {
        ls_net_send_report(e->net, &p->id, &sent);
    }
    p->has_own_statement = has;
}

/* The last report of a missing node may say why it is. */
static void add_missing(const struct ls_engine *e, const struct ls_core_status *st,
                        struct ls_member_reports *out)
{
    for (size_t i = 0; st->config != NULL && i < e->peer_count; i++) {
        const struct engine_peer *p = &e->peers[i];

        if (out->count < LS_MAX_MEMBERS && !is_shown(st, &p->id) &&
            ls_expected_find(st->config, &p->id) != NULL) {
            out->others[out->count++] = (struct ls_member_report){
                .id = p->id,
                .round_trip_us = -1,
                .lag = -1,
                .report = {.applied = p->known.report.applied, .disks = p->known.report.disks}};
        }
    }
}

void engine_reports_tick(struct ls_engine *e)
{
    struct reports *r = &e->reports;
    struct ls_member_reports now;
    struct ls_core_status st;

    if (e->now_us < r->check_us) {
        return;
    }
    r->check_us = e->now_us + CHECK_US;
    now = (struct ls_member_reports){.own = own_report(e)};
    bool due = e->now_us >= r->send_us || now.own.drained != r->published.own.drained;
    if (due) {
        r->send_us = e->now_us + SEND_US;
    }
    char job[LS_REPORT_JOB_SIZE], excerpt[LS_REPORT_EXCERPT_SIZE] = "";
    struct ls_report sent = now.own;
    if (e->opt.next_job != NULL && e->opt.next_job(e->opt.chore_ctx, due, job)) {
        sent.job = job;
        sent.job_size = strlen(job);
        due = true;
    }
    due |= e->opt.own_excerpt != NULL && e->opt.own_excerpt(e->opt.chore_ctx, excerpt);
    sent.excerpt = excerpt;
    sent.excerpt_size = strlen(excerpt);
    sent.restart = e->restart.own;
    now.proxy_known = ls_core_is_proxy_checked(e->core, NULL, &now.proxy_checked);
    ls_core_get_status(e->core, &st);
    for (size_t i = 0; st.config != NULL && i < e->peer_count; i++) {
        struct engine_peer *p = &e->peers[i];

        if (due && !is_shown(&st, &p->id)) {
            send_statement(e, p, &now.own);
        }
        if (!is_shown(&st, &p->id) || now.count == LS_MAX_MEMBERS) {
            continue;
        }
        check_link(e, p);
        if (p->known.connected && (due || p->known.round_trip_us < 0)) {
            ls_net_send_report(e->net, &p->id, &sent);
        }
        now.others[now.count++] = p->known;
    }
    add_missing(e, &st, &now);
    ls_mutex_lock(&e->mutex);
    r->published = now;
    ls_mutex_unlock(&e->mutex);
    engine_outsiders_update(e);
}

void ls_engine_get_reports(struct ls_engine *e, struct ls_member_reports *out)
{
    ls_mutex_lock(&e->mutex);
    *out = e->reports.published;
    ls_mutex_unlock(&e->mutex);
}
