/* The table of all hooks. scripts/check-hooks checks that each row is complete. */
#include "plugin/provider/mariadb/hooks/hooks.h"

#include "plugin/provider/mariadb/hooks/alter_table.h"
#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/hooks/create_table.h"
#include "plugin/provider/mariadb/hooks/error_handler.h"
#include "plugin/provider/mariadb/hooks/event_job.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/hooks/local_writes.h"
#include "plugin/provider/mariadb/hooks/lock_priority.h"
#include "plugin/provider/mariadb/hooks/locking_reads.h"
#include "plugin/provider/mariadb/hooks/named_locks.h"
#include "plugin/provider/mariadb/hooks/read_lock.h"
#include "plugin/provider/mariadb/hooks/redo_write.h"
#include "plugin/provider/mariadb/hooks/row_search.h"
#include "plugin/provider/mariadb/hooks/sequence_ddl.h"
#include "plugin/provider/mariadb/hooks/sequence_values.h"
#include "plugin/provider/mariadb/hooks/stored_position.h"
#include "plugin/provider/mariadb/hooks/sync_callback.h"
#include "plugin/provider/mariadb/hooks/table_build.h"
#include "plugin/provider/mariadb/hooks/tc_log.h"
#include "plugin/provider/mariadb/server/abi/patches.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"

#include "wsrep/os/thread.h"

#include <stdio.h>
#include <string.h>

struct hook {
    const char *name;
    bool (*install)(void); /* verifies the place, and returns whether the hook is in it */
    enum ls_hook_stage stage;
    bool repeated; /* a starting server takes the place back, so each call installs it */
    ls_guarantee_set guarantees; /* which are reported as lost without it */
    const char *replaces, *purpose, *verified, *without;
    const char *check; /* of lockstepctl test-server, which fails without it */
};

