"""The workload `settings`: DDL and rows of generated columns under random settings of their session.

The settings come from the server's own list of variables, so those of a new release are drawn too.
"""
import functools
import random
from collections.abc import Iterator
from dataclasses import dataclass

import pymysql
from harness.node import query

from .case import ACCOUNT_PREFIX, BINLOG_RUN, DATABASE, PASSWORD, Case, Step
from .cluster import Cluster
from .load import DRAWN_GLOBALS
from .snapshot import STOP_WORDS

EPISODES = 10
NODES = 3
AUTHOR = f"{ACCOUNT_PREFIX}author"  # may create routines, and has no other right on them

VARIABLES = """
    SELECT LOWER(variable_name), variable_type, default_value, numeric_min_value, numeric_max_value, enum_value_list
    FROM information_schema.system_variables WHERE variable_scope = 'SESSION' AND read_only = 'NO' ORDER BY 1"""
# These leave replication, end the connection, or keep the session from every write.
UNDRAWN = ("wsrep_", "idle_", "net_", "wait_timeout", "interactive_timeout", "tx_read_only", "transaction_read_only",
           "autocommit", "completion_type", "max_session_mem_used", "max_statement_time", "session_track_",
           "character_set_results", "character_set_client", "character_set_filesystem", "binlog_format", "sql_log_bin",
           "server_id", "gtid_", "default_master_connection", "sql_slave_skip_counter", "max_relay_log_size")
# The server lists no values for a text.
TEXTS = {"time_zone": ["+09:07", "-11:30"], "lc_time_names": ["de_DE"], "lc_messages": ["de_DE"],
         "innodb_ft_user_stopword_table": [f"{DATABASE}/stop"], "enforce_storage_engine": ["InnoDB"],
         "character_set_server": ["latin2"], "collation_server": ["utf8mb4_bin"],
         "character_set_connection": ["latin1"], "collation_connection": ["utf8mb4_bin"],
         "character_set_collations": ["utf8mb4=utf8mb4_bin"]}
GLOBALS = dict(zip(DRAWN_GLOBALS, [["compact", "redundant"], ["OFF"], [f"{DATABASE}/stop"]]))

EXPRESSIONS = {"DATE": ["DATE(at)"], "INT": ["HOUR(at)", "s RLIKE '^a.b'", "WEEK(at, 3)", "LENGTH(PASSWORD(s))"],
               "DECIMAL(40, 30)": ["id / 7"], "VARCHAR(80)": ["CONCAT(id / 3)", "REGEXP_REPLACE(s, 'a.b', '-')"]}
DEFAULTS = {"INT": ["WEEK(at)", "YEARWEEK(at)"], "DATETIME": ["CAST(TIME(at) AS DATETIME)"],
            "VARCHAR(80)": ["MONTHNAME(at)", "HEX(AES_ENCRYPT(s, 'k'))", "CONCAT(s, NULL)"]}
TYPES = ["DATE", "TIMESTAMP", "REAL", "BLOB", "CHAR(3) CHARSET utf8", "CHAR(3) CHARSET utf8mb4", "TIME(2)",
         "TEXT COMPRESSED"]
STOP_TABLE = "CREATE TABLE stop (value VARCHAR(30) PRIMARY KEY)"
COLUMNS = "id INT PRIMARY KEY, n INT, at TIMESTAMP NULL, s VARCHAR(40)"


@dataclass
class Variable:
    name: str
    values: list[str]  # as SQL
    is_for_statement: bool


def values_of(name: str, kind: str, default: str | None, least: str | None, most: str | None,
              names: str | None) -> list[str]:
    if name in TEXTS:
        return [f"'{value}'" for value in TEXTS[name]]
    if kind == "BOOLEAN":
        return ["OFF" if default == "ON" else "ON"]
    if kind in ("ENUM", "SET"):
        return [f"'{value}'" for value in [*(names or "").split(","), *[""] * (kind == "SET")] if value != default]
    if kind == "FLAGSET":
        return [f"'{flag}={state}'" for flag in (names or "").split(",") if flag != "default"
                for state in ("on", "off")]
    if least is None or most is None:
        return []
    low, high, usual = (int(float(number or 0)) for number in (least, most, default))
    return [str(number) for number in sorted({low, low + 1, low + 7, 2 * usual} - {usual})
            if low <= number <= min(high, 1 << 26)]


def is_accepted(connection: pymysql.Connection, sql: str) -> bool:
    try:
        query(connection, sql)
    except pymysql.Error:
        return False
    return True


def tried(connection: pymysql.Connection, name: str, values: list[str]) -> Variable:
    """One value that the server refuses would fail a whole SET STATEMENT."""
    good = [value for value in values if is_accepted(connection, f"SET {name} = {value}, {name} = DEFAULT")]
    return Variable(name, good, bool(good) and is_accepted(connection, f"SET STATEMENT {name} = {good[0]} FOR DO 0"))


@functools.cache
def variables() -> list[Variable]:
    """Asks a node of a cluster of its own, because a case is made before its cluster starts."""
    cluster = Cluster(None)
    try:
        with cluster.provide(False)[0].connect() as connection:
            for sql in (f"CREATE DATABASE {DATABASE}", f"USE {DATABASE}", STOP_TABLE):
                query(connection, sql)
            found = [tried(connection, row[0], values_of(*row)) for row in query(connection, VARIABLES)
                     if not row[0].startswith(UNDRAWN)]
    finally:
        cluster.end()
    return [variable for variable in found if variable.values]


