"""What each client was told, and so which writes a database must, may and must not have."""
import itertools
import math
import time
from collections import Counter
from dataclasses import dataclass
from typing import Optional

from .base import Finding

# A trigger books each entry in a table without a key, where a write that is applied twice shows as two rows.
SCHEMA = ["CREATE TABLE shop.entry (k INT PRIMARY KEY, v INT NOT NULL)",
          "CREATE TABLE shop.booking (k INT NOT NULL)",
          "CREATE TRIGGER shop.book AFTER INSERT ON shop.entry FOR EACH ROW INSERT INTO shop.booking VALUES (NEW.k)",
          "CREATE TABLE shop.wide (id INT PRIMARY KEY)"]


@dataclass
class Write:
    key: int
    node: str
    is_ddl: bool
    sent: float
    acknowledged: float = math.inf
    seqno: float = math.inf  # its own, or a later one
    exists: Optional[bool] = None  # None: either is right

    def statement(self):
        if self.is_ddl:
            return f"ALTER TABLE shop.wide ADD c{self.key} TINYINT"
        return f"INSERT INTO shop.entry (k, v) VALUES ({self.key}, {self.key})"


def read(sql):
    """The keys of the rows, those of the columns, and how often each is booked."""
    rows = {int(key) for key, in sql("SELECT k FROM shop.entry WHERE v = k")}
    columns = {int(row[0][1:]) for row in sql("SHOW COLUMNS FROM shop.wide LIKE 'c%'")}
    return rows, columns, Counter(int(key) for key, in sql("SELECT k FROM shop.booking"))


class Ledger:
    def __init__(self):
        self.writes = []
        self.keys = itertools.count(1)
        self.losses = []  # for each plan that was confirmed since settle(): whether it names the loss of a write

    def begin(self, node, is_ddl=False):
        write = Write(next(self.keys), node, is_ddl, time.time())
        self.writes.append(write)
        return write

    def count(self):
        return sum(write.acknowledged < math.inf for write in self.writes)

    def missing(self, found: set[int]) -> list[Write]:
        return [write for write in self.writes if write.exists and write.key not in found]

    def check_lost(self, where: str, found: set[int], until: float) -> None:
        """A database must have the writes that were acknowledged until that time."""
        lost = [write for write in self.missing(found)
                if (write.acknowledged <= until or write.seqno == 0) and not any(loss(write) for loss in self.losses)]
        if lost:
            raise Finding("lost", f"{where} lacks {len(lost)} acknowledged writes, from {lost[0]} to {lost[-1]}")

    def check(self, where, rows, columns, bookings, until=math.inf):
        found = rows | columns
        self.check_lost(where, found, until)
        if extra := found - {write.key for write in self.writes if write.exists is not False}:
            raise Finding("phantom", f"{where} has {len(extra)} writes of another history: {sorted(extra)[:10]}")
        if wrong := {key: bookings[key] for key in rows | set(bookings) if bookings[key] != 1}:
            raise Finding("twice", f"{where} has not booked these keys exactly once: {list(wrong.items())[:10]}")

    def settle(self, found):
        """All nodes have shown these keys while no client was writing, so every outcome is now known."""
        for write in self.writes:
            write.exists, write.seqno = write.key in found, 0
        self.losses = []
