"""Draws the workload `grants`: writes to the grant tables, inside and outside transactions.

One that gets OK is on all nodes at once, whatever becomes of its transaction. It commits no other write.
"""
import itertools
import random
from collections.abc import Callable, Iterator

from .case import ACCOUNT_PREFIX, BINLOG_RUN, COUNTER, DATABASE, GRANTEE, PASSWORD, Case, Step

NODES = 3
EPISODES = 8  # in a seed
SHARED = 1  # the account whose counter all sessions raise
USER = f"{ACCOUNT_PREFIX}plain"
DB, ACCOUNTS = "mysql.db", "mysql.global_priv"


class Script:
    """Session i is the administrator's on node i, and session NODES + i is that of an account with few privileges."""

    def __init__(self, rng: random.Random) -> None:
        self.rng = rng
        self.numbers = itertools.count(SHARED + 1)
        self.rows: dict[tuple[int, str], list[int]] = {}  # those that a session has inserted into a table
        self.family = ""
        self.session = 0

    def sql(self, text: str, control: str = "") -> Step:
        return Step(self.session, text, self.family, True, control)

    def draw(self, table: str, may_use_view: bool = True) -> tuple[str, list[int], int, list[list[object]]]:
        """Returns a write with {} for its values, those values, its tag and its effects."""
        rows = self.rows.setdefault((self.session, table), [])
        tag = next(self.numbers)
        number, mark = ("Db", "Host") if table == DB else ("Host", "Priv")
        value = "{}" if table == DB else "JSON_OBJECT('tag', {} + 0, 'v', 0, 'secret', PASSWORD('a''b'))"
        if not rows or self.rng.random() < 0.4:
            rows.append(tag)
            verb = self.rng.choice(["INSERT", "INSERT IGNORE", "REPLACE"])
            return (f"{verb} INTO {table} (User, {number}, {mark}) VALUES ('{GRANTEE}', {{}}, {value})",
                    [tag, tag], tag, [[table, tag, tag]])
        row, where = self.rng.choice(rows), f"WHERE User = '{GRANTEE}' AND {number} = CONCAT({{}})"
        if self.rng.random() < 0.6:
            return f"UPDATE {table} SET {mark} = {value} {where}", [tag, row], tag, [[table, row, tag]]
        target = "mysql.user" if table == ACCOUNTS and may_use_view and self.rng.random() < 0.5 else table
        return f"DELETE FROM {target} {where}", [row], 0, [[table, row, None]]

    def write(self, table: str = "", is_allowed: bool = True) -> Iterator[Step]:
        """Sends the values in the text, in user variables or as parameters."""
        text, values, tag, effects = self.draw(table or self.rng.choice([DB, ACCOUNTS]), not table)
        form = self.rng.choice(["text", "variables", "prepared", "immediate"])
        literals = [self.rng.choice(["{}", "'{}'"]).format(value) for value in values]
        quoted = "'{}'".format(text.format("?", "?").replace("'", "''"))
        if form == "variables":
            yield self.sql("SET " + ", ".join(f"@v{i} = {literal}" for i, literal in enumerate(literals)))
        if form == "prepared":
            yield self.sql(f"PREPARE s FROM {quoted}")
        text = {"text": text.format(*literals), "variables": text.format("@v0", "@v1"),
                "prepared": f"EXECUTE s USING {', '.join(literals)}",
                "immediate": f"EXECUTE IMMEDIATE {quoted} USING {', '.join(literals)}"}[form]
        yield Step(self.session, text, self.family, True, "at_once", tag, effects, portable=is_allowed)


def alone(s: Script) -> Iterator[Step]:
    for _ in range(4):
        yield from s.write()


def transactions(s: Script) -> Iterator[Step]:
    """Writes to InnoDB and to the grant tables follow each other in any order."""
    yield s.sql(s.rng.choice(["BEGIN", "SET autocommit = 0"]))
    has_written = False
    for kind in s.rng.choices(["read", "row", "grant"], [1, 2, 3], k=5):
        if kind == "read":
            yield s.sql("SELECT COUNT(*) FROM items")
        elif kind == "row":
            tag, has_written = next(s.numbers), True
            yield Step(s.session, f"INSERT INTO items (n, tag) VALUES ({tag}, {tag})", s.family, True, tag=tag,
                       effects=[["items", tag, tag]])
        else:
            yield from s.write(is_allowed=not has_written)
    ending = s.rng.choice(["commit", "rollback"])
    yield s.sql(ending.upper(), ending)
    yield s.sql("SET autocommit = 1")


