"""What a single server makes of transactions. They run on one node with wsrep_on=OFF, and are rolled back."""
from dataclasses import dataclass, field

import pymysql

from harness.node import error_of, query

from . import contents


@dataclass
class Result:
    errors: list = field(default_factory=list)  # for each transaction; 0 if it commits
    counts: list = field(default_factory=list)  # for each transaction, the rows that its statements have affected
    states: list = field(default_factory=list)  # the contents at the start, and after each statement that counts
    violations: set = field(default_factory=set)

    @property
    def rows(self):
        return self.states[-1]

    def touched(self, last=None):
        """The rows that the statements, or so many last ones, have added or removed, also by cascades and triggers."""
        states = self.states[-last - 1:] if last else self.states
        return [row for before, after in zip(states, states[1:]) for row in contents.changed(before, after)]


class Single:
    """The node must have the rows `start`, and no other writer."""

    def __init__(self, connection, tables, start):
        self.connection, self.tables, self.start = connection, tables, start
        self.results = {}

    def run(self, transactions, with_violations=False):
        """Runs them in turn. One that gets an error has no effect, since its client rolls it back."""
        inputs = [(each.settings.get("foreign_key_checks", 1), *each.statements) for each in transactions]
        # They become one transaction here, so all get the first one's level. REPLACE on a hash key depends on it.
        level = transactions[0].settings.get("tx_isolation", "DEFAULT") if transactions else "DEFAULT"
        key = (with_violations, level, *inputs)
        if key not in self.results:
            query(self.connection, f"SET tx_isolation = {level}")
            errors = [0] * len(inputs)
            while not (result := self.attempt(inputs, errors, with_violations)):
                pass
            self.results[key] = result
        return self.results[key]

    def attempt(self, inputs, errors, with_violations):
        """Leaves out the transactions that have an error. Returns None after it has added another to `errors`."""
        result = Result(errors, states=[self.start])
        query(self.connection, "BEGIN")
        try:
            for at, (checks, *statements) in enumerate(inputs):
                result.counts.append([])
                for sql in [] if errors[at] else statements:
                    try:
                        with self.connection.cursor() as cursor:
                            prefix = "" if checks else "SET STATEMENT foreign_key_checks = 0 FOR "
                            result.counts[at].append(cursor.execute(prefix + sql))
                    except pymysql.Error as exception:
                        if not self.connection.open:
                            raise
                        errors[at] = error_of(exception)[0]
                        return None
                    result.states.append(contents.current(self.connection, self.tables))
            if with_violations:
                result.violations = contents.violations(self.connection, self.tables)
            return result
        finally:
            if self.connection.open:
                query(self.connection, "ROLLBACK")
