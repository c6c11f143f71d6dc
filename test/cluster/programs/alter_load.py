#!/usr/bin/python3
"""Inserts, updates and deletes on every node until SIGTERM, then compares every node's t.m with a model.

    alter_load.py PROGRESS ROWS SOCKET...

t.m starts with the ids 1..ROWS, n = id and s = 's<id>'. Each node's writer owns every third id, so its model is exact;
the copy's chunks span the ids of all three. The file PROGRESS has each writer's number of commits. A writer whose node
is down waits for it. Prints what is wrong, and exits with 1 then.
"""
import contextlib
import os
import random
import signal
import sys
import threading
import time

import pymysql

ROLLED_BACK = (1205, 1213, 1020)
UNKNOWN = (1047, 1053, 1180, 1927, 2002, 2003, 2006, 2013)
PATIENCE_SECONDS = 300


def connect(socket):
    """A session on a node that has applied all earlier commits."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while True:
        try:
            cursor = pymysql.connect(unix_socket=socket, user="root", password=os.getenv("MYSQL_PWD"),
                                     autocommit=True).cursor()
            cursor.execute("SET wsrep_sync_wait=1")
            cursor.execute("SELECT 1 FROM t.m LIMIT 1")
            cursor.execute("SET wsrep_sync_wait=0")
            return cursor
        except pymysql.MySQLError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.2)


def close(cursor):
    """A session that was aborted inside a trigger may fail every SET with error 1213, and the server's thread cache
    passes that on to later connections. A SELECT ends it."""
    with contextlib.suppress(pymysql.MySQLError):
        cursor.execute("SELECT 1")
    cursor.connection.close()


def read(socket, condition="TRUE"):
    while True:
        cursor = connect(socket)
        try:
            cursor.execute("SET wsrep_sync_wait=1")
            cursor.execute(f"SELECT id, n, s FROM t.m WHERE {condition}")
            return {row[0]: (int(row[1]), row[2]) for row in cursor}
        except pymysql.MySQLError as error:
            if error.args[0] not in ROLLED_BACK + UNKNOWN:
                raise


class Writer(threading.Thread):
    def __init__(self, index, sockets, rows, ended):
        super().__init__(daemon=True)
        self.socket = sockets[index]
        self.ids = range(index + 1, rows + rows // 4, len(sockets))
        self.model = {i: (i, f"s{i}") for i in self.ids if i <= rows}
        self.draw = random.Random(index)
        self.ended = ended
        self.commits = 0
        self.fault = "it has not finished"

    def write(self, cursor, changes):
        """One statement. Its effect goes into `changes` first: id to row, or to None."""
        def row_of(i):
            return changes[i] if i in changes else self.model.get(i)

        key, other = self.draw.sample(self.ids, 2)
        row, number, kind = row_of(key), self.draw.randrange(10**6), self.draw.random()
        new = (number, f"s{key}-{number}")
        if row == new:
            return
        if row is None:
            changes[key] = new
            statement, affected = ("INSERT INTO t.m (id, n, s) VALUES (%s, %s, %s)", (key, *new)), 1
        elif kind < 0.3:
            changes[key] = None
            statement, affected = ("DELETE FROM t.m WHERE id = %s", (key,)), 1
        elif kind < 0.6 and row_of(other) is None:
            changes[key], changes[other] = None, row
            statement, affected = ("UPDATE t.m SET id = %s WHERE id = %s", (other, key)), 1
        elif kind < 0.7:
            changes[key] = new
            statement, affected = ("INSERT INTO t.m (id, n, s) VALUES (%s, %s, %s) ON DUPLICATE KEY UPDATE "
                                   "n = VALUES(n), s = VALUES(s)", (key, *new)), 2
        else:
            changes[key] = new
            statement, affected = ("UPDATE t.m SET n = %s, s = %s WHERE id = %s AND n = %s", (*new, key, row[0])), 1
        if cursor.execute(*statement) != affected:
            raise AssertionError(f"{statement} affected {cursor.rowcount} rows; the model has {row}")

    def transaction(self, cursor, changes):
        """Whether it has committed."""
        if self.draw.random() < 0.7:
            self.write(cursor, changes)
            return True
        cursor.execute("BEGIN")
        for _ in range(3):
            self.write(cursor, changes)
        commits = self.draw.random() < 0.8
        cursor.execute("COMMIT" if commits else "ROLLBACK")
        return commits

    def took_effect(self, changes):
        found = read(self.socket, f"id IN ({', '.join(map(str, [0, *changes]))})")
        if all(found.get(i) == self.model.get(i) for i in changes):
            return False
        if all(found.get(i) == row for i, row in changes.items()):
            return True
        raise AssertionError(f"{found} is neither the state before nor after {changes}")

    def work(self):
        cursor = connect(self.socket)
        while not self.ended.wait(0.004):
            changes = {}
            try:
                committed = self.transaction(cursor, changes)
            except pymysql.MySQLError as error:
                if error.args[0] not in ROLLED_BACK + UNKNOWN:
                    raise
                close(cursor)
                committed = error.args[0] in UNKNOWN and self.took_effect(changes)
                cursor = connect(self.socket)
            if committed:
                self.commits += 1
                self.model.update(changes)
                for key in [key for key, row in changes.items() if row is None]:
                    del self.model[key]

    def run(self):
        try:
            self.work()
            self.fault = None
        except (AssertionError, pymysql.MySQLError) as error:
            self.fault = repr(error)
            print(f"the writer on {self.socket} has failed: {self.fault}", flush=True)


def main():
    progress, rows, sockets = sys.argv[1], int(sys.argv[2]), sys.argv[3:]
    ended = threading.Event()
    stops = []
    signal.signal(signal.SIGTERM, lambda *_: stops.append(True))
    writers = [Writer(index, sockets, rows, ended) for index in range(len(sockets))]
    for writer in writers:
        writer.start()
    while not stops:
        with open(progress + ".new", "w") as file:
            print(*(writer.commits for writer in writers), file=file)
        os.replace(progress + ".new", progress)
        time.sleep(0.1)
    ended.set()
    model, good = {}, True
    for writer in writers:
        writer.join(PATIENCE_SECONDS)
        model.update(writer.model)
        good = good and writer.fault is None
    for socket in sockets:
        found = read(socket)
        wrong = [(i, model.get(i), found.get(i)) for i in sorted({*model, *found}) if model.get(i) != found.get(i)]
        if wrong:
            print(f"{socket}: {len(wrong)} rows differ (id, model, table): {wrong[:5]}")
        good = good and not wrong
    print(f"{sum(writer.commits for writer in writers)} commits, {len(model)} rows")
    return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main())
