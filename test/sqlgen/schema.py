"""Generates a schema from a random generator and a set of features."""
from dataclasses import dataclass

from . import columns
from .table import Column, Table

SHAPES = ("int_key", "composite_key", "text_key", "typed_key", "prefix_key", "auto_increment", "sequence",
          "unique_only", "no_key")
TRAITS = ("types", "unique", "long_unique", "foreign_keys", "triggers", "versioning", "partitions", "generated",
          "invisible", "fulltext", "row_formats")
FEATURES = SHAPES + TRAITS


@dataclass
class Schema:
    tables: list  # parents come before their children

    def create(self):
        return [statement for table in self.tables for statement in table.create()]

    def fill(self, rng, count):
        """Statements that give each table the rows 1 to count."""
        numbers = range(1, count + 1)
        return [table.insert(rng, numbers[at:at + 500], parents=numbers)
                for table in self.tables for at in range(0, count, 500)]

    def children(self, table):
        return [child for child in self.tables if child.parent is table]


def key_column(name, kind):
    return Column(name, f"{kind.sql} NOT NULL", of=kind.of)


def keyed_table(rng, name, shape):
    number = Column("n", "INT NOT NULL", of=str)
    table = Table(name, shape, [number, Column("tag", "BIGINT NOT NULL DEFAULT 0"),
                                Column("v", "INT NOT NULL DEFAULT 0")], [number], features={shape})
    if shape == "composite_key":
        table.key = [Column("k0", "SMALLINT NOT NULL", of=lambda n: str(n % 3)),
                     key_column("k1", rng.choice(columns.KEYS))]
    elif shape in ("text_key", "typed_key"):
        kinds = columns.TEXT_KEYS if shape == "text_key" else columns.NUMBER_KEYS + columns.OTHER_KEYS
        table.key = [key_column("k0", rng.choice(kinds))]
    elif shape == "prefix_key":
        table.key = [Column("k0", "VARCHAR(60) COLLATE utf8mb4_general_ci NOT NULL",
                            of=lambda n: f"'{n:08} and a tail'")]
    table.columns[:0] = [column for column in table.key if column is not number]

    if shape == "auto_increment":
        table.columns.insert(0, Column("id", "INT NOT NULL AUTO_INCREMENT"))
    elif shape == "sequence":
        table.sequence = f"{name}_ids"
        table.before.append(f"CREATE SEQUENCE {table.sequence} INCREMENT BY 0 CACHE {rng.choice([0, 2, 1000])}")
        table.columns.insert(0, Column("id", f"BIGINT NOT NULL DEFAULT NEXTVAL({table.sequence})"))
    if shape in ("auto_increment", "sequence"):
        table.primary = ["id"]
    elif shape not in ("unique_only", "no_key"):
        table.primary = [column.name for column in table.key]
    if table.primary:
        table.clauses.append(f"PRIMARY KEY ({'k0(8)' if shape == 'prefix_key' else ', '.join(table.primary)})")
    if shape in ("auto_increment", "sequence", "unique_only"):
        table.clauses.append("UNIQUE KEY by_n (n)")
    return table


def add_partitions(rng, table):
    ways = [f"KEY ({', '.join(column.name for column in table.key)}) PARTITIONS 3"]
    if table.key[0].name == "n":
        ways += ["HASH (n) PARTITIONS 2",
                 "RANGE (n) (PARTITION p0 VALUES LESS THAN (8), PARTITION p1 VALUES LESS THAN MAXVALUE)"]
    table.options.append(f"PARTITION BY {rng.choice(ways)}")


def add_foreign_key(rng, table, parent):
    table.parent, table.on_delete = parent, rng.choice(["CASCADE", "CASCADE", "SET NULL", "RESTRICT"])
    names = [f"p{i}" for i in range(len(parent.key))]
    table.columns += [Column(name, key.sql.replace(" NOT NULL", " NULL")) for name, key in zip(names, parent.key)]
    table.clauses.append(f"CONSTRAINT {table.name}_parent FOREIGN KEY ({', '.join(names)}) REFERENCES {parent.name} "
                         f"({', '.join(key.name for key in parent.key)}) ON DELETE {table.on_delete} "
                         f"ON UPDATE {rng.choice(['CASCADE', 'RESTRICT'])}")


