"""Prints what a run does, keeps each command's output, and counts."""
import re
import time
from collections import Counter


class Journal:
    def __init__(self, path, is_quiet=False):
        self.file = path.open("w", buffering=1)
        self.is_quiet = is_quiet
        self.began = time.monotonic()
        self.taken = Counter()  # by action
        self.succeeded = Counter()  # by the first words of a command
        self.excused = {}  # how often each excuse was used
        self.reached = self.writes = 0

    def say(self, text, indent=4):
        line = f"{time.monotonic() - self.began:5.0f} s {' ' * indent}{text}"
        print(time.strftime("%T"), line, file=self.file)
        if not self.is_quiet:
            print(line[:240], flush=True)

    def note(self, text):
        self.file.writelines(f"{'|':>24} {line}\n" for line in text.splitlines())

    def command(self, host, line, result):
        why = "" if result.ok else f" -> {result.code} {result.text.splitlines()[-1] if result.text else ''}"
        self.say(f"{host.name}: {line}{why}")
        self.note(result.text)
        self.succeeded[re.match(r"((backup|tls|migrate) (?=[a-z]))?\S+", line)[0]] += result.ok
