#!/usr/bin/python3
"""wait_ends.py PART SOCKET1 SOCKET2 [PID1]: clients wait on a node that cannot apply, and something ends their waits.

Prints each case that ends otherwise than it must, and then fails. The tables are in the database w."""

import itertools
import os
import signal
import socket
import sys
import threading
import time

import pymysql

SOON = 5  # seconds; repl.causal_read_timeout is 30
NO_WAIT = "SET wsrep_sync_wait = 0"
PATCHED = os.environ.get("LOCKSTEP_SERVER_PATCHES") != "no"
numbers = itertools.count(int(time.time() * 1000) % 10**9)
sequences = ["s1", "s2", "s3"]  # a further draw would commit the row of its sequence
faults = []

# The last statement of each waits until its node has applied an earlier seqno.
WAITS = [
    ["SELECT * FROM t"],
    ["BEGIN", "SELECT * FROM t"],
    ["START TRANSACTION WITH CONSISTENT SNAPSHOT"],
    [NO_WAIT, "CREATE TABLE made{n} (id INT PRIMARY KEY)"],
    [NO_WAIT, "CREATE USER u{n}"],
] + PATCHED * [
    ["UPDATE t SET v = v + 1 WHERE id = 1"],
    ["SET @v = (SELECT MAX(v) FROM t)"],
    ["LOCK TABLES t READ"],
    [NO_WAIT, "SELECT GET_LOCK('taken', 60)"],
    [NO_WAIT, "SELECT NEXTVAL({sequence})"],
]
# The server lets one of these run at a time.
PAUSES = [
    ["FLUSH TABLES WITH READ LOCK"],
    [NO_WAIT, "FLUSH TABLES WITH READ LOCK"],
    ["BACKUP STAGE START", "BACKUP STAGE BLOCK_DDL"],
]
WRITES = [
    [NO_WAIT, "INSERT INTO t VALUES ({n}, 0)"],
    [NO_WAIT, "CREATE TABLE made{n} (id INT PRIMARY KEY)"],
]


def connect(node, user="root"):
    link = pymysql.connect(unix_socket=sys.argv[1 + node], user=user, autocommit=True, database="w")
    run(link, "SET wsrep_sync_wait = 1")
    return link


def run(link, *statements):
    with link.cursor() as cursor:
        for statement in statements:
            sequence = sequences.pop() if "{sequence}" in statement else None
            cursor.execute(statement.format(n=next(numbers), sequence=sequence))
        return cursor.fetchall()


def holds(condition, seconds=SOON):
    end = time.monotonic() + seconds
    while not condition() and time.monotonic() < end:
        time.sleep(0.05)
    return condition()


def check(what, is_right):
    if not is_right:
        faults.append(what)
        print(what, flush=True)


def watcher(node):
    link = connect(node)
    run(link, NO_WAIT)
    return link


class Client(threading.Thread):
    """Runs statements in the background. `error` is the number of the first that fails, or 0."""

    def __init__(self, link, statements):
        super().__init__(daemon=True)
        self.link, self.statements, self.error, self.rows = link, statements, None, None
        self.id = link.thread_id()
        self.start()

    def run(self):
        try:
            self.rows, self.error = run(self.link, *self.statements), 0
        except pymysql.Error as e:
            self.error = e.args[0]

    def ends(self, seconds=SOON):
        self.join(seconds)
        return not self.is_alive()

    def is_busy(self, watch):
        return run(watch, f"SELECT state FROM information_schema.processlist WHERE id={self.id} AND command<>'Sleep'")


def stall(table="held", lock="BACKUP LOCK {table}", holder=None):
    """Returns a session of node 2 whose lock keeps that node from applying DDL, and a commit behind that."""
    holder = holder or watcher(2)
    run(holder, lock.format(table=table))
    run(watcher(1), f"ALTER TABLE {table} ADD COLUMN c{{n}} INT", "UPDATE t SET v = v + 1 WHERE id = 2")
    return holder


def catches_up():
    return Client(connect(2), ["SELECT * FROM t"]).ends(3 * SOON)


def end_each(node, waits, how, links):
    watch = watcher(node)
    clients = [Client(link, statements) for link, statements in zip(links, waits)]
    time.sleep(0.7)
    for c in clients:
        check(f"{c.statements} does not wait, and ends with {c.error}", c.is_alive())
        if how == "a disconnect":
            c.link._sock.shutdown(socket.SHUT_RDWR)
        else:
            run(watch, f"{how} {c.id}")
    holds(lambda: not any(c.is_busy(watch) or c.is_alive() for c in clients))
    for c in clients:
        check(f"{c.statements} does not end at {how}: {c.is_busy(watch)}", not c.is_busy(watch) and not c.is_alive())
        check(f"{c.statements} gets {c.error} at {how}", c.error != 1205 or not PATCHED)


ENDS = ("KILL QUERY", "KILL", "a disconnect")


def exits():
    links = [connect(2) for _ in range(len(ENDS) * (len(WAITS) + len(PAUSES)))]
    holder = watcher(2)
    run(holder, "DO GET_LOCK('taken', 60)")
    stall(holder=holder)
    for how in ENDS:
        end_each(2, WAITS, how, [links.pop() for _ in WAITS])
        for pause in PAUSES:
            if not faults:  # a pause that is stuck holds the next one up
                end_each(2, [pause], how, [links.pop()])
    late = Client(watcher(2), ["SET wsrep_sync_wait = 1, max_statement_time = 0.2", "SELECT * FROM t"])
    check(f"max_statement_time gives {late.ends() and late.error}", late.error == (1969 if PATCHED else 1205))
    holder.close()
    check("node 2 does not catch up", catches_up())


