/* See guarantees.h. */
#include "plugin/provider/mariadb/guarantees.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"

#include <string.h>

#define SEPARATORS ", \t\r\n"

const struct ls_guarantee_row ls_guarantees[] = {
    {LS_FOR_ROLLBACK, "rollback",
     "without log_bin, rows of a failed statement or savepoint stay on the other nodes", 0},
    {LS_FOR_ANSWERS, "answers",
     "after a conflict, a client may get OK for what was lost or done twice", LS_FOR_ROLLBACK},
    {LS_FOR_REFUSED_DDL, "refused-ddl", "DDL that this server refuses may run on the other nodes",
     0},
    {LS_FOR_REPLACE, "replace", "a failed CREATE OR REPLACE TABLE may drop a table on one node",
     LS_FOR_REFUSED_DDL},
    {LS_FOR_EQUAL_DDL, "equal-ddl", "some harmless DDL is refused, or differs between nodes",
     LS_FOR_REFUSED_DDL | LS_FOR_KILL},
    {LS_FOR_KILL, "kill", "killed DDL may hang, or run on the other nodes only", 0},
    {LS_FOR_BACKUP, "backup", "DDL during a mariabackup SST from this node may corrupt the joiner",
     0},
    {LS_FOR_DURABILITY, "durability",
     "a crash may lose commits on this node unless innodb_flush_log_at_trx_commit=1", 0},
    {LS_FOR_GTID, "gtid", "with wsrep_gtid_mode, a restarted node may use another GTID domain", 0},
    {LS_FOR_DEADLOCK, "deadlock", "a LOCK TABLES session can hang this node until it is restarted",
     LS_FOR_ALTER},
    {LS_FOR_STREAMS, "streams", "DDL may hang on a streaming transaction of another node", 0},
    {LS_FOR_DIGESTS, "digests", "definitions that differ after DDL are not reported", 0},
    {LS_FOR_KEYS, "keys", "concurrent writes to one table on different nodes always conflict", 0},
    {LS_FOR_PURGE, "purge", "DDL may stop InnoDB's purge, and memory then grows", 0},
    {LS_FOR_IDS, "transparent", "cluster.transparent is refused, or ids count in steps here",
     LS_FOR_ROLLBACK | LS_FOR_KEYS},
    {LS_FOR_LOCKS, "transparent-locks", "cluster.transparent is refused, or named locks are local",
     LS_FOR_DEADLOCK | LS_FOR_EQUAL_DDL},
    {LS_FOR_ROW_LOCKS, "transparent-rows", "SELECT ... FOR UPDATE locks rows on this node only",
     LS_FOR_IDS | LS_FOR_SEARCH},
    {LS_FOR_SEQUENCES, "transparent-sequences",
     "cluster.transparent is refused, or sequences are limited", LS_FOR_KEYS | LS_FOR_EQUAL_DDL},
    {LS_FOR_TABLES, "transparent-tables", "cluster.transparent is refused, or MyISAM tables are",
     LS_FOR_EQUAL_DDL},
    {LS_FOR_EVENTS, "transparent-events",
     "cluster.transparent is refused, or no shared event runs here", LS_FOR_EQUAL_DDL},
    {LS_FOR_LOCAL_WRITES, "local-writes", "a write outside InnoDB may get OK and stay on this node",
     LS_FOR_REPLACE | LS_FOR_SEARCH | LS_FOR_PURGE | LS_FOR_BINLOG | LS_FOR_GTID},
    {LS_FOR_TRIGGERS, "triggers", "CREATE TRIGGER under writers may fail on this node only", 0},
    {LS_FOR_ALTER, "alter", "lockstepctl alter may hold up commits for seconds, again and again",
     0},
    {LS_FOR_BUILD, "build-ahead", "a long ALTER TABLE stops all writes, and KILL does not end it",
     LS_FOR_ALTER | LS_FOR_DEADLOCK | LS_FOR_KILL | LS_FOR_REFUSED_DDL},
    {LS_FOR_RECOVERY, "recovery",
     "a crash may cost an SST, or repeat a transaction of an asynchronous source", 0},
    {LS_FOR_LOCK_RETRY, "lock-retry", "an applier may wait for innodb_lock_wait_timeout", 0},
    {LS_FOR_EARLY_REFUSAL, "early-refusal",
     "without quorum, new statements wait for evs.suspect_timeout", 0},
    {LS_FOR_READ_ONLY, "read-only", "a read_only node may stay the leader, leaving no writer", 0},
    {LS_FOR_BINLOG, "binlog", "log_bin forces innodb_flush_log_at_trx_commit=1", LS_FOR_DURABILITY},
    {LS_FOR_SINGLE_SYNC, "single-sync", "a commit also waits for InnoDB's sync",
     LS_FOR_ROLLBACK | LS_FOR_DURABILITY | LS_FOR_RECOVERY | LS_FOR_BINLOG},
    {LS_FOR_SEARCH, "row-search", "a statement on a table without a key applies in quadratic time",
     LS_FOR_ALTER | LS_FOR_DEADLOCK},
    {LS_FOR_WAITS, "waits", "a waiting commit holds up the thread pool and KILL", 0},
    {LS_FOR_REDO, "redo",
     "a crash may, rarely, double or lose rows on this node, as on a plain server",
     LS_FOR_DURABILITY},
    {0},
};

static ls_guarantee_set named_in(const char *list)
{
    ls_guarantee_set named = 0;

    for (list += strspn(list, SEPARATORS); *list != '\0'; list += strspn(list, SEPARATORS)) {
        const size_t len = strcspn(list, SEPARATORS);

        for (const struct ls_guarantee_row *g = ls_guarantees; g->name != NULL; g++) {
            named |= strlen(g->name) == len && memcmp(g->name, list, len) == 0 ? g->bit : 0;
        }
        list += len;
    }
    return named;
}

ls_guarantee_set ls_guarantees_complete_in(const char *list)
{
    ls_guarantee_set complete = named_in(list), before = 0;

    while (complete != before) {
        before = complete;
        for (const struct ls_guarantee_row *g = ls_guarantees; g->name != NULL; g++) {
            complete &= (g->needs & ~complete) != 0 ? ~g->bit : LS_PATCHES_ALL;
        }
    }
    return complete;
}