def locked(s: Script) -> Iterator[Step]:
    table = s.rng.choice([DB, ACCOUNTS])
    yield s.sql(f"LOCK TABLES {table} WRITE", "implicit")
    for _ in range(3):
        yield from s.write(table)
    yield s.sql("UNLOCK TABLES", "implicit")


def races(s: Script) -> Iterator[Step]:
    """All nodes raise one counter and stamp one row at once, beside account statements."""
    for i in range(12):
        tag = next(s.numbers)
        if i % 4 == 3:
            yield Step(i % NODES, f"CREATE USER {ACCOUNT_PREFIX}r{tag}", s.family, control="implicit")
        else:
            yield Step(i % NODES, f"UPDATE {ACCOUNTS} SET Priv = JSON_SET(Priv, '$.tag', {tag}, '$.at', NOW(6), '$.v', "
                       f"JSON_VALUE(Priv, '$.v') DIV 1 + 1) WHERE User = '{GRANTEE}' AND Host = '{SHARED}'",
                       s.family, False, "at_once", tag, [[ACCOUNTS, SHARED, COUNTER]], portable=True)
    # The comparison awaits only a session whose last step waits.
    yield from (Step(session, "DO 0", s.family, True) for session in range(NODES))


def unrepeatable(s: Script) -> Iterator[Step]:
    """Each node would store its own value."""
    value = s.rng.choice(["UUID()", "RAND()", "@@port", "CONNECTION_ID()", "own()", "(SELECT MAX(ID) FROM "
                          "information_schema.PROCESSLIST)", "SYSDATE(6)", "LAST_INSERT_ID()"])
    tag = next(s.numbers)
    yield Step(s.session, f"INSERT INTO {ACCOUNTS} VALUES ({tag}, '{GRANTEE}', "
               f"JSON_OBJECT('tag', {tag}, 'own', {value}))", s.family, True, "at_once", tag, [[ACCOUNTS, tag, tag]])


def unprivileged(s: Script) -> Iterator[Step]:
    """The server finds some missing privileges only after the statement has its place in the order."""
    tag = next(s.numbers)
    text = s.rng.choice([f"INSERT INTO {DB} (User, Db, Host) VALUES ('{GRANTEE}', {tag}, {tag})",
                         f"UPDATE {DB} SET Host = {tag} WHERE User = '{GRANTEE}'",
                         f"DELETE FROM mysql.user WHERE User = '{GRANTEE}'"])
    yield Step(NODES + s.session, text, s.family, True, "at_once", tag)


AREAS: dict[str, Callable[[Script], Iterator[Step]]] = {episode.__name__: episode for episode in (
    alone, transactions, locked, races, unrepeatable, unprivileged)}
WEIGHTS = {"transactions": 4, "alone": 2}


def generate(seed: int, steps: int, add: list[str], without: list[str], with_conditions: bool) -> Case:
    """`steps` is the number of episodes. It has no conditions."""
    rng = random.Random(f"grants {seed}")
    areas = sorted((AREAS.keys() & add or set(AREAS)) - set(without))
    places = [{"node": i % NODES, "user": USER if i >= NODES else None} for i in range(2 * NODES)]
    case = Case(seed, areas, seed // BINLOG_RUN % 2 == 1, [
        "CREATE TABLE items (n INT PRIMARY KEY, tag BIGINT, v INT DEFAULT 0) ENGINE=InnoDB",
        "CREATE FUNCTION own () RETURNS TEXT NO SQL RETURN UUID()",
        f"CREATE USER {USER} IDENTIFIED BY '{PASSWORD}'", f"GRANT SELECT ON {DATABASE}.* TO {USER}",
        f"GRANT SELECT (User), INSERT (User), UPDATE (Select_priv) ON {DB} TO {USER}"], places, [])
    script = Script(rng)
    case.steps.append(Step(0, f"INSERT INTO {ACCOUNTS} VALUES ({SHARED}, '{GRANTEE}', JSON_OBJECT('tag', 0, 'v', 0))",
                           "races", True, "at_once", portable=True))
    for number, area in enumerate(rng.choices(areas, [WEIGHTS.get(area, 1) for area in areas], k=steps), 1):
        script.family, script.session = area, rng.randrange(NODES)
        case.steps += [*AREAS[area](script), Step(0, "", area, wait=True, fault=f"compare {number}")]
    return case
