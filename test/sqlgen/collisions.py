"""Tables whose keys take so few values that rows collide, and the families that write them.

In the tables of `table`, a row's number determines all its keys. Here each column is drawn by itself, so one row can
meet several others, in any unique key and in another spelling. No model knows which rows such a table should have.
"""
import random
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

from .actor import Actor, family
from .case import Step
from .columns import among, text

KEYS = 12
STAY = 120  # about so many writes in a row go to one table
# Many of these are equal under some collation: by case, accents, trailing spaces or expansions.
SPELLINGS = ["a", "A", "a ", "\u00e4", "b", "B  ", "ss", "\u00df", "", " ", "ab", "aB", "\u00e9", "e", "zz", "z"]
COLLATED = ["VARCHAR(10) COLLATE utf8mb4_general_ci", "VARCHAR(10) COLLATE utf8mb4_unicode_ci",
            "VARCHAR(10) COLLATE utf8mb4_uca1400_as_cs", "VARCHAR(10) COLLATE utf8mb4_unicode_nopad_ci",
            "VARCHAR(10) COLLATE utf8mb4_bin", "VARCHAR(10) COLLATE latin1_swedish_ci",
            "CHAR(10) COLLATE utf8mb4_unicode_ci", "CHAR(10) COLLATE latin1_swedish_ci", "VARBINARY(10)"]
DATA_FILE = "./sqlgen.tsv"  # in the data directory, because DROP DATABASE fails at a file in its own

Draw = Callable[[random.Random], str]
Kind = tuple[str, Draw]  # a column's type and its values


def key(rng: random.Random) -> str:
    return str(rng.randint(1, KEYS))


def spelling(rng: random.Random) -> str:
    return text(rng.choice(SPELLINGS))


def long_spelling(rng: random.Random) -> str:
    return text(rng.choice(SPELLINGS) + rng.choice(SPELLINGS) + "x" * rng.choice([0, 1, 50]))


def or_null(draw: Draw, share: float = 0.25) -> Draw:
    return lambda rng: "NULL" if rng.random() < share else draw(rng)


NUMBER, NULLABLE = ("INT NOT NULL", key), ("INT", or_null(key))
SERIAL = ("INT NOT NULL AUTO_INCREMENT", or_null(key, 0.7))
NAME = ("VARCHAR(10) COLLATE utf8mb4_general_ci", or_null(lambda rng: f"'n{key(rng)}'"))
TEXT = "TEXT COLLATE utf8mb4_general_ci"


@dataclass
class Contended:
    """A table. Like all others, it has the columns n and tag, which the oracle reads."""
    name: str
    columns: dict[str, Kind]
    clauses: str = ""
    options: str = ""
    after: tuple[str, ...] = ()  # statements that complete it

    def __post_init__(self) -> None:
        self.columns = {**self.columns, "n": NUMBER}

    def create(self) -> list[str]:
        parts = [*(f"{name} {sql}" for name, (sql, _) in self.columns.items()), "tag BIGINT DEFAULT 0", self.clauses]
        return [f"CREATE TABLE {self.name} ({', '.join(filter(None, parts))}) ENGINE=InnoDB {self.options}".strip(),
                *self.after]

    def pair(self, rng: random.Random) -> tuple[str, str]:
        """A column and a value for it."""
        name = rng.choice([*self.columns, *(name for name in self.columns if name != "n")])
        return name, self.columns[name][1](rng)

    def condition(self, rng: random.Random) -> str:
        name, value = self.pair(rng)
        return f"{name} IS NULL" if value == "NULL" else f"{name} {rng.choice('====<>')} {value}"

    def rows(self, rng: random.Random) -> str:
        """The clauses of an UPDATE or DELETE that choose its rows."""
        either = " OR ".join(self.condition(rng) for _ in range(rng.choice([1, 1, 1, 2])))
        order = rng.choice(["", "", f" ORDER BY {rng.choice(list(self.columns))}{rng.choice(['', ' DESC'])}"])
        return f"WHERE {either}{order}{rng.choice(['', '', ' LIMIT 1', ' LIMIT 3'])}"

    def change(self, rng: random.Random, tag: int) -> str:
        name, value = self.pair(rng)
        if self.columns[name][0].startswith("INT") and rng.random() < 0.3:
            value = f"{name} % {KEYS} + 1"
        return f"{name} = {value}, tag = {tag}"

    def insert(self, rng: random.Random, tag: int, verb: str = "INSERT") -> str:
        rows = [f"({', '.join(draw(rng) for _, draw in self.columns.values())}, {tag})"
                for _ in range(rng.choice([1, 1, 1, 2, 3]))]
        return f"{verb} INTO {self.name} ({', '.join(self.columns)}, tag) VALUES {', '.join(rows)}"

    def statement(self, rng: random.Random, tag: int) -> str:
        returning = rng.choice(["", "", "", " RETURNING n"])
        return rng.choice([
            *(self.insert(rng, tag, verb) + returning for verb in ("INSERT", "INSERT", "INSERT IGNORE", "REPLACE")),
            f"{self.insert(rng, tag)} ON DUPLICATE KEY UPDATE {self.change(rng, tag)}",
            *(f"{verb} {self.name} SET {self.change(rng, tag)} {self.rows(rng)}"
              for verb in ("UPDATE", "UPDATE", "UPDATE IGNORE")),
            f"DELETE FROM {self.name} {self.rows(rng)}{returning}",
            f"DELETE FROM {self.name} WHERE {' <=> '.join(self.pair(rng))}"])


