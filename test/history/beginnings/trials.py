"""The trials of one seed. README.md has their rules."""

import ctypes
import random
import subprocess
import threading
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor, wait

import forms
from harness.libmariadb import LIBRARY
from harness.sqlclient import Connection, SqlError

CONFLICTS = {1213, 1020}
TIMEOUT = 1205
DDL_WHILE_PAUSED = "1047: Aborting TOI: Replication paused"  # the server's own refusal
# The server allows this statement in no stored program, no function or trigger, or no prepared statement.
NO_SUCH_FORM = {1064, 1295, 1303, 1314, 1336, 1357, 1415, 1422, 1445}
HOLD_SECONDS = 0.04  # for a read that does not wait to get ahead of the applier
CONTEND_SECONDS = 0.4


class Finding(Exception):
    def __init__(self, name: str, text: str) -> None:
        super().__init__(text)
        self.name = name


def execute_binary(link: Connection, text: str) -> None:
    handle, encoded = LIBRARY.mysql_stmt_init(link.handle), text.encode()
    try:
        if (LIBRARY.mysql_stmt_prepare(handle, encoded, ctypes.c_ulong(len(encoded)))
                or LIBRARY.mysql_stmt_execute(handle)
                or (LIBRARY.mysql_stmt_field_count(handle) and LIBRARY.mysql_stmt_store_result(handle))):
            raise SqlError(LIBRARY.mysql_stmt_errno(handle), LIBRARY.mysql_stmt_error(handle).decode())
    finally:
        LIBRARY.mysql_stmt_close(handle)


def execute(link: Connection, text: str) -> None:
    """Also reads the further results of a stored program."""
    link.execute(text)
    while (more := LIBRARY.mysql_next_result(link.handle)) == 0:
        LIBRARY.mysql_free_result(LIBRARY.mysql_store_result(link.handle))
    if more > 0:
        raise link.error()


class Client:
    """A session with a drawn beginning: its connection, its first command, and its first access to a cell."""

    def __init__(self, trials: "Trials", node: int, cell: int, lock: str, holds: bool) -> None:
        rng, self.trials, self.node = trials.rng, trials, node
        self.number = len(trials.clients)
        kind, autocommit = rng.choice(forms.CONNECTIONS), rng.random() < 0.4
        read = f"SELECT v FROM cells WHERE id = {cell} {lock}"
        opener = [text.format(node=node) for text in forms.OPENERS[rng.choice(trials.commands)]]
        access = rng.choice(forms.ACCESSES).format(node=node, cell=cell, lock=lock, read=read)
        self.steps = [] if autocommit else [("plain", "SET autocommit = 0")]
        if rng.random() < 0.75:
            self.steps += self.in_some_way(opener, 2 * self.number)
        if autocommit and holds:
            self.steps.append(("plain", rng.choice(("BEGIN", "COMMIT AND CHAIN", "ROLLBACK AND CHAIN"))))
        self.steps += self.in_some_way([access], 2 * self.number + 1)
        trials.story.append(f"a {kind} connection to node{node}: " + "; ".join(
            text if way == "plain" else f"({way}) {text}" for way, text in self.steps))
        self.link = Connection(trials.sockets[node])
        trials.clients.append(self)
        self.link.execute("USE b")
        self.id = self.link.execute("SELECT CONNECTION_ID()")[0][0]
        if kind != "new":
            for text in "BEGIN", "SELECT id FROM spare", "INSERT INTO own VALUES (UUID_SHORT(), 0)", "COMMIT":
                self.link.execute(text)
        if ((kind == "reset" and LIBRARY.mysql_reset_connection(self.link.handle))
                or (kind == "changed" and LIBRARY.mysql_change_user(self.link.handle, b"root", None, b"b") & 0xFF)):
            raise self.link.error()

    def in_some_way(self, texts: list[str], place: int) -> list[tuple[str, str]]:
        way, body = self.trials.rng.choice(forms.WAYS), "; ".join(texts)
        programs = {
            "procedure": (f"PROCEDURE p{place}() BEGIN {body}; END", f"CALL p{place}()"),
            "function": (f"FUNCTION f{place}() RETURNS INT READS SQL DATA BEGIN {body}; RETURN 0; END",
                         f"SET @f = f{place}()"),
            "trigger": (f"TRIGGER t{place} BEFORE INSERT ON fires{place} FOR EACH ROW BEGIN {body}; END",
                        f"INSERT INTO fires{place} VALUES (UUID_SHORT())"),
        }
        if way not in programs:
            return [("plain" if text.startswith("HANDLER") else way, text) for text in texts]
        definition, call = programs[way]
        try:
            self.trials.admins[1].execute(f"CREATE OR REPLACE {definition}")
        except SqlError as error:
            if error.number not in NO_SUCH_FORM:
                raise
            return [("plain", text) for text in texts]
        self.trials.story.append(definition)
        return [("plain", call)]

    def step(self, way: str, text: str) -> None:
        quoted = "'" + text.replace("'", "''") + "'"
        try:
            if way == "binary":
                execute_binary(self.link, text)
            else:
                for sent in {"prepared": [f"PREPARE drawn FROM {quoted}", "EXECUTE drawn"],
                             "immediate": [f"EXECUTE IMMEDIATE {quoted}"], "plain": [text]}[way]:
                    execute(self.link, sent)
        except SqlError as error:
            if way == "plain" or error.number not in NO_SUCH_FORM:
                raise
            execute(self.link, text)

    def begin(self) -> int:
        """Returns the cell's value."""
        for way, text in self.steps:
            self.step(way, text)
        return int(self.link.execute("SELECT @v")[0][0])


