/* Brings the server in line with rule 65 (the switch cluster.transparent), on the applier that
 * applies a view. */
#ifndef LS_PROVIDER_TRANSPARENT_RECV_SWITCH_H
#define LS_PROVIDER_TRANSPARENT_RECV_SWITCH_H

struct ls_config;
struct ls_provider;

/* Takes cluster.transparent and cluster.other_engines from a configuration of which this node is a
 * member. Call it before the server is shown that configuration. */
void ls_transparent_take(const struct ls_config *c);
/* Adapts ids and sequences to a change of the switch, and saves and logs both values. Call it after
 * the server has seen the configuration. It does nothing until the storage engines are up. */
void ls_transparent_follow(struct ls_provider *p);

#endif
