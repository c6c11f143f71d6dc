"""Without a fault, a command or a stall, the writer does not move and no session is closed (rule 7)."""
import contextlib
import math
import threading
import time
from typing import TYPE_CHECKING

import pymysql
from harness import wait_until
from harness.node import Node, query

from .base import CLIENT_BOUND, Finding
from .ledger import Write

if TYPE_CHECKING:
    from .world import World

PAUSE = 0.2  # seconds between two checks
STALL = 2.5  # the product's 3 s, less what a paced client cannot see of it
AFTERMATH = 6  # seconds for which a cause can still take effect and reach HAProxy


def longest_stall(writes: list[Write], node: str, start: float, end: float) -> float:
    """The longest time between start and end without a commit on that node, or that one commit there has taken."""
    done = [write for write in writes if write.node == node and start <= write.acknowledged <= end]
    moments = sorted([start, end, *(write.acknowledged for write in done)])
    return max([later - earlier for earlier, later in zip(moments, moments[1:])]
               + [write.acknowledged - write.sent for write in done if not write.is_ddl])


class StabilityWatch:
    """Each method that begins with watch_ runs on a thread of its own, until the clients stop."""

    def __init__(self, world: "World", stopping: threading.Event) -> None:
        self.world, self.stopping = world, stopping
        self.began = time.time()  # the clients have written since then
        self.last_command = 0.0

    def note_commands(self) -> None:
        for host in self.world.hosts:
            for command in host.requests.copy():
                self.last_command = time.time()
                if command.ends_within(0):
                    host.requests.remove(command)

    def is_disturbed(self, start: float) -> bool:
        """Whether there has been a fault, a command or a reload since then."""
        return (time.monotonic() - self.world.calm_since < time.time() - start or self.last_command > start
                or self.world.edge.reloaded > start or any(host.requests for host in self.world.hosts))

    def await_quiet(self) -> None:
        """So that what has gone before does not excuse the next step."""
        wait_until(AFTERMATH + 1, lambda: not self.is_disturbed(time.time() - AFTERMATH))

    def has_cause(self, node: str, since: float) -> bool:
        """Whether anything allows what has happened to that node's clients between `since` and now."""
        world, now, start = self.world, time.time(), since - AFTERMATH
        return (world.is_upgrading or not world.member(node) or self.is_disturbed(start)
                or longest_stall(world.ledger.writes, node, max(start, self.began), now) >= STALL)

    def recent_writes(self, node: str) -> str:
        """How long ago each of the last writes to that node was sent, and how long it took."""
        now = time.time()
        return f"the last writes to {node}: " + ", ".join(
            f"{now - write.sent:.1f} s ago, "
            + (f"took {write.acknowledged - write.sent:.1f} s" if write.acknowledged < math.inf else "no answer")
            for write in self.world.ledger.writes if write.node == node and write.sent > now - AFTERMATH)

    def watch_writer(self) -> None:
        former, last_seen = "", 0.0
        while not self.stopping.wait(PAUSE):
            self.note_commands()
            writers = [name for name in self.world.edge.writers() or [] if self.world.member(name)]
            if not writers:
                continue
            if former not in writers:
                if former and writers[0] not in self.world.preferred and not self.has_cause(former, last_seen):
                    raise Finding("moved", f"without a fault, a command or a stall, the writer has moved from {former} "
                                           f"to {writers[0]}\n{self.recent_writes(former)}")
                former = writers[0]
            last_seen = time.time()

    def hold_session(self, entrance: Node) -> None:
        """Keeps a session open, as a pool does. One for writes ends when its node is no longer the writer."""
        opened, follows = time.time(), entrance is self.world.edge.node
        with entrance.connect(CLIENT_BOUND) as connection:
            node = query(connection, "SELECT @@hostname")[0][0]
            try:
                while not self.stopping.wait(PAUSE) and self.world.is_calm:
                    if follows and self.world.clients.proxy.has_moved(node, opened):
                        return
                    connection.ping(reconnect=False)
            except pymysql.Error as error:
                if not self.stopping.is_set() and not self.has_cause(node, time.time()):
                    raise Finding("closed", f"without a fault, a command or a stall, a session through {entrance.name} "
                                            f"to {node} was closed: {error}") from error

    def watch_sessions(self, entrance: Node) -> None:
        while not self.stopping.wait(PAUSE):
            if self.world.is_calm:
                with contextlib.suppress(pymysql.Error):  # rule 6 judges a client that cannot connect
                    self.hold_session(entrance)
