"""causal_reads.py SOCKET SOCKET: commits on the first server, keeps the second from applying that, and reads there.

It prints each statement that misses the commit, or that waits without need."""
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from harness.libmariadb import LIBRARY  # noqa: E402
from harness.sqlclient import Connection, SqlError  # noqa: E402

RESET = "a reset of the connection"
READ = "SELECT v FROM t.r"
STREAM = "SET wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 1"
writer, gate, watcher = Connection(sys.argv[1]), Connection(sys.argv[2]), Connection(sys.argv[2])
pool = ThreadPoolExecutor(2)


def run(link, statements):
    """Returns the first value of the last result, or the first error."""
    rows = []
    try:
        for statement in statements:
            if statement == RESET:
                assert LIBRARY.mysql_reset_connection(link.handle) == 0
            else:
                rows = link.execute(statement) or rows
    except SqlError as error:
        return f"error {error}"
    return rows[0][0] if rows else None


def hold_back():
    """Returns a new value, which the second server cannot apply until the gate is unlocked."""
    gate.execute("LOCK TABLES t.gate READ")
    return run(writer, ["BEGIN", "INSERT INTO t.gate VALUES ()", "UPDATE t.r SET v = v + 1", READ, "COMMIT"])


def hold_back_ddl():
    """The same, with DDL that takes the table's exclusive lock twice."""
    value = hold_back()
    writer.execute("ALTER TABLE t.r FORCE")
    return value


def hold_back_sequence():
    """The same, with a commit that needs a sequence which the second server has not opened."""
    for statement in "FLUSH LOCAL TABLES", "BACKUP STAGE START", "BACKUP STAGE BLOCK_COMMIT":
        gate.execute(statement)
    return run(writer, ["BEGIN", "INSERT INTO t.numbered VALUES ()", "UPDATE t.r SET v = v + 1", READ, "COMMIT"])


def queue_lock() -> None:
    """Leaves a LOCK TABLES waiting for the table, so that the applier will wait behind it."""
    locker = Connection(sys.argv[2])
    state = f"SELECT STATE FROM information_schema.PROCESSLIST WHERE ID = {run(locker, ['SELECT CONNECTION_ID()'])}"
    done = pool.submit(run, locker, ["SET wsrep_sync_wait = 0", "LOCK TABLES t.r WRITE", "UNLOCK TABLES"])
    while not done.done() and run(watcher, [state]) != "Waiting for table metadata lock":
        time.sleep(0.01)


def waits_begun():
    return int(watcher.execute("SHOW GLOBAL STATUS LIKE 'wsrep_causal_reads'")[0][1])


def progress() -> list:
    return watcher.execute("SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_causal_reads', 'wsrep_replicated')")


def report(statements, found, wanted):
    if found != wanted:
        print(f"{'; '.join(statements)}: {found}, not {wanted}")


def begin(link, statements):
    """Returns the future answer once a statement waits, or has sent a write-set without a wait."""
    before = progress()
    answer = pool.submit(run, link, statements)
    while not answer.done() and progress() == before:
        time.sleep(0.01)
    return answer


def sees(*statements, before=(), hold=hold_back, meanwhile=lambda: None):
    link = Connection(sys.argv[2])
    run(link, before)
    value = hold()
    answer = begin(link, statements)
    meanwhile()
    gate.execute("UNLOCK TABLES")
    report([*before, *statements], answer.result(), value)
    link.close()


def ends_at_kill(*statements):
    link = Connection(sys.argv[2])
    number = run(link, ["SELECT CONNECTION_ID()"])
    hold_back()
    answer = begin(link, statements)
    watcher.execute(f"KILL QUERY {number}")
    report(statements, str(answer.result(timeout=10)).partition(":")[0], "error 1317")
    gate.execute("UNLOCK TABLES")
    link.close()


def never_waits(*statements, before=(), hold=hold_back):
    link = Connection(sys.argv[2])
    run(link, before)
    hold()
    begun = waits_begun()
    for statement in statements:
        report([*before, statement], (run(link, [statement]), waits_begun() - begun), ("1", 0))
    gate.execute("UNLOCK TABLES")
    link.close()


def waits_once(*statements):
    link = Connection(sys.argv[2])
    begun = waits_begun()
    answer = str(run(link, statements))
    report(statements, answer if answer.startswith("error") else f"{waits_begun() - begun} waits", "1 waits")
    link.close()


def write():
    writer.execute("UPDATE t.r SET v = v + 1")


never_waits("SELECT 1", "SELECT @@autocommit", "SELECT COUNT(*) > 0 FROM information_schema.PROCESSLIST",
            "SELECT COUNT(*) > 0 FROM (SELECT 1 FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_SCHEMA = 't') d",
            "SELECT COUNT(*) >= 0 FROM performance_schema.threads", "EXECUTE IMMEDIATE 'SELECT 1'",
            "WITH c AS (SELECT 1 AS n) SELECT n FROM c", before=["USE t"])
for lock in (["LOCK TABLES t.r READ"], ["FLUSH TABLES WITH READ LOCK"],
             ["BACKUP STAGE START", "BACKUP STAGE BLOCK_COMMIT"]):
    never_waits("SELECT COUNT(*) FROM t.r", "BEGIN NOT ATOMIC IF (SELECT COUNT(*) FROM t.r) THEN SELECT 1; END IF; END",
                before=lock, hold=write)

