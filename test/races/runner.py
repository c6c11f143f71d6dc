"""Runs cases on a cluster that it reuses until one harms it, and groups and saves their findings."""
import re
import textwrap
import time
from collections import Counter, defaultdict

import pymysql

from harness.node import error_of
from sqlgen.oracle import FATAL, Finding

from .case import Case, Race
from .oracle import DEADLOCK, Verdict
from .race import Run
from .stage import Stage, Stuck

VOTE = re.compile(r"initiates vote on")


class Runner:
    def __init__(self, cluster, out, timeout, is_verbose, forms_groups=False):
        self.forms_groups, self.grouped_races = forms_groups, 0
        self.cluster, self.out, self.timeout, self.is_verbose = cluster, out, timeout, is_verbose
        self.started = time.monotonic()
        self.groups = defaultdict(list)  # title -> names of cases
        self.races, self.notes = Counter(), Counter()
        self.passed = self.failed = 0

    def run(self, name, binlog, steps_on):
        """`steps_on` takes the stage, and returns the steps."""
        stage = Stage(self.cluster.provide(binlog), self.timeout, self.forms_groups)
        case = Case(name, binlog, [])  # the statements so far, and the race that is running
        titles, story, run = set(), [], None
        try:
            stage.begin()
            for step in steps_on(stage):
                case.steps = [each for each in case.steps if not isinstance(each, Race)] + [step]
                run = Run(stage, step) if isinstance(step, Race) else None
                findings = self.race(stage, run) if run else self.statement(stage, step)
                story.append(run.describe() if run else f"node{step.node}: {step.sql}")
                if self.is_verbose:
                    print(story[-1])
                self.record(stage, case, findings[:1], run, story, titles)
                if findings and not run:
                    break
        except (Stuck, pymysql.Error) as exception:
            self.record(stage, case, [self.diagnose(stage, exception)], run, story, titles)
            self.cluster.end()
        else:
            casualties = list(stage.health.casualties())
            self.record(stage, case, casualties[:1], run, story, titles)
            if casualties:
                self.cluster.end()
        stage.end()
        self.passed += not titles
        self.failed += bool(titles)

    def statement(self, stage, step):
        try:
            stage.execute(step)
        except pymysql.Error as exception:
            number, message = error_of(exception)
            if number >= 2000 and number < 3000 or stage.health.is_broken():
                raise
            if not step.may_fail:
                return [Finding("setup", f"the server refuses a statement with {number}", f"{step.sql}\n{message}")]
            self.notes[f"DDL refused with {number}"] += 1
        return []

    def race(self, stage, run):
        self.races[run.race.kind()] += 1
        stage.single  # reads the rows that the race starts from
        offsets = [(node, node.log_size()) for node in stage.nodes.values()]
        grouped = stage.grouped() if self.forms_groups else 0
        run.play()
        if stage.health.is_broken():
            raise Stuck("a node has left")
        self.grouped_races += self.forms_groups and stage.grouped() > grouped
        logs = "\n".join(node.log_since(offset) for node, offset in offsets)
        verdict = Verdict(stage, run, logs)
        self.notes.update(verdict.notes)
        if any(client.error == DEADLOCK for client in run.clients):
            has_voted = VOTE.search(logs)
            self.notes["1213 after a vote in which all nodes failed alike" if has_voted else "1213"] += 1
        return verdict.findings

    @staticmethod
    def diagnose(stage, exception):
        time.sleep(0.5)  # for a node that is leaving to log why
        casualty = next(stage.health.casualties(), None)
        if casualty:
            return casualty
        if isinstance(exception, pymysql.Error) and error_of(exception)[0] not in (1205, 2006, 2013):
            return Finding("error", f"a statement of the test itself got {error_of(exception)[0]}", str(exception))
        return stage.health.hang([], str(exception))

    def record(self, stage, case, findings, run, story, titles):
        """Prints and saves a finding, unless the case has had one like it."""
        for finding in findings:
            title = f"{finding} ({run.race.kind() if run else 'no race'})"
            if title in titles:
                continue
            titles.add(title)
            self.groups[title].append(case.name)
            self.out.mkdir(parents=True, exist_ok=True)
            path = self.out / f"{case.name}-{len(titles)}.json"
            case.note = title
            case.save(path)
            race = run.describe() if run else ""
            logs = [f"{node.name}:\n{log}" for node, log in stage.health.logs()]
            path.with_suffix(".txt").write_text("\n\n".join([title, race, finding.details, "\n".join(story), *logs]))
            details = [line[:300] for line in finding.details.splitlines()[:12 if finding.kind in FATAL else 4]]
            print(f"{case.name}: {title}\n{textwrap.indent(race, '    ')}")
            print(textwrap.indent("\n".join([*details, f"replay with --replay {path}"]), "  | "))

    def report(self):
        for title, names in sorted(self.groups.items()):
            print(f"{len(names):4} x {title}; in {' '.join(names[:12])}")
        for note, count in sorted(self.notes.items()):
            print(f"counted apart: {count} x {note}")
        kinds = ", ".join(f"{count} {kind}" for kind, count in sorted(self.races.items()))
        print(f"{self.races.total()} races ({kinds or 'none'})")
        if self.forms_groups:
            print(f"{self.grouped_races} of them were applied in groups")
        print(f"{(time.monotonic() - self.started) / 60:.1f} min, {self.cluster.starts} clusters")
        print(f"{self.passed + self.failed} cases: {self.passed} passed, {self.failed} failed")
