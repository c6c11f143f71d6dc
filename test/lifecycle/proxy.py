"""Judges the cluster as an application sees it through HAProxy (rule 6)."""
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import TYPE_CHECKING, Optional

from .base import CLIENT_BOUND, FAILOVER_BOUND, FALLBACK_BOUND, HANDOVER_BOUND, WRITER_BOUND, Finding
from .excuses import Excuse
from .ledger import Write

if TYPE_CHECKING:
    from .world import World

PAUSE = 0.2  # seconds between two checks
STEADY = 2.5  # a node can commit if it acknowledges a write at least this often
NEW_CLIENT = 2  # seconds between new clients, while the earlier ones wait


def steady_nodes(writes: list[Write], start: float, end: float) -> list[str]:
    """The nodes that have kept committing from start to end."""
    times: dict[str, list[float]] = {}
    for write in writes:
        if start - STEADY <= write.acknowledged <= end:
            times.setdefault(write.node, [end]).append(write.acknowledged)
    for moments in times.values():
        moments.sort()
    return sorted(node for node, moments in times.items() if moments[0] <= start
                  and all(later - earlier <= STEADY for earlier, later in zip(moments, moments[1:])))


class ProxyWatch:
    """Each method that begins with watch_ runs on a thread of its own, until the clients stop."""

    def __init__(self, world: "World", stopping: threading.Event) -> None:
        self.world, self.stopping = world, stopping
        self.writers: Optional[list[str]] = None
        self.writers_since = time.time()
        self.last_up: dict[str, float] = {}  # when HAProxy last had each node as its writer
        self.last_commit = time.time()  # through HAProxy

    def able_nodes(self, since: float, bound: float) -> list[str]:
        """The reachable nodes that have committed for the last `bound` seconds, if these all lie after `since`."""
        now = time.time()
        steady = steady_nodes(self.world.ledger.writes, now - bound, now) if now - since > bound else []
        return [node for node in steady if node not in self.world.edge.unreachable]

    def watch_servers(self) -> None:
        since, was_cut = time.time(), False
        self.writers_since = since
        while not self.stopping.wait(PAUSE):
            writers = self.world.edge.writers()
            if writers != self.writers:
                self.world.say(f"HAProxy's writer: {', '.join(writers or ['none'])}")
                self.writers_since = time.time()
            self.writers = writers
            self.last_up.update(dict.fromkeys(writers or [], time.time()))
            was_cut = bool(self.world.edge.unreachable) or (was_cut and writers == [])
            bound = FALLBACK_BOUND if was_cut else WRITER_BOUND if self.world.is_calm else FAILOVER_BOUND
            able = self.able_nodes(since, bound) if writers == [] else []
            for node in able:
                if not self.world.excuses.cover(node, Excuse.DRAIN):
                    raise Finding("writer", f"HAProxy has had no writer for {bound} s, while {node} commits")
            if able or writers != []:
                since = time.time()

    def watch_commits(self) -> None:
        """A client may wait for a lock on a former writer, so new ones keep arriving."""
        since = time.time()
        with ThreadPoolExecutor(CLIENT_BOUND // NEW_CLIENT) as pool:
            while not self.stopping.wait(NEW_CLIENT):
                since = max(since, self.last_commit) if self.world.is_calm else time.time()
                if time.time() - since > NEW_CLIENT:
                    pool.submit(self.world.clients.write, self.world.edge.node)
                if able := self.able_nodes(since, HANDOVER_BOUND):
                    raise Finding("writer", f"without a fault, HAProxy has passed no commit for {HANDOVER_BOUND} s, "
                                            f"while {able[0]} commits; the writers are {self.writers}")

    def has_moved(self, node: str, since: float) -> bool:
        return any(other != node and at > since for other, at in self.last_up.copy().items())
