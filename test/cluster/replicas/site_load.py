#!/usr/bin/python3
"""Writes on every node that takes writes, and keeps what each client was told.

    site_load.py run PREFIX NAME SOCKET...   inserts into t.k until it is ended
    site_load.py gap PREFIX                  the longest time without any acknowledgement, in ms

PREFIX gets the acknowledged keys, as load_start writes them. PREFIX.times has their times, PREFIX.errors the error
numbers, or "replica", with their keys, and PREFIX.refused the keys that the server has said it did not commit.
"""
import itertools
import os
import sys
import threading
import time

import pymysql

OUTCOME_UNKNOWN = (1180, 2006, 2013)
PAUSE_S = 0.02


def write(socket, name, keys, note):
    cursor = None
    while True:
        time.sleep(PAUSE_S)
        try:
            cursor = cursor or pymysql.connect(unix_socket=socket, user="root", password=os.getenv("MYSQL_PWD"),
                                               autocommit=True).cursor()
        except pymysql.Error:
            time.sleep(10 * PAUSE_S)
            continue
        key = f"{name}-{next(keys)}"
        try:
            cursor.execute("INSERT INTO t.k VALUES (%s)", key)
        except pymysql.Error as error:
            kind = "replica" if "This node is a replica" in str(error) else error.args[0]
            note(".errors", f"{kind} {key}")
            if kind in OUTCOME_UNKNOWN or not cursor.connection.open:
                cursor = None
            else:
                note(".refused", key)
        else:
            note("", key)
            note(".times", time.monotonic())


def run(prefix, name, sockets):
    files = {end: open(prefix + end, "wb", buffering=0) for end in ("", ".times", ".errors", ".refused")}
    keys = itertools.count(1)
    for socket in sockets:
        threading.Thread(target=write,
                         args=(socket, name, keys, lambda end, line: files[end].write(f"{line}\n".encode()))).start()


def gap(prefix):
    with open(prefix + ".times") as file:
        times = sorted(map(float, file))
    print(round(1000 * max(b - a for a, b in zip(times, times[1:]))))


if sys.argv[1] == "run":
    run(sys.argv[2], sys.argv[3], sys.argv[4:])
else:
    gap(sys.argv[2])
