"""Starts and ends the clusters of a run, through cluster.sh."""
import os
import subprocess
from pathlib import Path

from .node import Node


class Cluster:
    def __init__(self, provider, script=Path(__file__).with_name("cluster.sh")):
        self.script = script
        self.environment = {**os.environ, **({"PROVIDER": str(provider.resolve())} if provider else {})}
        self.process = self.binlog = None
        self.nodes = []
        self.starts = 0

    def provide(self, binlog):
        """The nodes of a cluster with or without log_bin. The production profile always has it."""
        if self.process and (binlog == self.binlog or os.environ.get("PROFILE") == "production"):
            return self.nodes
        self.end()
        self.process = subprocess.Popen(["bash", self.script, "binlog" if binlog else ""],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=self.environment, text=True)
        work, password, pids = (self.process.stdout.readline().rstrip("\n") for _ in range(3))
        if not work:
            raise SystemExit("the cluster did not start")
        self.nodes = [Node(f"node{i}", {"unix_socket": f"{work}/n{i}/sock"}, password=password,
                           error_log=f"{work}/n{i}/error.log", pid=int(pid)) for i, pid in enumerate(pids.split(), 1)]
        self.binlog = binlog
        self.starts += 1
        return self.nodes

    def end(self):
        if self.process:
            self.process.stdin.close()
            self.process.wait()
        self.process = None
