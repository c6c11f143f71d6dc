"""A child process that takes commands and answers in lines, and the CPU time of processes."""
import contextlib
import os
import queue
import re
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import Path
from typing import IO

from . import Failure


class Child:
    """A thread reads its output, so that a full pipe never stops it, and passes each line to `on_line` at once."""

    def __init__(self, command: Sequence[str | Path], env: Mapping[str, str] = {}, stderr: IO[str] | None = None,
                 on_line: Callable[[str], None] = lambda line: None, has_own_session: bool = False) -> None:
        self.name = os.path.basename(command[0])
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=stderr,
                                        env={**os.environ, **env}, start_new_session=has_own_session, text=True,
                                        errors="replace")
        assert self.process.stdin and self.process.stdout
        self.input, self.pid = self.process.stdin, self.process.pid
        self.lines: queue.Queue[str | None] = queue.Queue()
        threading.Thread(target=self.read, args=(self.process.stdout, on_line), daemon=True).start()

    def read(self, output: IO[str], on_line: Callable[[str], None]) -> None:
        with output:
            for line in (text.rstrip("\n") for text in output):
                on_line(line)
                self.lines.put(line)
        self.lines.put(None)

    def send(self, line: str) -> None:
        try:
            print(line, file=self.input, flush=True)
        except OSError as error:
            raise Failure(f"{self.name} has exited before '{line}'") from error

    def line(self, seconds: float | None = None) -> str:
        """Returns the next line of its output."""
        try:
            line = self.lines.get(timeout=seconds)
        except queue.Empty:
            raise Failure(f"{self.name} has not answered in time") from None
        if line is None:
            self.lines.put(None)
            raise Failure(f"{self.name} has exited with status {self.process.wait()}")
        return line

    def end(self, seconds: float | None = None) -> None:
        """Closes its input, which asks it to exit, and kills it if it has not done so in that time."""
        with contextlib.suppress(OSError):
            self.input.close()
        try:
            self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()


def fields(line: str) -> dict[str, str]:
    """Returns the KEY=VALUE words of a line."""
    return dict(re.findall(r"(\w+)=(\S*)", line))


def cpu_seconds(pids: Iterable[int]) -> float:
    """Returns the user and system time of the processes, from their CPU clocks, which are finer than /proc/PID/stat."""
    try:
        return sum(time.clock_gettime((~pid << 3) | 2) for pid in pids)
    except OSError as error:
        raise Failure("a process whose CPU time is measured is gone") from error
