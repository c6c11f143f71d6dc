#!/usr/bin/python3
"""answers.py PART SOCKET1 SOCKET2: what a client of the first node is told when a write of the second aborts it.

PART is `queries`, `bulks`, `retries`, `replays` or `rates`. Prints each case,
and fails if one ends otherwise than it may."""

import itertools
import os
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pymysql
from pymysql.constants import CLIENT

sys.dont_write_bytecode = True
sys.path.append(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../.."))
from sqlgen import connector  # noqa: E402
from harness.node import Node  # noqa: E402

OK, DEADLOCK, DURING_COMMIT, LOST = 0, 1213, 1180, 2013
IS_PATCHED = os.environ.get("LOCKSTEP_SERVER_PATCHES") != "no"
# A node without patches does not stream, and docs/reference/patches.md names the last two.
NEED_PATCHES = ("it is streamed", "ROW_COUNT() in a procedure", "completion_type")
# It locks the hot row, and sleeps until the other node has changed that.
NAP = "(SELECT SLEEP(IF(n = 0, 30, 0)) * 0 FROM hot FOR UPDATE)"
SCHEMA = """DROP DATABASE IF EXISTS a; CREATE DATABASE a; USE a;
    CREATE TABLE hot (id INT PRIMARY KEY, n INT); INSERT INTO hot VALUES (1, 0);
    CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, k INT UNIQUE, v INT);
    CREATE TABLE gate (id SERIAL)"""

part, *sockets = sys.argv[1:]
pool = ThreadPoolExecutor()
failures = 0


def connect(node, database="a"):
    return pymysql.connect(unix_socket=sockets[node - 1], user="root", password=os.environ.get("MYSQL_PWD", ""),
                           database=database, autocommit=True, client_flag=CLIENT.MULTI_STATEMENTS, local_infile=True,
                           read_timeout=40)


def run(connection, query):
    """Returns the rows of the last result."""
    with connection.cursor() as cursor:
        cursor.execute(query)
        rows = cursor.fetchall()
        while cursor.nextset():
            rows = cursor.fetchall()
    return rows


def value(connection, query):
    return run(connection, query)[0][0]


def answer(connection, query):
    try:
        run(connection, query)
    except pymysql.Error as error:
        return error.args[0]
    return OK


def wait_for(condition):
    end = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < end, "the statement has not come that far"
        time.sleep(0.005)


def check(name, wanted, found):
    global failures
    failures += wanted != found
    print(f"    {name}" if wanted == found else f"    WRONG: {name}: wanted {wanted}, found {found}")


def status(name):
    return int(run(watcher, f"SHOW GLOBAL STATUS LIKE '{name}'")[0][1])


def committed(query):
    """The value on both nodes, or the two that differ."""
    first, second = value(watcher, query), value(other, query)
    return first if first == second else (first, second)


def begin(before="DO 0"):
    run(watcher, "DELETE FROM t; UPDATE hot SET n = 0")
    assert committed("SELECT n FROM hot") == 0
    client = connect(1)
    if IS_PATCHED:
        run(client, "SET wsrep_retry_autocommit = 5")  # a repetition may meet the winner once more
    run(client, before)
    return client


def aborted(client, query, winner="UPDATE hot SET n = 1"):
    pending = pool.submit(answer, client, query)
    state = f"SELECT state FROM information_schema.PROCESSLIST WHERE id = {client.thread_id()}"
    wait_for(lambda: pending.done() or value(watcher, state) == "User sleep")
    run(other, winner)
    return pending.result()


def queries():
    """DO ends with OK although it was interrupted, as any statement does if the abort comes after its last row."""
    body = "INSERT INTO t (k) VALUES (1); UPDATE hot SET n = 5; DO SLEEP(30)"
    whole = f"BEGIN; {body}; INSERT INTO t (k) VALUES (2); COMMIT"
    made = "SELECT COUNT(*) FROM information_schema.TABLES WHERE table_name = 'made'"
    run(other, f"CREATE PROCEDURE p() BEGIN START TRANSACTION; {body}; INSERT INTO t (k) VALUES (2); COMMIT; END")
    for name, query in {
        "COMMIT follows": f"BEGIN; {body}; COMMIT",
        "a write follows": whole,
        "another transaction follows": f"BEGIN; {body}; COMMIT; BEGIN; INSERT INTO t (k) VALUES (2); COMMIT",
        "autocommit is off": f"SET autocommit = 0; {body}; INSERT INTO t (k) VALUES (2); COMMIT",
        "DDL follows": f"BEGIN; {body}; CREATE TABLE made (id INT PRIMARY KEY)",
        "it has only read": "BEGIN; SELECT * FROM hot FOR UPDATE; DO SLEEP(30); INSERT INTO t (k) VALUES (2); COMMIT",
        "it is streamed": f"SET wsrep_trx_fragment_unit = 'bytes', wsrep_trx_fragment_size = 65536; BEGIN; {body}; "
                          "INSERT INTO t (k) VALUES (2); COMMIT",
        "EXECUTE": whole.replace("DO SLEEP(30)", "EXECUTE IMMEDIATE 'DO SLEEP(30)'"),
        "a procedure": "CALL p(); INSERT INTO t (k) VALUES (3)",
    }.items():
        if name in NEED_PATCHES and not IS_PATCHED:
            continue
        client = begin()
        check(name, (DEADLOCK, 0, 0), (aborted(client, query), committed("SELECT COUNT(*) FROM t"), committed(made)))
        check("  and the connection goes on", (OK, 1), (answer(client, "BEGIN; INSERT INTO t (k) VALUES (9); COMMIT"),
                                                        committed("SELECT COUNT(*) FROM t WHERE k = 9")))
        run(other, "DROP TABLE IF EXISTS made")
    check("DDL aborts it", (DEADLOCK, 0), (aborted(begin(), whole, "ALTER TABLE hot FORCE"),
                                           committed("SELECT COUNT(*) FROM t")))
    error = answer(begin(), "BEGIN; INSERT INTO t (k) VALUES (1); ROLLBACK; INSERT INTO t (k) VALUES (2)")
    check("a ROLLBACK ends no query", (OK, 2), (error, committed("SELECT SUM(k) FROM t")))
    if not IS_PATCHED:
        return
    client = begin("SET wsrep_trx_fragment_unit = 'statements', wsrep_trx_fragment_size = 1")
    run(watcher, "SET GLOBAL wsrep_max_ws_size = 4096")
    error = answer(client, "BEGIN; INSERT INTO t (k) SELECT seq FROM seq_10_to_2000; "
                           "INSERT INTO t (k) VALUES (2); COMMIT")
    run(watcher, "SET GLOBAL wsrep_max_ws_size = DEFAULT")
    check("a fragment is too large", (True, 0), (error != OK, committed("SELECT COUNT(*) FROM t")))


def bulk_client():
    return connector.Connection(Node("node1", {"unix_socket": sockets[0]}, password=os.environ.get("MYSQL_PWD", "")))


def bulk_error(client, query):
    try:
        client.execute(query, [1, 2, 3])
    except connector.Failure as failure:
        return failure.args[0]
    return OK


def bulk_rounds(row, end):
    """Returns how many of its transactions got OK."""
    client, commits = bulk_client(), 0
    update = f"UPDATE a.hot SET n = n + ? WHERE id = {row}"
    while time.monotonic() < end:
        queries = ("START TRANSACTION", "INSERT INTO a.t (v) VALUES (?)", update, update, update, "COMMIT")
        commits += all(bulk_error(client, query) == OK for query in queries)
        try:
            client.query("ROLLBACK")
        except connector.Failure as failure:
            client = client if failure.args[0] == DEADLOCK else bulk_client()
    return commits


def bulks():
    """The abort comes in the second of three rows of parameters. The server executes some forms row by row."""
    run(watcher, f"CREATE DATABASE IF NOT EXISTS {connector.DATABASE}")
    sleeps = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE state = 'User sleep'"
    nap = "SLEEP(IF(? = 2, 30, 0))"
    for query in (f"UPDATE a.hot SET n = n + 1 + {nap}", f"INSERT INTO a.t (v) VALUES ({nap})",
                  f"UPDATE a.hot SET n = n + 1 + (SELECT {nap} FROM a.t LIMIT 1)",
                  f"DELETE FROM a.t WHERE k = 5 + {nap}"):
        begin()
        client = bulk_client()
        client.query("BEGIN; INSERT INTO a.t (k) VALUES (1); UPDATE a.hot SET n = 5")
        pending = pool.submit(bulk_error, client, query)
        wait_for(lambda: pending.done() or value(watcher, sleeps))
        run(other, "UPDATE hot SET n = 1")
        error = DEADLOCK if IS_PATCHED or query.startswith("INSERT") else LOST
        check(query, (error, 1), (pending.result(), committed("SELECT n + (SELECT COUNT(*) FROM t) FROM hot")))
        if error == DEADLOCK:
            client.query("ROLLBACK")
    run(other, "INSERT INTO hot SELECT seq, 0 FROM seq_2_to_9")
    assert committed("SELECT COUNT(*) FROM hot") == 9
    end = time.monotonic() + 6
    with ThreadPoolExecutor(16) as clients:
        for row in range(2, 10):
            clients.submit(hammer, 2, f"UPDATE hot SET n = n + 1 WHERE id = {row} AND SLEEP(0.002) = 0", end)
        commits = sum(clients.map(lambda row: bulk_rounds(row, end), range(2, 10)))
    check("aborts between two rows of parameters lose nothing", 3 * commits, committed("SELECT COUNT(*) FROM t"))


def with_trigger(body, query):
    run(other, f"CREATE OR REPLACE TRIGGER fires BEFORE INSERT ON t FOR EACH ROW {body}")
    error = aborted(begin(), query)
    run(other, "DROP TRIGGER fires")
    return error


def feed(path):
    """Opens the pipe once more, so that a client that is asked again finds it empty."""
    for lines in "1\n2\n", "":
        with open(path, "w") as pipe:
            pipe.write(lines)


def retries():
    insert = f"INSERT INTO t (k, v) VALUES (1, 0), (2, {NAP})"
    run(other, """CREATE TABLE audit (id SERIAL, what VARCHAR(20));
        CREATE SEQUENCE s INCREMENT BY 0;
        CREATE TABLE counted (id INT PRIMARY KEY, i INT DEFAULT (LASTVAL(s)), v INT);
        CREATE FUNCTION line_number() RETURNS INT RETURN @i := @i + 1;
        CREATE VIEW numbers AS SELECT line_number() AS i""")
    run(connect(1), "SET wsrep_on = OFF; CREATE TABLE plain (id INT) ENGINE=MyISAM")  # so that it never becomes InnoDB
    for name, query in {
        "INSERT": insert,
        "REPLACE": f"/* a comment */ replace a.`t` SET k = 1, v = ABS(-1) + {NAP}",
        "an upsert": f"{insert} ON DUPLICATE KEY UPDATE v = VALUES(v)",
        "UPDATE": "UPDATE hot SET n = n + SLEEP(IF(n = 0, 30, 0)) * 0 + LENGTH('returning @a := f()') "
                  "WHERE id IN (1, @none)",
        "DELETE": "DELETE FROM hot WHERE SLEEP(IF(n = 0, 30, 0)) = 7",
        "the second of three": f"INSERT INTO t (k) VALUES (7); {insert}; INSERT INTO t (k) VALUES (8)",
    }.items():
        check(f"it repeats {name}", OK, aborted(begin(), query))
    check("  and each of those once", 18, committed("SELECT SUM(k) FROM t"))
    check("it repeats a write with a plain trigger", (OK, 2), (with_trigger(
        """BEGIN DECLARE what VARCHAR(20) DEFAULT 'it''s';
           IF NEW.k > 0 THEN SET NEW.v = 4, what = CONCAT(what, NEW.k); END IF;
           INSERT INTO audit (what) VALUES (what); END""", insert), committed("SELECT COUNT(*) FROM audit")))

    client = begin("DO LAST_INSERT_ID(500)")
    error = aborted(client, f"INSERT INTO t (k, v) VALUES (1, LAST_INSERT_ID()), (2, LAST_INSERT_ID() + {NAP})")
    check("children get their own parent", (OK, 1000), (error, committed("SELECT SUM(v) FROM t")))
    check("  and then LAST_INSERT_ID() is theirs", committed("SELECT id FROM t WHERE k = 1"),
          value(client, "SELECT LAST_INSERT_ID()"))
    client = begin("DO LAST_INSERT_ID(500)")
    error = aborted(client, insert.replace("INSERT", "INSERT IGNORE"),
                    "BEGIN; INSERT INTO t (id, k) VALUES (9001, 1), (9002, 2); UPDATE hot SET n = 1; COMMIT")
    check("a repetition that inserts nothing leaves LAST_INSERT_ID()", (OK, 500),
          (error, value(client, "SELECT LAST_INSERT_ID()")))

    for name, (before, query) in {
        "an assignment": ("SET @i = 0", insert.replace("(1, 0)", "(1, @i := @i + 1)")),
        "a named lock": ("DO 0", insert.replace("(1, 0)", "(1, GET_LOCK('l', 0))")),
        "ROW_COUNT()": ("DO 0", insert.replace("(1, 0)", "(1, ROW_COUNT())")),
        "LAST_INSERT_ID(1)": ("DO 0", insert.replace("(1, 0)", "(1, LAST_INSERT_ID(1))")),
        "a sequence": ("DO 0", insert.replace("(1, 0)", "(1, NEXT VALUE FOR s)")),
        "a stored function": ("SET @i = 0", insert.replace("(1, 0)", "(1, line_number ())")),
        "a view": ("SET @i = 0", insert.replace("(1, 0)", "(1, (SELECT i FROM numbers))")),
        "a default that reads LASTVAL()": ("DO 0", f"INSERT INTO counted (id, v) VALUES (1, 0), (2, {NAP})"),
        "RETURNING": ("DO 0", f"{insert} RETURNING id"),
        "ANALYZE": ("DO 0", "ANALYZE UPDATE hot SET n = n + SLEEP(IF(n = 0, 30, 0))"),
        "EXECUTE": ("DO 0", f"EXECUTE IMMEDIATE '{insert}'"),
        "DO": ("SET @i = 0", f"DO (@i := @i + 1) + {NAP}"),
        "a temporary table": ("CREATE TEMPORARY TABLE audit (k INT, v INT) ENGINE=MEMORY",
                              insert.replace("INTO t", "INTO audit")),
        "SET insert_id": ("SET insert_id = 70000", insert),
        "SET TRANSACTION": ("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", insert),
    }.items():
        with begin(before) as client:
            check(f"it does not repeat {name}", (DEADLOCK, 0),
                  (aborted(client, query), committed("SELECT COUNT(*) FROM t")))
            run(client, "DO RELEASE_ALL_LOCKS()")
    client = begin()
    assert aborted(client, f"{insert} RETURNING id") != OK
    run(watcher, "UPDATE hot SET n = 0")
    assert committed("SELECT n FROM hot") == 0
    check("  but that connection's next write", OK, aborted(client, insert))
    for body in "SET @i = @i + 1", "DO GET_LOCK('t', 0)", "INSERT INTO plain VALUES (1)", "SET time_zone = '+01:00'":
        check(f"nor a trigger with {body}", DEADLOCK, with_trigger(body, insert))

    path = os.path.join(os.path.dirname(sockets[0]), "lines")
    os.mkfifo(path)
    threading.Thread(target=feed, args=(path,), daemon=True).start()
    error = aborted(begin(), f"LOAD DATA LOCAL INFILE '{path}' INTO TABLE t (k) SET v = {NAP}")
    check("nor an import from a pipe", (DEADLOCK, 0), (error, committed("SELECT COUNT(*) FROM t")))
    os.unlink(path)


def no_retries():
    """A node without patches repeats nothing."""
    client = begin("DO LAST_INSERT_ID(500)")
    error = aborted(client, f"INSERT INTO t (k, v) VALUES (1, LAST_INSERT_ID()), (2, LAST_INSERT_ID() + {NAP})")
    check("it does not repeat an INSERT", (DEADLOCK, 0), (error, committed("SELECT COUNT(*) FROM t")))


def replayed(client, query):
    """The query has read the hot row, and an earlier write to that aborts its commit."""
    sent, replays = status("wsrep_replicated"), status("wsrep_local_replays")
    run(client, "SET wsrep_sync_wait = 0")  # its BEGIN must not wait for that write
    with connect(1) as gate:
        run(gate, "LOCK TABLES gate READ")
        run(other, "BEGIN; INSERT INTO gate VALUES (); UPDATE hot SET n = 1; COMMIT")
        pending = pool.submit(answer, client, query)
        wait_for(lambda: status("wsrep_replicated") > sent)
    error = pending.result()
    assert status("wsrep_local_replays") > replays, "the commit was not replayed"
    return error


def replays():
    write = "INSERT INTO t (k) SELECT 1 FROM hot LOCK IN SHARE MODE"
    run(other, f"CREATE PROCEDURE twice() BEGIN START TRANSACTION; {write}; START TRANSACTION; "
               "INSERT INTO t (k) VALUES (2); ROLLBACK; END")
    run(other, f"CREATE PROCEDURE whole() BEGIN START TRANSACTION; {write}; COMMIT; INSERT INTO t (k) VALUES (2); END")
    run(other, f"CREATE PROCEDURE counts() BEGIN {write}; INSERT INTO t (k) VALUES (1 + ROW_COUNT()); END")
    run(other, f"CREATE PROCEDURE shows() BEGIN {write} RETURNING id; INSERT INTO t (k) VALUES (2); END")
    later = "INSERT INTO t (k) VALUES (2)"
    for name, (error, total, query) in {
        "an autocommit": (OK, 3, f"{write}; {later}"),
        "COMMIT": (OK, 3, f"BEGIN; {write}; commit work; {later}"),
        "COMMIT in a procedure": (OK, 3, "CALL whole()"),
        "ROW_COUNT() in a procedure": (OK, 3, "CALL counts()"),
        "RETURNING in a procedure": (OK, 3, "CALL shows()"),
        "RETURNING in a prepared statement": (DURING_COMMIT, 1, f"EXECUTE IMMEDIATE '{write} RETURNING id'"),
        "RETURNING in a transaction": (OK, 1, f"BEGIN; {write} RETURNING id; COMMIT"),
        "RETURNING in an autocommit": (DURING_COMMIT, 1, f"{write} RETURNING id"),
        "DDL in a transaction": (DURING_COMMIT, 1, f"BEGIN; {write}; CREATE TABLE made (id INT PRIMARY KEY); {later}"),
        "BEGIN in a transaction": (DURING_COMMIT, 1, f"BEGIN; {write}; BEGIN; {later}; ROLLBACK"),
        "  in a procedure": (DURING_COMMIT if IS_PATCHED else LOST, 1, "CALL twice()"),
        "SET autocommit": (DURING_COMMIT, 1, f"SET autocommit = 0; {write}; SET autocommit = 1; {later}"),
        "COMMIT AND CHAIN": (DURING_COMMIT, 1, f"BEGIN; {write}; COMMIT AND CHAIN; {later}; ROLLBACK"),
        "completion_type": (DURING_COMMIT, 1,
                            f"SET completion_type = CHAIN; BEGIN; {write}; COMMIT; {later}; ROLLBACK"),
    }.items():
        if name in NEED_PATCHES and not IS_PATCHED:
            continue
        with begin() as client:
            check(name, (error, total), (replayed(client, query), committed("SELECT SUM(k) FROM t")))
            if error != OK and client.open:
                check("  and the connection goes on", OK,
                      answer(client, "SET autocommit = 1; BEGIN; DELETE FROM t; COMMIT"))
    if IS_PATCHED:
        with begin() as client:
            check("the text of an OK", (OK, True), (replayed(client, write), b"Records: 1 " in client._result.message))


def hammer(node, query, end):
    with connect(node) as client:
        return [answer(client, query) for _ in itertools.takewhile(lambda _: time.monotonic() < end, itertools.count())]


def rates():
    """Ordinary autocommit writes to one row on both nodes at once, with the server's default of one retry."""
    run(other, "CREATE TABLE audited LIKE hot; INSERT INTO audited VALUES (1, 0); "
               "CREATE TRIGGER audit AFTER UPDATE ON audited FOR EACH ROW INSERT INTO t (v) VALUES (NEW.n)")
    assert committed("SELECT COUNT(*) FROM audited") == 1
    for query in ("UPDATE hot SET n = n + 1 WHERE id = 1",
                  "INSERT INTO t (k, v) VALUES (1, 1) ON DUPLICATE KEY UPDATE v = v + 1",
                  "UPDATE audited SET n = n + 1 WHERE id = 1", "UPDATE hot SET n = LAST_INSERT_ID(n + 1) WHERE id = 1"):
        end = time.monotonic() + 5
        errors = sum(pool.map(lambda node: hammer(node, query, end), (1, 2)), [])
        check(f"{1000 * errors.count(DEADLOCK) / len(errors):.0f} errors 1213 for 1,000 of {len(errors)}: {query}",
              set(), set(errors) - {OK, DEADLOCK})


other = connect(2, None)
run(other, f"SET wsrep_sync_wait = 15; {SCHEMA}")
watcher = connect(1, None)
run(watcher, "SET wsrep_sync_wait = 1; BEGIN; COMMIT; USE a")
{"queries": queries, "bulks": bulks, "retries": retries if IS_PATCHED else no_retries,
 "replays": replays, "rates": rates}[part]()
sys.exit(failures > 0)
