"""`run --autocommit`: clients whose writes can go without their causal wait (rule 25), and the proof that they did."""

import random
import sqlite3
import time

from beats import Counter
from checker import FAIL, INFO, OK, Transaction
from harness.sqlclient import Connection, SqlError
from workload import ANSWER_SECONDS, CONFLICT, NOT_COMMITTED, Client, ListClient, Shared

UNWAITED, REPEATED = "lockstep_unwaited_writes", "lockstep_unwaited_repeats"
LEAST_UNWAITED, LEAST_REPEATED, LEAST_RELAYED = 10, 10, 50
BROKEN_CONSTRAINT = {1062, 1451, 1452, 4025}
KEYS = 3

TABLES = {
    "parent": "id INT PRIMARY KEY",
    "item": "id INT PRIMARY KEY, u INT UNIQUE, k INT, n INT CHECK (n < 3), parent INT,"
            " FOREIGN KEY (parent) REFERENCES {parent} (id) ON DELETE CASCADE",
    "tag": "a INT, b INT, item INT, PRIMARY KEY (a, b), FOREIGN KEY (item) REFERENCES {item} (id) ON DELETE SET NULL",
    "owner": "id INT PRIMARY KEY",
    "pet": "id INT PRIMARY KEY, owner INT, FOREIGN KEY (owner) REFERENCES {owner} (id)",
}

# The table whose changed rows the server counts, and the statement. Each ? is a key.
WRITES = [
    *[("parent", "INSERT INTO {parent} VALUES (?)")] * 2,
    ("parent", "DELETE FROM {parent} WHERE id = ?"),
    *[("item", "INSERT INTO {item} VALUES (?, ?, ?, 0, ?)")] * 4,
    ("item", "INSERT INTO {item} VALUES (?, NULL, ?, 0, NULL), (?, NULL, ?, 1, NULL)"),
    *[("item", "UPDATE {item} SET n = n + 1 WHERE id = ?")] * 2,
    ("item", "UPDATE {item} SET n = 0 WHERE id = ?"),
    ("item", "UPDATE {item} SET n = n - 1 WHERE id = ? AND n > 0"),
    ("item", "UPDATE {item} SET k = ? WHERE u = ?"),
    ("item", "UPDATE {item} SET u = ? WHERE id = ?"),
    ("item", "UPDATE {item} SET parent = ? WHERE id = ?"),
    ("item", "UPDATE {item} SET n = 1 WHERE k = ?"),
    ("item", "UPDATE {item} SET n = 2 WHERE u IS NULL AND k = ?"),
    ("item", "DELETE FROM {item} WHERE id = ?"),
    ("item", "DELETE FROM {item} WHERE u = ?"),
    *[("tag", "INSERT INTO {tag} VALUES (?, ?, ?)")] * 2,
    ("tag", "UPDATE {tag} SET item = NULL WHERE a = ? AND b = ?"),
    ("tag", "DELETE FROM {tag} WHERE a = ? AND b = ?"),
    ("tag", "DELETE FROM {tag} WHERE a = ?"),
    ("owner", "INSERT INTO {owner} VALUES (?)"),
    ("owner", "DELETE FROM {owner} WHERE id = ?"),
    ("pet", "INSERT INTO {pet} VALUES (?, ?)"),
    ("pet", "DELETE FROM {pet} WHERE id = ?"),
]


