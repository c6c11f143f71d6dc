/* See restrictions.h. */
#include "plugin/provider/node/restrictions.h"

#include "plugin/provider/mariadb/server/abi/mirror.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/guard_plugin.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/node/node.h"
#include "plugin/records/needed_settings.h"

#include "wsrep/base/logger.h"

#include <stdatomic.h>
#include <stdio.h>

#define TEXT_SIZE 512 /* the server cuts an error there */

static bool repeats_statements(void)
{
    return ls_mirror_is_open() && ls_mirror_autocommit_retries() > 0;
}

const char *ls_restrictions_missing_setting(void)
{
    if (ls_mirror_is_open() && !ls_server_has_binlog()) {
        return LS_NEEDS_BINLOG;
    }
    if (ls_guard_plugin_is_missing()) {
        return LS_NEEDS_GUARD;
    }
    return !ls_own_session_known() && repeats_statements() ? LS_NEEDS_NO_RETRY : NULL;
}

const char *ls_restrictions_write_obstacle(void)
{
    const char *variable = ls_session_write_obstacle();

    return variable != NULL ? variable : ls_restrictions_missing_setting();
}

bool ls_restrictions_refuse_write(void)
{
    const char *missing = ls_restrictions_missing_setting();
    char text[TEXT_SIZE];

    if (missing == NULL) {
        return false;
    }
    snprintf(text, sizeof(text), "This node takes no writes: %s",
             ls_needed_setting_advice(missing));
    (void)ls_server_fail_statement(text);
    return true;
}

bool ls_restrictions_permit_streams(struct ls_provider *p)
{
    return !ls_mirror_is_open() || !atomic_load(&p->state.storage_up);
}

void ls_restrictions_report(void)
{
    const char *missing = ls_restrictions_missing_setting();

    if (missing != NULL) {
        ls_error_log("This node takes no writes: %s", ls_needed_setting_advice(missing));
    }
}

static bool set_global(const char *statement)
{
    return ls_local_sql_ask(statement, LS_HURRIED, NULL, NULL) == 0;
}

/* LOAD DATA in another format has no keys, and would not reach the provider. */
static void force_rows(void)
{
    static atomic_bool is_forced;

    if (ls_mirror_is_open() && ls_own_session_known() && !atomic_load(&is_forced)) {
        atomic_store(&is_forced, set_global("SET GLOBAL wsrep_forced_binlog_format = ROW"));
    }
}

void ls_restrictions_enforce(struct ls_provider *p)
{
    ls_guard_plugin_load();
    force_rows();
    if (repeats_statements() && set_global("SET GLOBAL wsrep_retry_autocommit = 0")) {
        ls_info("wsrep_retry_autocommit is 0 now, because this node runs without patches "
                "(server.patches): a repeated statement could store other values");
    }
    if (ls_mirror_is_open() && ls_server_has_binlog() && ls_mirror_limits_caches() &&
        set_global(
            "SET GLOBAL max_binlog_cache_size = DEFAULT, max_binlog_stmt_cache_size = DEFAULT")) {
        ls_warn(
            "max_binlog_cache_size and max_binlog_stmt_cache_size have their defaults now, because "
            "this node runs without patches (server.patches): they would end its appliers too. "
            "Limit transactions with wsrep_max_ws_size");
    }
    if (ls_mirror_is_open() && ls_mirror_streams() && !ls_restrictions_permit_streams(p) &&
        set_global("SET GLOBAL wsrep_trx_fragment_size = 0")) {
        ls_warn("wsrep_trx_fragment_size is 0 now, because this node runs without patches "
                "(server.patches): a stream could leave rows of a failed statement on the other "
                "nodes. Remove it from this node's configuration");
    }
}
