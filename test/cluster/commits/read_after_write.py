#!/usr/bin/python3
"""read_after_write.py ROWS SOCKET...: inserts rows into t.k on each node in turn, and right after each OK reads
the row on another node, without wsrep_sync_wait. Prints how many were missing, and the median time of an insert in
milliseconds."""

import statistics
import sys
import time
import uuid
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[2]))
from harness.sqlclient import Connection  # noqa: E402


def main(rows: int, sockets: list[str]) -> None:
    nodes = [Connection(socket) for socket in sockets]
    for node in nodes:
        node.execute("SET wsrep_sync_wait = 0")
    pairs = [(writer, reader) for writer in nodes for reader in nodes if reader is not writer]
    missing = 0
    seconds = []
    for row in range(rows):
        writer, reader = pairs[row * len(pairs) // rows]
        key = uuid.uuid4().hex
        begin = time.monotonic()
        writer.execute(f"INSERT INTO t.k VALUES ('{key}')")
        seconds.append(time.monotonic() - begin)
        missing += not reader.execute(f"SELECT 1 FROM t.k WHERE k = '{key}'")
    print(missing, f"{statistics.median(seconds) * 1000:.1f}")


if __name__ == "__main__":
    main(int(sys.argv[1]), sys.argv[2:])
