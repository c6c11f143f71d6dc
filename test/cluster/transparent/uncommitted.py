"""The clients of t_uncommitted.sh. Arguments: the sockets of two nodes, and `patched` or `unpatched`."""
import socket
import struct
import sys
import threading
import time
from itertools import count

import pymysql

COM_RESET_CONNECTION = 31
sockets, is_patched = sys.argv[1:3], sys.argv[3] == "patched"
ids = count(100)
faults = []


def connect(node=0, autocommit=False):
    return pymysql.connect(unix_socket=sockets[node], user="root", database="t", autocommit=autocommit)


def run(connection, *statements):
    with connection.cursor() as cursor:
        for sql in statements:
            cursor.execute(sql)
        return cursor.fetchall()


admins = [connect(node, autocommit=True) for node in (0, 1)]
for admin in admins:
    run(admin, "SET wsrep_sync_wait = 15")


def counted(what):
    return sum(int(run(admin, f"SHOW GLOBAL STATUS LIKE 'lockstep_converted_{what}'")[0][1]) for admin in admins)


def await_end(number, node=0):
    deadline = time.monotonic() + 30
    while run(admins[node], f"SELECT 1 FROM information_schema.processlist WHERE id = {number}"):
        assert time.monotonic() < deadline, "the connection stays"
        time.sleep(0.01)


def quit_(c):
    c.close()


def exit_(c):
    c._force_close()


def break_(c):
    c._sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    c._force_close()


def reset(c):
    c._execute_command(COM_RESET_CONNECTION, b"")
    c._read_ok_packet()
    assert run(c, "SELECT 7") == ((7,),)
    c.close()


def time_out(c):
    run(c, "SET wait_timeout = 1")


def kill(c):
    run(admins[0], f"KILL {c.thread_id()}")


def lose_conflict(c):
    run(admins[1], "UPDATE a SET v = v + 1 WHERE id = 1")
    run(admins[0], "SELECT * FROM a")
    c.close()


def check(what, statements, end, rows, losses):
    """Each # of the statements is the id of a row, of which so many must be on both nodes."""
    number, before, c = next(ids), counted("rollbacks"), connect()
    run(c, *(sql.replace("#", str(number)) for sql in statements))
    end(c)
    await_end(c.thread_id())
    total = " + ".join(f"(SELECT COUNT(*) FROM {table} WHERE id = {number})" for table in ("a", "b", "plain"))
    found = [run(admin, f"SELECT {total}")[0][0] for admin in admins], counted("rollbacks") - before
    if found != ([rows, rows], losses):
        faults.append(f"{what}: rows and losses are {found}, not {rows} and {losses}")


A, B, PLAIN = (f"INSERT INTO {table} (id) VALUES (#)" for table in ("a", "b", "plain"))
with_patches = (1, 0) if is_patched else (0, 1)
check("close()", [A, B], quit_, 2, 0)
check("close() after a query that was prepared", [f"EXECUTE IMMEDIATE '{A}'", "SELECT * FROM plain"], quit_, 1, 0)
check("close() under LOCK TABLES", ["LOCK TABLES a WRITE", A], quit_, 1, 0)
check("close() under other settings", ["SET sql_mode = ORACLE, completion_type = CHAIN", A], quit_, 1, 0)
check("close() without a binary log", ["SET sql_log_bin = 0", A], quit_, 1, 0)
check("implicit commits", [A, "LOCK TABLES b READ", "UNLOCK TABLES", "CREATE TABLE x# (a INT)", B], quit_, 2, 0)
check("an exit without close()", [A], exit_, *with_patches)
check("an exit under LOCK TABLES", ["LOCK TABLES a WRITE", A], exit_, *with_patches)
check("a broken connection", [A], break_, *with_patches)
check("a pool's reset", [A], reset, *with_patches)
check("wait_timeout", [A], time_out, *with_patches)
check("KILL", [A], kill, 0, 1)
check("a conflict", [A, "UPDATE a SET v = v + 1 WHERE id = 1"], lose_conflict, 0, 1)
check("a further table in InnoDB", [A, PLAIN], quit_, 0, 1)
check("the same in bulk", ["SET unique_checks = 0, foreign_key_checks = 0", PLAIN, A], quit_, 0, 1)
check("a bulk insert", ["SET unique_checks = 0, foreign_key_checks = 0", "TRUNCATE b", B, A], quit_, 2, 0)
check("only such a table", [PLAIN], quit_, 0, 0)
check("a first ROLLBACK", [A, "ROLLBACK"], quit_, 0, 1)
check("a ROLLBACK of a program that commits", [A, "COMMIT", B, "ROLLBACK"], quit_, 1, 0)
check("an open BEGIN", ["BEGIN", A], quit_, 0, 0)
for earlier in (["COMMIT"], ["ROLLBACK"], ["SAVEPOINT s"], ["BEGIN", "SET autocommit = 1", "SET autocommit = 0"],
                ["BEGIN NOT ATOMIC COMMIT; END"]):
    check(f"close() after {earlier[0]}", [*earlier, A], quit_, 0, 1)


def race(node, ends):
    for end in ends:
        c = connect(node)
        numbers.append((c.thread_id(), node))
        try:
            run(c, f"INSERT INTO raced VALUES ({next(ids)})", "UPDATE a SET v = v + 1 WHERE id = 2")
            end(c)
        except pymysql.OperationalError as error:
            if error.args[0] != 1213:
                faults.append(f"a race: {error}")
            c.close()


ROUNDS = 40
numbers, commits, losses = [], counted("commits"), counted("rollbacks")
ends = [quit_, exit_ if is_patched else quit_] * (ROUNDS // 2)
threads = [threading.Thread(target=race, args=(i % 2, ends)) for i in range(4)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
for number in numbers:
    await_end(*number)
commits, losses = counted("commits") - commits, counted("rollbacks") - losses
found = [run(admin, "SELECT COUNT(*), (SELECT v FROM a WHERE id = 2) FROM raced")[0] for admin in admins]
print(f"of {4 * ROUNDS} sessions that change one row, {commits} are committed and {losses} lost")
if found != [(commits, commits)] * 2 or commits + losses != 4 * ROUNDS or commits == 0:
    faults.append(f"each of them must be whole or counted, but the nodes have {found}")
sys.exit("\n".join(faults) or None)
