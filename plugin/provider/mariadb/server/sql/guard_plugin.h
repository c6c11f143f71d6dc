/* Loads the audit plugin through which a node without patches sees its clients' statements
 * (client/guard.h). */
#ifndef LS_PROVIDER_MARIADB_SERVER_SQL_GUARD_PLUGIN_H
#define LS_PROVIDER_MARIADB_SERVER_SQL_GUARD_PLUGIN_H

/* Whether this node lacks a hook that the plugin stands in for. */
bool ls_guard_plugin_is_needed(void);
/* Whether it is needed, and passes no events after an attempt to load it. For any thread; takes no
 * lock. */
bool ls_guard_plugin_is_missing(void);
bool ls_guard_plugin_is_running(void);
/* Notes that the plugin has started or ended. */
void ls_guard_plugin_note(bool runs);

/* Installs a missing plugin, on this node and until its server stops. It waits for SQL, and after a
 * failure does nothing for some seconds. */
void ls_guard_plugin_load(void);

#endif
