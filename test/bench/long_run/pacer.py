"""Repeats each activity at its own pace, and counts what succeeds and what fails."""
import itertools
import threading
import time
from collections import Counter
from typing import Callable

import pymysql

from lifecycle.journal import Journal
from harness.node import error_of

Step = Callable[[int], object]  # takes the number of the round
LOGGED_FAILURES = 5  # of each kind


class Pacer:
    def __init__(self, journal: Journal) -> None:
        self.journal = journal
        self.done: Counter[str] = Counter()
        self.failed: Counter[str] = Counter()
        self.lock = threading.Lock()
        self.stopping = threading.Event()
        self.threads: list[threading.Thread] = []

    def count(self, name: str, times: int = 1) -> None:
        with self.lock:
            self.done[name] += times

    def count_failure(self, name: str, error: Exception) -> None:
        kind = f"{name}: {error_of(error)[0] if isinstance(error, pymysql.Error) else type(error).__name__}"
        with self.lock:
            self.failed[kind] += 1
            if self.failed[kind] <= LOGGED_FAILURES:
                self.journal.say(f"{kind}: {error}")

    def counts(self) -> dict[str, dict[str, int]]:
        with self.lock:
            return {"done": dict(self.done), "failed": dict(self.failed)}

    def repeat(self, name: str, seconds: float, step: Step) -> None:
        """Rounds that a stall has cost are not made up for."""
        def work() -> None:
            for number in itertools.count():
                due = time.monotonic() + seconds
                try:
                    step(number)
                    self.count(name)
                except Exception as error:  # the verdict fails an activity that has stopped succeeding
                    self.count_failure(name, error)
                if self.stopping.wait(max(0, due - time.monotonic())):
                    return
        self.count(name, 0)
        self.threads.append(threading.Thread(target=work, daemon=True))
        self.threads[-1].start()

    def stop(self) -> None:
        self.stopping.set()
        for thread in self.threads:
            thread.join()
