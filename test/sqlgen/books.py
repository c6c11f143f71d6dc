"""Keeps the books of the clients that send bursts, and checks a node's rows against them. It needs no server."""
from collections import Counter, defaultdict
from collections.abc import Iterator

from .case import PARENTS, Step
from .load import Outcome
from .model import FAILED_IN_COMMIT, INTERRUPTED, MAYBE, NO, YES
from .rounds import Round

Fault = tuple[str, str]  # summary and details
Marks = dict[str, list[tuple[int, int, int]]]  # table -> (n, tag, v) of its rows


def fate(step: Step, told: Round) -> str:
    """A time limit can end a stored program after its last commit, as on a single server."""
    if not told.error:
        return YES
    is_program = step.sql.startswith(("CALL", "BEGIN NOT ATOMIC"))
    is_unknown = told.is_disconnected() or told.error == FAILED_IN_COMMIT or (is_program and told.error in INTERRUPTED)
    return MAYBE if is_unknown and told.has_sent_all else NO


class Books:
    def __init__(self, history: list[list[Outcome]], marks: Marks) -> None:
        self.outcomes = [outcome for outcomes in history for outcome in outcomes if outcome.step.burst]
        self.marks = marks
        self.rows = defaultdict(list)  # (table, tag) -> (n, v) of its rows
        for table, rows in marks.items():
            for n, tag, v in rows:
                self.rows[table, tag].append((n, v))

    def due(self, step: Step, told: Round) -> Counter:
        """The rows that a single server would store, as (table, tag, v). A parent must exist once."""
        rows = Counter()
        for tag in told.numbers:
            parents = [n for n, _ in self.rows[PARENTS, tag]]
            for table, first, count in step.burst.rows:
                values = range(first, first + count) if first else [parents[0] if len(parents) == 1 else None] * count
                rows.update((table, tag, v) for v in values)
        return rows

    def found(self, step: Step, told: Round) -> Counter:
        return Counter((table, tag, v) for table in {table for table, _, _ in step.burst.rows}
                       for tag in told.numbers for _, v in self.rows[table, tag])

    @staticmethod
    def fault(step: Step, told: Round, due: Counter, found: Counter) -> str | None:
        known = fate(step, told)
        if known == NO:
            return f"what got error {told.error} has left rows" if found else None
        if found == due or (known == MAYBE and not found):
            is_wrong = told.answer not in (None, step.burst.answer)
            return "what got OK has left its connection in a wrong state" if is_wrong else None
        what = ("is lost" if not found else "is there in part" if found.total() < due.total() else
                "has too many rows" if found.total() > due.total() else "has wrong values")
        return f"what got {'OK' if known == YES else 'no answer'} {what}"

    def violations(self) -> Iterator[Fault]:
        """One for each kind of fault and family of bursts, with its first rounds."""
        faults, counters = defaultdict(list), Counter()
        for outcome in self.outcomes:
            step = outcome.step
            for told in outcome.rounds:
                due, found = self.due(step, told), self.found(step, told)
                if fault := self.fault(step, told, due, found):
                    faults[f"{fault} ({step.family})"].append(
                        f"s{step.session} {step.sql[:300]!r} as {step.burst.protocol} -> {told}; it lacks "
                        f"{list(due - found)[:4]} and adds {list(found - due)[:4]}")
                for table, n in step.burst.counters:
                    counters[table, n] += len(told.numbers) - told.uncounted if found else 0
        for summary, details in sorted(faults.items(), key=lambda item: "OK" not in item[0].split()):
            yield summary, "\n".join([f"{len(details)} rounds", *details[:3]])
        for (table, number), count in counters.items():
            values = [v for n, _, v in self.marks.get(table, ()) if n == number]
            if values != [count] and table in self.marks and not faults:
                yield "a counter differs from the rounds that are there", f"{table} {number} has {values}, not {count}"
