"""Pauses a node or holds up its appliers, while its clients wait for a lock that the other nodes need."""

import contextlib
import random
import time
from concurrent.futures import ThreadPoolExecutor

from checker import Findings
from faults import NODES
from harness.sqlclient import Connection

KINDS = {"pause": "FLUSH TABLES WITH READ LOCK", "lag": "LOCK TABLES h.gate READ"}
LOCK = "contested"
WAITERS = 3  # on the slow node, before the fault and again during it
HEALTHY_SECONDS = 5


def take_and_release(socket: str, seconds: int) -> bool:
    with contextlib.closing(Connection(socket, 30, 120)) as connection:
        return connection.execute(f"SELECT GET_LOCK('{LOCK}', {seconds}), RELEASE_LOCK('{LOCK}')")[0][0] == "1"


def slow_node(sockets: dict[int, str], kind: str, rng: random.Random, writer: int, found: Findings) -> str:
    """Causes the fault and ends it. Returns its description."""
    victim = rng.choice([node for node in NODES if node != writer])
    what = f"{kind} node{victim}"
    with ThreadPoolExecutor(2 * WAITERS) as pool, \
            contextlib.closing(Connection(sockets[writer], 30, 120)) as holder, \
            contextlib.closing(Connection(sockets[victim], 30, 120)) as blocker:
        holder.execute(f"DO GET_LOCK('{LOCK}', 60)")
        waiters = [pool.submit(take_and_release, sockets[victim], 90) for _ in range(WAITERS)]
        time.sleep(rng.uniform(0, 0.5))
        blocker.execute(KINDS[kind])
        holder.execute("INSERT INTO h.gate VALUES ()")
        waiters += [pool.submit(take_and_release, sockets[victim], 90) for _ in range(WAITERS)]
        time.sleep(rng.uniform(0, 1))
        holder.execute(f"DO RELEASE_LOCK('{LOCK}')")
        if not take_and_release(sockets[writer], HEALTHY_SECONDS):
            found.add("held up", f"node{writer} waited {HEALTHY_SECONDS} s for a lock without a holder, in {what}")
        time.sleep(rng.uniform(1, 5))
        blocker.execute("UNLOCK TABLES")
        if not all(waiter.result() for waiter in waiters):
            found.add("held up", f"a waiter has not got its lock after {what}")
    return what
