#!/usr/bin/python3 -S
"""id_rates.py LOAD TRANSACTIONS SOCKET...: six clients on these nodes insert into a new table without a retry.

Prints the errors 1213, the transactions, and the errors for 1,000 of them. Fails on another error, if a statement's ids
are not consecutive, or if the table differs from what was acknowledged. TABLE replaces the table's definition."""

import os
import random
import sys
import threading
import time
from typing import NamedTuple

sys.dont_write_bytecode = True
sys.path.append(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../.."))
from harness.sqlclient import Connection, SqlError  # noqa: E402

CLIENTS = 6
DEADLOCK = 1213


class Load(NamedTuple):
    in_transaction: bool
    tens: float = 0  # the share of statements with ten rows
    open_s: float = 0
    pause_s: float = 0


LOADS = {"autocommit": Load(False), "transaction": Load(True), "ten": Load(True, tens=1),
         "slow": Load(True, open_s=0.02, pause_s=0.23), "mixed": Load(True, tens=0.1)}
load, total, sockets = LOADS[sys.argv[1]], int(sys.argv[2]), sys.argv[3:]
table = f"d.t{os.getpid()}"
acknowledged: dict[int, str] = {}
errors: list[int] = []
faults: list[str] = []


def write(number: int) -> None:
    connection, rng = Connection(sockets[number % len(sockets)]), random.Random(number)
    connection.execute(f"SET STATEMENT wsrep_sync_wait = 1 FOR SELECT COUNT(*) FROM {table}")
    for turn in range(total // CLIENTS):
        keys = [f"{number}-{turn}-{i}" for i in range(10 if rng.random() < load.tens else 1)]
        time.sleep(rng.uniform(0, 2 * load.pause_s))
        try:
            if load.in_transaction:
                connection.execute("BEGIN")
            connection.execute(f"INSERT INTO {table} (k) VALUES " + ", ".join(f"('{key}')" for key in keys))
            time.sleep(load.open_s)
            if load.in_transaction:
                connection.execute("COMMIT")
            for at, key in enumerate(keys, int(connection.execute("SELECT LAST_INSERT_ID()")[0][0])):
                if acknowledged.setdefault(at, key) != key:
                    faults.append(f"id {at} was given twice")
        except SqlError as error:
            errors.append(error.number)
            connection.execute("ROLLBACK")


setup = Connection(sockets[0])
setup.execute("CREATE DATABASE IF NOT EXISTS d")
setup.execute(f"CREATE TABLE {table} " + os.environ.get("TABLE", "(id INT AUTO_INCREMENT PRIMARY KEY, k VARCHAR(20))"))
threads = [threading.Thread(target=write, args=(number,)) for number in range(CLIENTS)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
rows = setup.execute(f"SET STATEMENT wsrep_sync_wait = 1 FOR SELECT id, k FROM {table}")
if sorted((int(at), key) for at, key in rows) != sorted(acknowledged.items()):
    faults.append("the rows are not those that were acknowledged, with consecutive ids for each statement")
if len(sockets) == 1 and sorted(acknowledged) != list(range(1, len(acknowledged) + 1)):
    faults.append("one writer has left gaps")
faults += [f"error {number}" for number in set(errors) - {DEADLOCK}]
print(len(errors), total, f"{1000 * len(errors) / total:.1f}", *faults[:10])
sys.exit(bool(faults))
