/* lockstepctl discarded and discarded dismiss: list the commits that votes have discarded, and end
 * the reports on them. */
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/reports.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/records/job.h"

#include <inttypes.h>

constexpr int64_t SPREAD_US = 20'000'000; /* a node repeats each job's status every few seconds */
constexpr int64_t POLL_US = 200'000;

static int64_t seqno_of(const json_t *commit)
{
    return ls_ctl_json_number(commit, "seqno", 0);
}

/* Without the status plugin, a node shows nothing. */
static enum ls_ctl_exit open_cluster(struct ls_ctl_cluster *c)
{
    bool knows = false;

    (void)ls_ctl_cluster_open(c); /* the nodes have the errors */
    (void)ls_ctl_cluster_warn(c);
    LS_EACH_NODE (n, c) {
        knows = knows || ls_ctl_status_number(n, "lockstep_discarded_count", -1) >= 0;
    }
    return knows ? LS_CTL_OK
                 : ls_ctl_fail(LS_CTL_FAILED, "No node shows lockstep_discarded_count. It needs "
                                              "Lockstep and the status plugin");
}

static void print_commit(const json_t *commit)
{
    ls_ctl_say(LS_CTL_BAD, "Seqno %" PRId64 " from %s, discarded at %s: %s", seqno_of(commit),
               ls_ctl_json_get(commit, "node"),
               ls_moment_text(ls_ctl_json_number(commit, "time", 0)).text,
               ls_ctl_json_get(commit, "what"));
}

static void print_advice(const json_t *commit)
{
    const json_t *file = json_array_get(json_object_get(commit, "files"), 0);
    LS_AUTO_BUF struct ls_ctl_buf path = {};
    int64_t seqno = seqno_of(commit);

    ls_ctl_buf_shell(&path, ls_ctl_json_get(file, "path"));
    ls_ctl_blank_line();
    if (file != NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "Begin with the oldest. To see its rows, run this on %s:",
                   ls_ctl_json_get(file, "node"));
        ls_ctl_say(LS_CTL_PLAIN, "    lockstepctl log show %" PRId64 " --from %s", seqno,
                   path.text);
        ls_ctl_say(LS_CTL_PLAIN, "To put it back, first remove the cause of its failure. A row "
                                 "that has changed since is refused:");
        ls_ctl_say(LS_CTL_PLAIN, "    lockstepctl discarded put-back %" PRId64 " --from %s", seqno,
                   path.text);
    }
    ls_ctl_say(LS_CTL_PLAIN, "When seqno %" PRId64 " is back, or if you do not need it:", seqno);
    ls_ctl_say(LS_CTL_PLAIN, "    lockstepctl discarded dismiss %" PRId64, seqno);
}

static enum ls_ctl_exit run_list(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};
    int64_t unlisted = 0;

    LS_TRY(open_cluster(&c));
    json_auto_t *all = ls_ctl_discarded(&c, &unlisted);
    ls_ctl_print_json(json_pack("{s:O, s:I}", "commits", all, "unlisted", (json_int_t)unlisted));
    if (json_array_size(all) == 0) {
        ls_ctl_say(LS_CTL_GOOD, "No node reports a discarded commit.");
        return LS_CTL_OK;
    }
    LS_EACH_JSON (commit, all) {
        const json_t *files = json_object_get(commit, "files");

        print_commit(commit);
        LS_EACH_JSON (file, files) {
            ls_ctl_say(LS_CTL_PLAIN, "    saved on %s in %s", ls_ctl_json_get(file, "node"),
                       ls_ctl_json_get(file, "path"));
        }
        if (json_array_size(files) == 0) {
            ls_ctl_say(LS_CTL_WARN, "    saved on no node that answers; the error logs say why");
        }
    }
    if (unlisted > 0) {
        ls_ctl_say(LS_CTL_BAD, "%" PRId64 " more will be listed once these are dismissed.",
                   unlisted);
    }
    print_advice(json_array_get(all, 0));
    return LS_CTL_PROBLEM;
}

static bool reports_upto(const struct ls_ctl_node *n, int64_t seqno)
{
    json_auto_t *list = ls_ctl_status_json(n, "lockstep_discarded_commits");

    return json_array_size(list) > 0 && seqno_of(json_array_get(list, 0)) <= seqno;
}

