/* A node as plugin/problems reads it, and the nodes that its cluster lacks. */
#ifndef LS_CTL_CLUSTER_FACTS_H
#define LS_CTL_CLUSTER_FACTS_H

#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"

/* Valid as long as the node. */
struct ls_facts ls_ctl_facts(const struct ls_ctl_node *n);

/* The node that knows best which nodes are missing; NULL if none has a provider. */
const struct ls_ctl_node *ls_ctl_missing_witness(const struct ls_ctl_cluster *c);
/* As ls_missing_nodes(), for json_decref(). */
json_t *ls_ctl_missing(const struct ls_ctl_cluster *c);
/* The same, each with the "level" and the "detail" of its problem. */
json_t *ls_ctl_missing_explained(const struct ls_ctl_cluster *c);
/* As ls_problems_of_unmatched(). */
void ls_ctl_check_unmatched(struct ls_problems *p, const struct ls_ctl_cluster *c);
/* Prints that note as a warning, except with --node. */
void ls_ctl_warn_of_unmatched(const struct ls_ctl_cluster *c);
/* The nodes that a report on all of c->nodes lacks, each with a "name" and a "problem". None with
 * --node, where the operator has said which nodes count. Warns if it cannot tell. */
json_t *ls_ctl_absent(const struct ls_ctl_cluster *c, bool with_arbitrators);
/* The members, and the missing nodes that this node shows. */
struct ls_ctl_members ls_ctl_expected(const struct ls_ctl_node *n);

#endif
