"""The nodes during one case: its connections, its tables, and the rows that each race starts from."""
import time
from contextlib import suppress
from functools import cached_property

import pymysql

from harness.node import query, status
from sqlgen.oracle import Oracle

from . import catalog, contents
from .case import DATABASES
from .single import Single

GATE, MARK, PLUG = "races_gate.gate", "races_gate.mark", "races_gate.plug"
COMMON = "time_zone = '+00:00', system_versioning_alter_history = KEEP"
LOCAL = "wsrep_on = OFF, sql_log_bin = OFF"
RESTORING = "foreign_key_checks = 0, @restoring = 1"
ROLES = {"single": LOCAL, "reader": "wsrep_sync_wait = 1", "restorer": RESTORING, "eraser": f"{LOCAL}, {RESTORING}"}


class Stuck(Exception):
    """The cluster does not go on. The error logs or the process lists say why."""


class Stage:
    def __init__(self, nodes, timeout, forms_groups=False):
        self.forms_groups = forms_groups
        self.nodes, self.timeout = dict(enumerate(nodes, 1)), timeout
        self.health = Oracle(nodes, timeout)
        self.connections = {}
        self.marks = 0
        self.history_since = "1970-01-01"  # older versions may differ, and have been reported then

    def begin(self):
        with self.nodes[1].connect(self.timeout) as connection:
            # A database cannot be dropped before another one that refers to it, unless the checks are off.
            query(connection, "SET foreign_key_checks = 0")
            for database in (*DATABASES, "races_gate"):
                query(connection, f"DROP DATABASE IF EXISTS {database}")
                query(connection, f"CREATE DATABASE {database}")
            for table in (GATE, MARK):
                query(connection, f"CREATE TABLE {table} (id INT PRIMARY KEY)")
            if self.forms_groups:
                query(connection, f"CREATE TABLE {PLUG} SELECT 0 AS n")
        self.settle()

    def end(self):
        for connection in self.connections.values():
            with suppress(pymysql.Error):
                connection.close()

    def connection(self, node, role):
        if (node, role) not in self.connections:
            # The status is also read before the databases exist on that node.
            database = None if role == "status" else DATABASES[0]
            connection = self.connections[node, role] = self.nodes[node].connect(self.timeout, database=database)
            query(connection, f"SET {COMMON}, {ROLES.get(role, 'wsrep_sync_wait = 0')}")
        return self.connections[node, role]

    def seqno(self, node):
        return int(status(self.connection(node, "status"), "wsrep_last_committed"))

    def grouped(self) -> int:
        """Returns how many write-sets the nodes have applied in groups."""
        sql = "SHOW GLOBAL STATUS LIKE 'lockstep_apply_grouped_writesets'"
        return sum(int(count) for node in self.nodes for _, count in query(self.connection(node, "status"), sql))

    def wait_for(self, condition, what):
        started = time.monotonic()
        while not condition():
            waited = time.monotonic() - started
            if waited > self.timeout or (waited > 0.1 and self.health.is_broken()):
                raise Stuck(f"{what} in {self.timeout} s")
            time.sleep(min(0.002 + waited / 10, 0.2))

    def settle(self):
        self.wait_for(lambda: len({self.seqno(node) for node in self.nodes}) == 1,
                      "the nodes have not reached the same seqno")

    def settle_streams(self):
        """A stream that was rolled back keeps its locks on the other nodes a little longer."""
        self.wait_for(lambda: not any(query(self.connection(node, "reader"), "SELECT 1 FROM mysql.wsrep_streaming_log")
                                      for node in self.nodes), "the nodes have not removed the fragments of a stream")
        self.settle()

    @cached_property
    def tables(self):
        return catalog.read(self.connection(1, "reader"))

    @cached_property
    def rows(self):
        return contents.current(self.connection(1, "reader"), self.tables)

    @cached_property
    def single(self):
        return Single(self.connection(1, "single"), self.tables, self.rows)

    def execute(self, statement):
        for name in ("rows", "single") + (() if statement.sql.startswith("INSERT") else ("tables",)):
            self.__dict__.pop(name, None)
        try:
            query(self.connection(statement.node, "setup"), statement.sql)
        finally:
            self.settle()

    def restore(self, found):
        """Puts the rows back after a race that has left the contents `found` on all nodes."""
        names = sorted({name for name, _ in contents.changed(self.rows, found)})
        self.write([f"DELETE FROM {name}" for name in names] + self.inserts(names))

    def restore_unequal(self):
        """The same for nodes that differ, where a replicated DELETE could fail."""
        for node in self.nodes:
            for name in self.tables:
                query(self.connection(node, "eraser"), f"DELETE FROM {name}")
        self.forget_history()
        self.write(self.inserts(self.tables))

    def forget_history(self):
        """DELETE HISTORY would crash the server on some tables with a FULLTEXT index."""
        self.history_since = query(self.connection(1, "status"), "SELECT NOW(6)")[0][0]

    def inserts(self, names):
        return [contents.insert(self.tables[name], rows)
                for name in names if (rows := contents.rows_of(self.rows, name))]

    def write(self, statements):
        for sql in ["BEGIN", *statements, "COMMIT"]:
            query(self.connection(1, "restorer"), sql)
        self.settle()
