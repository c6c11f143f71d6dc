"""Removes steps and setup statements from a case for as long as it still fails."""
import re
import time
from dataclasses import replace


class Shrinker:
    """fails(case) runs a case. With little time left, the cuts that remove most come first."""

    def __init__(self, case, fails, seconds):
        self.case, self.fails = case, fails
        self.deadline = time.monotonic() + seconds
        self.tries = 1

    def accepts(self, **changes):
        candidate = replace(self.case, **changes)
        if candidate == self.case or not candidate.steps:
            return False
        for _ in range(self.tries):
            if time.monotonic() < self.deadline and self.fails(candidate):
                self.case = candidate
                return True
        return False

    def cut_groups(self, keys, without):
        """Removes halves of the keys, then quarters and so on. without(keys) gives the changes to the case."""
        size = len(keys)
        while size > 1 or size == len(keys) == 1:
            size = (size + 1) // 2
            for chunk in [keys[at:at + size] for at in range(0, len(keys), size)][::-1]:
                if self.accepts(**without(chunk)):
                    keys = [key for key in keys if key not in chunk]
            if size == 1:
                break

    def cut_steps_by(self, key):
        keys = list(dict.fromkeys(key(step) for step in self.case.steps))
        self.cut_groups(keys, lambda chunk: {"steps": [step for step in self.case.steps if key(step) not in chunk]})

    def cut_unused_tables(self):
        used = set(re.findall(r"\bt\d+", " ".join(step.sql for step in self.case.steps)))
        for sql in reversed(self.case.setup):
            names = re.findall(r"\bt\d+", sql)
            if sql.startswith("CREATE TABLE") and names and names[0] in used:
                used.update(names)
        self.accepts(setup=[sql for sql in self.case.setup if set(re.findall(r"\bt\d+", sql)) <= used])

    def shrink(self):
        # A fault that shows with one step after the other is reproducible. A race gets two tries for each cut.
        is_serial = all(step.wait for step in self.case.steps)
        if not is_serial and not self.accepts(steps=[replace(step, wait=True) for step in self.case.steps],
                                              is_paced=True):
            self.tries = 2
        self.accepts(steps=[step for step in self.case.steps if step.control or step.sql.startswith("SET ")])
        self.cut_steps_by(lambda step: step.family)
        self.cut_steps_by(lambda step: step.session)
        self.cut_unused_tables()
        while time.monotonic() < self.deadline:
            count = len(self.case.steps)
            self.cut_steps_by(id)
            if len(self.case.steps) == count:
                break
        self.cut_unused_tables()
        self.cut_groups(self.case.setup, lambda chunk: {"setup": [sql for sql in self.case.setup if sql not in chunk]})
        return self.case
