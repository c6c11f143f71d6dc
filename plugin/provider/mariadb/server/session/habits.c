/* See habits.h. */
#include "plugin/provider/mariadb/server/session/habits.h"

#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/guard_plugin.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/sql/statement.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/thread.h"

#include <stdlib.h>

/* The server replays an aborted commit after a stored program's statement, and not after one that
 * a plugin runs. */
static const char commit[] = "BEGIN NOT ATOMIC COMMIT AND NO CHAIN NO RELEASE; END";

constexpr size_t SESSION_BUCKETS = 256;

/* A session without patches. Only its own thread uses the fields after the id. */
static struct followed {
    struct followed *next;
    unsigned long connection_id;
    enum ls_habit habit;
    bool is_prepared;
    /* The SQL service would commit with sql_log_bin off, and no transaction can turn that on. So
     * this client of the service is made before the first one. NULL: there is none. */
    void *logged_client;
} *buckets[SESSION_BUCKETS];
static ls_mutex lock = LS_MUTEX_STATIC;

/* The lock is held. */
static struct followed **place_of(unsigned long connection_id)
{
    struct followed **at = &buckets[connection_id % SESSION_BUCKETS];

    while (*at != NULL && (*at)->connection_id != connection_id) {
        at = &(*at)->next;
    }
    return at;
}

static struct followed *own(void)
{
    const unsigned long connection_id = ls_server_connection_id();

    ls_mutex_lock(&lock);
    struct followed **at = place_of(connection_id);
    if (*at == NULL) {
        *at = ls_alloc(sizeof(**at));
        (*at)->connection_id = connection_id;
    }
    struct followed *found = *at;
    ls_mutex_unlock(&lock);
    return found;
}

enum ls_habit ls_habit_of_session(void)
{
    if (!ls_guard_plugin_is_needed()) {
        return ls_session_count(LS_COUNTED_BEGIN) != 0 ||
                       ls_session_count(LS_COUNTED_COMMIT) != 0 ||
                       ls_session_count(LS_COUNTED_SAVEPOINT) != 0
                   ? LS_HABIT_COMMITS
               : ls_session_count(LS_COUNTED_ROLLBACK) != 0 ? LS_HABIT_ROLLS_BACK
                                                            : LS_HABIT_NONE;
    }
    return ls_guard_plugin_is_running() ? own()->habit : LS_HABIT_COMMITS;
}

static void commit_without_patches(void)
{
    if (!ls_server_logs_session()) {
        (void)ls_own_session_query_here(commit, NULL, NULL);
    } else if (own()->logged_client != NULL) {
        (void)ls_service_client_execute(own()->logged_client, commit);
    }
}

/* The session has the error of its socket, or is about to get the answer to its reset. */
static void commit_with_patches(void)
{
    const struct ls_answer answer = ls_connection_take_answer(ls_server_connection());

    (void)ls_nested_execute_utf8(commit);
    ls_connection_put_answer(ls_server_connection(), &answer);
}

void ls_habit_commit_for_session(void)
{
    ls_client_socket_ignore(true);
    if (ls_guard_plugin_is_needed()) {
        commit_without_patches();
    } else {
        commit_with_patches();
    }
    ls_client_socket_ignore(false);
}

/* A compound statement begins with BEGIN too, so the session shows whether one was meant. */
void ls_habit_note_statement(const char *text, size_t len)
{
    if (ls_public_session_is_being_read()) {
        return;
    }
    const struct ls_lexer verb = ls_statement_of(text, len).at_verb;

    if (ls_server_has_begun() || ls_lexer_is(&verb, "COMMIT|SAVEPOINT")) {
        own()->habit = LS_HABIT_COMMITS;
    } else if (ls_lexer_is(&verb, "ROLLBACK") && own()->habit == LS_HABIT_NONE) {
        own()->habit = LS_HABIT_ROLLS_BACK;
    }
}

void ls_habit_prepare(void)
{
    uint64_t id = 0;

    if (!ls_server_autocommit_is_off() || ls_guarded_session_transaction(&id) ||
        ls_server_holds_table_locks() || !ls_own_session_known()) {
        return;
    }
    struct followed *f = own();

    if (!f->is_prepared && f->habit == LS_HABIT_NONE) {
        f->is_prepared = true; /* its query comes here too */
        f->logged_client = ls_service_client_open(true);
    }
}

void ls_habit_forget(unsigned long connection_id)
{
    ls_mutex_lock(&lock);
    struct followed **at = place_of(connection_id), *f = *at;
    if (f != NULL) {
        *at = f->next;
    }
    ls_mutex_unlock(&lock);
    if (f != NULL) {
        ls_service_client_close(f->logged_client);
        free(f);
    }
}
