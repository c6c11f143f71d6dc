"""Prepares, watches and judges each subject: named locks, sequences, locking reads and events."""

import contextlib
import random
import time

import anomalies
import bookings
from checker import OK, Findings
from clients import BRIEF_LOCKS, LONG_LOCK, SEQUENCES, Drawer, Holder
from faults import NODES
from harness.sqlclient import Connection, SqlError
from record import Draw, Run, Schedule
from workload import ANSWER_SECONDS, Client, Shared

PERIODS = (3, 7)  # seconds; a second run is the easier to tell from a late one, the longer the period is


class Subject:
    tables: list[str] = []

    def __init__(self, sockets: dict[int, str], found: Findings, seed: int) -> None:
        self.sockets, self.found, self.seed = sockets, found, seed
        self.clients: list[Client] = []

    def query(self, *statements: str, node: int = 1) -> list:
        """Returns the rows of the last statement, read after all commits so far."""
        with contextlib.closing(Connection(self.sockets[node], 30, ANSWER_SECONDS)) as connection:
            connection.execute("SET SESSION wsrep_sync_wait = 1")
            return [connection.execute(statement) for statement in statements][-1]

    def before_switch(self) -> None:
        pass

    def prepare(self, shared: Shared) -> None:
        raise NotImplementedError

    def before_fault(self) -> None:
        pass

    def stuck(self, since: float) -> list[tuple[str, str]]:
        """Lists what has not happened since that monotonic time, though it should within seconds."""
        raise NotImplementedError

    def judge(self) -> str:
        """Adds the findings, and returns a line about how much was done."""
        raise NotImplementedError


class Locks(Subject):
    tables = ["h.turns"]

    def prepare(self, shared: Shared) -> None:
        self.query("CREATE TABLE h.turns (id INT PRIMARY KEY, name VARCHAR(20), turn INT, KEY (name, turn))")
        self.clients = [Holder(names, shared, node, self.sockets[node], [], f"{self.seed} holder {node} {i}")
                        for node in NODES for i, names in enumerate([BRIEF_LOCKS, BRIEF_LOCKS, [LONG_LOCK]])]

    def tenures(self) -> list:
        return [tenure for client in self.clients for tenure in list(client.tenures)]

    def stuck(self, since: float) -> list[tuple[str, str]]:
        return anomalies.stuck_locks(self.tenures(), [*BRIEF_LOCKS, LONG_LOCK], since)

    def judge(self) -> str:
        tenures = self.tenures()
        anomalies.check_locks(tenures, {int(key) for key, in self.query("SELECT id FROM h.turns")}, self.found)
        for client in self.clients:
            for text in client.wrong_answers:
                self.found.add("wrong answer", text)
        for node in NODES:
            for name in *BRIEF_LOCKS, LONG_LOCK:
                if self.query(f"SELECT GET_LOCK('{name}', 15)", node=node) != [["1"]]:
                    self.found.add("never freed", f"{name} on node{node}, after all clients have disconnected")
        commits = sum(write.status == OK for tenure in tenures for write in tenure.writes)
        return f"{len(tenures)} grants, {commits} commits"


class Sequences(Subject):
    def create(self, old: bool) -> None:
        for sequence in (sequence for sequence in SEQUENCES if sequence.is_old == old):
            name = sequence.name
            statement = (f"CREATE SEQUENCE h.{name} START WITH {sequence.start} INCREMENT BY {sequence.step} "
                         f"{sequence.options}")
            try:
                self.query(statement)
            except SqlError as error:
                self.found.add("refused", f"{statement}: {error}")
                continue
            self.query(f"CREATE TABLE h.by_{name} (id INT PRIMARY KEY, value BIGINT DEFAULT NEXTVAL(h.{name}))")
            self.sequences.append(sequence)
            self.tables.append(f"h.by_{name}")

    def before_switch(self) -> None:
        self.sequences, self.tables = [], ["h.drawn"]
        self.create(old=True)
        self.earlier = [Draw(sequence.name, int(value), 2, time.monotonic(), "before the switch")
                        for sequence in self.sequences
                        for value, in self.query(f"SELECT NEXTVAL(h.{sequence.name}) FROM h.seq_1_to_30", node=2)]

    def prepare(self, shared: Shared) -> None:
        self.create(old=False)
        self.query("CREATE TABLE h.drawn (id INT PRIMARY KEY, value BIGINT)")
        self.clients = [Drawer(self.sequences, shared, node, self.sockets[node], [], f"{self.seed} drawer {node}")
                        for node in NODES]

    def draws(self) -> list[Draw]:
        return self.earlier + [draw for client in self.clients for draw in list(client.draws)]

    def stuck(self, since: float) -> list[tuple[str, str]]:
        recent = [draw for client in self.clients for draw in client.draws[-500:]]
        return anomalies.stuck_sequences(recent, [sequence.name for sequence in self.sequences], NODES, since)

    def judge(self) -> str:
        draws = self.draws()
        anomalies.check_sequences(draws, self.sequences, self.found)
        stored = {int(key) for table in self.tables for key, in self.query(f"SELECT id FROM {table}")}
        for client in self.clients:
            anomalies.check_rows(client.committed, client.rolled_back, stored, self.found)
        rolled_back = sum(draw.how == "ROLLBACK" for draw in draws)
        return f"{len(draws)} values of {len(self.sequences)} sequences, {rolled_back} rolled back, {len(stored)} rows"


