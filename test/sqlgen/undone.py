"""Draws the workload `undone`: writes that fail or are rolled back where the server is apt to keep a part of them.

The nodes are compared after each episode, before a later statement can hide a difference.
"""
import itertools
import random
from collections.abc import Callable, Iterator

from .case import BINLOG_RUN, Case, Step

NODES = 3
EPISODES = 3  # in a seed
COLUMNS = "(n INT PRIMARY KEY, tag BIGINT, v INT DEFAULT 0)"
ROWS = 6000  # so that a copy lasts for several statements of other sessions
PARTITIONS = ("PARTITION BY HASH (n) PARTITIONS 2", "PARTITION BY KEY (n) PARTITIONS 3",
              "PARTITION BY RANGE (n) (PARTITION p0 VALUES LESS THAN (3000), PARTITION p1 VALUES LESS THAN MAXVALUE)")
CHANGES = ("MODIFY v BIGINT", "MODIFY v BIGINT", "FORCE, ALGORITHM=COPY", "ADD CHECK (v >= 0)", "ADD KEY (v)",
           "REMOVE PARTITIONING", "PARTITION BY HASH (n) PARTITIONS 4", "MODIFY tag DECIMAL(20), LOCK=NONE",
           "MODIFY v BIGINT, LOCK=SHARED", "ADD w INT, ALGORITHM=COPY, LOCK=DEFAULT", "FORCE")


class Script:
    """Session i runs on node i, and session NODES + i writes beside it."""

    def __init__(self, rng: random.Random, case: Case) -> None:
        self.rng, self.case = rng, case
        self.numbers = itertools.count(ROWS + 1)
        self.family = ""
        self.origin = 0

    def table(self, rows: int, options: str = "") -> str:
        name = f"t{next(self.numbers)}"
        self.case.setup.append(f"CREATE TABLE {name} {COLUMNS} {options}")
        if rows:
            self.case.setup.append(f"INSERT INTO {name} (n, tag) SELECT seq, 0 FROM seq_1_to_{rows}")
        return name

    def sql(self, text: str, session: int | None = None, control: str = "", wait: bool = True) -> Step:
        return Step(self.origin if session is None else session, text, self.family, wait, control)

    def insert(self, table: str, session: int, wait: bool = True) -> Step:
        tag = next(self.numbers)
        return Step(session, f"INSERT INTO {table} (n, tag) VALUES ({tag}, {tag})", self.family, wait, tag=tag,
                    effects=[[table, tag, tag]])

    def write(self, table: str, session: int) -> Step:
        """It does not hold up the other sessions."""
        tag, row = next(self.numbers), self.rng.randint(1, ROWS)
        return self.rng.choice([
            self.insert(table, session, wait=False),
            Step(session, f"UPDATE {table} SET tag = {tag} WHERE n = {row}", self.family, tag=tag),
            Step(session, f"DELETE FROM {table} WHERE n = {row}", self.family)])


def partition_copies(s: Script) -> Iterator[Step]:
    """An ALTER TABLE of a partitioned table, while sessions on all nodes write to it."""
    table = s.table(ROWS, s.rng.choice(PARTITIONS))
    writers = [NODES + node for node in range(NODES)]
    yield from (s.sql("DO 0", session) for session in [s.origin, *writers])  # connects
    yield s.sql(f"ALTER TABLE {table} {s.rng.choice(CHANGES)}", control="implicit", wait=False)
    for _ in range(6):
        for session in writers:
            ending = s.rng.choice(["", "commit", "rollback", "rollback", "rollback"])
            yield s.sql(f"DO SLEEP({s.rng.choice([0.005, 0.01, 0.02])})", session, wait=False)
            if ending:
                yield s.sql("BEGIN", session, "implicit", wait=False)
            yield s.write(table, session)
            if ending:
                yield s.sql(ending.upper(), session, ending, wait=False)
    yield from (s.sql("DO 0", session) for session in [s.origin, *writers])


