"""Draws the workload `converted`: clients of tables that have asked for MyISAM, Aria or MEMORY.

Some take those tables for what they have asked for, and never commit. Others take them for InnoDB.
"""
import itertools
import random
from collections.abc import Callable, Iterator
from typing import Any

from .case import BINLOG_RUN, COUNTER, UNCONVERTED, Case, Step
from .leaving import ENDS

NODES = 3
EPISODES = 12  # in a seed
ROWS = 40
COLUMNS = "tag BIGINT NOT NULL DEFAULT 0, v INT NOT NULL DEFAULT 0"
ENGINES = ("MyISAM", "MyISAM ROW_FORMAT=FIXED", "Aria", "Aria TRANSACTIONAL=1 ROW_FORMAT=PAGE", "MEMORY",
           "MyISAM PARTITION BY HASH (n) PARTITIONS 2")
KEYS = (", PRIMARY KEY (n)", ", PRIMARY KEY (n)", ", KEY (n)", "")
SETTINGS = ("", "", ", sql_mode = ''", ", sql_mode = ORACLE", ", tx_isolation = 'READ-COMMITTED'",
            ", unique_checks = 0, foreign_key_checks = 0")
TABLES = ("c1", "c2", "c3")
SHARED = "shared"  # has the one row that the clients of all nodes change


class Script:
    """Session i has autocommit off on node i, and session NODES + i has it on. No other session of a node can raise
    its count of losses."""

    def __init__(self, rng: random.Random) -> None:
        self.rng = rng
        self.numbers = itertools.count(ROWS + 1)
        self.parents = iter(range(1, ROWS + 1))
        self.family = ""

    def sql(self, session: int, text: str, control: str = "", **more: Any) -> Step:
        return Step(session, text, self.family, True, control, **more)

    def begin(self, session: int) -> Step:
        return self.sql(session, f"SET autocommit = 0{self.rng.choice(SETTINGS)}")

    def writes(self, session: int, table: str = "") -> Iterator[Step]:
        """Inserts a row, and may change it again."""
        table, n, tag = table or self.rng.choice(TABLES), next(self.numbers), next(self.numbers)
        text = f"{self.rng.choice(['INSERT', 'INSERT IGNORE'])} INTO {table} (n, tag) VALUES ({n}, {n})"
        yield self.sql(session, f"EXECUTE IMMEDIATE '{text}'" if self.rng.random() < 0.2 else text, tag=n,
                       effects=[[table, n, n]])
        if self.rng.random() < 0.3:
            yield self.sql(session, f"UPDATE {table} SET tag = {tag} WHERE n = {n}", tag=tag, effects=[[table, n, tag]])

    def count(self, session: int) -> Step:
        return self.sql(session, f"UPDATE {SHARED} SET v = v + 1 WHERE n = 1", effects=[[SHARED, 1, COUNTER]])

    def leave(self, session: int, wait: bool = True) -> Step:
        end = self.rng.choice(("quit", *ENDS))
        return Step(session, f"-- ends by {end}", self.family, wait, f"leave {end}")


def never_commits(s: Script, node: int) -> Iterator[Step]:
    yield s.begin(node)
    for _ in range(s.rng.randint(1, 4)):
        yield from s.writes(node)
        if s.rng.random() < 0.2:
            yield s.sql(node, f"CREATE TABLE x{next(s.numbers)} (n INT PRIMARY KEY) ENGINE=MyISAM", "implicit")
    if s.rng.random() < 0.2:
        yield from s.writes(node, UNCONVERTED)
    yield s.leave(node)


def relies_on_rollbacks(s: Script, node: int) -> Iterator[Step]:
    yield s.begin(node)
    for _ in range(s.rng.randint(1, 3)):
        if s.rng.random() < 0.3:
            yield s.sql(node, "START TRANSACTION", "implicit")
        yield from s.writes(node)
        ending = s.rng.choice(["commit", "rollback", "rollback"])
        yield s.sql(node, ending.upper(), ending)
    yield from s.writes(node)
    yield s.leave(node)


def leave_together(s: Script, node: int) -> Iterator[Step]:
    """Their commits conflict with each other, and perhaps with a further client's."""
    nodes = s.rng.sample(range(NODES), s.rng.randint(2, NODES))
    for each in nodes:
        yield s.begin(each)
        yield from s.writes(each)
        yield s.count(each)
    yield from (s.leave(each, wait=False) for each in nodes)
    if s.rng.random() < 0.5:
        yield s.count(NODES + node)


def cascades(s: Script, node: int) -> Iterator[Step]:
    """The setup has added the foreign key as a migration does."""
    for n in itertools.islice(s.parents, 1):
        yield s.sql(NODES + node, f"DELETE FROM parent WHERE n = {n}",
                    effects=[["parent", n, None], ["child", n, None]])


AREAS: dict[str, Callable[[Script, int], Iterator[Step]]] = {
    episode.__name__: episode for episode in (never_commits, relies_on_rollbacks, leave_together, cascades)}
WEIGHTS = {"never_commits": 4, "relies_on_rollbacks": 2, "leave_together": 2}


def setup(rng: random.Random) -> Iterator[str]:
    for table in TABLES:
        yield f"CREATE TABLE {table} (n INT NOT NULL, {COLUMNS}{rng.choice(KEYS)}) ENGINE={rng.choice(ENGINES)}"
    yield f"CREATE TABLE {UNCONVERTED} (n INT PRIMARY KEY, {COLUMNS}) ENGINE=InnoDB"
    for table in (SHARED, "parent", "child"):
        yield f"CREATE TABLE {table} (n INT PRIMARY KEY, {COLUMNS}) ENGINE={rng.choice(ENGINES[:-1])}"
        yield f"INSERT INTO {table} (n) SELECT seq FROM seq_1_to_{ROWS}"
    yield "SHOW TABLE STATUS WHERE Engine <> 'InnoDB'"
    yield "ALTER TABLE child ADD FOREIGN KEY (n) REFERENCES parent (n) ON DELETE CASCADE"


def generate(seed: int, steps: int, add: list[str], without: list[str], with_conditions: bool) -> Case:
    """`steps` is the number of episodes. It has no conditions."""
    rng = random.Random(f"converted {seed}")
    areas = sorted((AREAS.keys() & add or set(AREAS)) - set(without))
    places = [{"node": i % NODES, "user": None} for i in range(2 * NODES)]
    case = Case(seed, areas, seed // BINLOG_RUN % 2 == 1, list(setup(rng)), places, [])
    script = Script(rng)
    for number, area in enumerate(rng.choices(areas, [WEIGHTS.get(area, 1) for area in areas], k=steps), 1):
        script.family = area
        case.steps += [*AREAS[area](script, rng.randrange(NODES)),
                       Step(0, "", area, wait=True, fault=f"compare {number}")]
    return case