def refers(column: str, parent: str, actions: str = "") -> str:
    return f"FOREIGN KEY ({column}) REFERENCES {parent} {actions}".strip()


def trigger(table: str, when: str, body: str) -> str:
    return f"CREATE TRIGGER {table}_{when.split()[1].lower()} {when} ON {table} FOR EACH ROW {body}"


BY_ID = "PRIMARY KEY (id)"
AREAS = {
    "references": [
        Contended("parent", {"id": NUMBER, "name": NAME}, f"{BY_ID}, UNIQUE (name)"),
        Contended("child", {"id": SERIAL, "up": NULLABLE},
                  f"{BY_ID}, {refers('up', 'parent (id)', 'ON DELETE CASCADE ON UPDATE CASCADE')}"),
        Contended("grandchild", {"id": SERIAL, "up": NUMBER},
                  f"{BY_ID}, {refers('up', 'child (id)', 'ON DELETE CASCADE')}"),
        Contended("lodger", {"id": NUMBER, "up": NULLABLE, "name": NAME},
                  f"{BY_ID}, {refers('up', 'parent (id)', 'ON DELETE SET NULL ON UPDATE SET NULL')}, "
                  + refers("name", "parent (name)", "ON DELETE SET NULL ON UPDATE CASCADE")),
        Contended("restricting", {"id": NUMBER, "up": NUMBER}, f"{BY_ID}, {refers('up', 'parent (id)')}"),
        Contended("tree", {"id": NUMBER, "up": ("INT", or_null(key, 0.5))},
                  f"{BY_ID}, {refers('up', 'tree (id)', 'ON DELETE CASCADE')}")],
    "unique_keys": [
        Contended("many_keys", {"id": SERIAL, "a": NUMBER, "b": NULLABLE, "c": NULLABLE, "d": NULLABLE},
                  f"{BY_ID}, UNIQUE (a), UNIQUE (b), UNIQUE (c, d)"),
        Contended("no_primary", {"a": NUMBER, "b": NULLABLE}, "UNIQUE (a), UNIQUE (b)"),
        Contended("only_nullable", {"a": NULLABLE, "b": NULLABLE}, "UNIQUE (a, b)")],
    "equal_rows": [
        Contended("heap", {"b": (COLLATED[0], or_null(spelling))}),
        Contended("indexed", {"a": NULLABLE, "b": NUMBER}, "KEY (a), KEY (b)")],
    "collations": [
        *(Contended(f"collated{i}", {"id": (sql, spelling)}, BY_ID) for i, sql in enumerate(COLLATED)),
        Contended("collated_pairs", {"k": (COLLATED[1], spelling), "l": (COLLATED[5], or_null(spelling)),
                                     "a": ("INT", lambda rng: str(rng.randrange(3)))},
                  "PRIMARY KEY (k, a), UNIQUE (l, a)")],
    "long_keys": [
        Contended("prefixed", {"id": NUMBER, "t": (TEXT, or_null(long_spelling)), "b": ("BLOB", or_null(long_spelling)),
                               "c": ("VARCHAR(200) COLLATE utf8mb4_general_ci", or_null(long_spelling))},
                  f"{BY_ID}, UNIQUE (t(3)), UNIQUE (b(3)), UNIQUE (c(3))"),
        Contended("hashed", {"id": NUMBER, "t": (TEXT, or_null(spelling))}, f"{BY_ID}, UNIQUE (t)")],
    "derived_rows": [
        Contended("descending", {"a": NUMBER, "b": NUMBER}, "g INT AS (a * 100 + b) VIRTUAL, s INT AS (n % 7) STORED, "
                  "PRIMARY KEY (a DESC, b), UNIQUE (g), KEY (s)"),
        Contended("watched", {"id": NUMBER}, BY_ID, after=(
            "CREATE TABLE changes (id SERIAL PRIMARY KEY, n INT, at TIMESTAMP(6) DEFAULT NOW(6), u CHAR(36))",
            "CREATE TABLE totals (n INT PRIMARY KEY, v INT)",
            trigger("watched", "AFTER INSERT", "INSERT INTO changes (n, u) VALUES (NEW.id, UUID())"),
            trigger("watched", "BEFORE UPDATE",
                    "INSERT INTO totals VALUES (NEW.id, 1) ON DUPLICATE KEY UPDATE v = v + 1"),
            trigger("watched", "AFTER DELETE", "DELETE FROM totals WHERE n = OLD.id"))),
        Contended("by_range", {"a": NUMBER, "b": NUMBER}, "PRIMARY KEY (a, b)", "PARTITION BY RANGE (a) (PARTITION p0 "
                  "VALUES LESS THAN (4), PARTITION p1 VALUES LESS THAN (8), PARTITION p2 VALUES LESS THAN MAXVALUE)"),
        Contended("by_hash", {"a": NULLABLE}, "UNIQUE (a)", "PARTITION BY HASH (a) PARTITIONS 3"),
        Contended("versioned", {"id": NUMBER}, BY_ID, "WITH SYSTEM VERSIONING")],
    "joins": [
        Contended("one", {"id": SERIAL, "k": NULLABLE}, f"{BY_ID}, UNIQUE (k)",
                  after=("CREATE VIEW some_of_one AS SELECT k, n, tag FROM one WHERE n < 7",)),
        Contended("two", {"id": NUMBER, "t": ("VARCHAR(30)", among("RAND()", "UUID_SHORT()"))}, BY_ID,
                  after=("CREATE PROCEDURE move_row(a INT, b BIGINT) BEGIN INSERT INTO two (id, n) VALUES (a, a) "
                         "ON DUPLICATE KEY UPDATE t = b; DELETE FROM one WHERE k = a; END",))],
}


