"""One side of the comparison: a single server, or three nodes. It starts when it is first needed, and is reused."""
import json
import os
import subprocess
import time
from pathlib import Path

import pymysql
from pymysql import Connection
from harness.node import query, status

from .. import mysqltest
from ..cluster import Cluster
from . import contents

WITHDRAWAL_SECONDS = 6  # a report may stand so long, until the nodes have seen that they are equal
ACCOUNTS = "SELECT IF(JSON_VALUE(priv, '$.is_role'), CONCAT('ROLE IF EXISTS ', QUOTE(user)), " \
           "CONCAT('USER IF EXISTS ', QUOTE(user), '@', QUOTE(host))) FROM mysql.global_priv"


class Side(Cluster):
    def __init__(self, name: str, provider: Path, timeout: float, is_transparent: bool = False) -> None:
        super().__init__(provider, Path(__file__).with_name("servers.sh"))
        self.name, self.timeout, self.ctl = name, timeout, provider.with_name("lockstepctl")
        self.is_transparent = is_transparent
        self.environment.update(SIDE=name, READABLE=str(mysqltest.home() / "std_data"),
                                TRANSPARENT="yes" if is_transparent else "")
        self.observers: list[Connection] = []  # one for each node
        self.at_start: list[contents.Contents] = []
        self.own_objects: set[str] = set()

    def end(self) -> None:
        super().end()
        self.observers = []

    def catch_up(self) -> None:
        for observer in self.observers[1:]:
            contents.catch_up(observer)

    def read(self, tables: set[str] | None = None) -> list[contents.Contents]:
        """What each node has of these tables, or of everything, after all that the first node has committed."""
        self.catch_up()
        return [contents.read(each) if tables is None else contents.read_tables(each, tables)
                for each in self.observers]

    def objects(self) -> set[str]:
        """What any node has, in the words of DROP."""
        found = set()
        for observer in self.observers:
            found.update(f"DATABASE IF EXISTS {contents.quote(name)}" for name in contents.databases(observer))
            found.update(account for account, in query(observer, ACCOUNTS))
            found.update(f"SERVER IF EXISTS {contents.quote(name)}"
                         for name, in query(observer, "SELECT server_name FROM mysql.servers"))
        return found

    def clear(self) -> bool:
        """Drops what a case has made. Returns whether the servers are now as they were at their start."""
        try:
            with contents.connect(self.nodes[0], self.timeout) as connection:
                query(connection, "SET foreign_key_checks = 0, lock_wait_timeout = 5, innodb_lock_wait_timeout = 5")
                for each in sorted(self.objects() - self.own_objects):
                    query(connection, f"DROP {each}")
                is_clear = self.read() == self.at_start
                if self.name == "lockstep":
                    seqno = status(connection, "wsrep_last_committed")
                    query(connection, f"SET GLOBAL wsrep_provider_options = 'ddl.dismiss={seqno}'")
                return is_clear
        except pymysql.Error:
            return False

    def prepare(self, binlog: bool) -> None:
        """Provides servers that have nothing but the empty database test."""
        if self.observers and not self.clear():
            self.end()
        self.provide(binlog)
        if not self.observers:
            self.observers = [contents.connect(node, self.timeout) for node in self.nodes]
            self.at_start, self.own_objects = self.read(), self.objects()
        query(self.observers[0], "CREATE DATABASE test")

    def problems(self) -> list[str]:
        node = self.nodes[0]
        result = subprocess.run([self.ctl, "--no-defaults", "--user=app", f"--socket={node.address['unix_socket']}",
                                 "status", "--json"], env={**os.environ, "MYSQL_PWD": node.password},
                                stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace")
        if result.returncode == 0:
            return []
        listed = json.loads(result.stdout or "{}").get("problems", [])
        return ([f"{each['code']}: {each['text']}" for each in listed if each["level"] != "note"]
                or [f"exit code {result.returncode}: {result.stderr}"])

    def alarms(self) -> list[str]:
        """The errors and warnings that stay in `lockstepctl status` when the nodes have compared all DDL so far."""
        seqno = int(status(self.observers[0], "wsrep_last_committed"))
        deadline = time.monotonic() + self.timeout
        while any(int(status(each, "lockstep_ddl_compared")) < seqno for each in self.observers):
            if time.monotonic() > deadline:
                return ["uncompared: the nodes do not finish comparing their definitions"]
            time.sleep(0.25)
        deadline = time.monotonic() + WITHDRAWAL_SECONDS
        while (problems := self.problems()) and time.monotonic() < deadline:
            time.sleep(1)
        return problems
