"""lock_ends.py aborts|disconnects|costs SOCKET SOCKET: ends named locks on one server, and checks them on the other.

aborts releases them in transactions that the second server has aborted, and prints each wrong result.
disconnects prints how many of 200 calls of GET_LOCK(name, 0) fail right after the holder's disconnect.
costs prints the median times of a lock with its release, of a refused one, and of a commit."""
import os
import statistics
import struct
import sys
import time

import pymysql

COM_CHANGE_USER, COM_STMT_PREPARE, COM_STMT_EXECUTE, COM_RESET_CONNECTION = 0x11, 0x16, 0x17, 0x1f
TYPE_STRING = 254


def connect(server):
    return pymysql.connect(unix_socket=sys.argv[1 + server], user="root", password=os.environ.get("MYSQL_PWD", ""),
                           database="t", autocommit=True)


def answer(call):
    try:
        return call()
    except pymysql.MySQLError as error:
        return "closed" if error.args[0] in (0, 2006, 2013) else f"error {error.args[0]}"


def run(link, statement):
    def call():
        with link.cursor() as cursor:
            cursor.execute(statement)
            return " ".join(str(value) for row in cursor.fetchall() for value in row)
    return answer(call)


def read_lists(link, count):
    for _ in range(count):
        while not link._read_packet().is_eof_packet():
            pass


def prepare(link, statement):
    link._execute_command(COM_STMT_PREPARE, statement)
    number, columns, parameters = struct.unpack_from("<IHH", link._read_packet().get_all_data(), 1)
    read_lists(link, (columns > 0) + (parameters > 0))
    return number


def execute(link, number, name=None, with_type=True):
    packet = struct.pack("<IBI", number, 0, 1)
    if name is not None:
        packet += struct.pack("<BBH", 0, 1, TYPE_STRING) if with_type else b"\0\0"
        packet += bytes([len(name)]) + name.encode()
    link._execute_command(COM_STMT_EXECUTE, packet)
    link._read_packet()
    read_lists(link, 2)


def command(link, number, packet=b""):
    link._execute_command(number, packet)
    link._read_packet()


def aborts():
    other = connect(2)

    def check(what, release, wanted, before=lambda link: None):
        """wanted: whether a and b are free then, and what the holder's next statement gets."""
        holder = connect(1)
        prepared = before(holder)
        for statement in "DO GET_LOCK('a', 9), GET_LOCK('b', 9)", "BEGIN", "UPDATE k SET n = -1":
            assert run(holder, statement) == ""
        assert run(other, "UPDATE k SET n = n + 1") == ""
        run(connect(1), "SET STATEMENT wsrep_sync_wait = 15 FOR SELECT n FROM k")
        first = answer(lambda: release(holder, prepared))
        after = run(holder, "SELECT COUNT(*) FROM k WHERE n < 0")
        seconds = 9 if after == "closed" else 0
        free = run(other, f"SELECT GET_LOCK('a', {seconds}), GET_LOCK('b', {seconds})")
        if (first, f"{free} {after}") != ("error 1213", wanted):
            print(f"{what}: got '{first}' and '{free} {after}', wanted error 1213 and '{wanted}'")
        for link in holder, other:
            run(link, "DO RELEASE_ALL_LOCKS()")

    def text(statement, wanted, **more):
        check(statement, lambda link, _: run(link, statement), wanted, **more)

    def used_once(link):
        number = prepare(link, "SELECT RELEASE_LOCK(?)")
        execute(link, number, "none")
        prepare(link, "SELECT RELEASE_LOCK('b')")
        return number

    text("SELECT RELEASE_LOCK('a')", "1 0 0")
    text("/* app */ select release_lock('b') AS `r`;", "0 1 0")
    text("DO RELEASE_LOCK('a'), RELEASE_LOCK('b')", "1 1 0")
    text("SELECT RELEASE_ALL_LOCKS()", "1 1 0", before=lambda link: run(link, "DO GET_LOCK('a', 9)"))
    text("SET @r = RELEASE_LOCK('a')", "0 0 0", before=lambda link: run(link, "DO GET_LOCK('a', 9)"))
    text("SELECT RELEASE_LOCK('another')", "0 0 0")
    text("SELECT RELEASE_LOCK('a') FROM k WHERE n = 99999", "0 0 0")
    text("SELECT RELEASE_LOCK('a') AS `v` LIMIT 1", "1 0 0")
    text("SET STATEMENT max_statement_time=9 FOR SELECT COALESCE(RELEASE_LOCK('a'), 0) = 1", "1 0 0")
    check("a reset", lambda link, _: command(link, COM_RESET_CONNECTION), "1 1 0")
    check("a change of the user", lambda link, _: command(link, COM_CHANGE_USER, b"root\0\0t\0"), "1 1 0")
    text("ROLLBACK", "0 0 0")
    text("COMMIT", "0 0 0")
    text("SELECT RELEASE_LOCK(CONCAT('a', ''))", "1 1 closed")
    check("a prepared name", execute, "1 0 0", lambda link: prepare(link, "SELECT RELEASE_LOCK('a')"))
    check("a parameter", lambda link, number: execute(link, number, "a"), "1 0 0", used_once)
    check("one without its type", lambda link, number: execute(link, number, "a", False), "1 0 0", used_once)
    check("another prepared statement", lambda link, number: execute(link, number, "a"), "0 0 0",
          lambda link: (used_once(link), prepare(link, "SELECT IS_FREE_LOCK(?)"))[1])
    check("the preparation", lambda link, _: prepare(link, "SELECT RELEASE_LOCK(?)"), "1 1 closed")


def disconnects():
    other, failures = connect(2), 0
    for _ in range(200):
        holder = connect(1)
        assert run(holder, "SELECT GET_LOCK('a', 20)") == "1"
        holder.close()
        failures += run(other, "SELECT GET_LOCK('a', 0)") != "1"
        run(other, "DO RELEASE_LOCK('a')")
    print(failures)


def costs():
    link, other = connect(1), connect(2)
    run(other, "DO GET_LOCK('held', 9)")
    run(link, "CREATE SEQUENCE IF NOT EXISTS s NOCACHE")
    times = {statement: [] for statement in ("UPDATE k SET n = n + 1", "DO GET_LOCK('a', 0), RELEASE_LOCK('a')",
                                             "DO GET_LOCK('held', 0)", "DO IS_USED_LOCK('a')", "DO NEXTVAL(s)")}
    for _ in range(300):
        for statement, all_times in times.items():
            began = time.monotonic()
            assert run(link, statement) == ""
            all_times.append(time.monotonic() - began)
    for statement, all_times in times.items():
        print(f"{statistics.median(all_times) * 1000:6.2f} ms  {statement}")


{"aborts": aborts, "disconnects": disconnects, "costs": costs}[sys.argv[1]]()
