"""`run --beats` and `--groups`: clients that make the cluster commit in batches (rule 69) and apply in groups
(rule 73), and the proof that it did."""

import time

from harness.sqlclient import Connection, SqlError
from workload import Client, Shared

FILLERS = 8  # on each node
LEAST_BATCHED = 1000
BATCHED, GROUPED, SAVEPOINTS = "lockstep_batched_writesets", "lockstep_apply_grouped_writesets", "Com_savepoint"


class Filler(Client):
    """Inserts rows that conflict with nothing. The checked clients' commits share its batches."""

    def step(self) -> None:
        self.transaction(lambda execute: execute("INSERT INTO h.filler VALUES (UUID())"))


class Counter(Client):
    """Sums the growth of its node's counters, which a restart sets back."""

    def __init__(self, *args: object, names: tuple[str, ...] = (BATCHED, GROUPED, SAVEPOINTS)) -> None:
        super().__init__(*args)
        self.sums = dict.fromkeys(names, 0)
        self.last = dict(self.sums)

    def step(self) -> None:
        try:
            for name in self.sums:
                now = int(self.connection.execute(f"SHOW GLOBAL STATUS LIKE '{name}'")[0][1])
                self.sums[name] += max(now - self.last[name], 0)
                self.last[name] = now
        except (SqlError, IndexError):
            self.drop()
        time.sleep(0.2)


def make_clients(shared: Shared, sockets: dict[int, str]) -> list[Client]:
    connection = Connection(sockets[1], 30)
    connection.execute("CREATE TABLE h.filler (id CHAR(36) PRIMARY KEY) ENGINE=InnoDB")
    connection.close()
    return [kind(shared, node, socket, ["SET SESSION wsrep_sync_wait = 0"], 0)
            for node, socket in sockets.items() for kind in [Counter] + [Filler] * FILLERS]


def most(clients: list[Client], name: str) -> int:
    """By the node that has counted most. A leader counts the batched write-sets of its followers again."""
    return max(client.sums.get(name, 0) for client in clients if isinstance(client, Counter))
