"""What clients, monitors and the operator do. Keys and names are always new, but the amount of data stays the same."""
import http.client
import random
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Optional

import pymysql

from lifecycle.base import CLIENT_BOUND
from lifecycle.host import Host
from lifecycle.world import World, require
from harness.node import Node, query

from .pacer import Pacer
from .setup import ACCOUNTS, DAEMON_PORT, LARGE_ROWS, PLUGIN_PORT

ROUTES = ("/", "/writer", "/replica", "/health", "/metrics", "/ui", "/ui/main.js")
BUILT_AHEAD, PRUNED = "tables seen being built ahead", "backups pruned"


def http_get(host: Host, port: int, path: str) -> bytes:
    """The status 503 is an answer too: only one node is the writer."""
    connection = http.client.HTTPConnection(host.address, port, timeout=10)
    try:
        connection.request("GET", path)
        response = connection.getresponse()
        if response.status not in (200, 503):
            raise http.client.HTTPException(f"{host.name}:{port}{path} has returned {response.status}")
        return response.read()
    finally:
        connection.close()


def write_rows(connection: pymysql.Connection) -> None:
    """Leaves the transaction open. One in five writes the same row, so that some conflict."""
    account = 1 if random.random() < 0.2 else random.randint(1, ACCOUNTS)
    query(connection, "BEGIN")
    query(connection, f"UPDATE shop.account SET n = n + 1, note = RANDOM_BYTES(1000) WHERE id = {account}")
    query(connection, f"INSERT INTO shop.visit (account) VALUES ({account})")


class Session:
    """A client that keeps its connection for as long as that works."""

    def __init__(self, node: Node) -> None:
        self.node = node
        self.connection: Optional[pymysql.Connection] = None

    def commit(self, number: int) -> None:
        if not self.connection or not self.connection.open:
            self.connection = self.node.connect(CLIENT_BOUND)
        try:
            write_rows(self.connection)
            if number % 4 == 0:
                query(self.connection, f"UPDATE shop.large SET n = n + 1 WHERE id = {random.randint(1, LARGE_ROWS)}")
            query(self.connection, "COMMIT")
        except pymysql.Error:
            if self.connection.open:
                self.connection.rollback()
            raise


class Activities:
    def __init__(self, world: World, pacer: Pacer) -> None:
        self.world, self.pacer, self.nodes = world, pacer, world.nodes()

    def host(self, number: int) -> Host:
        return self.nodes[number % len(self.nodes)]

    def reconnect(self, number: int) -> None:
        """Connects to a node or to HAProxy. One client in five leaves with its transaction open."""
        with random.choice([*self.nodes, self.world.edge]).node.connect(CLIENT_BOUND) as connection:
            query(connection, "SET wsrep_sync_wait = 1")
            write_rows(connection)
            if number % 5:
                query(connection, "COMMIT")

    def purge(self, number: int) -> None:
        self.host(number).sql("SELECT MAX(id) - 1500 INTO @old FROM shop.visit",
                              "DELETE FROM shop.visit WHERE id < @old LIMIT 1000")

    def write_bulk(self, number: int) -> None:
        """Every second transaction is streamed."""
        self.host(number).sql(f"SET wsrep_trx_fragment_size = {number % 2 * 65536}",
                              "REPLACE shop.bulk SELECT seq, REPEAT(RANDOM_BYTES(1000), 40) FROM shop.seq_1_to_8")

    def migrate_small(self, number: int) -> None:
        """Drops the tables of earlier rounds, including those that have failed halfway."""
        host, new, renamed = self.host(number), f"day.new_{number}", f"day.renamed_{number}"
        drops = [f"DROP TABLE IF EXISTS day.{name}" for name, in host.sql("SHOW TABLES FROM day")]
        host.sql(*drops, f"CREATE TABLE {new} (id INT PRIMARY KEY, n INT)",
                 f"INSERT INTO {new} SELECT seq, seq FROM day.seq_1_to_50",
                 f"ALTER TABLE {new} ADD c{number} INT, ADD INDEX (n)",
                 f"RENAME TABLE {new} TO {renamed}", f"UPDATE {renamed} SET c{number} = n")

    def migrate_large(self, number: int) -> None:
        host = self.host(number)
        change = ("DROP INDEX IF EXISTS by_n, FORCE, ALGORITHM=COPY" if number % 2 else
                  "ADD INDEX IF NOT EXISTS by_n (n), FORCE")
        with host.node.connect(CLIENT_BOUND) as observer, ThreadPoolExecutor(1) as pool:
            statement = pool.submit(host.sql, f"ALTER TABLE shop.large {change}")
            is_seen = False
            while not is_seen and not statement.done():
                time.sleep(0.03)
                is_seen = "large" in query(observer, "SHOW STATUS LIKE 'lockstep_ddl_builds'")[0][1]
            statement.result()
        self.pacer.count(BUILT_AHEAD, is_seen)

    def back_up(self, number: int) -> None:
        """Each node in turn takes a full backup, and then an incremental one."""
        host = self.host(number // 2)
        require(self.world.ctl(host, "backup" + " --incremental" * (number % 2)), "backup")
        pruned = require(self.world.ctl(host, "backup prune --keep 2 --yes --json"), "backup prune")
        self.pacer.count(PRUNED, len(pruned.json["backups"]))

    def request_routes(self, number: int, port: int) -> None:
        host = self.host(number)
        for route in ROUTES:
            http_get(host, port, route)

    def check_agent(self, number: int) -> None:
        with socket.create_connection((self.host(number).address, DAEMON_PORT + 1), 10) as connection:
            if not connection.recv(1000).startswith((b"up", b"down")):
                raise ConnectionError("the agent-check has answered neither up nor down")

    def start(self) -> None:
        repeat = self.pacer.repeat
        for name in (BUILT_AHEAD, PRUNED):
            self.pacer.count(name, 0)
        for host in self.nodes:
            repeat(f"commits of a session on {host.name}", 0.5, Session(host.node).commit)
        repeat("clients that reconnect", 1, self.reconnect)
        repeat("purges of old rows", 10, self.purge)
        repeat("large or streamed transactions", 20, self.write_bulk)
        repeat("migrations of a new table", 40, self.migrate_small)
        repeat("migrations of the large table", 90, self.migrate_large)
        repeat("backups", 180, self.back_up)
        repeat("rounds of the plugin's routes", 3, lambda number: self.request_routes(number, PLUGIN_PORT))
        repeat("rounds of the daemon's routes", 3, lambda number: self.request_routes(number, DAEMON_PORT))
        repeat("agent-checks", 2, self.check_agent)
