/* The table of files. scripts/update-files-reference copies the rows that concern an operator,
 * with the comments above them, to docs/reference/files.md. */
#include "sst/state/files.h"

#include "gcomm/log/names.h"

#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#define ROW(name, describes, at_sst, at_restore, at_switch)                                        \
    {name, LS_ABOUT_##describes, LS_FATE_##at_sst, LS_FATE_##at_restore, LS_FATE_##at_switch}

/* The write-set log, and the node's identity (in `gcache.dir`) */
static const struct ls_state_file log_file = ROW("lockstep-*.sst", NODE, STAYS, REMOVED, REMOVED);

/* The [commits that a vote has discarded](../operating/failures.md#a-vote-has-discarded-a-commit):
   their list, and a file for each, which is encrypted like the log. Lockstep never deletes a
   commit's file */
static const struct ls_state_file discarded_file =
    ROW("lockstep-discarded*.sst", CLUSTER, STAYS, STAYS, STAYS);

/* A hard link to the current binary log, in the binary log's directory. A node with `log_bin` needs
   it [for a start after a crash](single-sync.md#after-a-crash), and removes it at a clean stop */
static const struct ls_state_file binlog_link =
    ROW("lockstep-*.link", DATABASE, WITH_DATABASE, REMOVED, REMOVED);

static const struct ls_state_file files[] = {
    /* Position and `safe_to_bootstrap`, in Galera's format. The seqno is -1 while the node runs and
       after a crash. Removing the file makes the node discard its log and identity, and request an
       SST. An invalid line stops the start, and the file stays as it is */
    ROW("grastate.dat", DATABASE, UPDATED, UPDATED, UPDATED),
    /* The current view, for tools. Lockstep does not read it */
    ROW("gvwstate.dat", CLUSTER, STAYS, REMOVED, REMOVED),
    /* With `log.sync=none`: the members that the node waits for [after a power
       cut](../guarantees.md#galeras-guarantees-at-its-speed) (in `gcache.dir`) */
    ROW("lockstep-members.log", CLUSTER, STAYS, REMOVED, REMOVED),
    /* From a node's first start until `grastate.dat` is written: it has no data yet */
    ROW("lockstep-empty.log", NODE, STAYS, REMOVED, REMOVED),
    /* The last donor that failed, until an SST succeeds */
    ROW("lockstep-failed-donor.log", NODE, STAYS, REMOVED, REMOVED),
    /* The fence of a migration. `migrate switch` removes it last, or lifts it if the node stays
       with Lockstep */
    ROW("lockstep-fence.dat", NODE, WITH_DATABASE, REMOVED, UPDATED),
    /* The seqno at which [`lockstepctl standalone`](../operating/standalone.md) has stopped the
       node, so that a repeated command can finish */
    ROW("lockstep-standalone.dat", NODE, WITH_DATABASE, REMOVED, STAYS),
    /* The [status of jobs](status.md#jobs), such as the scrub. A node that lacks it learns it from
       the other members */
    ROW("lockstep-jobs.dat", CLUSTER, WITH_DATABASE, REMOVED, REMOVED),
    /* The [shared settings](../operating/settings.md#at-a-start), for the next start. The node
       writes it anew from the cluster's table */
    ROW("lockstep-settings.dat", CLUSTER, WITH_DATABASE, REMOVED, REMOVED),
    /* The [definitions that differ](../operating/schema-changes.md#definitions-that-differ), while
       there are any */
    ROW("lockstep-differences.dat", CLUSTER, WITH_DATABASE, REMOVED, REMOVED),
    /* The DDL statements whose results differed between nodes */
    ROW("lockstep-mismatches.dat", CLUSTER, WITH_DATABASE, REMOVED, REMOVED),
    /* The tables whose [full-text index a crash may have
       damaged](single-sync.md#full-text-indexes), until they are rebuilt */
    ROW("lockstep-fulltext.dat", DATABASE, WITH_DATABASE, REMOVED, REMOVED),
    /* Why this node's [asynchronous replicas must be
       checked](single-sync.md#replicas-that-must-be-checked). Remove it when you have done that */
    ROW("lockstep-check-replicas.dat", DATABASE, WITH_DATABASE, REMOVED, REMOVED),
    /* Output of position recovery after a crash */
    ROW("lockstep-recovery.log", START, STAYS, REMOVED, REMOVED),
    /* The socket of the server that recovers the position */
    ROW("lockstep-recovery.sock", START, REMOVED, REMOVED, REMOVED),
    /* Its pid file */
    ROW("lockstep-recovery.pid", START, REMOVED, REMOVED, REMOVED),
    /* The result of the [self-check](patches.md#the-self-check) for this build of MariaDB and of
       Lockstep. Removing the file repeats the check at the next start */
    ROW("lockstep-self-check.dat", NODE, WITH_DATABASE, REMOVED, REMOVED),
    /* The server's output, if that check has not ended */
    ROW("lockstep-self-check.log", START, STAYS, REMOVED, REMOVED),
    /* The values of the option files, while a shared setting is taken back */
    ROW("lockstep-options.txt", START, REMOVED, REMOVED, REMOVED),
    /* The query for the view that the database has stored */
    ROW("lockstep-view.sql", START, REMOVED, REMOVED, REMOVED),
    /* Its result */
    ROW("lockstep-view.txt", START, REMOVED, REMOVED, REMOVED),
    /* The server's output, if a start could not read the stored view */
    ROW("lockstep-view.err", START, STAYS, REMOVED, REMOVED),
};

static const struct ls_state_file marks[] = {
    /* For [cluster managers](cluster-managers.md#let-the-manager-see-the-log): where the node lost
       quorum, until it has it again */
    [LS_MARK_NO_QUORUM] = ROW("lockstep-no-quorum.dat", NODE, WITH_DATABASE, REMOVED, REMOVED),
    /* The position that a cluster manager was given, until the next clean stop */
    [LS_MARK_REPORTED] = ROW("lockstep-reported.dat", NODE, WITH_DATABASE, REMOVED, REMOVED),
    /* Permits a bootstrap without the arbitrator, until the node has quorum */
    [LS_MARK_NO_ARBITRATOR] =
        ROW("lockstep-no-arbitrator.dat", NODE, WITH_DATABASE, REMOVED, REMOVED),
    /* The same for a site that takes over from a lost one */
    [LS_MARK_TAKE_OVER] = ROW("lockstep-take-over.dat", NODE, WITH_DATABASE, REMOVED, REMOVED),
    /* The same for `lockstepctl standalone --alone` */
    [LS_MARK_ALONE] = ROW("lockstep-alone.dat", NODE, WITH_DATABASE, REMOVED, REMOVED),
    /* Makes the bootstrap of `lockstepctl recover` wait for the arbitrator even in a copied data
       directory, until the node has quorum */
    [LS_MARK_WITH_ARBITRATOR] =
        ROW("lockstep-with-arbitrator.dat", NODE, WITH_DATABASE, REMOVED, REMOVED),
    /* From [`lockstepctl move`](start.md#move-a-node-to-another-machine) until the node has quorum:
       it is the member, and no copy */
    [LS_MARK_MOVED] = ROW("lockstep-moved.dat", NODE, WITH_DATABASE, REMOVED, REMOVED),
    /* From [`lockstepctl follow`](start.md#which-cluster) until the node has quorum: a running
       cluster may replace its data */
    [LS_MARK_GIVEN_UP] = ROW("lockstep-follow.dat", NODE, WITH_DATABASE, REMOVED, REMOVED),
    /* With `wsrep_gtid_mode=ON`: the cluster's GTID domain, for [a full
       outage](start.md#gtids-after-a-full-outage) */
    [LS_MARK_GTID_DOMAIN] =
        ROW("lockstep-gtid-domain.dat", CLUSTER, WITH_DATABASE, REMOVED, REMOVED),
    /* With `log_bin`, until a clean stop: shows that [the binary log can be ahead of
       InnoDB](../guarantees.md#the-binary-log). Without it, transactions can be logged twice after
       a crash */
    [LS_MARK_BINLOG] = ROW("lockstep-binlog.dat", DATABASE, WITH_DATABASE, REMOVED, REMOVED),
    /* With `log_bin` and without `sync_binlog=1`, until a clean stop: how far the binary log is on
       disk */
    [LS_MARK_BINLOG_UNSYNCED] =
        ROW("lockstep-binlog-unsynced.dat", DATABASE, WITH_DATABASE, REMOVED, REMOVED),
    /* The commit that the [binary log has refused](single-sync.md#a-binary-log-that-fails), until
       the next start */
    [LS_MARK_UNLOGGED] = ROW("lockstep-unlogged.dat", DATABASE, WITH_DATABASE, REMOVED, REMOVED),
    /* The last value of [`cluster.transparent`](../operating/transparent.md#turn-it-on), for a
       bootstrap without the write-set log */
    [LS_MARK_TRANSPARENT] =
        ROW("lockstep-transparent.dat", CLUSTER, WITH_DATABASE, REMOVED, REMOVED),
    /* The same for [`cluster.other_engines`](../operating/other-engines.md#choose) */
    [LS_MARK_OTHER_ENGINES] =
        ROW("lockstep-other-engines.dat", CLUSTER, WITH_DATABASE, REMOVED, REMOVED),
    /* The last DDL mismatch that puts this node in doubt */
    [LS_MARK_DIFFERS] = ROW("lockstep-differs.dat", DATABASE, WITH_DATABASE, REMOVED, REMOVED),
    /* One of this node's definitions differs from the majority's */
    [LS_MARK_OUTNUMBERED] =
        ROW("lockstep-outnumbered.dat", DATABASE, WITH_DATABASE, REMOVED, REMOVED),
    /* Shows that the scrub has found this node different, so it is [no recovery
       source](ddl.md#a-node-in-doubt) */
    [LS_MARK_SCRUB] = ROW("lockstep-scrub.dat", DATABASE, WITH_DATABASE, REMOVED, REMOVED),
    /* The cluster that the database was restored from, and takes no SST from. A restore ends by
       writing a new one */
    [LS_MARK_RESTORED] = ROW("lockstep-restored.dat", DATABASE, WITH_DATABASE, REMOVED, STAYS),
    /* From an SST until the node has [disabled its donor's events](sst.md#events-after-an-sst) */
    [LS_MARK_EVENTS] = ROW("lockstep-events.dat", DATABASE, WITH_DATABASE, REMOVED, REMOVED),
    /* Shows that the files of [tables with a `DATA DIRECTORY`](sst.md#tables-with-a-data-directory)
       are this node's, so that an SST may replace them */
    [LS_MARK_OWN_LINKS] = ROW("lockstep-own-links.dat", NODE, WITH_DATABASE, REMOVED, REMOVED),
    /* On a node that has [followed an asynchronous source](async-source.md): lets it recognize its
       source's transactions after a crash, and says whether its position is in doubt */
    [LS_MARK_SOURCE] = ROW("lockstep-source.dat", NODE, WITH_DATABASE, REMOVED, REMOVED),
};

/* The next version of one of these files, while it is written */
static const struct ls_state_file unfinished =
    ROW("lockstep-*.new", NODE, REMOVED, REMOVED, REMOVED);

static bool is_discarded(const char *name)
{
    return strncmp(name, LS_DISCARDED_STEM, strlen(LS_DISCARDED_STEM)) == 0 &&
           strcmp(name + strcspn(name, "./"), ".sst") == 0;
}

static const struct ls_state_file *find_finished(const char *name)
{
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        if (strcmp(name, files[i].name) == 0) {
            return &files[i];
        }
    }
    for (size_t i = 0; i < sizeof(marks) / sizeof(marks[0]); i++) {
        if (strcmp(name, marks[i].name) == 0) {
            return &marks[i];
        }
    }
    if (is_discarded(name)) {
        return &discarded_file;
    }
    if (fnmatch(binlog_link.name, name, FNM_PATHNAME) == 0) {
        return &binlog_link;
    }
    return ls_names_is_ours(name) ? &log_file : NULL;
}

const struct ls_state_file *ls_state_file_find(const char *name)
{
    const char *suffix = strrchr(name, '.');
    char stem[NAME_MAX + 1];

    if (suffix == NULL || strcmp(suffix, ".new") != 0) {
        return find_finished(name);
    }
    snprintf(stem, sizeof(stem), "%.*s", (int)(suffix - name), name);
    return find_finished(stem) != NULL ? &unfinished : NULL;
}

const struct ls_state_file *ls_state_file_of_mark(enum ls_recovery_mark mark)
{
    return &marks[mark];
}