def imports(s: Script) -> Iterator[Step]:
    """A dump that is loaded with --force. InnoDB fills its empty tables without an undo record for each row."""
    tables = [s.table(s.rng.choice([0, 0, 0, 3])) for _ in range(2)]
    unique, foreign = s.rng.choice([(0, 0), (0, 0), (0, 0), (0, 1), (1, 0)])
    autocommit = int(s.case.seed) % 4 // 3
    yield s.sql(f"SET unique_checks = {unique}, foreign_key_checks = {foreign}, autocommit = {autocommit}")
    for _ in range(s.rng.randint(3, 7)):
        table, n = s.rng.choice(tables), next(s.numbers)
        failing = [f"INSERT INTO {table} (n) VALUES ({n}), ({n})", f"INSERT INTO {table} (n) VALUES ({n}), (NULL)",
                   f"INSERT INTO {table} (n, v) VALUES ({n}, (SELECT seq FROM seq_1_to_2))",
                   f"INSERT INTO {table} (n, v) SELECT {n} + seq * 100000, POW(70000, seq) FROM seq_1_to_2"]
        others = [s.sql("SET unique_checks = 1"), s.sql(f"SELECT COUNT(*) FROM {table}"),
                  s.sql("SAVEPOINT a", control="savepoint a"), s.sql("ROLLBACK TO a", control="rollback_to a")]
        yield s.rng.choice([s.insert(table, s.origin), s.insert(table, s.origin), s.sql(s.rng.choice(failing)),
                            s.sql(s.rng.choice(failing)), s.rng.choice(others)])
    yield s.sql("COMMIT", control="commit")
    yield s.sql("SET unique_checks = 1, foreign_key_checks = 1, autocommit = 1")


def writing_functions(s: Script) -> Iterator[Step]:
    """CREATE TABLE ... SELECT calls a function that writes, and usually fails afterwards."""
    table, tag = s.table(4), next(s.numbers)
    write = s.rng.choice([f"UPDATE {table} SET tag = {tag} WHERE n = i", f"DELETE FROM {table} WHERE n = i",
                          f"INSERT INTO {table} (n, tag) VALUES ({ROWS} + i, {tag})"])
    s.case.setup += [f"CREATE FUNCTION f{tag} (i INT) RETURNS INT BEGIN {write}; RETURN i; END",
                     f"CREATE VIEW v{tag} AS SELECT f{tag}(seq) AS n FROM seq_1_to_4"]
    source = s.rng.choice([f"(SELECT f{tag}(seq) AS n FROM seq_1_to_4) d", f"v{tag}"])
    columns, value = s.rng.choice([("(n INT PRIMARY KEY)", "LEAST(n, 2)"), ("(n INT NOT NULL)", "NULLIF(n, 3)"),
                                   ("(n INT CHECK (n < 3))", "n"), ("(n INT PRIMARY KEY)", "n")])
    verb = s.rng.choice(["CREATE", "CREATE", "CREATE OR REPLACE", "CREATE TEMPORARY"])
    yield s.sql(f"{verb} TABLE x{tag} {columns} SELECT {value} AS n FROM {source}", control="implicit")


AREAS: dict[str, Callable[[Script], Iterator[Step]]] = {
    episode.__name__: episode for episode in (partition_copies, imports, writing_functions)}


def generate(seed: int, steps: int, add: list[str], without: list[str], with_conditions: bool) -> Case:
    """`steps` is the number of episodes. It has no conditions."""
    rng = random.Random(f"undone {seed}")
    areas = sorted((AREAS.keys() & add or set(AREAS)) - set(without))
    places = [{"node": i % NODES, "user": None} for i in range(2 * NODES)]
    case = Case(seed, areas, seed // BINLOG_RUN % 2 == 1, [], places, [])
    script = Script(rng, case)
    for number, area in enumerate(rng.choices(areas, k=steps), 1):
        script.family, script.origin = area, rng.randrange(NODES)
        case.steps += [*AREAS[area](script), Step(0, "", area, wait=True, fault=f"compare {number}")]
    return case
