"""Prints, shrinks, saves and counts the differences of a run."""
import textwrap
import time
from collections import Counter
from dataclasses import replace
from pathlib import Path

from ..case import Case
from ..shrink import Shrinker
from .judge import Difference, Judge, Judgement
from .trace import ALARM, FAILURE

SHOWN = 3  # faults of one case; later ones mostly follow from these


def listing(differences: list[Difference]) -> str:
    return "".join(f"  {each}\n{textwrap.indent(each.details, '    | ')}\n" for each in differences)


class Report:
    def __init__(self, judge: Judge, out: Path, shrink_seconds: float) -> None:
        self.judge, self.out, self.shrink_seconds = judge, out, shrink_seconds
        self.started = time.monotonic()
        self.totals: Counter = Counter()
        self.differences: Counter = Counter()  # by title, as are the cases that have any
        self.cases: Counter = Counter()

    def minutes(self) -> float:
        return (time.monotonic() - self.started) / 60

    def save(self, case: Case, result: Judgement, suffix: str = "") -> Path:
        self.out.mkdir(parents=True, exist_ok=True)
        path = self.out / f"{str(case.seed).replace('/', '-')}{suffix}.json"
        replace(case, note=str((result.faults() or result.differences)[0])).save(path)
        numbered = "".join(f"{at}: {sql}\n" for at, sql in enumerate(case.statements()))
        path.with_suffix(".txt").write_text(f"{listing(result.differences)}\n{numbered}", errors="backslashreplace")
        return path

    def shrink(self, case: Case, result: Judgement) -> Path:
        first = result.faults()[0]

        def fails(candidate: Case) -> bool:
            nonlocal result
            found = self.judge.judge(candidate, with_alarms=first.point.aspect == ALARM)
            is_same = any(each.point[1:] == first.point[1:] and (each.point.name or each.sql == first.sql)
                          for each in found.faults())
            result = found if is_same else result
            return is_same

        shrinker = Shrinker(case, fails, self.shrink_seconds)
        end = first.point.at - len(case.setup) + 1
        if first.point.aspect not in (ALARM, FAILURE):
            any(shrinker.accepts(steps=case.steps[max(0, end - count):end]) for count in (10, 40, end))
        small = shrinker.shrink()
        print(textwrap.indent(";\n".join(small.statements()[-30:]), "      "))
        return self.save(small, result, "-shrunk")

    def run(self, case: Case) -> None:
        started = time.monotonic()
        result = self.judge.judge(case)
        verdicts = Counter(each.verdict for each in result.differences)
        counts = verdicts + Counter({f"permitted: {name}": count for name, count in result.permitted.items()})
        counts += Counter({"galera-4 against the single server": result.of_galera or 0})
        self.differences.update(counts)
        self.cases.update(counts.keys())
        self.totals.update(cases=1, statements=result.statements, errors=result.errors, cut=int(result.is_cut),
                           galera=int(result.of_galera is not None), failed=int(bool(result.faults())))
        print(f"{case.seed}: {result.statements} of {len(case.statements())} statements, "
              f"{time.monotonic() - started:.0f} s" + "".join(f"; {count} {name}" for name, count in verdicts.items()))
        if result.differences:
            path = self.save(case, result)
            if result.faults():
                print(listing(result.faults()[:SHOWN]), end="")
                print(f"  replay with --replay {self.shrink(case, result) if self.shrink_seconds else path}")

    def summarize(self) -> None:
        totals = self.totals
        for title, count in sorted(self.differences.items()):
            print(f"{count:6} differences in {self.cases[title]:4} cases: {title}")
        print(f"{totals['cases']} cases in {self.minutes():.1f} min; {totals['cut']} cut short by the single server, "
              f"{totals['galera']} also run on galera-4")
        print(f"{totals['statements']} statements, {totals['statements'] - totals['errors']} without an error")
        print(f"{totals['cases'] - totals['failed']} passed, {totals['failed']} failed")
