"""Draws the workload `setbacks`: statements that fail, upkeep, and DDL or writes that meet a fault of some nodes.

No episode gives the nodes different data, so none may leave. After each, all nodes must commit again.
"""
import itertools
import random
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace

from .case import BINLOG_RUN, PROBE, Case, Step
from .conditions import Conditions

NODES = 3
EPISODES = 4  # in a seed
BESIDE = "beside"  # each node writes to it during a fault
COLUMNS = "(n INT PRIMARY KEY, tag BIGINT, v INT DEFAULT 0, t CHAR(250) DEFAULT '')"
ROWS = 300  # more than the low limits admit
# Appliers take their limits from the option file. Each session of an episode raises its own.
LOW_LIMITS = ("max-heap-table-size=65536", "max-join-size=5000", "max-recursive-iterations=20",
              "group-concat-max-len=4096", "sql-safe-updates")
SESSION = "SET sql_safe_updates = 0, max_join_size = 18446744073709551615"
FAILING = (
    "CREATE TABLE {t} (n INT PRIMARY KEY){engine}", "CREATE TABLE {new} (n INT, n INT){engine}",
    "CREATE TABLE {new} (n INT, PRIMARY KEY (misspelt)){engine}", "CREATE TABLE {new} (n INT DEFAULT 'x'){engine}",
    "CREATE TABLE {new} (n INT PRIMARY KEY, KEY (n), KEY (n), v INT REFERENCES missing (n))",
    "CREATE TABLE {new} (n INT PRIMARY KEY) SELECT 1 AS n FROM {t}", "CREATE TABLE {new} LIKE missing",
    "CREATE TABLE {new} (n INT PRIMARY KEY) ENGINE=Unknown SELECT 1 AS n FROM {t}",
    "ALTER TABLE {t} ADD UNIQUE (v)", "ALTER TABLE {t} ADD KEY (v), ADD KEY (v), ADD CHECK (n < 2)",
    "ALTER TABLE {t} DROP COLUMN IF EXISTS absent, DROP misspelt", "ALTER TABLE {t} ADD v INT,{engine} COMMENT 'x'",
    "ALTER TABLE {t} ADD COLUMN IF NOT EXISTS v INT, MODIFY n TINYINT", "ALTER TABLE missing FORCE",
    "ALTER TABLE {t} MODIFY n BIGINT, ALGORITHM=INSTANT", "CREATE UNIQUE INDEX i ON {t} (v)", "DROP INDEX i ON {t}",
    "DROP TABLE missing", "DROP VIEW {t}", "TRUNCATE missing", "RENAME TABLE {t} TO beside",
    "RENAME TABLE {t} TO {new}, missing TO other", "CREATE VIEW {t} AS SELECT 1", "CREATE SEQUENCE {t}",
    "CREATE TRIGGER {new} BEFORE INSERT ON {t} FOR EACH ROW SET NEW.misspelt = 1", "DROP TRIGGER missing",
    "DROP PROCEDURE missing", "DROP EVENT missing", "ALTER EVENT missing DISABLE", "CREATE DATABASE sqlgen",
    "DROP DATABASE sqlgen_missing", "DROP USER sqlgen_missing", "DROP ROLE sqlgen_missing",
    "REVOKE SELECT ON {t} FROM sqlgen_missing", "OPTIMIZE TABLE missing", "ANALYZE TABLE missing, {t}")
# They change which warnings the origin has, and in which language.
NOISE = ("sql_notes = 0", "max_error_count = 0", "max_error_count = 1", "lc_messages = 'de_DE'", "sql_warnings = 1",
         "sql_mode = 'STRICT_ALL_TABLES'", "default_storage_engine = MyISAM", "sql_notes = 1")
