"""A cluster of real servers. A shell script owns them: `nodes`, or another one that ends in `serve` of serve.sh."""
import os
from collections.abc import Iterable
from pathlib import Path
from typing import Self

from . import Failure
from .child import Child, fields

NODES = (1, 2, 3)
ANSWER_SECONDS = 240
END_SECONDS = 120


class Cluster:
    """The servers start in the background. `with` waits until they are Synced, and ends them afterwards.

    `words` are the script's arguments. `env` has the settings of scripts/lib/server.sh, such as NODE_CNF."""

    def __init__(self, provider: str | Path | None, *words: str, script: Path = Path(__file__).with_name("nodes"),
                 **env: str) -> None:
        self.script = Child([script, *words], env | ({"PROVIDER": os.path.abspath(provider)} if provider else {}))
        self.pids: list[int | None] = []  # of each node, as of the last answer
        self.work = self.version = self.password = ""

    def __enter__(self) -> Self:
        return self.started()

    def __exit__(self, *_: object) -> None:
        self.end()

    def started(self, seconds: float | None = ANSWER_SECONDS) -> Self:
        """Waits until the servers are Synced, and ends them if they do not get there."""
        try:
            answer = self.answer(seconds)
        except BaseException:
            self.end()
            raise
        self.work, self.password = answer["work"], answer["password"]
        self.version = f"{answer['provider']} in MariaDB {answer['server']}"
        return self

    def answer(self, seconds: float | None) -> dict[str, str]:
        outcome, pids, text = self.script.line(seconds).split(" ", 2)
        self.pids = [int(pid) if pid else None for pid in pids.split(",")]
        if outcome != "ok":
            raise Failure(text)
        return fields(text)

    def ask(self, command: str, seconds: float | None = ANSWER_SECONDS) -> dict[str, str]:
        """Runs a function do_* of the script, and returns the KEY=VALUE words of its answer."""
        self.script.send(command)
        return self.answer(seconds)

    def check_equal(self, *tables: str) -> None:
        """Raises Failure unless all servers have the same rows in these tables."""
        self.ask(" ".join(["check", *tables]))

    def socket(self, node: int) -> str:
        return f"{self.work}/n{node}/sock"

    def sockets(self, nodes: Iterable[int] = NODES) -> dict[int, str]:
        return {node: self.socket(node) for node in nodes}

    def error_log(self, node: int) -> str:
        return f"{self.work}/n{node}/error.log"

    def end(self, seconds: float | None = END_SECONDS) -> None:
        self.script.end(seconds)