sees(READ)
sees("SELECT t.f()")
sees("SELECT v FROM t.w")
sees(f"SELECT ({READ}) FROM information_schema.ENGINES LIMIT 1")
sees(f"WITH c AS ({READ}) SELECT v FROM c", before=["USE t"])
sees(f"BEGIN NOT ATOMIC SELECT 1 INTO @one; {READ} INTO @v; END", "SELECT @v")
sees("SELECT 1", READ, before=["SET autocommit = 0"])
sees("SET wsrep_sync_wait = 15", "SELECT 1", "SET wsrep_sync_wait = 0", READ)
sees("SELECT v FROM sys.of_user")
sees("CALL t.branch()", "SELECT @v")
sees("CALL t.keep(t.f())", "SELECT @v")
for read in f"SET @v = ({READ})", "SET @v = t.f()", f"DO @v := ({READ})", f"EXECUTE IMMEDIATE 'SET @v = ({READ})'":
    sees(read, "SELECT @v")
sees(RESET, f"SET @v = ({READ})", "SELECT @v")
for start in [], [RESET], ["SET autocommit = 0"]:
    sees("HANDLER h READ FIRST WHERE @v := v", "SELECT @v", before=[*start, "HANDLER t.r OPEN AS h"])
sees("HANDLER h READ FIRST", READ, before=["SET autocommit = 0", "HANDLER t.own OPEN AS h"])
sees(f"CREATE TEMPORARY TABLE t.copy {READ}", "SET wsrep_sync_wait = 0", "SELECT v FROM t.copy")
for start in [], [RESET], ["SET autocommit = 0"]:
    for read in READ, "SELECT v FROM t.w", "SELECT t.f() AS v":
        sees(*start, f"CREATE OR REPLACE TABLE t.kept {read}", "SET wsrep_sync_wait = 0", "SELECT v FROM t.kept")
waits_once("CREATE TABLE t.constant SELECT 1 AS v", "CREATE TABLE t.joined SELECT v FROM t.own, t.r")
for first in "INSERT INTO t.own VALUES ()", "DELETE FROM t.own", "SET @n = (SELECT COUNT(*) FROM t.own)":
    sees(first, READ, before=["SET autocommit = 0"])
for start in [], [RESET]:
    for statement in ("UPDATE t.r SET v = v WHERE @v := v", "DELETE FROM t.r WHERE (@v := v) < 0",
                      "INSERT INTO t.own SELECT NULL FROM t.r WHERE @v := v",
                      f"REPLACE INTO t.own VALUES (@v := ({READ}))"):
        sees(*start, statement, "SELECT @v")
for start in [], [], [RESET]:
    sees(*start, "UPDATE t.r SET v = v", READ, hold=hold_back_ddl)
for start in [], [RESET]:
    sees(*start, "UPDATE t.r SET v = v", READ, meanwhile=queue_lock)
    ends_at_kill(*start, "UPDATE t.r SET v = v")
waits_once(RESET, "UPDATE t.own, t.r SET v = v")
for statement in READ, "UPDATE t.r SET v = v WHERE @v := v":
    sees("SAVEPOINT s", statement, "SELECT COALESCE(@v, v) FROM t.r",
         before=["INSERT INTO t.own VALUES ()", "SET autocommit = 0"])
sees("SHOW VARIABLES WHERE Variable_name = 'port' AND (SELECT COUNT(*) FROM t.own) < 0", READ,
     before=["SET autocommit = 0"])
sees("INSERT INTO t.numbered VALUES ()", READ, hold=hold_back_sequence,
     meanwhile=lambda: gate.execute("BACKUP STAGE END"))
waits_once("INSERT INTO t.rated VALUES (), ()")
waits_once("SET @v = t.selects()")
waits_once("INSERT INTO t.orders VALUES (), (), ()")
waits_once("SET @n = (SELECT COUNT(*) FROM t.own, t.r)")
waits_once("SET autocommit = 0", "INSERT INTO t.own VALUES ()", "DELETE FROM t.own", f"SET @v = ({READ})", READ)
waits_once("BEGIN", "INSERT INTO t.own VALUES ()", f"SET @v = ({READ})", READ)
waits_once("SET wsrep_sync_wait = 15, autocommit = 0", "INSERT INTO t.own VALUES ()", READ)
waits_once("INSERT INTO t.own VALUES ()", "SET @v = 1")
waits_once("SET wsrep_sync_wait = 7", "UPDATE t.own, t.r SET v = v")
waits_once(STREAM, "BEGIN", "INSERT INTO t.own VALUES (), ()", "COMMIT")
waits_once(STREAM, "INSERT INTO t.own VALUES (), ()")
for mode in "READ", "READ LOCAL", "WRITE":
    for start in [], ["SET autocommit = 0"], ["BEGIN"], ["BEGIN", "SELECT 1 FROM t.own"]:
        sees(f"LOCK TABLES t.r {mode}", READ, before=start)
for mode in "WITH READ LOCK", "FOR EXPORT":
    for start in [], ["SET autocommit = 0"], ["BEGIN"]:
        sees(f"FLUSH TABLES t.r {mode}", READ, before=start)

for first in [], ["SET NAMES utf8mb4"], ["SELECT 1"], ["BEGIN"], ["SET autocommit = 0"], ["LOCK TABLES t.r READ"]:
    sees(RESET, *first, READ)
sees(RESET, "START TRANSACTION READ ONLY", "SELECT 1", READ)
sees(RESET, "START TRANSACTION WITH CONSISTENT SNAPSHOT", READ)
sees(READ, before=[RESET, READ])
