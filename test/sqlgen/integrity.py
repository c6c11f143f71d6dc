"""Asks one node whether its data agree with themselves: indexes with rows, and children with parents."""
from collections import Counter, defaultdict
from collections.abc import Iterator

import pymysql
from harness.node import query

from .case import DATABASE, OUTSIDE
from .snapshot import quoted

WORDS = ("lorem", "ipsum")  # of columns.long_text
ALL = "LIMIT 100000000"
Fault = tuple[str, str]  # summary and details


def read(connection: pymysql.Connection, table: str, index: str = "") -> Counter[tuple[str, ...]]:
    """HANDLER takes the named index, where the optimizer might prefer a scan."""
    query(connection, f"HANDLER {quoted(table)} OPEN AS reader")
    try:
        return Counter(query(connection, f"HANDLER reader READ {index and f'`{index}`'} FIRST {ALL}"))
    finally:
        query(connection, "HANDLER reader CLOSE")


def tree_faults(connection: pymysql.Connection, table: str, index: str) -> Iterator[Fault]:
    scanned, found = read(connection, table), read(connection, table, index)
    if scanned != found:
        yield ("an index differs from its table", f"{table}.{index} lacks {str(list(scanned - found)[:2])[:300]} "
               f"and adds {str(list(found - scanned)[:2])[:300]}")


def search_faults(connection: pymysql.Connection, table: str, column: str) -> Iterator[Fault]:
    for word in WORDS:
        scanned, found = (Counter(query(connection, f"SELECT n FROM {quoted(table)} WHERE {condition}"))
                          for condition in (f"`{column}` LIKE '%{word}%'",
                                            f"MATCH (`{column}`) AGAINST ('{word}' IN BOOLEAN MODE)"))
        if scanned != found:
            yield ("MATCH differs from a scan", f"{table}, '{word}': it lacks rows {list(scanned - found)[:5]} and "
                   f"adds {list(found - scanned)[:5]}")


def index_faults(connection: pymysql.Connection) -> Iterator[Fault]:
    """A hash index serves no search, so only CHECK TABLE asks it."""
    indexes = query(connection, "SELECT table_name, index_name, index_type, column_name "
                                "FROM information_schema.statistics "
                                f"WHERE table_schema = '{DATABASE}' AND seq_in_index = 1")
    innodb = {name for name, in query(connection, "SELECT table_name FROM information_schema.tables "
                                                  f"WHERE table_schema = '{DATABASE}' AND engine = 'InnoDB'")}
    for table in sorted(innodb & {index[0] for index in indexes}):
        rows = query(connection, f"CHECK TABLE {quoted(table)}")
        if rows[-1][3] != "OK":
            yield "CHECK TABLE fails", str(rows)
            innodb.remove(table)
    for table, index, kind, column in indexes:
        if table in innodb and kind == "BTREE":
            yield from tree_faults(connection, table, index)
        elif table in innodb and kind == "FULLTEXT":
            yield from search_faults(connection, table, column)


def orphans(connection: pymysql.Connection) -> Iterator[Fault]:
    keys = defaultdict(list)
    for child, name, parent, column, referenced in query(
            connection, "SELECT table_name, constraint_name, referenced_table_name, column_name, "
                        "referenced_column_name FROM information_schema.key_column_usage "
                        f"WHERE table_schema = '{DATABASE}' AND referenced_table_name IS NOT NULL"):
        keys[child, name, parent].append((column, referenced))
    for (child, name, parent), pairs in keys.items():
        refers = " AND ".join(f"c.`{column}` IS NOT NULL" for column, _ in pairs)
        matches = " AND ".join(f"p.`{referenced}` = c.`{column}`" for column, referenced in pairs)
        rows = query(connection, f"SELECT n FROM {quoted(child)} c WHERE {refers} AND NOT EXISTS "
                                 f"(SELECT 1 FROM {quoted(parent)} p WHERE {matches})")
        if rows:
            yield "a row has no parent", f"{child}, {name}: rows {rows[:5]}"


def doubled_rows(connection: pymysql.Connection) -> Iterator[Fault]:
    """These tables may differ between nodes, since no rollback reaches them. But each value was written once."""
    for table, in query(connection, f"SHOW TABLES FROM {DATABASE} LIKE '%{OUTSIDE}'"):
        rows = query(connection, f"SELECT id FROM {quoted(table)} GROUP BY id HAVING COUNT(*) > 1")
        if rows:
            yield "a row outside InnoDB is doubled", f"{table}: {rows[:5]}"
