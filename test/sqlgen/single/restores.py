"""Restores the history of a case from a backup before it, and compares the result with the cluster."""
import os
import re
import shutil
import subprocess
import time
from collections import Counter
from pathlib import Path

import pymysql
from harness.node import Node

from ..case import Case
from . import contents
from .side import Side
from .trace import Checkpoint, disagreements, play

# Where the nodes themselves differ, a restore asks. Its advice is followed.
ASKS = re.compile(r"(?:failed on some nodes|would give other rows|uses a user variable).*--accept (\d+)")
ASKS_MOST = 5


class Failure(Exception):
    pass


class Restores:
    def __init__(self, side: Side, seconds: float, out: Path) -> None:
        self.side, self.seconds, self.out = side, seconds, out
        self.totals: Counter = Counter()
        self.accepted: list[str] = []

    def home(self) -> Path:
        """Of the second node, which has only applied."""
        return Path(self.side.nodes[1].address["unix_socket"]).parent

    def ctl(self, command: str, *options: str) -> subprocess.CompletedProcess:
        home = self.home()
        return subprocess.run([self.side.ctl, f"--defaults-file={home}/my.cnf", "--user=app", f"--socket={home}/sock",
                               command, f"{home}/archive", *options],
                              env={**os.environ, "MYSQL_PWD": self.side.nodes[1].password, "TMPDIR": str(home)},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace")

    def must(self, command: str, *options: str) -> None:
        if (result := self.ctl(command, *options)).returncode != 0:
            raise Failure(f"{command} exits with {result.returncode}: {result.stderr[-900:]}")

    def back_up(self) -> None:
        shutil.rmtree(self.home() / "archive", ignore_errors=True)
        self.side.catch_up()
        self.must("backup")

    def restore(self, seqno: int, data: Path) -> None:
        deadline = time.monotonic() + self.side.timeout
        shutil.rmtree(data, ignore_errors=True)
        while True:
            self.must("archive", "--once")
            result = self.ctl("restore", f"--before={seqno + 1}", "--timeline=1", f"--datadir={data}", "--yes",
                              *self.accepted)
            if result.returncode == 0:
                return
            if asked := ASKS.search(result.stderr):
                print(f"  {result.stderr.splitlines()[-1][:200]}")
                self.totals["decisions"] += 1
                self.accepted.append(f"--accept={asked[1]}{'-' if len(self.accepted) >= ASKS_MOST else ''}")
            elif "before that point" in result.stderr and time.monotonic() < deadline:
                time.sleep(0.5)  # the outcome of the last statement is not in the log yet
            else:
                raise Failure(f"restore exits with {result.returncode}: {result.stderr[-900:]}")

    def read(self, data: Path, tables: set[str] | None) -> contents.Contents:
        node = Node("restored", {"unix_socket": f"{data}/sock"}, password=self.side.nodes[1].password)
        with subprocess.Popen(["mariadbd", f"--defaults-file={data}/backup-my.cnf", "--user=mysql", f"--datadir={data}",
                               f"--socket={data}/sock", "--skip-networking"], stderr=subprocess.DEVNULL) as server:
            try:
                while server.poll() is None and not (data / "sock").exists():
                    time.sleep(0.1)
                time.sleep(0.1)  # it listens after it has made the socket
                with contents.connect(node, self.side.timeout) as connection:
                    return contents.read(connection) if tables is None else contents.read_tables(connection, tables)
            except pymysql.Error as error:
                raise Failure(f"the restored server cannot be read: {error}") from error
            finally:
                server.kill()

    def compare(self, point: Checkpoint) -> None:
        """Each object must be as on the origin, or as on an applier."""
        data = self.home() / "restored"
        self.restore(point.seqno, data)
        found = self.read(data, point.tables)
        origin, applier = (disagreements([node, found]) for node in point.nodes[:2])
        wrong = {key: lines[:6] for key, lines in applier.items() if key in origin and key[0] != "non-InnoDB rows"}
        self.totals.update(restores=1, objects=len(found))
        if wrong:
            raise Failure(f"at seqno {point.seqno} the restore (node2) differs: {str(wrong)[:1500]}")

    def run(self, case: Case) -> None:
        self.accepted = []
        try:
            trace = play(self.side, case.statements(), case.binlog, False, self.seconds, self.back_up)
            if not trace.is_complete:
                self.totals["without a history"] += 1
                print(f"{case.seed}: no restore, because the cluster has failed: {trace.failure()}")
                return
            for point in {each.seqno: each for each in (trace.fullest, trace.last) if each}.values():
                self.compare(point)
            self.totals.update(equal=1, statements=trace.reached)
            print(f"{case.seed}: the restore of {trace.reached} statements equals the cluster")
        except Failure as failure:
            self.totals["failed"] += 1
            self.out.mkdir(parents=True, exist_ok=True)
            path = self.out / f"{str(case.seed).replace('/', '-')}-restore.json"
            case.save(path)
            print(f"{case.seed}: {failure}\n  replay with --restore only --replay {path}")

    def summarize(self) -> None:
        titles = ("equal", "failed", "without a history", "restores", "decisions", "statements", "objects")
        print("restored cases: " + ", ".join(f"{self.totals[title]} {title}" for title in titles))
