"""Decides whether two transactions share a row, from the rows that each has touched on a single server."""
from dataclasses import dataclass, field
from datetime import date
from unicodedata import combining, normalize

from . import catalog


@dataclass
class Footprint:
    written: set = field(default_factory=set)  # what identifies the rows that it writes
    parents: set = field(default_factory=set)  # the values by which a child could refer to those rows
    references: set = field(default_factory=set)  # the values by which those rows refer to their parents

    def meet(self, other):
        """Two references to one parent do not meet."""
        return bool(self.written & other.written or self.parents & other.references or self.references & other.parents)

    def all(self):
        return self.written | self.parents | self.references


def folded(text):
    """Without case, accents, ligatures and trailing spaces, which most collations ignore."""
    return "".join(each for each in normalize("NFKD", text).casefold() if not combining(each)).rstrip()


def values(row, columns, prefixes=None):
    return tuple(row[column] and folded(row[column][:(prefixes or {}).get(column)]) for column in columns)


def identities(table, row):
    yield table.name, tuple(row.items())
    for key in table.keys:
        value = values(row, key.columns, key.prefixes)
        if key.is_hash:
            yield table.name,  # the server also locks the neighbours of a hash, which any value can be
        elif key.has_period:
            start, end = (date.fromisoformat(row[column]).toordinal() for column in table.period)
            yield from ((table.name, key.columns, value, day) for day in range(start, end))
        elif key.is_unique:
            # Keys that are partly NULL conflict. In a versioned table, row_end is a part of each unique key.
            if any(value) or table.is_versioned:
                yield table.name, key.columns, value


def of(tables, rows):
    footprint = Footprint()
    for name, pairs in rows:
        table, row, references = tables[name], dict(pairs), catalog.references_to(tables, name)
        footprint.written.update(identities(table, row))
        footprint.parents.update((name, key.targets, values(row, key.targets)) for key in references)
        footprint.references.update((key.parent, key.targets, values(row, key.columns)) for key in table.foreign_keys
                                    if all(values(row, key.columns)))
    return footprint
