/* Shows what a switchover changes, waits until the site can take the votes, asks the cluster for
 * it, and waits for the new writer (rule 49). The command keeps no state: the switchover is one
 * log entry, so a repetition finds it either made or not. */
#include "plugin/ctl/cmd/switchover/site.h"

#include "gcomm/core/votes.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/scheduled_events.h"
#include "plugin/ctl/cluster/wait.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <string.h>

constexpr int64_t POLL_US = 100'000;
constexpr int64_t REQUEST_US = 10'000'000; /* the provider itself waits up to 5 s for the cluster */
/* After so many votes have moved, a new writer answers sooner. */
constexpr int64_t NEW_WRITER_US = 1'000'000;
constexpr double MAX_LAG_S = 1.0; /* writes would wait for that long on the new site */

struct switchover {
    struct ls_ctl_node *node;
    char site[LS_SITE_SIZE];
    const char *name; /* of that site */
    int64_t timeout_us;
    /* As of the last survey: */
    struct ls_ctl_members members;
    struct ls_config now, then;
    bool ready[LS_MAX_MEMBERS];
};

/* NULL if commits may depend on the member. The leader decides by its own evidence. */
static const char *why_unready(const struct ls_ctl_member *m)
{
    const json_t *lag = json_object_get(m->row, "lag_seconds");

    if (m->stale) {
        return "does not answer";
    }
    if (m->state != LS_CTL_SYNCED && !m->arbitrator) {
        return "is not Synced";
    }
    if (m->role == LS_CTL_REPLICA && json_number_value(lag) > MAX_LAG_S) {
        return "lags behind";
    }
    return NULL;
}

static void survey(struct switchover *s)
{
    struct ls_config *c = &s->now;

    ls_ctl_members_free(&s->members);
    s->members = ls_ctl_expected(s->node);
    memset(c, 0, sizeof(*c));
    LS_EACH_MEMBER (m, &s->members) {
        if (!m->missing && c->count < LS_MAX_MEMBERS) {
            struct ls_member *to = &c->members[c->count];

            *to = (struct ls_member){.weight = (uint8_t)m->weight,
                                     .no_data = m->arbitrator,
                                     .replica = m->replica,
                                     .stays_replica = m->stays_replica};
            ls_text_copy(to->name, sizeof(to->name), m->name);
            ls_text_copy(to->site, sizeof(to->site), m->site);
            s->ready[c->count++] = why_unready(m) == NULL;
        } else if (m->missing && c->missing_count < LS_MAX_MEMBERS) {
            struct ls_missing *to = &c->missing[c->missing_count++];

            *to = (struct ls_missing){.weight = (uint8_t)m->weight,
                                      .no_data = m->arbitrator,
                                      .replica = m->replica,
                                      .stays_replica = m->stays_replica};
            ls_text_copy(to->name, sizeof(to->name), m->name);
            ls_text_copy(to->site, sizeof(to->site), m->site);
        }
    }
    s->then = s->now;
    ls_votes_move(&s->now, &s->then, s->site);
}

static bool is_settled(struct switchover *s)
{
    return ls_ctl_has_quorum(s->node) && ls_ctl_status(s->node, "lockstep_switching_to")[0] == '\0';
}

static bool is_ready(struct switchover *s)
{
    return ls_votes_suffice(&s->then, s->ready);
}

/* The writer's name, if it is in the site. */
static const char *writer_of(const struct switchover *s)
{
    for (uint32_t i = 0; i < s->now.count; i++) {
        if (strcmp(s->now.members[i].name, ls_ctl_writer_name(s->node)) == 0 &&
            strcmp(s->now.members[i].site, s->site) == 0) {
            return s->now.members[i].name;
        }
    }
    return NULL;
}

static bool is_done(struct switchover *s)
{
    return is_settled(s) && ls_votes_are_at(&s->now, s->site) && writer_of(s) != NULL;
}

/* LS_CTL_PROBLEM, and nothing is printed, if the time is up. */
static enum ls_ctl_exit await(struct switchover *s, bool (*holds)(struct switchover *))
{
    struct ls_wait wait = ls_wait_begin(s->timeout_us, POLL_US);

    while (!holds(s) && ls_wait_for_node(&wait, s->node)) {
        survey(s);
    }
    if (wait.end == LS_E_INTERRUPTED) {
        return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. Repeat the command to go on");
    }
    if (wait.end == LS_E_CLOSED) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s. Repeat the command on another node",
                           s->node->name, s->node->error);
    }
    return wait.end == LS_OK ? LS_CTL_OK : LS_CTL_PROBLEM;
}

