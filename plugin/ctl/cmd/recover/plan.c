/* See plan.h. */
#include "plugin/ctl/cmd/recover/plan.h"

#include "plugin/ctl/cli/text.h"
#include "wsrep/base/assert.h"

static char *find_refusal(const struct ls_recover_facts *f)
{
    if (f->former_data_kept) {
        return ls_ctl_format("An SST into %s has not finished, but its former data are kept. Start "
                             "the server normally, which puts them back. If it then waits for a "
                             "primary component, stop it and repeat this command",
                             f->name);
    }
    if (f->sst_in_progress && f->problem != NULL) {
        return ls_ctl_format("An SST into %s has not finished, and a bootstrap would copy its "
                             "incomplete data to all nodes. Recover another node",
                             f->name);
    }
    if (!f->force && f->may_differ) {
        return ls_ctl_format("%s may differ from the other nodes after a DDL mismatch or a finding "
                             "of the scrub, and an SST would copy its tables over theirs. Recover "
                             "another node. If there is none, or its tables are right, add --force",
                             f->name);
    }
    /* A superseded node needs --force in any case, so that says nothing about the source. */
    if ((!f->force || f->superseded) && f->better != NULL) {
        return ls_ctl_format("%s has %s. Run 'lockstepctl recover' there%s", f->better,
                             f->usable ? "newer data" : "a position, unlike this node",
                             f->force ? ". To discard that data instead, stop its server, and do "
                                        "not pass its position file"
                                      : "");
    }
    if (!f->force && !f->usable) {
        return ls_ctl_format("Not recovering from %s: %s. Recover another node. If there is none, "
                             "see --keep-commits and --force",
                             f->name, f->problem);
    }
    if (!f->force && f->superseded) {
        return ls_ctl_format("Another site has taken over from %s, and has the commits since then. "
                             "Let this site join it. Only if that site is lost too, or you have "
                             "stopped all its nodes to discard its data, add --force",
                             f->name);
    }
    if (f->has_left) {
        return ls_ctl_format("%s has left the cluster, so its running server can form no primary "
                             "component. Stop that server (%s), leave the "
                             "other ones running, and repeat this command on %s",
                             f->name, f->stop_command, f->name);
    }
    if (!f->force && f->quorum) {
        return ls_ctl_format(
            "These survivors have a quorum. Start them normally and let them reach each other, "
            "which loses nothing. If they still do not recover, add --force");
    }
    if (!f->takes_sql && !f->without_arbitrator && !f->keep_commits && !f->can_vote &&
        f->has_arbitrator) {
        return ls_ctl_format("%s has no write-set log that continues its database, so it cannot "
                             "fetch the arbitrator's commits. Recover another node, or stop the "
                             "arbitrator and add --without-arbitrator",
                             f->name);
    }
    if (!f->takes_sql && f->running && !f->stops_server && !f->dry_run) {
        return ls_ctl_format("The server of %s is running but accepts no SQL connections. Stop it "
                             "(%s), and repeat this command",
                             f->name, f->stop_command);
    }
    return NULL;
}

enum ls_recover_action ls_recover_plan(const struct ls_recover_facts *f, char **refusal)
{
    if ((*refusal = find_refusal(f)) != NULL) {
        return LS_RECOVER_REFUSE;
    }
    /* A doubtful source needs --force. No option spreads an interrupted SST, or changes the files
     * of a running server. */
    LS_ASSERT(f->force ||
              (f->usable && f->better == NULL && !f->may_differ && !f->superseded && !f->quorum));
    LS_ASSERT(!f->former_data_kept && !(f->sst_in_progress && f->problem != NULL));
    LS_ASSERT(f->takes_sql || !f->running || f->stops_server || f->dry_run);
    return f->takes_sql   ? LS_RECOVER_FORCE_PRIMARY
           : f->only_mark ? LS_RECOVER_MARK
                          : LS_RECOVER_BOOTSTRAP;
}
