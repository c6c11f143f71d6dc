/* Builds the values of the status variables that are JSON and have no file of their own. Each
 * function returns a new reference to the value of the variable that it is named after. */
#ifndef LS_PROVIDER_STATS_JSON_VALUES_H
#define LS_PROVIDER_STATS_JSON_VALUES_H

#include "plugin/provider/stats/members.h"

json_t *ls_json_values_member_table(const struct ls_members *all);
json_t *ls_json_values_conflict_table(struct ls_provider *p);
json_t *ls_json_values_flow_control_table(const struct ls_engine_stats *s);
json_t *ls_json_values_commit_histogram(const struct ls_engine_stats *s);
/* Returns where the write-set log ends, by which lockstepctl recover ranks the survivors. */
json_t *ls_json_values_log_position(struct ls_provider *p);

#endif
