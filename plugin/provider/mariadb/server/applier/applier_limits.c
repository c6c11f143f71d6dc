/* Overwrites session variables, and the limit of the connection's cache for the binary log. */
#include "plugin/provider/mariadb/server/applier/applier_limits.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/shared_limits.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/server/constants.h"

#include "plugin/binlog/ctas.h"
#include "plugin/binlog/write.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/spill.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define A_DAY 86400
#define GIB (1UL << 30) /* the most that max_allowed_packet takes */
#define TIB (1UL << 40)
constexpr size_t SORT_SIZE = 2UL << 20; /* the default, which holds the widest keys */
constexpr size_t SET_SIZE = 215;        /* with the event's head, at most LS_EVENT_MADE_MAX */

/* The variables of a session that can refuse a statement, and do nothing else. All are as wide as a
 * long. Those that shape a result are in session/shared_limits.c, and a query event has sql_mode
 * and the checks of constraints. */
static struct limit {
    const char *name;
    unsigned long none;
    unsigned long ample; /* a fragment's connection keeps this or more; 0: it keeps any value */
    const void *variable;
} limits[] = {
    {"lock_wait_timeout", LS_LONG_TIMEOUT, A_DAY, NULL},
    {"max_session_mem_used", INT64_MAX, TIB, NULL},
    {"max_tmp_session_space_usage", TIB << 20, TIB, NULL},
    {"max_allowed_packet", GIB, 0, NULL}, /* a generated column above it would become NULL */
    {"max_join_size", ULONG_MAX, TIB, NULL},
    {"tmp_disk_table_size", INT64_MAX, TIB, NULL},
    {"updatable_views_with_limit", 1, 0, NULL},
    {"enforce_storage_engine", 0, 0, NULL},
};

#define LIMIT_COUNT (sizeof(limits) / sizeof(limits[0]))

static const void *statement_time, *safe_updates, *sort_buffer, *standard_cte;

static const void *find_variable(const char *name)
{
    const struct ls_symbols *s = &ls_symbols;

    return s->find_variable != NULL && s->session_slot != NULL && s->global_slot != NULL
               ? s->find_variable(name, strlen(name))
               : NULL;
}

void ls_applier_limits_find(void)
{
    for (size_t i = 0; i < LIMIT_COUNT; i++) {
        limits[i].variable = find_variable(limits[i].name);
    }
    statement_time = find_variable("max_statement_time");
    safe_updates = find_variable("sql_safe_updates");
    sort_buffer = find_variable("sort_buffer_size");
    standard_cte = find_variable("standard_compliant_cte");
    ls_shared_limits_find();
}

/* The server sets max_binlog_cache_size or max_binlog_stmt_cache_size there after each transaction.
 * A connection has no caches before its first rows, so those may need a second attempt. */
static void lift_cache_limit(void *connection, bool of_transaction)
{
    struct ls_server_cache *cache = ls_symbols.row_cache(connection, of_transaction);

    if (cache != NULL && cache->position == 0) {
        cache->limit = INT64_MAX;
    }
}

/* The place of a variable that is a bit is that of all options. */
static unsigned long *place_in(void *connection, const void *variable)
{
    return (unsigned long *)ls_symbols.session_slot(variable, connection, NULL);
}

static void lift_variables(void *connection)
{
    for (const struct limit *l = limits; l < limits + LIMIT_COUNT; l++) {
        if (l->variable != NULL) {
            *place_in(connection, l->variable) = l->none;
        }
    }
    if (safe_updates != NULL) {
        *place_in(connection, safe_updates) &= ~(unsigned long)LS_OPTION_SAFE_UPDATES;
    }
    if (sort_buffer != NULL && *place_in(connection, sort_buffer) < SORT_SIZE) {
        *place_in(connection, sort_buffer) = SORT_SIZE;
    }
    if (standard_cte != NULL) {
        *(char *)place_in(connection, standard_cte) = 0;
    }
    ls_shared_limits_follow_globals(connection);
}

