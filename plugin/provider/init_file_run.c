/* See init_file_run.h. */
#include "plugin/provider/init_file_run.h"

#include "plugin/provider/mariadb/hooks/init_file.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/sql/own_client.h"
#include "plugin/provider/node/backup_hold.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/sql/init_script.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 10'000;
/* An operator, or the donor of an SST by mysqldump, needs SQL on a node that gets no further. */
constexpr int64_t STALL_US = 20'000'000;
constexpr int64_t EXTEND_US = 10'000'000;
constexpr int CONFLICT_ATTEMPTS = 30;
constexpr int64_t BACKOFF_US = 20'000;
/* Nodes that start together take turns, where named locks span the cluster. */
#define AWAIT_TURN "DO GET_LOCK('lockstep.init_file', 60)"

static atomic_bool is_stopped;
static ls_thread thread;
static bool has_thread;

static bool is_ending(void)
{
    return atomic_load(&is_stopped) || ls_server_is_shutting_down();
}

static void admit_clients(struct ls_provider *p)
{
    ls_backup_hold_suspend(false);
    while (ls_backup_hold_was_passed(p) && !is_ending()) {
        ls_thread_sleep(POLL_US);
    }
    ls_init_file_admit_clients();
}

static bool is_ready(struct ls_provider *p)
{
    return ls_init_file_was_synced() && atomic_load(&p->state.phase) >= LS_PHASE_SYNCED &&
           !ls_server_is_unready();
}

/* False: the server ends first. */
static bool await_ready(struct ls_provider *p)
{
    int64_t position = 0, moved_us = ls_clock_us(), extended_us = 0;
    bool holds_clients = true;

    while (!(ls_init_file_is_due() && is_ready(p)) && !is_ending()) {
        const int64_t now_us = ls_clock_us(), applied = ls_monitor_position(&p->apply_order);

        if (applied != position || !ls_init_file_is_due()) {
            position = applied;
            moved_us = now_us;
        } else if (holds_clients && now_us - moved_us > STALL_US) {
            ls_warn("This node is not Synced, and has applied nothing for %d s, so its init_file "
                    "has not run. It accepts connections now, and runs the file once it is Synced",
                    (int)(STALL_US / 1'000'000));
            admit_clients(p);
            holds_clients = false;
        }
        if (holds_clients && ls_init_file_is_due() && now_us - extended_us > EXTEND_US) {
            ls_server_extend_start();
            extended_us = now_us;
        }
        ls_thread_sleep(POLL_US);
    }
    return !is_ending();
}

/* Ends at the first error, as the server does. A single server has no conflicts, so a transaction
 * that loses one is repeated where that is known to be safe. */
static void execute_all(const struct ls_provider *p, struct ls_own_client *c)
{
    const struct ls_sql_text text = ls_init_file_text();
    struct ls_init_script script = ls_init_script_begin(&text), transaction = script;
    int attempts = 1;
    char *statement;

    while ((statement = ls_init_script_next(&script, c->in_transaction)) != NULL) {
        const unsigned error = ls_own_client_execute(c, statement, strlen(statement));

        free(statement);
        if (error == LS_ER_LOCK_DEADLOCK && script.can_repeat && attempts < CONFLICT_ATTEMPTS &&
            ls_own_client_execute(c, "ROLLBACK", strlen("ROLLBACK")) == 0) {
            ls_thread_sleep((int64_t)(ls_os_random() % (uint64_t)(BACKOFF_US * attempts++)));
            script = transaction;
        } else if (error == LS_ER_ERROR_DURING_COMMIT && ls_replica_is(p)) {
            ls_info("init_file: skipped the write in line %u, because this node is a replica",
                    script.first_line);
            script.can_repeat = false;
            transaction = script;
        } else if (error != 0) {
            ls_error_log("init_file: the statement in line %u has failed, and the rest of the file "
                         "is skipped. ERROR: %u  %s",
                         script.first_line, error, c->message);
            return;
        } else if (!c->in_transaction) {
            transaction = script;
            attempts = 1;
        }
    }
    if (script.is_cut_short) {
        ls_error_log("init_file: the statement in line %u has no delimiter at the end of a line, "
                     "and is skipped",
                     script.first_line);
    } else {
        ls_info("init_file has run to its end");
    }
}

static void *run(void *provider)
{
    struct ls_provider *p = provider;
    struct ls_own_client client;
    struct ls_error err = {};

    if (!await_ready(p)) {
        ls_info("init_file has not run, because the server ends before this node is Synced");
    } else if (ls_own_client_open(&client, &err) != LS_OK) {
        ls_error_log("init_file has not run: %s. Run its statements from a client", err.text);
    } else {
        ls_info("Running init_file as a client of the cluster");
        (void)ls_own_client_execute(&client, AWAIT_TURN, strlen(AWAIT_TURN));
        execute_all(p, &client);
        ls_own_client_close(&client);
    }
    admit_clients(p);
    ls_init_file_end();
    return NULL;
}

void ls_init_file_run_start(struct ls_provider *p)
{
    if (!ls_init_file_is_pending()) {
        return;
    }
    ls_backup_hold_suspend(true);
    has_thread = ls_thread_start(&thread, "ls-init-file", run, p);
    if (!has_thread) {
        ls_error_log("init_file will not run, because the system has no thread for it. Run its "
                     "statements from a client");
        ls_backup_hold_suspend(false);
        ls_init_file_end();
    }
}

void ls_init_file_run_stop(void)
{
    if (has_thread) {
        atomic_store(&is_stopped, true);
        ls_thread_join(thread);
        has_thread = false;
    }
}
