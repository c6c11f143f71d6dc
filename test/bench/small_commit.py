"""The rows of `settings` that are no throughput: what one small commit costs a follower, how often it is not yet
visible there, and the tail of `certify`."""

import argparse
import itertools
import time
from typing import NamedTuple

import pairs
from forms import DriverForm, Side, SysbenchForm
from harness.child import cpu_seconds
from harness.sqlclient import Connection, catch_up
from pairs import Result, Setup


class InsertForm(SysbenchForm):
    """One client inserts one row at a time on node 1. With the cell ("read",) it inserts on each node in turn, and then
    looks for the row on each other node in turn: a single writer would become the leader, which commits last."""

    def __init__(self, side: Side) -> None:
        super().__init__(side)
        self.writer, *self.followers = (Connection(socket) for socket in self.sockets)
        self.writer.execute("CREATE TABLE bench.small (id INT PRIMARY KEY)")
        self.ids = itertools.count()

    def measure(self, cell: tuple, seconds: int) -> Result:
        catch_up([self.writer, *self.followers])
        commits = missing = 0
        turns = itertools.cycle(itertools.permutations((self.writer, *self.followers), 2))
        cpu = -cpu_seconds(self.pids[1:])
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            row = next(self.ids)
            writer, reader = next(turns) if cell == ("read",) else (self.writer, None)
            writer.execute(f"INSERT INTO bench.small VALUES ({row})")
            commits += 1
            if reader is not None:
                missing += not reader.execute(f"SELECT id FROM bench.small WHERE id = {row}")
        catch_up([self.writer, *self.followers])
        cpu += cpu_seconds(self.pids[1:])
        return {"commits/s": commits / seconds, "follower µs": cpu * 1e6 / commits / len(self.followers),
                "missing %": 100 * missing / commits}


class Row(NamedTuple):
    title: str
    setup: Setup
    cell: tuple
    figures: dict[str, str]  # a metric, and the words for it


ROWS = {
    "follower": Row("One client inserts single rows, both with flush=0", Setup(InsertForm, galera_cnf=()), ("write",),
                    {"commits/s": "commits a second", "follower µs": "CPU time of a follower for each, in µs"}),
    "stale": Row("A row is inserted on each node in turn, then read on another; 0.5 ms round trip, both with flush=0",
                 Setup(InsertForm, env={"BENCH_ONE_WAY_US": "250"}, galera_cnf=()), ("read",),
                 {"commits/s": "commits a second", "missing %": "rows not yet there, in %"}),
    "stale-near": Row("The same on loopback, both with flush=1", Setup(InsertForm, (pairs.FLUSH,), galera_cnf=()),
                      ("read",), {"commits/s": "commits a second", "missing %": "rows not yet there, in %"}),
    "tail": Row("Provider alone, `log.sync=none`, 16 clients on each node write 16 KiB",
                Setup(DriverForm, options="log.sync=none"), ("16 KiB", 16, "all"),
                {"write-sets/s": "write-sets a second", "certify p99.9, ms": "p99.9 of `certify`, in ms"}),
}


def report(args: argparse.Namespace) -> None:
    rows = [ROWS[name] for name in args.only if name in ROWS]
    if rows:
        print("\n| Setting | Figure | galera-4 | Lockstep |\n|---|---|--:|--:|")
    for row in rows:
        with pairs.clusters(args, row.setup) as both:
            pairs.warm(both, row.cell)
            results = pairs.in_turn(both, args.pairs, lambda cluster: cluster.measure(row.cell, args.seconds))
        for place, (metric, words) in enumerate(row.figures.items()):
            values = (f"{value:,.{int(value < 100)}f}" for value in pairs.medians(results, metric))
            pairs.print_row("" if place else row.title, words, *values)
