"""What the runners in Python share to start a cluster, to query it and to compare its nodes. See README.md."""
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

ROOT = Path(__file__).resolve().parents[2]

T = TypeVar("T")


class Failure(Exception):
    """A process or a cluster has not done what it was asked; the text says why."""


def say(text: str) -> None:
    """Reports progress, which stays out of the report on stdout."""
    print(text, file=sys.stderr, flush=True)


def wait_until(seconds: float, condition: Callable[[], T], pause: float = 0.3) -> T:
    """Returns the first true value of condition(), or its last one."""
    deadline = time.monotonic() + seconds
    while not (value := condition()) and time.monotonic() < deadline:
        time.sleep(pause)
    return value
