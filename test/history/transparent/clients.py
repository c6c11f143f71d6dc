"""Takes named locks and draws sequence values as applications do, at a slow pace, and records each answer."""

import contextlib
import time
from typing import Optional

from checker import FAIL, INFO, OK
from harness.sqlclient import SqlError
from record import Draw, Sequence, Tenure, Write
from workload import NOT_COMMITTED, Client

BRIEF_LOCKS = ["brief1", "brief2"]
LONG_LOCK = "long"  # held for seconds, so that a fault nearly always finds a holder
SEQUENCES = [
    Sequence("plain", 1, 1, ""),
    Sequence("uncached", 1, 1, "NOCACHE"),
    Sequence("pooled", 1, 50, "NOCACHE"),
    Sequence("small_cache", 10, 7, "CACHE 5"),
    Sequence("falling", -1, -3, "CACHE 20"),
    Sequence("old", 1, 1, "NOCACHE", is_old=True),
]
CONNECTION_LOST = range(2000, 3000)  # the client library's own errors
RETRY_SECONDS = 20  # longer than a fault, so that a former holder still tries when its node is back


class Paced(Client):
    """Waits between its steps, and keeps its connection after any error that the connection survives."""

    pause = 0.0
    owes_rollback = False

    def step(self) -> None:
        time.sleep(self.rng.uniform(0, 2 * self.pause))
        try:
            self.roll_back()
            self.act()
        except SqlError as error:
            self.recover(error)

    def act(self) -> None:
        raise NotImplementedError

    def value(self, query: str) -> Optional[str]:
        return self.connection.execute(query)[0][0]

    def recover(self, error: SqlError) -> None:
        self.errors[error.number] = self.errors.get(error.number, 0) + 1
        self.owes_rollback = True
        if error.number in CONNECTION_LOST:
            self.drop()
        elif self.connection is not None:
            with contextlib.suppress(SqlError):
                self.roll_back()

    def roll_back(self) -> None:
        if self.owes_rollback:
            self.connection.execute("ROLLBACK")
            self.owes_rollback = False


