"""Draws DDL for the time between two races. It changes what the provider has to know about tables."""
from . import catalog, contents, footprints
from .case import DATABASES
from .contents import insert

KINDS = {"add_foreign_key": 8, "drop_foreign_key": 2, "add_unique": 3, "add_index": 1, "drop_index": 2, "rename": 2,
         "create_again": 2, "change_versioning": 1, "rebuild": 1}


class Changer:
    """A method that is named in KINDS returns statements, or nothing if its kind does not suit the table.

    The server may refuse a statement, as when a foreign key needs the index that it would drop.
    """

    def __init__(self, random, features, postponed):
        self.random, self.features = random, features
        self.absent = postponed  # the foreign keys that the rows obey, but that do not exist now
        self.tables = self.rows = None
        self.names = 0

    def draw(self, tables, rows):
        self.tables, self.rows = tables, rows
        while True:
            table = self.random.choice([each for name, each in tables.items() if name not in ("audit", "total")])
            kind, = self.random.choices(list(KINDS), KINDS.values())
            if statements := getattr(self, kind)(table):
                return statements

    def new_name(self, prefix):
        self.names += 1
        return f"{prefix}{self.names}"

    def add_foreign_key(self, table):
        keys = [key for key in self.absent if key.child == table.name and key.parent in self.tables]
        if not keys:
            return None
        self.absent.remove(keys[0])
        in_place = self.random.choice(["", "SET STATEMENT foreign_key_checks = 0 FOR "])
        return [f"{in_place}ALTER TABLE {table.name} ADD {keys[0].clause()}"]

    def drop_foreign_key(self, table):
        if not table.foreign_keys:
            return None
        self.absent.append(self.random.choice(table.foreign_keys))
        return [f"ALTER TABLE {table.name} DROP FOREIGN KEY {self.absent[-1].name}"]

    def some_columns(self, table):
        names = [name for name in table.columns if not table.is_blob(name) and name != "v"]
        return self.random.sample(names, min(len(names), self.random.randint(1, 2)))

    def add_unique(self, table):
        columns = self.some_columns(table)
        values = [footprints.values(row, columns) for row in contents.rows_of(self.rows, table.name)]
        if len(set(values)) < len(values):
            return None
        return [f"ALTER TABLE {table.name} ADD UNIQUE {self.new_name('i')} ({', '.join(columns)})"]

    def add_index(self, table):
        return [f"CREATE INDEX {self.new_name('i')} ON {table.name} ({', '.join(self.some_columns(table))})"]

    def drop_index(self, table):
        needed = [key.columns for key in table.foreign_keys]
        needed += [key.targets for key in catalog.foreign_keys(self.tables) + self.absent if key.parent == table.name]
        keys = [key for key in table.keys if key.kind != "PRIMARY"
                and not any(key.columns[:len(columns)] == columns for columns in needed)]
        return keys and [f"DROP INDEX {self.random.choice(keys).name} ON {table.name}"]

    def rename(self, table):
        if any(table.name in (key.child, key.parent) for key in self.absent):
            return None
        name = catalog.qualified(self.random.choice(DATABASES[:1] * 2 + DATABASES[1:]), self.new_name("renamed"))
        return [f"RENAME TABLE {table.name} TO {name}"]

    def create_again(self, table):
        """A child that is younger than the provider's knowledge of its parents."""
        rows = contents.rows_of(self.rows, table.name)
        if catalog.references_to(self.tables, table.name) or not rows:
            return None
        definition = f"CREATE TABLE {table.name} ({' '.join(table.definition.partition('(')[2].split())}"
        return [f"DROP TABLE {table.name}", definition, insert(table, rows)]

    def change_versioning(self, table):
        if "versioning" not in self.features or not any(key.kind == "PRIMARY" for key in table.keys):
            return None
        return [f"ALTER TABLE {table.name} {'DROP' if table.is_versioned else 'ADD'} SYSTEM VERSIONING"]

    def rebuild(self, table):
        return [f"ALTER TABLE {table.name} FORCE"]
