/* See cluster_settings.h. */
#include "plugin/ctl/archive/log/cluster_settings.h"

#define TRANSPARENT "transparent"     /* null: the cluster format had no such setting */
#define OTHER_ENGINES "other_engines" /* only if a value is chosen */

struct ls_cluster_settings ls_cluster_settings_of(const struct ls_config *c)
{
    return (struct ls_cluster_settings){
        .transparent = c->count == 0                       ? LS_SWITCH_UNKNOWN
                       : c->format < LS_FORMAT_TRANSPARENT ? LS_SWITCH_ABSENT
                       : c->plan.transparent_since != 0    ? LS_SWITCH_ON
                                                           : LS_SWITCH_OFF,
        .other_engines = (enum ls_engine_policy)c->plan.other_engines};
}

void ls_cluster_settings_record(const struct ls_cluster_settings *s, json_t *record)
{
    if (s->transparent != LS_SWITCH_UNKNOWN) {
        json_object_set_new(record, TRANSPARENT,
                            s->transparent == LS_SWITCH_ABSENT
                                ? json_null()
                                : json_boolean(s->transparent == LS_SWITCH_ON));
    }
    if (s->other_engines != LS_ENGINES_UNSET) {
        json_object_set_new(record, OTHER_ENGINES,
                            json_string(ls_engine_policy_name(s->other_engines)));
    }
}

struct ls_cluster_settings ls_cluster_settings_recorded(const json_t *record)
{
    const json_t *value = json_object_get(record, TRANSPARENT);
    const char *engines = json_string_value(json_object_get(record, OTHER_ENGINES));

    return (struct ls_cluster_settings){.transparent = json_is_true(value)    ? LS_SWITCH_ON
                                                       : json_is_false(value) ? LS_SWITCH_OFF
                                                       : json_is_null(value)  ? LS_SWITCH_ABSENT
                                                                              : LS_SWITCH_UNKNOWN,
                                        .other_engines =
                                            ls_engine_policy_parse(engines != NULL ? engines : "")};
}
