"""Judges each line of the error logs once, by the excuses that are open at that time."""
import re
from pathlib import Path

from .base import Finding
from .excuses import Excuse, Excuses

VOTED_OUT = "Inconsistent by consensus"
# A node that has missed a recovery takes an SST with the same words, although nothing differs (rule 22).
MISSED_RECOVERY = "recovered from interrupted DDL without this node"
# A replica refuses this statement only after the server has dropped the table (docs/reference/replicas.md).
REPLACED = "may have dropped its table on this node only"
CRASH = re.compile(r"got signal (11|6|7|8|4)\b|[Aa]ssertion")


class Logs:
    def __init__(self, excuses: Excuses) -> None:
        self.excuses = excuses
        self.excused: set[tuple[str, str]] = set()  # a host and a line, which has a time and a seqno

    def is_excused(self, host: str, line: str, is_replica: bool) -> bool:
        if is_replica and REPLACED in line:
            self.excuses.used[Excuse.REPLACE_ON_REPLICA] += 1
            return True
        if MISSED_RECOVERY in line:
            return self.excuses.cover(host, Excuse.MISSED_RECOVERY)
        return self.excuses.cover(host, Excuse.FULL_DISK, Excuse.DAMAGE)

    def check(self, host: str, log: Path) -> None:
        is_replica = False
        for line in log.read_text(errors="replace").splitlines():
            if re.search("This node is a (replica:|voter now)|Starting MariaDB", line):
                is_replica = "a replica:" in line
            if CRASH.search(line):
                raise Finding("crash", f"{host}, {log.name}: {line}")
            # The SST that the advice leads to would hide this difference.
            if VOTED_OUT in line and (host, line) not in self.excused:
                if not self.is_excused(host, line, is_replica):
                    raise Finding("diverged", f"{host} was voted out without a fault that explains it: {line}")
                self.excused.add((host, line))
