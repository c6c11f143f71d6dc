"""Draws the workload `engines`: writes that the server would keep on one node.

Each must get an error and change nothing, or reach all nodes. The nodes are compared after each episode.
"""
import itertools
import random
from collections.abc import Callable, Iterator

from .case import ACCOUNT_PREFIX, BINLOG_RUN, COMPARED, DATABASE, PASSWORD, Case, Step

NODES = 3
EPISODES = 4  # in a seed
ROWS = 4
COLUMNS = "(n INT NOT NULL, tag BIGINT NOT NULL, v INT NOT NULL DEFAULT 0)"
ENGINES = ("MyISAM", "MyISAM", "Aria", "Aria TRANSACTIONAL=0", "MEMORY", "CSV",
           "MyISAM PARTITION BY HASH (n) PARTITIONS 2", "Aria PARTITION BY KEY (n) PARTITIONS 2")
SETTINGS = ("binlog_format = ROW", "binlog_format = ROW", "binlog_format = MIXED", "sql_mode = ''",
            "tx_isolation = 'READ-COMMITTED'", "low_priority_updates = 1", "unique_checks = 0")
USER = f"{ACCOUNT_PREFIX}plain"


class Script:
    """Session i is the administrator's on node i, session NODES + i is an ordinary account's, and session
    2 * NODES + i stays outside replication."""

    def __init__(self, rng: random.Random, case: Case) -> None:
        self.rng, self.case = rng, case
        self.numbers = itertools.count(ROWS + 1)
        self.family = ""
        self.origin = 0

    def sql(self, text: str, session: int | None = None, control: str = "", tag: int = 0) -> Step:
        return Step(self.origin if session is None else session, text, self.family, True, control, tag)

    def innodb(self) -> str:
        name = f"i{next(self.numbers)}"
        self.case.setup += [f"CREATE TABLE {name} (n INT PRIMARY KEY, tag BIGINT, v INT DEFAULT 0) ENGINE=InnoDB",
                            f"INSERT INTO {name} (n, tag) SELECT seq, 0 FROM seq_1_to_{ROWS}"]
        return name

    def on_each_node(self, *statements: str) -> Iterator[Step]:
        """Makes what an upgraded cluster already has, and a new one would refuse."""
        yield from (self.sql(text, 2 * NODES + node) for node in range(NODES) for text in statements)

    def other(self) -> tuple[str, list[Step]]:
        """A table of another engine with the same rows on all nodes, and the steps that make it."""
        name = f"m{next(self.numbers)}{COMPARED}"
        return name, [*self.on_each_node(f"CREATE TABLE {name} {COLUMNS} ENGINE={self.rng.choice(ENGINES)}",
                                         f"INSERT INTO {name} (n, tag) SELECT seq, 0 FROM seq_1_to_{ROWS}")]

    def write(self, table: str, tag: int, row: int | str = "") -> str:
        row = row or self.rng.randint(1, ROWS)
        return self.rng.choice([
            f"INSERT{self.rng.choice(['', ' IGNORE', ' LOW_PRIORITY'])} INTO {table} (n, tag) VALUES ({tag}, {tag})",
            f"REPLACE INTO {table} (n, tag) VALUES ({row}, {tag})",
            f"INSERT INTO {table} (n, tag) SELECT {tag} + seq, {tag} FROM seq_1_to_200",
            f"UPDATE{self.rng.choice(['', ' IGNORE'])} {table} SET tag = {tag} WHERE n = {row}",
            f"DELETE FROM {table} WHERE n = {row}", f"DELETE FROM {table}"])

    def send(self, text: str, tag: int) -> Iterator[Step]:
        """Alone or in a transaction, by either account."""
        session = self.origin + NODES * self.rng.randrange(2)
        ending = self.rng.choice(["", "", "commit", "rollback"])
        if self.rng.random() < 0.25:
            text = "EXECUTE IMMEDIATE '{}'".format(text.replace("'", "''"))
        if ending:
            yield self.sql("BEGIN", session, "implicit")
        yield self.sql(text, session, tag=tag)
        if ending:
            yield self.sql(ending.upper(), session, ending)


