"""Families of DDL on tables and stored programs."""
from . import columns
from .actor import HOT, SEQUENCE, SIDE_TABLES, family

# Definitions whose meaning depends on the session or the time, but can be the same on all nodes.
SESSION_COLUMNS = ["DECIMAL(20,10) DEFAULT (n / 7)", "TIMESTAMP", "TIMESTAMP NULL DEFAULT '2024-06-01 12:00:00'",
                   "DATETIME(6) DEFAULT NOW(6)", "INT DEFAULT (WEEK('2023-01-01'))", "VARCHAR(9) CHARSET utf8",
                   "VARCHAR(20) DEFAULT (MONTHNAME('2024-03-01'))", "VARCHAR(9) CHARSET utf8mb4 DEFAULT '\u00e9'",
                   "BIGINT AS (n * 2) STORED", "BIGINT AS (v + 1) VIRTUAL", "INT NOT NULL DEFAULT 7 INVISIBLE",
                   "INT DEFAULT 1 CHECK (v >= 0)", "REAL DEFAULT 0.5"]
VOLATILE_COLUMNS = ["CHAR(36) DEFAULT UUID()", "DOUBLE DEFAULT RAND()", "DATETIME(6) DEFAULT SYSDATE(6)",
                    "VARCHAR(200) DEFAULT USER()", "BIGINT DEFAULT CONNECTION_ID()", "INT DEFAULT (@number)",
                    "INT DEFAULT (@@port)", f"BIGINT DEFAULT NEXTVAL({SEQUENCE})"]


def waiting(a):
    return a.pick(" NOWAIT", " NOWAIT", " WAIT 1") if a.chance(0.5, "ddl_waits") else ""


def alter(a, name, change):
    """ALTER TABLE, with the options that the seed allows."""
    if a.chance(0.4, "ddl_options"):
        change += a.pick(*(f", ALGORITHM={way}" for way in ("COPY", "INPLACE", "NOCOPY", "INSTANT")),
                         ", LOCK=NONE", ", LOCK=SHARED", ", LOCK=EXCLUSIVE", ", FORCE")
    online = "ONLINE " if a.chance(0.1, "ddl_options") else ""
    exists = "IF EXISTS " if a.chance(0.1, "ddl_options") else ""
    return f"ALTER {online}TABLE {exists}{name}{waiting(a)} {change}"


@family("ddl", "columns", 4)
def add_column(a):
    table, name = a.table().name, f"x{a.tag()}"
    volatile = a.chance(0.2)
    kind = a.pick(*VOLATILE_COLUMNS) if volatile else a.pick(a.pick(*SESSION_COLUMNS), a.pick(*columns.VALUES).sql)
    yield a.create(alter(a, table, f"ADD {name} {kind}{a.pick('', '', ' FIRST', ' AFTER n')}"), name,
                   alter(a, table, f"DROP COLUMN {name}"), table, portable=not volatile)


@family("ddl", "columns", 2)
def change_column(a):
    table = a.table()
    column = a.pick(*table.values)
    yield a.ddl(alter(a, table.name, a.pick(
        f"MODIFY v {a.pick('INT', 'BIGINT', 'DECIMAL(12)')} NOT NULL DEFAULT 0{a.pick('', ' FIRST')}",
        f"MODIFY {column.name} {column.sql.replace(' NULL', a.pick(' NULL', ' NOT NULL'))}",
        f"MODIFY {column.name} {a.pick(*columns.VALUES).sql}",
        f"ALTER {column.name} SET DEFAULT ({column.draw(a.rng)})")), portable=True)


@family("ddl", "indexes", 4)
def add_index(a):
    table, name = a.table().name, f"i{a.tag()}"
    unique, key = a.pick(("", "v"), ("", "tag, n"), ("", "n DESC"), ("UNIQUE ", "n, tag"), ("UNIQUE ", "tag"))
    sql = a.pick(f"CREATE {unique}INDEX {name} ON {table} ({key}){waiting(a)}",
                 alter(a, table, f"ADD {unique}KEY {name} ({key})"))
    yield a.create(sql, name, f"DROP INDEX {name} ON {table}{waiting(a)}", table, portable=True)


@family("ddl", "primary_keys", 4)
def change_primary_key(a):
    """The migrations that give a table another key."""
    table, name = a.table(), f"id{a.tag()}"
    numbered = f"ADD {name} BIGINT NOT NULL AUTO_INCREMENT {a.pick('PRIMARY KEY', 'PRIMARY KEY FIRST', 'UNIQUE')}"
    old = ["DROP PRIMARY KEY"] if table.primary else []
    if table.shape == "auto_increment":
        old.insert(0, a.pick("CHANGE id old_id INT NOT NULL DEFAULT 0", "DROP id", "MODIFY id INT NOT NULL DEFAULT 0"))
    ways = [[", ".join(old + [numbered])], [", ".join(old), numbered], [", ".join(old + ["ADD PRIMARY KEY (n)"])],
            [f"MODIFY {'id' if table.primary == ['id'] else 'n'} BIGINT NOT NULL AUTO_INCREMENT"]]
    for change in filter(None, a.pick(*ways)):
        yield a.ddl(alter(a, table.name, change), portable=True)


@family("ddl", "rebuilds", 3)
def rebuild(a):
    table = a.table().name
    yield a.ddl(a.pick(alter(a, table, a.pick("FORCE", "ENGINE=InnoDB", "ROW_FORMAT=DYNAMIC", "COMMENT 'a comment'",
                                              "AUTO_INCREMENT=500", "CONVERT TO CHARSET utf8mb4", "DISABLE KEYS")),
                       f"OPTIMIZE TABLE {table}{waiting(a)}", f"{a.pick('ANALYZE', 'REPAIR', 'CHECK')} TABLE {table}"),
                portable=True)