void ls_applier_limits_lift_table_size(const wsrep_buf_t *events)
{
    void *connection = ls_server_connection();

    if (connection != NULL && ls_ctas_is_in(events->ptr, events->len)) {
        ls_shared_limits_lift_table_size(connection);
    }
}

void ls_applier_limits_lift(void)
{
    void *connection = ls_server_connection();

    if (connection == NULL) {
        return;
    }
    lift_variables(connection);
    if (ls_symbols.row_cache != NULL && ls_server_has_binlog()) {
        lift_cache_limit(connection, true);
        lift_cache_limit(connection, false);
    }
}

static bool is_by_sql(void)
{
    return statement_time == NULL && ls_server_has_tables();
}

/* The limits that rows can meet. max_allowed_packet cannot be set for a session. */
#define OF_ROWS                                                                                    \
    "SET max_statement_time=0,sql_safe_updates=0,lock_wait_timeout=31536000,"                      \
    "max_session_mem_used=1<<40,max_join_size=1<<62,tmp_disk_table_size=1<<40"                     \
    "/*M!110500 ,max_tmp_session_space_usage=1<<40*/"
static_assert(sizeof(OF_ROWS) <= SET_SIZE, "it fits an event");

void ls_applier_limits_lift_by_sql(void)
{
    static thread_local bool is_lifted_by_sql;
    static const char all[] = OF_ROWS
        ",updatable_views_with_limit=1,enforce_storage_engine=NULL,standard_compliant_cte=0,"
        "sort_buffer_size=GREATEST(@@sort_buffer_size,2097152)";

    if (!is_lifted_by_sql && is_by_sql() && ls_own_session_known() &&
        ls_server_connection() != NULL) {
        is_lifted_by_sql = ls_own_session_execute_here(all) == 0;
    }
}

/* Writes the statement. Returns whether a new connection needs it. */
static bool compose(char text[SET_SIZE])
{
    if (is_by_sql()) {
        memcpy(text, OF_ROWS, sizeof(OF_ROWS));
        return true;
    }
    bool is_needed = (statement_time != NULL &&
                      *(const double *)ls_symbols.global_slot(statement_time, NULL, NULL) > 0) ||
                     (safe_updates != NULL &&
                      (*(const uint64_t *)ls_symbols.global_slot(safe_updates, NULL, NULL) &
                       LS_OPTION_SAFE_UPDATES) != 0);

    snprintf(text, SET_SIZE, "SET max_statement_time=0,sql_safe_updates=0");
    for (const struct limit *l = limits; l < limits + LIMIT_COUNT; l++) {
        const unsigned long *global =
            l->variable != NULL ? (const void *)ls_symbols.global_slot(l->variable, NULL, NULL)
                                : NULL;
        if (global != NULL && *global != 0 && *global < l->ample) {
            const size_t used = strlen(text);
            snprintf(text + used, SET_SIZE - used, ",%s=%lu", l->name,
                     l->none < TIB ? l->none : TIB);
            is_needed = true;
        }
    }
    return is_needed;
}

void *ls_applier_limits_lift_in_fragment(wsrep_buf_t *events)
{
    char text[SET_SIZE];

    if (events->len == 0 || !compose(text)) {
        return NULL;
    }
    uint8_t *copy = ls_spill_alloc(LS_EVENT_MADE_MAX + events->len);
    LS_ASSERT(copy != NULL);
    const uint32_t server = ls_symbols.server_id != NULL ? (uint32_t)*ls_symbols.server_id : 0;
    const size_t size =
        ls_event_make_timed_query((uint32_t)(ls_clock_wall_ms() / 1000), 0, server, text, copy);
    memcpy(copy + size, events->ptr, events->len);
    *events = (wsrep_buf_t){copy, size + events->len};
    return copy;
}

void *ls_applier_limits_lift_in_replay(wsrep_buf_t *events)
{
    return is_by_sql() ? ls_applier_limits_lift_in_fragment(events) : NULL;
}
