"""Reads the rows of all tables in one query, finds broken constraints, and writes rows as SQL.

Contents are a Counter of rows. A row is the table's name and a tuple of (column, value).
"""
from collections import Counter

from harness.node import query

from . import catalog

NULL = "<null>"
SYSTEM_PERIOD = ("row_start", "row_end")


def as_text(read):
    """query() gives a character for each byte."""
    return read.encode("latin1").decode(errors="replace")


def select(connection, sources):
    """Each source is the name of a table, its columns, and a clause that follows the name."""
    selects = []
    for name, (columns, clause) in sources.items():
        values = ", ".join(f"IFNULL(CAST({column} AS BINARY), '{NULL}')" for column in columns)
        selects.append(f"SELECT '{name}', CAST(CONCAT_WS('|', {values}) AS BINARY(400)) FROM {name} {clause}")
    return Counter((name, tuple(zip(sources[name][0], (None if value == NULL else value
                                                       for value in as_text(text).rstrip("\0").split("|")))))
                   for name, text in (query(connection, " UNION ALL ".join(selects)) if selects else ()))


def current(connection, tables):
    return select(connection, {name: (tuple(table.columns), "") for name, table in tables.items()})


def history(connection, tables, since):
    """The versions of the rows of system-versioned tables, with their periods, unless those lie before that time."""
    clause = f"FOR SYSTEM_TIME ALL WHERE GREATEST(row_start, row_end) > '{since}'"
    return select(connection, {name: ((*table.columns, *SYSTEM_PERIOD), clause)
                               for name, table in tables.items() if table.is_versioned})


def orphans(key):
    is_set = " AND ".join(f"c.{column} IS NOT NULL" for column in key.columns)
    matches = " AND ".join(f"p.{target} = c.{column}" for column, target in zip(key.columns, key.targets))
    return (f"SELECT 'orphan', '{key.child} {key.name}' FROM {key.child} c "
            f"WHERE {is_set} AND NOT EXISTS (SELECT 1 FROM {key.parent} p WHERE {matches})")


def duplicates(table, key):
    """Compares expressions, because the optimizer would trust the unique index."""
    parts = [f"LEFT(@.{column}, {key.prefixes[column]})" if column in key.prefixes else f"COALESCE(@.{column})"
             for column in key.columns]
    terms = [f"{part.replace('@', 'one')} = {part.replace('@', 'other')}" for part in parts]
    if key.has_period:
        start, end = table.period
        terms.append(f"one.{start} < other.{end} AND other.{start} < one.{end}")
    return (f"SELECT '{'overlap' if key.has_period else 'duplicate'}', '{table.name} {key.name}' "
            f"FROM {table.name} one WHERE (SELECT COUNT(*) FROM {table.name} other WHERE {' AND '.join(terms)}) > 1")


def violations(connection, tables):
    """The constraints that the current rows break, each as its kind and its name."""
    selects = [orphans(key) for key in catalog.foreign_keys(tables)]
    selects += [duplicates(table, key) for table in tables.values() for key in table.keys if key.is_unique]
    return set(query(connection, " UNION ALL ".join(selects))) if selects else set()


def changed(before, after):
    """The rows that only one of two contents has, in an order that does not depend on the server."""
    return sorted((before - after) + (after - before), key=repr)


def rows_of(contents, name):
    return [dict(values) for table, values in sorted(contents.elements(), key=repr) if table == name]


def literal(value):
    return "NULL" if value is None else value if value.isdigit() else f"'{value}'"


def insert(table, rows, verb="INSERT"):
    columns = table.writable()
    values = ", ".join(f"({', '.join(literal(row[column]) for column in columns)})" for row in rows)
    return f"{verb} INTO {table.name} ({', '.join(columns)}) VALUES {values}"


def show(rows):
    texts = [f"{name}({', '.join(f'{column}={literal(value)}' for column, value in values)})"
             for name, values in sorted(rows, key=repr)[:6]]
    return " ".join(texts) or "nothing"
