"""The shell that owns the namespaces and the files of one run (lab.sh)."""
from pathlib import Path

from harness import Failure
from harness.child import Child

HOSTS = 7  # the last one has HAProxy and the store
NET = "10.77.0"


class Lab:
    def __init__(self, build):
        environment = {"PROVIDER": str(build / "liblockstep.so"), "PROFILE": "production", "PROFILE_WITHOUT": "",
                       "LS_NET": NET}
        self.shell = Child([Path(__file__).with_name("lab.sh"), str(HOSTS)], environment, has_own_session=True)
        self.work = Path(self.call("REPLY=$LS_WORK"))

    def call(self, line):
        self.shell.send(line)
        status, _, reply = self.shell.line().partition(" ")
        if status != "0":
            raise Failure(f"lab.sh has failed in: {line}")
        return reply

    def profile(self, part: str, ingredients: list[str]) -> str:
        """What a function of scripts/lib/profile.sh prints for these ingredients, as one line."""
        without = " ".join(set(self.call("REPLY=$LS_INGREDIENTS").split()) - set(ingredients))
        return self.call(f"REPLY=$(LS_WORK=/srv PROFILE_WITHOUT='{without}' profile_{part})")

    def end(self):
        self.shell.end()
