/* The table of all hooks. A *hook* installs the wrappers of some slots (server/abi/slot_table.h),
 * or begins to use those of `handler`. scripts/check-hooks checks that each row is complete. */
#include "plugin/provider/mariadb/hooks/hooks.h"

#include "plugin/provider/mariadb/hooks/alter_table.h"
#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/hooks/create_table.h"
#include "plugin/provider/mariadb/hooks/error_handler.h"
#include "plugin/provider/mariadb/hooks/event_job.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/hooks/generated_ids.h"
#include "plugin/provider/mariadb/hooks/handler.h"
#include "plugin/provider/mariadb/hooks/local_writes.h"
#include "plugin/provider/mariadb/hooks/locking_reads.h"
#include "plugin/provider/mariadb/hooks/named_locks.h"
#include "plugin/provider/mariadb/hooks/own_time.h"
#include "plugin/provider/mariadb/hooks/prepared_statement.h"
#include "plugin/provider/mariadb/hooks/read_lock.h"
#include "plugin/provider/mariadb/hooks/redo_write.h"
#include "plugin/provider/mariadb/hooks/reset.h"
#include "plugin/provider/mariadb/hooks/row_search.h"
#include "plugin/provider/mariadb/hooks/sequence_statements.h"
#include "plugin/provider/mariadb/hooks/sequence_values.h"
#include "plugin/provider/mariadb/hooks/session_end.h"
#include "plugin/provider/mariadb/hooks/stored_position.h"
#include "plugin/provider/mariadb/hooks/sync_callback.h"
#include "plugin/provider/mariadb/hooks/table_build.h"
#include "plugin/provider/mariadb/hooks/tc_log.h"
#include "plugin/provider/mariadb/hooks/trigger_event.h"
#include "plugin/provider/mariadb/server/abi/patches.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"

#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdio.h>

struct hook {
    const char *name;
    bool (*install)(void); /* verifies the place, and returns whether the hook is in it */
    enum ls_hook_stage stage;
    bool repeated; /* a starting server takes the place back, so each call installs it */
    unsigned set;  /* of patches; 0: it comes with the safety patches, which do not need it */
    const char *purpose, *verified;
    const char *check; /* of lockstepctl test-server, which fails without it */
};

