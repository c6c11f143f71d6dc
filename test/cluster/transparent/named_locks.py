"""named_locks.py SOCKET SOCKET SOCKET: uses GET_LOCK() and its relatives in sessions on these three servers, and prints
each result.

The three may be one server, which gives the transcript that a cluster must equal. The database t must be empty."""
import os
import struct
import sys
import threading
import time

import pymysql

COM_CHANGE_USER = 0x11
COM_RESET_CONNECTION = 0x1f
UTF8MB4 = 45


class Session:
    def __init__(self, name, server):
        self.name, self.server = name, server
        self.link = pymysql.connect(unix_socket=sys.argv[server], user="root", password=os.environ.get("MYSQL_PWD", ""),
                                    database="t", autocommit=True)
        self.id = self.link.thread_id()

    def run(self, statement):
        try:
            with self.link.cursor() as cursor:
                cursor.execute(statement)
                return tuple(cursor.fetchall())
        except pymysql.MySQLError as error:
            return "closed" if error.args[0] in (0, 1927, 2006, 2013) else f"error {error.args[0]}"

    def __call__(self, statement):
        print(f"{self.name}: {statement[:150]} -> {self.run(statement)}", flush=True)

    def sync(self):
        self.run("SET STATEMENT wsrep_sync_wait = 15 FOR SELECT COUNT(*) FROM t.k")

    def begin(self, statement, state="User lock"):
        """Returns once the statement waits, and the cluster has ordered that."""
        self.statement = statement
        self.thread = threading.Thread(target=lambda: setattr(self, "result", self.run(statement)))
        self.thread.start()
        watcher = Session("watcher", self.server)
        until(lambda: watcher.run("SELECT 1 FROM information_schema.PROCESSLIST "
                                  f"WHERE ID = {self.id} AND STATE LIKE '{state}'"))
        watcher.run("SELECT GET_LOCK('barrier', 20), RELEASE_LOCK('barrier')")
        watcher.link.close()

    def finish(self):
        self.thread.join(20)
        print(f"{self.name}: {self.statement} -> {'still waits' if self.thread.is_alive() else self.result}",
              flush=True)

    def kill(self, what):
        Session("killer", self.server).run(f"KILL {what} {self.id}")

    def command(self, number, argument=b""):
        self.link._execute_command(number, argument)
        if self.link._read_packet().is_auth_switch_request():
            self.link.write_packet(b"")
            self.link._read_packet()


def until(condition):
    end = time.monotonic() + 20
    while not condition():
        if time.monotonic() > end:
            sys.exit("a wait has timed out")
        time.sleep(0.02)


def results(a, b, c):
    a("SELECT IS_FREE_LOCK('x'), IS_USED_LOCK('x'), RELEASE_LOCK('x'), RELEASE_ALL_LOCKS()")
    a("SELECT GET_LOCK('x', 0), GET_LOCK('x', 5), GET_LOCK('y', 0.5), IS_USED_LOCK('x') = CONNECTION_ID()")
    b("SELECT GET_LOCK('x', 0), GET_LOCK('x', 0.05), IS_FREE_LOCK('x'), RELEASE_LOCK('x'), "
      "IS_USED_LOCK('x') = CONNECTION_ID()")
    b("SELECT GET_LOCK('X', 0), GET_LOCK('x ', 0), GET_LOCK('x\\0y', 0), GET_LOCK('\\0', 0), RELEASE_ALL_LOCKS()")
    a("SELECT RELEASE_LOCK('x')")
    b("SELECT GET_LOCK('x', 0)")
    a("SELECT RELEASE_LOCK('x')")
    b("SELECT GET_LOCK('x', 0), GET_LOCK('y', 0)")
    a("SELECT COUNT(*) FROM seq_1_to_300 WHERE GET_LOCK(CONCAT('many', seq), 0)")
    a("SELECT RELEASE_ALL_LOCKS()")
    c("SELECT SUM(IS_FREE_LOCK(CONCAT('many', seq))), GET_LOCK('y', 0) FROM seq_1_to_300")
    for _ in range(30):
        a.run("SELECT GET_LOCK('turn', 0), RELEASE_LOCK('turn')")
        b("SELECT GET_LOCK('turn', 0), RELEASE_LOCK('turn')")


def arguments(a, b, c):
    for name in "NULL", "''", "REPEAT('n', 192)", "REPEAT('n', 193)", "0xff80", "'é'", "(SELECT 'sub')":
        a(f"SELECT GET_LOCK({name}, 0)")
        b(f"SELECT GET_LOCK({name}, 0)")
        for function in "IS_FREE_LOCK", "RELEASE_LOCK":
            b(f"SELECT {function}({name})")
        b(f"SELECT IS_USED_LOCK({name}) > 0")
    for timeout in "NULL", "-1", "-0.5", "'soon'", "31536000":
        a(f"SELECT GET_LOCK('timed', {timeout})")
        a("SHOW WARNINGS")
    a("SET @n = 0")
    name = "CONCAT(@n := @n + 1)"
    a(f"SELECT GET_LOCK({name}, @n := @n + 1), IS_FREE_LOCK({name}), IS_USED_LOCK({name}), RELEASE_LOCK({name}), @n")
    a("PREPARE p FROM 'SELECT GET_LOCK(?, ?)'")
    a("EXECUTE p USING 'first', 0")
    a("EXECUTE p USING 'second', 1")
    b("SELECT IS_FREE_LOCK('first'), IS_FREE_LOCK('second'), CONCAT(GET_LOCK('first', 0)), "
      "GET_LOCK('second', 0) + 0.5e0")


