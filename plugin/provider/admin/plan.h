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
/* Decides, before the format is raised to LS_FORMAT_SWITCH_DEFAULT, whether that turns the switch
 * on. It does unless a member lacks the patches, or knows that the operator has chosen `no`. Fails
 * while a member has not reported. */
enum ls_rc ls_cluster_takes_default(struct ls_provider *p, struct ls_engine *e, bool *takes,
                                    struct ls_error *err);
/* Turns the switch on after that raise. */
enum ls_rc ls_cluster_take_default(struct ls_provider *p, struct ls_engine *e,
                                   struct ls_error *err);

/* Orders a change of cluster.other_engines in the same way. */
enum ls_rc ls_cluster_set_other_engines(struct ls_provider *p, struct ls_engine *e,
                                        const char *value, struct ls_error *err);

#endif
