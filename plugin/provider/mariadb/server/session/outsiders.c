/* The server tells no provider of a change of wsrep_on, so the thread looks at new connections. */
#include "plugin/provider/mariadb/server/session/outsiders.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/session/connections.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/server/constants.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t LOOK_US = 100'000;
/* Each look-up walks the server's list of connections. The variable can have been off between two
 * looks, so this many of the newest are examined even if it was not seen so. */
constexpr size_t ROUTINE_MAX = 64;

static const char refusal[] =
    "Refused, and no node has changed. The server would not replicate this write, because it comes "
    "from init_connect or init_slave, or from a connection that was opened while the global "
    "wsrep_on was off, or has turned that off. Write from a new connection";

static ls_mutex lock = LS_MUTEX_STATIC;
static struct {
    ls_cond changed;
    ls_thread thread;
    bool is_running;
    uint64_t *suspects; /* ids */
    size_t count;
} watch;

static bool is_unjoined(const void *connection)
{
    return strcmp(ls_symbols.client_state(connection), "none") == 0;
}

static bool is_of_client(int command)
{
    return command == LS_COM_QUERY || command == LS_COM_STMT_EXECUTE ||
           command == LS_COM_STMT_BULK_EXECUTE;
}

bool ls_outsiders_include_me(void)
{
    void *connection = ls_server_connection();

    if (connection == NULL || ls_symbols.client_state == NULL || ls_symbols.command == NULL ||
        !is_unjoined(connection) ||
        (ls_symbols.is_local != NULL && !ls_symbols.is_local(connection))) {
        return false;
    }
    const int command = ls_symbols.command(connection);
    return (is_of_client(command) || command == LS_COM_SLAVE_SQL ||
            command == LS_COM_SLAVE_WORKER) &&
           ls_session_server_replicates();
}

static void suspect(uint64_t id)
{
    watch.suspects = ls_resize_array(watch.suspects, watch.count + 1, sizeof(id));
    watch.suspects[watch.count++] = id;
}

bool ls_outsiders_refuse_row(const void *handler)
{
    struct ls_piece name[2];

    if (!ls_outsiders_include_me() ||
        ls_open_table_name(handler, name) != LS_OPEN_TABLE_PERMANENT) {
        return false;
    }
    ls_mutex_lock(&lock);
    if (watch.is_running) {
        suspect(ls_server_connection_id());
    }
    ls_mutex_unlock(&lock);
    (void)ls_server_fail_statement(refusal);
    return true;
}

static void take_switch(void *is_on, const struct ls_own_row *row)
{
    *(bool *)is_on = row->values[0] != NULL && row->values[0][0] == '1';
}

/* The server's own threads write its tables, and those of INSERT DELAYED and init_file. A session
 * that has wsrep_on has begun while the global one was on. */
const char *ls_outsiders_refusal_of_lock(const char *user, const char *db)
{
    const struct ls_symbols *s = &ls_symbols;
    void *connection = ls_server_connection();

    if (connection == NULL || s->client_state == NULL || s->is_local == NULL ||
        s->replicates == NULL || !is_unjoined(connection) || !s->is_local(connection) ||
        ls_server_connection_id() == 0 || strcmp(db, "mysql") == 0 || user[0] == '\0' ||
        strcmp(user, "delayed") == 0 || strcmp(user, "boot") == 0) {
        return NULL;
    }
    bool is_on = s->replicates(connection);
    if (!is_on) {
        (void)ls_local_sql_ask("SELECT @@GLOBAL.wsrep_on", LS_PATIENT, take_switch, &is_on);
    }
    return is_on ? refusal : NULL;
}

static bool has_account(void *connection)
{
    struct ls_server_account a = {};

    ls_symbols.own_account(connection, &a, false);
    return a.user.length + a.host.length > 0;
}

static void close_connection(uint64_t id)
{
    char text[64];

    snprintf(text, sizeof(text), "KILL CONNECTION %llu", (unsigned long long)id);
    if (ls_local_sql_ask(text, LS_HURRIED, NULL, NULL) == 0) {
        ls_info("Closed connection %llu: it was opened while the global wsrep_on was off, or has "
                "turned that off, so its writes would not be replicated",
                (unsigned long long)id);
    }
}

/* Returns whether it must be examined again. One that is logging in has wsrep_on, unless it began
 * while the variable was off. One that has set it itself is closed only after a refusal. */
static bool examine(uint64_t id, bool was_suspect)
{
    void *connection = ls_symbols.find_connection((long long)id, false);

    if (connection == NULL) {
        return false;
    }
    const int command = ls_symbols.command(connection);
    const bool is_outside =
        is_unjoined(connection) && (was_suspect || !ls_symbols.replicates(connection));
    const bool closes = is_outside && command == LS_COM_SLEEP && has_account(connection);

    ls_symbols.unlock_kill(connection);
    if (closes) {
        close_connection(id);
    }
    return is_outside && (is_of_client(command) || command == LS_COM_CONNECT);
}

static void examine_all(uint64_t first, uint64_t last)
{
    ls_mutex_lock(&lock);
    uint64_t *suspects = watch.suspects;
    const size_t count = watch.count;
    watch.suspects = NULL;
    watch.count = 0;
    ls_mutex_unlock(&lock);
    for (uint64_t i = 0; i < count + last + 1 - first; i++) {
        const uint64_t id = i < count ? suspects[i] : first + i - count;

        if (examine(id, i < count)) {
            ls_mutex_lock(&lock);
            suspect(id);
            ls_mutex_unlock(&lock);
        }
    }
    free(suspects);
}

/* A connection has its id before it is in the server's list, so each waits for one more look. */
static void *run(void *arg)
{
    uint64_t examined = 0, known = 0;
    bool was_off = false;

    ls_mutex_lock(&lock);
    while (watch.is_running) {
        ls_cond_wait_until(&watch.changed, &lock, ls_clock_us() + LOOK_US);
        ls_mutex_unlock(&lock);
        if (!ls_session_server_replicates()) {
            was_off = true;
        } else if (*ls_symbols.started != 0 && !ls_server_is_shutting_down()) {
            const bool takes_all = was_off || known - examined <= ROUTINE_MAX;

            examine_all((takes_all ? examined : known - ROUTINE_MAX) + 1, known);
            was_off = false;
            examined = known;
        }
        (void)ls_connections_last_id(&known);
        ls_mutex_lock(&lock);
    }
    ls_mutex_unlock(&lock);
    return NULL;
}

void ls_outsiders_start(void)
{
    const struct ls_symbols *s = &ls_symbols;

    if (s->client_state == NULL || s->find_connection == NULL || s->unlock_kill == NULL ||
        s->command == NULL || s->replicates == NULL || s->own_account == NULL ||
        s->started == NULL) {
        return;
    }
    ls_cond_init(&watch.changed);
    ls_mutex_lock(&lock);
    watch.is_running = ls_thread_start(&watch.thread, "ls-outsiders", run, NULL);
    ls_mutex_unlock(&lock);
}

void ls_outsiders_stop(void)
{
    ls_mutex_lock(&lock);
    const bool was_running = watch.is_running;
    watch.is_running = false;
    ls_mutex_unlock(&lock);
    if (was_running) {
        ls_cond_signal(&watch.changed);
        ls_thread_join(watch.thread);
        ls_cond_destroy(&watch.changed);
        free(watch.suspects);
        watch.suspects = NULL;
        watch.count = 0;
    }
}
