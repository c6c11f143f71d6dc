"""The rows of `throughput`, in groups. Each group is printed as one table."""

import contextlib
from typing import Callable, NamedTuple

import everyday
import hardships
from forms import SysbenchForm

BINLOG = "log-bin=binlog\nlog-slave-updates"

# What the script `servers` gets for each kind of cluster.
KINDS = {
    "plain": {},
    "slow": {"BENCH_ONE_WAY_US": "250", "LS_SYNC_DELAY_US": "2000", "BENCH_ROWS": "100"},
    "2ms": {"BENCH_ONE_WAY_US": "1000"},
    "20ms": {"BENCH_ONE_WAY_US": "10000"},
    "far": {"BENCH_ONE_WAY_US": "5000", "LS_SYNC_DELAY_US": "2000"},
    "tls": {"BENCH_TLS": "yes"},
    "binlog": {"BENCH_CNF": BINLOG},
    "pool": {"BENCH_CNF": "thread-handling=pool-of-threads"},
    # With its default scan depth, InnoDB would keep emptying so small a pool.
    "cold": {"BENCH_ROWS": "200000", "BENCH_CNF": "innodb-buffer-pool-size=64M\ninnodb-lru-scan-depth=100\n"
                                                  "innodb-flush-method=O_DIRECT\ninnodb-doublewrite=0"},
}
IST = "ist"


class Row(NamedTuple):
    title: str
    clients: int = 48  # on all nodes together
    writers: str = "all"
    workload: str | type[everyday.Work] = "oltp_write_only"  # a script of sysbench, IST, or other work
    size: int = 0  # of an IST or of other work
    flush: int = 1
    sync_wait: int = 1
    kind: str = "plain"
    options: str = ""  # of Lockstep
    hardship: Callable[[SysbenchForm], contextlib.AbstractContextManager] = contextlib.nullcontext


def two_sizes(name: str, title: str, workload: str | type[everyday.Work], size: int) -> dict[str, Row]:
    return {name + suffix: Row(title.format(f"{size * times:,}"), 1, "one", workload, size * times)
            for suffix, times in (("", 1), ("-x10", 10))}


LOADS = {"client": Row("One client", 1, "one"), "node": Row("16 clients on one node", 16, "one"),
         "each": Row("16 clients on each node")}

MOSTLY_READS = Row("95 % reads, 16 clients on each node", workload="mostly_reads")

# A row with wsrep_sync_wait=0 affects its nodes for a minute, which `throughput` would wait out. So those come last.
SYSBENCH = {
    **LOADS,
    "each-flush0": Row("16 clients on each node, flush=0", flush=0),
    "orders": Row("Order entry, 16 clients on each node", workload="orders"),
    "updates": Row("One-row updates, 16 clients on each node", workload="oltp_update_non_index"),
    "mostly-reads": MOSTLY_READS,
    **{f"{name}-nowait": row._replace(title=f"{row.title}, `wsrep_sync_wait=0`", sync_wait=0)
       for name, row in LOADS.items()},
}
DISTANT_LOADS = {
    "update": Row("One-row updates, one client on each node", 3, workload="oltp_update_non_index"),
    "insert": Row("One-row inserts, one client on each node", 3, workload="inserts"),
    "read-write": Row("`oltp_read_write`, one client on each node", 3, workload="oltp_read_write"),
    "each": LOADS["each"],
    "mostly-reads": MOSTLY_READS,
}
DISTANCE = {f"{name}-{ms}ms": row._replace(title=f"{row.title}, {ms} ms apart", kind=f"{ms}ms")
            for ms in (2, 20) for name, row in DISTANT_LOADS.items()}
FEATURES = {kind: Row(f"16 clients on each node, {title}", kind=kind)
            for kind, title in {"tls": "TLS", "binlog": "`log_bin`", "pool": "thread pool"}.items()}
SLOW_DISK = {name: row._replace(kind="slow") for name, row in {
    "savepoints": Row("Savepoints, 16 clients", 16, "one", "savepoints"),
    "savepoints-client": Row("Savepoints, one client", 1, "one", "savepoints"),
    "slow-client": Row("One client inserts", 1, "one", everyday.Inserts, 1),
    "slow-client-flush2": Row("One client inserts, flush=2", 1, "one", everyday.Inserts, 1, flush=2),
    "hot": Row("8 clients update one row", 8, "one", everyday.HotRow),
    "hot-early": Row("8 clients update one row, `commit.early=yes`", 8, "one", everyday.HotRow,
                     options="commit.early=yes"),
}.items()}
EVERYDAY = {
    **two_sizes("inserts", "Rows, by `INSERT` of {} rows", everyday.Inserts, 100),
    **two_sizes("load-data", "Rows, by `LOAD DATA` of {} rows", everyday.LoadData, 5000),
    **two_sizes("dump", "Rows, from a dump of {} rows", everyday.Dump, 5000),
    **two_sizes("fulltext", "Rows with a `FULLTEXT` index, of {} words", everyday.Fulltext, 20),
    **two_sizes("blobs", "Rows with a `BLOB` of {} KB", everyday.Blobs, 100),
    **two_sizes("triggers", "Updates with a trigger, {} rows each", everyday.Triggers, 2),
    "reads": Row("Reads of one row, one client", 1, "one", "oltp_point_select"),
    "reads-x10": Row("Reads of one row, 10 clients on all nodes", 10, "all", "oltp_point_select"),
    **two_sizes("connects", "Connects with one query, {} at a time", everyday.Connects, 1),
}
SCHEMA = {
    **two_sizes("ddl", "`CREATE`, `ALTER` and `DROP TABLE`, {} columns", everyday.SmallDdl, 5),
    **two_sizes("objects", "Statements for views, routines and grants, {} of each", everyday.Objects, 5),
    **two_sizes("migration", "Tables, in a migration of {} with foreign keys", everyday.Migration, 50),
}
# `init` gives such a node a binary log, and no wsrep_sync_wait.
UNPATCHED = {f"unpatched-{name}": row._replace(kind="binlog", options="server.patches=no", sync_wait=0)
             for name, row in LOADS.items()}
REJOIN = two_sizes("ist", "Write-sets, in an IST of {} one-row updates", IST, 2000)
BESIDE_BASELINE = {
    "plain": LOADS["each"],
    "queries": Row("8 clients on a leader whose CPU is busy with other queries", 8, "one",
                   hardship=hardships.beside_queries),
    "queries-each": Row("The same, with the clients on all nodes", 8, hardship=hardships.beside_queries),
    "pinned": Row("Each node is pinned to one CPU", hardship=hardships.pinned),
    "throttled": Row("Each node has a CPU quota", hardship=hardships.throttled),
    "far": Row("2 ms more for a sync, 10 ms round trip", kind="far"),
    "cold": Row("Data of three times the buffer pool, 16 clients on one node", 16, "one", kind="cold"),
}

GROUPS = {"sysbench": SYSBENCH, "distance": DISTANCE, "features": FEATURES, "slow-disk": SLOW_DISK,
          "everyday": EVERYDAY, "schema": SCHEMA, "rejoin": REJOIN, "unpatched": UNPATCHED, "starved": BESIDE_BASELINE}
ROWS = {name: row for group in GROUPS.values() for name, row in group.items()}