static const struct hook hooks[] = {
    {.name = "alter-table",
     .install = ls_hook_alter_table,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SAFETY,
     .purpose = "Completes an `ALTER TABLE`, or sorts its table, before it is replicated",
     .verified = "Exactly one slot of the exported virtual table has the function's address",
     .check = "equal-ddl"},
    {.name = "create-table",
     .install = ls_hook_create_table,
     .stage = LS_HOOKS_AT_INIT,
     .set = LS_FOR_SAFETY,
     .purpose = "Converts or refuses a new MyISAM, Aria or MEMORY table, by "
                "`cluster.other_engines`. Without `log_bin`, sends the table of an asynchronous "
                "source's `CREATE TABLE ... SELECT`",
     .verified = "Exactly one slot of the exported virtual table has that exported function",
     .check = "transparent-tables"},
    {.name = "prepared-statement",
     .install = ls_hook_prepared_statement,
     .stage = LS_HOOKS_AT_INIT,
     .set = LS_FOR_SAFETY,
     .purpose = "Notes the settings under which DDL is prepared. Has the values of parameters put "
                "into an ordered write",
     .verified = "Exactly one slot of the exported virtual table has that exported function",
     .check = "equal-ddl"},
    {.name = "reset",
     .install = ls_hook_reset,
     .stage = LS_HOOKS_AT_INIT,
     .set = LS_FOR_SAFETY,
     .purpose = "Keeps the causal waits of a connection that a pool has reset",
     .verified = "Exactly one slot of the exported virtual table has that exported function",
     .check = "waits"},
    {.name = "session-end",
     .install = ls_hook_session_end,
     .stage = LS_HOOKS_AT_INIT,
     .set = LS_FOR_SAFETY,
     .purpose = "Commits the rows of converted tables for a client that leaves without a commit",
     .verified = "Exactly one slot of the exported virtual table has that exported function",
     .check = "local-writes"},
    {.name = "event-job",
     .install = ls_hook_event_job,
     .stage = LS_HOOKS_AT_INIT,
     .set = LS_FOR_TRANSPARENT,
     .purpose = "Lets a shared event run only on the writer, once its occurrence is claimed",
     .verified = "Exactly one slot of the exported virtual table has that exported function. Each "
                 "job's names lie in its own memory, and its context has the exported table",
     .check = "transparent-events"},
    {.name = "lock-priority",
     .install = ls_hook_lock_priority,
     .stage = LS_HOOKS_AT_INIT,
     .set = LS_FOR_SAFETY,
     .purpose = "Lets DDL and appliers win a deadlock of metadata locks",
     .verified = "Exactly one slot of the exported virtual table has the function's address",
     .check = "deadlock"},
    {.name = "statement-timer",
     .install = ls_hook_statement_timer,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SAFETY,
     .purpose =
         "Keeps `max_statement_time` from ending DDL, rows or a commit that the other nodes apply",
     .verified = "The connection has the address of `thd_kill_timeout`, followed by its own",
     .check = "equal-ddl"},
    {.name = "sync-callback",
     .install = ls_hook_sync_callback,
     .stage = LS_HOOKS_AT_INIT,
     .repeated = true,
     .set = LS_FOR_SAFETY,
     .purpose = "Notices `CREATE OR REPLACE TABLE` before it drops the table, and DDL where the "
                "data directory cannot be watched. Syncs new files between the steps of DDL",
     .verified = "The server's own function sets them",
     .check = "replace"},
    {.name = "error-handler",
     .install = ls_hook_error_handler,
     .stage = LS_HOOKS_ENGINES_UP,
     .repeated = true,
     .set = LS_FOR_SAFETY,
     .purpose = "Notices an applier's errors, a failed replacement, a refused connection and a "
                "killed purge thread. Carries out a refused `RELEASE_LOCK()`, and gives some "
                "errors their real cause",
     .verified = "The variable is exported",
     .check = "purge"},
    {.name = "binlog-commit",
     .install = ls_hook_binlog_commit,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SAFETY,
     .purpose = "Tags Xids, and keeps re-applied write-sets out of the binary log",
     .verified = "Exactly one slot of the exported virtual table has the function's address, and "
                 "`mysql_bin_log` points to that table",
     .check = "binlog"},
    {.name = "binlog-rollback",
     .install = ls_hook_binlog_rollback,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SAFETY,
     .purpose = "Notices a `ROLLBACK TO` that takes back rows which a stream has sent",
     .verified = "The filled and empty slots are as expected. If `binlog_rollback` is exported, "
                 "this slot has it",
     .check = "binlog"},
    {.name = "innodb-rollback",
     .install = ls_hook_innodb_rollback,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SAFETY,
     .purpose =
         "Aborts a transaction whose failed statement cannot be taken back alike on all nodes",
     .verified = "It has the same place as in the binary log's",
     .check = "rollback"},
    {.name = "innodb-commit",
     .install = ls_hook_innodb_commit,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SAFETY,
     .purpose = "Notices that a statement has succeeded, read or written. With `innodb-prepare`, "
                "lets a commit do without InnoDB's sync",
     .verified = "It has the same place as in the binary log's",
     .check = "rollback"},
    {.name = "innodb-savepoint",
     .install = ls_hook_innodb_savepoint,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SAFETY,
     .purpose =
         "Notices a savepoint that a trigger or function sets after its statement's first row",
     .verified = "It has the same place as in the binary log's",
     .check = "rollback"},
    {.name = "handler",
     .install = ls_hook_handler,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SAFETY,
     .purpose =
         "Refuses or corrects rows that the server would not replicate, and makes the causal waits "
         "that it omits. Keeps writers out of a partitioned table that is copied, and lets a dump "
         "lock sequences",
     .verified = "Seven inherited functions stand at known distances from these slots, and a new "
                 "handler has the known values before the field of the id",
     .check = "answers"},
    {.name = "table-build",
     .install = ls_hook_table_build,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SPEED,
     .purpose = "Lets an `ALTER TABLE` leave the order for its long work, and holds it before its "
                "last step",
     .verified = "It uses the slots of `handler`. The statement's lock must fit at each call",
     .check = "build-ahead"},
    {.name = "generated-ids",
     .install = ls_hook_generated_ids,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_TRANSPARENT,
     .purpose = "Aborts a transaction whose generated id another node has used, and takes single "
                "ids in steps while other nodes insert",
     .verified = "It uses the slots of `handler`",
     .check = "transparent"},
    {.name = "local-writes",
     .install = ls_hook_local_writes,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SAFETY,
     .purpose =
         "Orders a client's write outside InnoDB, or refuses it. Refuses RSU without `SUPER`",
     .verified = "Aria's exported functions stand at these distances from an inherited one. "
                 "Another variable has its exported update function at that place",
     .check = "local-writes"},
    {.name = "stored-position",
     .install = ls_hook_stored_position,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SAFETY,
     .purpose = "Keeps an applier from storing the old seqno of a table that it has built, or the "
                "seqno of rows that it will apply again",
     .verified = "The filled and empty slots are as expected, and the server has passed a position "
                 "through this one",
     .check = "build-ahead"},
    {.name = "row-search",
     .install = ls_hook_row_search,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SPEED,
     .purpose = "Lets an applier search a table without a key from its last hit on",
     .verified = "It uses the slots of `handler`",
     .check = "row-search"},
    {.name = "locking-reads",
     .install = ls_hook_locking_reads,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_TRANSPARENT,
     .purpose = "Notes the rows that a transaction reads `FOR UPDATE`, updates or deletes",
     .verified =
         "It uses the slots of `handler`. A new handler has no buffers where the series keeps them",
     .check = "transparent-rows"},
    {.name = "innodb-prepare",
     .install = ls_hook_innodb_prepare,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SPEED,
     .purpose = "Leaves out the prepare of a certified transaction, and so its sync. Keeps the "
                "Xids of unreplicated ones apart from seqnos",
     .verified = "The filled and empty slots are those of the server's series",
     .check = "single-sync"},
    {.name = "tc-log",
     .install = ls_hook_tc_log,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SPEED,
     .purpose = "Without `log_bin`, commits a transaction with a savepoint in one phase if it has "
                "changed InnoDB alone",
     .verified = "Exactly one slot of the exported virtual table has each function's address",
     .check = "single-sync"},
    {.name = "read-lock",
     .install = ls_hook_read_lock,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SAFETY,
     .purpose = "Syncs InnoDB when a session has taken a lock that blocks all commits, and notes "
                "which transactions are open. Shows `named-locks` the end of a lock. "
                "Notices DDL that the server does not replicate",
     .verified = "A slot of the exported virtual table has the address of that exported function",
     .check = "single-sync"},
    {.name = "named-locks",
     .install = ls_hook_named_locks,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_TRANSPARENT,
     .purpose = "Asks the cluster for a named lock before the server takes its own",
     .verified = "Each slot has the address of that exported function, and those functions show "
                 "on stand-ins where an item keeps its arguments and its result",
     .check = "transparent-locks"},
    {.name = "flush-setting",
     .install = ls_hook_flush_setting,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_SPEED,
     .purpose = "Shows the user's value while InnoDB needs another one to write its redo log",
     .verified = "The plugin's layout has the known version, and the variable its name and type",
     .check = "single-sync"},
    {.name = "sequence-values",
     .install = ls_hook_sequence_values,
     .stage = LS_HOOKS_AT_INIT,
     .set = LS_FOR_TRANSPARENT,
     .purpose = "Takes a sequence's values from a range that the cluster has given to this node",
     .verified = "One slot of each exported virtual table has a function of that name, and the C "
                 "library tells when a thread takes its own read-write lock",
     .check = "transparent-sequences"},
    {.name = "sequence-ddl",
     .install = ls_hook_sequence_ddl,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = LS_FOR_TRANSPARENT,
     .purpose = "Accepts a sequence with both a cache and an increment",
     .verified = "One slot of each exported virtual table has a function of that name",
     .check = "transparent-sequences"},
    {.name = "own-time",
     .install = ls_hook_own_time,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = 0,
     .purpose = "Gives each statement of a query its own time",
     .verified = "The series' row has the slot, and the wrapper acts only if its first argument "
                 "lies in the connection",
     .check = "waits"},
    {.name = "trigger-event",
     .install = ls_hook_trigger_event,
     .stage = LS_HOOKS_AT_INIT,
     .set = 0,
     .purpose =
         "Lets `INSERTING`, `UPDATING` and `DELETING` ask the connection that runs the trigger",
     .verified = "Exactly one slot of the exported virtual table has that exported function, and "
                 "each item has the known values around its connection",
     .check = "triggers"},
    {.name = "redo-write",
     .install = ls_hook_redo_write,
     .stage = LS_HOOKS_ENGINES_UP,
     .set = 0,
     .purpose = "Clears the first block of a redo log buffer once InnoDB has written it",
     .verified = "Exactly one slot of the program's read-only tables has the function's address, "
                 "the server has a row in `series.h`, and the build has been checked",
     .check = "redo"},
};
#define HOOKS (sizeof(hooks) / sizeof(hooks[0]))