static const struct hook hooks[] = {
    {.name = "alter-table",
     .install = ls_hook_alter_table,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_EQUAL_DDL | LS_FOR_TABLES,
     .replaces = "`Sql_cmd_alter_table::execute`",
     .purpose = "Completes an `ALTER TABLE`, or sorts its table, before it is replicated",
     .verified = "Exactly one slot of the exported virtual table has the function's address",
     .without = "An `ALTER TABLE` that numbers rows or calls `RAND()` is refused",
     .check = "equal-ddl"},
    {.name = "create-table",
     .install = ls_hook_create_table,
     .stage = LS_HOOKS_AT_INIT,
     .guarantees = LS_FOR_TABLES,
     .replaces = "`Sql_cmd_create_table::execute`",
     .purpose = "Converts or refuses a new MyISAM, Aria or MEMORY table, by "
                "`cluster.other_engines`. Without `log_bin`, sends the table of an asynchronous "
                "source's `CREATE TABLE ... SELECT`",
     .verified = "Exactly one slot of the exported virtual table has that exported function",
     .without = "Such a table is refused",
     .check = "transparent-tables"},
    {.name = "event-job",
     .install = ls_hook_event_job,
     .stage = LS_HOOKS_AT_INIT,
     .guarantees = LS_FOR_EVENTS,
     .replaces = "`Event_job_data::load_from_row`, and one call on that job's creation context",
     .purpose = "Lets a shared event run only on the writer, once its occurrence is claimed",
     .verified = "Exactly one slot of the exported virtual table has that exported function. Each "
                 "job's names lie in its own memory, and its context has the exported table",
     .without = "No shared event runs, and none can be created or altered",
     .check = "transparent-events"},
    {.name = "lock-priority",
     .install = ls_hook_lock_priority,
     .stage = LS_HOOKS_AT_INIT,
     .guarantees = LS_FOR_EQUAL_DDL | LS_FOR_DEADLOCK,
     .replaces = "`MDL_ticket::get_deadlock_weight`",
     .purpose = "Lets DDL and appliers win a deadlock of metadata locks",
     .verified = "Exactly one slot of the exported virtual table has the function's address",
     .without = "They can fail on one node, which is voted out",
     .check = "deadlock"},
    {.name = "statement-timer",
     .install = ls_hook_statement_timer,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_EQUAL_DDL,
     .replaces = "The callback of a connection's timer, during DDL, on appliers, and while a "
                 "commit waits for the binary log",
     .purpose =
         "Keeps `max_statement_time` from ending DDL, rows or a commit that the other nodes apply",
     .verified = "The connection has the address of `thd_kill_timeout`, followed by its own",
     .without = "DDL can time out on its origin alone, and a commit can abort its server",
     .check = "equal-ddl"},
    {.name = "sync-callback",
     .install = ls_hook_sync_callback,
     .stage = LS_HOOKS_AT_INIT,
     .repeated = true,
     .guarantees = LS_FOR_REPLACE | LS_FOR_DURABILITY,
     .replaces = "The callbacks around a file's sync",
     .purpose = "Notices `CREATE OR REPLACE TABLE` before it drops the table, and DDL where the "
                "data directory cannot be watched. Syncs new files between the steps of DDL",
     .verified = "The server's own function sets them",
     .without =
         "A failed replacement drops the table on one node, and a power cut can empty new files",
     .check = "replace"},
    {.name = "error-handler",
     .install = ls_hook_error_handler,
     .stage = LS_HOOKS_ENGINES_UP,
     .repeated = true,
     .guarantees = LS_FOR_REPLACE | LS_FOR_PURGE,
     .replaces = "`error_handler_hook`",
     .purpose = "Notices an applier's errors, a failed replacement, a refused connection and a "
                "killed purge thread. Carries out a refused `RELEASE_LOCK()`, and gives some "
                "errors their real cause",
     .verified = "The variable is exported",
     .without = "DDL can stop InnoDB's purge, and a failed replacement can go unnoticed",
     .check = "purge"},
    {.name = "binlog-commit",
     .install = ls_hook_binlog_commit,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_BINLOG,
     .replaces = "`MYSQL_BIN_LOG::log_and_order`",
     .purpose = "Tags Xids, and keeps re-applied write-sets out of the binary log",
     .verified = "Exactly one slot of the exported virtual table has the function's address, and "
                 "`mysql_bin_log` points to that table",
     .without = "`log_bin` forces `innodb_flush_log_at_trx_commit=1`",
     .check = "binlog"},
    {.name = "binlog-rollback",
     .install = ls_hook_binlog_rollback,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_ROLLBACK,
     .replaces = "`rollback` of the binary log's `handlerton`",
     .purpose = "Notices a `ROLLBACK TO` that takes back rows which a stream has sent",
     .verified = "The filled and empty slots are as expected. If `binlog_rollback` is exported, "
                 "this slot has it",
     .without = "With `log_bin`, the stream can stay open on the other nodes",
     .check = "binlog"},
    {.name = "innodb-rollback",
     .install = ls_hook_innodb_rollback,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_ROLLBACK,
     .replaces = "`rollback` of InnoDB's `handlerton`",
     .purpose =
         "Aborts a transaction whose failed statement cannot be taken back alike on all nodes",
     .verified = "It has the same place as in the binary log's",
     .without = "Rows of that statement stay on some nodes",
     .check = "rollback"},
    {.name = "innodb-commit",
     .install = ls_hook_innodb_commit,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_ROLLBACK,
     .replaces = "`commit` of InnoDB's `handlerton`",
     .purpose = "Notices that a statement has succeeded, read or written, and lets a commit do "
                "without InnoDB's sync",
     .verified = "It has the same place as in the binary log's",
     .without = "A later failed statement aborts its transaction needlessly, and commits keep "
                "InnoDB's sync",
     .check = "rollback"},
    {.name = "innodb-savepoint",
     .install = ls_hook_innodb_savepoint,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_ROLLBACK,
     .replaces = "`savepoint_set` of InnoDB's `handlerton`",
     .purpose =
         "Notices a savepoint that a trigger or function sets after its statement's first row",
     .verified = "It has the same place as in the binary log's",
     .without = "If that statement fails, the nodes keep different rows",
     .check = "rollback"},
    {.name = "table-build",
     .install = ls_hook_table_build,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_BUILD,
     .replaces = "`inplace_alter_table`, `extra`, `write_row`, `update_row` and `delete_row` of "
                 "InnoDB's `handler`",
     .purpose = "Lets an `ALTER TABLE` leave the order for its long work, and holds it before its "
                "last step. Refuses or corrects calls that the server would not replicate. Gives a "
                "later statement of a query its own time, and lets a dump lock sequences",
     .verified = "Four inherited functions stand at known distances from these slots, and the "
                 "statement's lock must fit at each call",
     .without = "A long `ALTER TABLE` stops all writes",
     .check = "build-ahead"},
    {.name = "generated-ids",
     .install = ls_hook_generated_ids,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_IDS,
     .replaces =
         "`write_row`, `update_row` and `get_auto_increment` of InnoDB's `handler`, and the "
         "last of a partitioned table's",
     .purpose =
         "Aborts a transaction whose generated id another node has used, and takes single ids "
         "in steps while other nodes insert. Refuses inserts that the server would not "
         "replicate",
     .verified = "Three inherited functions stand at known distances from these slots, and a new "
                 "handler has the known values before the field of the id",
     .without = "Ids count in steps, and some inserts are refused",
     .check = "transparent"},
    {.name = "local-writes",
     .install = ls_hook_local_writes,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_LOCAL_WRITES,
     .replaces = "`write_row`, `update_row`, `delete_row`, `delete_all_rows` and `external_lock` "
                 "of the other storage engines' handlers, and the update function of "
                 "`wsrep_OSU_method`",
     .purpose = "Refuses a client's write that would stay on its node, and RSU without `SUPER`",
     .verified = "Aria's exported functions stand at these distances from an inherited one. "
                 "Another variable has its exported update function at that place",
     .without = "Such a write gets OK, and one node has it",
     .check = "local-writes"},
    {.name = "stored-position",
     .install = ls_hook_stored_position,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_BUILD,
     .replaces = "`set_checkpoint` of InnoDB's `handlerton`",
     .purpose = "Keeps an applier from storing the old seqno of a table that it has built, or the "
                "seqno of rows that it will apply again",
     .verified = "The filled and empty slots are as expected, and the server has passed a position "
                 "through this one",
     .without = "A long `ALTER TABLE` stops all writes",
     .check = "build-ahead"},
    {.name = "row-search",
     .install = ls_hook_row_search,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_SEARCH,
     .replaces = "`rnd_init`, `rnd_next`, `index_init` and `external_lock` of InnoDB's `handler`, "
                 "and the first two of a partitioned table's",
     .purpose = "Lets an applier search a table without a key from its last hit on. Keeps writers "
                "out of a partitioned table that is copied. Makes the causal waits that the "
                "server omits",
     .verified = "The server has a row in `series.h`, and four inherited functions stand at known "
                 "distances from these slots",
     .without = "Each row takes a scan from the table's start, and on MariaDB 11 such a copy keeps "
                "writes that are rolled back",
     .check = "row-search"},
    {.name = "locking-reads",
     .install = ls_hook_locking_reads,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_ROW_LOCKS,
     .replaces = "The ten functions of InnoDB's `handler` that return a row, and its `unlock_row`, "
                 "`update_row`, `delete_row`, `external_lock` and `start_stmt`",
     .purpose = "Notes the rows that a transaction reads `FOR UPDATE`, updates or deletes",
     .verified = "The server has a row in `series.h`, and three inherited functions stand at known "
                 "distances from these slots",
     .without = "`FOR UPDATE` locks rows on its node only",
     .check = "transparent-rows"},
    {.name = "innodb-prepare",
     .install = ls_hook_innodb_prepare,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_SINGLE_SYNC,
     .replaces = "`prepare` of InnoDB's `handlerton`, and of the binary log's",
     .purpose = "Leaves out the prepare of a certified transaction, and so its sync. Keeps the "
                "Xids of unreplicated ones apart from seqnos",
     .verified = "The filled and empty slots are those of the server's series",
     .without = "With `log_bin` or a savepoint, commits keep InnoDB's sync",
     .check = "single-sync"},
    {.name = "tc-log",
     .install = ls_hook_tc_log,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_SINGLE_SYNC,
     .replaces = "`TC_LOG_MMAP::log_and_order` and `unlog`",
     .purpose = "Without `log_bin`, commits a transaction with a savepoint in one phase if it has "
                "changed InnoDB alone",
     .verified = "Exactly one slot of the exported virtual table has each function's address",
     .without = "A savepoint costs up to two more syncs",
     .check = "single-sync"},
    {.name = "read-lock",
     .install = ls_hook_read_lock,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_SINGLE_SYNC,
     .replaces = "The destructor of `MDL_ticket`",
     .purpose = "Syncs InnoDB when a session has taken a lock that blocks all commits, and notes "
                "which transactions are open. Shows `named-locks` the end of a lock. "
                "Notices DDL that the server does not replicate",
     .verified = "A slot of the exported virtual table has the address of that exported function",
     .without =
         "A snapshot can lack the last commits if its lock does not pause the provider. A node or "
         "a restore that starts from one can get an open transaction's MyISAM rows twice",
     .check = "single-sync"},
    {.name = "named-locks",
     .install = ls_hook_named_locks,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_LOCKS,
     .replaces = "`val_int` of `GET_LOCK()`, `RELEASE_LOCK()`, `IS_FREE_LOCK()` and "
                 "`IS_USED_LOCK()`",
     .purpose = "Asks the cluster for a named lock before the server takes its own",
     .verified = "Each slot has the address of that exported function, and those functions show "
                 "on stand-ins where an item keeps its arguments and its result",
     .without = "A named lock holds on its node only",
     .check = "transparent-locks"},
    {.name = "flush-setting",
     .install = ls_hook_flush_setting,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_SINGLE_SYNC,
     .replaces = "The storage and the update function of `innodb_flush_log_at_trx_commit`",
     .purpose = "Shows the user's value while InnoDB needs another one to write its redo log",
     .verified = "The plugin's layout has the known version, and the variable its name and type",
     .without = "The value 0 reads as 2 during such a write",
     .check = "single-sync"},
    {.name = "sequence-values",
     .install = ls_hook_sequence_values,
     .stage = LS_HOOKS_AT_INIT,
     .guarantees = LS_FOR_SEQUENCES,
     .replaces = "`val_int` of `Item_func_nextval` and `Item_func_setval`",
     .purpose = "Takes a sequence's values from a range that the cluster has given to this node",
     .verified = "One slot of each exported virtual table has a function of that name, and the C "
                 "library tells when a thread takes its own read-write lock",
     .without = "The node refuses to use a sequence",
     .check = "transparent-sequences"},
    {.name = "sequence-ddl",
     .install = ls_hook_sequence_ddl,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_SEQUENCES,
     .replaces = "`execute` of `Sql_cmd_create_sequence` and `Sql_cmd_alter_sequence`",
     .purpose = "Accepts a sequence with both a cache and an increment",
     .verified = "One slot of each exported virtual table has a function of that name",
     .without = "No member accepts such a sequence",
     .check = "transparent-sequences"},
    {.name = "redo-write",
     .install = ls_hook_redo_write,
     .stage = LS_HOOKS_ENGINES_UP,
     .guarantees = LS_FOR_REDO,
     .replaces = "The server's import of `pwrite64`",
     .purpose = "Clears the first block of a redo log buffer once InnoDB has written it",
     .verified = "Exactly one slot of the program's read-only tables has the function's address, "
                 "the server has a row in `series.h`, and the build has been checked",
     .without = "A crash recovery can apply old redo records again, as on a plain server",
     .check = "redo"},
};
#define HOOKS (sizeof(hooks) / sizeof(hooks[0]))

