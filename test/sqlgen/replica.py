"""Keeps a plain server as an asynchronous replica during one case. Then compares it, and the nodes' binary logs."""
import re
import time
from collections.abc import Iterator

import pymysql
from pymysql.cursors import DictCursor

from . import binlog, load
from .case import DATABASE
from .cluster import Cluster
from .conditions import Conditions
from .node import Node, query
from .oracle import Finding, Oracle, differences, general
from .snapshot import Snapshot

SERVER = 5  # its number in cluster.sh
LAST = f"{DATABASE}.last_commits"


def position_of(text: str, is_ours: bool) -> list[str]:
    """The GTIDs of a position that are in the cluster's domain, or those that are not."""
    return [gtid for gtid in text.split(",") if gtid and gtid.startswith(f"{binlog.DOMAIN}-") == is_ours]


class Replica:
    def __init__(self, cluster: Cluster, conditions: Conditions, oracle: Oracle) -> None:
        self.cluster, self.conditions, self.oracle = cluster, conditions, oracle
        self.nodes, self.server = cluster.nodes, cluster.node(SERVER)
        self.server.name = "replica"
        self.source = 0  # an index of nodes, as are the following
        self.down: set[int] = set()
        self.restarted: set[int] = set()
        self.unsynced: set[int] = set()  # a power cut has met them without sync_binlog=1
        self.partial: set[int] = set()  # their binary logs may lack what came before their last start
        self.starts: dict[int, tuple[str, int]] = {}  # where this case begins in their binary logs
        self.logs: dict[int, list[binlog.Transaction]] = {}
        self.first_seqno = self.error_log_start = 0

    def ask(self, node: Node, *statements: str) -> list[tuple[str, ...]]:
        """The rows of the last statement."""
        with node.connect(2 * self.oracle.timeout) as connection:
            return [query(connection, sql) for sql in statements][-1]

    def last_committed(self, node: Node) -> int:
        return int(self.ask(node, "SET wsrep_sync_wait = 15", "SHOW STATUS LIKE 'wsrep_last_committed'")[0][1])

    def mark_start(self, index: int) -> None:
        file, position, *_ = self.ask(self.nodes[index], "SET wsrep_sync_wait = 15", "SHOW MASTER STATUS")[0]
        self.starts[index] = file, int(position)

    def begin(self) -> None:
        """The cluster has no data yet, so an empty server at its position is a copy of it."""
        self.cluster.command(f"replica {SERVER}")
        self.error_log_start = self.server.log_size()
        self.ask(self.server, "STOP SLAVE", "RESET SLAVE")
        load.clear([self.server], self.oracle.timeout)
        self.first_seqno = self.last_committed(self.nodes[0])
        position = self.ask(self.nodes[0], "SELECT @@gtid_binlog_pos")[0][0]
        for index in range(len(self.nodes)):
            self.mark_start(index)
        self.ask(self.server, f"SET GLOBAL gtid_slave_pos = '{','.join(position_of(position, True))}'")
        self.follow(0)

    def pause(self) -> None:
        """It still applies what it has received."""
        self.ask(self.server, "STOP SLAVE IO_THREAD")

    def follow(self, wanted: int) -> None:
        """Takes another node if that one is down, or if the manual rules its binary log out."""
        usable = [index for index in range(len(self.nodes)) if index not in self.down | self.partial]
        if not usable or self.status().get("Last_SQL_Error"):
            return
        self.source = wanted if wanted in usable else usable[0]
        node = self.nodes[self.source]
        port, theirs = self.ask(node, "SELECT @@port, @@gtid_binlog_pos")[0]
        ours = self.ask(self.server, "STOP SLAVE", "SELECT @@gtid_slave_pos")[0][0]
        # Without a position in the nodes' own domains, the source would begin with its oldest file.
        position = ",".join(position_of(ours, True) + position_of(theirs, False))
        self.ask(self.server, f"SET GLOBAL gtid_slave_pos = '{position}'",
                 f"CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = {port}, MASTER_USER = 'app', "
                 f"MASTER_PASSWORD = '{node.password}', MASTER_USE_GTID = slave_pos, MASTER_CONNECT_RETRY = 1, "
                 f"DO_DOMAIN_IDS = ({binlog.DOMAIN}), MASTER_SSL = 0, MASTER_SSL_VERIFY_SERVER_CERT = 0", "START SLAVE")

    def crashed(self, victims: set[int], is_power_cut: bool) -> None:
        """A source that is starting refuses a replica's login for good, so the replica waits for it."""
        self.down = victims
        self.unsynced |= victims if is_power_cut and not self.conditions.sync_binlog else set()
        if self.source in victims:
            self.pause()

    def started(self) -> None:
        victims, self.down = self.down, set()
        self.restarted |= victims
        for index, (node, log) in enumerate(self.oracle.logs()):
            if "SST received:" in log:
                self.partial.add(index)
                self.starts[index] = self.ask(node, "SHOW BINARY LOGS")[0][0], 4
            elif index in victims & self.unsynced:
                self.partial.add(index)
                self.mark_start(index)
        if self.source in victims | self.partial:
            self.follow(self.source)

    def status(self) -> dict[str, str]:
        with self.server.connect(self.oracle.timeout) as connection, connection.cursor(DictCursor) as cursor:
            cursor.execute("SHOW SLAVE STATUS")
            return {name: (value or b"").decode("latin1") for name, value in (cursor.fetchone() or {}).items()}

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
        """commit.tag_xids is set only after a start."""
        if self.conditions.flush in (0, 2):
            return {binlog.TAG}
        if self.conditions.flush == 1 and self.conditions.tag_xids:
            return {0, binlog.TAG} if index in self.restarted else {binlog.TAG}
        return {0}

    def log_faults(self, last_seqnos: list[range]) -> Iterator[tuple[str, str, str]]:
        """The nodes concerned, a summary and details."""
        logs = self.logs
        for index, node in enumerate(self.nodes):
            seqnos = range(self.first_seqno + 1, self.last_committed(node) + 1)
            try:
                log = logs[index] = binlog.read(node, *self.starts[index])
            except binlog.Unreadable as error:
                yield node.name, general(str(error).partition("\n")[0]), str(error)[:600]
                continue
            for fault in (*binlog.order_faults(log), *binlog.xid_faults(log, seqnos, self.offsets(index))):
                yield node.name, *fault
            last = [each for each in log if any("`last_commits`" in row for row in each.rows)]
            if len(last) != len(last_seqnos) or any(each.seqno not in due for each, due in zip(last, last_seqnos)):
                yield node.name, "the last commits lack their seqnos", "\n".join(map(str, [last_seqnos, *last]))
        if logs:
            model = max(logs, key=lambda index: (index not in self.partial, len(binlog.replicated(logs[index]))))
            for index in sorted(set(logs) - {model}):
                for fault in binlog.differences(logs[index], logs[model], index in self.partial):
                    yield f"{self.nodes[index].name} and {self.nodes[model].name}", *fault

    def await_source(self) -> Finding | None:
        source = self.nodes[self.source]
        [goal] = position_of(self.ask(source, "SELECT @@gtid_binlog_pos")[0][0], True)
        deadline = time.monotonic() + 2 * self.oracle.timeout
        while self.ask(self.server, f"SELECT MASTER_GTID_WAIT('{goal}', 0.5)") != [("0",)]:
            status = self.status()
            for thread in ("SQL", "IO"):
                if status[f"Slave_{thread}_Running"] == "No" and status[f"Last_{thread}_Error"]:
                    return Finding("replica", f"it stops with error {status[f'Last_{thread}_Errno']}",
                                   f"behind {source.name}: {status[f'Last_{thread}_Error']}")
            if time.monotonic() > deadline:
                return Finding("replica", "it does not catch up", f"with {goal} of {source.name}: {status}")
        return None

    def rows(self, node: Node) -> dict[tuple[str, str], list[str]]:
        """A replica dates the versions of a cascade by whole seconds (docs/reference/applying.md)."""
        with node.connect(self.oracle.timeout) as connection:
            query(connection, "SET wsrep_sync_wait = 15, time_zone = '+00:00'")
            return {key: [re.sub(r"('row_(?:start|end)': '[^.']*)\.\d+", r"\1", row) for row in rows]
                    for key, rows in Snapshot(connection).rows.items()}

    def replica_findings(self) -> Iterator[Finding]:
        if len(self.partial) == len(self.nodes):  # it would have to be rebuilt
            return
        if self.status()["Slave_IO_Running"] == "No" and not self.status()["Last_IO_Error"]:
            self.follow(self.source)
        if finding := self.await_source():
            yield finding
            return
        servers = [self.nodes[self.source], self.server]
        yield from differences("replica", servers, [self.rows(server) for server in servers])

    def check(self) -> list[Finding]:
        findings = [Finding("binlog", summary, f"{names}:\n{details}")
                    for names, summary, details in self.log_faults(self.commit_on_each_node())]
        try:
            findings += self.replica_findings()
            self.ask(self.server, "STOP SLAVE")
        except pymysql.Error as error:
            findings.append(Finding("replica", "it does not answer", str(error)))
        return findings

    def evidence(self) -> list[tuple[Node, str]]:
        """The binary logs that were compared, and the replica's error log."""
        listings = [(self.nodes[index], "\n".join(map(str, log))) for index, log in self.logs.items()]
        return listings + [(self.server, self.server.log_since(self.error_log_start))] if listings else []
