"""Fills both ports of this machine's HAProxy. Prints how many sessions each took, and how many are lost 8 s later."""
import os
import time

import pymysql


def fill(port):
    sessions = []
    try:
        while len(sessions) < 1000:
            sessions.append(pymysql.connect(host="127.0.0.1", port=port, user="app", read_timeout=4,
                                            password=os.environ.get("MYSQL_PWD", "")))
    except pymysql.OperationalError:
        pass
    return sessions


def is_lost(session):
    try:
        session.ping(reconnect=False)
    except pymysql.Error:
        return True
    return False


writers, readers = fill(3306), fill(3307)
time.sleep(8)  # longer than any of the proxy's checks takes to fail
print(len(writers), len(readers), sum(map(is_lost, writers + readers)))