def direct_writes(s: Script) -> Iterator[Step]:
    table, making = s.other()
    yield from making
    for _ in range(3):
        tag = next(s.numbers)
        yield from s.send(s.rng.choice([
            s.write(table, tag), s.write(table, tag), f"INSERT DELAYED INTO {table} (n, tag) VALUES ({tag}, {tag})",
            f"BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR SQLEXCEPTION DO 0; {s.write(table, 0)}; END"]), tag)
    yield s.sql(f"LOCK TABLES {table} WRITE", control="implicit")
    yield s.sql(f"UPDATE {table} SET v = v + 1")
    yield s.sql("UNLOCK TABLES", control="implicit")


def through_views(s: Script) -> Iterator[Step]:
    (table, making), beside, view = s.other(), s.innodb(), f"v{next(s.numbers)}"
    yield from making
    yield s.sql(f"CREATE VIEW {view} AS SELECT m.* FROM " + s.rng.choice(
        [f"{table} m", f"{table} m WHERE n > 0 WITH CHECK OPTION", f"{beside} JOIN {table} m USING (n)"]),
        control="implicit")
    for _ in range(3):
        tag = next(s.numbers)
        yield from s.send(s.write(view, tag), tag)


def through_joins(s: Script) -> Iterator[Step]:
    (table, making), beside = s.other(), s.innodb()
    yield from making
    for _ in range(3):
        tag = next(s.numbers)
        tables = " JOIN ".join(s.rng.sample([f"{table} m", f"{beside} i"], 2)) + " USING (n)"
        changes = s.rng.choice([f"m.tag = {tag}", f"i.tag = {tag}", f"i.tag = {tag}, m.tag = {tag}"])
        yield from s.send(s.rng.choice([
            f"UPDATE {tables} SET {changes}",
            f"DELETE {s.rng.choice(['m', 'i', 'i, m'])} FROM {tables} WHERE n = {s.rng.randint(1, ROWS)}",
            f"INSERT INTO {table} (n, tag) SELECT n + {tag}, {tag} FROM {beside}"]), tag)


def through_programs(s: Script) -> Iterator[Step]:
    """A trigger or a function writes the table, in a statement that names only InnoDB."""
    (table, making), beside, name = s.other(), s.innodb(), f"p{next(s.numbers)}"
    body = s.write(table, 0)
    body = s.rng.choice([body, body, f"DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END; {body}"])
    s.case.setup += [f"CREATE FUNCTION {name} () RETURNS INT BEGIN {body}; RETURN 1; END",
                     f"CREATE TRIGGER {name} {s.rng.choice(['BEFORE', 'AFTER'])} "
                     f"{s.rng.choice(['INSERT', 'UPDATE', 'DELETE'])} ON {beside} FOR EACH ROW BEGIN {body}; END"]
    yield from making
    for _ in range(4):
        tag = next(s.numbers)
        yield from s.send(s.rng.choice([s.write(beside, tag), s.write(beside, tag), f"SELECT {name}()",
                                        f"UPDATE {beside} SET tag = {tag}, v = {name}()"]), tag)


def conversions(s: Script) -> Iterator[Step]:
    """The table is converted as the error advises, or replaced as a dump does, and then takes rows."""
    table, making = s.other()
    yield from making
    for text in s.rng.choice([[f"ALTER TABLE {table} ENGINE=InnoDB TRANSACTIONAL=DEFAULT"], [f"TRUNCATE {table}"],
                              [f"DROP TABLE {table}", f"CREATE TABLE {table} {COLUMNS} ENGINE=MyISAM"]]):
        yield s.sql(text, control="implicit")
    tag = next(s.numbers)
    yield from s.send(s.write(table, tag), tag)


