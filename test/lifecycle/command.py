"""A command that runs on a host, and how it has ended."""
import contextlib
import json
import os
import signal
import subprocess
import tempfile
from dataclasses import dataclass


@dataclass
class Result:
    code: int
    out: str
    err: str
    timed_out: bool = False

    @property
    def ok(self):
        return self.code == 0

    @property
    def text(self):
        return (self.out + self.err).strip()

    @property
    def json(self):
        """The last line of JSON; empty if there is none."""
        lines = [line for line in self.out.splitlines() if line.startswith("{") and line.endswith("}")]
        return json.loads(lines[-1]) if lines else {}


class Command:
    def __init__(self, argv):
        # A daemon that the command leaves behind would keep a pipe open.
        self.files = [tempfile.TemporaryFile("w+", errors="replace") for _ in range(2)]
        self.process = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=self.files[0], stderr=self.files[1],
                                        start_new_session=True)

    def ends_within(self, seconds):
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.process.wait(seconds)
        return self.process.returncode is not None

    def send(self, number):
        """The process is nsenter, and the command is its child."""
        if self.process.poll() is None:
            for pid in subprocess.run(["pgrep", "-P", str(self.process.pid)], capture_output=True).stdout.split():
                with contextlib.suppress(ProcessLookupError):
                    os.kill(int(pid), number)

    def finish(self, seconds):
        timed_out = not self.ends_within(seconds)
        for number in (signal.SIGINT, signal.SIGKILL):
            self.send(number)
            self.ends_within(10)
        texts = []
        for file in self.files:
            with file:
                file.seek(0)
                texts.append(file.read())
        return Result(self.process.returncode, *texts, timed_out)
