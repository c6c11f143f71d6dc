/* See takeover.h. Two times tell what is lost: that of the last commit, which only a local log
 * shows, and the one at which a running replica last knew that it had every commit. */
#include "plugin/ctl/cmd/recover/takeover.h"

#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/scheduled_events.h"
#include "plugin/ctl/cluster/survivors.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/node_files.h"

#include <inttypes.h>
#include <string.h>

#define POLL_US 200000
#define VOTERS_US 30000000
#define RECENT_SEQNOS 64

struct last_commit {
    int64_t seqno, time_s; /* seqno 0: none was found */
    int64_t log_end;
};

/* Looks further back each time, because only the last transaction is wanted. */
static enum ls_rc find_last(struct ls_history *h, int64_t end, struct last_commit *last,
                            struct ls_error *err)
{
    int64_t first = h->files.parts[0].seqno, after = INT64_MAX;
    enum ls_rc rc = LS_E_NOTFOUND;

    for (int64_t back = RECENT_SEQNOS; last->seqno == 0 && after > first && rc == LS_E_NOTFOUND;
         back *= RECENT_SEQNOS) {
        after = end - back > first ? end - back : first;
        rc = ls_history_seek(h, after, err);
        while (rc == LS_OK && (rc = ls_history_next(h, err)) == LS_OK) {
            last->seqno = h->transaction.seqno;
            last->time_s = h->transaction.time_s;
        }
    }
    last->log_end = h->seqno;
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

static struct last_commit read_last(const struct ls_ctl_node *local, const char *datadir,
                                    int64_t end)
{
    struct ls_source log = datadir == NULL
                               ? ls_source_find(local)
                               : (struct ls_source){.dir = ls_ctl_log_dir(datadir),
                                                    .key_file = ls_ctl_log_key_file(datadir)};
    struct last_commit last = {};
    struct ls_error err = {};
    struct ls_history h;

    enum ls_rc rc = ls_history_open(&h, log.dir, log.key_file, &err);
    h.files.unconfirmed = true; /* the takeover keeps the whole log */
    if (rc != LS_OK || find_last(&h, end, &last, &err) != LS_OK) {
        ls_ctl_warn("Cannot read the last commit from the write-set log: %s", err.text);
        last.seqno = 0;
    }
    ls_history_close(&h);
    ls_source_free(&log);
    return last;
}

/* The cluster would have all that this survivor has. */
static bool is_kept(const json_t *s, const json_t *source, const json_t *plan)
{
    return ls_ctl_same_cluster(s, source) &&
           json_equal(json_object_get(json_object_get(s, "log"), "epoch"),
                      json_object_get(json_object_get(source, "log"), "epoch")) &&
           ls_ctl_json_number(s, "seqno", INT64_MAX) <= ls_ctl_json_number(plan, "seqno", -1);
}

/* 0: no survivor knows. */
static int64_t complete_until(const json_t *plan, const json_t *source)
{
    int64_t best = 0;

    LS_EACH_JSON (s, json_object_get(plan, "survivors")) {
        int64_t time_s = ls_ctl_json_number(s, "complete_until", 0);

        best = time_s > best && is_kept(s, source, plan) ? time_s : best;
    }
    return best;
}

void ls_ctl_takeover_explain(json_t *plan, const json_t *source, const struct ls_ctl_node *local,
                             const char *datadir)
{
    int64_t seqno = ls_ctl_json_number(plan, "seqno", 0), until_s = complete_until(plan, source);
    struct last_commit last = {};

    if (datadir != NULL || ls_ctl_is_local(local)) {
        last = read_last(local, datadir, seqno);
    }
    json_object_set(plan, "site", json_object_get(source, "site"));
    if (last.seqno > 0 && last.log_end >= seqno) {
        ls_ctl_say(LS_CTL_BOLD, "Its last commit is seqno %" PRId64 ", of %s.", last.seqno,
                   ls_moment_text(last.time_s).text);
        json_object_set_new(plan, "last_commit_time", json_integer(last.time_s));
    } else if (last.seqno > 0 && until_s == 0) {
        ls_ctl_say(LS_CTL_BOLD, "It has the commits up to at least %s.",
                   ls_moment_text(last.time_s).text);
    }
    if (until_s > 0) {
        ls_ctl_say(LS_CTL_BOLD, "It has every commit from before %s.",
                   ls_moment_text(until_s).text);
        json_object_set_new(plan, "complete_until", json_integer(until_s));
    } else if (last.seqno == 0) {
        ls_ctl_say(LS_CTL_WARN, "The time of its last commit is unknown.");
    }
    if (ls_ctl_json_true(source, "superseded")) {
        ls_ctl_say(LS_CTL_BAD,
                   "It lacks all that the other site has committed since its takeover.");
    }
    ls_ctl_say(LS_CTL_PLAIN, "Site %s would take over, and have the votes.",
               ls_ctl_json_get(source, "site"));
    ls_ctl_say(LS_CTL_WARN, "Keep all clients away from the former voters: if they run, they take "
                            "writes until they reach this site.");
}

static size_t count_expected(const json_t *plan, const json_t *source)
{
    size_t count = 0;

    LS_EACH_JSON (s, json_object_get(plan, "survivors")) {
        count += s == source ||
                 (ls_ctl_json_true(s, "sql") && !ls_ctl_json_true(s, "stays_replica") &&
                  !ls_ctl_json_true(s, "left") && ls_ctl_json_true(s, "usable") &&
                  json_equal(json_object_get(s, "site"), json_object_get(source, "site")));
    }
    return count;
}

static size_t count_voters(const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    size_t count = 0;

    LS_EACH_MEMBER (m, &members) {
        count += m->role == LS_CTL_VOTER || m->role == LS_CTL_LEADER;
    }
    return count;
}

enum ls_ctl_exit ls_ctl_takeover_check(const json_t *source, const struct ls_ctl_node *primary)
{
    const char *site = ls_ctl_status(primary, "lockstep_primary_site");