class Rows(Subject):
    tables = ["h.rooms", "h.bookings"]

    def prepare(self, shared: Shared) -> None:
        self.query("CREATE TABLE h.rooms (id INT PRIMARY KEY, visits INT)",
                   "CREATE TABLE h.bookings (id INT PRIMARY KEY, room INT, turn INT, KEY (room))",
                   "INSERT INTO h.rooms VALUES " + ", ".join(f"({room}, 0)" for room in bookings.ROOMS))
        self.clients = [bookings.Booker(shared, node, self.sockets[node], [], f"{self.seed} booker {node} {i}")
                        for node in NODES for i in range(2)]

    def stuck(self, since: float) -> list[tuple[str, str]]:
        active = {client.node for client in self.clients for booking in client.bookings[-100:]
                  if booking.status == OK and booking.sent > since}
        return [("no bookings", f"on node{node}") for node in NODES if node not in active]

    def judge(self) -> str:
        tried = [booking for client in self.clients for booking in client.bookings]
        stored = {int(key): (int(room), int(turn)) for key, room, turn in self.query("SELECT * FROM h.bookings")}
        bookings.check(tried, stored, self.found)
        return f"{len(stored)} bookings of {len(tried)} attempts"


class Events(Subject):
    tables = ["h.runs"]

    def create(self, name: str, schedule: Schedule, completion: str = "") -> None:
        self.schedules[name] = schedule
        when = f"EVERY {schedule.period} SECOND STARTS" if schedule.period else "AT"
        self.query(f"CREATE EVENT h.{name} ON SCHEDULE {when} FROM_UNIXTIME({schedule.starts}) {completion} DO "
                   f"INSERT INTO h.runs VALUES (UUID(), '{name}', @@wsrep_node_name, UNIX_TIMESTAMP(NOW(6)))",
                   node=self.rng.choice(NODES))

    def prepare(self, shared: Shared) -> None:
        self.rng = random.Random(f"{self.seed} events")
        self.schedules: dict[str, Schedule] = {}
        self.query("CREATE TABLE h.runs (id CHAR(36) PRIMARY KEY, name VARCHAR(20), node VARCHAR(20), "
                   "at DECIMAL(16, 6), KEY (at))")
        for period in PERIODS:
            self.create(f"every{period}", Schedule(int(time.time()) + 2, period))

    def before_fault(self) -> None:
        """Creates an event that is due once, around the fault. Its second run cannot be taken for a late one."""
        self.create(f"once{len(self.schedules)}", Schedule(int(time.time()) + self.rng.randint(1, 5), 0),
                    self.rng.choice(["", "ON COMPLETION PRESERVE"]))

    def runs(self, since: float = 0) -> list[Run]:
        return [Run(name, node, float(at))
                for name, node, at in self.query(f"SELECT name, node, at FROM h.runs WHERE at > {since:.6f}")]

    def stuck(self, since: float) -> list[tuple[str, str]]:
        since += time.time() - time.monotonic()
        writer = self.query("SHOW STATUS LIKE 'lockstep_writer_name'")[0][1]
        return anomalies.stuck_events(self.runs(since), [f"every{period}" for period in PERIODS], writer, since)

    def judge(self) -> str:
        runs = self.runs()
        anomalies.check_events(runs, self.schedules, self.found)
        now = time.time()
        recurring = [run for run in runs if self.schedules[run.name].period]
        due = sum(int(now - schedule.starts) // schedule.period + 1
                  for schedule in self.schedules.values() if schedule.period)
        return (f"{len(recurring)} runs of {due} recurring occurrences, {len(runs) - len(recurring)} of "
                f"{len(self.schedules) - len(PERIODS)} single ones, on {len({run.node for run in runs})} nodes")


SUBJECTS = {"locks": Locks, "sequences": Sequences, "rows": Rows, "events": Events}