LOG_FLUSHES = {"slow": ("SLOW LOGS", "LOGS"), "general": ("GENERAL LOGS", "LOGS"), "error": ("ERROR LOGS", "LOGS")}
FLUSHES = ("LOGS", "SLOW LOGS", "GENERAL LOGS", "ERROR LOGS", "ENGINE LOGS", "BINARY LOGS", "RELAY LOGS", "HOSTS",
           "STATUS", "PRIVILEGES", "QUERY CACHE", "USER_RESOURCES", "DES_KEY_FILE", "SSL", "THREADS", "TABLES",
           "TABLES {t}", "TABLES missing", "TABLE_STATISTICS", "USER_STATISTICS", "RELAY LOGS 'missing'",
           "BINARY LOGS DELETE_DOMAIN_ID = (999)", "STATUS, HOSTS, PRIVILEGES")


class Script:
    """Session i runs on node i, and session NODES + i writes beside it."""

    def __init__(self, rng: random.Random, case: Case) -> None:
        self.rng, self.case = rng, case
        self.numbers = itertools.count(ROWS + 1)
        self.family = ""
        self.origin = 0

    def table(self, rows: int = 3) -> str:
        """The origin writes its first row before the episode, so that the model knows that row."""
        name = f"t{next(self.numbers)}"
        self.case.steps.append(self.sql(f"UPDATE {name} SET tag = 1 WHERE n = 1", effects=[[name, 1, 1]]))
        self.case.setup.append(f"CREATE TABLE {name} {COLUMNS} SELECT seq AS n, 0 AS tag FROM seq_1_to_{rows}")
        return name

    def sql(self, text: str, node: int | None = None, wait: bool = True, effects: Iterable[list] = ()) -> Step:
        is_ddl = not text.startswith(("INSERT", "UPDATE", "DELETE", "SET ", "DO "))
        return Step(self.origin if node is None else node, text, self.family, wait, "implicit" * is_ddl,
                    effects=list(effects))

    def fault(self, text: str) -> Step:
        return Step(0, "", self.family, wait=True, fault=text)

    def insert(self, table: str, session: int) -> Step:
        tag = next(self.numbers)
        return Step(session, f"INSERT INTO {table} (n, tag) VALUES ({tag}, {tag})", self.family, tag=tag,
                    effects=[[table, tag, tag]])

    def victims(self) -> str:
        """Most often both other nodes, which could outvote the origin."""
        others = [node for node in range(NODES) if node != self.origin]
        chosen = self.rng.choice([others, others, others, others[:1], [self.origin], range(NODES)])
        return " ".join(str(node + 1) for node in chosen)

    def work(self, table: str) -> Step:
        """A statement that changes nothing where it cannot open or create a file."""
        new = f"x{next(self.numbers)}"
        created, added = [["", new, True]], [[table, new, True]]
        choices = [(f"TRUNCATE {table}", [[table, 1, None]])] * 3 + [
            (f"ALTER TABLE {table} ADD {new} INT", added), (f"CREATE INDEX {new} ON {table} (v)", added),
            (f"ALTER TABLE {table} ADD {new} INT, ALGORITHM=COPY", added), (f"CREATE TABLE {new} {COLUMNS}", created),
            (f"CREATE TABLE {new} LIKE {table}", created), (f"CREATE VIEW {new} AS SELECT 1", created),
            (f"CREATE TABLE {new} (PRIMARY KEY (n)) SELECT n FROM {table}", created),
            (f"CREATE TRIGGER {new} BEFORE INSERT ON {table} FOR EACH ROW SET NEW.v = 1", created),
            (f"RENAME TABLE {table} TO {new}", created), (f"OPTIMIZE TABLE {table}", [])]
        if self.rng.random() < 0.25:
            return self.insert(table, self.origin)
        text, effects = self.rng.choice(choices)
        return replace(self.sql(text, wait=False, effects=effects), voids=[table] * text.startswith("RENAME"))

    def during(self, fault: str, step: Step) -> Iterator[Step]:
        yield self.fault(fault)
        yield step
        yield from (self.insert(BESIDE, NODES + node) for node in range(NODES) if self.rng.random() < 0.5)
        yield self.fault(f"mend {self.rng.choice([0.2, 0.3, 0.6])}")


