"""The rows of `settings` for the longest time without a commit on two nodes while the third catches up by IST."""

import argparse
import contextlib
import glob
import os
import statistics
import subprocess
import time
from typing import Iterator, NamedTuple

import pairs
from cluster import Servers
from harness import ROOT, Failure, say
from harness.sqlclient import Connection

NAME = "catch-up"
ROUNDS_MAX = 2
READS_A_SECOND = 50
AWAY = 3
IST_SECONDS = 300


class Row(NamedTuple):
    title: str
    blob_bytes: int  # an update logs them twice
    updates: int
    transaction: bool
    cold: bool


ROWS = [Row("from 100 MiB of cold log, 20 ms a read", 25 << 10, 2048, False, True),
        Row("over a write-set of 512 MiB", 4 << 20, 64, True, False)]


def write(path: str, text: str) -> None:
    with open(path, "w") as file:
        file.write(text)


def disk_of(path: str) -> str:
    device = os.stat(path).st_dev
    block = f"/sys/dev/block/{os.major(device)}:{os.minor(device)}"
    with open(f"{block}/../dev" if os.path.exists(f"{block}/partition") else f"{block}/dev") as file:
        return file.read().strip()


@contextlib.contextmanager
def slow_reads(pids: list[int], directory: str) -> Iterator[None]:
    """The kernel limits the reads of these processes, so page faults on a mapping are slow too."""
    with open("/proc/self/cgroup") as file:
        homes = {line.split(":")[1]: line.split(":", 2)[2].strip() for line in file}
    if "blkio" in homes:
        home = parent = f"/sys/fs/cgroup/blkio{homes['blkio']}"
        limit, value = "blkio.throttle.read_iops_device", str(READS_A_SECOND)
    else:
        home, parent = f"/sys/fs/cgroup{homes['']}", "/sys/fs/cgroup"
        limit, value = "io.max", f"riops={READS_A_SECOND}"
    group = f"{parent}/lockstep-bench-{os.getpid()}"
    with contextlib.ExitStack() as stack:
        try:
            os.mkdir(group)
            stack.callback(os.rmdir, group)
            write(f"{group}/{limit}", f"{disk_of(directory)} {value}")
            for pid in pids:
                write(f"{group}/cgroup.procs", str(pid))
                stack.callback(write, f"{home}/cgroup.procs", str(pid))
        except OSError as error:
            raise Failure(f"slow reads need root, a block device and the I/O controller of cgroups: {error}") from error
        yield


def evict(socket: str) -> int:
    """Drops the server's write-set log from the page cache, and returns its pid."""
    connection = Connection(socket)
    (data, pid_file), = connection.execute("SELECT @@datadir, @@pid_file")
    connection.close()
    with open(os.path.join(data, pid_file)) as file:
        pid = int(file.read())
    files = sorted(glob.glob(f"{data}/lockstep-0*.sst")) + glob.glob(f"{data}/galera.cache")
    if subprocess.run([f"{ROOT}/test/cluster/programs/evict.py", str(pid), *files]).returncode != 0:
        raise Failure("the write-set log cannot be dropped from the page cache")
    return pid


def longest_gap_ms(servers: Servers, row: Row) -> float:
    connection = Connection(servers.socket(1))
    connection.execute(f"REPLACE INTO t.missed VALUES (1, 0, REPEAT('x', {row.blob_bytes}))")
    servers.ask("check t.missed")
    servers.ask(f"end {AWAY}")
    connection.execute("BEGIN" if row.transaction else "DO 0")
    for _ in range(row.updates):
        connection.execute("UPDATE t.missed SET n = n + 1")
    connection.execute("COMMIT")
    connection.close()
    servers.wait_commits(servers.writers)
    os.sync()  # or the gap is that of the other nodes, which still write the updates
    log = servers.error_log(AWAY)
    before = os.path.getsize(log)
    pids = [evict(socket) for socket in servers.written.values() if row.cold]
    with slow_reads(pids, servers.work) if row.cold else contextlib.nullcontext():
        servers.wait_commits(servers.writers)
        begin = time.monotonic()
        servers.ask(f"launch {AWAY}")
        servers.ask(f"wait {AWAY} {IST_SECONDS}", IST_SECONDS + 60)
        end = time.monotonic()
    with open(log, errors="replace") as text:
        text.seek(before)
        if "IST received" not in text.read():
            raise Failure(f"node{AWAY} did not come back by IST")
    gap_ms = 1e3 * max(writer.longest_gap(begin, end)[0] for writer in servers.writers)
    say(f"{servers.version}; {row.title}; gap {gap_ms:.0f} ms in {end - begin:.1f} s")
    return gap_ms


def measure(provider: str, cnf: str, rounds: int) -> list[float]:
    servers = Servers(provider, "", 2, (1, 2), NODE_OPTIONS="gcache.size=2G",
                      NODE_CNF=f"innodb-buffer-pool-size=256M\n{cnf}")
    try:
        connection = Connection(servers.socket(1))
        connection.execute("CREATE TABLE t.missed (id INT PRIMARY KEY, n INT, b LONGBLOB)")
        connection.close()
        gaps = [statistics.median(longest_gap_ms(servers, row) for _ in range(rounds)) for row in ROWS]
        servers.ask("check t.missed")
        for fault in servers.verdict().faults:
            raise Failure(fault)
        return gaps
    finally:
        servers.end()


def report(args: argparse.Namespace) -> None:
    if NAME not in args.only:
        return
    rounds = min(args.pairs, ROUNDS_MAX)
    print(flush=True)
    pairs.print_row("Longest gap of writers while a node catches up", "galera-4, ms", "Lockstep, ms")
    print("|---|--:|--:|")
    for row, a, b in zip(ROWS, measure(args.a, pairs.FLUSH, rounds), measure(args.b, "", rounds)):
        pairs.print_row(row.title, f"{a:,.0f}", f"{b:,.0f}")
