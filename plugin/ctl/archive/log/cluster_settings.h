/* The settings that a cluster keeps in its log, and that its data depend on. A backup records them
 * too, for a restore that reads no log. */
#ifndef LS_CTL_ARCHIVE_LOG_CLUSTER_SETTINGS_H
#define LS_CTL_ARCHIVE_LOG_CLUSTER_SETTINGS_H

#include "gcomm/core/config.h"
#include "gcomm/core/engine_policy.h"

#include <jansson.h>

enum ls_cluster_switch {
    LS_SWITCH_UNKNOWN = 0,
    LS_SWITCH_ABSENT, /* the cluster format had no such setting */
    LS_SWITCH_OFF,
    LS_SWITCH_ON,
};

struct ls_cluster_settings {
    enum ls_cluster_switch transparent;
    enum ls_engine_policy other_engines; /* known whenever that is */
};

/* Returns the settings in a configuration. They are unknown if it has no members. */
struct ls_cluster_settings ls_cluster_settings_of(const struct ls_config *c);
/* Adds the settings to a backup's record. */
void ls_cluster_settings_record(const struct ls_cluster_settings *s, json_t *record);
/* Returns the settings in a backup's record. Release 0.6.0 and earlier have recorded none. */
struct ls_cluster_settings ls_cluster_settings_recorded(const json_t *record);

#endif
