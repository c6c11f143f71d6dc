"""A test case: statements and races in order. Each race starts from the rows that the statements before it have left.

A replay file is a case as JSON, with one line for each step. Nodes count from 1.
"""
import json
from dataclasses import MISSING, asdict, dataclass, field, fields

DATABASES = ("races", "races_other")
GATES = ("first", "last", "ahead")


@dataclass
class Statement:
    sql: str
    node: int = 1
    may_fail: bool = False


@dataclass
class Transaction:
    statements: list
    node: int = 1
    autocommit: bool = False
    commits_late: bool = False  # it sends its COMMIT only after the appliers were released
    stays_open: bool = False  # a first one that streams: it sends its COMMIT only after the later ones have ended
    settings: dict = field(default_factory=dict)  # session variables, with values as SQL

    def describe(self):
        notes = [f"{name}={value}" for name, value in self.settings.items()]
        notes += ["autocommit"] * self.autocommit + ["commits late"] * self.commits_late
        notes += ["stays open"] * self.stays_open
        return ", ".join([f"node{self.node}", *notes]) + ": " + "; ".join(self.statements)


@dataclass
class Race:
    transactions: list
    held: list = field(default_factory=list)  # the nodes whose appliers wait at the gate, in the order of release
    gate: str = "first"  # the first transaction writes to the gate first or last, or one of its own runs ahead
    disjoint: bool = False  # the transactions share no row, so all must commit
    new_second: bool = False  # it begins with a second of the clock, where the appliers date history alike

    def is_serial(self):
        """Whether each transaction begins on a node that has applied the earlier ones."""
        return not any(transaction.node in self.held for transaction in self.transactions)

    def kind(self):
        if not self.is_serial():
            return "disjoint" if self.disjoint else "concurrent"
        return "one node" if len({transaction.node for transaction in self.transactions}) == 1 else "in turn"

    def describe(self):
        held = f"nodes {self.held} held, gate {self.gate}" if self.held else "nothing held"
        return "\n".join([f"race ({self.kind()}), {held}"] + [
            f"  T{number} on {transaction.describe()}" for number, transaction in enumerate(self.transactions, 1)])


def brief(item):
    """The fields of a dataclass that do not have their default."""
    defaults = {each.name: each.default if each.default_factory is MISSING else each.default_factory()
                for each in fields(item)}
    return {name: value for name, value in asdict(item).items() if value != defaults[name]}


def to_json(step):
    if isinstance(step, Race):
        return {**brief(step), "transactions": [brief(transaction) for transaction in step.transactions]}
    return step.sql if step == Statement(step.sql) else brief(step)


def from_json(item):
    if isinstance(item, str):
        return Statement(item)
    if "sql" in item:
        return Statement(**item)
    race = Race(**{**item, "transactions": [Transaction(**each) for each in item["transactions"]]})
    first = race.transactions[0]
    if race.gate not in GATES or first.node in race.held:
        raise ValueError(f"the gate must be one of {GATES}, and the first transaction's node must not be held")
    if race.held and first.autocommit and race.gate != "ahead":
        raise ValueError("a first transaction with autocommit needs the gate 'ahead'")
    if any(each.stays_open and (each is not first or each.autocommit or race.kind() != "concurrent")
           for each in race.transactions):
        raise ValueError("only the first transaction of a concurrent race can stay open, and not with autocommit")
    if not {*race.held, *(transaction.node for transaction in race.transactions)} <= {1, 2, 3}:
        raise ValueError("the nodes are 1, 2 and 3")
    return race


@dataclass
class Case:
    name: str  # the seed, or the name of the file that it was read from
    binlog: bool
    steps: list
    note: str = ""

    def save(self, path):
        steps = ",\n".join(f"  {json.dumps(to_json(step))}" for step in self.steps)
        path.write_text(f'{{\n "note": {json.dumps(self.note)},\n "binlog": {json.dumps(self.binlog)},\n'
                        f' "steps": [\n{steps}\n ]\n}}\n')

    @classmethod
    def load(cls, path):
        read = json.loads(path.read_text(encoding="utf-8-sig"))
        steps = [from_json(item) for item in read["steps"]]
        return cls(path.stem, read.get("binlog", False), steps, read.get("note", ""))
