/* lockstepctl wait: polls a node until it is synced, through a restart and a state transfer. */
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/cluster/members.h"
#include "wsrep/os/clock.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 200'000;
constexpr int64_t REPEAT_US = 10'000'000;

static bool synced;
static int64_t members, timeout_us;

static const struct ls_ctl_option options[] = {
    {"synced", NULL,
     "The default: the node is `Synced` in a primary component and votes, or is a replica under 5 "
     "s behind.",
     .flag = &synced},
    {"members", "N", "Also wait for at least this many members.", .number = &members},
    {"timeout", "TIME", "Give up after this time. Default: never.", .duration_us = &timeout_us},
    {0}};

/* What the wait is for now, for free(); NULL if it is over. */
static char *obstacle(const struct ls_ctl_node *n)
{
    int64_t size = ls_ctl_status_number(n, "wsrep_cluster_size", 0);

    if (n->mysql == NULL) {
        return ls_ctl_format("%s", n->error);
    }
    if (!ls_ctl_has_quorum(n)) {
        return ls_ctl_format("%s has no quorum", n->name);
    }
    if (!ls_ctl_is_synced(n) && ls_ctl_status(n, "lockstep_transfer")[0] != '\0') {
        return ls_ctl_format("%s", ls_ctl_status(n, "lockstep_transfer"));
    }
    if (!ls_ctl_is_synced(n)) {
        return ls_ctl_format("%s is %s%s", n->name, ls_ctl_status(n, "wsrep_local_state_comment"),
                             ls_ctl_status_is(n, "wsrep_ready", "ON") ? "" : " and not ready");
    }
    if (size < members) {
        return ls_ctl_format("the cluster has %" PRId64 " of %" PRId64 " members", size, members);
    }
    struct ls_facts f = ls_ctl_facts(n);
    if (ls_facts_is_replica(&f) &&
        (ls_facts_lag_s(&f) < 0 || ls_facts_lag_s(&f) >= LS_LAG_LIMIT_S)) {
        return ls_ctl_format("the replica %s is catching up", n->name);
    }
    /* Until it votes, stopping the next node of a rolling restart would leave fewer voters. */
    return ls_ctl_is_learner(n) ? ls_ctl_format("%s does not vote yet", n->name) : NULL;
}

/* Prints a new reason at once, and otherwise the same one, with new figures, every 10 s. */
static void report(const char *reason)
{
    static char last[256];
    static int64_t last_us;
    char words[sizeof(last)] = "";

    for (size_t i = 0, size = 0; reason[i] != '\0' && size + 1 < sizeof(words); i++) {
        if (!isdigit((unsigned char)reason[i])) {
            words[size++] = reason[i];
        }
    }
    if (strcmp(words, last) != 0 || ls_clock_us() - last_us >= REPEAT_US) {
        ls_ctl_say(LS_CTL_PLAIN, "Waiting: %s", reason);
        memcpy(last, words, sizeof(last));
        last_us = ls_clock_us();
    }
}

static enum ls_ctl_exit poll_node(struct ls_ctl_node *n, char **reason)
{
    struct ls_wait wait = ls_wait_begin(timeout_us > 0 ? timeout_us : LS_WAIT_FOREVER, POLL_US);

    do {
        if (!ls_ctl_refresh(n)) {
            ls_ctl_connect(n);
        }
        if (ls_ctl_login_refused(n)) {
            return ls_ctl_fail(LS_CTL_FAILED, "%s", n->error);
        }
        if (n->mysql != NULL && n->provider == LS_CTL_NO_PROVIDER) {
            return ls_ctl_fail(LS_CTL_FAILED,
                               "The server at %s is not a cluster node: it has no wsrep provider",
                               n->address);
        }
        free(*reason);
        *reason = obstacle(n);
        if (*reason == NULL) {
            return LS_CTL_OK;
        }
        report(*reason);
    } while (ls_wait_again(&wait));
    if (wait.end == LS_E_TIMEOUT) {
        return ls_ctl_fail(LS_CTL_PROBLEM, "Timed out after %s: %s",
                           ls_ctl_duration(timeout_us).text, *reason);
    }
    return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted");
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO char *reason = NULL;

    if (timeout_us > 0 && timeout_us < ls_ctl_common.timeout_us) {
        ls_ctl_common.timeout_us = timeout_us;
    }
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    enum ls_ctl_exit code = poll_node(n, &reason);
    if (code == LS_CTL_OK) {
        int64_t seqno = ls_ctl_status_number(n, "wsrep_last_committed", -1);

        ls_ctl_say(LS_CTL_GOOD, "%s is Synced at seqno %" PRId64 ".", n->name, seqno);
        ls_ctl_print_json(json_pack("{s:o, s:b, s:I}", "node", ls_ctl_json_text(n->name), "synced",
                                    true, "seqno", (json_int_t)seqno));
    }
    return code;
}

const struct ls_ctl_command ls_ctl_wait_command = {
    .name = "wait",
    .summary = "Wait until a node is synced",
    .description = "The server need not be running yet. The command prints what it waits for, and "
                   "ends at once if its login is refused. It also works with Galera.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
