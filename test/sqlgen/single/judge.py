"""Compares the traces of a case, and decides whose each difference is."""
from collections import Counter
from dataclasses import dataclass, field

from ..case import Case
from . import permitted
from .side import Side
from .trace import ALARM, FAILURE, NODES, Point, Trace, play

OURS, ROWS, SHARED, UNDECIDED, UNSTEADY = "only Lockstep", "rows at risk", "galera-4 too", "undecided", "unsteady"
FAULTS = (OURS, ROWS, UNDECIDED)
NOTICED_WITHIN = 10  # statements that a session may go on for after a node has failed
RETRIES = 2
ANSWER = ("error", "result", "affected rows", "warnings")


@dataclass
class Difference:
    point: Point
    sql: str
    verdict: str
    details: str

    def __str__(self) -> str:
        what = f"{self.point.aspect} {self.point.name}".strip()
        return f"{self.verdict}: {what}, at {self.point.at}: {' '.join(self.sql.split())[:300]}"


@dataclass
class Judgement:
    statements: int = 0  # that the cluster has answered
    errors: int = 0  # of these, on the single server
    is_cut: bool = False
    differences: list[Difference] = field(default_factory=list)
    permitted: Counter = field(default_factory=Counter)
    of_galera: int | None = None  # its differences from the single server, if it has run

    def faults(self) -> list[Difference]:
        return [each for each in self.differences if each.verdict in FAULTS]


def covers(trace: Trace, point: Point) -> bool:
    return trace.is_complete or point.at < trace.reached or point in trace.seen


def differing(single: Trace, other: Trace) -> list[Point]:
    """In the order of the statements. Another error stands for the rest of its statement's answer."""
    points = {point for point in single.seen.keys() | other.seen.keys()
              if single.get(point) != other.get(point) and covers(other, point)}
    return sorted(point for point in points if point.aspect not in ANSWER[1:] or Point(point.at, "error") not in points)


def without_repeats(points: list[Point], trace: Trace) -> list[Point]:
    """An object that stays different is read many times, but is one difference."""
    first: dict[tuple, Point] = {}
    for point in points:
        first.setdefault((*point[1:], *trace.get(point)) if point.name else point, point)
    return list(first.values())


def is_about_cluster(point: Point) -> bool:
    """Whether it is wrong whatever a single server does, and even if it happens only once."""
    return point.aspect.startswith((NODES, ALARM, FAILURE))


def fail_alike(lockstep: Trace, galera: Trace) -> bool:
    return lockstep.failure() == galera.failure() and abs(lockstep.reached - galera.reached) <= NOTICED_WITHIN


def verdict(point: Point, lockstep: Trace, galera: Trace) -> str:
    if point.aspect == ALARM:
        return OURS
    if point.aspect == FAILURE and fail_alike(lockstep, galera):
        return ROWS if point.name == "left" else SHARED
    if not covers(galera, point):
        return UNDECIDED
    if point.aspect.startswith(NODES):
        return OURS if not galera.get(point) else ROWS if point.aspect == NODES + "rows" else SHARED
    return SHARED if galera.get(point) == lockstep.get(point) else OURS


def describe(point: Point, traces: dict[str, Trace]) -> str:
    common = set.intersection(*(set(trace.get(point)) for trace in traces.values() if covers(trace, point)))
    lines = []
    for name, trace in traces.items():
        own = [line[:700] for line in trace.get(point) if line not in common]
        shown = own if len(own) <= 8 or point.aspect == FAILURE else [*own[:5], "...", *own[-2:]]
        message = trace.messages.get(point.at, "") if point.aspect in ("error", "warnings") else ""
        lines.append(f"{name}: {' | '.join(shown) or '-'} {message}".rstrip() if covers(trace, point)
                     else f"{name}: has failed at {trace.reached}: {trace.failure()}")
    return "\n".join(lines)


@dataclass
class Judge:
    single: Side
    lockstep: Side
    galera: Side
    seconds: float  # of a case on the single server
    always_galera: bool = False

    def expectation(self, case: Case) -> tuple[list[str], Trace]:
        """The statements that the single server survives and answers in time, and its trace of them."""
        statements = case.statements()
        if self.lockstep.is_transparent:
            statements = [permitted.as_converted(sql) for sql in statements]
        while not (trace := play(self.single, statements, case.binlog, seconds=self.seconds)).is_complete:
            if not statements:
                raise SystemExit(f"the single server fails without a statement: {trace.seen}")
            statements = statements[:trace.reached if trace.reached < len(statements) else len(statements) // 2]
        return statements[:trace.reached], trace

    def settle(self, differences: list[Difference], statements: list[str], binlog: bool, lockstep: Trace,
               galera: Trace) -> None:
        """Asks galera-4 again, without the statements at which it has failed."""
        for _ in range(RETRIES):
            undecided = [each for each in differences if each.verdict == UNDECIDED]
            if not undecided or galera.is_complete or fail_alike(lockstep, galera):
                return
            statements = ["DO 0" if at == galera.reached else sql for at, sql in enumerate(statements)]
            galera = play(self.galera, statements, binlog)
            for each in undecided:
                if (found := verdict(each.point, lockstep, galera)) != OURS:  # or the missing statement is the cause
                    each.verdict = found

    def judge(self, case: Case, with_alarms: bool = True) -> Judgement:
        statements, single = self.expectation(case)
        lockstep = play(self.lockstep, statements, case.binlog, with_alarms)
        errors = sum(point.aspect == "error" and point.at < lockstep.reached for point in single.seen)
        result = Judgement(lockstep.reached, errors, len(statements) < len(case.statements()))
        texts = [*statements, "(the end)"]

        # A refused statement must change nothing, so the other sides get only its implicit commit.
        refused = {at: name for at, sql in enumerate(statements)
                   if (name := permitted.refusal(sql, at, lockstep, self.lockstep.is_transparent))}
        accepted = [permitted.stand_in(sql) if at in refused else sql for at, sql in enumerate(statements)]
        result.permitted.update(refused.values())
        if refused:
            single = play(self.single, accepted, case.binlog)

        def unexplained(trace: Trace, counts: Counter) -> list[Point]:
            names = {point: permitted.difference(texts[point.at], point, trace.get(point))
                     for point in differing(single, trace) if point.at not in refused or point.aspect == "transaction"}
            counts.update(filter(None, names.values()))
            return without_repeats([point for point, name in names.items() if not name], trace)

        points = unexplained(lockstep, result.permitted)
        assert result.permitted.keys() <= permitted.PERMITTED.keys()
        if not points and not self.always_galera:
            return result
        random = set(differing(single, play(self.single, accepted, case.binlog)))
        points = [point for point in points if point not in random]
        traces = {"single": single, "lockstep": lockstep}
        galera = Trace()
        if self.always_galera or any(point.aspect != ALARM for point in points):
            galera = traces["galera-4"] = play(self.galera, accepted, case.binlog)
            result.of_galera = len(set(unexplained(galera, Counter())) - random)
        result.differences = [Difference(point, texts[point.at], verdict(point, lockstep, galera),
                                         describe(point, traces)) for point in points]
        self.settle(result.differences, accepted, case.binlog, lockstep, galera)
        doubtful = [each for each in result.faults() if not is_about_cluster(each.point)]
        if doubtful:
            again = play(self.lockstep, statements, case.binlog, with_alarms=False)
            for each in doubtful:
                if covers(again, each.point) and again.get(each.point) == single.get(each.point):
                    each.verdict = UNSTEADY
        return result