def failing_statements(s: Script) -> Iterator[Step]:
    table = s.table(ROWS)
    for text in s.rng.sample(FAILING, 4):
        engine = s.rng.choice(["", " ENGINE=MyISAM", " ENGINE=Aria", " ENGINE=InnoDB"])
        yield s.sql(f"SET {s.rng.choice(NOISE)}")
        yield s.sql(text.format(t=table, new=f"x{next(s.numbers)}", engine=engine))
    yield s.sql("SET " + ", ".join(sorted({f"{setting.split()[0]} = DEFAULT" for setting in NOISE})))


def failing_event(s: Script) -> Iterator[Step]:
    body = s.rng.choice([f"INSERT INTO {s.table()} (n) VALUES (1)", "DELETE FROM missing", "SIGNAL SQLSTATE '45000'"])
    ending = s.rng.choice(["", "", " ON COMPLETION PRESERVE"])
    yield s.sql("SET GLOBAL event_scheduler = ON")
    yield s.sql(f"CREATE EVENT x{next(s.numbers)} ON SCHEDULE AT NOW() + INTERVAL 1 SECOND{ending} DO {body}")
    yield s.sql("DO SLEEP(1.2)")


def flushes(s: Script) -> Iterator[Step]:
    table = s.table()
    for kind in s.rng.sample(FLUSHES, 4):
        yield s.sql(f"FLUSH {s.rng.choice(['', '', '', 'LOCAL '])}{kind.format(t=table)}")


def unwritable_log(s: Script) -> Iterator[Step]:
    log = s.rng.choice(sorted(LOG_FLUSHES))
    yield from s.during(f"protect {log} {s.victims()}", s.sql(f"FLUSH {s.rng.choice(LOG_FLUSHES[log])}"))


def log_tables(s: Script) -> Iterator[Step]:
    """The server refuses DDL on a log table that is in use, which it is on all nodes but the origin."""
    table, switch = s.rng.choice([("slow_log", "slow_query_log"), ("general_log", "general_log")])
    others = [node for node in range(NODES) if node != s.origin]
    yield from (s.sql(f"SET GLOBAL log_output = 'TABLE', GLOBAL {switch} = ON", node) for node in others)
    yield s.sql(s.rng.choice([f"ALTER TABLE mysql.{table} ENGINE=CSV", f"TRUNCATE mysql.{table}",
                              f"RENAME TABLE mysql.{table} TO mysql.old_log, mysql.old_log TO mysql.{table}"]))
    yield s.fault("probe")
    yield from (s.sql(f"SET GLOBAL {switch} = OFF, GLOBAL log_output = 'FILE'", node) for node in others)


def unwritable_directory(s: Script) -> Iterator[Step]:
    yield from s.during(f"protect database {s.victims()}", s.work(s.table()))


def no_descriptors(s: Script) -> Iterator[Step]:
    table = s.table()
    yield from (s.sql(f"FLUSH LOCAL TABLES {table}", node) for node in range(NODES))
    yield from s.during(f"starve {s.victims()}", s.work(table))


def no_space(s: Script) -> Iterator[Step]:
    """The write is larger than the cache that the server has in memory."""
    table, tag = s.table(ROWS), next(s.numbers)
    change = f"UPDATE {table} SET tag = {tag}, t = REPEAT('y', 250)"
    yield s.fault(f"fill {s.victims()}")
    yield s.sql(change, wait=False, effects=[[table, 1, tag]])
    other = s.table(ROWS)
    yield s.sql(change.replace(table, other) + " WHERE n > 1", s.rng.randrange(NODES), wait=False)
    yield s.fault("free")


