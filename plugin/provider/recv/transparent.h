/* Brings the server in line with cluster.transparent (rule 65), on the applier that holds a view.
 */
#ifndef LS_PROVIDER_RECV_TRANSPARENT_H
#define LS_PROVIDER_RECV_TRANSPARENT_H

struct ls_config;
struct ls_provider;

/* Before the server is shown a configuration of which this node is a member. */
void ls_transparent_take(const struct ls_config *c);
/* After that. */
void ls_transparent_follow(struct ls_provider *p);

#endif
