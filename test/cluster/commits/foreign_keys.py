#!/usr/bin/env python3
"""foreign_keys.py CASE SOCKET1 SOCKET2: what two nodes know of foreign keys. Each @case below is one."""

import os
import random
import sys
import threading
import time
import unicodedata
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../.."))
from harness.sqlclient import Connection, SqlError  # noqa: E402

CASES = {}


def case(function):
    CASES[function.__name__] = function


def connect(node):
    connection = Connection(sys.argv[1 + node], answer_seconds=60)
    connection.execute("SET NAMES utf8mb4, wsrep_sync_wait = 15")
    return connection


one, other, two = connect(1), connect(1), connect(2)


def run(connection, *statements):
    for statement in statements:
        connection.execute(statement)


def use_new(schema):
    run(one, f"CREATE DATABASE `{schema}`", f"CREATE TABLE `{schema}`.plain (id SERIAL)")
    for connection in one, other, two:
        run(connection, "SELECT 1", f"USE `{schema}`")


def status(name, connection):
    return connection.execute(f"SHOW GLOBAL STATUS LIKE 'lockstep_{name}'")[0][1]


def counter(name, connection=one):
    return int(status(name, connection))


def check(connection, context=""):
    run(connection, "SELECT 1", "SET GLOBAL wsrep_provider_options = 'cert.check_foreign_keys=yes'")
    while (result := status("foreign_key_check", connection)) == "running":
        time.sleep(0.002)
    assert result == "equal", f"{result} {context}"


def commits_beside(removal, insertion):
    """Whether a change of a parent commits although a child was added while it was open."""
    run(one, "BEGIN", removal)
    run(other, insertion)
    try:
        run(one, "COMMIT")
    except SqlError as error:
        assert error.number == 1213, error
        return False
    return True


def overflow_changes():
    """More files than the node can list one by one."""
    run(one, "SET wsrep_on = OFF", *(f"CREATE OR REPLACE TABLE many{i} (a INT) ENGINE = MEMORY" for i in range(60)),
        "DROP TABLE " + ", ".join(f"many{i}" for i in range(60)), "SET wsrep_on = ON")


@case
def equal_ids():
    """InnoDB's list cuts the IDs in this schema, so they are equal, as from MariaDB 12.1 on."""
    use_new("+" * 37)
    run(one, "CREATE TABLE p (i INT PRIMARY KEY, v INT)", "INSERT INTO p SELECT seq, 0 FROM seq_1_to_60",
        *(f"CREATE TABLE c{n} (i INT PRIMARY KEY, p INT, CONSTRAINT fk_same_name_{n} FOREIGN KEY (p) REFERENCES p (i))"
          for n in (1, 2)))
    run(one, "INSERT c1 VALUES (30, 30)", "INSERT c2 VALUES (30, 30)")  # ends the gap that a removal locks
    for row in 1, 2:
        assert commits_beside("UPDATE p SET v = v + 1 WHERE i = 51", f"INSERT c1 VALUES ({row}, 1)")
        assert commits_beside(f"DELETE FROM p WHERE i = 5{row + 1}", f"INSERT c2 VALUES ({row}, 1)")
        readings = counter("foreign_key_readings")
        overflow_changes()
        run(one, "INSERT plain VALUES ()")
        assert counter("foreign_key_readings") > readings
    assert counter("unknown_links") == 0
    run(one, "SET foreign_key_checks = 0", "DROP TABLE p", "INSERT c1 VALUES (9, 9)")
    assert counter("unknown_links") > 0, "a missing parent is not counted"


