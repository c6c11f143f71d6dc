/* Lets INSERTING, UPDATING and DELETING in a trigger ask the connection that runs the trigger.
 * MariaDB 12.3 asks the one that opened the table, which may be an applier, or may have ended. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_TRIGGER_EVENT_H
#define LS_PROVIDER_MARIADB_HOOKS_TRIGGER_EVENT_H

/* For hooks.c. */
bool ls_hook_trigger_event(void);

#endif