def flow():
    links = [connect(1) for _ in range(len(ENDS) * len(WRITES) + 1)]
    run(watcher(2), "SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=1; fc.time_limit=PT0S'")
    holder = stall()
    filler = Client(links.pop(), [NO_WAIT] + 50 * ["INSERT INTO t VALUES ({n}, 0)"])
    watch = watcher(1)
    is_active = "SHOW STATUS LIKE 'wsrep_flow_control_active'"
    check("flow control does not begin", holds(lambda: run(watch, is_active)[0][1] == "true"))
    for how in ENDS:
        end_each(1, WRITES, how, [links.pop() for _ in WRITES])
    holder.close()
    check("the writer does not go on", filler.ends(60) and filler.error == 0)
    run(watcher(2), "SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=16; fc.time_limit=PT5S'")


def cycles():
    """The lock that stalls the node is the waiting session's own."""
    commit = [NO_WAIT, "INSERT INTO t VALUES ({n}, 0)"]
    cases = [("BACKUP LOCK {table}", wait) for wait in WAITS[:3] + WAITS[5:8] + PAUSES[:2] + [commit]]
    cases += [("HANDLER {table} OPEN", wait) for wait in (WAITS[0], WAITS[2], WAITS[4], commit)]
    for lock, wait in cases:
        holder = stall(lock=lock, holder=connect(2))
        try:
            run(holder, "DO 0")  # the applier's KILL QUERY may hit the next statement
        except pymysql.Error:
            pass
        client = Client(holder, wait)
        check(f"{wait} under {lock} does not end: {client.ends() or client.is_busy(watcher(2))}", not client.is_alive())
        check(f"{wait} under {lock} gets 1205", client.error != 1205)
        if client.is_alive():
            return
        if holder.open:
            holder.close()
        check(f"node 2 does not catch up after {wait} under {lock}", catches_up())


def chain():
    """The node stalls just behind a commit whose statement also begins the next transaction."""
    run(watcher(2), "SET GLOBAL wsrep_provider_options = 'repl.causal_read_timeout=PT1S'")
    for statement in "COMMIT AND CHAIN", "BEGIN":
        link, key = connect(2), next(numbers)
        run(link, "BEGIN", f"INSERT INTO t VALUES ({key}, 0)")
        first, second = stall(), watcher(2)
        client = Client(link, [statement])
        check("the commit is not ordered", holds(lambda: run(watcher(1), f"SELECT 1 FROM t WHERE id = {key}")))
        stall("held2", holder=second)
        first.close()
        check(f"{statement} does not end", client.ends())
        check(f"{statement} has committed, and gets {client.error}", client.error in (0, 1180))
        second.close()
        link.close()
        time.sleep(0.5)
    run(watcher(2), "SET GLOBAL wsrep_provider_options = 'repl.causal_read_timeout=PT30S'")


def workers():
    """Only those of the session that has paused the node get the paused state."""
    snapshot = ["START TRANSACTION /*!40108 WITH CONSISTENT SNAPSHOT */", "SELECT v FROM t WHERE id = 1"]
    for pause in PAUSES[0], PAUSES[2]:
        pauser = connect(2)
        run(pauser, *pause)
        before = run(pauser, snapshot[1])
        run(connect(1), "UPDATE t SET v = v + 1 WHERE id = 1")
        for statements in [snapshot] + PATCHED * [["LOCK TABLES t READ LOCAL", snapshot[1]]]:
            worker = Client(connect(2), statements)
            check(f"{statements} beside {pause} gets no paused state", worker.ends() and worker.rows == before)
            if not worker.is_alive():
                worker.link.close()
        others = [Client(connect(2, "other"), snapshot), Client(connect(2), snapshot[1:]),
                  Client(connect(2), ["BEGIN", snapshot[1]])]
        time.sleep(0.5)
        pauser.close()
        for c in others:
            check(f"{c.statements} beside {pause} reads {c.ends() and c.rows}", c.rows == ((before[0][0] + 1,),))
            c.link.close()


def exports():
    """Beside a tool's LOCK TABLES, only an export of the locked tables does not wait."""
    holder = connect(2)
    folder = run(holder, "SELECT @@tmpdir")[0][0]
    stall("held", "LOCK TABLES {table} READ LOCAL, held2 READ LOCAL", holder)
    export = f"SELECT * INTO OUTFILE '{folder}/export{{n}}' FROM "
    worker = Client(connect(2), [export + "held2"])
    check("an export of a locked table waits", worker.ends() and worker.error == 0)
    others = [Client(connect(2), [s]) for s in (export + "t", export + "held2, t AS u WHERE 0", WAITS[2][0])]
    time.sleep(0.5)
    for c in others:
        check(f"{c.statements} does not wait", c.is_alive())
    holder.close()
    for c in others:
        check(f"{c.statements} gets {c.ends() and c.error}", c.error == 0)
        c.link.close()


def quorum():
    """Node 1 stalls, so a read gets no answer, and then node 2 loses quorum."""
    waits = WAITS[:3] + WAITS[5:8]
    links = [connect(2) for _ in range(len(waits) + len(ENDS))]
    os.kill(int(sys.argv[4]), signal.SIGSTOP)
    try:
        time.sleep(0.6)  # until a read lease is over
        clients = [Client(links.pop(), wait) for wait in waits]
        end_each(2, WAITS[:1], "KILL QUERY", [links.pop()])
        for c in clients:
            error = c.ends(25) and c.error
            check(f"{c.statements} gets {error} without quorum", error == 1047 or (not PATCHED and error == 1205))
    finally:
        os.kill(int(sys.argv[4]), signal.SIGCONT)


{f.__name__: f for f in (exits, flow, cycles, chain, workers, exports, quorum)}[sys.argv[1]]()
sys.exit(bool(faults))
