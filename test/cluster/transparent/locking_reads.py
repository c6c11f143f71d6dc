#!/usr/bin/python3 -S
"""locking_reads.py PART SOCKET1 SOCKET2: transactions on two nodes lock rows with FOR UPDATE, and write other rows.

Prints each case that ends otherwise than it must, and then fails. The tables are in the database l."""

import itertools
import os
import sys
import threading
import time

sys.dont_write_bytecode = True
sys.path.append(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../.."))
from harness.sqlclient import Connection, SqlError  # noqa: E402

DEADLOCK = 1213
SCHEMA = [
    "CREATE TABLE booked (id INT PRIMARY KEY, room INT, turn INT)",
    "CREATE TABLE rooms (id INT PRIMARY KEY, code INT, v INT, words TEXT, UNIQUE (code), FULLTEXT (words))",
    "INSERT INTO rooms SELECT seq, 100 + seq, 0, CONCAT('room', seq) FROM seq_1_to_50",
    "CREATE TABLE named (name VARCHAR(20), n INT, v INT, PRIMARY KEY (name, n))",
    "INSERT INTO named VALUES ('hall', 1, 0), ('hall', 2, 0)",
    "CREATE TABLE parts (id INT PRIMARY KEY, v INT) PARTITION BY HASH (id) PARTITIONS 3",
    "INSERT INTO parts SELECT seq, 0 FROM seq_1_to_9",
    "CREATE TABLE keyless (id INT)",
    "INSERT INTO keyless VALUES (1), (2)",
    "CREATE TABLE jobs (id INT PRIMARY KEY, done INT)",
    "INSERT INTO jobs VALUES (1, 1), (2, 0), (3, 0)",
    "CREATE TABLE spread (id INT PRIMARY KEY, done INT) PARTITION BY HASH (id) PARTITIONS 3",
    "INSERT INTO spread SELECT seq, seq <> 5 FROM seq_1_to_9",
    "CREATE TABLE copies (id INT)",
    "CREATE SEQUENCE s",
    "CREATE FUNCTION take(n INT) RETURNS INT BEGIN DECLARE x INT; SELECT id INTO x FROM rooms WHERE id = n FOR UPDATE; "
    "RETURN x; END",
    "CREATE FUNCTION peek(n INT) RETURNS INT BEGIN DECLARE x INT; SELECT id INTO x FROM rooms WHERE id = n; "
    "DELETE FROM rooms WHERE id = -n; RETURN x; END",
    "CREATE PROCEDURE assign(n INT) BEGIN DECLARE x INT; SET x = (SELECT id FROM rooms WHERE id = n FOR UPDATE); END",
    "CREATE PROCEDURE branch(n INT) IF EXISTS (SELECT id FROM rooms WHERE id = n FOR UPDATE) THEN DO 0; END IF",
    "CREATE VIEW every_room AS SELECT * FROM rooms",
]


def room(number: int) -> str:
    return f"SELECT id FROM rooms WHERE id = {number} FOR UPDATE"


# Each of these locks room 1, and not room 7.
FORMS = [
    room(1),
    "SELECT v FROM rooms WHERE code = 101 FOR UPDATE NOWAIT",
    "SELECT v FROM rooms WHERE id BETWEEN 0 AND 6 FOR UPDATE",
    "SELECT v FROM rooms WHERE id < 3 ORDER BY id DESC FOR UPDATE",
    "SELECT v FROM rooms WHERE id + 0 = 1 FOR UPDATE",
    "SELECT v FROM rooms ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED",
    "SELECT COUNT(*) FROM rooms WHERE code IN (101, 102) FOR UPDATE",
    "SELECT r.v FROM seq_1_to_2 s JOIN rooms r ON r.id = s.seq FOR UPDATE",
    "SELECT id FROM rooms WHERE MATCH (words) AGAINST ('room1') FOR UPDATE",
    f"SET @x = ({room(1)})",
    f"EXECUTE IMMEDIATE '{room(1)}'",
    f"INSERT INTO copies {room(1)}",
    "DO take(1)",
    "CALL assign(1)",
    "CALL branch(1)",
    f"CREATE TEMPORARY TABLE taken {room(1)}",
    f"UPDATE jobs SET done = done WHERE id = ({room(1)})",
    "UPDATE rooms SET v = v + 1 WHERE id = 1",
    f"SET wsrep_trx_fragment_size = 1;{room(1)}",
]
# Two statements, and whether they lock a row in common.
PAIRS = [
    ("SELECT v FROM named WHERE name = 'HALL ' AND n = 1 FOR UPDATE", "UPDATE named SET v = v + 1 WHERE n = 1", True),
    ("SELECT v FROM named WHERE name = 'hall' AND n = 1 FOR UPDATE",
     "SELECT v FROM named WHERE name = 'hall' AND n = 2 FOR UPDATE", False),
    ("SELECT v FROM parts WHERE id = 4 FOR UPDATE", "SELECT v FROM parts WHERE id > 2 FOR UPDATE", True),
    ("SELECT v FROM parts WHERE id = 4 FOR UPDATE", "SELECT v FROM parts WHERE id = 7 FOR UPDATE", False),
    ("SELECT id FROM keyless WHERE id = 1 FOR UPDATE", "SELECT id FROM keyless WHERE id = 1 FOR UPDATE", True),
    ("SELECT id FROM jobs WHERE done = 0 LIMIT 1 FOR UPDATE SKIP LOCKED",
     "SELECT id FROM jobs WHERE done = 0 AND id > 2 LIMIT 1 FOR UPDATE SKIP LOCKED", False),
    # An ordered scan has read ahead in the other partitions when it rejects a row.
    *((f"SELECT id FROM spread WHERE done = 0 ORDER BY id {order} LIMIT 1 FOR UPDATE",
       f"SELECT id FROM spread WHERE id = {row} FOR UPDATE", row == 5)
      for order, passed in (("ASC", 2), ("DESC", 8)) for row in (5, passed)),
    (room(1), "SELECT v FROM rooms WHERE id = 1", False),
    (room(1), "DO peek(1)", False),
    # A write is no locking read, whatever its text says.
    (room(1), "SET STATEMENT max_statement_time = 50 FOR UPDATE rooms SET v = v WHERE id = 1", False),
    (room(1), "UPDATE every_room SET v = v WHERE id = 1", False),
    (room(1), "UPDATE rooms r JOIN jobs j USING (id) SET r.v = r.v WHERE id = 1", False),
    (room(1), "INSERT INTO rooms (id) VALUES (1) ON DUPLICATE KEY UPDATE v = v", False),
    (room(1), f"UPDATE rooms SET v = v WHERE id = 1 AND EXISTS ({room(7)})", False),
    ("SELECT NEXTVAL(s)", "SELECT NEXTVAL(s)", False),
    (room(50), "DELETE FROM rooms WHERE id = 50", True),
]

part, *sockets = sys.argv[1:]
keys = itertools.count(1)
faults = []


def connect(node: int) -> Connection:
    connection = Connection(sockets[node])
    connection.execute("SET wsrep_sync_wait = 1")
    connection.execute("USE l")
    return connection


def begin(node: int, statements: str, start: str = "BEGIN") -> Connection:
    connection = connect(node)
    for statement in start, *statements.split(";"):
        connection.execute(statement)
    return connection


def commits(connection: Connection) -> bool:
    try:
        connection.execute(f"INSERT INTO booked (id) VALUES ({next(keys)})")
        connection.execute("COMMIT")
    except SqlError as error:
        if error.number != DEADLOCK:
            raise
        return False
    return True


def expect(text: str, wanted: object, found: object) -> None:
    if wanted != found:
        faults.append(f"{text}: {found}, not {wanted}")


def await_applied(node: int) -> None:
    connect(node).execute("SELECT COUNT(*) FROM booked")


def one_after_the_other(winner: str, loser: str, excludes: bool, start: str = "BEGIN") -> None:
    """Both have their locks. The second commits when its node has applied the first."""
    second, first = begin(1, loser, start), begin(0, winner, start)
    expect(f"{winner} before {loser}: the first commits", True, commits(first))
    if "fragment" not in loser:
        await_applied(1)
    expect(f"{winner} before {loser}: the second commits", not excludes, commits(second))


def forms() -> None:
    for form in FORMS:
        one_after_the_other(form, room(1), True)
        one_after_the_other(room(1), form, True)
        one_after_the_other(room(7), form, False)
        one_after_the_other(form, form, True, start="SET autocommit = 0")
    for first, second, excludes in PAIRS:
        one_after_the_other(first, second, excludes)


def moments() -> None:
    late = begin(1, f"{room(2)};INSERT INTO booked (id) VALUES (-1)")
    expect("the first commits", True, commits(begin(0, room(1))))
    await_applied(1)
    late.execute(room(1))
    expect("an older transaction that locks the row afterwards commits", True, commits(late))

    early = begin(1, room(1))
    expect("the first commits", True, commits(begin(0, room(1))))
    await_applied(1)
    early.execute(room(1))
    expect("one that has locked it before and afterwards commits", False, commits(early))

    def last_committed() -> list:
        return connect(0).execute("SHOW STATUS LIKE 'wsrep_last_committed'")

    await_applied(0)
    before, writer, reader = last_committed(), begin(1, room(1)), begin(0, room(1))
    reader.execute("COMMIT")
    expect("the seqno after a transaction that only reads", before, last_committed())
    expect("a writer beside it commits", True, commits(writer))

    # The server itself begins no wsrep transaction for SET, so an applier could not abort this holder of a shared lock.
    idle = begin(1, "SET @v = (SELECT v FROM rooms WHERE id = 1)", start="SET autocommit = 0")
    connect(0).execute("UPDATE rooms SET v = v + 1 WHERE id = 1")
    await_applied(1)
    expect("an idle holder of a row that another node has changed commits", False, commits(idle))

    # Node 2 applies nothing, so only certification can find the conflict.
    gate, second = connect(1), begin(1, room(1))
    gate.execute("LOCK TABLES copies WRITE")
    connect(0).execute("INSERT INTO copies VALUES (0)")
    expect("the first commits", True, commits(begin(0, room(1))))
    results = []
    thread = threading.Thread(target=lambda: results.append(commits(second)))
    thread.start()
    gate.execute("UNLOCK TABLES")
    thread.join()
    expect("one whose node lags commits", [False], results)


def book(node: int, end: float) -> None:
    connection = connect(node)
    connection.execute("SET wsrep_sync_wait = 0")
    for number in itertools.takewhile(lambda _: time.monotonic() < end, itertools.cycle((1, 2, 3))):
        try:
            connection.execute("BEGIN")
            update = f"UPDATE rooms SET v = v + 1 WHERE id = {number}"
            connection.execute(update if next(keys) % 4 == 0 else room(number))
            turn = connection.execute(f"SELECT COUNT(*) FROM booked WHERE room = {number}")[0][0]
            connection.execute(f"INSERT INTO booked VALUES ({next(keys)}, {number}, {turn})")
            connection.execute("COMMIT")
        except SqlError as error:
            expect("the error of a booking", DEADLOCK, error.number)
            connection.execute("ROLLBACK")


def load() -> None:
    threads = [threading.Thread(target=book, args=(node, time.monotonic() + 4)) for node in (0, 1, 0, 1)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    (count, turns), = connect(0).execute("SELECT COUNT(*), COUNT(DISTINCT room, turn) FROM booked")
    print(f"{count} bookings of {turns} turns")
    expect("the bookings of all turns", turns, count)
    expect("there are bookings", True, int(count) > 0)


setup = Connection(sockets[0])
for sql in "CREATE OR REPLACE DATABASE l", "USE l", *SCHEMA:
    setup.execute(sql)
Connection(sockets[1]).execute("SET STATEMENT wsrep_sync_wait = 1 FOR SELECT COUNT(*) FROM mysql.db")
{"forms": forms, "moments": moments, "load": load}[part]()
print(*faults, sep="\n", end="\n" * bool(faults))
sys.exit(bool(faults))
