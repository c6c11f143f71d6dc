"""Families for a session that runs alone, in any order: some stop all other sessions, or leave a state behind.

They never combine unique_checks = 0 with foreign_key_checks = 0. A failing statement then ends its transaction, which
the workload `undone` covers.
"""
import random
from collections.abc import Iterator

from . import collisions
from .actor import SEQUENCE, Actor, family
from .case import OTHER_DATABASE, Step
from .collisions import BY_ID, NULLABLE, NUMBER, SERIAL, Contended, key, or_null, trigger

# The long values exceed what the server buffers of a statement before it writes a row event.
BLOB = ("BLOB", or_null(lambda rng: f"REPEAT('y', {rng.choice([0, 9, 9000, 20000, 40000])})"))
BOTH = "INSERT INTO plain (k, n) VALUES (a, a); INSERT INTO plain (k, n) VALUES (b, b)"
PROCEDURES = {
    "goes_on": f"DECLARE CONTINUE HANDLER FOR SQLEXCEPTION INSERT INTO said VALUES (a, 'error'); {BOTH}",
    "goes_back": "DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN ROLLBACK TO x; INSERT INTO said VALUES (b, 'back'); END; "
                 f"SAVEPOINT x; {BOTH}",
    "all_or_none": f"DECLARE EXIT HANDLER FOR SQLEXCEPTION ROLLBACK; START TRANSACTION; {BOTH}; COMMIT"}
FUNCTIONS = {"says": "INSERT INTO said VALUES (a, 'said')",
             "says_not": "SAVEPOINT z; INSERT INTO said VALUES (a, 'not'); ROLLBACK TO z"}
PLAIN = Contended("plain", {"id": SERIAL, "k": NULLABLE, "b": BLOB},
                  f"at DATETIME DEFAULT NOW() ON UPDATE NOW(), e ENUM('a', 'b'), {BY_ID}, UNIQUE (k)")
TABLES = [
    PLAIN,
    Contended("guarded", {"id": NUMBER}, BY_ID, after=(trigger(
        "guarded", "BEFORE INSERT", "BEGIN INSERT INTO said VALUES (NEW.id, 'tried'); "
        "IF NEW.n > 8 THEN SIGNAL SQLSTATE '45000'; END IF; END"),)),
    Contended("parts", {"a": NUMBER}, options="PARTITION BY RANGE (a) (PARTITION p0 VALUES LESS THAN (6), "
                                              "PARTITION p1 VALUES LESS THAN MAXVALUE)"),
    Contended("part", {"a": ("INT NOT NULL", lambda rng: str(rng.randrange(6)))})]


def setup(rng: random.Random) -> Iterator[str]:
    yield "CREATE TABLE said (n INT, t VARCHAR(10)) ENGINE=InnoDB"
    yield "CREATE SEQUENCE tickets NOCACHE INCREMENT BY 0 ENGINE=InnoDB"
    yield from (sql for table in TABLES for sql in table.create())
    yield from (PLAIN.insert(rng, 0, "INSERT IGNORE") for _ in range(3))
    yield from (f"CREATE PROCEDURE {name}(a INT, b INT) BEGIN {body}; END" for name, body in PROCEDURES.items())
    yield from (f"CREATE FUNCTION {name}(a INT) RETURNS INT BEGIN {body}; RETURN a; END"
                for name, body in FUNCTIONS.items())


def transaction(a: Actor) -> Iterator[Step]:
    """Any statements, after which the session has no transaction and no lock."""
    a.family = "frame"
    if a.chance(0.3):
        yield from collisions.reconnect(a)
    if a.chance(0.6):
        yield a.step("BEGIN")
    for _ in range(a.pick(1, 2, 3, 5, 8)):
        yield from filter(None, a.play(a.rng.choices(["everyday", "dml", "ddl", "session"], [70, 22, 5, 3])[0]))
    yield a.step(a.pick("COMMIT", "COMMIT", "COMMIT", "ROLLBACK"))
    yield a.step("UNLOCK TABLES")


@family("everyday", weight=20)
def write_rows(a: Actor) -> Iterator[Step]:
    yield a.step(a.pick(PLAIN, PLAIN, *TABLES).statement(a.rng, a.tag()))


@family("everyday", weight=10)
def call_with_handler(a: Actor) -> Iterator[Step]:
    k = key(a.rng)
    yield a.step(a.pick(*(f"CALL {name}({k}, {key(a.rng)})" for name in PROCEDURES),
                        *(f"SELECT {name}({k})" for name in FUNCTIONS),
                        f"UPDATE plain SET k = NULL WHERE k = says({k})"))


