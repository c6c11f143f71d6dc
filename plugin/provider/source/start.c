/* See start.h. */
#include "plugin/provider/source/start.h"

#include "plugin/provider/mariadb/server/abi/mirror.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/durability/async_replica.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/source/position.h"

#include "wsrep/base/logger.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 10'000;
#define POLLS_BETWEEN_QUERIES 100
#define CORRECTION_ATTEMPTS 5

static struct {
    bool is_wanted; /* the connections are to be examined */
    bool is_held;   /* the server would have started them */
    bool has_thread;
    ls_thread thread;
} start;
static atomic_bool halted;

static void hold(void)
{
    if (ls_async_replica_known() && !ls_async_replica_server_has_started()) {
        start.is_wanted = true;
        start.is_held = start.is_held || ls_async_replica_hold();
        if (ls_async_replica_is_by_sql() && ls_source_position_doubt() != LS_SOURCE_SOUND) {
            ls_source_position_suspend(ls_mirror_may_have_source());
        }
    }
}

void ls_source_start_open(struct ls_provider *p)
{
    const bool has_followed = ls_source_position_open(p);

    if (!p->data.ended_clean) {
        ls_source_position_raise_doubt(LS_SOURCE_CRASHED, false);
    }
    if (has_followed || !p->data.ended_clean) {
        hold();
    }
}

void ls_source_start_close(void)
{
    ls_source_start_halt();
    ls_source_position_close();
    ls_source_position_suspend(false);
    memset(&start, 0, sizeof(start));
}

/* With these two settings the donor's appliers have kept the position. */
void ls_source_start_copied(void)
{
    const bool donor_has_it = ls_server_gtid_mode() && ls_server_has_binlog();

    ls_source_position_raise_doubt(donor_has_it ? LS_SOURCE_CRASHED : LS_SOURCE_UNKNOWN, false);
    hold();
}

void ls_source_start_storage_up(void)
{
    if (start.is_wanted && ls_server_gtid_mode()) {
        ls_async_replica_load_position();
    }
}

/* Returns false if the work is to end. */
static bool pause_for(unsigned polls)
{
    for (; !atomic_load(&halted) && !ls_server_is_shutting_down(); polls--) {
        if (polls == 0) {
            return true;
        }
        ls_thread_sleep(POLL_US);
    }
    return false;
}

/* Returns why the connection must stay stopped, and what to do; NULL: it may start. */
static const char *refusal(const struct ls_source_connection *c, enum ls_source_doubt doubt)
{
    bool is_atomic = false;

    if (doubt == LS_SOURCE_SOUND) {
        return NULL;
    }
    if (doubt == LS_SOURCE_UNKNOWN) {
        return "its position is unknown, as after an SST. Set gtid_slave_pos to the last "
               "transaction of the source that the cluster has, and run START SLAVE. With log_bin "
               "and wsrep_gtid_mode=ON on all nodes, an SST brings that position";
    }
    while (ls_local_sql_has_met_lock(ls_async_replica_position_is_atomic(&is_atomic)) &&
           pause_for(POLLS_BETWEEN_QUERIES)) {
    }
    if (!is_atomic) {
        return "a table mysql.gtid_slave_pos* is not InnoDB, so the position can be wrong after a "
               "crash. Compare gtid_slave_pos with the data, give that table ENGINE=InnoDB, and "
               "run START SLAVE";
    }
    return c->uses_gtid
               ? NULL
               : "after a crash, a position in the source's files can be behind the data. Check "
                 "gtid_slave_pos against the data, since a reconnect can have moved it ahead. Then "
                 "run: "
                 "CHANGE MASTER TO MASTER_USE_GTID=slave_pos; START SLAVE";
}

static void bar(void *ctx, struct ls_server_gtid position)
{
    ls_source_position_bar(position);
}

/* Starts the connections that may start, and leaves the others in the list. Returns their number.
 */
static size_t start_sound(struct ls_source_connection *list, size_t count)
{
    const enum ls_source_doubt doubt = ls_source_position_doubt();
    size_t refused = 0;

    for (size_t i = 0; i < count && doubt == LS_SOURCE_CRASHED; i++) {
        if (!list[i].uses_gtid && !list[i].applies) { /* an operator may start it as it is */
            (void)ls_async_replica_each_position(bar, NULL);
            break;
        }
    }
    for (size_t i = 0; i < count; i++) {
        const char *why = list[i].applies ? NULL : refusal(&list[i], doubt);
        const unsigned error = why == NULL && start.is_held ? ls_async_replica_start(&list[i]) : 0;

        if (why != NULL) {
            ls_error_log("Replication from the source '%s' does not start, because it could apply "
                         "transactions twice: %s",
                         list[i].name, why);
            list[refused++] = list[i];
        } else if (error != 0) {
            ls_error_log(
                "Cannot start replication from the source '%s' (error %u). Run START SLAVE",
                list[i].name, error);
        }
    }
    return refused;
}

