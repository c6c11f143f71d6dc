/* The options that change who is a member of the cluster, and who votes. */
#ifndef LS_PROVIDER_ADMIN_MEMBERS_H
#define LS_PROVIDER_ADMIN_MEMBERS_H

#include "gcomm/engine/engine.h"
#include "wsrep/base/error.h"

struct ls_engine;
struct ls_provider;

/* ---- missing members ---- */

/* The options cluster.forget and cluster.remove: the cluster stops expecting a missing node
 * (rule 40), or also keeps it out for good (rule 52). */

/* value is the node's last member UUID. Returns when the log has the change, or after 5 s. */
enum ls_rc ls_forget_node(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err);
/* value is "UUID", or "UUID:KEY" for a node that the cluster has no record of. */
enum ls_rc ls_remove_node(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err);

/* ---- roles ---- */

/* The option cluster.role: makes a member a voter or a replica (rule 48). */

/* value: "UUID:voter" or "UUID:replica". Returns when this node has seen the change. */
enum ls_rc ls_role_change(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err);

/* ---- sites ---- */

/* The options cluster.site and cluster.take_over (rules 49 and 50). */

/* Moves the votes to the named site, and waits for that. */
enum ls_rc ls_site_switch(struct ls_provider *p, struct ls_engine *e, const char *value,
                          struct ls_error *err);
/* Forces a primary component in place of a lost site. The value must name this node's own. */
enum ls_rc ls_site_take_over(struct ls_provider *p, struct ls_engine *e, const char *value,
                             struct ls_error *err);

#endif
