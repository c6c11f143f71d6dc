"""Keeps a plain server as an asynchronous replica during one case. Then compares it with the cluster."""
import re
import time
from collections.abc import Iterator

import pymysql
from pymysql.cursors import DictCursor
from harness.node import Node, query

from . import binlog, load
from .binlog import position_of
from .case import UNLOGGED
from .cluster import Cluster
from .conditions import Conditions
from .logs import Logs
from .oracle import Finding, Oracle, differences
from .snapshot import Snapshot

SERVER = 5  # its number in cluster.sh


def change_master(source: Node, port: str) -> str:
    return (f"CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = {port}, MASTER_USER = 'app', "
            f"MASTER_PASSWORD = '{source.password}', MASTER_USE_GTID = slave_pos, MASTER_CONNECT_RETRY = 1, "
            "MASTER_SSL = 0, MASTER_SSL_VERIFY_SERVER_CERT = 0")


def replica_status(server: Node, timeout: float) -> dict[str, str]:
    with server.connect(timeout) as connection, connection.cursor(DictCursor) as cursor:
        cursor.execute("SHOW SLAVE STATUS")
        return {name: (value or b"").decode("latin1") for name, value in (cursor.fetchone() or {}).items()}


class Replica:
    def __init__(self, cluster: Cluster, conditions: Conditions, oracle: Oracle, logs: Logs) -> None:
        self.cluster, self.conditions, self.oracle = cluster, conditions, oracle
        self.logs, self.ask = logs, logs.ask
        self.nodes, self.server = cluster.nodes, cluster.node(SERVER)
        self.server.name = "replica"
        self.source = 0  # an index of nodes, as are the following
        self.down: set[int] = set()
        self.error_log_start = 0

    def begin(self) -> None:
        """The cluster has no data yet, so an empty server at its position is a copy of it."""
        self.cluster.command(f"replica {SERVER}")
        self.error_log_start = self.server.log_size()
        self.ask(self.server, "STOP SLAVE", "RESET SLAVE")
        load.clear([self.server], self.oracle.timeout)
        position = self.ask(self.nodes[0], "SELECT @@gtid_binlog_pos")[0][0]
        self.ask(self.server, f"SET GLOBAL gtid_slave_pos = '{','.join(position_of(position, True))}'")
        self.follow(0)

    def pause(self) -> None:
        """It still applies what it has received."""
        self.ask(self.server, "STOP SLAVE IO_THREAD")

    def ruled_out(self) -> set[int]:
        """The nodes whose binary logs lack transactions."""
        return self.logs.partial | {self.conditions.unlogged_node} - {None}

    def follow(self, wanted: int) -> None:
        """Takes another node if that one is down, or if the manual rules its binary log out."""
        usable = [index for index in range(len(self.nodes)) if index not in self.down | self.ruled_out()]
        if not usable or self.status().get("Last_SQL_Error"):
            return
        self.source = wanted if wanted in usable else usable[0]
        node = self.nodes[self.source]
        port, theirs = self.ask(node, "SELECT @@port, @@gtid_binlog_pos")[0]
        ours = self.ask(self.server, "STOP SLAVE", "SELECT @@gtid_slave_pos")[0][0]
        # Without a position in the nodes' own domains, the source would begin with its oldest file.
        position = ",".join(position_of(ours, True) + position_of(theirs, False))
        self.ask(self.server, f"SET GLOBAL gtid_slave_pos = '{position}'",
                 f"{change_master(node, port)}, DO_DOMAIN_IDS = ({binlog.DOMAIN})", "START SLAVE")

    def crashed(self, victims: set[int]) -> None:
        """A source that is starting refuses a replica's login for good, so the replica waits for it."""
        self.down = victims
        if self.source in victims:
            self.pause()

    def started(self) -> None:
        victims, self.down = self.down, set()
        if self.source in victims | self.ruled_out():
            self.follow(self.source)

    def status(self) -> dict[str, str]:
        return replica_status(self.server, self.oracle.timeout)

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
                    for key, rows in Snapshot(connection).rows.items() if key[1] != UNLOGGED}

    def replica_findings(self) -> Iterator[Finding]:
        if len(self.ruled_out()) == len(self.nodes):  # it would have to be rebuilt
            return
        if self.status()["Slave_IO_Running"] == "No" and not self.status()["Last_IO_Error"]:
            self.follow(self.source)
        if finding := self.await_source():
            yield finding
            return
        servers = [self.nodes[self.source], self.server]
        yield from differences("replica", servers, [self.rows(server) for server in servers])

    def check(self) -> list[Finding]:
        try:
            findings = list(self.replica_findings())
            self.ask(self.server, "STOP SLAVE")
            return findings
        except pymysql.Error as error:
            return [Finding("replica", "it does not answer", str(error))]

    def evidence(self) -> list[tuple[Node, str]]:
        return [(self.server, self.server.log_since(self.error_log_start))] if self.error_log_start else []