class Trials:
    def __init__(self, sockets: dict[int, str], commands: list[str], patience: float) -> None:
        self.sockets, self.commands, self.patience = sockets, commands, patience
        self.admins = {node: Connection(socket) for node, socket in sockets.items()}
        for link in self.admins.values():
            link.execute("USE b")
        self.pool = ThreadPoolExecutor(8)
        self.rng = random.Random()
        self.clients: list[Client] = []
        self.pending: list[Future] = []
        self.story: list[str] = []
        self.ends: Counter[str] = Counter()

    def start(self, work: Callable) -> Future:
        self.pending.append(self.pool.submit(work))
        return self.pending[-1]

    def result(self, future: Future, what: str) -> object:
        if not wait([future], self.patience).done:
            raise Finding("stall", f"{what} has not ended in {self.patience:g} s")
        return future.result()

    def catch_up(self, node: int) -> None:
        def read() -> None:
            link = Connection(self.sockets[node])
            try:
                link.execute("SELECT id FROM b.spare")
            finally:
                link.close()
        self.result(self.start(read), f"a read on node{node}")

    def change(self, node: int, cell: int) -> int:
        """Commits a new value of the cell, and of the sequence."""
        link = self.admins[node]
        for text in ("BEGIN", "INSERT INTO gate VALUES (UUID_SHORT())", "INSERT INTO numbered (v) VALUES (0)",
                     f"UPDATE cells SET v = v + 1 WHERE id = {cell}"):
            link.execute(text)
        value = int(link.execute(f"SELECT v FROM cells WHERE id = {cell}")[0][0])
        link.execute("COMMIT")
        return value

    def read_behind_backup(self) -> None:
        here, there = self.rng.sample(sorted(self.sockets), 2)
        client = Client(self, here, 1, self.rng.choice(("", "", "", "LOCK IN SHARE MODE", "FOR UPDATE")), holds=False)
        (locks, unlock), is_cold = self.rng.choice(forms.BACKUPS), self.rng.random() < 0.5
        self.story.append(f"beside {locks[-1]}" + ", with an empty table cache" * is_cold)
        self.catch_up(here)
        if is_cold:
            self.admins[here].execute("FLUSH LOCAL TABLES")
        backup = Connection(self.sockets[here], user="backup")
        try:
            for text in locks:
                backup.execute(text)
            value = self.change(there, 1)
            answer = self.start(client.begin)
            wait([answer], HOLD_SECONDS)
            backup.execute(unlock)
        finally:
            backup.close()
        if (found := self.result(answer, "the transaction")) != value:
            raise Finding("stale read", f"it has read {found} after the commit of {value}")

    def book_twice(self) -> None:
        clients = [Client(self, node, 2, "FOR UPDATE", holds=True) for node in self.rng.sample(sorted(self.sockets), 2)]
        turns = []
        for client in clients:
            self.result(self.start(client.begin), "the transaction")
            turns.append(client.link.execute("SELECT COUNT(*) FROM booked")[0][0])
        for client, turn in zip(clients, turns, strict=True):
            try:
                client.link.execute(f"INSERT INTO booked VALUES (UUID_SHORT(), {turn})")
                client.link.execute("COMMIT")
            except SqlError as error:
                if error.number in CONFLICTS and client is clients[1]:
                    return
                raise
            if self.rng.random() < 0.5:
                self.catch_up(clients[1].node)
        raise Finding("double booking", f"both have committed, as turns {' and '.join(turns)}")

    def idle_with_lock(self) -> None:
        here, there = self.rng.sample(sorted(self.sockets), 2)
        client = Client(self, here, 3, self.rng.choice(("", "LOCK IN SHARE MODE", "FOR UPDATE")), holds=True)
        self.result(self.start(client.begin), "the transaction")
        self.change(there, 3)
        self.catch_up(here)

    def contend(self) -> None:
        over = threading.Event()

        def write(node: int, text: str) -> int:
            link, commits = Connection(self.sockets[node]), 0
            try:
                link.execute("USE b")
                while not over.is_set():
                    try:
                        link.execute(text)
                        commits += 1
                    except SqlError as error:
                        if error.number not in CONFLICTS:
                            raise
            finally:
                link.close()
            return commits

        def total() -> int:
            return int(self.admins[1].execute("SELECT v FROM hot")[0][0])

        drawn = [(node, self.rng.choice(forms.CONTENDERS)) for node in 2 * sorted(self.sockets)]
        socket = self.rng.choice(sorted(self.sockets.values()))
        dump = ["mariadb-dump", "--no-defaults", "--user=backup", f"--socket={socket}",
                self.rng.choice(("--opt", "--single-transaction", "--lock-all-tables")), "b", "hot", "spare"]
        self.story.append(f"{drawn} beside {dump[-4]}")
        before = total()
        writers = [self.start(lambda pair=pair: write(*pair)) for pair in drawn]
        try:
            time.sleep(CONTEND_SECONDS / 2)
            dumping = self.start(lambda: subprocess.run(dump, capture_output=True, text=True, check=False))
            dumped = self.result(dumping, "the dump")
            time.sleep(CONTEND_SECONDS / 2)
        finally:
            over.set()
        commits = sum(self.result(writer, "a write") for writer in writers)
        if dumped.returncode != 0:
            raise Finding("error", dumped.stderr)
        if (growth := total() - before) != commits:
            raise Finding("lost update", f"{commits} commits have added {growth}")

    def clean_up(self) -> None:
        if not all(future.done() for future in self.pending):
            for client in self.clients:
                self.admins[client.node].execute(f"KILL {client.id}")
        wait(self.pending)
        for client in self.clients:
            client.link.close()
        self.clients, self.pending = [], []
        for node, link in self.admins.items():
            link.execute("ROLLBACK")
            self.catch_up(node)

    def run(self, seed: int, count: int) -> list[tuple[str, str]]:
        """Returns the findings of a seed's trials, each with its name."""
        findings = []
        kinds = [self.read_behind_backup, self.book_twice, self.read_behind_backup, self.idle_with_lock]
        for number in range(count):
            self.rng, self.story = random.Random(f"{seed} {number}"), []
            trial = kinds[number % len(kinds)] if number + 1 < count else self.contend
            finding = None
            try:
                trial()
                self.ends["judged"] += 1
            except SqlError as error:
                if error.number in CONFLICTS or DDL_WHILE_PAUSED in str(error):
                    self.ends["aborted"] += 1
                else:
                    finding = Finding("1205" if error.number == TIMEOUT else "error", str(error))
            except Finding as found:
                finding = found
            if finding is not None:
                lines = [f"seed {seed}, {trial.__name__}: {finding}", *self.story]
                findings.append((finding.name, "\n    ".join(lines)))
            self.clean_up()
        return findings
