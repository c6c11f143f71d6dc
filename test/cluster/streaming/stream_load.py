#!/usr/bin/python3
"""Streaming transactions on every node until SIGTERM, and the check of what they have left.

    stream_load.py run JOURNAL SEED SOCKET...     stream_load.py check JOURNAL SOCKET

A transaction inserts rows into t.s and counts itself in a few hot rows, so that streams conflict. The journal has
its rows before the commit, and what its client was told afterwards.
"""
import collections
import itertools
import os
import random
import signal
import sys
import threading
import time

import pymysql

HOT_ROWS = 24
CLIENTS_A_NODE = 3
DEADLOCK = 1213
UNITS = [("rows", 1), ("rows", 3), ("bytes", 1), ("bytes", 400), ("statements", 1), ("statements", 2), ("rows", 0)]


def connect(socket):
    return pymysql.connect(unix_socket=socket, user="root", password=os.getenv("MYSQL_PWD"),
                           autocommit=True, connect_timeout=5)


def transaction(cursor, name, draw, note):
    cursor.execute("SET wsrep_trx_fragment_unit=%s, wsrep_trx_fragment_size=%s", draw.choice(UNITS))
    cursor.execute("BEGIN")
    rows = draw.randint(2, 8)
    hot_at = draw.randrange(rows)
    hot = draw.randrange(HOT_ROWS)
    for n in range(rows):
        cursor.execute("INSERT INTO t.s (trx, n) VALUES (%s, %s)", (name, n))
        if n == hot_at:
            cursor.execute("UPDATE t.s SET v = v + 1 WHERE trx = 'hot' AND n = %s", (hot,))
        if draw.random() < 0.05:
            cursor.execute("SAVEPOINT p")
            cursor.execute("INSERT INTO t.s (trx, n) VALUES (%s, %s)", (name, 100 + n))
            cursor.execute("ROLLBACK TO SAVEPOINT p")
        if draw.random() < 0.2:
            time.sleep(0.02)
    if draw.random() < 0.15:
        cursor.execute("ROLLBACK")
        # This write must not overtake the rollback fragment that frees its row on the other nodes.
        cursor.execute("SET wsrep_trx_fragment_size=0")
        cursor.execute("INSERT INTO t.s (trx, n) VALUES (%s, 0)", (name,))
        return
    note(f"commits {name} {rows}")
    try:
        cursor.execute("COMMIT")
    except pymysql.MySQLError as error:
        if error.args[0] == DEADLOCK:
            note(f"refused {name} 0")
        raise
    note(f"acknowledged {name} {rows}")


def client(socket, prefix, seed, stop, note):
    draw = random.Random(seed)
    names = (f"{prefix}-{i}" for i in itertools.count())
    while not stop.is_set():
        try:
            with connect(socket) as connection, connection.cursor() as cursor:
                while not stop.is_set():
                    transaction(cursor, next(names), draw, note)
        except (pymysql.MySQLError, OSError):
            time.sleep(0.05)


def run(journal, seed, sockets):
    stop = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stop.set())
    lock = threading.Lock()
    with connect(sockets[0]) as connection, connection.cursor() as cursor:
        cursor.executemany("INSERT INTO t.s (trx, n) VALUES ('hot', %s)", range(HOT_ROWS))
    with open(journal, "w", buffering=1) as out:
        def note(line):
            with lock:
                print(line, file=out)

        threads = [threading.Thread(target=client, args=(socket, f"c{i}.{k}", f"{seed}.{i}.{k}", stop, note))
                   for i, socket in enumerate(sockets, 1) for k in range(CLIENTS_A_NODE)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
    return 0


def check(journal, socket):
    said = collections.defaultdict(dict)
    with open(journal) as lines:
        for line in lines:
            what, name, rows = line.split()
            said[what][name] = int(rows)
    with connect(socket) as connection, connection.cursor() as cursor:
        cursor.execute("SET wsrep_sync_wait=1")
        cursor.execute("SELECT trx, COUNT(*) FROM t.s WHERE trx != 'hot' GROUP BY trx")
        found = dict(cursor.fetchall())
        cursor.execute("SELECT SUM(v) FROM t.s WHERE trx = 'hot'")
        counted = cursor.fetchone()[0]
    faults = [f"{name} was acknowledged and is lost" for name in said["acknowledged"] if name not in found]
    faults += [f"{name} got a deadlock error and is there" for name in said["refused"] if name in found]
    faults += [f"{name} has {rows} rows, not {said['commits'].get(name, 1)}"
               for name, rows in found.items() if rows != said["commits"].get(name, 1)]
    committed = sum(name in found for name in said["commits"])
    if counted != committed:
        faults.append(f"the hot rows count {counted} transactions, and {committed} are there")
    print(f"    {committed} committed, {len(said['acknowledged'])} acknowledged, {len(said['refused'])} refused")
    for fault in faults[:10]:
        print(f"    {fault}")
    return 1 if faults or not said["acknowledged"] else 0


if __name__ == "__main__":
    sys.exit(run(sys.argv[2], sys.argv[3], sys.argv[4:]) if sys.argv[1] == "run" else check(*sys.argv[2:]))