def add_triggers(rng, table):
    table.audit = f"{table.name}_audit"
    table.before.append(f"CREATE TABLE {table.audit} (id BIGINT AUTO_INCREMENT PRIMARY KEY, n INT, tag BIGINT) "
                        "ENGINE=InnoDB")
    for event in ["INSERT"] + rng.sample(["UPDATE", "DELETE"], rng.randint(0, 2)):
        row = "OLD" if event == "DELETE" else "NEW"
        table.after.append(f"CREATE TRIGGER {table.name}_{event.lower()} {rng.choice(['AFTER', 'AFTER', 'BEFORE'])} "
                           f"{event} ON {table.name} FOR EACH ROW "
                           f"INSERT INTO {table.audit} (n, tag) VALUES ({row}.n, {row}.tag)")


def generate_table(rng, name, features, earlier=(), always=()):
    """One table, with a foreign key to one of the earlier ones at most. It takes the features in always."""
    def takes(feature, chance=0.4):
        if feature in features and (rng.random() < chance or feature in always):
            table.features.add(feature)
        return feature in table.features

    table = keyed_table(rng, name, rng.choice([shape for shape in SHAPES if shape in features] or ["int_key"]))
    kinds = columns.VALUES if takes("types", 0.8) else columns.PLAIN_VALUES
    for i, kind in enumerate(rng.choices(kinds, k=rng.randint(1, 5 if "types" in table.features else 2))):
        hidden = " INVISIBLE" if takes("invisible", 0.2) and rng.random() < 0.6 else ""
        table.columns.append(Column(f"c{i}", f"{kind.sql} NULL{hidden}", draw=kind.draw))
    if takes("generated"):
        table.columns.append(Column("g", f"BIGINT AS (tag + v) {rng.choice(['VIRTUAL', 'STORED'])}"))
        table.clauses += rng.choice([[], ["KEY by_g (g)"]])
    if takes("row_formats"):
        table.options.append(f"ROW_FORMAT={rng.choice(['COMPACT', 'DYNAMIC'])}")
    if takes("versioning", 0.3):
        table.options.append("WITH SYSTEM VERSIONING")
    if takes("triggers", 0.5):
        add_triggers(rng, table)

    # The server allows a partitioned table no foreign key, full-text index, geometry or further unique key.
    if (table.shape not in ("prefix_key", "auto_increment", "sequence")
            and not any(column.sql.startswith("POINT") for column in table.columns) and takes("partitions", 0.3)):
        add_partitions(rng, table)
        return table
    if table.shape != "no_key" and takes("unique"):
        kind = rng.choice(columns.KEYS)
        table.columns.append(Column("u", f"{kind.sql} NULL", of=kind.of))
        table.clauses.append("UNIQUE KEY by_u (u)")
    if table.shape != "no_key" and takes("long_unique", 0.2):
        table.columns.append(Column("h", "TEXT COLLATE utf8mb4_bin NULL", of=lambda n: f"'long {n}'"))
        table.clauses.append("UNIQUE KEY by_h (h) USING HASH")
    if takes("fulltext", 0.15):
        table.columns.append(Column("f", "TEXT COLLATE utf8mb4_general_ci NULL", draw=columns.long_text))
        table.clauses.append("FULLTEXT KEY by_f (f)")
    parents = [other for other in earlier if not other.features & {"partitions", "no_key", "prefix_key"}]
    if parents and takes("foreign_keys", 0.7):
        add_foreign_key(rng, table, rng.choice(parents))
    return table


def generate(rng, features=FEATURES, count=None):
    """A schema of count tables t0, t1 and so on, which use only these features."""
    tables = []
    for i in range(count or rng.randint(2, 4)):
        tables.append(generate_table(rng, f"t{i}", features, tables))
    return Schema(tables)
