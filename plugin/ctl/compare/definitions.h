/* Lists the databases and their objects on all nodes, and compares their definitions. */
#ifndef LS_CTL_COMPARE_DEFINITIONS_H
#define LS_CTL_COMPARE_DEFINITIONS_H

#include "plugin/ctl/compare/report.h"
#include "plugin/ctl/compare/targets.h"

/* Without targets, takes all but the system databases. Returns the tables that have one definition
 * on all nodes, for json_decref(): objects with "db", "name", "type", "engine" and an estimate of
 * "rows".
 */
json_t *ls_verify_schemas(struct ls_verify *v, struct ls_verify_target *targets, size_t count);

/* It is one of the tables in which the server keeps accounts and their privileges. */
bool ls_verify_has_accounts(const char *db, const char *table);
/* It has time zones or shared settings. These are compared without targets. */
bool ls_verify_has_configuration(const char *db, const char *table);
/* Both, and the table of loadable functions. The rest is compared with v->accounts. */
bool ls_verify_is_system_table(const char *db, const char *table);

/* The text that is compared. JSON null if the object is missing; NULL after an error. */
json_t *ls_verify_definition(struct ls_ctl_node *n, const struct ls_verify_object *o);

/* A step that fails if the table (a struct ls_verify_object) is being altered on that node. */
bool ls_verify_is_at_rest(struct ls_verify_peer *p, void *table);

/* Servers of different series of MariaDB may print one definition differently. */
bool ls_verify_same_series(const struct ls_ctl_node *a, const struct ls_ctl_node *b);

#endif