static enum ls_ctl_exit report_unsettled(const struct switchover *s, enum ls_ctl_exit code)
{
    const char *pending = ls_ctl_status(s->node, "lockstep_switching_to");

    if (pending[0] == '\0') {
        return ls_ctl_fail(code,
                           "%s has no quorum. A switchover needs both sites: see 'lockstepctl "
                           "status'. If one is lost, run 'lockstepctl recover' in the other",
                           s->node->name);
    }
    return ls_ctl_fail(code,
                       "A switchover to site %s is incomplete, and commits wait for a quorum of "
                       "both sites. Start their nodes, restore the link, and repeat the command. "
                       "If one site is lost, run 'lockstepctl recover' in the other",
                       pending);
}

static const char *role_text(uint8_t no_data, uint8_t replica)
{
    return no_data   ? (replica ? "standby arbitrator" : "arbitrator")
           : replica ? "replica"
                     : "voter";
}

static void print_plan(const struct switchover *s)
{
    struct ls_ctl_table *t = ls_ctl_table_new("NODE|SITE|NOW|THEN|REMARK");

    for (uint32_t i = 0; i < s->now.count; i++) {
        const struct ls_member *m = &s->now.members[i];
        const char *why = why_unready(&s->members.at[i]);

        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", m->name);
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", ls_site_name(m->site));
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", role_text(m->no_data, m->replica));
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", role_text(m->no_data, s->then.members[i].replica));
        ls_ctl_cell(t, LS_CTL_WARN, "%s", why != NULL ? why : "");
    }
    for (uint32_t i = 0; i < s->now.missing_count; i++) {
        const struct ls_missing *m = &s->now.missing[i];

        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", m->name);
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", ls_site_name(m->site));
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", role_text(m->no_data, m->replica));
        ls_ctl_cell(t, LS_CTL_PLAIN, "%s", role_text(m->no_data, s->then.missing[i].replica));
        ls_ctl_cell(t, LS_CTL_WARN, "is missing");
    }
    ls_ctl_table_print(t);
    ls_ctl_blank_line();
}

/* A repair takes the voters' rows for the right ones, so a switchover would turn it around. */
static bool nodes_differ(const struct switchover *s)
{
    json_auto_t *known = ls_ctl_job(s->node, "differences");

    return json_array_size(json_object_get(known, "objects")) > 0 ||
           json_object_get(known, "more") != NULL;
}

static bool would_vote(const struct switchover *s, const char *name)
{
    for (uint32_t i = 0; i < s->then.count; i++) {
        if (!s->then.members[i].replica && strcmp(s->then.members[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* Of the site's nodes that we can log in to, none would take an application's writes. */
static bool is_read_only(const struct switchover *s)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};
    size_t seen = 0, read_only = 0;

    (void)ls_ctl_cluster_open(&c);
    LS_EACH_NODE (n, &c) {
        if (n->mysql != NULL && would_vote(s, n->name)) {
            struct ls_facts f = ls_ctl_facts(n);

            seen++;
            read_only += ls_facts_is_on(&f, "read_only");
        }
    }
    return seen > 0 && read_only == seen;
}

static enum ls_ctl_exit check_site(const struct switchover *s)
{
    bool known = false;

    for (uint32_t i = 0; i < s->now.count; i++) {
        known = known || strcmp(s->now.members[i].site, s->site) == 0;
    }
    if (!known) {
        return ls_ctl_fail(LS_CTL_REFUSED, "No member is in site %s. See 'lockstepctl status'",
                           s->name);
    }
    if (!ls_votes_are_at(&s->then, s->site)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Site %s has only arbitrators, and replicas that were set up beside "
                           "voters. 'lockstepctl role' gives such a replica a vote",
                           s->name);
    }
    if (ls_ctl_status(s->node, "wsrep_schema_change")[0] == '{') {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "'lockstepctl alter' is changing a table. Let it end first");
    }
    if (nodes_differ(s)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "The nodes are known to differ, as 'lockstepctl status' shows. Run "
                           "'lockstepctl repair' first");
    }
    if (is_read_only(s)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Site %s has read_only set, so applications could not write there. Run "
                           "SET GLOBAL read_only=OFF on its nodes, and take it out of their option "
                           "files. As replicas they refuse writes all the same",
                           s->name);
    }
    return LS_CTL_OK;
}

