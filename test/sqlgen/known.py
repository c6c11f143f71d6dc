"""Faults inside the server that Galera shares. Each has its shrunk input in known/NAME.json, and a line in the docs."""
import re
from collections import namedtuple

SHRUNK = 20  # a case of at most so many steps has little in it but the cause

# A finding is known if its text matches the pattern, and its case has a match for each of the statements.
# Unless the pattern is telling by itself, the case must be shrunk: a long one has such statements by chance.
Known = namedtuple("Known", "name pattern statements is_telling", defaults=[False])
KNOWN = [
    Known("prepared_sequence", "^crash.* in _ZN17Item_func_nextval", ["DEFAULT NEXTVAL", "EXECUTE"], is_telling=True),
    Known("outside_deadlock", "^hang: .*Waiting for table level lock", ["TRIGGER", "ENGINE=MyISAM"], is_telling=True),
]


def recognise(finding, case, is_shrunk):
    text = "\n".join(case.statements())
    for known in KNOWN:
        if ((is_shrunk or known.is_telling) and re.search(known.pattern, f"{finding}\n{finding.details}", re.DOTALL)
                and all(re.search(statement, text) for statement in known.statements)):
            return known.name
    return None
