/* What `backup test` compares: the definitions of all databases, tables, views, triggers, routines
 * and events, and a checksum of each InnoDB table. A census is a JSON object. Its keys, such as
 * "table `shop`.`orders`", lead to objects with `definition`, and for such a table `rows` and
 * `hash`. */
#ifndef LS_CTL_CMD_BACKUP_CENSUS_H
#define LS_CTL_CMD_BACKUP_CENSUS_H

#include "plugin/ctl/compare/peers.h"
#include "wsrep/base/error.h"

/* Both are for json_decref(), and NULL after an error. */

/* Of the one node of v, as it is at v->seqno. Clients may write meanwhile. */
json_t *ls_census_of_cluster(struct ls_verify *v, struct ls_error *err);
/* Of a server that nothing writes to. */
json_t *ls_census_of_copy(struct ls_ctl_node *n, struct ls_error *err);

#endif
