"""Runs one race: holds the appliers at the gate, sends the transactions, and records what each client was told.

The gate is a plain table. A session on each held node locks it, so the applier that inserts into it waits there, while
the other appliers are free to take the later write-sets.
"""
import threading
import time

import pymysql

from harness.node import error_of, query

from .stage import GATE, MARK, PLUG

CHANCE = 0.02  # seconds that an applier gets to run a write-set too early
PATIENCE = 0.1  # seconds after which a transaction on a held node counts as blocked by the applier's locks
STAYS_OPEN = 0.5  # seconds that an open stream waits for the later transactions, which may be waiting for its locks
DEFAULTS = {"tx_isolation": "'REPEATABLE-READ'", "binlog_row_image": "'FULL'", "foreign_key_checks": 1,
            "wsrep_trx_fragment_size": 0}


class Client(threading.Thread):
    """Runs one transaction, and rolls it back after any error. Unless it has autocommit, it also inserts a mark."""

    def __init__(self, stage, race, number, released, others_ended):
        super().__init__(daemon=True)
        self.transaction, self.released, self.others_ended = race.transactions[number], released, others_ended
        self.is_waiting = False  # it has run its statements, and stays open
        self.connection = stage.connection(self.transaction.node, f"client{number}")
        self.error, self.message = None, "no answer"
        self.was_ordered = False  # before the appliers were released
        self.mark, self.statements = None, self.transaction.statements
        if not self.transaction.autocommit:
            self.mark = next_mark(stage)
            gate = race.gate if number == 0 and race.held else None
            mark = f"INSERT INTO {GATE if gate in ('first', 'last') else MARK} VALUES ({self.mark})"
            body = [mark, *self.statements] if gate == "first" else [*self.statements, mark]
            if stage.forms_groups:
                body = [sql for statement in body for sql in ("SAVEPOINT s", statement)]
            self.statements = ["BEGIN", *body, "COMMIT"]
        # A retry would hide a false conflict.
        settings = {**DEFAULTS, "wsrep_retry_autocommit": int(race.kind() == "concurrent"), **self.transaction.settings}
        query(self.connection, "SET " + ", ".join(f"{name} = {value}" for name, value in settings.items()))

    def run(self):
        try:
            for sql in self.statements:
                if sql == "COMMIT" and self.transaction.commits_late:
                    self.released.wait()
                    time.sleep(CHANCE)
                if sql == "COMMIT" and self.transaction.stays_open:
                    self.is_waiting = True
                    self.others_ended.wait()
                query(self.connection, sql)
            self.error, self.message = 0, "OK"
        except pymysql.Error as exception:
            self.error, self.message = error_of(exception)
            self.roll_back()

    def roll_back(self):
        """The first ROLLBACK can get error 1213, if an applier has aborted the transaction in the meantime."""
        for _ in range(2):
            try:
                return query(self.connection, "ROLLBACK")
            except pymysql.Error:
                continue


def next_mark(stage):
    stage.marks += 1
    return stage.marks


class Run:
    def __init__(self, stage, race):
        self.stage, self.race = stage, race
        self.released, self.others_ended = threading.Event(), threading.Event()
        self.clients = [Client(stage, race, number, self.released, self.others_ended)
                        for number in range(len(race.transactions))]
        self.has_held = True

    def play(self):
        stage, race = self.stage, self.race
        origin = race.transactions[0].node
        if race.new_second:
            time.sleep(1.01 - time.time() % 1)
        try:
            for node in race.held:
                query(stage.connection(node, "gate"), f"LOCK TABLES {GATE} WRITE")
            if race.held and race.gate == "ahead":
                query(stage.connection(origin, "setup"), f"INSERT INTO {GATE} VALUES ({next_mark(stage)})")
            if race.held and stage.forms_groups:
                self.occupy_appliers(origin)
            for client in self.clients:
                self.send(client, origin)
            time.sleep(CHANCE)
            self.has_held = all(stage.seqno(node) < stage.seqno(origin) for node in race.held)
        finally:
            self.released.set()
            for node in race.held:
                query(stage.connection(node, "gate"), "UNLOCK TABLES")
            self.close_stream()
        stage.wait_for(lambda: not any(client.is_alive() for client in self.clients), "a client has had no answer")
        stage.settle()
        if any("wsrep_trx_fragment_size" in transaction.settings for transaction in race.transactions):
            stage.settle_streams()

    def occupy_appliers(self, origin: int) -> None:
        """Keeps the race in the queues of the held nodes, behind a write-set that its first one can join.

        A table without a key is updated alone, so no transaction of the race has an earlier dependency than another."""
        connection = self.stage.connection(origin, "setup")
        query(connection, f"INSERT INTO {GATE} VALUES ({next_mark(self.stage)})")
        for _ in range(int(query(connection, "SELECT @@wsrep_slave_threads")[0][0])):
            query(connection, f"UPDATE {PLUG} SET n = n + 1")
        query(connection, f"INSERT INTO {MARK} VALUES ({next_mark(self.stage)})")

    def close_stream(self):
        """Lets an open stream commit, once the appliers have had their chance to meet its rows."""
        if self.clients[0].is_waiting:
            for client in self.clients[1:]:
                if client.is_alive():
                    client.join(STAYS_OPEN)
            time.sleep(CHANCE)
        self.others_ended.set()

    def send(self, client, origin):
        """Returns when the transaction has ended, or is ordered, or seems to be blocked."""
        stage = self.stage
        if self.race.kind() == "in turn":
            last = max(stage.seqno(each.transaction.node) for each in self.clients)
            stage.wait_for(lambda: stage.seqno(client.transaction.node) >= last, "a free node has not caught up")
        if self.race.is_serial() or client is self.clients[0]:
            client.start()
            client.join(0 if client.transaction.stays_open else PATIENCE)
            stage.wait_for(lambda: client.is_waiting or not client.is_alive(),
                           "a client on a node that is not held has had no answer")
            return
        before = stage.seqno(origin)
        deadline = time.monotonic() + (stage.timeout / 4 if self.race.disjoint else PATIENCE)
        client.start()
        while not client.was_ordered and time.monotonic() < deadline:
            client.join(0.003)
            client.was_ordered = not client.is_alive() or stage.seqno(origin) > before

    def describe(self):
        told = [f"T{number}: {client.error or ''} {client.message[:150]}".replace(":  ", ": ")
                for number, client in enumerate(self.clients, 1)]
        return f"{self.race.describe()}\n  " + "; ".join(told)
