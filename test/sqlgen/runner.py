"""Runs cases on a cluster that it reuses, and shrinks, groups and saves their findings."""
import textwrap
import time
from collections import Counter, defaultdict
from dataclasses import replace

import pymysql

from . import known, load
from .cluster import CommandFailed
from .conditions import Conditions
from .faults import Faults
from .hindrances import NoCommit
from .oracle import FATAL, Finding, Oracle, idle_nodes
from .shrink import Shrinker

# After these findings a cluster would give the next case a fault that is not its own.
LASTING = (*FATAL, "mismatch", "binlog", "replica", "source", "purge")
CANNOT_CONNECT = 2003


class InvalidSetup(Exception):
    pass


class Runner:
    def __init__(self, cluster, out, timeout, shrink_seconds, is_verbose):
        self.cluster, self.out, self.timeout = cluster, out, timeout
        self.shrink_seconds, self.is_verbose = shrink_seconds, is_verbose
        self.started = time.monotonic()
        self.groups = defaultdict(list)  # title -> seeds
        self.causes = []  # (title, text of the finding, families of its shrunk case)
        self.errors = Counter()
        self.passed = self.failed = self.known = 0
        self.history, self.logs = [], []

    def clean_nodes(self, case):
        """Nodes without the last case's data. If that case has harmed them unnoticed, they are replaced."""
        lines = case.conditions.option_lines() if case.conditions else ()
        try:
            load.clear(self.cluster.provide(case.binlog, lines), self.timeout)
        except pymysql.Error as exception:
            print(f"starting a new cluster, because dropping the last case's data failed: {exception}")
            self.cluster.end()
        return self.cluster.provide(case.binlog, lines)

    def execute(self, case):
        """Runs the case once, and returns its findings."""
        nodes = self.clean_nodes(case)
        oracle = Oracle(nodes, self.timeout)
        faults = Faults(self.cluster, case.conditions or Conditions(), oracle)
        work = load.Load(nodes, case)
        findings, of_source, has_ended = [], [], False
        try:
            if case.conditions:
                faults.begin()
            load.set_up(nodes, case, self.timeout)
            faults.back_up()
            if work.run(self.timeout, oracle.is_broken, faults) and not oracle.is_broken():
                of_source = faults.end()
                has_ended = True
        except CommandFailed as failure:
            findings = [*oracle.casualties(), Finding("down", f"{failure.command.split()[0]} fails", str(failure))]
        except NoCommit as failure:
            findings = list(oracle.casualties()) or [oracle.hang(work.history(), str(failure))]
        except pymysql.Error as exception:
            if load.error_of(exception)[0] not in (*load.DISCONNECTED, CANNOT_CONNECT) and not oracle.is_broken():
                self.logs = oracle.logs()
                raise InvalidSetup(exception) from exception
        work.stop()
        self.history = work.history()
        findings = findings or (oracle.check(self.history, has_ended) + of_source) or faults.check_replication()
        findings = [*faults.differences, *findings] or faults.restore()
        if not findings and not case.is_paced:
            findings = [*idle_nodes(case, self.history), *oracle.unpurged()]
        self.logs = oracle.logs() + faults.evidence()
        if any(finding.kind in LASTING for finding in findings):
            self.cluster.end()
        return findings

    def reproduces(self, case, finding):
        try:
            return next((found for found in self.execute(case) if found.kind == finding.kind), None)
        except InvalidSetup:
            return None

    def run(self, case):
        began = time.monotonic()
        findings = self.execute(case)
        outcomes = [outcome for outcomes in self.history for outcome in outcomes]
        self.errors.update(told.error for outcome in outcomes for told in outcome.rounds or [outcome])
        if self.is_verbose:
            print(self.transcript(case, self.history))
            print(f"seed {case.seed} took {time.monotonic() - began:.1f} s, with {list(map(str, findings))}")
        unknown = [finding for finding in findings if not known.recognise(finding, case, is_shrunk=False)]
        if not findings:
            self.passed += 1
        elif unknown:
            self.investigate(case, unknown[0])
        else:
            self.count(case, known.recognise(findings[0], case, is_shrunk=False), is_known=True)

    def count(self, case, title, is_known=False):
        self.groups[f"known: {title}" if is_known else title].append(case.seed)
        self.known += is_known
        self.failed += not is_known

    def earlier_cause(self, case, finding):
        """The title of an earlier finding that explains this one: without its families, the case passes."""
        for title, text, families in self.causes:
            if text == str(finding) and families <= case.families():
                rest = replace(case, steps=[step for step in case.steps if step.family not in families])
                if finding.kind in LASTING or not self.reproduces(rest, finding):
                    return title
        return None

    def investigate(self, case, finding):
        print(f"seed {case.seed}, after {(time.monotonic() - self.started) / 60:.1f} min: {finding}")
        path = self.save(case, finding, self.history, self.logs, "")
        last = [finding, self.history, self.logs]

        def fails(candidate):
            found = self.reproduces(candidate, finding)
            if found:
                last[:] = found, self.history, self.logs
            return found

        title = self.earlier_cause(case, finding)
        if title:
            print(f"  like an earlier one; replay with --replay {path}")
            return self.count(case, title.removeprefix("known: "), title.startswith("known: "))
        small = Shrinker(case, fails, self.shrink_seconds).shrink()
        title, is_shrunk = str(last[0]), len(small.steps) <= known.SHRUNK
        if small != case:
            path = self.save(small, *last, "-shrunk")
        if is_shrunk:
            title += f" ({', '.join(sorted(small.families()))})"
            print(textwrap.indent(self.transcript(small, last[1]), "    "))
        name = known.recognise(last[0], small, is_shrunk)
        if is_shrunk or (finding.kind in LASTING and self.shrink_seconds):
            self.causes.append((f"known: {name}" if name else title, str(finding),
                                small.families() if is_shrunk else set()))
        print(textwrap.indent(last[0].details, "  | "))
        print(f"  {f'known as {name}; ' if name else ''}{len(small.steps)} steps; replay with --replay {path}")
        return self.count(case, name or title, bool(name))

    @staticmethod
    def transcript(case, history, width=400):
        outcomes = {id(outcome.step): outcome for outcomes in history for outcome in outcomes}
        lines = [str(case.conditions)] * bool(case.conditions) + [sql[:2 * width] for sql in case.setup]
        for step in case.steps:
            outcome = outcomes.get(id(step))
            result = "done" if step.fault else "not run" if not outcome else (
                "no answer" if not outcome.has_ended else
                ", ".join(f"{count} x {error or 'OK'}" for error, count in
                          Counter(told.error for told in outcome.rounds).most_common()) if step.burst else
                f"{outcome.error} {outcome.message}" if outcome.error else f"OK, {outcome.rows} rows")
            lines.append(f"{case.describe(step)[:width]} -> {result}")
        return "\n".join(lines)

    def save(self, case, finding, history, logs, suffix):
        """Writes the replay file, and beside it what the clients were told and what the nodes logged."""
        self.out.mkdir(parents=True, exist_ok=True)
        path = self.out / f"{case.seed}{suffix}.json"
        replace(case, note=str(finding)).save(path)
        parts = [str(finding), finding.details, self.transcript(case, history)]
        path.with_suffix(".txt").write_text("\n\n".join(parts + [f"{node.name}:\n{log}" for node, log in logs]))
        return path

    def report(self):
        for title, seeds in sorted(self.groups.items()):
            print(f"{len(seeds):4} x {title}; seeds {' '.join(map(str, seeds[:10]))}")
        errors = ", ".join(f"{count} x {error}" for error, count in self.errors.most_common(9) if error)
        print(f"{self.errors.total()} statements, {self.errors[0]} without an error; most often {errors or 'none'}")
        print(f"{(time.monotonic() - self.started) / 60:.1f} min, {self.cluster.starts} clusters")
        print(f"{self.passed} passed, {self.known} known, {self.failed} failed")
