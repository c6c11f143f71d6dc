/* See guard_plugin.h. */
#include "plugin/provider/mariadb/server/sql/guard_plugin.h"

#include "plugin/provider/mariadb/server/abi/mirror_facts.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/records/needed_settings.h"

#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>

/* The server logs each failure. */
constexpr int64_t RETRY_US = 10'000'000;

static atomic_bool is_running, was_tried;

bool ls_guard_plugin_is_needed(void)
{
    return ls_mirror_facts.is_open;
}

bool ls_guard_plugin_is_missing(void)
{
    return !atomic_load(&is_running) && atomic_load(&was_tried) && ls_guard_plugin_is_needed();
}

bool ls_guard_plugin_is_running(void)
{
    return atomic_load(&is_running);
}

void ls_guard_plugin_note(bool runs)
{
    atomic_store(&is_running, runs);
}

static unsigned execute(const char *statement)
{
    return ls_local_sql_ask(statement, LS_HURRIED, NULL, NULL);
}

/* A plugin that has started before the provider passes no events. The row in mysql.plugin would
 * exist on this node only, and would outlast Lockstep. */
static unsigned install(void)
{
    (void)execute("UNINSTALL PLUGIN IF EXISTS " LS_NEEDS_GUARD);
    const unsigned error = execute("INSTALL PLUGIN " LS_NEEDS_GUARD " SONAME 'lockstep_status'");

    return error != 0 ? error
                      : execute("DELETE FROM mysql.plugin WHERE name = '" LS_NEEDS_GUARD "'");
}

void ls_guard_plugin_load(void)
{
    static ls_mutex lock = LS_MUTEX_STATIC;
    static int64_t due_us;

    ls_mutex_lock(&lock);
    if (ls_guard_plugin_is_needed() && !atomic_load(&is_running) && ls_own_session_known() &&
        ls_clock_us() >= due_us && !ls_local_sql_has_met_lock(install())) {
        due_us = atomic_load(&is_running) ? 0 : ls_clock_us() + RETRY_US;
    }
    ls_mutex_unlock(&lock);
    atomic_store(&was_tried, true);
}
