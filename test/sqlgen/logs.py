"""Knows where one case begins in each node's binary log, through crashes and purges. Then checks these logs."""
import os
from collections.abc import Iterator
from dataclasses import replace

from harness.node import Node, query

from . import binlog
from .case import DATABASE, UNLOGGED
from .cluster import Cluster
from .conditions import Conditions
from .oracle import Finding, Oracle, general

LAST = f"{DATABASE}.last_commits"


def is_unpatched(index: int) -> bool:
    return os.environ.get("PATCHES") == "no" or str(index + 1) in os.environ.get("UNPATCHED_NODES", "").split()


class Logs:
    def __init__(self, cluster: Cluster, conditions: Conditions, oracle: Oracle) -> None:
        self.cluster, self.nodes, self.conditions, self.oracle = cluster, cluster.nodes, conditions, oracle
        # The sets hold indexes of nodes.
        self.unsynced: set[int] = set()  # a power cut has met them without sync_binlog=1
        self.expired: set[int] = set()  # their next start purges all their files
        self.partial: set[int] = set()  # their binary logs may lack what came before their last start
        self.starts: dict[int, tuple[str, int]] = {}  # where this case begins in their binary logs
        self.purged: dict[int, int] = {}  # the number of the last GTID in their purged files
        self.logs: dict[int, list[binlog.Transaction]] = {}
        self.first_seqno = 0

    def ask(self, node: Node, *statements: str) -> list[tuple[str, ...]]:
        """The rows of the last statement."""
        with node.connect(2 * self.oracle.timeout) as connection:
            return [query(connection, sql) for sql in statements][-1]

    def last_committed(self, node: Node) -> int:
        return int(self.ask(node, "SET wsrep_sync_wait = 15", "SHOW STATUS LIKE 'wsrep_last_committed'")[0][1])

    def mark_start(self, index: int) -> None:
        file, position, *_ = self.ask(self.nodes[index], "SET wsrep_sync_wait = 15", "SHOW MASTER STATUS")[0]
        self.starts[index] = file, int(position)

    def mark_oldest(self, index: int) -> None:
        """The list shows a file that was removed by hand with the size 0."""
        self.starts[index] = next(row[0] for row in self.ask(self.nodes[index], "SHOW BINARY LOGS") if row[1] != "0"), 4

    def begin(self) -> None:
        """For an outage, each node gets old files that have nothing to do with the case."""
        self.first_seqno = self.last_committed(self.nodes[0])
        for index, node in enumerate(self.nodes):
            if "outage" in self.conditions:
                self.ask(node, "SET wsrep_sync_wait = 15", "SHOW MASTER STATUS", *["FLUSH LOCAL BINARY LOGS"] * 3)
            self.mark_start(index)

    def remove_old(self, index: int) -> None:
        """Keeps the file before the case's first one, as the server's own recovery may still need it."""
        self.cluster.command(f"remove_logs {index + 1} {int(self.starts[index][0].rpartition('.')[2]) - 1}")

    def crashed(self, victims: set[int], is_power_cut: bool) -> None:
        self.unsynced |= victims if is_power_cut and not self.conditions.sync_binlog else set()

    def started(self, victims: set[int]) -> None:
        for index, (node, log) in enumerate(self.oracle.logs()):
            if "SST received:" in log:
                self.mark_oldest(index)
            elif index in victims & self.unsynced:
                self.mark_start(index)
            elif index in victims & self.expired:
                self.mark_oldest(index)
                before = self.ask(node, f"SELECT BINLOG_GTID_POS('{self.starts[index][0]}', 4)")[0][0]
                for gtid in binlog.position_of(before or "", True):
                    self.purged[index] = int(gtid.rpartition("-")[2])
            else:
                continue
            self.partial.add(index)

    def commit_on_each_node(self) -> list[range]:
        """Each node numbers a commit of its own. Returns the seqnos that each of them can have."""
        self.ask(self.nodes[0], f"CREATE TABLE {LAST} (n INT PRIMARY KEY) ENGINE=InnoDB")
        seqnos = []
        for index, node in enumerate(self.nodes):
            before = self.last_committed(node)
            self.ask(node, f"INSERT INTO {LAST} VALUES ({index})")
            seqnos.append(range(before + 1, self.last_committed(node) + 1))
        return seqnos

    def offsets(self, index: int) -> set[int]:
        if index in self.cluster.retuned:
            return {0, binlog.TAG}
        if self.conditions.flush in (0, 2) and not is_unpatched(index):
            return {binlog.TAG}
        return {0}

    def faults_of(self, index: int, last_seqnos: list[range]) -> Iterator[binlog.Fault]:
        node = self.nodes[index]
        seqnos = range(self.first_seqno + 1, self.last_committed(node) + 1)
        try:
            log = binlog.read(node, *self.starts[index])
        except binlog.Unreadable as error:
            yield general(str(error).partition("\n")[0]), str(error)[:600]
            return
        if is_unpatched(index) and "local_gtids" not in self.conditions:  # it neither marks nor reads these Xids
            log = [each if each.domain in (binlog.DOMAIN, binlog.SOURCE_DOMAIN) else replace(each, xid=None)
                   for each in log]
        unlogged = [each for each in log if any(f"`{UNLOGGED}`" in row for row in each.rows)]
        self.logs[index] = [each for each in log if each not in unlogged]
        yield from binlog.order_faults(log, self.purged.get(index, 0))
        if unlogged and index == self.conditions.unlogged_node:
            yield "a transaction with sql_log_bin=0 is logged on its own node", str(unlogged[0])
        if "local_gtids" not in self.conditions:
            yield from binlog.xid_faults(log, seqnos, self.offsets(index))
        last = [each for each in log if any("`last_commits`" in row for row in each.rows)]
        if len(last) != len(last_seqnos) or any(each.seqno not in due for each, due in zip(last, last_seqnos)):
            yield "the last commits lack their seqnos", "\n".join(map(str, [last_seqnos, *last]))

    def faults(self) -> Iterator[tuple[str, str, str]]:
        """The nodes concerned, a summary and details."""
        logs, last_seqnos = self.logs, self.commit_on_each_node()
        for index, node in enumerate(self.nodes):
            for fault in self.faults_of(index, last_seqnos):
                yield node.name, *fault
        if logs and "local_gtids" not in self.conditions:
            model = max(logs, key=lambda index: (index not in self.partial, len(binlog.replicated(logs[index]))))
            for index in sorted(set(logs) - {model}):
                for fault in binlog.differences(logs[index], logs[model], index in self.partial):
                    yield f"{self.nodes[index].name} and {self.nodes[model].name}", *fault

    def check(self) -> list[Finding]:
        return [Finding("binlog", summary, f"{names}:\n{details}") for names, summary, details in self.faults()]

    def evidence(self) -> list[tuple[Node, str]]:
        return [(self.nodes[index], "\n".join(map(str, log))) for index, log in self.logs.items()]
