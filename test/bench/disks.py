"""The part `disks` of `settings`: small commits and causal reads, with and without log_bin, on this machine's disk and
on one that syncs like a cloud volume. Rows share their clusters and measurements. Each measurement is appended to a
file at once, and one that the file has is not repeated, so a run can be stopped and continued."""

import argparse
import contextlib
import fnmatch
import itertools
import json
import os
import shutil
import statistics
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import disturbance
import pairs
from forms import Side, SysbenchForm
from harness import ROOT, Failure
from harness.sqlclient import Connection, SqlError

NAME = "disks"
ONE_WAY_US = 250
WARM_SECONDS = 0.5
CATCH_UP_SECONDS = 30
BINLOG = ("log-bin=binlog", "log-slave-updates")
GALERAS = "cluster.guarantees=galera"
EARLY = "commit.early=yes"
UNMANAGED = "cluster.managed=no"

LOADS = {"insert": "One client inserts", "hot": "8 clients update one row", "many": "16 clients insert",
         "each": "One client on each node inserts",
         "read": "One client reads with `wsrep_sync_wait=1`"}
CLIENTS = {"insert": 1, "hot": 8, "many": 16, "each": 3, "read": 1}


class Setting(NamedTuple):
    title: str
    binlog: bool
    galera_flush: int
    flush: int
    options: str = ""
    sync_binlog: int = 0


SETTINGS = {
    "flush1": Setting("flush=1", False, 1, 1),
    "flush2": Setting("flush=2", False, 2, 2),
    "safe": Setting("Equal safety: galera-4 with flush=1, Lockstep with flush=2", False, 1, 2),
    "flush1-galera": Setting(f"flush=1, `{GALERAS}`", False, 1, 1, GALERAS),
    "flush2-galera": Setting(f"flush=2, `{GALERAS}`", False, 2, 2, GALERAS),
    "flush1-early": Setting(f"flush=1, `{EARLY}`", False, 1, 1, EARLY),
    "safe-unmanaged": Setting(f"Equal safety, `{UNMANAGED}`", False, 1, 2, UNMANAGED),
    "binlog1": Setting("`log_bin`, flush=1", True, 1, 1),
    "synced-binlog1": Setting("`log_bin`, `sync_binlog=1`, flush=1", True, 1, 1, sync_binlog=1),
    "binlog2": Setting("`log_bin`, flush=2", True, 2, 2),
    "binlog-safe": Setting("`log_bin`, equal safety", True, 1, 2),
    "binlog1-galera": Setting(f"`log_bin`, flush=1, `{GALERAS}`", True, 1, 1, GALERAS),
    "binlog2-galera": Setting(f"`log_bin`, flush=2, `{GALERAS}`", True, 2, 2, GALERAS),
}


class Cluster(NamedTuple):
    disk: str
    provider: str
    binlog: bool
    options: str


class Run(NamedTuple):
    """One side of a row."""

    cluster: Cluster
    flush: int
    load: str
    sync_binlog: int

    def key(self, pair: int) -> str:
        return json.dumps([*self.cluster, self.flush, self.load, self.sync_binlog, pair])


def sides(row: str) -> tuple[Run, Run]:
    disk, name, load = row.split("/")
    setting = SETTINGS[name]
    return (Run(Cluster(disk, "galera", setting.binlog, ""), setting.galera_flush, load, setting.sync_binlog),
            Run(Cluster(disk, "lockstep", setting.binlog, setting.options), setting.flush, load, setting.sync_binlog))


def expand(patterns: list[str]) -> list[str]:
    """The rows DISK/SETTING/LOAD that match, in the order of the patterns. No setting of a flush changes a read."""
    rows = [f"{disk}/{name}/{load}" for disk in ("cloud", "serial", "local") for load in LOADS for name in SETTINGS
            if load != "read" or name.startswith("binlog2")]
    for pattern in patterns:
        if not fnmatch.filter(rows, pattern):
            raise Failure(f"no row matches {pattern}. A row is cloud, serial or local/{' or '.join(SETTINGS)}/"
                          f"{' or '.join(LOADS)}")
    return list(dict.fromkeys(row for pattern in patterns for row in fnmatch.filter(rows, pattern)))


