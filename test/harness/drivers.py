"""A cluster without servers: each node is a process of ls-driver (test/node) that has loaded the provider."""
import os
import shutil
import subprocess
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

from . import Failure, ports, wait_until
from .child import Child, fields

PORTS_OF_NODE = 10
ERRORS = ("violation", "event error", "event init_")

Fields = dict[str, str]


class Driver:
    """One node, through its starts and stops."""

    child: Child

    def __init__(self, cluster: "Drivers", index: int, port: int) -> None:
        self.cluster, self.index, self.port = cluster, index, port
        self.name = f"n{index + 1}"
        self.dir = os.path.join(cluster.dir, self.name)
        os.makedirs(self.dir)
        self.starts = 0

    def start(self, bootstrap: bool = False, wait: bool = True, **more: object) -> None:
        """`more` has options of ls-driver, with True for one without a value."""
        cluster = self.cluster
        self.starts += 1
        options = {"provider": cluster.provider, "name": self.name, "base_dir": self.dir, "port": self.port,
                   "index": self.index, "nodes": len(cluster.nodes), "address": cluster.address, "bootstrap": bootstrap,
                   "trace": cluster.trace and os.path.join(self.dir, f"trace.{self.starts}"), **cluster.options, **more}
        flags = [f"--{key.replace('_', '-')}" + ("" if value is True else f"={value}")
                 for key, value in options.items() if value is not False]
        with open(os.path.join(self.dir, "log"), "a") as log:
            self.child = Child([cluster.program, *flags], {"LOCKSTEP_SERVER_PATCHES": os.getenv("PATCHES", "auto")},
                               log, lambda line: cluster.note(self, line))
        if wait:
            self.wait_ready()

    def send(self, command: str) -> None:
        self.child.send(command)

    def expect(self, prefix: str, seconds: float = 60) -> Fields:
        """Returns the next line that begins with these words, and skips those before it."""
        deadline = time.monotonic() + seconds
        while True:
            try:
                line = self.child.line(max(0.01, deadline - time.monotonic()))
            except Failure as failure:
                raise Failure(f"{self.name}: no '{prefix}' within {seconds:.0f} s: {failure}") from None
            if self.cluster.is_strict and line.startswith(ERRORS):
                raise Failure(f"{self.name}: {line}")
            if line == prefix or line.startswith((f"{prefix} ", f"{prefix}\t")):
                return fields(line)

    def ask(self, command: str, prefix: str, seconds: float = 60) -> Fields:
        self.send(command)
        return self.expect(prefix, seconds)

    def wait_ready(self, seconds: int = 60) -> None:
        if self.ask(f"wait {seconds}", "event ready", seconds + 130)["result"] != "1":
            raise Failure(f"{self.name} is not synced after {seconds} s")

    def trx(self, *rows: int) -> int:
        """Commits a transaction on these rows, and returns its error number."""
        return int(self.ask("trx " + ",".join(map(str, rows)), "event trx")["result"])

    def state(self) -> Fields:
        return self.ask("state", "state")

    def stats(self) -> Fields:
        return self.ask("stats", "stats")

    def quit(self) -> None:
        self.ask("quit", "state")
        try:
            status = self.child.process.wait(30)
        except subprocess.TimeoutExpired:
            raise Failure(f"{self.name} does not exit") from None
        self.child.end()
        if status not in (0, 1):  # 1 means violations, which the cluster has noted
            raise Failure(f"{self.name} has exited with status {status}")

    def kill(self) -> None:
        self.child.process.kill()
        self.child.end()

    def signal(self, number: int) -> None:
        self.child.process.send_signal(number)

    def running(self) -> bool:
        return self.starts > 0 and self.child.process.poll() is None


class Drivers:
    """`options` are those of ls-driver for all nodes. With `is_strict`, an error fails the call that reads past it."""

    def __init__(self, program: str, provider: str, count: int = 3, parent: str | None = None, trace: bool = False,
                 is_strict: bool = False, **options: object) -> None:
        self.program, self.provider, self.options = program, provider, options
        self.trace, self.is_strict = trace, is_strict
        self.violations: list[str] = []
        base, self.ports_lock = ports.take_block()
        self.dir = tempfile.mkdtemp(prefix="lockstep.", dir=parent)
        self.nodes = [Driver(self, index, base + PORTS_OF_NODE * index) for index in range(count)]
        self.address = "gcomm://" + ",".join(f"127.0.0.1:{node.port}" for node in self.nodes)

    def note(self, node: Driver, line: str) -> None:
        """Sees each line of each node, on the thread that reads it."""
        if line.startswith("violation"):
            self.violations.append(f"{node.name}: {line}")

    def start(self) -> list[Driver]:
        """Each node is synced before the next one starts, so that a donor is free."""
        for node in self.nodes:
            node.start(bootstrap=node.index == 0)
        return self.nodes

    def live(self) -> list[Driver]:
        return [node for node in self.nodes if node.running()]

    @staticmethod
    def ask_all(nodes: Sequence[Driver], command: str, prefix: str, seconds: float = 60) -> list[Fields]:
        for node in nodes:
            node.send(command)
        return [node.expect(prefix, seconds) for node in nodes]

    def start_load(self, nodes: Sequence[Driver]) -> None:
        self.ask_all(nodes, "start", "event started")

    def stop_load(self, nodes: Sequence[Driver]) -> list[Fields]:
        return self.ask_all(nodes, "stop", "result", 120)

    def load(self, seconds: float, nodes: Sequence[Driver] = ()) -> list[Fields]:
        nodes = nodes or self.live()
        self.start_load(nodes)
        time.sleep(seconds)
        return self.stop_load(nodes)

    def check_equal(self, seconds: float = 30) -> Fields:
        """Waits until the live nodes are at one seqno, where they must have one chain and the same rows."""
        states: dict[str, Fields] = {}

        def values(key: str) -> dict[str, str]:
            return {name: state[key] for name, state in states.items()}

        def are_at_one_seqno() -> bool:
            states.clear()
            states.update((node.name, node.state()) for node in self.live())
            return len(set(values("seqno").values())) == 1

        if not wait_until(seconds, are_at_one_seqno, 0.1):
            raise Failure(f"the nodes stay at different seqnos: {values('seqno')}")
        first = next(iter(states.values()))
        for key in "chain", "rows":
            if len(set(values(key).values())) != 1:
                raise Failure(f"{key} differs at seqno {first['seqno']}: {values(key)}")
        return first

    def log_ends(self) -> str:
        return "\n".join(f"  {node.name}| {line}" for node in self.nodes if node.starts
                         for line in Path(node.dir, "log").read_text(errors="replace").splitlines()[-10:])

    def end(self, keeps_files: bool = False) -> None:
        """Kills the nodes that still run."""
        for node in self.live():
            node.kill()
        self.ports_lock.close()
        if not keeps_files:
            shutil.rmtree(self.dir, ignore_errors=True)