    if (ls_ctl_status(primary, "lockstep_site")[0] == '\0' ||
        strcmp(site, ls_ctl_json_get(source, "site")) == 0) {
        return LS_CTL_OK;
    }
    return ls_ctl_fail(LS_CTL_REFUSED,
                       "Site %s has not taken over: %s has reached the voters again. Leave the "
                       "clients where they are",
                       ls_ctl_json_get(source, "site"), primary->name);
}

void ls_ctl_takeover_conclude(const json_t *plan, const json_t *source, struct ls_ctl_node *primary)
{
    struct ls_wait wait = ls_wait_begin(VOTERS_US, POLL_US);
    size_t expected = count_expected(plan, source);

    while (count_voters(primary) < expected && ls_wait_for_node(&wait, primary)) {
    }
    size_t voters = count_voters(primary);
    ls_ctl_say(voters < expected ? LS_CTL_WARN : LS_CTL_GOOD,
               "Site %s is the primary site, with %zu voter%s so far. Send the clients there.",
               ls_ctl_json_get(source, "site"), voters, voters == 1 ? "" : "s");
    ls_ctl_say(LS_CTL_PLAIN, "The other nodes join when they run and reach it. One that has "
                             "commits of its own stops instead, and its error log names them.");
    ls_ctl_say(LS_CTL_PLAIN,
               "What this site commits from now on is listed by 'lockstepctl log --rows --seqno "
               "%" PRId64 "-'.",
               ls_ctl_json_number(plan, "seqno", 0) + 1);
    ls_ctl_say(LS_CTL_PLAIN, "A restart does not call the takeover off. For that, stop all nodes "
                             "of this site, and move their data directories aside. Restore the "
                             "link only when 'ss -tn' on them shows no Send-Q for the other site: "
                             "until then the kernel can still deliver the news of the takeover.");
    ls_warn_of_scheduled_events(primary);
}