static ls_mutex lock = LS_MUTEX_STATIC;
static enum { UNTRIED, INSTALLED, MISSING } states[HOOKS];

static atomic_bool are_installed;

/* A hook may call the symbols of its set unchecked. A failed check of a layout takes some out. */
static void note_lost(void *lost, const char *symbol, unsigned sets)
{
    *(unsigned *)lost |= sets;
}

void ls_hooks_install(enum ls_hook_stage stage)
{
    unsigned lost = 0;

    ls_symbols_each_missing(note_lost, &lost);
    const unsigned sets = ls_patch_sets_usable(ls_patches_chosen() & ~lost);

    ls_mutex_lock(&lock);
    for (size_t i = 0; i < HOOKS; i++) {
        if ((sets & (hooks[i].set != 0 ? hooks[i].set : LS_FOR_SAFETY)) != 0 &&
            hooks[i].stage <= stage && (states[i] == UNTRIED || hooks[i].repeated)) {
            states[i] = hooks[i].install() ? INSTALLED : MISSING;
        }
    }
    ls_mutex_unlock(&lock);
    if (stage == LS_HOOKS_ENGINES_UP) {
        atomic_store(&are_installed, true);
    }
}

bool ls_hooks_have(enum ls_patch_set set)
{
    return ls_patches_have(set) && atomic_load(&are_installed);
}

void ls_hooks_each_missing(ls_missing_fn *fn, void *ctx)
{
    ls_mutex_lock(&lock);
    for (size_t i = 0; i < HOOKS; i++) {
        if (states[i] == MISSING) {
            char what[64];

            snprintf(what, sizeof(what), "hook %s", hooks[i].name);
            fn(ctx, what, hooks[i].set);
        }
    }
    ls_mutex_unlock(&lock);
}
