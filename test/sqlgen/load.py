"""Runs the steps of a case, with a thread for each session, and records what each client was told."""
import queue
import statistics
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field, replace

import pymysql
from pymysql.constants import CLIENT, SERVER_STATUS
from harness.node import DISCONNECTED, error_of, query

from . import leaving, rounds
from .case import ACCOUNT_PREFIX, DATABASE, GRANTEE, OTHER_DATABASE, PASSWORD, Step
from .hindrances import RECOVERY

PATIENCE = 0.3  # seconds after which a statement counts as blocked, and other sessions go on
CATCH_UP = 5  # seconds that a fault waits for the steps before it
LEAD = 8  # steps by which a session of an unpaced case may be ahead
NOT_READY = 1047
DRAWN_GLOBALS = ("innodb_default_row_format", "mysql56_temporal_format", "innodb_ft_server_stopword_table")
# Sessions block each other all the time, so the server must end their waits soon.
SHORT_WAITS = "SET innodb_lock_wait_timeout = 1, lock_wait_timeout = 2"


@dataclass
class Outcome:
    step: Step
    error: int = 0
    message: str = ""
    rows: int = 0  # matched or written
    is_open: bool = False  # the session is in a transaction afterwards
    was_sent: bool = True
    has_ended: bool = False
    rounds: list = field(default_factory=list)  # of a burst
    left: leaving.Leaving | None = None  # of a step that ends its session


def clear(nodes, timeout):
    """Drops what a case has left, also what only some nodes have."""
    for node in nodes:
        with node.connect(timeout) as connection:
            query(connection, "SET wsrep_sync_wait = 15")
            query(connection, f"SET GLOBAL {', GLOBAL '.join(f'{name} = DEFAULT' for name in DRAWN_GLOBALS)}")
            for database in (DATABASE, OTHER_DATABASE):
                if query(connection, f"SHOW DATABASES LIKE '{database}'"):
                    query(connection, f"DROP DATABASE {database}")
            accounts = query(connection, f"SELECT user, is_role FROM mysql.user WHERE user LIKE '{ACCOUNT_PREFIX}%'")
            for kind, is_role in (("USER", "N"), ("ROLE", "Y")):
                names = ", ".join(name for name, role in accounts if role == is_role)
                if names:
                    query(connection, f"DROP {kind} IF EXISTS {names}")
            clear_grant_tables(connection)


def clear_grant_tables(connection: pymysql.Connection) -> None:
    """Deletes the rows that direct writes have left without an account. It works on a node without patches too."""
    where = f"WHERE User = '{GRANTEE}' OR User LIKE '{ACCOUNT_PREFIX}%'"
    for table in ("mysql.db", "mysql.global_priv"):
        if query(connection, f"SELECT 1 FROM {table} {where}"):
            for sql in ("SET wsrep_on = OFF, sql_log_bin = 0", f"DELETE FROM {table} {where}", "FLUSH PRIVILEGES"):
                query(connection, sql)


def set_up(nodes, case, timeout):
    with nodes[0].connect(timeout) as connection:
        for sql in [f"CREATE DATABASE {DATABASE}", f"USE {DATABASE}", *case.setup]:
            query(connection, sql)
    for node in nodes[1:]:
        with node.connect(timeout) as connection:
            query(connection, "SET wsrep_sync_wait = 15")
            query(connection, "SELECT 1 FROM mysql.db LIMIT 1")


