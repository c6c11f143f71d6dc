"""A test case: statements that set up a database, sessions, and their steps in order. Any subset of the steps is valid.

A replay file is a case as JSON, with one line for each statement.
"""
import json
from dataclasses import asdict, dataclass, field
from typing import Optional

from .conditions import Conditions

DATABASE = "sqlgen"
OTHER_DATABASE = "sqlgen_other"  # a case may create it. Only its definitions are compared
ACCOUNT_PREFIX = "sqlgen_"
GRANTEE = "written_directly"  # has the rows that the workload `grants` writes to the grant tables
PASSWORD = "sqlgen-Secret.3"
BRAKE = "brake"  # a table whose rows the slow node takes long to write
FIRED = "fired"  # has a row for each run of an event
OUTSIDE = "_outside"  # ends the names of tables of other engines than InnoDB
COMPARED = "_compared"  # ends the names of such tables whose rows must be equal all the same
UNCONVERTED = "ordinary"  # the one table of the workload `converted` that has asked for InnoDB
COUNTER = "counter"  # the value of an effect that adds 1 to a row's column v
PARENTS = "book_parents"  # the table whose ids a burst reads with LAST_INSERT_ID()
UNLOGGED = "book_unlogged"  # one node writes it, with sql_log_bin=0
PROBE = "probe"  # each node commits a row to it after a fault
BINLOG_RUN = 20  # so many seeds in a row agree on log_bin, because a change takes a new cluster
NEXT = ";\n"  # stands between the statements of a burst
BULK_ROWS = 3  # the numbers in one round of a bulk


@dataclass
class Burst:
    """Makes a step repeat its statements. Each round puts its number for "?", and its last statement commits."""
    first: int  # the number of the first round
    settings: str  # of its connection
    protocol: str = "statements"  # one by one as text; or all as one "query"; or "prepared"; or "bulk"
    rounds: int = 1
    pause: float = 0  # seconds between them
    # [table, first v, count] of the rows that have a round's number as tag. A first v of 0 means the id in PARENTS
    rows: list = field(default_factory=list)
    counters: list = field(default_factory=list)  # [table, row number] whose v each round raises
    piped: str = ""  # what LOAD DATA LOCAL reads from /dev/stdin
    question: str = ""  # a query after each OK
    answer: str = ""


@dataclass
class Step:
    session: int
    sql: str
    family: str = ""
    wait: bool = False  # the next step begins only when this one has ended or is blocked
    # commit, implicit (commits before it runs), may_commit, rollback, savepoint NAME, rollback_to NAME; or leave END,
    # which ends the session in place of a statement; or at_once, which takes effect by itself in any transaction
    control: str = ""
    tag: int = 0  # what it writes into the column tag; no other step does
    # [table, row number, tag or None or COUNTER] or [table or "", name of an object, whether it exists]
    effects: list = field(default_factory=list)
    voids: list = field(default_factory=list)  # tables that it may empty or replace
    target: Optional[int] = None  # the session whose connection id completes the statement
    portable: bool = False  # it can give the same result on all nodes, so a refusal as unsafe is false
    # in place of a statement, and after the steps before it: kill NODE..., power NODE..., start, none;
    # for the replica: follow NODE, or pause; for tmpdir: fill NODE..., or free; for the source: feed;
    # while nodes are down: age, expire, remove, or set OPTION=VALUE; for the oracle: compare NUMBER, or probe;
    # for a running server: protect FILE NODE..., starve NODE..., or mend SECONDS
    fault: str = ""
    burst: Optional[Burst] = None

    def is_comparison(self) -> bool:
        return self.fault.startswith("compare")


@dataclass
class Case:
    seed: int | str  # or the name of the file that it was read from
    features: list
    binlog: bool
    setup: list
    # {"node": index from 0, "user": an account of the setup, or None for the administrator}, and "waits": False for
    # one that begins with wsrep_sync_wait=0
    sessions: list
    steps: list
    note: str = ""
    conditions: Optional[Conditions] = None  # without them, the servers keep the settings of all cluster tests
    is_paced: bool = True  # the steps begin in their order. Otherwise the sessions only stay roughly abreast

    def mix_waits(self) -> None:
        """Every second session does not wait for its node, so that its writes meet those that are not applied yet."""
        for place in self.sessions[1::2]:
            place["waits"] = False

    def families(self):
        return {step.family for step in self.steps}

    def statements(self) -> list[str]:
        return self.setup + [step.sql for step in self.steps]

    def save(self, path):
        blank = asdict(Step(-1, ""))
        fields = asdict(self)
        fields["steps"] = [{k: v for k, v in step.items() if v != blank[k]} for step in fields["steps"]]
        parts = []
        for name, value in fields.items():
            text = json.dumps(value)
            if name in ("setup", "steps"):
                text = "[\n" + ",\n".join(f"  {json.dumps(item)}" for item in value) + "\n ]"
            parts.append(f' "{name}": {text}')
        path.write_text("{\n" + ",\n".join(parts) + "\n}\n")

    @classmethod
    def load(cls, path):
        fields = json.loads(path.read_text(encoding="utf-8-sig"))
        conditions = Conditions(**fields["conditions"]) if fields.get("conditions") else None
        steps = [Step(**{"sql": "", **step}) for step in fields["steps"]]  # a fault has no statement
        for step in steps:
            step.burst = step.burst and Burst(**step.burst)
        return cls(**{**fields, "steps": steps, "conditions": conditions})

    def describe(self, step):
        if step.fault:
            return step.fault
        session = self.sessions[step.session]
        who = f"s{step.session} on node{session['node'] + 1}" + (f" as {session['user']}" if session["user"] else "")
        if step.burst:
            return f"{who}, {step.burst.rounds} x as {step.burst.protocol}: {step.sql.replace(NEXT, '; ')}"
        return f"{who}: {step.sql}" + ("" if step.target is None else f" <s{step.target}>")
