"""The forms of the benchmark: which cells there are, and how one is measured.

A form is a class with `columns` (what tells cells apart), `metrics`, `cells(quick)`, and
instances that are one cluster with one provider: `measure(cell, seconds)` returns a number for
each metric or raises Failure, `check` raises it when the nodes differ, `logs` has the last words
of a cluster that failed, `version` says what was loaded, `end` ends it."""

from collections import namedtuple
from pathlib import Path

from harness import Failure
from harness.child import cpu_seconds
from harness.cluster import Cluster
from harness.drivers import Drivers

SERVERS = Path(__file__).with_name("servers")

Metric = namedtuple("Metric", "name better")
# What is better when it grows, what when it shrinks, and what is only told.
MORE, LESS, TOLD = "more", "less", "told"

# A provider under test: what to load, with which options, and what it needs beside it.
Side = namedtuple("Side", "letter path options driver sysbench_options env")


class DriverForm:
    """The provider alone: three ls-driver processes play the servers."""

    title = "Provider alone (ls-driver, 3 processes, 4 appliers, 2 keys a write-set)"
    columns = ("write-set", "threads", "writers")
    metrics = (
        Metric("write-sets/s", MORE),
        Metric("CPU s per 1,000 write-sets", LESS),
        Metric("certify p50, ms", LESS),
        Metric("certify p99, ms", LESS),
        Metric("certify p99.9, ms", TOLD),
        Metric("longest gap, ms", TOLD),
    )
    sizes = {"128 B": 128, "1 KiB": 1024, "16 KiB": 16384, "1 MiB": 1048576}
    hot_percent = 0

    @classmethod
    def cells(cls, quick):
        threads = (1, 16) if quick else (1, 4, 8, 16, 64)
        return [
            (size, count, writers) for size in cls.sizes for count in threads for writers in ("one", "all")
        ]

    def __init__(self, side):
        # With so many rows, clients hardly ever wait for each other's row locks.
        self.drivers = Drivers(side.driver, side.path, parent="/var/tmp", is_strict=True, cluster="bench", rows=65536,
                               clients=0, hot=self.hot_percent, options=side.options)
        self.nodes = self.drivers.nodes
        try:
            for node in self.nodes:
                node.start(bootstrap=node.index == 0, wait=False)
                self.version = "{provider} {version}".format(**node.expect("event init"))
                node.wait_ready(30)
            # What is read or allocated for the first time is not charged to a cell.
            self.measure(("1 KiB", 8, "all"), 1)
        except Failure as failure:
            words = self.logs()
            self.end()
            raise Failure(f"{failure}\n{words}") from failure
        except BaseException:
            self.end()
            raise

    def measure(self, cell, seconds):
        size, threads, writers = cell
        writing = self.nodes if writers == "all" else self.nodes[:1]
        for node in self.nodes:
            node.send(f"set size={self.sizes[size]}")
            node.send(f"set clients={threads if node in writing else 0}")
        cpu = -cpu_seconds(node.child.pid for node in self.nodes)
        results = self.drivers.load(seconds, self.nodes)
        # Everything written is applied everywhere, and that is part of its price.
        for answer in self.drivers.ask_all(self.nodes, "sync", "event sync"):
            if answer["status"] != "OK":
                raise Failure(f"a node did not catch up: {answer}")
        cpu += cpu_seconds(node.child.pid for node in self.nodes)
        commits = [int(result["commits"]) for result in results]
        if sum(commits) == 0:
            raise Failure("nothing was committed")

        def percentile_ms(name):
            weighted = sum(n * int(result[name]) for n, result in zip(commits, results))
            return weighted / sum(commits) / 1e3

        return {
            "write-sets/s": sum(n / float(result["seconds"]) for n, result in zip(commits, results)),
            "CPU s per 1,000 write-sets": cpu * 1e3 / sum(commits),
            "certify p50, ms": percentile_ms("certify_us_p50"),
            "certify p99, ms": percentile_ms("certify_us_p99"),
            "certify p99.9, ms": percentile_ms("certify_us_p999"),
            "longest gap, ms": max(int(result["longest_gap_ms"]) for result in results[:len(writing)]),
        }

    def check(self):
        """After the last cell: all nodes have the same history."""
        if len(self.drivers.live()) < len(self.nodes):
            raise Failure("a node has exited")
        self.drivers.check_equal(0)

    def logs(self):
        return self.drivers.log_ends()

    def end(self):
        self.drivers.end()


class HotForm(DriverForm):
    """The provider alone, with conflicts between the nodes and dependencies between the appliers."""

    title = "Provider alone, every second key is one of 16 that all nodes write (ls-driver, 3 processes, 4 appliers)"
    hot_percent = 50

    @classmethod
    def cells(cls, quick):
        return [("1 KiB", count, writers) for count in (4, 16) for writers in ("one", "all")]


class SysbenchForm:
    """Real servers: the script `servers` beside this file, and sysbench."""

    title = "sysbench on MariaDB (3 servers, 4 tables of 10,000 rows)"
    columns = ("workload", "threads", "writers", "appliers")
    metrics = (
        Metric("transactions/s", MORE),
        Metric("CPU s per 1,000 transactions", LESS),
        Metric("errors 1213 per 1,000 transactions", TOLD),
    )

    @classmethod
    def cells(cls, quick):
        # Appliers outermost, because a running server takes more of them but not reliably fewer.
        return [
            (workload, threads, writers, appliers)
            for appliers in ((4,) if quick else (1, 4))
            for workload in ("update_index", "write_only", "read_write")
            for threads in ((1, 16) if quick else (1, 4, 16))
            for writers in ("one", "all")
        ]

    def __init__(self, side):
        self.servers = Cluster(side.path, *side.sysbench_options, script=SERVERS, NODE_OPTIONS=side.options,
                               **side.env).started()
        self.version = self.servers.version
        self.sockets = [self.servers.socket(node) for node in range(1, len(self.pids) + 1)]

    @property
    def pids(self):
        return self.servers.pids

    def measure(self, cell, seconds):
        workload, threads, writers, appliers = cell
        cpu = -cpu_seconds(self.pids)
        script = workload if workload == "orders" else f"oltp_{workload}"
        answer = self.servers.ask(f"cell {script} {threads} {writers} {appliers} {seconds}", seconds + 300)
        cpu += cpu_seconds(self.pids)
        transactions = int(answer["transactions"])
        if transactions == 0:
            raise Failure("nothing was committed")
        return {
            "transactions/s": transactions / float(answer["seconds"]),
            "CPU s per 1,000 transactions": cpu * 1e3 / transactions,
            "errors 1213 per 1,000 transactions": int(answer["errors"]) * 1e3 / transactions,
        }

    def check(self):
        """After the last cell: the script compares the tables of all servers."""
        self.servers.check_equal()

    def logs(self):
        return ""  # the script has written them to stderr

    def end(self):
        self.servers.end()


class ReadsForm(SysbenchForm):
    """Reads that wait for what was committed before them (wsrep_sync_wait=1), on all servers."""

    title = "sysbench's oltp_point_select with wsrep_sync_wait=1 (3 servers)"

    @classmethod
    def cells(cls, quick):
        return [("point_select", threads, "all", 4) for threads in ((16, 128) if quick else (1, 16, 64, 128))]

    def __init__(self, side):
        settings = side.env.get("BENCH_CNF", "") + "\nwsrep-sync-wait=1\nmax-connections=500"
        super().__init__(side._replace(env=dict(side.env, BENCH_CNF=settings)))


FORMS = {"driver": DriverForm, "hot": HotForm, "sysbench": SysbenchForm, "reads": ReadsForm}