/* The nodes pass the dismissal on. One that has left the cluster hears none, so each is told. */
static enum ls_ctl_exit dismiss(struct ls_ctl_cluster *c, int64_t seqno)
{
    struct ls_wait wait = ls_wait_begin(SPREAD_US, POLL_US);
    enum ls_ctl_exit code = LS_CTL_OK;
    int64_t upto = seqno;

    LS_EACH_NODE (n, c) {
        int64_t before = ls_ctl_job_number(n, LS_JOB_DISCARDED, LS_JOB_DISMISSED);

        upto = before > upto ? before : upto;
    }
    json_auto_t *data = json_pack("{s:I}", LS_JOB_DISMISSED, (json_int_t)upto);
    LS_EACH_NODE (n, c) {
        if (reports_upto(n, seqno) && !ls_ctl_job_post(n, LS_JOB_DISCARDED, data)) {
            code =
                ls_ctl_fail(LS_CTL_FAILED, "%s has not taken the dismissal: %s", n->name, n->error);
        }
    }
    LS_EACH_NODE (n, c) {
        while (code == LS_CTL_OK && reports_upto(n, seqno) && ls_wait_for_node(&wait, n)) {
        }
        if (code == LS_CTL_OK && wait.end != LS_OK) {
            code = ls_ctl_fail(wait.end == LS_E_INTERRUPTED ? LS_CTL_STOPPED : LS_CTL_FAILED,
                               "%s has not confirmed the dismissal. Repeat the command", n->name);
        }
    }
    return code;
}

static enum ls_ctl_exit run_dismiss(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};
    enum ls_ctl_exit code = LS_CTL_OK;
    int64_t seqno = 0, last = 0;
    bool listed = false;

    if (!ls_seqnos_parse(arguments->items[0], &seqno, &last) || seqno != last) {
        return ls_ctl_fail(LS_CTL_USAGE, "'%s' is no seqno", arguments->items[0]);
    }
    LS_TRY(open_cluster(&c));
    json_auto_t *all = ls_ctl_discarded(&c, NULL), *chosen = json_array();
    LS_EACH_JSON (commit, all) {
        listed = listed || seqno_of(commit) == seqno;
        if (seqno_of(commit) <= seqno) {
            json_array_append(chosen, commit);
        }
    }
    if (!listed) { /* a higher seqno would hide commits that the operator has not seen */
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Nothing was changed: 'lockstepctl discarded' does not list seqno "
                           "%" PRId64,
                           seqno);
    }
    LS_EACH_JSON (commit, chosen) {
        print_commit(commit);
    }
    if (!ls_ctl_confirm(&code, "End the report on %s, on all nodes?",
                        json_array_size(chosen) == 1 ? "this commit" : "these commits")) {
        return code;
    }
    LS_TRY(dismiss(&c, seqno));
    ls_ctl_say(LS_CTL_GOOD, "Dismissed. The files stay until you delete them.");
    ls_ctl_print_json(json_pack("{s:O}", "dismissed", chosen));
    return LS_CTL_OK;
}

const struct ls_ctl_command ls_ctl_discarded_command = {
    .name = "discarded",
    .summary = "List the commits that a vote has discarded",
    .description =
        "If most nodes cannot apply a commit, they vote to discard it, although its client may "
        "have got OK. The command lists such commits until you dismiss them. It names the files in "
        "which the nodes have saved them, and prints the commands that put the oldest one back. "
        "`log show`, `log export` and `discarded put-back` read such a file with `--from`. Each "
        "node lists at most its oldest eight commits, and counts the rest.\n\n"
        "The command exits with 1 if there is any such commit. The JSON has `commits`, and the "
        "number of `unlisted` ones. Each commit has `seqno`, `node` (its origin), `what`, `time` "
        "and `files` (`node`, `path`).",
    .flags = LS_CTL_CONNECTS,
    .run = run_list,
};

const struct ls_ctl_command ls_ctl_discarded_dismiss_command = {
    .name = "discarded dismiss",
    .arguments = "SEQNO",
    .min_arguments = 1,
    .max_arguments = 1,
    .summary = "Stop reporting the commits that a vote has discarded",
    .description =
        "SEQNO must be a commit that `discarded` lists. The command dismisses that commit and all "
        "earlier ones, on all nodes, even on those that are down. It changes no table, and deletes "
        "no file. The account needs `SUPER`.\n\n"
        "The JSON has the `dismissed` commits, in the form in which `discarded` lists them.",
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run_dismiss,
};
