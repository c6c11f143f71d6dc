/* The settings that an earlier switch to Galera has taken out of the option files. */
#ifndef LS_CTL_CMD_MIGRATE_REMOVED_SETTINGS_H
#define LS_CTL_CMD_MIGRATE_REMOVED_SETTINGS_H

/* Warns of each that is still unset, such as the health port or the log's key. They are not put
 * back unasked: lockstep-health may have the port by now, and newer nodes never had the options. */
void ls_migrate_warn_of_removed(void);

#endif
