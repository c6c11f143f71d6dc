"""Three real servers under load, for `failover` and `outage`."""

import time

from harness import Failure
from harness.cluster import NODES, Cluster
from writer import Verdict, Writer, prepare

SETTLE_SECONDS = 2.0
PATIENCE_SECONDS = 60.0


class Servers(Cluster):
    """The usual cluster, with a writer on each of `nodes`."""

    def __init__(self, provider, words, pause_ms, nodes=NODES, **env):
        super().__init__(provider, *words.split(), **env)
        self.writers = []
        self.started()
        self.written = self.sockets(nodes)
        prepare(list(self.written.values()))
        self.writers = [Writer(node, self.socket(node), pause_ms / 1e3) for node in nodes]
        for writer in self.writers:
            writer.start()

    def ask_each(self, verb):
        for node in self.written:
            self.ask(f"{verb} {node}")

    def survivors(self, victim):
        return [writer for writer in self.writers if writer.node != victim]

    def wait_commits(self, writers):
        """Until each of them commits again, and has done so for a while."""
        begin = time.monotonic()
        while time.monotonic() - begin < PATIENCE_SECONDS:
            time.sleep(0.05)
            now = time.monotonic()
            if all(w.last_commit() > begin and now - w.last_commit() < SETTLE_SECONDS / 4 for w in writers) and \
                    now - begin >= SETTLE_SECONDS:
                return
        raise Failure("no commit on " + " and ".join(
            f"node{w.node} for {time.monotonic() - w.last_commit():.0f} s" for w in writers))

    def verdict(self):
        for writer in self.writers:
            writer.end()
        for writer in self.writers:
            writer.join(PATIENCE_SECONDS)
        verdict = Verdict(self.socket(1), self.writers)
        try:
            self.check_equal("t.failover")
        except Failure:
            verdict.faults.append("the servers do not hold the same rows")
        return verdict

    def end(self):
        for writer in self.writers:
            writer.end()
        super().end()
