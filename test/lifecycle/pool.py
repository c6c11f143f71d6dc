"""An application's connection pool on the write port, which must follow the writer (rule 8)."""
import contextlib
import threading
import time
from typing import TYPE_CHECKING

import pymysql
from sqlgen.node import query

from .base import CLIENT_BOUND, SPLIT_BOUND, Finding, wait_until

if TYPE_CHECKING:
    from .world import World

SIZE = 3
PAUSE = 0.4  # seconds between two commits of a connection
CLOSING_FORMAT = 9  # the newest format of the first release whose former writer closes the write port's sessions


def keeps_sessions(connection: pymysql.Connection) -> bool:
    """Whether the node runs a release that cannot make the pool follow the writer."""
    rows = query(connection, "SHOW STATUS LIKE 'lockstep_format_supported'")
    return bool(rows) and int(rows[0][1]) < CLOSING_FORMAT


class Pool:
    """keep_connection() and watch_nodes() run on threads of their own, until the clients stop."""

    def __init__(self, world: "World", stopping: threading.Event) -> None:
        self.world, self.stopping = world, stopping
        self.nodes = [""] * SIZE  # of each connection; empty while it is closed, or the rule does not apply

    def keep_connection(self, slot: int) -> None:
        """Replaces a connection only when it is lost."""
        while not self.stopping.wait(PAUSE):
            with contextlib.suppress(pymysql.Error), self.world.edge.node.connect(CLIENT_BOUND + 1) as connection:
                name = query(connection, "SELECT @@hostname")[0][0]
                self.nodes[slot] = "" if self.world.is_upgrading and keeps_sessions(connection) else name
                while not self.stopping.wait(PAUSE) and connection.open:
                    with contextlib.suppress(pymysql.Error):
                        self.world.clients.commit(connection, name)
            self.nodes[slot] = ""

    def strays(self) -> list[str]:
        """The other nodes than the writer on which the pool commits, or waits for a commit."""
        writers = self.world.clients.proxy.writers
        return sorted(set(self.nodes) - {"", *writers}) if writers else []

    def watch_nodes(self) -> None:
        proxy = self.world.clients.proxy
        while not self.stopping.wait(PAUSE):
            strays = self.strays()
            if strays and time.time() - max(proxy.writers_since, self.world.edge.reloaded) > SPLIT_BOUND:
                raise Finding("split", f"{SPLIT_BOUND} s after the last move or reload, the write port leads to "
                                       f"{proxy.writers}, but the pool has connections to {strays}")

    def await_one_node(self) -> None:
        """Leaves watch_nodes() the time to judge the last move."""
        wait_until(SPLIT_BOUND + 2, lambda: not self.strays())
