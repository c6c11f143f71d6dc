"""Free loopback ports, in the same blocks and under the same locks as those of scripts/lib/ports.sh."""
import fcntl
import os
import random
from pathlib import Path
from typing import IO

from . import Failure

BLOCK = 100
ATTEMPTS = 50


def take_block() -> tuple[int, IO[str]]:
    """Returns the first port of a free block, and the file whose lock reserves it."""
    for _ in range(ATTEMPTS):
        base = 20000 + random.randrange(120) * BLOCK
        lock = open(f"/var/tmp/lockstep-ports.{os.getuid()}.{base}", "a")
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            if listening().isdisjoint(range(base, base + BLOCK)):
                return base, lock
        except BlockingIOError:
            pass
        lock.close()
    raise Failure(f"no free block of ports between 20000 and 32000 after {ATTEMPTS} tries")


def listening() -> set[int]:
    tables = filter(Path.exists, (Path("/proc/net/tcp"), Path("/proc/net/tcp6")))
    rows = (row.split() for table in tables for row in table.read_text().splitlines())
    return {int(words[1].rpartition(":")[2], 16) for words in rows if words[3] == "0A"}
