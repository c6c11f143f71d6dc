/* Gives this node the settings that all nodes share (plugin/settings).
 *
 * A thread reads their table twice a second, if anything has been applied. It sets a row when that
 * is new or was set again, and never in between: an applier changes some variables for the time of
 * a statement, and an operator may override one. When a row goes, the setting returns to the value
 * of the option files. A row that cannot be set is reported, and stops nothing.
 *
 * The next start has the rows from a copy (start_file.h). If the node learns of a change only when
 * it catches up, it closes the sessions that have begun without it, before it becomes Synced. */
#ifndef LS_PROVIDER_NODE_SHARED_SETTINGS_H
#define LS_PROVIDER_NODE_SHARED_SETTINGS_H

#include "plugin/provider/node/node.h"

#include <jansson.h>

/* Loads the provider's options from that copy. Call it at init, after the given ones. */
void ls_shared_settings_load(struct ls_provider *p);

/* From then on, the node becomes Synced only when it has the settings, or has tried for some
 * seconds. */
void ls_shared_settings_start(struct ls_provider *p);
/* For the timer. True: that wait has ended, so ls_state_check_sync() is due. */
bool ls_shared_settings_tick(struct ls_provider *p);
/* Waits for the thread's SQL to end, once the node has disconnected. */
void ls_shared_settings_halt(void);
void ls_shared_settings_stop(void);

/* The value of lockstep_settings, for json_decref(). */
json_t *ls_shared_settings_status(void);

#endif
