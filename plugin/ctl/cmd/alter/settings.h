/* The settings that decide what a statement makes of the rows. Each node runs it with those of the
 * run's node. */
#ifndef LS_CTL_CMD_ALTER_SETTINGS_H
#define LS_CTL_CMD_ALTER_SETTINGS_H

#include "plugin/ctl/cmd/alter/run.h"

/* Adds "name=value, name=value": those that expressions read. Every series has them. */
void ls_alter_settings_add_for_values(const struct ls_alter_run *r, struct ls_ctl_buf *sql);
/* Those that any ALTER TABLE may read, and that the server does not replicate: an applier has the
 * values of its node's start, whatever SET GLOBAL has done since. For any series. */
void ls_alter_settings_add_for_appliers(const struct ls_alter_run *r, struct ls_ctl_buf *sql);
/* Adds the change, in words that mean the same under any old_mode. */
void ls_alter_settings_add_clauses(const struct ls_alter_run *r, struct ls_ctl_buf *sql);

/* Finds a member that takes queries, and does not show that the run's time_zone means the same
 * there; NULL if there is none. SYSTEM is each host's own zone, and a named one needs the node's
 * time zone tables. Ends the run if such a member does not answer. */
bool ls_alter_settings_find_other_zone(struct ls_alter_run *r, const struct ls_ctl_node **found);
/* Refuses if there is one. */
bool ls_alter_settings_check_zone(struct ls_alter_run *r);

#endif