# The most important first.
DEFAULT_ROWS = ["cloud/flush[12]/insert", "cloud/*1/each", "cloud/flush1/hot", "cloud/flush1-early/hot",
                "cloud/binlog1/hot", "cloud/synced-binlog1/insert", "cloud/binlog[12]/insert",
                "cloud/binlog2-galera/insert", "cloud/*/read",
                "local/binlog[12]/insert", "cloud/binlog[12]/hot", "cloud/binlog2-galera/hot",
                "cloud/binlog1-galera/insert", "cloud/flush[12]/hot", "*/binlog-safe/many", "local/binlog2-galera/*",
                "*/binlog*/*", "*"]


class Servers(SysbenchForm):
    """Clients write to node 1, which leads a Lockstep cluster, or to each node. They read on node 2."""

    def __init__(self, side: Side) -> None:
        super().__init__(side)
        self.ids = itertools.count(1)
        self.nodes = [Connection(socket) for socket in self.sockets]
        self.nodes[0].execute("CREATE TABLE bench.small (id INT PRIMARY KEY, n INT NOT NULL DEFAULT 0)")
        self.nodes[0].execute("INSERT INTO bench.small (id) VALUES (0)")
        for node in self.nodes:
            node.execute("SET wsrep_sync_wait=15")
            node.execute("SHOW CREATE TABLE bench.small")
            node.execute("SET GLOBAL wsrep_slave_threads=4, SESSION wsrep_sync_wait=0")

    def await_equal(self) -> None:
        """Without wsrep_sync_wait: a read lease would stop the early commits of the next measurement. Without a
        query: its commits would wait for every node, as for one with reading clients."""
        end = time.monotonic() + CATCH_UP_SECONDS
        while len({str(node.execute("CHECKSUM TABLE bench.small")) for node in self.nodes}) != 1:
            if time.monotonic() > end:
                raise Failure("the tables of the servers differ")
            time.sleep(0.02)

    def statement(self, load: str) -> str:
        if load == "read":
            return "SELECT n FROM bench.small WHERE id = 0"
        if load == "hot":
            return "UPDATE bench.small SET n = n + 1 WHERE id = 0"
        return f"INSERT INTO bench.small (id) VALUES ({next(self.ids)})"

    def rate(self, run: Run, seconds: int) -> float:
        def client(connection: Connection) -> int:
            done = 0
            while time.monotonic() < end:
                connection.execute(self.statement(run.load))
                done += begin <= time.monotonic() < end
            connection.close()
            return done

        for node in self.nodes:
            node.execute(f"SET GLOBAL innodb_flush_log_at_trx_commit={run.flush}, GLOBAL sync_binlog={run.sync_binlog}")
        connections = [Connection(self.sockets[i if run.load == "each" else run.load == "read"])
                       for i in range(CLIENTS[run.load])]
        for connection in connections:
            connection.execute(f"SET wsrep_sync_wait={int(run.load == 'read')}")
        begin = time.monotonic() + WARM_SECONDS
        end = begin + seconds
        with ThreadPoolExecutor(len(connections)) as pool:
            done = sum(pool.map(client, connections))
        self.await_equal()
        if done == 0:
            raise Failure("no statement has ended")
        return done / seconds


class Results:
    """A line of JSON for each measurement. Those of another length or delay do not count, and disturbed ones are
    not stored."""

    def __init__(self, args: argparse.Namespace) -> None:
        self.path, self.pairs = args.results, args.pairs
        self.method = {"seconds": args.seconds, "sync_delay_us": args.sync_delay_us}
        self.rates: dict[str, float] = {}
        self.turns = disturbance.Turns()
        if self.path is not None and os.path.exists(self.path):
            with open(self.path) as lines:
                kept = [found for found in map(json.loads, lines) if self.method.items() <= found.items()]
            self.rates = {found["run"]: found["rate"] for found in kept}
            self.turns.kept = [disturbance.Disturbance(*found["disturbance"]) for found in kept
                               if "disturbance" in found]

    def add(self, run: Run, pair: int, rate: float) -> None:
        self.rates[run.key(pair)] = rate
        if self.path is not None and not self.turns.kept[-1].is_too_much():
            with open(self.path, "a") as lines:
                print(json.dumps({"run": run.key(pair), "rate": rate, "disturbance": self.turns.kept[-1],
                                  **self.method}), file=lines)

    def missing(self, row: str) -> list[tuple[Run, int]]:
        """The provider that is measured first alternates."""
        return [(run, pair) for pair in range(self.pairs) for run in sides(row)[::-1 if pair % 2 else 1]
                if run.key(pair) not in self.rates]

    def cells(self, row: str) -> list[str]:
        a, b = ([self.rates[run.key(pair)] for pair in range(self.pairs)] for run in sides(row))
        ratios = [y / x for x, y in zip(a, b)]
        return [f"{statistics.median(a):,.0f}", f"{statistics.median(b):,.0f}", f"{statistics.median(ratios):.2f}",
                f"{min(ratios):.2f} to {max(ratios):.2f}"]


