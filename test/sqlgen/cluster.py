"""The clusters of a run, one after the other: a case reuses the last one if that has its settings."""
import os
from pathlib import Path

from harness import Failure, cluster
from harness.node import Node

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
        self.provider, self.script = provider and provider.resolve(), script
        self.environment = dict(os.environ)
        self.running = self.binlog = None
        self.lines = ()
        self.directory = ""
        self.nodes = []
        self.starts = 0
        self.retuned = set()  # the indexes of nodes whose flush setting may have changed

    def provide(self, binlog, lines=()):
        """The nodes of a cluster with or without log_bin. The production profile always has it.

        With lines for their option files, the nodes have disks of their own, and take commands."""
        has_binlog_right = binlog == self.binlog or os.environ.get("PROFILE") == "production"
        if self.running and lines == self.lines and has_binlog_right:
            return self.nodes
        self.end()
        self.running = cluster.Cluster(self.provider, "binlog" if binlog else "", *lines, script=self.script,
                                       **self.environment)
        try:
            self.running.started(None)
        except Failure as failure:
            raise SystemExit("the cluster did not start") from failure
        self.directory, self.binlog, self.lines = self.running.work, binlog, lines
        self.nodes = [self.node(i, pid) for i, pid in enumerate(self.running.pids, 1)]
        self.starts += 1
        self.retuned = set()
        return self.nodes

    def node(self, number: int, pid: int | None = None) -> Node:
        return Node(f"node{number}", {"unix_socket": self.running.socket(number)}, password=self.running.password,
                    error_log=self.running.error_log(number), pid=pid, init_command=NO_LIMITS)

    def command(self, line: str) -> None:
        """Runs a function do_* of cluster.sh."""
        try:
            self.running.ask(f"quietly {line}", None)
        except Failure as failure:
            answer = Path(self.directory, "answer")
            raise CommandFailed(line, answer.read_text(errors="replace") if answer.exists() else str(failure)) from None
        finally:
            for node, pid in zip(self.nodes, self.running.pids):
                node.pid = pid

    def end(self):
        if self.running:
            self.running.end(None)
        self.running = None
