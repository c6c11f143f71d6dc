"""Describes what the clients and the events have done, as the checker reads it."""

from dataclasses import dataclass, field
from typing import NamedTuple


@dataclass
class Write:
    """A transaction under a lock: it has read the lock's last turn, and inserts the next one."""
    key: int
    turn: int
    sent: float  # when the statement that commits it was sent
    status: str  # OK, FAIL or INFO


@dataclass
class Tenure:
    """One connection's time as the holder of a lock. Times are of one monotonic clock."""
    name: str
    node: int
    asked: float
    granted: float
    writes: list[Write] = field(default_factory=list)

    def __str__(self) -> str:
        return f"node{self.node} (asked {self.asked:.3f}, granted {self.granted:.3f})"


class Sequence(NamedTuple):
    name: str
    start: int
    step: int
    options: str
    is_old: bool = False  # it has given values before the switch was turned on


class Draw(NamedTuple):
    """A value that a client has received, whatever became of its transaction."""
    name: str
    value: int
    node: int
    at: float
    how: str


class Run(NamedTuple):
    """A row that an event has inserted."""
    name: str
    node: str
    at: float  # Unix time


class Schedule(NamedTuple):
    """An event is due at `starts`, in Unix time, and then every `period` seconds. With a period of 0 it is due once."""
    starts: int
    period: int
