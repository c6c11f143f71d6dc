"""The exceptions to the oracle's rules. Each covers one fault on the hosts that had it, and ends with that fault."""
from collections import Counter
from collections.abc import Iterable
from enum import Enum


class Excuse(Enum):
    """README.md says what each one allows, and when it ends."""
    FULL_DISK = "full disk"
    DAMAGE = "damage"
    REPORTED_DAMAGE = "reported damage"
    UNSEEN_DAMAGE = "unseen damage"
    MISSED_RECOVERY = "missed recovery"
    REPLACE_ON_REPLICA = "replace on a replica"
    TAKEOVER = "takeover"
    DRAIN = "drain"
    PRUNE = "prune"
    CONFIRMED_LOSS = "confirmed loss"


class Excuses:
    def __init__(self) -> None:
        self.subjects: dict[Excuse, set[str]] = {}  # the names of hosts, tables or backups
        self.used: Counter[Excuse] = Counter()

    def open(self, excuse: Excuse, subjects: Iterable[str]) -> None:
        self.subjects.setdefault(excuse, set()).update(subjects)

    def close(self, *excuses: Excuse) -> None:
        for excuse in excuses:
            self.subjects.pop(excuse, None)

    def cover(self, subject: str, *excuses: Excuse) -> bool:
        """Returns whether one of these excuses is open for the subject, and counts that use."""
        found = [excuse for excuse in excuses if subject in self.subjects.get(excuse, ())]
        self.used.update(found[:1])
        return bool(found)
