"""What `throughput` does to running servers for the length of a turn: the cases in which batching could lose."""

import contextlib
import os
import threading
from pathlib import Path
from typing import Iterator

from forms import SysbenchForm
from harness import Failure
from harness.sqlclient import Connection

CPUS = sorted(os.sched_getaffinity(0))
QUERIES = 4
QUOTA_PERIOD_US = 100000  # the default of container runtimes
QUOTA_SHARE = 0.2  # of the machine for each node, so that the quotas are the limit


def set_cpus(pid: int, cpus: list[int]) -> None:
    for thread in os.listdir(f"/proc/{pid}/task"):
        with contextlib.suppress(ProcessLookupError):
            os.sched_setaffinity(int(thread), cpus)


@contextlib.contextmanager
def confined(cluster: SysbenchForm, cpus_of_nodes: list[list[int]]) -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        for pid, cpus in zip(cluster.pids, cpus_of_nodes):
            stack.callback(set_cpus, pid, CPUS)
            set_cpus(pid, cpus)
        yield


def pinned(cluster: SysbenchForm) -> contextlib.AbstractContextManager:
    """Each node has one CPU. With fewer CPUs than nodes, the first node has its own."""
    others = CPUS[1:] or CPUS
    return confined(cluster, [CPUS[:1], others[:1], others[-1:]])


@contextlib.contextmanager
def beside_queries(cluster: SysbenchForm) -> Iterator[None]:
    """The first node has one CPU, which queries that only compute keep busy."""
    def query(connection: Connection) -> None:
        while not done.is_set():
            connection.execute("SELECT BENCHMARK(100000, MD5(RAND()))")
        connection.close()

    done = threading.Event()
    threads = [threading.Thread(target=query, args=[Connection(cluster.sockets[0])]) for _ in range(QUERIES)]
    with confined(cluster, [CPUS[:1], CPUS[1:] or CPUS, CPUS[1:] or CPUS]):
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            done.set()
            for thread in threads:
                thread.join()


@contextlib.contextmanager
def throttled(cluster: SysbenchForm) -> Iterator[None]:
    """Each node has a CPU quota of its own, as in a container."""
    quota_us = int(QUOTA_SHARE * len(CPUS) * QUOTA_PERIOD_US)
    lines = (line.split(":", 2) for line in Path("/proc/self/cgroup").read_text().splitlines())
    homes = {name: path for _, names, path in lines for name in names.split(",")}
    if "cpu" in homes:
        home = parent = Path(f"/sys/fs/cgroup/cpu{homes['cpu']}")
        limits = {"cpu.cfs_period_us": str(QUOTA_PERIOD_US), "cpu.cfs_quota_us": str(quota_us)}
    else:
        home, parent = Path(f"/sys/fs/cgroup{homes['']}"), Path("/sys/fs/cgroup")
        limits = {"cpu.max": f"{quota_us} {QUOTA_PERIOD_US}"}
    with contextlib.ExitStack() as stack:
        try:
            for pid in cluster.pids:
                group = parent / f"lockstep-bench-{pid}"
                group.mkdir()
                stack.callback(group.rmdir)
                for name, value in limits.items():
                    (group / name).write_text(value)
                (group / "cgroup.procs").write_text(str(pid))
                stack.callback((home / "cgroup.procs").write_text, str(pid))
        except OSError as error:
            raise Failure(f"CPU quotas need root and the CPU controller of cgroups: {error}") from error
        yield