def setup(rng: random.Random, features: Iterable[str]) -> Iterator[str]:
    """Creates and fills the tables of the areas among these features."""
    for table in (table for area, tables in AREAS.items() if area in features for table in tables):
        yield from table.create()
        yield from (table.insert(rng, 0, "INSERT IGNORE") for _ in range(2))


@family("dml", "collisions", 120)
def collide(a: Actor) -> Iterator[Step]:
    """Most statements go to the area and the table that all sessions are at, which the shared tags tell."""
    tag = a.tag()
    places = [(area, table) for area, tables in AREAS.items() if area in a.features for table in tables]
    area, table = places[tag // STAY % len(places)]
    if a.chance(0.6 if area == "references" else 0.1):
        table = a.pick(*AREAS[area])
    if area == "equal_rows":
        tag = 0  # a tag would make the rows differ
    yield a.write(table.statement(a.rng, tag), tag)


@family("dml", "references", 3)
def refer_to_generated_ids(a: Actor) -> Iterator[Step]:
    tag = a.tag()
    yield a.write(f"INSERT INTO grandchild (up, n, tag) SELECT id, n, {tag} FROM child WHERE n = {key(a.rng)} "
                  "ORDER BY id LIMIT 3", tag)


@family("dml", "joins", 15)
def use_two_tables(a: Actor) -> Iterator[Step]:
    tag, k = a.tag(), key(a.rng)
    yield a.write(a.pick(
        f"INSERT IGNORE INTO two (id, n, t, tag) SELECT k, n, UUID_SHORT(), {tag} FROM one WHERE k < {k}",
        f"INSERT INTO one (k, n, tag) SELECT id, n, {tag} FROM two WHERE id = {k}",
        f"UPDATE one, two SET one.n = two.n, two.tag = {tag} WHERE one.k = two.id AND two.id < {k}",
        f"DELETE one, two FROM one JOIN two ON one.k = two.id WHERE two.id = {k}",
        f"UPDATE some_of_one SET n = n + 1, tag = {tag} WHERE k = {k}", f"CALL move_row({k}, {tag})",
        f"SELECT * FROM one WHERE k = {k} FOR UPDATE", f"SELECT * FROM two WHERE id < {k} LOCK IN SHARE MODE"), tag)


@family("dml", "joins")
def load_file(a: Actor) -> Iterator[Step]:
    tag = a.tag()
    yield a.step(f"SELECT seq, seq FROM seq_1_to_8 INTO OUTFILE '{DATA_FILE}'")  # fails once the node has the file
    yield a.step(f"LOAD DATA INFILE '{DATA_FILE}' REPLACE INTO TABLE two (id, n) SET tag = {tag}", tag=tag)


@family("dml", "joins")
def copy_through_temporary_table(a: Actor) -> Iterator[Step]:
    yield from map(a.step, ("CREATE TEMPORARY TABLE copy (PRIMARY KEY (id)) SELECT id, n FROM two",
                            f"UPDATE copy SET n = {key(a.rng)}", "REPLACE INTO two (id, n) SELECT id, n FROM copy",
                            "DROP TEMPORARY TABLE copy"))


@family("session", "joins")
def try_xa(a: Actor) -> Iterator[Step]:
    """A node refuses XA, and the session must stay usable."""
    name = f"'x{a.tag()}'"
    yield from map(a.step, (f"XA START {name}", AREAS["joins"][0].insert(a.rng, 0), f"XA END {name}",
                            f"XA PREPARE {name}", f"XA COMMIT {name}"))


@family("session", "collisions", 3)
def reconnect(a: Actor) -> Iterator[Step]:
    """The server treats the first transaction of a connection in a way of its own."""
    yield a.step("KILL CONNECTION_ID()")
    yield a.step(f"SET wsrep_sync_wait = {a.pick(0, 0, 1, 7)}, wsrep_retry_autocommit = {a.pick(0, 1, 4)}")
