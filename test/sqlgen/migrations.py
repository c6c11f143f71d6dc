"""Families whose result only a single server can judge: equal nodes could all be wrong.

Each makes a table of its own, with few distinct values in no order, and changes it as a migration or a report does.
"""
from collections.abc import Iterator

from .actor import Actor, family
from .case import Step

KEYS = ["", "", "", ", KEY (b)", ", UNIQUE (n)", ", PRIMARY KEY (n)", ", PRIMARY KEY (n DESC)"]
OTHER_ENGINES = ("MyISAM", "Aria", "MEMORY")


def insert(a: Actor, name: str, count: int) -> Step:
    rows = [f"({a.rng.randrange(4)}, '{a.pick('x', 'y', 'X', 'z', '')}', "
            + a.pick("NULL", *(f"'2024-0{month}-01'" for month in range(1, 5)))
            + f", {a.rng.randrange(1, 100) * 1000 + a.tag()})" for _ in range(count)]
    return a.step(f"INSERT INTO {name} (a, b, d, n) VALUES {', '.join(rows)}")


def writes(a: Actor, name: str) -> Iterator[Step]:
    in_transaction = a.chance(0.4)
    if in_transaction:
        yield a.step("BEGIN")
    for _ in range(a.rng.randint(1, 3)):
        yield a.pick(insert(a, name, 1), insert(a, name, 3), a.step(f"DELETE FROM {name} ORDER BY n LIMIT 1"),
                     a.step(f"UPDATE {name} SET d = '2020-02-02' WHERE n % 3 = {a.rng.randrange(3)}"))
    if in_transaction:
        yield a.step(a.pick("COMMIT", "COMMIT", "ROLLBACK"))


def filled(a: Actor, name: str, options: str = "ENGINE=InnoDB", more: str = "") -> Iterator[Step]:
    yield a.step(f"CREATE TABLE {name} (a INT NOT NULL, b VARCHAR(9) NOT NULL, d DATE, n INT{more}{a.pick(*KEYS)}) "
                 + options)
    if a.chance(0.9):
        yield insert(a, name, a.pick(2, 5, 20))
        yield from writes(a, name)


def layout(a: Actor) -> str:
    return "ENGINE=InnoDB" + a.pick(*[""] * 5, " PARTITION BY HASH (n) PARTITIONS 3", " ROW_FORMAT=COMPACT")


def change(a: Actor, name: str, clause: str, verb: str = "ALTER") -> Iterator[Step]:
    """ALTER TABLE, at times with a clause that makes it fail or under a lock, and then a use of the table."""
    clause += a.pick(*[""] * 8, ", ALGORITHM=COPY", ", ALGORITHM=INPLACE", ", DROP absent", ", ADD CHECK (a < 3)")
    is_locked = a.chance(0.1)
    if is_locked:
        yield a.step(f"LOCK TABLES {name} WRITE")
    yield a.ddl(f"{verb} TABLE {name} {clause}")
    if is_locked:
        yield a.step("UNLOCK TABLES")
    yield a.step(f"SELECT a, b, d, n FROM {name} ORDER BY n, a")
    if a.chance(0.5):
        yield from writes(a, name)


@family("migration", weight=2)
def drop_duplicates(a: Actor) -> Iterator[Step]:
    name = f"m{a.tag()}"
    yield from filled(a, name, layout(a))
    key = f"ADD {a.pick('UNIQUE', 'UNIQUE', 'PRIMARY KEY')} ({a.pick('a', 'b', 'd', 'b, a', 'b(1)')})"
    yield from change(a, name, key + a.pick("", "", ", MODIFY d DATE NOT NULL"), "ALTER IGNORE")


@family("migration", weight=2)
def number_rows(a: Actor) -> Iterator[Step]:
    name = f"m{a.tag()}"
    yield from filled(a, name, layout(a))
    yield from change(a, name, a.pick(
        "ADD id INT AUTO_INCREMENT PRIMARY KEY", "ADD id BIGINT AUTO_INCREMENT PRIMARY KEY FIRST", "ADD id SERIAL",
        "ADD id INT AUTO_INCREMENT, ADD KEY (id)", "ADD id INT AUTO_INCREMENT UNIQUE, AUTO_INCREMENT=100",
        "ADD id INT AUTO_INCREMENT, ADD PRIMARY KEY (id, n)", "ADD id INT AUTO_INCREMENT UNIQUE, ORDER BY n"))


@family("migration")
def number_gaps(a: Actor) -> Iterator[Step]:
    """A column that has numbers in its first rows only becomes the key."""
    name = f"m{a.tag()}"
    yield from filled(a, name, layout(a), f", id BIGINT {a.pick('NULL', 'NOT NULL DEFAULT 0')}")
    yield a.step("SET @id = 0")
    yield a.step(f"UPDATE {name} SET id = (@id := @id + 1) LIMIT {a.pick(1, 2, 4)}")
    yield from change(a, name, f"{a.pick('MODIFY id', 'CHANGE id k')} BIGINT NOT NULL AUTO_INCREMENT "
                               + a.pick("PRIMARY KEY", "UNIQUE"))


