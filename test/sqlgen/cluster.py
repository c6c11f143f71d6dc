"""Starts and ends the clusters of a run, through cluster.sh."""
import os
import subprocess
from pathlib import Path

from .node import Node

# The limits that a seed draws are not meant for the connections that set it up and check it.
NO_LIMITS = ("SET max_statement_time = 0, lock_wait_timeout = 86400, innodb_lock_wait_timeout = 50, "
             "sql_safe_updates = 0, max_join_size = 18446744073709551615, group_concat_max_len = 1 << 20, "
             "max_session_mem_used = 1 << 40 /*M!110500 , max_tmp_session_space_usage = 1 << 40 */")


class CommandFailed(Exception):
    def __init__(self, command: str, output: str) -> None:
        super().__init__(f"{command}: {output}")
        self.command = command


class Cluster:
    def __init__(self, provider, script=Path(__file__).with_name("cluster.sh")):
        self.script = script
        self.environment = {**os.environ, **({"PROVIDER": str(provider.resolve())} if provider else {})}
        self.process = self.binlog = None
        self.lines = ()
        self.directory = self.password = ""
        self.nodes = []
        self.starts = 0
        self.retuned = set()  # the indexes of nodes whose flush setting may have changed

    def provide(self, binlog, lines=()):
        """The nodes of a cluster with or without log_bin. The production profile always has it.

        With lines for their option files, the nodes have disks of their own, and take commands."""
        has_binlog_right = binlog == self.binlog or os.environ.get("PROFILE") == "production"
        if self.process and lines == self.lines and has_binlog_right:
            return self.nodes
        self.end()
        self.process = subprocess.Popen(["bash", self.script, "binlog" if binlog else "", *lines],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=self.environment, text=True)
        work, password, pids = (self.process.stdout.readline().rstrip("\n") for _ in range(3))
        if not work:
            raise SystemExit("the cluster did not start")
        self.directory, self.password, self.binlog, self.lines = work, password, binlog, lines
        self.nodes = [self.node(i, int(pid)) for i, pid in enumerate(pids.split(), 1)]
        self.starts += 1
        self.retuned = set()
        return self.nodes

    def node(self, number: int, pid: int | None = None) -> Node:
        return Node(f"node{number}", {"unix_socket": f"{self.directory}/n{number}/sock"}, password=self.password,
                    error_log=f"{self.directory}/n{number}/error.log", pid=pid, init_command=NO_LIMITS)

    def command(self, line: str) -> None:
        """Runs a function do_* of cluster.sh."""
        print(line, file=self.process.stdin, flush=True)
        code, *pids = self.process.stdout.readline().rstrip("\n").split(" ")
        for node, pid in zip(self.nodes, pids):
            node.pid = int(pid) if pid else None
        if code != "0":
            raise CommandFailed(line, Path(self.directory, "answer").read_text(errors="replace"))

    def end(self):
        if self.process:
            self.process.stdin.close()
            self.process.wait()
        self.process = None
