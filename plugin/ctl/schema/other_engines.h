/* Finds the tables whose writes cluster.other_engines will refuse, and has the operator decide on
 * them before that begins. */
#ifndef LS_CTL_SCHEMA_OTHER_ENGINES_H
#define LS_CTL_SCHEMA_OTHER_ENGINES_H

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/schema/names.h"

/* Returns a row for each table, for json_decref(). It has the quoted `name`; `db`, `table`,
 * `engine`, `type`, `rows` and `bytes`; the quoted `counter`, if a column counts within groups; the
 * `sql` that converts the table, and gives that column an index; and the statement that converts it
 * `back`. NULL: a query has failed, and n->error says why. */
json_t *ls_other_engines_find(struct ls_ctl_node *n);

/* Checks the value of --other-engines, which may be NULL. */
enum ls_ctl_exit ls_other_engines_check_option(const char *value);

/* For such tables, when neither --fix-schema nor --other-engines has said what becomes of them:
 * asks on a terminal whether to convert them. --yes is no answer. True: convert them. False: return
 * *code, which is LS_CTL_OK only with --dry-run. */
bool ls_other_engines_ask(const json_t *tables, enum ls_ctl_exit *code);

#endif
