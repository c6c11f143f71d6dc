/* The server's own SET GLOBAL puts back the step that the operator has configured. But each open
 * session would keep the one that it was given at its last statement, so those are set here. */
#include "plugin/provider/mariadb/server/transparent/id_step.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/server/constants.h"

#include "wsrep/base/logger.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#define CONTROL "wsrep_auto_increment_control"

static const void *increment, *offset, *insert_id;
static bool has_turned_off;
static atomic_bool is_one;

static const void *find_variable(const char *name)
{
    return ls_symbols.find_variable != NULL ? ls_symbols.find_variable(name, strlen(name)) : NULL;
}

void ls_id_step_find(void)
{
    increment = find_variable("auto_increment_increment");
    offset = find_variable("auto_increment_offset");
    insert_id = find_variable("insert_id");
}

static void read_flag(void *ctx, const struct ls_own_row *row)
{
    *(bool *)ctx = row->values[0] != NULL && row->values[0][0] == '1';
}

/* Both are an unsigned long. A running statement goes on within the ids that it has reserved. */
static void take_global(const void *variable, void *connection)
{
    const void *global = (const void *)ls_symbols.global_slot(variable, connection, NULL);
    void *own = (void *)ls_symbols.session_slot(variable, connection, NULL);

    __atomic_store_n((unsigned long *)own, *(const volatile unsigned long *)global,
                     __ATOMIC_RELAXED);
}

static void reset_session(void *ctx, const struct ls_own_row *row)
{
    void *connection = row->values[0] != NULL
                           ? ls_symbols.find_connection(strtoll(row->values[0], NULL, 10), false)
                           : NULL;

    if (connection != NULL) {
        take_global(increment, connection);
        take_global(offset, connection);
        ls_symbols.unlock_kill(connection);
    }
}

/* Appliers and replicas have the step of the statement that they apply. */
static unsigned turn_off(void)
{
    bool is_on = false;
    unsigned error = ls_local_sql_ask("SELECT @@GLOBAL." CONTROL, LS_PATIENT, read_flag, &is_on);

    if (error != 0 || !is_on) {
        return error;
    }
    error = ls_local_sql_ask("SET GLOBAL " CONTROL " = OFF", LS_PATIENT, NULL, NULL);
    has_turned_off = error == 0;
    return error != 0 ? error
                      : ls_local_sql_ask("SELECT ID FROM information_schema.PROCESSLIST"
                                         " WHERE USER <> 'system user'",
                                         LS_PATIENT, reset_session, NULL);
}

void ls_id_step_follow(bool is_transparent)
{
    unsigned error = 0;

    if (increment == NULL || offset == NULL || !ls_patches_have(LS_FOR_TRANSPARENT)) {
        atomic_store(&is_one, is_transparent);
        return;
    }
    if (is_transparent) {
        error = turn_off();
    } else if (has_turned_off) {
        error = ls_local_sql_ask("SET GLOBAL " CONTROL " = ON", LS_PATIENT, NULL, NULL);
        has_turned_off = error != 0;
    }
    if (error != 0) {
        ls_warn("Cannot change the step of AUTO_INCREMENT for cluster.transparent (error %u), so "
                "this node may keep the former one. Restart it",
                error);
    }
    atomic_store(&is_one, is_transparent);
}

bool ls_id_step_is_one(void)
{
    return atomic_load(&is_one);
}

bool ls_id_step_is_forced(void)
{
    static const struct ls_server_text no_base = {"", 0};
    unsigned long long id = 0;

    if (insert_id != NULL) {
        memcpy(&id,
               ls_symbols.variable_value(insert_id, ls_server_connection(), LS_SHOW_OPT_SESSION,
                                         &no_base),
               sizeof(id));
    }
    return id != 0;
}