static ls_mutex lock = LS_MUTEX_STATIC;
static enum { UNTRIED, INSTALLED, MISSING } states[HOOKS];

static void note_missing_call(void *lost, const char *symbol, ls_guarantee_set guarantees)
{
    *(ls_guarantee_set *)lost |=
        strncmp(symbol, LS_VIRTUAL_TABLES, strlen(LS_VIRTUAL_TABLES)) != 0 ? guarantees : 0;
}

/* Whether the hook may be tried. One that serves only cluster.transparent calls the symbols of its
 * guarantee unchecked, and verifies only its virtual tables itself. */
static bool is_usable(const struct hook *h)
{
    ls_guarantee_set lost = 0;

    if ((h->guarantees & ~(ls_guarantee_set)LS_FOR_TRANSPARENT) == 0) {
        ls_symbols_each_missing(note_missing_call, &lost);
    }
    return ls_patches_permit(h->guarantees) && (lost & h->guarantees) == 0;
}

void ls_hooks_install(enum ls_hook_stage stage)
{
    ls_mutex_lock(&lock);
    for (size_t i = 0; i < HOOKS; i++) {
        if (hooks[i].stage <= stage && (states[i] == UNTRIED || hooks[i].repeated)) {
            states[i] = is_usable(&hooks[i]) && hooks[i].install() ? INSTALLED : MISSING;
        }
    }
    ls_mutex_unlock(&lock);
}

bool ls_hooks_have(const char *name)
{
    bool is_installed = false;

    ls_mutex_lock(&lock);
    for (size_t i = 0; i < HOOKS; i++) {
        is_installed |= states[i] == INSTALLED && strcmp(hooks[i].name, name) == 0;
    }
    ls_mutex_unlock(&lock);
    return is_installed;
}

void ls_hooks_each_missing(ls_missing_fn *fn, void *ctx)
{
    ls_mutex_lock(&lock);
    for (size_t i = 0; i < HOOKS; i++) {
        if (states[i] == MISSING) {
            char what[64];

            snprintf(what, sizeof(what), "hook %s", hooks[i].name);
            fn(ctx, what, hooks[i].guarantees);
        }
    }
    ls_mutex_unlock(&lock);
}