def plan(args: argparse.Namespace, results: Results) -> list[tuple[Run, int]]:
    """The measurements of the rows that fit into --minutes, without the time to start their clusters."""
    planned: dict[tuple[Run, int], None] = {}
    for row in expand(args.rows):
        more = planned | dict.fromkeys(results.missing(row))
        if len(more) * (args.seconds + WARM_SECONDS) > args.minutes * 60:
            break
        planned = more
    return list(planned)


def start(args: argparse.Namespace, cluster: Cluster, preload: str) -> Servers:
    env = {"BENCH_CNF": "\n".join(BINLOG * cluster.binlog), "BENCH_ROWS": "100", "BENCH_WARM_SECONDS": "0",
           "START_TIMEOUT": "180"}  # many servers start at once
    if cluster.disk != "local":
        env |= {"BENCH_ONE_WAY_US": str(ONE_WAY_US), "NODE_PRELOAD": preload,
                "LS_SYNC_DELAY_US": str(args.sync_delay_us), "LS_SYNC_SERIAL": str(int(cluster.disk == "serial"))}
    path = os.path.abspath(args.a if cluster.provider == "galera" else args.b)
    return Servers(Side("", path, cluster.options, "", [], env))


def measure(args: argparse.Namespace, results: Results) -> None:
    """All clusters start at once, because a start mostly waits. Idle ones take next to no CPU time."""
    runs = plan(args, results)
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="lockstep.", dir="/var/tmp"))
        os.chmod(folder, 0o755)  # the servers are another user's
        preload = shutil.copy(f"{ROOT}/build/test/bench/ls-sync-delay.so", folder)
        os.chmod(preload, 0o644)
        clusters: dict[Cluster, Servers] = {}

        def start_one(cluster: Cluster) -> None:
            clusters[cluster] = start(args, cluster, preload)

        def end_all() -> None:
            with ThreadPoolExecutor(len(clusters) + 1) as pool:
                list(pool.map(Servers.end, clusters.values()))

        stack.callback(end_all)
        wanted = {run.cluster for run, _ in runs}
        with ThreadPoolExecutor(len(wanted) + 1) as pool:
            list(pool.map(start_one, wanted))
        for place, (run, pair) in enumerate(runs):
            try:
                rate = results.turns.take(clusters[run.cluster].rate, run, args.seconds)
            except SqlError as error:
                raise Failure(f"{run.key(pair)}: {error}") from error
            results.add(run, pair, rate)
            print(time.strftime("%T"), f"{place + 1} of {len(runs)}", run.key(pair), f"{rate:.0f}", file=sys.stderr,
                  flush=True)


def add_arguments(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument_group(NAME).add_argument
    add("--rows", nargs="+", default=DEFAULT_ROWS, metavar="PATTERN", help="DISK/SETTING/LOAD, in this order")
    add("--minutes", type=float, default=10, metavar="M", help="begin no row that would be measured for longer in all")
    add("--results", metavar="FILE", help="keeps the measurements")
    add("--sync-delay-us", type=pairs.positive, default=2000, metavar="US", help="added to each sync of the cloud disk")


def report(args: argparse.Namespace) -> None:
    """Prints every row that is complete, also those of earlier runs."""
    if NAME not in args.only:
        return
    results = Results(args)
    measure(args, results)
    disks = {"cloud": f"{args.sync_delay_us / 1000:g} ms more for a sync, {2 * ONE_WAY_US / 1000:g} ms round trip",
             "serial": "The same, on a disk that does one sync at a time",
             "local": "This machine's disk, on loopback"}
    print("\n| Disk | Load | Setting | galera-4, per second | Lockstep | Ratio | Range of the pairs |")
    print("|---|---|---|--:|--:|--:|--:|")
    for row in expand(["*"]):
        disk, name, load = row.split("/")
        if not results.missing(row):
            pairs.print_row(disks[disk], LOADS[load], SETTINGS[name].title, *results.cells(row))
    results.turns.print_note()
