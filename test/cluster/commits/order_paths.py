#!/usr/bin/env python3
"""order_paths.py SOCKET1 SOCKET2: which write-sets of node1 may node2 apply beside an earlier one?

The applier of node2 is held in a write-set that shares no row with the next one. Then the distance of that next one's
dependency is 1 only if it is applied alone."""

import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.append(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../.."))
from harness.sqlclient import Connection  # noqa: E402

BESIDE, ALONE = "beside", "alone"
FAMILY = ["CREATE TABLE p (id INT PRIMARY KEY, code INT UNIQUE, v INT)",
          "CREATE TABLE c (id INT PRIMARY KEY, p INT REFERENCES p (id))",
          "INSERT INTO p SELECT seq, seq, 0 FROM seq_1_to_20"]
LONG = "é-" * 25  # InnoDB's list of foreign keys cuts such a name
TABLES = [
    ("id INT PRIMARY KEY, a INT, UNIQUE (a)", BESIDE),
    ("id VARCHAR(20) PRIMARY KEY, a CHAR(4) UNIQUE, b UUID UNIQUE, c DATETIME(6) UNIQUE, d TEXT, KEY (d(5))", BESIDE),
    ("id INT PRIMARY KEY, a TEXT, FULLTEXT (a), b INT AS (id + 1), KEY (b), c INT DEFAULT (id) CHECK (c > 0)", BESIDE),
    ("id INT PRIMARY KEY) PARTITION BY HASH (id", BESIDE),
    ("id INT, KEY (id)", BESIDE),
    ("id INT PRIMARY KEY, a TEXT UNIQUE", ALONE),
    ("id INT PRIMARY KEY, a VARCHAR(20), UNIQUE (a(5))", ALONE),
    ("id INT PRIMARY KEY, e ENUM('x') COMMENT 'y', a INT AS (id + 1) UNIQUE", ALONE),
    ("id INT PRIMARY KEY, a DOUBLE UNIQUE", ALONE),
    ("id INT PRIMARY KEY, s DATE DEFAULT '2030-01-01', e DATE DEFAULT '2030-01-02', PERIOD FOR p (s, e)", ALONE),
    ("id INT PRIMARY KEY WITH SYSTEM VERSIONING", ALONE),
    ("id INT PRIMARY KEY, FTS_DOC_ID BIGINT UNSIGNED NOT NULL DEFAULT 1, a TEXT, FULLTEXT (a)", ALONE),
]
# A text is a statement of node1. A list runs on each node without replication.
STEPS = [
    *FAMILY,
    ("INSERT INTO c VALUES (1, 1)", BESIDE),
    ("UPDATE c SET p = 2", BESIDE),
    ("DELETE FROM c", BESIDE),
    ("BEGIN NOT ATOMIC START TRANSACTION; INSERT INTO p VALUES (30, 30, 0); SAVEPOINT s; "
     "UPDATE p SET v = 1, code = 31 WHERE id = 30; COMMIT; END", BESIDE),
    ("SET STATEMENT binlog_row_image=MINIMAL FOR UPDATE p SET v = 2 WHERE id = 3", BESIDE),
    ("SET STATEMENT binlog_row_image=MINIMAL FOR UPDATE p SET id = 40 WHERE id = 3", ALONE),
    ("REPLACE INTO p VALUES (4, 4, 4)", ALONE),
    ("DELETE FROM p WHERE id = 4", ALONE),
    ("SET STATEMENT foreign_key_checks=0 FOR INSERT INTO c VALUES (2, 2)", ALONE),
    # DDL on the other end
    "DROP TABLE c",
    ("DELETE FROM p WHERE id = 5", BESIDE),
    ["CREATE TABLE d (id INT PRIMARY KEY, code INT, CONSTRAINT k FOREIGN KEY (code) REFERENCES p (code))"],
    ("UPDATE p SET v = 3 WHERE id = 6", ALONE),
    ["ALTER TABLE d DROP FOREIGN KEY k"],
    ("DELETE FROM p WHERE id = 6", BESIDE),
    ["SET STATEMENT foreign_key_checks=0 FOR ALTER TABLE d ADD FOREIGN KEY (id) REFERENCES p (id)"],
    ("DELETE FROM p WHERE id = 7", ALONE),
    ["RENAME TABLE p TO `q-1`", "ALTER TABLE `q-1` RENAME COLUMN id TO Number"],
    ("INSERT INTO d VALUES (8, 8)", BESIDE),
    ("DELETE FROM `q-1` WHERE Number = 9", ALONE),
    ["ALTER TABLE `q-1` DROP PRIMARY KEY, ADD PRIMARY KEY (Number, v)"],
    ("INSERT INTO d VALUES (10, 10)", ALONE),
    "DROP TABLE d",
    ("DELETE FROM `q-1` WHERE Number = 11", BESIDE),
    "CREATE TABLE e (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES `q-1` (Number)) SELECT 12 AS id",
    ("DELETE FROM `q-1` WHERE Number = 13", ALONE),
    f"CREATE TABLE `{LONG}` (id INT PRIMARY KEY) SELECT 1 AS id",
    f"CREATE TABLE f (id INT PRIMARY KEY REFERENCES `{LONG}` (id))",
    (f"DELETE FROM `{LONG}`", ALONE),
]


def connect(socket):
    connection = Connection(socket, answer_seconds=60)
    connection.execute("SET NAMES utf8mb4, wsrep_sync_wait=0")
    return connection


one, two, lock = connect(sys.argv[1]), connect(sys.argv[2]), connect(sys.argv[2])


def status(name):
    return float(two.execute(f"SHOW GLOBAL STATUS LIKE '{name}'")[0][1])


def catch_up():
    two.execute("SET wsrep_sync_wait=1")
    two.execute("SELECT 1 FROM paths.gate LIMIT 0")
    two.execute("SET wsrep_sync_wait=0")


def send(statement):
    """Returns when node2 has certified it."""
    received, deadline = status("wsrep_received"), time.monotonic() + 30
    one.execute(statement)
    while status("wsrep_received") == received:
        assert time.monotonic() < deadline, f"node2 does not receive {statement}"
        time.sleep(0.002)


def path_of(statement):
    catch_up()
    lock.execute("LOCK TABLES gate WRITE")
    send("INSERT INTO gate VALUES ()")
    two.execute("FLUSH LOCAL /*M!110500 GLOBAL */ STATUS")
    send(statement)
    distance = status("wsrep_cert_deps_distance")
    lock.execute("UNLOCK TABLES")
    assert distance >= 1, f"no distance for {statement}"
    return ALONE if distance == 1 else BESIDE


def main():
    one.execute("CREATE DATABASE paths")
    one.execute("CREATE TABLE paths.gate (n INT AUTO_INCREMENT PRIMARY KEY)")
    catch_up()
    for connection in (one, two, lock):
        connection.execute("USE paths")
    steps = list(STEPS)
    for number, (definition, path) in enumerate(TABLES):
        steps += [f"CREATE TABLE t{number} ({definition})",
                  (f"INSERT INTO t{number} (id) VALUES (1) /* {definition} */", path)]
    wrong = 0
    for step in steps:
        if isinstance(step, str):
            one.execute(step)
        elif isinstance(step, list):
            catch_up()
            for node in (one, two):
                for statement in ("SET wsrep_on=OFF", *step, "SET wsrep_on=ON"):
                    node.execute(statement)
        elif path_of(step[0]) != step[1]:
            print(f"not applied {step[1]}: {step[0]}")
            wrong += 1
    catch_up()
    sys.exit(wrong > 0)


main()
