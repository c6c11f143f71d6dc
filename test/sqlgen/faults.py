"""Carries out the conditions of one case on the cluster: settings, outages, replication and the restore."""
import time
from dataclasses import replace
from pathlib import Path

import pymysql
from harness.node import Node, query, status

from . import restore
from .cluster import Cluster, CommandFailed
from .conditions import NEED_BINLOG, Conditions
from .hindrances import Hindrances
from .logs import Logs
from .oracle import Finding, Oracle
from .replica import Replica
from .source import Source

SHORTAGE = 0.5  # seconds for which tmpdir stays full after the writes
EXPIRY = ("--expire-logs-days=2", "--loose-slave-connections-needed-for-purge=0")


class Faults:
    def __init__(self, cluster: Cluster, conditions: Conditions, oracle: Oracle) -> None:
        self.cluster, self.conditions, self.oracle = cluster, conditions, oracle
        self.down: list[str] = []
        self.differences: list[Finding] = []  # of the first comparison between the steps that had any
        self.hindrances = Hindrances(cluster)
        self.options = conditions.start_options()
        self.logs = Logs(cluster, conditions, oracle) if NEED_BINLOG & set(conditions.drawn) else None
        self.replica = Replica(cluster, conditions, oracle, self.logs) if "replica" in conditions else None
        self.source = Source(cluster, conditions, oracle) if "source" in conditions else None

    def configure(self, node: Node, *first: str) -> None:
        with node.connect(self.oracle.timeout) as connection:
            name = status(connection, "wsrep_provider_name")
            for sql in (*first, *self.conditions.statements(is_lockstep=name != "Galera")):
                query(connection, sql)

    def choose(self, name: str, value: str, shown: str) -> None:
        """Sets an option of the cluster, and waits for its status. Galera has neither."""
        deadline = time.monotonic() + self.oracle.timeout
        sql = f"SET GLOBAL wsrep_provider_options = 'cluster.{name}={value}'"
        for node in self.cluster.nodes:
            with node.connect(self.oracle.timeout) as connection:
                while any(now != shown for _, now in query(connection, f"SHOW GLOBAL STATUS LIKE 'lockstep_{name}'")):
                    if time.monotonic() > deadline:
                        raise CommandFailed(f"cluster.{name}", f"it does not change on {node.name}")
                    query(connection, sql)
                    sql = "DO SLEEP(0.02)"

    def begin(self) -> None:
        is_transparent = "transparent" in self.conditions
        engines = "keep" if "myisam" in self.conditions else "convert"
        self.choose("transparent", *(("yes", "ON") if is_transparent else ("no", "OFF")))
        self.choose("other_engines", engines, engines)
        if self.source:
            self.source.begin()
        for index, node in enumerate(self.cluster.nodes):
            self.configure(node, *self.conditions.resets())
            slow = Path(self.cluster.directory, f"n{index + 1}", "slow")
            slow.unlink(missing_ok=True)
            if self.conditions.is_slow(index):
                slow.touch()
        for part in filter(None, (self.logs, self.replica)):
            part.begin()

    def back_up(self) -> None:
        if "restore" in self.conditions:
            self.cluster.command("backup 1")

    def __call__(self, fault: str) -> None:
        verb, *numbers = fault.split()
        if verb == "start":
            self.start()
        elif verb == "compare":
            self.differences = self.differences or [replace(finding, details=f"at {fault}: {finding.details}")
                                                    for finding in self.oracle.compare_contents()]
        elif verb == "follow":
            self.replica.follow(int(numbers[0]) - 1)
        elif verb == "pause":
            self.replica.pause()
        elif verb in ("fill", "free"):
            time.sleep(SHORTAGE if verb == "free" else 0)
            self.cluster.command(fault)
        elif verb in ("protect", "starve", "mend", "probe"):
            self.hinder(verb, numbers)
        elif verb == "feed":
            self.source.feed()
        elif verb in ("age", "expire", "remove", "set"):
            self.while_down(verb, numbers)
        elif verb != "none":
            self.cluster.command(fault)
            self.down = numbers
            if self.logs:
                self.logs.crashed(self.victims(), is_power_cut=verb == "power")
            if self.replica:
                self.replica.crashed(self.victims())

    def hinder(self, verb: str, words: list[str]) -> None:
        if verb == "protect":
            for number in words[1:]:
                self.hindrances.protect(words[0], int(number))
        elif verb == "starve":
            for number in words:
                self.hindrances.starve(int(number))
        else:
            time.sleep(float(words[0]) if words else 0)
            self.hindrances.mend()
        if verb == "probe":
            self.hindrances.probe()

    def victims(self) -> set[int]:
        return {int(number) - 1 for number in self.down}

    def while_down(self, verb: str, settings: list[str]) -> None:
        if verb == "set":
            self.options += [f"--{setting}" for setting in settings]
            self.cluster.retuned |= self.victims()
        elif verb == "remove":
            for index in self.victims():
                self.logs.remove_old(index)
        else:
            self.cluster.command(f"age {' '.join(self.down)}")
        if verb == "expire":
            self.options += EXPIRY
            self.logs.expired |= self.victims()

    def start(self) -> None:
        if self.down:
            self.cluster.command(f"start {' '.join(self.down + self.options)}")
        for number in self.down:
            self.configure(node := self.cluster.nodes[int(number) - 1])
            self.oracle.restarted(node)
        if self.logs and self.down:
            self.logs.started(self.victims())
        if self.replica and self.down:
            self.replica.started()
        self.down = []

    def end(self) -> list[Finding]:
        """Brings all nodes back, and waits for the source and for running events. Returns the source's findings."""
        if "shortage" in self.conditions:  # a shrunk case may lack that step
            self.cluster.command("free")
        self.hindrances.mend()
        self.start()
        findings = self.source.check() if self.source else []
        for node in self.cluster.nodes:
            with node.connect(self.oracle.timeout) as connection:
                query(connection, "SET GLOBAL event_scheduler = OFF")
                while query(connection, "SELECT id FROM information_schema.processlist "
                                        "WHERE command = 'Connect' AND db IS NOT NULL"):
                    query(connection, "DO SLEEP(0.1)")
        return findings

    def evidence(self) -> list[tuple[Node, str]]:
        """The binary logs that were compared, and the replica's error log."""
        return [entry for part in filter(None, (self.logs, self.replica)) for entry in part.evidence()]

    def check_replication(self) -> list[Finding]:
        try:
            return [finding for part in filter(None, (self.logs, self.replica)) for finding in part.check()]
        except pymysql.Error as error:
            return list(self.oracle.casualties()) or [self.oracle.hang([], f"the oracle got {error}")]

    def archive(self) -> None:
        """From a node that still has the log since the backup: an SST erases it."""
        logs = [log for _, log in self.oracle.logs()]
        number = next((i for i, log in enumerate(logs, 1) if "--role 'joiner'" not in log), 1)
        self.cluster.command(f"archive {number}")

    def restore(self) -> list[Finding]:
        if "restore" not in self.conditions:
            return []
        try:
            # An admin that did not exist at CREATE ROLE gets the role only when the server reads the tables again.
            with self.cluster.nodes[0].connect(self.oracle.timeout) as connection:
                query(connection, "FLUSH PRIVILEGES")
            self.archive()
            self.cluster.command("restore")
            findings = restore.check(self.cluster.nodes[0], self.cluster.node(4))
            return [Finding("restore", str(finding), finding.details) for finding in findings]
        except CommandFailed as failure:
            return [Finding("restore", f"{failure.command.split()[0]} fails", str(failure))]
        finally:
            self.cluster.command("kill 4")
