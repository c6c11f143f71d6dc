"""Servers whose last node misses write-sets, and then receives them by IST."""

import os
import time

import pairs
from forms import SysbenchForm
from harness import Failure
from harness.child import cpu_seconds

IST_SECONDS = 600
POLL_SECONDS = 0.003
# The server logs both, whatever its provider: appliers wait for the first, and the second follows their last commit.
IST_BEGINS, IST_ENDS = "-> initialized", "-> synced"
SPEED, CPU, _ = (metric.name for metric in SysbenchForm.metrics)


class Rejoining(SysbenchForm):
    missed = 0

    def miss(self, workload: str, clients: int, transactions: int) -> None:
        answer = self.servers.ask(f"miss {workload} {clients} {transactions}", IST_SECONDS + 120)
        self.missed = int(answer["transactions"])

    def rejoin(self) -> pairs.Result:
        """Times the applying alone. The server's start takes longer than a small IST, and would hide a difference."""
        with open(self.servers.error_log(len(self.sockets)), errors="replace") as log:
            log.seek(0, os.SEEK_END)
            self.servers.ask("launch")
            text, seen, deadline = "", {}, time.monotonic() + IST_SECONDS
            # The log's own timestamps have whole seconds.
            while IST_ENDS not in seen:
                if time.monotonic() > deadline:
                    raise Failure(f"{self.version}: the node is not synced after {IST_SECONDS} s")
                time.sleep(POLL_SECONDS)
                text += log.read()
                now = time.monotonic(), self.joiner_cpu_seconds(text)
                seen = {phrase: seen.get(phrase, now) for phrase in (IST_BEGINS, IST_ENDS) if phrase in text}
        self.servers.ask("synced")
        if "IST received" not in text:
            raise Failure(f"{self.version}: the node did not rejoin by IST")
        seconds, cpu = (end - begin for begin, end in zip(seen[IST_BEGINS], seen[IST_ENDS]))
        if seconds == 0:
            raise Failure(f"{self.version}: an IST of {self.missed} write-sets is too short to measure")
        return {SPEED: self.missed / seconds, CPU: cpu * 1e3 / self.missed}

    def joiner_cpu_seconds(self, log: str) -> float:
        """Also notices that the joiner has exited."""
        try:
            return cpu_seconds(self.pids[-1:])
        except Failure as failure:
            raise Failure(f"{self.version}: the node exited while it rejoined:\n{log[-3000:]}") from failure