def generated(rng: random.Random, name: str) -> str:
    kind = rng.choice(list(EXPRESSIONS))
    return f"{name} {kind} AS ({rng.choice(EXPRESSIONS[kind])}) STORED"


def rows(first: int) -> str:
    return (f"(id, at, s) VALUES ({first}, '2023-01-01 02:00', CONCAT('a', CHAR(10), 'b who')), "
            f"({first + 1}, '2024-02-29 23:00', 'about a lantern')")


def statements(rng: random.Random, t: str) -> Iterator[str]:
    """What an episode runs under its settings. The table t has rows, and the others are new."""
    kind = rng.choice(list(DEFAULTS))
    hashed = rng.choice(["", ", k TEXT UNIQUE"])
    yield from rng.choice([
        [f"ALTER TABLE {t} ADD {generated(rng, 'g')}, ADD {generated(rng, 'h')}, "
         f"ADD d {kind} DEFAULT ({rng.choice(DEFAULTS[kind])})"],
        [f"ALTER TABLE {t} ADD a INT AUTO_INCREMENT UNIQUE"], [f"ALTER TABLE {t} MODIFY at DATETIME"]])
    yield rng.choice([f"ALTER TABLE {t} ADD FULLTEXT (s)", f"CREATE FULLTEXT INDEX f ON {t} (s)"])
    yield f"CREATE TABLE {t}_new ({', '.join(f'c{i} {each}' for i, each in enumerate(rng.sample(TYPES, 4)))})"
    yield f"CREATE TABLE {t}_rows ({COLUMNS}, {', '.join(generated(rng, name) for name in 'ghi')}{hashed})"
    yield f"INSERT INTO {t}_rows {rows(1)}"
    yield f"UPDATE {t}_rows SET at = at + INTERVAL 1 DAY, s = CONCAT(s, '!') WHERE id = 1"
    more = rng.choice(["c TIMESTAMP", "FULLTEXT (s)", f"{generated(rng, 'g')}{hashed}"])
    yield f"CREATE TABLE {t}_copy ({COLUMNS}, {more}) SELECT id, at, s FROM model"
    yield rng.choice([f"OPTIMIZE TABLE {t}", f"TRUNCATE {t}_new", f"ALTER TABLE {t} FORCE",
                      f"CREATE VIEW {t}_view AS SELECT CONCAT(s, NULL) c FROM model"])


def draw(rng: random.Random, count: int, for_statement: bool) -> list[str]:
    """A variable counts in proportion to its number of values, up to a limit, so that the modes get their turn."""
    known = [variable for variable in variables() if variable.is_for_statement or not for_statement]
    drawn = rng.choices(known, [min(len(variable.values), 12) + 4 for variable in known], k=count)
    return list({variable.name: f"{variable.name} = {rng.choice(variable.values)}" for variable in drawn}.values())


def episode(rng: random.Random, number: int) -> Iterator[Step]:
    """Each episode has a session of its own. The first sessions, one on each node, keep the server's settings."""
    session, t = 2 * NODES + number, f"t{number}"

    def step(sql: str, family: str, by: int = session) -> Step:
        return Step(by, sql, family, wait=True)

    def set_global(value: str) -> Iterator[Step]:
        """Nothing orders a SET GLOBAL against its node's DDL. A comparison waits also for a slow statement."""
        yield Step(0, "", "frame", wait=True, fault=f"compare {number}")
        yield step("SET STATEMENT wsrep_sync_wait = 15 FOR SELECT 1 FROM stop", "frame", node)
        yield step(f"SET GLOBAL {name} = {value}", "global", node)

    yield step(f"CREATE TABLE {t} ({COLUMNS})", "frame")
    yield step(f"INSERT INTO {t} {rows(1)}", "frame")
    name, node = rng.choice(list(GLOBALS)), rng.randrange(NODES)
    has_global = rng.random() < 0.3
    if has_global:
        yield from set_global(f"'{rng.choice(GLOBALS[name])}'")
    yield from (step(f"SET {setting}", "session") for setting in draw(rng, rng.choice([0, 15, 40]), False))
    for sql in statements(rng, t):
        settings = draw(rng, rng.choice([0, 3, 12]), True)
        yield step(f"SET STATEMENT {', '.join(settings)} FOR {sql}" if settings else sql, "statement")
    if has_global:
        yield from set_global("DEFAULT")
    if rng.random() < 0.3:
        routine = rng.choice([f"PROCEDURE {t}() DO 1", f"FUNCTION {t}() RETURNS INT DETERMINISTIC RETURN 1"])
        yield step(f"CREATE {routine}", "routine", NODES + rng.randrange(NODES))


def generate(seed: int, steps: int, add: list[str], without: list[str], with_conditions: bool) -> Case:
    """It has no features and no conditions."""
    rng = random.Random(f"settings {seed}")
    setup = [STOP_TABLE, f"INSERT INTO stop VALUES ('{STOP_WORDS[-1]}')",
             f"CREATE TABLE model ({COLUMNS})", f"INSERT INTO model {rows(1)}",
             f"CREATE USER {AUTHOR} IDENTIFIED BY '{PASSWORD}'",
             f"GRANT SELECT, CREATE ROUTINE ON {DATABASE}.* TO {AUTHOR}"]
    sessions = [{"node": node, "user": user} for user in (None, AUTHOR) for node in range(NODES)]
    sessions += [{"node": rng.randrange(NODES), "user": None} for _ in range(steps)]
    chosen = [step for number in range(steps) for step in episode(rng, number)]
    return Case(seed, ["settings"], seed // BINLOG_RUN % 2 == 1, setup, sessions, chosen)
