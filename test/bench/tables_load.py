#!/usr/bin/env python3
"""The clients of `tables`.

    tables_load.py SOCKET create COUNT      creates the tables that are missing, in schemas of 100
    tables_load.py SOCKET measure SECONDS   prints the longest commit of three writers, in ms
"""

import itertools
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1]))
from harness.sqlclient import Connection  # noqa: E402

FAMILY = 100
PAUSE_SECONDS = 0.002  # so that the writers measure waits, and not each other's use of the CPU
STATEMENTS = ["CREATE TABLE s0.extra (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES s0.t50 (id))",
              "ALTER TABLE s0.extra ADD v INT", "ALTER TABLE s0.t50 COMMENT 'a parent and a child'",
              "GRANT SELECT ON s0.* TO reader", "CREATE TABLE IF NOT EXISTS s0.t1 (id INT)", "DROP TABLE s0.extra"]


def create_family(socket: str, number: int) -> None:
    """Each table refers to the two before it, and the first ones to themselves."""
    connection = Connection(socket)
    connection.execute(f"CREATE DATABASE IF NOT EXISTS s{number}")
    connection.execute(f"USE s{number}")
    for table in range(len(connection.execute("SHOW TABLES LIKE 't%'")), FAMILY):
        keys = ", ".join(f"FOREIGN KEY (id) REFERENCES t{max(0, table - back)} (id)" for back in (1, 2))
        connection.execute(f"CREATE TABLE t{table} (id INT PRIMARY KEY, {keys})")
    connection.close()


def write(socket: str, ended: threading.Event) -> float:
    connection, longest = Connection(socket), 0.0
    while not ended.wait(PAUSE_SECONDS):
        began = time.monotonic()
        connection.execute("INSERT INTO s0.plain VALUES ()")
        longest = max(longest, time.monotonic() - began)
    return longest


def measure(socket: str, seconds: int) -> float:
    connection, ended = Connection(socket), threading.Event()
    for statement in ("DROP TABLE IF EXISTS s0.extra", "CREATE OR REPLACE TABLE s0.plain (id SERIAL)",
                      "CREATE USER IF NOT EXISTS reader", *STATEMENTS, *["INSERT INTO s0.plain VALUES ()"] * 100):
        connection.execute(statement)
    with ThreadPoolExecutor(3) as pool:
        writers = [pool.submit(write, socket, ended) for _ in range(3)]
        try:
            for statement in itertools.islice(itertools.cycle(STATEMENTS), seconds):
                time.sleep(0.5)
                connection.execute(statement)
                time.sleep(0.5)
        finally:
            ended.set()
    return max(writer.result() for writer in writers)


def main() -> None:
    socket, verb, number = sys.argv[1], sys.argv[2], int(sys.argv[3])
    if verb == "measure":
        print(f"{1000 * measure(socket, number):.3f}")
        return
    for family in range(number // FAMILY):
        create_family(socket, family)


if __name__ == "__main__":
    main()