@family("everyday", weight=15)
def use_session_objects(a: Actor) -> Iterator[Step]:
    k = key(a.rng)
    sql = a.pick(
        ["PREPARE p FROM 'INSERT INTO plain (k, n) VALUES (?, 0)'", f"EXECUTE p USING {k}"],
        [f"SET @number = {k}", "INSERT INTO plain (k, n) VALUES (@number, 0)"],
        [f"CREATE TEMPORARY TABLE IF NOT EXISTS own (id INT PRIMARY KEY) ENGINE={a.pick('InnoDB', 'MEMORY', 'Aria')}",
         f"INSERT INTO own VALUES ({k})", "INSERT INTO plain (k, n) SELECT id, id FROM own",
         "DROP TEMPORARY TABLE IF EXISTS own"],
        ["HANDLER plain OPEN", "HANDLER plain READ FIRST", "HANDLER plain CLOSE"])
    yield from (a.step(each) for each in sql if a.chance(0.6))


@family("everyday", weight=12)
def unusual_statement(a: Actor) -> Iterator[Step]:
    k = key(a.rng)
    yield a.step(a.pick(
        "DELETE FROM parts PARTITION (p0) LIMIT 1", "DELETE HISTORY FROM versioned", "SELECT NEXT VALUE FOR tickets",
        "SELECT NEXT VALUE FOR tickets", f"SELECT * FROM plain WHERE k = {k}{a.pick('', ' FOR UPDATE')}",
        f"SET STATEMENT sql_mode = '' FOR INSERT INTO plain (k, e) VALUES ({k}, 'zz')",
        f"EXECUTE IMMEDIATE 'DELETE FROM plain WHERE k = ?' USING {k}", "KILL QUERY CONNECTION_ID()"))


@family("everyday", weight=18)
def control_transaction(a: Actor) -> Iterator[Step]:
    name = a.pick("a", "b")
    yield a.step(a.pick(
        *[f"SAVEPOINT {name}", f"ROLLBACK TO {name}"] * 3, f"RELEASE SAVEPOINT {name}",
        f"SET autocommit = {a.pick(0, 1)}", f"{a.pick('COMMIT', 'ROLLBACK')} AND CHAIN",
        f"START TRANSACTION {a.pick('READ ONLY', 'WITH CONSISTENT SNAPSHOT', 'READ WRITE')}"))


@family("everyday", weight=14)
def set_variable(a: Actor) -> Iterator[Step]:
    yield a.step("SET " + a.pick(
        f"foreign_key_checks = {a.pick(0, 1, 1)}",
        f"NAMES {a.pick('utf8mb4', 'latin1', 'utf8mb4 COLLATE utf8mb4_bin')}",
        "sql_mode = " + a.pick("''", "DEFAULT", "'ANSI_QUOTES,PIPES_AS_CONCAT'", "'NO_AUTO_VALUE_ON_ZERO'"),
        f"time_zone = '{a.pick('+05:00', 'SYSTEM')}'", f"timestamp = {a.pick(1000000000, 'DEFAULT')}",
        f"auto_increment_increment = {a.pick(1, 7)}", f"insert_id = {a.rng.randrange(1000)}"))


@family("everyday")
def take_lock(a: Actor) -> Iterator[Step]:
    yield a.step(a.pick("LOCK TABLES part WRITE, plain READ", "FLUSH TABLES WITH READ LOCK", "UNLOCK TABLES"))


@family("everyday", weight=4)
def define(a: Actor) -> Iterator[Step]:
    """The DDL that the module ddl lacks."""
    name, column = f"s{a.tag()}", a.pick("at TIMESTAMP DEFAULT NOW()", "t VARCHAR(9) DEFAULT ('a' || 'b')", "s SERIAL")
    in_other = a.pick(f"TABLE {OTHER_DATABASE}.t (a INT PRIMARY KEY)", f"PROCEDURE {OTHER_DATABASE}.one() SELECT 1",
                      f'FUNCTION {OTHER_DATABASE}.two() RETURNS VARCHAR(9) RETURN "two"')
    yield from map(a.ddl, a.pick(
        ["ALTER TABLE parts EXCHANGE PARTITION p0 WITH TABLE part"], ["ALTER TABLE parts TRUNCATE PARTITION p1"],
        ["TRUNCATE part"], ["ALTER TABLE plain AUTO_INCREMENT = 5000"],
        [f"ALTER TABLE part ADD {column}"], [f"ALTER TABLE part DROP {column.split()[0]}"],
        [f"CREATE TABLE {name} (t TIMESTAMP, d DATE DEFAULT '0000-00-00', "
         "c CHAR(9) DEFAULT '\u00e4' COMMENT '\u00fc')"],
        [f"CREATE TABLE {name} ENGINE=InnoDB SELECT NOW() at, RAND() r, UUID() u, @number a, k FROM plain"],
        [f"CREATE DATABASE IF NOT EXISTS {OTHER_DATABASE}", f"CREATE OR REPLACE {in_other}"],
        [f"DROP DATABASE IF EXISTS {OTHER_DATABASE}"],
        [a.pick(f"CREATE SEQUENCE {SEQUENCE} NOCACHE INCREMENT BY 0", f"DROP SEQUENCE {SEQUENCE}")]))