/* Removes the connections that an operator has started or deleted. Returns how many are left. */
static size_t keep_stopped(struct ls_source_connection *refused, size_t count)
{
    struct ls_source_connection *now;
    size_t now_count, left = 0;
    const bool is_known = ls_async_replica_list(&now, &now_count) == 0;

    for (size_t i = 0; i < count; i++) {
        bool is_stopped = !is_known;
        for (size_t j = 0; j < now_count; j++) {
            is_stopped |= strcmp(now[j].name, refused[i].name) == 0 && !now[j].applies;
        }
        if (is_stopped) {
            refused[left++] = refused[i];
        }
    }
    free(now);
    return left;
}

static bool all_use_gtid(const struct ls_source_connection *list, size_t count)
{
    while (count > 0 && list[count - 1].uses_gtid) {
        count--;
    }
    return count == 0;
}

static unsigned stop_all(void)
{
    return ls_local_sql_ask("STOP ALL SLAVES", LS_PATIENT, NULL, NULL);
}

/* SET GLOBAL gtid_slave_pos empties the table first, so the position is unknown meanwhile. */
static bool correct_position(bool lowers)
{
    const enum ls_source_doubt before = ls_source_position_doubt();

    ls_source_position_raise_doubt(LS_SOURCE_UNKNOWN, true);
    unsigned error = ls_replica_sql_correct(lowers);
    for (int i = 0; error != 0 && i < CORRECTION_ATTEMPTS && stop_all() == 0; i++) {
        error = ls_replica_sql_correct(lowers); /* an operator may have started a replica */
    }
    if (error != 0) {
        ls_error_log(
            "Cannot correct gtid_slave_pos (error %u), so replication stays stopped. Set it "
            "to the last transaction of the source that the cluster has, and run START SLAVE",
            error);
        return false;
    }
    ls_source_position_lower_doubt(before);
    ls_info("gtid_slave_pos is corrected");
    return true;
}

/* Puts a server that has started its replicas where one would be that has not. A connection by file
 * position has moved gtid_slave_pos by then, so only a write-set can tell where the data are. */
static void take_over(void)
{
    struct ls_source_connection *list = NULL;
    size_t count = 0;
    const bool is_sound =
        ls_source_position_doubt() == LS_SOURCE_SOUND && !ls_replica_sql_has_notes();

    while (!is_sound && ls_mirror_may_have_source() && !ls_replica_sql_server_accepts() &&
           pause_for(1)) {
    }
    if (is_sound) {
        start.is_held = false;
    } else if (ls_mirror_may_have_source() && pause_for(0)) {
        const bool is_stopped = stop_all() == 0 && ls_async_replica_list(&list, &count) == 0;
        const bool by_gtid = all_use_gtid(list, count);

        if (!is_stopped || !(ls_replica_sql_has_notes() ? correct_position(!by_gtid) : by_gtid)) {
            ls_source_position_raise_doubt(LS_SOURCE_UNKNOWN, true);
        }
    }
    free(list);
    ls_source_position_suspend(false);
}

static void *run(void *arg)
{
    struct ls_source_connection *list = NULL;
    size_t count = 0;

    while (!ls_async_replica_server_has_started()) {
        if (!pause_for(1)) {
            return NULL;
        }
    }
    if (start.is_held) {
        ls_async_replica_unhold();
    }
    if (ls_async_replica_is_by_sql()) {
        take_over();
    }
    const unsigned error = ls_async_replica_list(&list, &count);
    if (error != 0 && pause_for(0)) {
        ls_warn("Cannot list the asynchronous sources (error %u), so replication from them does "
                "not start. If this node has any, run START SLAVE",
                error);
    }
    count = error == 0 && pause_for(0) ? start_sound(list, count) : 0;
    if (count > 0) { /* also across a restart */
        ls_source_position_raise_doubt(LS_SOURCE_CRASHED, true);
    }
    while (count > 0 && pause_for(POLLS_BETWEEN_QUERIES)) {
        count = keep_stopped(list, count);
    }
    if (error == 0 && count == 0 && pause_for(0)) {
        ls_source_position_clear_doubt();
    }
    free(list);
    return NULL;
}

void ls_source_start_synced(void)
{
    if (start.is_wanted) {
        atomic_store(&halted, false);
        start.has_thread = ls_thread_start(&start.thread, "ls-source", run, NULL);
        start.is_wanted = !start.has_thread;
    }
}

void ls_source_start_halt(void)
{
    if (start.has_thread) {
        atomic_store(&halted, true);
        ls_thread_join(start.thread);
        start.has_thread = false;
    }
}
