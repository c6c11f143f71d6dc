#!/usr/bin/python3
"""read_pairs.py COUNT WRITER READER...: commits on one socket; the next read on each other must see it."""

import os
import sys

sys.dont_write_bytecode = True
sys.path.append(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../.."))
from harness.sqlclient import Connection  # noqa: E402

writer, *readers = [Connection(socket) for socket in sys.argv[2:]]
for connection in (writer, *readers):
    connection.execute("SET wsrep_sync_wait=1")
first = int(writer.execute("SELECT v FROM t.r")[0][0])
for value in range(first + 1, first + 1 + int(sys.argv[1])):
    writer.execute(f"UPDATE t.r SET v = {value}")
    for reader in readers:
        found = int(reader.execute("SELECT v FROM t.r")[0][0])
        if found != value:
            sys.exit(f"read {found} after the commit of {value}")
