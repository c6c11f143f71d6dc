"""Keeps servers from writing a file or from opening any, and checks that all nodes commit once that has ended."""
import itertools
import subprocess
import time
from contextlib import ExitStack
from pathlib import Path

import pymysql
from harness.node import Node, error_of, query

from .case import DATABASE, PROBE
from .cluster import Cluster
from .model import DEADLOCK

RECOVERY = 15  # seconds after a fault within which each node must commit
SWITCHES = {"slow": "slow_query_log", "general": "general_log"}


class NoCommit(Exception):
    pass


def set_open_files(node: Node, limit: int) -> None:
    """As the server's own user, since root may lack the capability in a container."""
    owner = Path(f"/proc/{node.pid}").stat()
    subprocess.run(["prlimit", f"--pid={node.pid}", f"--nofile={limit}:"], check=True, user=owner.st_uid,
                   group=owner.st_gid)


class Hindrances:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.cures = ExitStack()

    @staticmethod
    def tell(node: Node, sql: str) -> None:
        with node.connect(RECOVERY) as connection:
            query(connection, sql)

    def protect(self, what: str, number: int) -> None:
        """what: database, or the log slow, general or error."""
        node, folder = self.cluster.nodes[number - 1], Path(self.cluster.directory, f"n{number}")
        path = folder / "data" / DATABASE if what == "database" else folder / f"{what}.log"
        if switch := SWITCHES.get(what):
            self.tell(node, f"SET GLOBAL {switch}_file = '{path}', GLOBAL {switch} = ON")
            self.cures.callback(self.tell, node, f"SET GLOBAL {switch} = OFF")
        elif what == "error":
            self.cures.callback(self.tell, node, "FLUSH LOCAL ERROR LOGS")
        mode = path.stat().st_mode
        self.cures.callback(path.chmod, mode)
        path.chmod(mode & ~0o222)

    def starve(self, number: int) -> None:
        """Lowers the server's limit of open files to its first free descriptor."""
        node = self.cluster.nodes[number - 1]
        limits = Path(f"/proc/{node.pid}/limits").read_text()
        self.cures.callback(set_open_files, node, int(limits.partition("Max open files")[2].split()[0]))
        listing = subprocess.run(["ls", f"/proc/{node.pid}/fd"], capture_output=True, text=True, check=False).stdout
        used = set(map(int, listing.split()))
        set_open_files(node, next(number for number in itertools.count(3) if number not in used))

    def mend(self) -> None:
        try:
            self.cures.close()
        except subprocess.CalledProcessError as error:
            raise NoCommit("a server has exited") from error

    def probe(self) -> None:
        """A commit may fail once or more by a conflict with DDL."""
        deadline = time.monotonic() + RECOVERY
        for node in self.cluster.nodes:
            while True:
                try:
                    self.tell(node, f"INSERT INTO {DATABASE}.{PROBE} VALUES (UUID())")
                    break
                except pymysql.Error as exception:
                    if error_of(exception)[0] != DEADLOCK or time.monotonic() > deadline:
                        raise NoCommit(f"{node.name} does not commit after the fault: {exception}") from exception
