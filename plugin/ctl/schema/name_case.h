/* With lower_case_table_names=1 the server stores and logs all names in lower case, and takes them
 * in any. So must --table. */
#ifndef LS_CTL_SCHEMA_NAME_CASE_H
#define LS_CTL_SCHEMA_NAME_CASE_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"

/* The patterns as the log spells them: by the server, or by the option files if n is not connected.
 */
struct ls_ctl_list ls_name_case_fold(const struct ls_ctl_list *patterns, struct ls_ctl_node *n);
void ls_name_case_free(struct ls_ctl_list *folded);
/* Whether a pattern has a capital letter, or one beyond ASCII. */
bool ls_name_case_may_differ(const struct ls_ctl_list *patterns);

#endif
