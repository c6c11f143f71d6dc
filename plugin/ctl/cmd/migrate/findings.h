/* What stands in the way of a migration, and what differs after it, for one running cluster. */
#ifndef LS_CTL_CMD_MIGRATE_FINDINGS_H
#define LS_CTL_CMD_MIGRATE_FINDINGS_H

#include "plugin/ctl/cluster/cluster.h"

/* An array of {"level", "text", "nodes"}, for json_decref(). The levels are "blocker", "warning"
 * and "note", in this order. It only reads; with_speed: it also times a few syncs and round trips.
 */
json_t *ls_migrate_findings(const struct ls_ctl_cluster *c, enum ls_ctl_provider target,
                            bool with_speed);
size_t ls_migrate_count(const json_t *findings, const char *level);
void ls_migrate_print(const json_t *findings, bool with_notes);

/* The cluster runs Lockstep, and shows backups or an archive. */
bool ls_migrate_has_backups(const struct ls_ctl_cluster *c);
#define LS_MIGRATE_BACKUPS_END                                                                     \
    "Backups end under Galera: no backup is taken, tested or pruned, and no commit is archived. "  \
    "Set up other backups, such as with mariadb-backup. After the switch, run "                    \
    "`systemctl disable --now lockstep-backup.timer lockstep-archive` on each node"

/* The fence will not isolate the nodes, so they stop one after the other. members: with
 * arbitrators. */
bool ls_migrate_stops_in_turn(const struct ls_ctl_cluster *c, int64_t members);
/* gmcast.isolate can be set on all nodes. */
bool ls_migrate_can_isolate(const struct ls_ctl_cluster *c);
/* Rows in mysql.wsrep_streaming_log; -1 if the query fails. */
int64_t ls_migrate_open_fragments(struct ls_ctl_node *n);

#endif