class Holder(Paced):
    """Believes that it holds a lock until it releases it or loses its connection, as on a single server.

    Its transactions insert rows of their own, so that certification never does the lock's work."""

    pause = 0.3

    def __init__(self, names: list[str], *args: object) -> None:
        super().__init__(*args)
        self.names = names
        self.tenures: list[Tenure] = []
        self.wrong_answers: list[str] = []
        self.unsure = False  # a lock function has failed, so the connection may hold a lock

    def act(self) -> None:
        rng = self.rng
        if self.unsure:
            self.value("SELECT RELEASE_ALL_LOCKS()")
        self.unsure = True
        name = rng.choice(self.names)
        in_transaction = rng.random() < 0.2
        if in_transaction:
            self.connection.execute("BEGIN")
        asked = time.monotonic()
        if self.value(f"SELECT GET_LOCK('{name}', {rng.choice([0, 0.05, 1, 5])})") == "1":
            tenure = Tenure(name, self.node, asked, time.monotonic())
            self.tenures.append(tenure)
            self.hold(tenure, in_transaction)
        elif in_transaction:
            self.connection.execute("ROLLBACK")
        if self.connection is not None and rng.random() < 0.2 and self.value("SELECT RELEASE_ALL_LOCKS()") != "0":
            self.wrong_answers.append(f"node{self.node} still held {name} after a release or time-out, at {asked:.3f}")
        self.unsure = False

    def hold(self, tenure: Tenure, in_transaction: bool) -> None:
        rng, name = self.rng, tenure.name
        depth = 1
        if rng.random() < 0.2:
            if self.value(f"SELECT GET_LOCK('{name}', 0)") != "1":
                self.wrong_answers.append(f"{name}: {tenure} could not take its own lock again")
                self.drop()
                return
            depth += 1
        self.commit_a_turn(tenure, in_transaction)
        for _ in range(rng.randint(1, 3) if name == LONG_LOCK else 0):
            time.sleep(rng.uniform(0.1, 1))
            if depth > 1 and self.connection is not None:
                self.value(f"SELECT RELEASE_LOCK('{name}')")
                depth -= 1
            self.commit_a_turn(tenure, False)
        if self.connection is not None:
            self.release(name, depth)

    def release(self, name: str, depth: int) -> None:
        way = self.rng.random()
        if way < 0.05:
            self.drop()
        elif way < 0.08:
            try:
                self.connection.execute("KILL CONNECTION_ID()")
            finally:
                self.drop()
        elif way < 0.25:
            self.value("SELECT RELEASE_ALL_LOCKS()")
        else:
            for _ in range(depth):
                self.value(f"SELECT RELEASE_LOCK('{name}')")

    def commit_a_turn(self, tenure: Tenure, in_transaction: bool) -> None:
        """Repeats the transaction after an error, without taking the lock again."""
        deadline = time.monotonic() + RETRY_SECONDS
        while self.connection is not None and time.monotonic() < deadline and not self.shared.over:
            try:
                self.write(tenure, in_transaction)
                return
            except SqlError as error:
                self.recover(error)
                in_transaction = False
                time.sleep(0.2)

    def write(self, tenure: Tenure, in_transaction: bool) -> None:
        execute = self.connection.execute
        self.roll_back()
        if not in_transaction and self.rng.random() < 0.6:
            execute("BEGIN")
            in_transaction = True
        turn = 1 + int(self.value(f"SELECT IFNULL(MAX(turn), 0) FROM h.turns WHERE name = '{tenure.name}'"))
        write = Write(next(self.shared.values), turn, 0.0, FAIL)
        tenure.writes.append(write)
        last = f"INSERT INTO h.turns VALUES ({write.key}, '{tenure.name}', {turn})"
        if in_transaction:
            execute(last)
            last = "COMMIT"
        time.sleep(self.rng.uniform(0, 0.05))
        write.sent = time.monotonic()
        try:
            execute(last)
            write.status = OK
        except SqlError as error:
            write.status = FAIL if error.number in NOT_COMMITTED else INFO
            raise


class Drawer(Paced):
    """Draws from each sequence in turn."""

    pause = 0.15

    def __init__(self, sequences: list[Sequence], *args: object) -> None:
        super().__init__(*args)
        self.sequences = sequences
        self.draws: list[Draw] = []
        self.round: list[Sequence] = []
        self.committed: set[int] = set()  # the keys of rows that were acknowledged
        self.rolled_back: set[int] = set()

    def draw(self, name: str, how: str, query: str) -> None:
        rows = self.connection.execute(query)
        self.draws += [Draw(name, int(row[0]), self.node, time.monotonic(), how) for row in rows]

    def act(self) -> None:
        rng = self.rng
        self.round = self.round or rng.sample(self.sequences, len(self.sequences))
        name = self.round.pop().name
        end = rng.choice(["autocommit", "COMMIT", "ROLLBACK"])
        if end != "autocommit":
            self.connection.execute("BEGIN")
        keys = self.committed if end == "autocommit" else set()
        for _ in range(rng.randint(1, 2)):
            key = next(self.shared.values)
            query = rng.choice([
                f"SELECT NEXTVAL(h.{name})",
                f"SELECT NEXT VALUE FOR h.{name} FROM h.seq_1_to_{rng.randint(2, 8)}",
                f"INSERT INTO h.drawn VALUES ({key}, NEXTVAL(h.{name})) RETURNING value",
                f"INSERT INTO h.by_{name} (id) VALUES ({key}) RETURNING value"])
            self.draw(name, end, query)
            if query.startswith("INSERT"):
                keys.add(key)
        if end != "autocommit":
            self.connection.execute(end)
            (self.committed if end == "COMMIT" else self.rolled_back).update(keys)