class Session(threading.Thread):
    def __init__(self, load, node, user, waits: bool):
        super().__init__(daemon=True)
        self.load, self.node = load, node
        self.login = {"user": user, "password": PASSWORD} if user else {}
        self.settings = SHORT_WAITS if waits else f"{SHORT_WAITS}, wsrep_sync_wait = 0"
        self.steps = queue.SimpleQueue()
        self.outcomes = []
        self.given = self.ended = 0
        self.blocked_at = self.last = None
        self.connection = None
        self.connection_id = 0

    def run(self):
        while (step := self.steps.get()) and not self.load.is_stopped:
            outcome = Outcome(step)
            self.outcomes.append(outcome)
            if step.burst:
                self.repeat(outcome)
            elif step.control.startswith("leave"):
                self.leave(outcome)
            else:
                self.execute(outcome)
            with self.load.progress:
                outcome.has_ended = True
                self.ended += 1
                self.load.last_progress = time.monotonic()
                self.load.progress.notify_all()
            if not self.load.case.is_paced:
                self.hold_back(outcome)
        self.disconnect()

    def hold_back(self, last: Outcome) -> None:
        """Keeps the session near most others, so that their steps meet. Saves its steps while its node is down."""
        def is_abreast() -> bool:
            busy = [session.ended for session in self.load.sessions if session.ended < session.given]
            return not busy or self.ended <= statistics.median_high(busy) + LEAD

        if not last.was_sent or last.error == NOT_READY:
            time.sleep(PATIENCE)
        deadline = time.monotonic() + PATIENCE
        while not is_abreast() and time.monotonic() < deadline:
            time.sleep(0.005)

    def disconnect(self):
        if self.connection and self.connection.open:
            self.connection.close()
        self.connection = None

    def leave(self, outcome: Outcome) -> None:
        try:
            if self.connection:
                outcome.left = leaving.leave(self.node, self.connection, outcome.step.control.split()[1])
        except pymysql.Error as exception:
            outcome.error, outcome.message = error_of(exception)
        self.disconnect()

    def repeat(self, outcome: Outcome) -> None:
        for told in rounds.play(self.node, outcome.step):
            outcome.rounds.append(told)
            self.load.last_progress = time.monotonic()
            if self.load.is_stopped:
                break

    def connect(self) -> pymysql.Connection:
        """PyMySQL would follow an init_command with a COMMIT, which some sessions must never send."""
        connection = self.node.connect(database=DATABASE, init_command=None, client_flag=CLIENT.FOUND_ROWS,
                                       **self.login)
        query(connection, self.settings)
        return connection

    def execute(self, outcome):
        step = outcome.step
        target = "" if step.target is None else f" {self.load.sessions[step.target].connection_id}"
        try:
            if not self.connection:
                self.connection = self.connect()
                self.connection_id = self.connection.thread_id()
            with self.connection.cursor() as cursor:
                outcome.rows = cursor.execute(step.sql + target)
        except pymysql.Error as exception:
            outcome.error, outcome.message = error_of(exception)
            outcome.was_sent = self.connection is not None
            if outcome.was_sent and outcome.error not in DISCONNECTED:
                self.refresh_status(outcome)
        if outcome.error in DISCONNECTED:
            self.disconnect()
        elif self.connection:
            outcome.is_open = bool(self.connection.server_status & SERVER_STATUS.SERVER_STATUS_IN_TRANS)

    def refresh_status(self, outcome):
        """An error does not say whether the transaction goes on, but the answer to a ping does."""
        for _ in range(3):
            try:
                return self.connection.ping(reconnect=False)
            except pymysql.Error as exception:
                outcome.message += f"; then {exception}"
                if error_of(exception)[0] in DISCONNECTED:
                    break
        return self.disconnect()


class Load:
    """run() blocks, so a test with other work calls it in a thread. It survives nodes that are down."""

    def __init__(self, nodes, case):
        self.case = case
        self.progress = threading.Condition()
        self.last_progress = time.monotonic()
        self.is_stopped = False
        self.sessions = [Session(self, nodes[place["node"]], place["user"], place.get("waits", True))
                         for place in case.sessions]

    def run(self, timeout, is_broken=lambda: False, on_fault=None):
        """Returns False if no statement has ended for timeout seconds, or if is_broken() during a wait."""
        for session in self.sessions:
            session.start()
        if not self.case.is_paced:
            self.hand_out_at_once(on_fault)
        elif not self.hand_out_in_order(timeout, on_fault):
            self.stop()
            return False
        for session in self.sessions:
            session.steps.put(None)
        for session in self.sessions:
            while session.join(1) or session.is_alive():
                if time.monotonic() - self.last_progress > timeout or is_broken():
                    self.stop()
                    return False
        return True

    def hand_out_at_once(self, on_fault: Callable[[str], None]) -> None:
        """Gives each session all its steps. A fault comes when as many steps have ended as precede it."""
        faults, given = [], 0
        for step in self.case.steps:
            if step.fault:
                faults.append((given, step.fault))
            else:
                given += 1
                self.sessions[step.session].given += 1
                self.sessions[step.session].steps.put(step)
        for count, fault in faults:
            while (sum(session.ended for session in self.sessions) < count
                   and time.monotonic() - self.last_progress < CATCH_UP):
                time.sleep(0.01)
            on_fault(fault)
            self.last_progress = time.monotonic()

    def hand_out_in_order(self, timeout: float, on_fault: Callable[[str], None]) -> bool:
        """Returns False if the statements before a comparison do not end."""
        for step in self.case.steps:
            if step.fault:
                if not self.await_steps_before(step, timeout):
                    return False
                on_fault(step.fault)
                self.last_progress = time.monotonic()
                continue
            session = self.sessions[step.session]
            self.await_session(session)
            session.given, session.last = session.given + 1, step
            session.steps.put(step)
            if step.wait:
                self.await_session(session)
        return True

    def await_steps_before(self, step: Step, timeout: float) -> bool:
        """Returns False if they must have ended, and have not."""
        if step.fault == "probe":
            with self.progress:
                return self.progress.wait_for(lambda: all(each.ended == each.given for each in self.sessions), RECOVERY)
        return self.catch_up(timeout if step.is_comparison() else CATCH_UP) or not step.is_comparison()

    def await_session(self, session):
        with self.progress:
            if self.is_stopped or session.blocked_at == session.ended:
                return
            if not self.progress.wait_for(lambda: session.ended == session.given, PATIENCE):
                session.blocked_at = session.ended

    def catch_up(self, seconds: float) -> bool:
        """Lets blocked sessions reach their last step, and end it if it has wait, so that a crash meets those steps."""
        def has_arrived(session):
            return session.given - session.ended <= (0 if session.last and session.last.wait else 1)

        with self.progress:
            return self.progress.wait_for(lambda: all(map(has_arrived, self.sessions)), seconds)

    def stop(self):
        """No further step begins."""
        self.is_stopped = True

    def history(self):
        """The outcomes of each session, in its order."""
        return [[replace(outcome) for outcome in session.outcomes] for session in self.sessions]
