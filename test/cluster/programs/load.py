#!/usr/bin/python3 -S
"""load.py NAME TABLE SOCKET [gtids]: the writer of load_start. Acknowledged keys go to stdout, errors to stderr.

A node that loses quorum closes a connection whose early commit has an unknown outcome, so the writer reconnects.
It ends when its server is gone, and after the current statement on SIGTERM.
LOAD_BEFORE and LOAD_AFTER have statements, separated by semicolons, that it runs around each insert."""

import itertools
import os
import signal
import sys
import time

sys.dont_write_bytecode = True
sys.path.append(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../.."))
from harness.sqlclient import Connection, SqlError  # noqa: E402

DUPLICATE_KEY = 1062
NO_SERVER = 2002
CLIENT_ERRORS = range(2000, 3000)
BEFORE, AFTER = ([s for s in os.environ.get(name, "").split(";") if s] for name in ("LOAD_BEFORE", "LOAD_AFTER"))


def main(name, table, socket, gtids=False):
    connection = None
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
    for number in itertools.count(1):
        if signal.SIGTERM in signal.sigpending():
            return
        try:
            connection = connection or Connection(socket, seconds=0)
            for statement in [*BEFORE, f"INSERT INTO {table} (k) VALUES ('{name}-{number}') RETURNING k", *AFTER]:
                connection.execute(statement)
            os.write(1, f"{name}-{number}\n".encode())
            if gtids:
                os.write(1, f"{connection.execute('SELECT WSREP_LAST_WRITTEN_GTID()')[0][0]}\n".encode())
        except SqlError as error:
            os.write(2, f"ERROR {error.number} at row {number}:{str(error).partition(':')[2]}\n".encode())
            if error.number == NO_SERVER:
                return
            if connection and error.number in CLIENT_ERRORS:
                connection.close()
                connection = None
            if error.number != DUPLICATE_KEY:  # a load that is started again must first pass its own rows
                time.sleep(0.01)


main(*sys.argv[1:])