/* The statement may fail although the entry is in the log, so the outcome decides. */
static enum ls_ctl_exit request(struct switchover *s)
{
    struct ls_ctl_node *n = s->node;

    bool confirmed = ls_ctl_request(n, "cluster.site", s->name, REQUEST_US);
    if (ls_ctl_interrupted()) {
        return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. Repeat the command to go on");
    }
    if ((!confirmed && !ls_ctl_provider_refused(n)) || !ls_ctl_refresh(n)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s. The votes may have moved: repeat the command",
                           n->name, n->error);
    }
    survey(s);
    if (!confirmed && is_settled(s) && !ls_votes_are_at(&s->now, s->site)) {
        return ls_ctl_fail(LS_CTL_PROBLEM,
                           "The votes have not moved: site %s did not keep up, or the leader "
                           "changed. Repeat the command",
                           s->name);
    }
    return LS_CTL_OK;
}

static enum ls_ctl_exit move_votes(struct switchover *s, bool *moved)
{
    enum ls_ctl_exit code = check_site(s);

    if (code != LS_CTL_OK) {
        return code;
    }
    code = await(s, is_ready);
    print_plan(s);
    if (code != LS_CTL_OK) {
        return code != LS_CTL_PROBLEM
                   ? code
                   : ls_ctl_fail(LS_CTL_REFUSED,
                                 "Site %s would have no quorum. More than half of its nodes must "
                                 "be Synced, and less than %.0f s behind",
                                 s->name, MAX_LAG_S);
    }
    ls_warn_of_scheduled_events(s->node);
    if (!ls_ctl_confirm(&code, "Make %s the primary site?", s->name)) {
        return code;
    }
    /* The question may have stood for long. */
    if (ls_ctl_refresh(s->node)) {
        survey(s);
    }
    if (!is_ready(s)) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Site %s is no longer ready. Repeat the command",
                           s->name);
    }
    *moved = true;
    return request(s);
}

static enum ls_ctl_exit await_writer(struct switchover *s, bool moved)
{
    enum ls_ctl_exit code = await(s, is_done);

    if (code == LS_CTL_PROBLEM) {
        return !is_settled(s)
                   ? report_unsettled(s, code)
                   : ls_ctl_fail(code, "Site %s has no writer. Repeat the command", s->name);
    }
    if (code == LS_CTL_OK) {
        (void)ls_ctl_sleep(moved ? NEW_WRITER_US : 0);
        ls_ctl_say(LS_CTL_GOOD, "Site %s is %sthe primary site, and %s is the writer.", s->name,
                   moved ? "" : "already ", writer_of(s));
    }
    return code;
}

static enum ls_ctl_exit switch_site(struct switchover *s)
{
    bool moved = false;

    if (ls_ctl_status_number(s->node, "lockstep_format", 0) == 0) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Sites need Lockstep with its status plugin");
    }
    survey(s);
    enum ls_ctl_exit code = await(s, is_settled);
    if (code != LS_CTL_OK) {
        return code == LS_CTL_PROBLEM ? report_unsettled(s, LS_CTL_REFUSED) : code;
    }
    bool was_there = ls_votes_are_at(&s->now, s->site);
    code = was_there ? LS_CTL_OK : move_votes(s, &moved);
    if (code == LS_CTL_OK && (was_there || moved)) {
        code = await_writer(s, moved);
    }
    if (code == LS_CTL_OK) {
        ls_ctl_print_json(json_pack("{s:s, s:o, s:b, s:b}", "site", s->name, "writer",
                                    ls_ctl_json_text(writer_of(s)), "moved", moved, "dry_run",
                                    ls_ctl_common.dry_run));
    }
    return code;
}

enum ls_ctl_exit ls_ctl_switch_site(const char *name, int64_t timeout_us)
{
    LS_AUTO struct switchover *s = ls_alloc(sizeof(*s));
    enum ls_ctl_exit code;

    if (name[0] == '\0' || !ls_site_parse(name, s->site)) {
        code = ls_ctl_fail(LS_CTL_USAGE, "'%s' is not a valid site name", name);
    } else {
        s->name = ls_site_name(s->site);
        s->timeout_us = timeout_us;
        s->node = ls_ctl_open_first();
        code = s->node != NULL ? switch_site(s) : LS_CTL_FAILED;
    }
    ls_ctl_node_free(s->node);
    ls_ctl_members_free(&s->members);
    return code;
}