def waits(a, b, c):
    a("SELECT GET_LOCK('x', 0)")
    began = time.monotonic()
    b("SELECT GET_LOCK('x', 0.4)")
    print("it has waited:", time.monotonic() - began >= 0.4)
    b("SET STATEMENT max_statement_time = 0.2 FOR SELECT GET_LOCK('x', 60)")
    b.begin("SELECT GET_LOCK('x', 60)")
    b.kill("QUERY")
    b.finish()
    c.begin("SELECT GET_LOCK('x', 60)")
    b.begin("SELECT GET_LOCK('x', 60)")
    a("SELECT RELEASE_LOCK('x')")
    c.finish()
    c("SELECT RELEASE_LOCK('x')")
    b.finish()


def ends(a, b, c):
    a("SELECT GET_LOCK('x', 0), GET_LOCK('x', 0), GET_LOCK('y', 0)")
    a.command(COM_RESET_CONNECTION)
    b("SELECT GET_LOCK('x', 0), GET_LOCK('y', 0)")
    b.command(COM_CHANGE_USER, b"locker\0\0\0" + struct.pack("<H", UTF8MB4) + b"mysql_native_password\0\0")
    c("SELECT GET_LOCK('x', 0), GET_LOCK('y', 0)")
    a.begin("SELECT GET_LOCK('x', 60)")
    c.kill("CONNECTION")
    a.finish()
    gone = Session("gone", 3)
    gone.link._execute_command(3, "SELECT GET_LOCK('z', 0), GET_LOCK('x', 600)")
    until(lambda: b.run("SELECT IS_FREE_LOCK('z')") == ((0,),))
    gone.link._force_close()
    b("SELECT GET_LOCK('z', 20)")
    b.begin("SELECT GET_LOCK('x', 60)")
    a.link.close()
    b.finish()


def deadlocks(a, b, c):
    for session in a, b, c:
        session(f"SELECT GET_LOCK('{session.name}', 0)")
    a.begin("SELECT GET_LOCK('b', 60)")
    b.begin("SELECT GET_LOCK('c', 60)")
    c("SELECT GET_LOCK('a', 0)")
    c("BEGIN")
    c("INSERT INTO k VALUES (1, 0)")
    c("SELECT GET_LOCK('a', 60)")
    c("COMMIT")
    c("SELECT COUNT(*), RELEASE_LOCK('c') FROM k")
    b.finish()
    b("SELECT RELEASE_ALL_LOCKS()")
    a.finish()


def deadlock_with_table(a, b, c):
    other = Session("other", 1)
    a("SELECT GET_LOCK('x', 0)")
    b("SELECT GET_LOCK('y', 0)")
    other("LOCK TABLES k READ")
    a.begin("LOCK TABLES k WRITE", "Waiting%")
    b.begin("SELECT GET_LOCK('x', 60)")
    other("SELECT GET_LOCK('y', 60)")
    other("UNLOCK TABLES")
    a.finish()
    a("UNLOCK TABLES")
    a("SELECT RELEASE_LOCK('x')")
    b.finish()


def stored_programs(a, b, c):
    a("CREATE FUNCTION takes(n TEXT) RETURNS INT RETURN GET_LOCK(n, 0)")
    a("CREATE TRIGGER takes BEFORE INSERT ON k FOR EACH ROW SET NEW.n = takes(CONCAT('row', NEW.id))")
    a("BEGIN")
    a("INSERT INTO k (id) VALUES (10), (11)")
    a("ROLLBACK")
    b.sync()
    b("INSERT INTO k (id) VALUES (11), (12)")
    c.sync()
    c("SELECT id, n, takes(CONCAT('row', id)) FROM k WHERE id > 9")
    b("SELECT RELEASE_ALL_LOCKS()")
    c("SELECT takes('row12')")
    c("DROP TRIGGER takes")
    c("ALTER TABLE k ADD added INT")
    c("SELECT RELEASE_LOCK('row12')")
    b("SELECT GET_LOCK('row12', 0)")
    b("SELECT COUNT(added) FROM k")


def counter(*sessions):
    def count(session):
        for _ in range(60):
            answers.add(session.run("SELECT GET_LOCK('counter', 60)"))
            n = session.run("SELECT n FROM k WHERE id = 99")[0][0]
            answers.add(session.run(f"UPDATE k SET n = {n + 1} WHERE id = 99"))
            answers.add(session.run("SELECT RELEASE_LOCK('counter')"))

    answers = set()
    sessions[0]("SELECT GET_LOCK('counter', 0)")
    sessions[0]("INSERT INTO k (id, n) VALUES (99, 0)")
    sessions[0]("SELECT RELEASE_LOCK('counter')")
    threads = [threading.Thread(target=count, args=(s,)) for s in (*sessions, Session("d", 1), Session("e", 2))]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    print(sorted(map(str, answers)))
    sessions[2]("SELECT GET_LOCK('counter', 0)")
    sessions[2]("SELECT n FROM k WHERE id = 99")


def main():
    first = Session("first", 1)
    first("CREATE TABLE k (id INT PRIMARY KEY, n INT)")
    first("CREATE USER locker@localhost")
    for scene in results, arguments, waits, ends, deadlocks, deadlock_with_table, stored_programs, counter:
        print(f"-- {scene.__name__}")
        sessions = [Session("a", 1), Session("b", 2), Session("c", 3)]
        for session in sessions:
            session.sync()
        scene(*sessions)
        for session in sessions:
            session.run("DO RELEASE_ALL_LOCKS()")


main()
