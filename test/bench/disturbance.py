"""The CPU time that a measurement did not get: what the host stole, and what other processes took."""

import os
import re
import sys
import time
from pathlib import Path
from typing import Callable, Iterable, NamedTuple, TypeVar

LIMIT_PERCENT = 10  # of all CPUs, stolen and foreign together
ATTEMPTS = 3
HEAD = "Stolen and foreign CPU time"
DISTURBED = "disturbed"
KERNEL_THREAD = 0x200000  # among the flags of /proc/PID/stat

T = TypeVar("T")
Ticks = dict[int, tuple[int, int]]  # by pid: its own CPU time, and that of its ended children


class Disturbance(NamedTuple):
    """In per cent of all CPUs."""

    stolen: float
    foreign: float

    def is_too_much(self) -> bool:
        return self.stolen + self.foreign > LIMIT_PERCENT

    def __str__(self) -> str:
        return f"{self.stolen:.0f} % and {self.foreign:.0f} %" + f", {DISTURBED}" * self.is_too_much()


def worst(disturbances: Iterable[Disturbance]) -> Disturbance:
    return max(disturbances, key=sum)


def note(disturbance: Disturbance) -> str:
    """The line below a table that has no column for it."""
    return f"{HEAD}: {disturbance}."


def is_reported(report: str) -> bool:
    """Whether a figure of the report was disturbed."""
    return re.search(rf"\d % and \d+ %, {DISTURBED}", report) is not None


def foreign_processes() -> Ticks:
    """All processes but this one and its descendants. Kernel threads work for the benchmark."""
    parents, ticks = {}, {}
    for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
        try:
            words = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
        except OSError:
            continue  # it has ended
        if words and not int(words[6]) & KERNEL_THREAD:
            parents[pid] = int(words[1])
            ticks[pid] = sum(map(int, words[11:13])), sum(map(int, words[13:15]))
    ours = {os.getpid()}
    while children := {pid for pid, parent in parents.items() if parent in ours} - ours:
        ours |= children
    return {pid: counts for pid, counts in ticks.items() if pid not in ours}


def ticks_between(before: Ticks, after: Ticks) -> int:
    """The difference of the totals includes short-lived processes. It is too low if a process has ended without a
    parent that waits for it, so what the remaining ones have used is a floor."""
    remaining = sum(max(own - before.get(pid, (0, 0))[0], 0) for pid, (own, _) in after.items())
    return max(sum(map(sum, after.values())) - sum(map(sum, before.values())), remaining)


class Meter:
    """Measures from its creation on."""

    def __init__(self) -> None:
        self.begin = self.counters()
        self.processes = foreign_processes()

    @staticmethod
    def counters() -> tuple[float, int]:
        return time.monotonic(), int(Path("/proc/stat").read_text().split()[8])

    def read(self) -> Disturbance:
        seconds, stolen = (end - begin for begin, end in zip(self.begin, self.counters()))
        foreign = ticks_between(self.processes, foreign_processes())
        capacity = max(seconds, 1) * os.cpu_count() * os.sysconf("SC_CLK_TCK")  # a tick is too coarse for less
        return Disturbance(100 * stolen / capacity, 100 * foreign / capacity)


class Turns:
    """The measurements behind one figure."""

    def __init__(self, attempts: int = ATTEMPTS) -> None:
        self.attempts = attempts
        self.kept: list[Disturbance] = []

    def take(self, measure: Callable[..., T], *arguments: object) -> T:
        """Measures, and again while that was disturbed. If every attempt was, the calmest counts."""
        attempts = []
        for _ in range(self.attempts):
            meter = Meter()
            result = measure(*arguments)
            attempts.append((meter.read(), result))
            if not attempts[-1][0].is_too_much():
                break
            print(f"{HEAD}: {attempts[-1][0]}", file=sys.stderr, flush=True)
        disturbance, result = min(attempts, key=lambda attempt: sum(attempt[0]))
        self.kept.append(disturbance)
        return result

    def __str__(self) -> str:
        return str(worst(self.kept))

    def print_note(self) -> None:
        if self.kept:
            print(f"\n{note(worst(self.kept))}", flush=True)
