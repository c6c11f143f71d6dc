"""Lets one node follow a plain server whose updates are not idempotent, and checks that each is applied once."""
import time
from collections.abc import Iterator

from harness.node import Node, query

from . import binlog
from .cluster import Cluster
from .conditions import Conditions
from .oracle import Finding, Oracle
from .replica import change_master, replica_status

SERVER = 6  # its number in cluster.sh
TABLE = "sqlgen_source.counter"  # outside the database that the cluster's own replica gets
SETUP = (f"CREATE DATABASE IF NOT EXISTS {TABLE.partition('.')[0]}",
         f"CREATE TABLE IF NOT EXISTS {TABLE} (n INT PRIMARY KEY, v INT) ENGINE=InnoDB",
         f"REPLACE INTO {TABLE} VALUES (1, 0)")
UPDATES = 300
UNDER_WAY = 20  # so many of them are applied before the case goes on
START_PATIENCE = 10  # seconds that a Synced node has to start its replication


class Source:
    def __init__(self, cluster: Cluster, conditions: Conditions, oracle: Oracle) -> None:
        self.cluster, self.oracle, self.index = cluster, oracle, conditions.source_node
        self.member, self.server = cluster.nodes[self.index], cluster.node(SERVER)

    def ask(self, node: Node, *statements: str) -> str | None:
        """The first value of the last statement."""
        with node.connect(2 * self.oracle.timeout) as connection:
            rows = [query(connection, sql) for sql in statements][-1]
            return rows[0][0] if rows else None

    def count(self, node: Node, *statements: str) -> int:
        return int(self.ask(node, *statements, f"SELECT v FROM {TABLE}"))

    def begin(self) -> None:
        """The member keeps its position from case to case, unless an SST has taken it."""
        self.cluster.command(f"source {SERVER} {binlog.SOURCE_DOMAIN}")
        self.cluster.retuned.add(self.index)  # it syncs InnoDB from now on
        self.ask(self.member, "STOP SLAVE")
        position = self.ask(self.server, "SET sql_log_bin = 0", *SETUP, "SELECT @@gtid_binlog_pos")
        if position and position not in self.ask(self.member, "SELECT @@gtid_slave_pos").split(","):
            self.ask(self.member, "SET GLOBAL gtid_strict_mode = OFF", f"SET GLOBAL gtid_slave_pos = '{position}'")
        self.ask(self.member, *SETUP, change_master(self.server, self.ask(self.server, "SELECT @@port")), "START SLAVE")
        self.cluster.command(f"sync {self.index + 1}")  # the server does not sync master.info

    def feed(self) -> None:
        """Returns while the member is still busy with the updates."""
        goal, deadline = self.count(self.server) + UNDER_WAY, time.monotonic() + 5
        self.ask(self.server, f"BEGIN NOT ATOMIC FOR i IN 1..{UPDATES} DO UPDATE {TABLE} SET v = v + 1; END FOR; END")
        while self.count(self.member) < goal and time.monotonic() < deadline:
            time.sleep(0.005)

    def await_member(self) -> Finding | None:
        goal, began = self.ask(self.server, "SELECT @@gtid_binlog_pos"), time.monotonic()
        while self.ask(self.member, f"SELECT MASTER_GTID_WAIT('{goal}', 0.2)") != "0":
            status, waited = replica_status(self.member, self.oracle.timeout), time.monotonic() - began
            for thread in ("SQL", "IO"):
                if status.get(f"Slave_{thread}_Running", "No") == "No" and waited > START_PATIENCE:
                    return Finding("source", f"the member stops with error {status.get(f'Last_{thread}_Errno')}",
                                   f"{self.member.name}: {status}")
            if waited > 2 * self.oracle.timeout:
                return Finding("source", "the member does not catch up", f"{self.member.name} with {goal}: {status}")
        return None

    def findings(self) -> Iterator[Finding]:
        if "SST received:" in self.oracle.logs()[self.index][1]:  # the operator must then set its replication up again
            return
        if finding := self.await_member():
            yield finding
            return
        due = self.count(self.server)
        found = [self.count(node, "SET wsrep_sync_wait = 15") for node in self.cluster.nodes]
        if set(found) != {due}:
            yield Finding("source", f"a transaction is {'applied twice' if max(found) > due else 'lost'}",
                          f"the source has {due}, and the nodes have {found}; {self.member.name} follows it")

    def check(self) -> list[Finding]:
        """Also ends the replication."""
        findings = list(self.findings())
        self.ask(self.member, "STOP SLAVE", "RESET SLAVE ALL")
        return findings