def temporary_tables(s: Script) -> Iterator[Step]:
    """They take their rows, which then reach InnoDB."""
    table, name, tag = s.innodb(), f"own{next(s.numbers)}", next(s.numbers)
    yield s.sql(f"CREATE TEMPORARY TABLE {name} {COLUMNS} ENGINE={s.rng.choice(ENGINES[:6])}")
    yield s.sql(f"INSERT INTO {name} (n, tag) VALUES ({tag}, {tag})")
    yield Step(s.origin, f"INSERT INTO {table} SELECT * FROM {name}", s.family, True, tag=tag,
               effects=[[table, tag, tag]])


def account_tables(s: Script) -> Iterator[Step]:
    name = f"{ACCOUNT_PREFIX}a{next(s.numbers)}"
    s.case.setup += [f"CREATE USER {name}", f"GRANT SELECT ON {DATABASE}.* TO {name}"]
    yield s.sql(s.rng.choice([
        f"DELETE FROM mysql.global_priv WHERE user = '{name}'", f"DELETE FROM mysql.user WHERE user = '{name}'",
        f"UPDATE mysql.global_priv SET priv = JSON_SET(priv, '$.account_locked', true) WHERE user = '{name}'",
        f"UPDATE mysql.db SET insert_priv = 'Y' WHERE user = '{name}'"]))
    yield s.sql("FLUSH PRIVILEGES", control="implicit")


def rolling_upgrades(s: Script) -> Iterator[Step]:
    """The ordinary account asks for RSU."""
    table, session = s.innodb(), NODES + s.origin
    text = s.rng.choice([f"TRUNCATE {table}", f"DROP TABLE {table}", f"ALTER TABLE {table} ADD w INT"])
    if s.rng.random() < 0.5:
        yield s.sql(f"SET STATEMENT wsrep_OSU_method = RSU FOR {text}", session, "implicit")
    else:
        yield s.sql(f"SET wsrep_OSU_method = {s.rng.choice(['RSU', '1'])}", session)
        yield s.sql(text, session, "implicit")
        yield s.sql("SET wsrep_OSU_method = TOI", session)


AREAS: dict[str, Callable[[Script], Iterator[Step]]] = {episode.__name__: episode for episode in (
    direct_writes, through_views, through_joins, through_programs, conversions, temporary_tables, account_tables,
    rolling_upgrades)}
WEIGHTS = {"direct_writes": 3, "through_views": 2, "through_joins": 3, "through_programs": 4, "conversions": 2}


def generate(seed: int, steps: int, add: list[str], without: list[str], with_conditions: bool) -> Case:
    """`steps` is the number of episodes. It has no conditions."""
    rng = random.Random(f"engines {seed}")
    areas = sorted((AREAS.keys() & add or set(AREAS)) - set(without))
    places = [{"node": i % NODES, "user": USER if i // NODES == 1 else None} for i in range(3 * NODES)]
    case = Case(seed, areas, seed // BINLOG_RUN % 2 == 1,
                [f"CREATE USER {USER} IDENTIFIED BY '{PASSWORD}'", f"GRANT ALL ON {DATABASE}.* TO {USER}"], places, [])
    script = Script(rng, case)
    case.steps += [script.sql(f"SET wsrep_sync_wait = 15, {rng.choice(SETTINGS if i < NODES else SETTINGS[3:])}", i)
                   for i in range(2 * NODES)]
    case.steps += [script.sql("SET wsrep_on = OFF, sql_log_bin = 0", 2 * NODES + node) for node in range(NODES)]
    for number, area in enumerate(rng.choices(areas, [WEIGHTS.get(area, 1) for area in areas], k=steps), 1):
        script.family, script.origin = area, rng.randrange(NODES)
        case.steps += [*AREAS[area](script), Step(0, "", area, wait=True, fault=f"compare {number}")]
    return case