@family("migration")
def convert_engine(a: Actor) -> Iterator[Step]:
    name, other = f"m{a.tag()}", a.pick(*OTHER_ENGINES)
    if a.chance(0.5):
        yield from filled(a, name, f"ENGINE={other}")
    else:
        yield from filled(a, name)
        yield a.ddl(f"ALTER TABLE {name} ENGINE={other}")
        if a.chance(0.3):
            yield from writes(a, name)
    yield a.ddl(f"ALTER TABLE {name} " + a.pick("ENGINE=InnoDB", "ENGINE 'innodb'", "ADD id SERIAL, ENGINE=InnoDB"))
    if a.chance(0.5):
        yield from writes(a, name)


@family("migration", weight=3)
def report_table(a: Actor) -> Iterator[Step]:
    source, name = f"m{a.tag()}", f"m{a.tag()}"
    yield from filled(a, source)
    select = a.pick(
        "SELECT l.n, r.b FROM {0} l LEFT JOIN {0} r ON r.n = l.n AND r.a > 1", "SELECT * FROM {0} WHERE a > 0",
        "SELECT r.n, l.a, l.d FROM {0} l RIGHT JOIN {0} r ON r.n = l.n + 1",
        "SELECT MIN(n) n, MAX(a) most, COUNT(*) c, AVG(a) mean FROM {0} GROUP BY b",
        "SELECT SUM(n) n, a FROM {0} GROUP BY a WITH ROLLUP", "SELECT n, b FROM {0} UNION SELECT -n, NULL FROM {0}",
        "SELECT n, (SELECT MAX(a) FROM {0}) most, NULL nothing, '' empty_text FROM {0}",
        "SELECT n, RANK() OVER (ORDER BY n) place, LAG(b) OVER (ORDER BY n) previous FROM {0}",
        "WITH c AS (SELECT DISTINCT n, a FROM {0}) SELECT l.n, c.a FROM {0} l LEFT JOIN c USING (n)",
        "SELECT n, IFNULL(d, b) x, a / 3 third, a * 1e0 f, d + INTERVAL 1 DAY later, JSON_ARRAY(b) j FROM {0}")
    is_scratch = a.chance(0.15)
    yield a.ddl(f"CREATE {a.pick('TABLE', 'OR REPLACE TABLE', 'TABLE IF NOT EXISTS')} {name} "
                f"{a.pick('', '', '(KEY (n)) ', '(extra INT DEFAULT 3) ')}"
                f"ENGINE={a.pick(*OTHER_ENGINES) if is_scratch else 'InnoDB'} {select.format(source)}")
    yield a.step(f"SELECT * FROM {name}")
    yield a.ddl(f"DROP TABLE {name}" if is_scratch else a.pick(
        f"ALTER TABLE {name} ADD PRIMARY KEY (n)", f"CREATE INDEX by_n ON {name} (n)",
        f"RENAME TABLE {name} TO {name}_done", f"CREATE TABLE {name}_next LIKE {name}"))


@family("migration", weight=2)
def keep_history(a: Actor) -> Iterator[Step]:
    name, kind = f"m{a.tag()}", a.pick("", "TIMESTAMP(6)", "BIGINT UNSIGNED")
    period = f", s {kind} AS ROW START INVISIBLE, e {kind} AS ROW END INVISIBLE, PERIOD FOR SYSTEM_TIME (s, e)"
    yield from filled(a, name, "ENGINE=InnoDB WITH SYSTEM VERSIONING", period if kind else "")
    yield a.step("SET system_versioning_alter_history = KEEP")
    yield a.ddl(a.pick(f"RENAME TABLE {name} TO aside, aside TO {name}", f"ALTER TABLE {name} ADD c INT DEFAULT 4",
                       f"ALTER TABLE {name} DROP SYSTEM VERSIONING", f"DELETE HISTORY FROM {name}",
                       f"ALTER IGNORE TABLE {name} ADD UNIQUE (a)", f"ALTER TABLE {name} ADD id SERIAL"))
    yield from writes(a, name)
    yield a.step(f"SELECT a, b, d, n FROM {name} FOR SYSTEM_TIME ALL")


@family("migration")
def tear_down(a: Actor) -> Iterator[Step]:
    """Drops a table and what depends on it, in any order."""
    name = f"m{a.tag()}"
    yield from filled(a, name)
    yield a.ddl(f"CREATE TRIGGER {name}_t BEFORE INSERT ON {name} FOR EACH ROW SET NEW.a = NEW.a + 1")
    yield a.ddl(f"CREATE VIEW {name}_v AS SELECT a, b, d, n FROM {name}")
    yield insert(a, f"{name}_v", 2)
    for kind, suffix in a.rng.sample([("TABLE", ""), ("TRIGGER", "_t"), ("VIEW", "_v")], 3):
        yield a.ddl(f"DROP {kind} {a.pick('', 'IF EXISTS ')}{name}{suffix}")
