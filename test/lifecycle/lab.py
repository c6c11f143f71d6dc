"""The shell that owns the namespaces and the files of one run (lab.sh)."""
import os
import subprocess
from pathlib import Path

from .base import LabError

HOSTS = 7  # the last one has HAProxy and the store
NET = "10.77.0"


class Lab:
    def __init__(self, build):
        environment = {**os.environ, "PROVIDER": str(build / "liblockstep.so"), "PROFILE": "production",
                       "PROFILE_WITHOUT": "", "LS_NET": NET}
        self.shell = subprocess.Popen(["bash", Path(__file__).with_name("lab.sh"), str(HOSTS)], env=environment,
                                      stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True)
        self.work = Path(self.call("REPLY=$LS_WORK"))

    def call(self, line):
        print(line, file=self.shell.stdin, flush=True)
        status, _, reply = self.shell.stdout.readline().rstrip("\n").partition(" ")
        if status != "0":
            raise LabError(f"lab.sh has failed in: {line}")
        return reply

    def profile(self, part: str, ingredients: list[str]) -> str:
        """What a function of scripts/lib/profile.sh prints for these ingredients, as one line."""
        without = " ".join(set(self.call("REPLY=$LS_INGREDIENTS").split()) - set(ingredients))
        return self.call(f"REPLY=$(LS_WORK=/srv PROFILE_WITHOUT='{without}' profile_{part})")

    def end(self):
        self.shell.communicate()
