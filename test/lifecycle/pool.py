"""An application's connection pool on the write port, which must follow the writer (rule 8)."""
import contextlib
import threading
import time
from typing import TYPE_CHECKING

import pymysql
from harness import wait_until
from harness.node import query

from .base import CLIENT_BOUND, SPLIT_BOUND, Finding

if TYPE_CHECKING:
    from .world import World

SIZE = 3
PAUSE = 0.4  # seconds between two commits of a connection


class Pool:
    """keep_connection() and watch_nodes() run on threads of their own, until the clients stop."""

    def __init__(self, world: "World", stopping: threading.Event) -> None:
        self.world, self.stopping = world, stopping
        self.nodes = [""] * SIZE  # of each connection; empty while it is closed

    def keep_connection(self, slot: int) -> None:
        """Replaces a connection only when it is lost."""
        while not self.stopping.wait(PAUSE):
            with contextlib.suppress(pymysql.Error), self.world.edge.node.connect(CLIENT_BOUND + 1) as connection:
                name = self.nodes[slot] = query(connection, "SELECT @@hostname")[0][0]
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