@family("ddl", "replacements", 2)
def replace_rows(a):
    table, other = a.table().name, a.table().name
    yield a.ddl(a.pick(f"TRUNCATE {table}{waiting(a)}", f"TRUNCATE {table}{waiting(a)}",
                       f"RENAME TABLE {table}{waiting(a)} TO aside, aside TO {table}",
                       f"RENAME TABLE {table} TO aside, {other} TO {table}, aside TO {other}",
                       f"ALTER IGNORE TABLE {table} ADD UNIQUE (tag)", f"DROP TABLE {table}{waiting(a)}"),
                voids=[table, other])


@family("ddl", "tables", 3)
def side_table(a):
    side, other, table = a.pick(*SIDE_TABLES), a.pick(*SIDE_TABLES), a.table().name
    create = a.pick("CREATE TABLE", "CREATE TABLE IF NOT EXISTS", "CREATE OR REPLACE TABLE")
    yield a.ddl(a.pick(
        f"{create} {side} (n INT PRIMARY KEY, tag BIGINT) ENGINE=InnoDB",
        f"{create} {side} (PRIMARY KEY (n)) ENGINE=InnoDB SELECT n, tag FROM {table} WHERE n < {HOT.stop}",
        f"{create} {side} LIKE {table}", f"DROP TABLE {a.pick('', 'IF EXISTS ')}{side}{waiting(a)}",
        f"DROP TABLE {', '.join(SIDE_TABLES)}", f"RENAME TABLE {side}{waiting(a)} TO {other}",
        alter(a, side, f"RENAME TO {other}"), f"TRUNCATE {side}{waiting(a)}"))


@family("ddl", "tables", 2)
def own_table(a):
    name = f"s{a.tag()}"
    body = a.pick(f"(n INT PRIMARY KEY, v INT, c {a.pick(*SESSION_COLUMNS)})", f"LIKE {a.table().name}",
                  f"ENGINE=InnoDB SELECT n, n / 7 AS part, NOW(6) AS at, UUID() AS u FROM {a.table().name}")
    yield a.create(f"CREATE TABLE {name} {body}", name, f"DROP TABLE {name}{waiting(a)}", portable=True)


@family("ddl", "foreign_keys", 2)
def change_foreign_key(a):
    table = a.table()
    if table.parent:
        yield a.ddl(alter(a, table.name, f"DROP FOREIGN KEY {table.name}_parent"), portable=True)
        yield a.ddl(alter(a, table.name, f"ADD {table.clauses[-1]}"), portable=True)


@family("ddl", "partitions", 2)
def change_partitions(a):
    table, side = a.table().name, a.pick(*SIDE_TABLES)
    if a.chance(0.6):
        change = a.pick("PARTITION BY KEY () PARTITIONS 2", "REMOVE PARTITIONING", "COALESCE PARTITION 1",
                        "ADD PARTITION PARTITIONS 1", "REBUILD PARTITION p0", "OPTIMIZE PARTITION p0")
        yield a.ddl(f"ALTER TABLE {table}{waiting(a)} {change}", portable=True)
    else:
        change = a.pick("TRUNCATE PARTITION p0", "DROP PARTITION p0", f"CONVERT PARTITION p0 TO TABLE {side}",
                        f"EXCHANGE PARTITION p0 WITH TABLE {side}")
        yield a.ddl(f"ALTER TABLE {table}{waiting(a)} {change}", voids=[table])


@family("ddl", "versioning")
def change_versioning(a):
    yield a.ddl(alter(a, a.table().name, f"{a.pick('ADD', 'DROP')} SYSTEM VERSIONING"), portable=True)


@family("ddl", "next_values")
def change_sequence(a):
    yield a.ddl(a.pick(f"ALTER SEQUENCE {SEQUENCE} INCREMENT BY 0 {a.pick('CACHE 3', 'NOCACHE', 'RESTART 1000')}",
                       f"CREATE OR REPLACE SEQUENCE {SEQUENCE} INCREMENT BY 0 CACHE 2"))


@family("ddl", "programs", 3)
def add_program(a):
    table, name = a.table().name, f"o{a.tag()}"
    kind, body = a.pick(
        ("TRIGGER", f"BEFORE {a.pick('INSERT', 'UPDATE')} ON {table} FOR EACH ROW SET @number = NEW.n"),
        ("VIEW", f"AS SELECT n, v / 3 AS third FROM {table}"),
        ("PROCEDURE", f"() SELECT COUNT(*) FROM {table}"),
        ("FUNCTION", "() RETURNS INT DETERMINISTIC RETURN 1"),
        ("EVENT", "ON SCHEDULE AT '2037-01-01 00:00:00' DO SET @number = 1"))
    definer = a.pick("", "", "DEFINER = CURRENT_USER ", "DEFINER = root@localhost ")
    yield a.create(f"CREATE {a.pick('', 'OR REPLACE ')}{definer}{kind} {name} {body}", name, f"DROP {kind} {name}",
                   table if kind == "TRIGGER" else "")


@family("ddl", weight=2)
def drop_object(a):
    if a.made:
        table, name, drop = a.made.pop(a.rng.randrange(len(a.made)))
        yield a.ddl(drop, effects=[[table, name, False]], portable=True)
