"""A pool that hardly pauses, through HAProxy's write port. Usage: busy_pool.py READY_FILE

Each client runs until it is closed, and reconnects. It prints the step that failed, its new node, and how many
rows it has there beyond those that were acknowledged. READY_FILE appears when all have begun.
"""
import os
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pymysql
from pymysql.constants import CLIENT

INSERT = "INSERT INTO t.k VALUES (CONCAT(@name, LEFT(UUID(), 13)))"
REST = [0.1, "INSERT INTO t.l VALUES (UUID())", "COMMIT"]
# The steps of one round, which adds one row to t.k. A number is a pause.
KINDS = {
    "slow": ["BEGIN", INSERT, 0.3, "COMMIT", 0.001],
    "quick": ["BEGIN", INSERT, "COMMIT"],
    "single": [INSERT],
    "chained": ["BEGIN", INSERT, "COMMIT AND CHAIN", *REST],
    "implicit": ["BEGIN", INSERT, "BEGIN", *REST],
    "several": [f"{INSERT}; BEGIN", *REST],
    "program": [f"BEGIN NOT ATOMIC {INSERT}; START TRANSACTION; END", *REST],
}
NAMES = [f"{kind}-{i}-" for kind in KINDS for i in range(2)]
begun = threading.Barrier(len(NAMES), action=Path(sys.argv[1]).touch, timeout=30)


def connect():
    return pymysql.connect(host="127.0.0.1", user="app", autocommit=True, read_timeout=20,
                           password=os.environ.get("MYSQL_PWD", ""), client_flag=CLIENT.MULTI_STATEMENTS).cursor()


def run_round(cursor, steps):
    """Returns the number of the step that lost the connection, or None."""
    for number, step in enumerate(steps):
        if isinstance(step, float):
            time.sleep(step)
            continue
        try:
            cursor.execute(step)
            while cursor.nextset():
                pass
        except pymysql.OperationalError as error:
            if error.args[0] not in (2006, 2013):
                raise
            return number
    return None


def run_client(name):
    cursor, rounds, failed = connect(), 0, None
    cursor.execute("SET @name = %s", name)
    begun.wait()
    end = time.monotonic() + 30
    while time.monotonic() < end and (failed := run_round(cursor, KINDS[name.split("-")[0]])) is None:
        rounds += 1
    cursor = connect()
    cursor.execute("SET wsrep_sync_wait = 1")
    cursor.execute("SELECT @@wsrep_node_name, COUNT(*) FROM t.k WHERE k LIKE %s", name + "%")
    node, rows = cursor.fetchone()
    return f"{name} step {failed} {node} extra {rows - rounds}"


with ThreadPoolExecutor(len(NAMES)) as pool:
    print("\n".join(pool.map(run_client, NAMES)))
