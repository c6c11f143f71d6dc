#!/usr/bin/python3
"""Writes to tables that foreign keys tie to t.customer, and to one that none does, on every node until SIGTERM.

    alter_family.py PROGRESS SOCKET...

Transactions take the tables in every order. The only error that they may get is 1213, and the writers of t.other may
get none. At the end every node must have exactly the acknowledged rows. Prints the longest waits and what is wrong, and
exits with 1 then. The file PROGRESS has the lowest number of commits of a writer. With FAMILY_STREAMS set, every third
transaction on the related tables is streamed.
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

DEADLOCK = 1213
WRITERS = 2  # of the related tables, on each node
SCHEMA = """
    CREATE DATABASE IF NOT EXISTS t; USE t;
    CREATE TABLE region (id INT PRIMARY KEY, n INT NOT NULL DEFAULT 0);
    CREATE TABLE staff (id INT PRIMARY KEY, n INT NOT NULL DEFAULT 0);
    CREATE TABLE customer (id INT PRIMARY KEY, region INT NOT NULL, n INT NOT NULL DEFAULT 0, s VARCHAR(20),
        FOREIGN KEY (region) REFERENCES region (id) ON UPDATE CASCADE);
    CREATE TABLE rental (id INT PRIMARY KEY, customer INT NOT NULL, staff INT NOT NULL,
        FOREIGN KEY (customer) REFERENCES customer (id) ON DELETE CASCADE, FOREIGN KEY (staff) REFERENCES staff (id));
    CREATE TABLE payment (id INT PRIMARY KEY, customer INT NOT NULL, rental INT NOT NULL,
        FOREIGN KEY (customer) REFERENCES customer (id), FOREIGN KEY (rental) REFERENCES rental (id));
    CREATE TABLE receipt (id INT PRIMARY KEY, payment INT NOT NULL, FOREIGN KEY (payment) REFERENCES payment (id));
    CREATE TABLE other (id INT PRIMARY KEY);
    INSERT INTO region (id) SELECT seq FROM seq_1_to_20;
    INSERT INTO staff (id) SELECT seq FROM seq_1_to_20;
    INSERT INTO customer (id, region) SELECT seq, IF(seq > 20, 20, seq) FROM seq_1_to_5000;
    INSERT INTO rental SELECT seq, seq, seq FROM seq_1_to_20;
    INSERT INTO payment SELECT seq, seq, seq FROM seq_1_to_20"""
ROWS = {"rental": "{new}, {own}, {own}", "payment": "{new}, {own}, {own}", "receipt": "{new}, {own}", "other": "{new}"}
COUNTERS = ("region", "staff", "customer")


def connect(socket):
    return pymysql.connect(unix_socket=socket, user="root", password=os.getenv("MYSQL_PWD"), autocommit=True).cursor()


class Writer(threading.Thread):
    """It owns the row `own` of each table with a counter, so that no two writers conflict."""

    def __init__(self, own, socket, related, ended):
        super().__init__(daemon=True)
        self.own, self.socket, self.related, self.ended = own, socket, related, ended
        self.ids = itertools.count(own * 10**7)
        self.written = collections.defaultdict(list)
        self.commits = self.deadlocks = 0
        self.longest = 0.0
        self.fault = "it has not finished"

    def transaction(self, cursor, tables):
        writes = [(table, next(self.ids)) for table in tables]
        statements = [f"UPDATE t.{table} SET n = n + 1 WHERE id = {self.own}" if table in COUNTERS else
                      f"INSERT INTO t.{table} VALUES ({ROWS[table].format(new=new, own=self.own)})"
                      for table, new in writes]
        for statement in statements if len(statements) == 1 else ["BEGIN", *statements, "COMMIT"]:
            start = time.monotonic()
            try:
                cursor.execute(statement)
            finally:
                self.longest = max(self.longest, time.monotonic() - start)
        self.commits += 1
        for table, new in writes:
            self.written[table].append(new)

    def run(self):
        cursor, draw = connect(self.socket), random.Random(self.own)
        family = [*COUNTERS, "rental", "payment", "receipt"]
        while not self.ended.wait(0.01):
            try:
                if self.related and "FAMILY_STREAMS" in os.environ:
                    size = draw.choice((0, 0, 1))
                    cursor.execute(f"SET wsrep_trx_fragment_unit='rows', wsrep_trx_fragment_size={size}")
                self.transaction(cursor, draw.sample(family, draw.randint(1, 4)) if self.related else ["other"])
            except pymysql.MySQLError as error:
                if error.args[0] != DEADLOCK or not self.related:
                    self.fault = repr(error)
                    return
                self.deadlocks += 1
        self.fault = None


def differences(socket, writers):
    cursor = connect(socket)
    cursor.execute("SET wsrep_sync_wait=1")
    for table in ROWS:
        cursor.execute(f"SELECT id FROM t.{table} WHERE id > 20")
        if wrong := {row[0] for row in cursor} ^ {new for writer in writers for new in writer.written[table]}:
            yield f"{socket}: {len(wrong)} rows of {table} differ: {sorted(wrong)[:5]}"
    for table, writer in itertools.product(COUNTERS, writers):
        cursor.execute(f"SELECT n FROM t.{table} WHERE id = {writer.own}")
        if (found := int(cursor.fetchone()[0])) != len(writer.written[table]):
            yield f"{socket}: row {writer.own} of {table} counts {found}, not {len(writer.written[table])}"


def main():
    progress, sockets = sys.argv[1], sys.argv[2:]
    ended, stops = threading.Event(), []
    signal.signal(signal.SIGTERM, lambda *_: stops.append(True))
    cursor = connect(sockets[0])
    for statement in SCHEMA.split(";"):
        cursor.execute(statement)
    for socket in sockets:
        connect(socket).execute("SET STATEMENT wsrep_sync_wait=1 FOR SELECT 1 FROM mysql.db")
    kinds = itertools.product(sockets, [True] * WRITERS + [False])
    writers = [Writer(own, socket, related, ended) for own, (socket, related) in enumerate(kinds, 1)]
    for writer in writers:
        writer.start()
    while not stops:
        with open(progress + ".new", "w") as file:
            print(min(writer.commits for writer in writers), file=file)
        os.replace(progress + ".new", progress)
        time.sleep(0.1)
    ended.set()
    for writer in writers:
        writer.join(120)
    for related, name in ((True, "related tables"), (False, "t.other")):
        these = [writer for writer in writers if writer.related == related]
        print(f"{name}: {sum(w.commits for w in these)} commits, {sum(w.deadlocks for w in these)} deadlock errors, "
              f"longest statement {max(w.longest for w in these) * 1000:.0f} ms")
    faults = [f"a writer on {writer.socket} has failed: {writer.fault}" for writer in writers if writer.fault]
    faults += [fault for socket in sockets for fault in differences(socket, writers)]
    print(*faults, sep="\n", end="\n" if faults else "")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
