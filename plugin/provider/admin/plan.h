/* The options cluster.writer and cluster.turn (rule 54). Each returns when the log has the change,
 * or after 5 s. */
#ifndef LS_PROVIDER_ADMIN_PLAN_H
#define LS_PROVIDER_ADMIN_PLAN_H

#include "wsrep/base/error.h"

struct ls_engine;
struct ls_provider;

/* value: the member UUID of the preferred writer, or "any". */
enum ls_rc ls_cluster_set_writer(struct ls_provider *p, struct ls_engine *e, const char *value,
                                 struct ls_error *err);
/* value: "take" or "end". To take a turn that another node has is no error: the members' rows show
 * whose it is. */
enum ls_rc ls_cluster_set_turn(struct ls_provider *p, struct ls_engine *e, const char *value,
                               struct ls_error *err);
/* Orders a change of cluster.transparent, by rule 65 (the switch), and returns when it is ordered.
 * `e` is NULL without a connection. An error also fails the client's statement. */
enum ls_rc ls_cluster_set_transparent(struct ls_provider *p, struct ls_engine *e, const char *value,
                                      struct ls_error *err);
/* Orders a change of cluster.other_engines in the same way. */
enum ls_rc ls_cluster_set_other_engines(struct ls_provider *p, struct ls_engine *e,
                                        const char *value, struct ls_error *err);

#endif
