/* Compares the nodes that are left of a cluster. Each survivor is an object as `position --json`
 * prints it; a running one also has "sql": true. Makes no query, and changes nothing. */
#ifndef LS_CTL_CLUSTER_SURVIVORS_H
#define LS_CTL_CLUSTER_SURVIVORS_H

#include "plugin/ctl/cluster/node.h"

/* For a connected node; for json_decref(). */
json_t *ls_ctl_survivor_of(const struct ls_ctl_node *n);
/* Takes the reference. A member that is listed already is left out. */
void ls_ctl_survivors_add(json_t *survivors, json_t *survivor);

/* Positive if a has newer data than b, negative if b has. A later epoch wins, then a later term,
 * then the longer log: what only the other log has beyond that was never committed, or was lost
 * in a bootstrap. Without two logs, the higher seqno wins. */
int ls_ctl_survivor_compare(const json_t *a, const json_t *b);

/* Whether continuing from this survivor is a takeover. */
bool ls_ctl_takes_over(const json_t *source);
/* Whether s may be the source when the command is run on `first`. The site that the operator has
 * chosen keeps the votes, and a replica gets one only by a takeover. */
bool ls_ctl_survivor_stands_for(const json_t *s, const json_t *first);

/* What continuing from `source`, one of the survivors, means; for json_decref():
 *   "seqno"    where it continues: at its own, or at that of a replica or voter whose log it
 * fetches "better"   the name of the usable survivor with the newest data, if that is another
 *   "lost"     for each survivor with data that source lacks: "node", "first_seqno", "last_seqno"
 *   "missing"  the names of the last members that are neither survivors nor reachable
 *   "quorum"   the survivors are a quorum of those members */
json_t *ls_ctl_survivors_assess(const json_t *survivors, const json_t *source);

bool ls_ctl_same_cluster(const json_t *a, const json_t *b);

#endif
