/* The nodes that a cluster lacks. */
#ifndef LS_PROBLEMS_MISSING_H
#define LS_PROBLEMS_MISSING_H

#include "plugin/problems/facts.h"
#include "plugin/problems/list.h"

#define LS_MISSING_BY_ADDRESS "A missing node is noticed only if it is in wsrep_cluster_address"

/* NULL if the node shows what the cluster remembers (rule 40). Otherwise why it does not. */
const char *ls_missing_limit(const struct ls_facts *f);
/* "cluster" or "wsrep_cluster_address". */
const char *ls_missing_source(const struct ls_facts *f);

/* An array for json_decref(): the node's lockstep_missing_row_NN. Without those, it has "name" and
 * the "reason" "unknown" for each entry of wsrep_cluster_address that is no member. rows are the
 * members, with what is known of "name", "group_address", "sql_address" and "self"; if there are
 * none, wsrep_incoming_addresses serves. */
json_t *ls_missing_nodes(const struct ls_facts *f, const json_t *rows);

/* Whether that missing node has data, and no member is in its site. The site may be running apart,
 * and after a takeover it stops writing only if it is still admitted (rule 50). */
bool ls_missing_with_site(const struct ls_facts *f, const json_t *row);

/* A problem for each missing node. */
void ls_problems_of_missing(struct ls_problems *p, const struct ls_facts *f, const json_t *missing);
/* A problem for each node or arbitrator that is connected to f, and keeps another cluster's files.
 */
void ls_problems_of_outsiders(struct ls_problems *p, const struct ls_facts *f);
/* A note if ls_missing_nodes() finds none only because it takes an entry of wsrep_cluster_address
 * for another spelling of a member. No host name is resolved. */
void ls_problems_of_unmatched(struct ls_problems *p, const struct ls_facts *f, const json_t *rows);
/* Notes on what the list cannot show. */
void ls_problems_of_expected(struct ls_problems *p, const struct ls_facts *f);
/* Whether f lists a member of this name. */
bool ls_missing_is_member(const struct ls_facts *f, const char *name);

#endif
