"""Clients of a Service, as root. The password is in MYSQL_PWD.

    writer.py record HOST FILE    inserts while FILE.on exists; logs each acknowledged id, time, node and cluster size
    writer.py contend HOST        six clients update one row; prints the commits and the deadlocks
"""
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pymysql

INSERT = "INSERT INTO witness.acked VALUES (%s)"
WHERE = ("SELECT @@wsrep_node_name, VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS "
         "WHERE VARIABLE_NAME = 'wsrep_cluster_size'")


def connect(host: str, patience: int) -> pymysql.Connection:
    return pymysql.connect(host=host, user="root", password=os.environ["MYSQL_PWD"], autocommit=True,
                           connect_timeout=1, read_timeout=patience)


def record(host: str, path: str) -> None:
    with open(path, "a", buffering=1) as log:
        while os.path.exists(path + ".on"):
            try:
                with connect(host, 5) as connection, connection.cursor() as cursor:
                    while os.path.exists(path + ".on"):
                        cursor.execute(WHERE)
                        where, key = cursor.fetchone(), time.time_ns()
                        cursor.execute(INSERT, key)
                        print(key, time.time(), *where, file=log)
                        time.sleep(0.1)
            except pymysql.Error as error:
                print(time.time(), error, file=sys.stderr)
                time.sleep(0.1)


def update(host: str) -> list[bool]:
    outcomes = []
    with connect(host, 60) as connection, connection.cursor() as cursor:
        for _ in range(50):
            try:
                connection.begin()
                cursor.execute("UPDATE witness.hot SET n = n + 1")
                connection.commit()
                outcomes.append(True)
            except pymysql.OperationalError as error:
                if error.args[0] != 1213:
                    raise
                outcomes.append(False)
    return outcomes


def contend(host: str) -> None:
    with ThreadPoolExecutor(6) as pool:
        outcomes = [outcome for client in pool.map(update, [host] * 6) for outcome in client]
    print(outcomes.count(True), outcomes.count(False))


if __name__ == "__main__":
    {"record": record, "contend": contend}[sys.argv[1]](*sys.argv[2:])
