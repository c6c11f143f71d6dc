"""Plays statements on one side, and records what can be observed. It judges nothing."""
import datetime
import re
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import NamedTuple

import pymysql
from harness.node import error_of, query

from ..oracle import Oracle
from .contents import LOCKED, Contents
from .session import Session
from .side import Side, status

# What these statements remove is read before them, because MariaDB's files leave nothing at their end.
DROPS_TABLES = re.compile(r"(DROP|CREATE\s+OR\s+REPLACE)\s+(TABLES?|VIEW|SEQUENCE)\b|TRUNCATE\b", re.I)
DROPS_OTHERS = re.compile(r"DROP\s+(DATABASE|SCHEMA|USER|ROLE|PROCEDURE|FUNCTION|PACKAGE|TRIGGER|EVENT)\b", re.I)
WHILE_LEAVING = (["1047"], ["1180"], ["1205"], ["1213"])
NODES, ALARM, FAILURE = "nodes differ in ", "alarm", "failure"


class Point(NamedTuple):
    at: int  # the index of a statement. Contents are read before it, and at the end
    aspect: str
    name: str = ""  # of an object


class Checkpoint(NamedTuple):
    seqno: int
    tables: set[str] | None  # that were read; None: everything
    nodes: list[Contents]

    def weight(self) -> int:
        """Each object counts, and its lines only up to a limit."""
        return sum(min(len(lines), 20) for lines in self.nodes[0].values())


@dataclass
class Trace:
    seen: dict[Point, list[str]] = field(default_factory=dict)  # without the points that have no lines
    messages: dict[int, str] = field(default_factory=dict)
    reached: int = 0  # the number of statements that were answered
    is_complete: bool = False
    fullest: Checkpoint | None = None  # these two only on Lockstep; the first is from before the end
    last: Checkpoint | None = None

    def get(self, point: Point) -> list[str]:
        return self.seen.get(point, [])

    def failure(self) -> str | None:
        """How it has ended early: crash, left, hang, or lost for the connection."""
        return next((point.name for point in self.seen if point.aspect == FAILURE), None)


def volatile() -> re.Pattern:
    """Matches the present time and fresh UUIDs, so that the rest of a row with them can be compared."""
    days = "|".join(str(datetime.date.today() + datetime.timedelta(days=offset)) for offset in (-1, 0, 1))
    return re.compile(rf"(?:{days}) \d\d:\d\d:\d\d(?:\.\d+)?|[0-9a-f]{{8}}-[0-9a-f]{{4}}-1[0-9a-f]{{3}}-[-0-9a-f]{{17}}"
                      r"|(?<=password_last_changed\":)\d+")


def disagreements(nodes: list[Contents]) -> Contents:
    """For each object that the nodes do not have alike, the lines that only some have."""
    locked = {name for (_, name), lines in nodes[0].items() if lines == LOCKED}
    found = {}
    for kind, name in sorted(set().union(*nodes)):
        # A column that may be NULL has that default, whether or not its definition says so.
        each = [Counter(line.replace(" DEFAULT NULL", "") if kind.endswith("table") else line
                        for line in node.get((kind, name), ["(missing)"])) for node in nodes]
        other = next((i for i, lines in enumerate(each) if lines != each[0]), None)
        if other and name not in locked:
            found[kind, name] = [*(f"node1: {line}" for line in each[0] - each[other]),
                                 *(f"node{other + 1}: {line}" for line in each[other] - each[0])]
    return found


class Player:
    def __init__(self, side: Side, with_alarms: bool) -> None:
        self.side, self.with_alarms = side, with_alarms and side.name == "lockstep"
        self.trace, self.volatile, self.oracle = Trace(), volatile(), Oracle(side.nodes, side.timeout)

    def note(self, aspect: str, lines: list[str], name: str = "") -> None:
        if lines:
            masked = [self.volatile.sub("<now>", line) for line in lines]
            self.trace.seen[Point(self.trace.reached, aspect, name)] = masked if masked == lines else sorted(masked)

    def look(self, tables: set[str] | None = None) -> Contents:
        nodes = self.side.read(tables)
        if self.side.name == "lockstep":
            trace = self.trace
            trace.fullest = max(filter(None, (trace.last, trace.fullest)), key=Checkpoint.weight, default=None)
            trace.last = Checkpoint(int(status(self.side.observers[1], "wsrep_last_committed")), tables, nodes)
        for (kind, name), lines in nodes[0].items():
            self.note(kind, lines, name)
        differing = disagreements(nodes)
        for (kind, name), lines in differing.items():
            self.note(NODES + kind, lines, name)
        return differing

    def step(self, session: Session, sql: str) -> None:
        try:
            if DROPS_TABLES.match(sql):
                self.look(set(re.findall(r"[\w$]+", sql)))
            elif DROPS_OTHERS.match(sql):
                self.look()
        except pymysql.Error as exception:
            if error_of(exception)[0] != 1205:
                raise
            self.note("system tables", LOCKED)
        is_for_cluster = self.side.name == "single" and sql.startswith("SET wsrep_")
        answer = session.send("SET @wsrep = 1" if is_for_cluster else sql)
        if answer["error"] in WHILE_LEAVING and self.oracle.is_broken():
            raise pymysql.OperationalError(int(answer["error"][0]), session.message)
        for aspect, lines in answer.items():
            self.note(aspect, lines)
        self.trace.messages[self.trace.reached] = session.message
        self.trace.reached += 1

    def finish(self, session: Session) -> None:
        """Reads everything, once the server has rolled back what the session has left open."""
        exists = f"SELECT 1 FROM information_schema.processlist WHERE id = {session.connection.thread_id()}"
        session.close()
        deadline = time.monotonic() + self.side.timeout
        while query(self.side.observers[0], exists):
            if time.monotonic() > deadline:
                raise pymysql.OperationalError(2013, "the end of the session has timed out")
            time.sleep(0.02)
        are_alike = all(kind == "non-InnoDB rows" for kind, _ in self.look())
        if self.with_alarms and are_alike:
            for alarm in self.side.alarms():
                self.note(ALARM, [alarm], alarm.partition(":")[0])
        self.trace.is_complete = True


def play(side: Side, statements: list[str], binlog: bool, with_alarms: bool = True, seconds: float = 0,
         prepared: Callable[[], None] | None = None) -> Trace:
    """Stops early after that many seconds, if any. After a complete trace the side's servers still have the data."""
    side.prepare(binlog)
    if prepared:
        prepared()
    player = Player(side, with_alarms)
    session = Session(side.nodes[0], seconds or side.timeout)
    started, failure = time.monotonic(), None
    try:
        for sql in statements:
            if seconds and time.monotonic() - started > seconds:
                break
            player.step(session, sql)
        player.finish(session)
    except pymysql.Error as exception:
        failure = "hang" if "timed out" in str(exception) else "lost", str(exception)
        if failure[0] == "hang" and side.name == "lockstep":
            failure = "hang", player.oracle.hang([], str(exception)).details
        time.sleep(1)  # a node closes its connections before it logs why
    session.close()
    failure = next(((each.kind, f"{each.summary}\n{each.details}") for each in player.oracle.casualties()), failure)
    if failure:
        player.trace.seen[Point(player.trace.reached, FAILURE, failure[0])] = failure[1].splitlines()
        player.trace.is_complete = False
        side.end()
    return player.trace
