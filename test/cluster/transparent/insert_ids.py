#!/usr/bin/python3 -S
"""insert_ids.py SECONDS CLIENTS KINDS SOCKET...: inserts with generated ids on these nodes at once.

KINDS is `all`, or the number of rows of a plain INSERT, with a `t` behind it for a transaction. The tables are in the
database d. Prints the errors for 1,000 statements. Fails on another error than 1213, and unless each node has exactly
the acknowledged rows, each with the id that its client was told and that no other row has."""

import collections
import itertools
import os
import random
import sys
import threading
import time

sys.dont_write_bytecode = True
sys.path.append(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../.."))
from harness.sqlclient import Connection, SqlError  # noqa: E402

DEADLOCK = 1213
TABLES = {
    "plain": "(id INT AUTO_INCREMENT PRIMARY KEY, k VARCHAR(40) UNIQUE)",
    "parts": "(id INT AUTO_INCREMENT PRIMARY KEY, k VARCHAR(40)) PARTITION BY HASH (id) PARTITIONS 2",
    "pairs": "(id INT AUTO_INCREMENT, k VARCHAR(40), PRIMARY KEY (id, k))",
}
FORMS = ["INSERT INTO {}", "INSERT IGNORE INTO {}", "REPLACE INTO {}",
         "INSERT INTO {} ON DUPLICATE KEY UPDATE k = VALUES(k)"]

seconds, clients, kinds, *sockets = sys.argv[1:]
tables = os.environ.get("TABLES", " ".join(TABLES) if kinds == "all" else "plain").split()
acknowledged = {table: {} for table in tables}
answers = []


def insert(connection, name, choices):
    table = choices.choice(tables)
    count = choices.choice((1, 1, 3, 40)) if kinds == "all" else int(kinds.rstrip("t"))
    in_transaction = choices.random() < 0.5 if kinds == "all" else kinds.endswith("t")
    keys = [f"{name}-{i}" for i in range(count)]
    form = choices.choice(FORMS) if kinds == "all" else FORMS[0]
    if in_transaction:
        connection.execute("BEGIN")
    connection.execute(form.format(f"d.{table} (k) VALUES " + ", ".join(f"('{key}')" for key in keys)))
    if in_transaction:
        connection.execute("COMMIT")
    first = int(connection.execute("SELECT LAST_INSERT_ID()")[0][0])
    acknowledged[table].update({key: first if key == keys[0] else None for key in keys})


def write(number, socket, end):
    connection, choices = Connection(socket), random.Random(number)
    for turn in itertools.takewhile(lambda _: time.monotonic() < end, itertools.count()):
        try:
            insert(connection, f"{number}-{turn}", choices)
            answers.append(0)
        except SqlError as error:
            answers.append(error.number)
            if error.number != DEADLOCK:
                print(error)
                return
            connection.execute("ROLLBACK")


def faults(socket, table):
    connection = Connection(socket)
    connection.execute("SET wsrep_sync_wait = 1")
    rows = [(int(number), key) for number, key in connection.execute(f"SELECT id, k FROM d.{table}")]
    found, wanted = {key: number for number, key in rows}, acknowledged[table]
    yield from (f"{key} is lost" for key in wanted.keys() - found.keys())
    yield from (f"{key} was not acknowledged" for key in found.keys() - wanted.keys())
    yield from (f"{key} has id {found[key]}, not {told}" for key, told in wanted.items()
                if told and found.get(key, told) != told)
    uses = collections.Counter(row[0] for row in rows)
    yield from (f"id {number} is used {n} times" for number, n in uses.items() if n > 1)


def main():
    setup = Connection(sockets[0])
    setup.execute("CREATE DATABASE IF NOT EXISTS d")
    for table in tables:
        setup.execute(f"CREATE OR REPLACE TABLE d.{table} {TABLES[table]}")
    for socket in sockets:
        Connection(socket).execute("SET STATEMENT wsrep_sync_wait = 15 FOR SELECT 1")
    end = time.monotonic() + float(seconds)
    threads = [threading.Thread(target=write, args=(number, socket, end))
               for number, socket in enumerate(sockets * int(clients))]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    counts = collections.Counter(answers)
    print(f"{len(answers)} statements, {counts[DEADLOCK]} with error 1213: "
          f"{1000 * counts[DEADLOCK] / len(answers):.0f} in 1,000")
    found = [f"{socket}: {table}: {fault}" for socket in sockets for table in tables for fault in faults(socket, table)]
    print(*found[:10], sep="\n", end="\n" * bool(found))
    return 1 if found or counts.keys() - {0, DEADLOCK} or not all(acknowledged.values()) else 0


sys.exit(main())