@case
def accents():
    use_new("accents")
    run(one, "CREATE TABLE p (i INT PRIMARY KEY, t VARCHAR(9), KEY (t)) CHARSET utf8mb4",
        "CREATE TABLE c (i SERIAL, t VARCHAR(9) REFERENCES p (t) ON DELETE CASCADE) CHARSET utf8mb4",
        "INSERT p VALUES (1, 'Zoë'), (2, 'René'), (3, 'Anaïs')",
        "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED")
    assert commits_beside("DELETE FROM p WHERE i = 1", "INSERT c (t) VALUES ('Anaïs')")
    run(other, "SET foreign_key_checks = 0")
    assert not commits_beside("DELETE FROM p WHERE i = 2", "INSERT c (t) VALUES ('RENE')")
    # The premise of link_value.c: these characters equal each other only if they have the same letter.
    letters = {c: unicodedata.normalize("NFD", c)[0].lower() for c in map(chr, [*range(32, 127), *range(0xc0, 0x180)])}
    letters = {c: letter for c, letter in letters.items() if letter.isascii()}
    rows = ", ".join(f"(x'{c.encode().hex()}', {ord(letter)})" for c, letter in letters.items())
    run(one, "CREATE TABLE letters (c VARCHAR(1), letter INT) CHARSET utf8mb4", f"INSERT letters VALUES {rows}")
    for charset, collation in one.execute(
            "SELECT CHARACTER_SET_NAME, FULL_COLLATION_NAME "
            "FROM information_schema.COLLATION_CHARACTER_SET_APPLICABILITY "
            "WHERE ID IN (33, 45, 46, 83, 192, 214, 224, 246) OR ID BETWEEN 2048 AND 2055 OR ID BETWEEN 2304 AND 2311"):
        wrong = one.execute(f"SELECT a.c, b.c FROM letters a, letters b WHERE a.letter <> b.letter "
                            f"AND CONVERT(a.c USING {charset}) COLLATE {collation} = CONVERT(b.c USING {charset})")
        assert not wrong, (collation, wrong)


@case
def no_full_reading():
    use_new("cheap")
    run(one, "CREATE TABLE p (i INT PRIMARY KEY)", "INSERT p SELECT seq FROM seq_1_to_99")
    for connection in one, two:
        check(connection)
    before = [counter("foreign_key_readings", connection) for connection in (one, two)]
    statements = ["CREATE TABLE c (i INT PRIMARY KEY REFERENCES p (i))", "CREATE TABLE IF NOT EXISTS c (i INT)",
                  "CREATE USER u", "GRANT SELECT ON cheap.* TO u", "ALTER TABLE c ADD v INT", "RENAME TABLE c TO d",
                  "ALTER TABLE p ADD v INT, ALGORITHM = COPY", "OPTIMIZE TABLE d", "CREATE VIEW v AS SELECT 1",
                  "FLUSH TABLES", "CREATE DATABASE cheaper", "RENAME TABLE d TO cheaper.d", "DROP DATABASE cheaper"]
    if os.environ.get("PATCHES") != "no":  # only a patched node can read the statement's text
        statements.append("CREATE TABLE s SELECT 1 AS a")
    for row, statement in enumerate(statements, 1):
        run(one, statement)
        run(two, "SELECT 1")
        run(one, f"DELETE FROM p WHERE i = {row}")
        run(two, "SELECT 1", "INSERT plain VALUES ()")
        assert before == [counter("foreign_key_readings", connection) for connection in (one, two)], statement


@case
def slow_create():
    """Other tables go on beside a CREATE TABLE ... SELECT, whose table is a child as soon as it exists."""
    use_new("slow")
    run(one, "CREATE TABLE p (i INT PRIMARY KEY)", "INSERT p VALUES (1), (2), (3)",
        "CREATE TABLE q (i INT PRIMARY KEY)",
        "CREATE TABLE r (i INT PRIMARY KEY REFERENCES q (i))", "INSERT q SELECT seq FROM seq_1_to_999")
    unknown = counter("unknown_links")
    creator = connect(1)
    run(creator, "USE slow")
    statement = "CREATE TABLE c (FOREIGN KEY (i) REFERENCES p (i)) SELECT 1 + SLEEP(2) AS i"
    thread = threading.Thread(target=run, args=(creator, statement))
    thread.start()
    row = 0
    while thread.is_alive():
        row += 1
        assert commits_beside(f"DELETE FROM q WHERE i = {row}", "INSERT plain VALUES ()")
        time.sleep(0.05)
    assert one.execute("SELECT COUNT(*) FROM c") == [["1"]]
    assert counter("unknown_links") == unknown
    check(one)
    check(two)