class Relay(Client):
    """The only writer of its tables. It sends each statement to any node at once after the last answer, as text or
    prepared, and compares the answer with SQLite's. After an unknown outcome it goes on with other keys."""

    def __init__(self, shared: Shared, sockets: dict[int, str], session: list[str], number: int, seed: str) -> None:
        super().__init__(shared, 1, sockets[1], session, seed)
        self.at = {node: Client(shared, node, socket, session, seed) for node, socket in sockets.items()}
        self.names = {name: f"h.{name}{number}" for name in [*TABLES, "serial"]}
        self.first_key = self.last_id = self.answers = 0
        self.faults: list[str] = []
        self.model = sqlite3.connect(":memory:", isolation_level=None, check_same_thread=False)
        self.model.execute("PRAGMA foreign_keys = ON")
        connection = Connection(sockets[1], 30, ANSWER_SECONDS)
        for name, columns in TABLES.items():
            self.model.execute(f"CREATE TABLE {name} ({columns.format(**{n: n for n in TABLES})})")
            connection.execute(f"CREATE TABLE {self.names[name]} ({columns.format(**self.names)})")
        connection.execute(f"CREATE TABLE {self.names['serial']} (id BIGINT AUTO_INCREMENT PRIMARY KEY)")
        connection.close()

    def connect(self) -> bool:
        return True

    def expected(self, table: str, statement: str, keys: list[int]) -> int | None:
        """The number of changed rows, or None for a broken constraint."""
        before = set(self.model.execute(f"SELECT * FROM {table}"))
        try:
            self.model.execute(statement.format(**{name: name for name in TABLES}), keys)
        except sqlite3.IntegrityError:
            return None
        after = set(self.model.execute(f"SELECT * FROM {table}"))
        return max(len(before - after), len(after - before))

    def begin_anew(self) -> None:
        self.first_key += KEYS
        for name in reversed(TABLES):
            self.model.execute(f"DELETE FROM {name}")

    def write(self, at: Client) -> None:
        table, statement = self.rng.choice(WRITES)
        keys = [self.first_key + self.rng.randrange(KEYS) for _ in range(statement.count("?"))]
        is_prepared = self.rng.random() < 0.5
        try:
            found = at.connection.write(statement.format(**self.names), keys, is_prepared)
        except SqlError as error:
            if error.number not in BROKEN_CONSTRAINT:
                raise
            found = None
        self.answers += 1
        if found != (wanted := self.expected(table, statement, keys)):
            self.faults.append(f"node{at.node}: {statement} with {keys}{', prepared' * is_prepared}: "
                               f"{found} rows, and not {wanted}; None is a broken constraint")
            self.begin_anew()

    def generate_id(self, at: Client) -> None:
        at.connection.write(f"INSERT INTO {self.names['serial']} VALUES (NULL)", [], self.rng.random() < 0.5)
        new = int(at.connection.execute("SELECT LAST_INSERT_ID()")[0][0])
        if new <= self.last_id:
            self.faults.append(f"node{at.node} has generated id {new} after {self.last_id}")
        self.last_id = new + 10
        try:
            at.connection.write(f"INSERT INTO {self.names['serial']} VALUES (?)", [new + 10], False)
        except SqlError:
            self.last_id = new
            raise

    def step(self) -> None:
        at = self.rng.choice(list(self.at.values()))
        if at.connection is None and not at.connect():
            time.sleep(0.02)
            return
        try:
            (self.generate_id if self.rng.random() < 0.1 else self.write)(at)
        except SqlError as error:
            self.errors[error.number] = self.errors.get(error.number, 0) + 1
            if error.number not in NOT_COMMITTED:
                at.drop()
                self.begin_anew()


class Appender(ListClient):
    """Appends to the lists of the transactions. An update that finds no row has read an empty list."""

    def write(self, ops: list[tuple], statement: str, on_miss: list[tuple]) -> bool:
        """Returns whether it has missed."""
        begin, status, number, count = time.monotonic(), OK, None, 1
        try:
            count = self.connection.write(statement, [ops[0][1]], self.rng.random() < 0.5)
        except SqlError as error:
            number = error.number
            self.errors[number] = self.errors.get(number, 0) + 1
            status = FAIL if number in NOT_COMMITTED | BROKEN_CONSTRAINT else INFO
            if status == INFO:
                self.drop()
                time.sleep(0.05)
        self.shared.appends += status == OK and count
        self.transactions.append(Transaction(next(self.shared.numbers), self.node, begin, time.monotonic(), status,
                                             ops if count else on_miss, number))
        return count == 0

    def step(self) -> None:
        key, value = self.shared.key(self.rng), next(self.shared.values)
        if self.write([("a", key, value)], f"UPDATE h.lists SET v = CONCAT(v, ',{value}') WHERE k = ?",
                      [("r", key, [])]):
            self.write([("a", key, value)], f"INSERT INTO h.lists VALUES (?, '{value}')", [])
        time.sleep(self.rng.uniform(0, 0.02))


def make_clients(shared: Shared, sockets: dict[int, str], session: list[str], seed: int, count: int) -> list[Client]:
    rng = random.Random(seed)
    return [*(Relay(shared, sockets, session, number, str(rng.random())) for number in range(count)),
            *(Appender(shared, node, socket, session, rng.random()) for node, socket in sockets.items()),
            *(Counter(shared, node, socket, [], 0, names=(UNWAITED, REPEATED)) for node, socket in sockets.items())]


def findings(clients: list[Client], has_faults: bool) -> list[tuple[str, str]]:
    """A relay competes with no other client, so only a fault can give it error 1213."""
    relays = [client for client in clients if isinstance(client, Relay)]
    return [("stale write", text) for relay in relays for text in relay.faults] + [
        ("needless conflict", f"a relay has had error 1213 {relay.errors[CONFLICT]} times")
        for relay in relays if not has_faults and CONFLICT in relay.errors]


def counts(clients: list[Client]) -> dict[str, int]:
    counters = [client for client in clients if isinstance(client, Counter) and UNWAITED in client.sums]
    return {"relayed": sum(client.answers for client in clients if isinstance(client, Relay)),
            "unwaited": min(counter.sums[UNWAITED] for counter in counters),
            "repeated": sum(counter.sums[REPEATED] for counter in counters)}


def too_little(clients: list[Client]) -> list[str]:
    least = {"relayed": LEAST_RELAYED, "unwaited": LEAST_UNWAITED, "repeated": LEAST_REPEATED}
    return [f"{count} writes were {name}, of at least {least[name]}"
            for name, count in counts(clients).items() if count < least[name]]
