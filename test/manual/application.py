#!/usr/bin/python3
"""An application on the write port of this host's proxy, until it is killed.

Four pooled connections and one client that connects for each request update one row. Each request prints a line:
the time of its end, the client, its seconds, and the node on which it has committed or the number of its error.
"""
import threading
import time
from typing import Optional

import pymysql

POOL = ("pool1", "pool2", "pool3", "pool4")
TIMEOUT = 8  # it includes the greeting, as the manual asks for HAProxy 3.0
PRINTING = threading.Lock()


def request(connection: pymysql.Connection) -> str:
    with connection.cursor() as cursor:
        cursor.execute("SELECT @@hostname")
        node = cursor.fetchone()[0]
        cursor.execute("UPDATE shop.counter SET n = n + 1")
    connection.commit()
    return node


def work(name: str) -> None:
    connection: Optional[pymysql.Connection] = None
    while True:
        began = time.time()
        try:
            if not (connection and connection.open):
                connection = pymysql.connect(host="127.0.0.1", user="app", password="app", read_timeout=TIMEOUT)
            outcome = request(connection)
        except pymysql.Error as error:
            outcome = str(error.args[0])
        if name not in POOL and connection and connection.open:
            connection.close()
        with PRINTING:
            print(f"{time.time():.1f} {name} {time.time() - began:.1f} {outcome}", flush=True)
        time.sleep(0.2)


for client in (*POOL, "single"):
    threading.Thread(target=work, args=(client,)).start()