@case
def lost_events():
    use_new("lost")
    run(one, "CREATE TABLE p (i INT PRIMARY KEY)")
    check(one)
    readings = counter("foreign_key_readings")
    stray = Path(one.execute("SELECT @@datadir")[0][0]) / "lost" / "stray"
    for _ in range(int(Path("/proc/sys/fs/inotify/max_queued_events").read_text()) // 2 + 1):
        stray.touch()
        stray.unlink()
    for schema in "lost_1", "lost_2":
        run(one, "SET wsrep_on = OFF", f"CREATE DATABASE {schema}",
            f"CREATE TABLE {schema}.c (i INT REFERENCES lost.p (i))", "SET wsrep_on = ON")
        check(one)
        assert counter("foreign_key_readings") == readings + 1


@case
def unseen_rename():
    """A missing parent comes and goes in a new schema, while no transaction asks."""
    use_new("unseen")
    run(one, "SET wsrep_on = OFF, foreign_key_checks = 0", "CREATE TABLE c (i INT REFERENCES later.p (i))")
    check(one)
    run(one, "CREATE DATABASE later", "CREATE TABLE later.p (i INT PRIMARY KEY)", "RENAME TABLE later.p TO p",
        "DROP DATABASE later")
    check(one)


@case
def orphan():
    """The server removes the file of c, but InnoDB keeps that table and its foreign key."""
    use_new("orphan")
    run(one, "SET wsrep_on = OFF", "CREATE TABLE p (i INT PRIMARY KEY)",
        "CREATE TABLE c (i INT PRIMARY KEY REFERENCES p (i), x INT)")
    check(one)
    try_all(one, ["ALTER TABLE c RENAME TO d, ADD CONSTRAINT k FOREIGN KEY (x) REFERENCES c (i), ALGORITHM = COPY"])
    print("   ", one.execute("SELECT FOR_NAME FROM information_schema.INNODB_SYS_FOREIGN WHERE ID LIKE 'orphan/%'"))
    check(one)
    run(one, "ALTER TABLE p ADD v INT")
    check(one)


class Generator:
    SCHEMAS = ["r1", "r-2"]
    TABLES = ["a", "A", "b", "c", "d`é", "FOREIGN KEY"]
    COLUMNS = ["id", "u", "n", "x", "y"]

    def __init__(self, seed):
        self.random = random.Random(seed)

    def table(self):
        schema = self.SCHEMAS[self.random.random() < 0.25]
        return f"`{schema}`.`{self.random.choice(self.TABLES).replace('`', '``')}`"

    def column(self):
        return self.random.choice(self.COLUMNS)

    def key(self):
        pick = self.random.choice
        own, referenced = pick([("x", "id"), ("y", "u"), ("id", "id"), ("x", "n"), ("x, y", "n, x"),
                                (self.column(), self.column())])
        name = pick(["", f"CONSTRAINT k{self.random.randrange(20)}"])
        action = pick(["", "ON DELETE CASCADE", "ON DELETE CASCADE", "ON UPDATE SET NULL", "ON DELETE NO ACTION"])
        return f"{name} FOREIGN KEY ({own}) REFERENCES {self.table()} ({referenced}) {action}"

    def definition(self):
        keys = "".join(", " + self.key() for _ in range(self.random.randrange(3)))
        return (f"(id INT PRIMARY KEY, u INT UNIQUE, n INT, x INT, y INT, KEY (n, x), "
                f"t TEXT COMMENT 'it''s \\\\ no FOREIGN KEY (x) REFERENCES b (id)'{keys})")

    def change(self):
        pick, a, b = self.random.choice, self.column(), self.column()
        return pick([
            f"ADD {self.key()}", f"ADD {self.key()}", f"ADD {self.key()}",
            f"DROP FOREIGN KEY k{self.random.randrange(20)}",
            f"CHANGE {a} {b} INT, CHANGE {b} {a} INT", f"MODIFY {a} INT FIRST", f"RENAME TO {self.table()}",
            f"ADD UNIQUE ({a})",
            "DROP KEY u", f"DROP PRIMARY KEY, ADD PRIMARY KEY ({a})", "ADD FULLTEXT (t)", "DROP KEY t",
            "ADD SYSTEM VERSIONING",
            "DROP SYSTEM VERSIONING", "FORCE", f"ENGINE = {pick(['InnoDB', 'InnoDB', 'Aria'])}", f"MODIFY {a} BIGINT",
            f"RENAME TO {self.table()}, ADD {self.key()}"]) + pick(["", "", ", ALGORITHM = COPY"])

    def statements(self):
        a, b, c = self.table(), self.table(), self.table()
        return self.random.choice([
            *[[f"CREATE TABLE {a} {self.definition()}"]] * 6, *[[f"ALTER TABLE {a} {self.change()}"]] * 12,
            [f"CREATE OR REPLACE TABLE {a} {self.definition()}"], [f"CREATE TABLE {a} LIKE {b}"],
            [f"CREATE TABLE {a} {self.definition()} SELECT 1 AS id LIMIT 0"], [f"DROP TABLE IF EXISTS {a}, {b}"],
            [f"RENAME TABLE {a} TO {b}"], [f"RENAME TABLE {a} TO r1.swap, {b} TO {a}, r1.swap TO {b}"],
            [f"RENAME TABLE {a} TO {b}, {c} TO {a}"], [f"CREATE UNIQUE INDEX i ON {a} (n)"], [f"OPTIMIZE TABLE {a}"],
            [f"TRUNCATE {a}"],
            ["DROP DATABASE `r-2`", "CREATE DATABASE `r-2`", f"CREATE TABLE `r-2`.a {self.definition()}"]])


def try_all(connection, statements):
    """Returns how many have succeeded."""
    done = 0
    for statement in statements:
        try:
            run(connection, statement)
            done += 1
        except SqlError as error:
            assert error.number < 2000 or error.number > 3000, (statement, error)
    return done


@case
def random_ddl():
    """First replicated and then on node1 alone, at times beside a writer that has the tables read meanwhile."""
    seed, steps = int(os.environ.get("SEED", "1")), int(os.environ.get("STEPS", "300"))
    generator, ended, done, most_keys = Generator(seed), threading.Event(), 0, 0
    use_new("random")
    run(one, *(f"CREATE DATABASE `{schema}`" for schema in Generator.SCHEMAS))

    def write():
        while not ended.wait(0.002):
            run(other, "INSERT plain VALUES ()")

    for step in range(steps):
        replicates = step < steps // 2
        statements = [text for _ in range(generator.random.choice([1, 1, 3])) for text in generator.statements()]
        run(one, f"SET wsrep_on = {int(replicates)}, foreign_key_checks = {int(generator.random.random() < 0.3)}")
        writer = threading.Thread(target=write)
        ended.clear()
        if step % 3 == 0:
            writer.start()
        done += try_all(one, statements)
        ended.set()
        if step % 3 == 0:
            writer.join()
        for connection in (one, two) if replicates else (one,):
            check(connection, f"with SEED={seed}, in step {step}: {statements}")
        keys = one.execute("SELECT ID FROM information_schema.INNODB_SYS_FOREIGN WHERE FOR_NAME LIKE 'r%'")
        most_keys = max(most_keys, len(keys))
    readings = counter("foreign_key_readings")
    print(f"    {done} statements succeeded, with up to {most_keys} foreign keys and {readings} full readings")
    assert done > steps // 3 and most_keys > 5


CASES[sys.argv[1]]()
