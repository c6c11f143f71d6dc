"""The paced load: a client and a pool of HAProxy, a client on each node, one for DDL, and the SQL generator."""
import contextlib
import dataclasses
import itertools
import threading
import time

import pymysql
from sqlgen import generate, load
from harness.node import query

from .base import CLIENT_BOUND, Finding
from .pool import SIZE, Pool
from .proxy import ProxyWatch
from .stability import StabilityWatch

# These hang the server by themselves, or block other sessions for as long as the paced load holds them.
WITHOUT = ("kill", "locks", "flush", "streaming", "next_values")
MAX_COLUMNS = 900
# wsrep_last_committed stays below a client's own commit while an earlier one is still ending.
SEQNOS = "SHOW STATUS WHERE Variable_name IN ('wsrep_last_committed', 'lockstep_ordered_seqno')"


class PacedLoad(load.Load):
    def await_session(self, session):
        if not self.is_stopped:
            time.sleep(0.15)
        super().await_session(session)


class Clients:
    def __init__(self, world):
        self.world = world
        self.threads = []
        self.stopping = threading.Event()
        self.proxy = ProxyWatch(world, self.stopping)
        self.stability = StabilityWatch(world, self.stopping)
        self.pool = Pool(world, self.stopping)
        self.case = self.load = self.failure = None

    def generate(self, seed, host):
        self.case = generate.generate(seed, steps=4000, without=WITHOUT)
        load.set_up([host.node], self.case, CLIENT_BOUND)

    def commit(self, connection: pymysql.Connection, name: str, is_ddl: bool = False) -> bool:
        """Sends one write to that node, if it is a member. Returns whether it is acknowledged."""
        if query(connection, "SELECT @@wsrep_on")[0][0] != "1" or not self.world.member(name):
            return False
        write = self.world.ledger.begin(name, is_ddl)
        query(connection, write.statement())
        write.acknowledged, write.exists = time.time(), True
        with contextlib.suppress(pymysql.Error):
            seqno = max(int(value or 0) for _, value in query(connection, SEQNOS))
            write.seqno = seqno if seqno > 0 else write.seqno
        return True

    def write(self, node, is_ddl=False):
        """Whether one write of a new client is acknowledged."""
        succeeded = False
        with contextlib.suppress(pymysql.Error), node.connect(CLIENT_BOUND + 1) as connection:
            succeeded = self.commit(connection, query(connection, "SELECT @@hostname")[0][0], is_ddl)
        if succeeded and node is self.world.edge.node:
            self.proxy.last_commit = time.time()
        return succeeded

    def keep_writing(self, node, pause, must_succeed):
        """A node may refuse a write. HAProxy must find one that takes it."""
        served = time.monotonic()
        while not self.stopping.wait(pause):
            succeeded = self.write(node)
            waited = time.monotonic() - max(served, self.world.calm_since)
            if waited > CLIENT_BOUND:
                raise Finding("wait", f"without a fault, a client of {node.name} has waited for {waited:.0f} s")
            if succeeded or not must_succeed:
                served = time.monotonic()

    def keep_altering(self):
        while not self.stopping.wait(2.5):
            if sum(write.is_ddl for write in self.world.ledger.writes) < MAX_COLUMNS:
                self.write(self.world.edge.node, is_ddl=True)

    def launch(self, function, *arguments):
        def work():
            try:
                function(*arguments)
            except Exception as failure:  # check() raises it in the main thread
                self.failure = self.failure or failure
        self.threads.append(threading.Thread(target=work, daemon=True))
        self.threads[-1].start()

    def start(self):
        if self.threads:
            return
        self.stopping.clear()
        self.stability.began = time.time()
        for watch in (self.proxy.watch_servers, self.proxy.watch_commits, self.stability.watch_writer,
                      self.pool.watch_nodes):
            self.launch(watch)
        for slot in range(SIZE):
            self.launch(self.pool.keep_connection, slot)
        for entrance in (self.world.edge.node, self.world.edge.readers, self.world.edge.readers):
            self.launch(self.stability.watch_sessions, entrance)
        self.launch(self.keep_writing, self.world.edge.node, 0.15, True)
        for host in self.world.nodes():
            self.launch(self.keep_writing, host.node, 0.5, False)
        if self.world.settings["load"] != "rows":
            self.launch(self.keep_altering)
        if self.case:
            nodes = itertools.cycle(host.node for host in self.world.nodes())
            self.load = PacedLoad(list(itertools.islice(nodes, 3)), self.case)
            self.launch(self.load.run, 2 * CLIENT_BOUND)

    def cancel(self):
        self.stopping.set()
        if self.load:
            self.load.stop()

    def stop(self):
        """Returns when no statement is in flight. The generator goes on from there at the next start."""
        self.pool.await_one_node()
        self.cancel()
        for thread in self.threads:
            thread.join()
        self.threads = []
        if self.load:
            outcomes = [outcome for session in self.load.history() for outcome in session]
            done, self.load = len(outcomes), None
            self.case = dataclasses.replace(self.case, steps=self.case.steps[done:] + self.case.steps[:done])
            for outcome in outcomes:
                if not outcome.has_ended:
                    raise Finding("wait", f"this statement does not end: {outcome.step.sql[:200]}")
        self.check()

    def check(self):
        if self.failure:
            raise self.failure
