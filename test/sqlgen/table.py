"""The model of one table: its columns and keys, its definition, and statements for valid rows.

A row has a number from 1 to 999,999, which determines all its keys. Every table has the columns n (that number),
tag (any value that names the writer) and v (a counter). Names are unqualified, so select the database first.
"""
from dataclasses import dataclass, field
from typing import Callable, Optional


@dataclass
class Column:
    name: str
    sql: str
    of: Optional[Callable] = None  # for a key: row number -> literal
    draw: Optional[Callable] = None  # for a value: random generator -> literal. With neither, the server fills it


@dataclass
class Table:
    name: str
    shape: str  # the kind of its primary key, one of schema.SHAPES
    columns: list
    key: list  # the columns that identify a row. They have no index if the shape is "no_key"
    primary: list = field(default_factory=list)  # the names in the primary key
    clauses: list = field(default_factory=list)  # indexes and constraints
    options: list = field(default_factory=list)
    features: set = field(default_factory=set)
    parent: Optional["Table"] = None
    on_delete: Optional[str] = None
    audit: Optional[str] = None  # the table that its triggers write
    sequence: Optional[str] = None
    before: list = field(default_factory=list)  # statements that its definition needs
    after: list = field(default_factory=list)  # statements that complete it

    @property
    def values(self):
        """The columns that take any value of their type."""
        return [column for column in self.columns if column.draw]

    def create(self):
        parts = [f"{column.name} {column.sql}" for column in self.columns] + self.clauses
        table = " ".join([f"CREATE TABLE {self.name} ({', '.join(parts)}) ENGINE=InnoDB"] + self.options)
        return self.before + [table] + self.after

    def reference(self, parent):
        """The foreign key's columns for the parent's row of that number, or for no parent."""
        keys = self.parent.key if self.parent else []
        return {f"p{i}": column.of(parent) if parent else "NULL" for i, column in enumerate(keys)}

    def row(self, rng, number, tag=0, parents=()):
        """Column name -> literal. The row refers to one of the numbers in parents, which the parent must have."""
        row = {column.name: column.of(number) for column in self.columns if column.of}
        row.update({column.name: "NULL" if rng.random() < 0.15 else column.draw(rng) for column in self.values})
        row.update(self.reference(rng.choice(parents) if parents else None), tag=str(tag))
        return row

    def insert(self, rng, numbers, tag=0, parents=(), verb="INSERT"):
        rows = [self.row(rng, number, tag, parents) for number in numbers]
        tuples = ", ".join(f"({', '.join(row.values())})" for row in rows)
        return f"{verb} INTO {self.name} ({', '.join(rows[0])}) VALUES {tuples}"

    def where(self, number):
        return " AND ".join(f"{column.name} = {column.of(number)}" for column in self.key)

    def update(self, rng, number, tag=0):
        """Sets the tag and one other column, but no key."""
        column = rng.choice(self.values)
        return f"UPDATE {self.name} SET tag = {tag}, {column.name} = {column.draw(rng)} WHERE {self.where(number)}"

    def renumber(self, number, new, tag=0):
        """Changes all keys of a row to those of another number."""
        keys = ", ".join(f"{column.name} = {column.of(new)}" for column in self.columns if column.of)
        return f"UPDATE {self.name} SET tag = {tag}, {keys} WHERE {self.where(number)}"

    def delete(self, number):
        return f"DELETE FROM {self.name} WHERE {self.where(number)}"

    def select(self):
        """Reads all columns, the invisible ones too, and all versions of the rows, in no particular order."""
        names = ", ".join(column.name for column in self.columns)
        if "versioning" in self.features:
            return f"SELECT {names}, row_start, row_end FROM {self.name} FOR SYSTEM_TIME ALL"
        return f"SELECT {names} FROM {self.name}"
