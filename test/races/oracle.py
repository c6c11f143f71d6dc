"""Judges a race after which all nodes are still in the cluster. README.md lists the findings."""
import itertools
from collections import Counter

from harness.node import query
from sqlgen.oracle import Finding

from . import contents, known
from .stage import GATE, MARK

DEADLOCK = 1213
# What a transaction can rightly get from a concurrent one: a conflict, or a constraint that the other has changed.
REFUSALS = {DEADLOCK, 1020, 1062, 1451, 1452, 1761, 1762}


def differing(by_node):
    """The rows that some nodes lack, and a line for each node with those that it has."""
    common = None
    for rows in by_node.values():
        common = rows if common is None else common & rows
    extra = {node: rows - common for node, rows in by_node.items()}
    return sum(extra.values(), Counter()), "\n".join(f"node{node}: {contents.show(rows)}"
                                                     for node, rows in extra.items())


def without_periods(history):
    return Counter((name, values[:-len(contents.SYSTEM_PERIOD)]) for name, values in history.elements())


class Verdict:
    """Reads the nodes, and then puts the rows back, which the single server needs to say what is right."""

    def __init__(self, stage, run, logs):
        """`logs` is what the nodes have logged during the race."""
        self.stage, self.run, self.race = stage, run, run.race
        self.notes = []  # what is counted, but is no finding
        self.acknowledged = [client.transaction for client in run.clients if not client.error]
        readers = {node: stage.connection(node, "reader") for node in stage.nodes}
        self.rows = {node: contents.current(reader, stage.tables) for node, reader in readers.items()}
        self.history = {node: contents.history(reader, stage.tables, stage.history_since)
                        for node, reader in readers.items()}
        marks = ", ".join(str(client.mark or 0) for client in run.clients)
        sql = " UNION ".join(f"SELECT id FROM {table} WHERE id IN ({marks})" for table in (GATE, MARK))
        self.marks = {node: {int(mark) for mark, in query(reader, sql)} for node, reader in readers.items()}
        self.violations = contents.violations(readers[1], stage.tables)
        unequal = list(self.differences())
        if unequal:
            stage.restore_unequal()
        else:
            stage.restore(self.rows[1])
        errors = list(self.errors())
        if errors and known.has_refused_image(run, stage.tables, logs):
            self.notes.append(known.PARTIAL_IMAGE)
            errors = []
        if errors and known.has_refused_duplicate(run, stage.tables):
            self.notes.append(known.TAKEN_BACK)
            errors = []
        if errors and known.has_refusal_without_patches(run):
            self.notes.append(known.UNPATCHED)
            errors = []
        self.findings = [*self.outcomes(), *errors, *unequal, *self.effects(), *self.constraints()]
        if not run.has_held and not run.clients[0].error:
            self.findings.append(Finding("gate", "the gate has not held an applier"))

    def differences(self):
        rows, details = differing(self.rows)
        if rows:
            yield Finding("rows", "the nodes differ", details)
            return
        histories = self.history
        versions, details = differing(histories)
        if versions:
            is_cascade = all(any(key.cascades() for key in self.stage.tables[name].foreign_keys)
                             for name, _ in versions)
            is_dated = not differing({node: without_periods(each) for node, each in histories.items()})[0]
            yield Finding("cascade_history" if is_cascade else "history",
                          "the periods differ" if is_dated else "the versions differ", details)

    def outcomes(self):
        for number, client in enumerate(self.run.clients, 1):
            nodes = [node for node, marks in self.marks.items() if client.mark in marks]
            if client.mark and not client.error and len(nodes) < len(self.marks):
                yield Finding("lost", "an acknowledged commit is missing", f"T{number} is on nodes {nodes}")
            elif client.error and nodes:
                yield Finding("phantom", f"a transaction that got {client.error} is committed",
                              f"T{number} is on nodes {nodes}")

    def errors(self):
        expected = self.stage.single.run(self.race.transactions).errors
        for number, (client, error) in enumerate(zip(self.run.clients, expected), 1):
            if client.error == error:
                continue
            if self.race.is_serial() or (number == 1 and not client.transaction.stays_open):
                yield Finding("error", f"a client got {client.error or 'OK'}, and on a single server {error or 'OK'}")
            elif self.race.disjoint and client.error == DEADLOCK and not client.was_ordered:
                self.notes.append("disjoint, but too slow to judge")
            elif self.race.disjoint and client.error == DEADLOCK and known.hides_value(
                    self.race.transactions[0], client.transaction, self.stage):
                self.notes.append(known.HIDDEN_VALUE)
            elif self.race.disjoint and client.error == DEADLOCK and known.stream_excludes(
                    self.race.transactions[0], client.transaction, self.stage):
                self.notes.append(known.EXCLUDED)
            elif self.race.disjoint:
                yield Finding("false_conflict", f"a transaction that shares no row got {client.error}")
            elif client.error and client.error not in REFUSALS | self.serial_errors():
                yield Finding("error", f"a concurrent transaction got {client.error}")

    def serial_errors(self):
        return {error for result in self.serial(self.race.transactions, range(1, 4)) for error in result.errors}

    def serial(self, transactions, sizes, **options):
        return (self.stage.single.run(order, **options)
                for size in sizes for order in itertools.permutations(transactions, size))

    def effects(self):
        found, acknowledged = self.rows[1], self.acknowledged
        expected = self.stage.single.run(acknowledged).rows
        if found == expected:
            return
        details = (f"only here: {contents.show(found - expected)}\n"
                   f"only on a single server: {contents.show(expected - found)}")
        is_determined = not any(each.node in self.race.held for each in acknowledged)
        if is_determined or self.race.disjoint:
            yield Finding("effect", "the rows are not those of a single server", details)
        elif not any(result.rows == found for result in self.serial(acknowledged, [len(acknowledged)])):
            if any(result.rows == found for result in self.serial(acknowledged, range(len(acknowledged)))):
                yield Finding("lost", "an acknowledged commit has had no effect", details)
            else:
                self.notes.append("not serializable")  # certification allows write skew

    def constraints(self):
        """With foreign_key_checks=0 a single server breaks them too, in at least one order."""
        broken = self.violations
        if broken:
            for result in self.serial(self.acknowledged, [len(self.acknowledged)], with_violations=True):
                broken = broken - result.violations
            if not broken:
                self.notes.append("broken constraint, as on a single server")
        for kind, name in sorted(broken):
            yield Finding(kind, "the rows break a constraint", name)
