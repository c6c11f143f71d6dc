/* Finds what speaks against a TOI statement, for ddl/rules/objections.h to judge. It sets no error
 * of its own. Some steps take long or have an effect, so each runs only while nothing objects. */
#ifndef LS_PROVIDER_DDL_ORIGIN_EXAMINE_H
#define LS_PROVIDER_DDL_ORIGIN_EXAMINE_H

#include "plugin/provider/ddl/origin/request.h"

struct ls_provider;

/* Examines what must not wait for a build or a backup. It gives a prepared statement the events
 * with the sql_mode in which it was parsed, and finds the passwords. */
struct ls_ddl_objections ls_examine_arrival(struct ls_provider *p, struct ls_ddl_request *r);
/* Examines the statement and its session, once. Without an objection r->toi is then complete. */
struct ls_ddl_objections ls_examine_statement(struct ls_provider *p, struct ls_ddl_request *r);
/* Examines whether all members can apply these events, which are as they would be sent, and whether
 * this server can do what cluster.transparent promises for them (rule 70). */
struct ls_ddl_objections ls_examine_abilities(struct ls_provider *p, struct ls_ddl_request *r,
                                              struct ls_piece events);
/* Examines what may have changed since it was sent. All earlier seqnos must be applied. */
struct ls_ddl_objections ls_examine_turn(struct ls_provider *p, struct ls_ddl_request *r,
                                         int64_t seqno);

/* Whether the server may still end the statement late, for a reason that appliers do not have: a
 * privilege, a time limit or a password. The other nodes must then wait for its end. */
bool ls_examine_may_fail_late(const struct ls_ddl_request *r);
/* Returns the path that MariaDB 12 stores with a view, routine or trigger, if a node without
 * patches must add it to its record. It is for free(), or NULL. */
char *ls_examine_path_to_send(const struct ls_ddl_request *r);

#endif
