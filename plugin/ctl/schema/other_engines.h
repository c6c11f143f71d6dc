/* Finds the tables whose writes cluster.other_engines will refuse, and has the operator decide on
 * them before that begins. */
#ifndef LS_CTL_SCHEMA_OTHER_ENGINES_H
#define LS_CTL_SCHEMA_OTHER_ENGINES_H

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/node.h"

/* Returns rows with `name`, which is quoted, `engine`, and the `sql` that converts the table, for
 * json_decref(). NULL: the query has failed, and n->error says why. */
json_t *ls_other_engines_find(struct ls_ctl_node *n);

/* Checks the value of --other-engines, which may be NULL. */
enum ls_ctl_exit ls_other_engines_check_option(const char *value);

/* For such tables, when neither --fix-schema nor --other-engines has said what becomes of them:
 * asks on a terminal whether to convert them. --yes is no answer. True: convert them. False: return
 * *code, which is LS_CTL_OK only with --dry-run. */
bool ls_other_engines_ask(const json_t *tables, enum ls_ctl_exit *code);

/* Converts them one by one, and stops at the first error. `outcome` ends its message. */
enum ls_ctl_exit ls_other_engines_convert(struct ls_ctl_node *n, const json_t *tables,
                                          const char *outcome);

#endif
