"""`run --beats`: clients that make the cluster commit in batches (rule 69), and the proof that it did."""

import time

from sqlclient import Connection, SqlError
from workload import Client, Shared

FILLERS = 8  # on each node
LEAST_BATCHED = 1000


class Filler(Client):
    """Inserts rows that conflict with nothing. The checked clients' commits share its batches."""

    def step(self) -> None:
        self.transaction(lambda execute: execute("INSERT INTO h.filler VALUES (UUID())"))


class Counter(Client):
    """Sums the growth of its node's lockstep_batched_writesets, which a restart sets back."""

    batched = last = 0

    def step(self) -> None:
        try:
            now = int(self.connection.execute("SHOW GLOBAL STATUS LIKE 'lockstep_batched_writesets'")[0][1])
            self.batched += max(now - self.last, 0)
            self.last = now
        except (SqlError, IndexError):
            self.drop()
        time.sleep(0.2)


def make_clients(shared: Shared, sockets: dict[int, str]) -> list[Client]:
    connection = Connection(sockets[1], 30)
    connection.execute("CREATE TABLE h.filler (id CHAR(36) PRIMARY KEY) ENGINE=InnoDB")
    connection.close()
    return [kind(shared, node, socket, ["SET SESSION wsrep_sync_wait = 0"], 0)
            for node, socket in sockets.items() for kind in [Counter] + [Filler] * FILLERS]


def batched(clients: list[Client]) -> int:
    """By the node that has batched most. A leader counts the write-sets of its followers again."""
    return max(client.batched for client in clients if isinstance(client, Counter))