def session_limits(s: Script) -> Iterator[Step]:
    """The statement needs a higher limit than the nodes have, which its session has usually raised."""
    table, new = s.table(ROWS), f"x{next(s.numbers)}"
    heap, as_text = "max_heap_table_size = 1 << 24", "binlog_format = STATEMENT"
    concat = f"SELECT LENGTH(GROUP_CONCAT(REPEAT('x', 50))) FROM {table}"
    count = "WITH RECURSIVE r AS (SELECT 1 AS i UNION SELECT i + 1 FROM r WHERE i < 50) SELECT MAX(i) FROM r"
    join = f"SELECT COUNT(*) FROM {table} a, {table} b WHERE a.v = b.v"
    setting, query = s.rng.choice([("group_concat_max_len = 1 << 20", concat), ("sql_big_selects = 1", join),
                                   ("max_recursive_iterations = 1000", count)])
    tag = next(s.numbers)
    settings, text, effects = s.rng.choice([
        ([heap], f"ALTER TABLE {table} ENGINE=MEMORY", []),
        ([heap], f"CREATE TABLE {new} ENGINE=MEMORY SELECT * FROM {table}", [["", new, True]]),
        ([as_text], f"UPDATE {table} SET tag = {tag}", [[table, 1, tag]]),
        ([as_text, setting], f"INSERT INTO {BESIDE} (n, tag, v) SELECT {tag}, {tag}, ({query})", [[BESIDE, tag, tag]]),
        ([setting], f"CREATE TABLE {new} (n INT PRIMARY KEY) SELECT ({query}) AS n", [["", new, True]])])
    if s.rng.random() < 0.25:
        settings = [each for each in settings if each == as_text] + ["max_join_size = DEFAULT"]
    yield s.sql(f"SET {', '.join(settings)}")
    yield replace(s.sql(text, effects=effects), voids=[table] * text.endswith("MEMORY"))  # only InnoDB's rows are read
    yield s.sql("SET " + ", ".join(f"{each.split()[0]} = DEFAULT" for each in settings))
    yield s.sql(SESSION)


def same_constraint(s: Script) -> Iterator[Step]:
    """Two nodes create tables at once, of which only one can have its foreign key's name."""
    constraint = f"k{next(s.numbers)}"
    letter = s.rng.choice(["x", "ж" * 40])  # the latter makes the server's message long
    for node in s.rng.sample(range(NODES), 2):
        parent, new = s.table(), f"{letter}{next(s.numbers)}"
        yield s.sql(f"CREATE TABLE {new} (n INT PRIMARY KEY, CONSTRAINT {constraint} FOREIGN KEY (n) REFERENCES "
                    f"{parent} (n)) SELECT n FROM {parent} WHERE SLEEP(0.05) = 0", node, wait=False,
                    effects=[["", new.encode().decode("latin1"), True]])


AREAS: dict[str, Callable[[Script], Iterator[Step]]] = {episode.__name__: episode for episode in (
    failing_statements, failing_event, flushes, unwritable_log, log_tables, unwritable_directory, no_descriptors,
    no_space, session_limits, same_constraint)}
WEIGHTS = {"failing_statements": 3, "unwritable_directory": 3, "no_descriptors": 3, "session_limits": 3}


def generate(seed: int, steps: int, add: list[str], without: list[str], with_conditions: bool) -> Case:
    """`steps` is the number of episodes. They need the disks and option files that conditions bring."""
    if not with_conditions:
        raise SystemExit("the workload setbacks cannot be calm")
    rng = random.Random(f"setbacks {seed}")
    areas = sorted((AREAS.keys() & add or set(AREAS)) - set(without))
    is_transparent = (rng.random() < 0.4 or "transparent" in add) and "transparent" not in without
    conditions = Conditions(flush=0, appliers=rng.choice([1, 4, 4]),
                            drawn=["shortage", *["transparent"] * is_transparent],
                            limits=[f"{node}:{line}" for node in range(1, NODES + 1) for line in LOW_LIMITS])
    places = [{"node": i % NODES, "user": None} for i in range(2 * NODES)]
    case = Case(seed, areas, seed // BINLOG_RUN % 2 == 1,
                [f"CREATE TABLE {BESIDE} {COLUMNS}", f"CREATE TABLE {PROBE} (id CHAR(36) PRIMARY KEY)"], places,
                [Step(i, SESSION, "connect", wait=True) for i in range(len(places))], conditions=conditions)
    # A write beside a fault must be ordered while its node is stalled.
    case.steps += [Step(NODES + node, "SET wsrep_sync_wait = 0", "connect", wait=True) for node in range(NODES)]
    script = Script(rng, case)
    for area in rng.choices(areas, [WEIGHTS.get(area, 1) for area in areas], k=steps):
        script.family, script.origin = area, rng.randrange(NODES)
        case.steps += [*AREAS[area](script), script.fault("probe")]
    return case
