"""The tables of a case as the server describes them, so that a replay file needs nothing but SQL."""
import re
from dataclasses import dataclass, field

from harness.node import query

from .case import DATABASES

COLUMN = re.compile(r"`(\w+)` (\w+)(.*)")
KEY = re.compile(r"(PRIMARY |UNIQUE |FULLTEXT )?KEY (?:`(\w+)` )?\((.*)\)( USING HASH)?")
KEY_PART = re.compile(r"`(\w+)`(?:\((\d+)\))?( WITHOUT OVERLAPS)?")
FOREIGN_KEY = re.compile(r"CONSTRAINT `(\w+)` FOREIGN KEY \((.*?)\) REFERENCES (?:`(\w+)`\.)?`(\w+)` \((.*?)\)(.*)")
PERIOD = re.compile(r"PERIOD FOR `\w+` \((.*)\)")


@dataclass
class Column:
    type: str
    is_nullable: bool
    sources: tuple  # the columns that a generated one is computed from
    has_weights: bool  # its collation is one of the Unicode Collation Algorithm


@dataclass
class Key:
    name: str
    kind: str  # PRIMARY, UNIQUE, FULLTEXT, or empty
    columns: tuple  # without the period
    prefixes: dict
    has_period: bool
    is_hash: bool

    @property
    def is_unique(self):
        return self.kind in ("PRIMARY", "UNIQUE")


@dataclass
class ForeignKey:
    name: str
    child: str
    columns: tuple
    parent: str
    targets: tuple
    actions: str

    def clause(self):
        # Without a database, the server would look for the parent in that of the child.
        database = f"{DATABASES[0]}." if "." in self.child and "." not in self.parent else ""
        return (f"CONSTRAINT {self.name} FOREIGN KEY ({', '.join(self.columns)}) "
                f"REFERENCES {database}{self.parent} ({', '.join(self.targets)}){self.actions}")

    def cascades(self):
        return "CASCADE" in self.actions or "SET NULL" in self.actions


@dataclass
class Table:
    name: str  # with its database, unless that is the default one
    definition: str
    columns: dict = field(default_factory=dict)
    keys: list = field(default_factory=list)
    foreign_keys: list = field(default_factory=list)
    period: tuple = ()

    @property
    def is_versioned(self):
        return "WITH SYSTEM VERSIONING" in self.definition

    def is_blob(self, name):
        return name in self.columns and self.columns[name].type.endswith(("text", "blob"))

    def writable(self, names=None):
        """Those columns, or all, with each generated one replaced by its sources."""
        return list(dict.fromkeys(source for name in names or self.columns
                                  for source in self.columns[name].sources or [name]))


def names_in(text):
    return tuple(re.findall(r"`(\w+)`", text))


def qualified(database, name):
    return name if database == DATABASES[0] else f"{database}.{name}"


def parse(database, name, definition):
    table = Table(qualified(database, name), definition)
    for line in (line.strip().rstrip(",") for line in definition.splitlines()):
        if found := COLUMN.match(line):
            table.columns[found[1]] = Column(found[2], "NOT NULL" not in line, names_in(found[3]),
                                             "_unicode_" in line or "_uca1400_" in line)
        elif found := KEY.match(line):
            parts = KEY_PART.findall(found[3])
            table.keys.append(Key(found[2] or "PRIMARY", (found[1] or "").strip(),
                                  tuple(column for column, _, period in parts if not period),
                                  {column: int(length) for column, length, _ in parts if length},
                                  "WITHOUT OVERLAPS" in line, bool(found[4])))
        elif found := FOREIGN_KEY.match(line):
            table.foreign_keys.append(ForeignKey(found[1], table.name, names_in(found[2]),
                                                 qualified(found[3] or database, found[4]), names_in(found[5]),
                                                 found[6]))
        elif found := PERIOD.match(line):
            table.period = names_in(found[1])
    return table


def read(connection):
    """The tables by name."""
    tables = [parse(database, name, query(connection, f"SHOW CREATE TABLE {database}.{name}")[0][1])
              for database in DATABASES for name, in sorted(query(connection, f"SHOW TABLES FROM {database}"))]
    return {table.name: table for table in tables}


def foreign_keys(tables):
    return [key for table in tables.values() for key in table.foreign_keys]


def references_to(tables, name):
    return [key for key in foreign_keys(tables) if key.parent == name]
