"""Episodes in which clients repeat one piece of work without a pause, so that it meets conflicts at any moment.

Each round writes its own number, "?", into the column tag, so that the oracle can tell whether it is whole.
"""
import itertools
import random

from .case import NEXT, PARENTS, UNLOGGED, Burst, Case, Step
from .conditions import TIME_LIMIT, Conditions

KEYED, NUMBERED = "book_keyed", "book_numbered"  # the second generates its ids, and has hot rows with negative ones
HOT, LARGE, SLOW = "book_hot", "book_large", "book_slow"
COLUMNS = "tag BIGINT NOT NULL, v BIGINT NOT NULL"
GENERATED_ID = "n BIGINT AUTO_INCREMENT PRIMARY KEY"
SETUP = [
    f"CREATE TABLE {KEYED} ({COLUMNS}, PRIMARY KEY (tag, v)) ENGINE=InnoDB",
    f"CREATE TABLE {NUMBERED} ({GENERATED_ID}, {COLUMNS}) ENGINE=InnoDB",
    f"INSERT INTO {NUMBERED} VALUES (-1, 0, 0), (-2, 0, 0)",
    f"CREATE TABLE {HOT} (n INT PRIMARY KEY, {COLUMNS}) ENGINE=InnoDB",
    f"INSERT INTO {HOT} SELECT seq, 0, 0 FROM seq_1_to_9"]
FIRST_NUMBER, NUMBERS = 10**6, 10**4  # above the tags of all other steps; for each burst
FORMS = ("statements", "query", "query", "query", "prepared", "bulk", "procedure", "compound")
OPTIONAL_FORMS = {"query": "one_query", "bulk": "bulk_execution"}  # with the condition that each needs
TRACES = ("last_insert_id", "last_insert_id", "variable", "named_lock", "import", "plain")
FILLERS = ("DO 0", "SET @filler = 1", "SELECT 1", f"SELECT COUNT(*) FROM {HOT}", "DO SLEEP(0.001)")
CHANGES = ("ALTER TABLE {} COMMENT '?'", "ALTER TABLE {} COMMENT '?'", "ALTER TABLE {} FORCE", "ANALYZE TABLE {}",
           "CREATE OR REPLACE INDEX by_v ON {} (v)")
HANDLER = "DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN ROLLBACK; RESIGNAL; END; "
NO_LIMITS = "max_statement_time = 0, max_session_mem_used = 1 << 40, innodb_lock_wait_timeout = 5"
CONNECTION_LIMITS = ("max_statement_time = 0.002", "max_statement_time = 0.02", "innodb_lock_wait_timeout = 0",
                     "lock_wait_timeout = 0", "max_session_mem_used = 200000", "max_error_count = 0")
SLOW_ROWS = 170  # test/cluster/shims/slow_atan.c makes their update take longer than TIME_LIMIT


class Bursts:
    """Each public method adds to the case's setup and sessions, and returns steps that belong together."""

    def __init__(self, rng: random.Random, case: Case, nodes: int, conditions: Conditions) -> None:
        self.rng, self.case, self.nodes, self.conditions = rng, case, nodes, conditions
        self.firsts = itertools.count(FIRST_NUMBER, NUMBERS)

    def need(self, *statements: str) -> None:
        self.case.setup += [sql for sql in (*SETUP, *statements) if sql not in self.case.setup]

    def session(self, node: int) -> int:
        self.case.sessions.append({"node": node, "user": None})
        return len(self.case.sessions) - 1

    def settings(self) -> str:
        chosen = [NO_LIMITS, f"wsrep_retry_autocommit = {self.rng.choice([0, 1, 1, 1, 1, 4])}"]
        if "limits" in self.conditions and self.rng.random() < 0.4:
            chosen.append(self.rng.choice(CONNECTION_LIMITS))
        return ", ".join(chosen)

    def step(self, node: int, family: str, statements: list[str], form: str = "statements", **fields) -> Step:
        """A burst of these statements in one of FORMS."""
        self.need()
        if form in OPTIONAL_FORMS and OPTIONAL_FORMS[form] not in self.conditions:
            form = "prepared" if form == "bulk" else "statements"
        first, protocol = next(self.firsts), form
        if form in ("procedure", "compound"):
            body = f"{self.rng.choice(['', HANDLER])}{'; '.join(statements)}; END"
            statements, protocol = [f"BEGIN NOT ATOMIC {body}"], "statements"
        if form == "procedure":
            self.need(f"CREATE PROCEDURE book_{first}(number BIGINT) BEGIN {body.replace('?', 'number')}")
            statements, protocol = [f"CALL book_{first}(?)"], self.rng.choice(["statements", "prepared"])
        burst = Burst(first=first, protocol=protocol, **{"settings": self.settings(), **fields})
        return Step(self.session(node), NEXT.join(statements), family, burst=burst)

    def places(self) -> list[int]:
        """The nodes of some clients: all on one, where only DDL aborts them, or on several."""
        first, spread = self.rng.randrange(self.nodes), self.rng.choice([1, 2, 2, self.nodes, self.nodes])
        return [(first + i % spread) % self.nodes for i in range(4)]

    def changes(self, table: str, places: list[int]) -> list[Step]:
        if len(set(places)) > 1 and self.rng.random() < 0.5:
            return []
        return [self.step(self.rng.randrange(self.nodes), "burst_ddl", [self.rng.choice(CHANGES).format(table)],
                          rounds=12, pause=0.03, settings=NO_LIMITS)]

    def transaction(self, node: int, form: str, hot: int, rounds: int) -> Step:
        """Writes a row before and one after the update that others conflict with."""
        tables = [self.rng.choice([KEYED, KEYED, NUMBERED]) for _ in range(2)]
        before, after = (f"INSERT INTO {table} (tag, v) VALUES (?, {v})" for v, table in enumerate(tables, 1))
        fillers = [sql for sql in FILLERS if form in ("statements", "query", "compound") or "SELECT" not in sql]
        statements = [self.rng.choice(["START TRANSACTION"] * 4 + ["SET autocommit = 0"]), before,
                      f"UPDATE {HOT} SET v = v + 1, tag = ? WHERE n = {hot}",
                      *self.rng.choices(fillers, k=self.rng.choice([0, 2, 6])), after, "COMMIT"]
        return self.step(node, f"form_{form}", statements, form, rounds=rounds, counters=[[HOT, hot]],
                         rows=[[table, v, 1] for v, table in enumerate(tables, 1)])

    def forms(self) -> list[Step]:
        places = self.places()
        steps = [self.transaction(node, self.rng.choice(FORMS), 1 if len(set(places)) > 1 else 1 + i, rounds=100)
                 for i, node in enumerate(places)]
        return steps + self.changes(HOT, places)

    def traced_statement(self, node: int, trace: str, conflict: str) -> Step:
        """An autocommit statement that stores other values, or leaves another state, if it is run twice."""
        if trace == "import":
            lines = [f"\\N\t?\t{v}\n" for v in range(1, 21)] + ["-2\t0\t0\n"] * (conflict != "ids")
            sql = f"LOAD DATA LOCAL INFILE '/dev/stdin' {'REPLACE ' * (conflict != 'ids')}INTO TABLE {NUMBERED}"
            return self.step(node, "repeat_import", [sql], self.rng.choice(["statements", "query"]), rounds=30,
                             piped="".join(lines), rows=[[NUMBERED, 1, 20]])
        before, value, fields = {
            "last_insert_id": ([f"INSERT INTO {PARENTS} (tag, v) VALUES (?, 0)"], "LAST_INSERT_ID()", {}),
            "variable": (["SET @v = 0"], "@v := @v + 1", {"question": "SELECT @v", "answer": "1"}),
            "named_lock": (["DO RELEASE_ALL_LOCKS()"], "GET_LOCK(CONCAT('book', ?), 60)",
                           {"question": "SELECT RELEASE_ALL_LOCKS()", "answer": "1"}),
            "plain": ([], "1", {})}[trace]
        sql = f"INSERT INTO {NUMBERED} VALUES (NULL, ?, {f'({value}) + book_bump()' if conflict == 'call' else value})"
        sql += ", (-1, 0, 0) ON DUPLICATE KEY UPDATE v = v + 1" * (conflict == "upsert")
        form = "bulk" if trace == "plain" and self.rng.random() < 0.6 else self.rng.choice(
            ["statements", "statements", "query", "prepared", "procedure", "compound"])
        return self.step(node, f"repeat_{trace}", [*before, sql], form, rounds=50, **fields,
                         rows=[[NUMBERED, 0 if trace == "last_insert_id" else 1, 1]],
                         counters={"call": [[HOT, 9]], "upsert": [[NUMBERED, -1]], "ids": []}[conflict])

    def repeats(self) -> list[Step]:
        """With cluster.transparent the ids alone conflict. DDL keeps away from the function, because the server can
        hang if DDL aborts a stored program (docs/reference/server-faults.md)."""
        self.need(f"CREATE TABLE {PARENTS} ({GENERATED_ID}, {COLUMNS}) ENGINE=InnoDB AUTO_INCREMENT=500000",
                  "CREATE FUNCTION book_bump() RETURNS INT DETERMINISTIC BEGIN "
                  f"UPDATE {HOT} SET v = v + 1 WHERE n = 9; RETURN 0; END")
        places = self.places()
        conflict = self.rng.choice(["upsert", "upsert", "call", *["ids"] * 3 * ("transparent" in self.conditions)])
        steps = [self.traced_statement(node, self.rng.choice(TRACES), conflict) for node in places]
        return steps + ([] if conflict == "call" else self.changes(NUMBERED, places))

    def large_write(self, node: int) -> Step:
        """It exceeds the limits of size, and what the binary log's cache keeps in memory."""
        self.need(f"CREATE TABLE {LARGE} ({COLUMNS}, filling LONGBLOB NOT NULL, PRIMARY KEY (tag, v)) ENGINE=InnoDB")
        count, size = self.rng.choice([(500, 2500), (12, 100000), (1, 1200000)])
        sql = f"INSERT INTO {LARGE} SELECT ?, seq, REPEAT('x', {size}) FROM seq_1_to_{count}"
        statements = self.rng.choice([[sql], ["START TRANSACTION", sql, "COMMIT"]])
        step = self.step(node, "large_write", statements, self.rng.choice(["statements", "query", "prepared"]),
                         rows=[[LARGE, 1, count]])
        step.wait = True
        return step

    def long_write(self) -> list[Step]:
        """Its appliers outlast the limits of time, because they are slow, or because a dump has locked the table."""
        self.need(f"CREATE TABLE {SLOW} (n INT PRIMARY KEY, v INT, slow DOUBLE AS (ATAN(v - v)) VIRTUAL, KEY (slow)) "
                  f"ENGINE=InnoDB SELECT seq AS n, 0 AS v FROM seq_1_to_{SLOW_ROWS}")
        writer, reader = self.rng.sample(range(self.nodes), 2)
        is_locked = self.rng.random() < 0.5
        statements = ["START TRANSACTION", f"UPDATE {SLOW} SET v = v + 1{' WHERE n = 1' * is_locked}",
                      f"INSERT INTO {KEYED} VALUES (?, 1)", "COMMIT"]
        write = self.step(writer, "long_write", statements, rows=[[KEYED, 1, 1]], settings=NO_LIMITS)
        dump = [f"SET {NO_LIMITS}", f"LOCK TABLES {SLOW} READ", f"DO SLEEP({TIME_LIMIT + 0.4})", "UNLOCK TABLES"]
        session = self.session(reader)
        steps = [Step(session, sql, "long_write") for sql in dump if is_locked]
        return [*steps[:3], write, *steps[3:]]

    def last_commits(self, node: int, is_logged: bool) -> Step:
        """Just before a crash, so that InnoDB may lose them although the logs have them."""
        table = KEYED if is_logged else UNLOGGED
        self.need(f"CREATE TABLE {UNLOGGED} LIKE {KEYED}")
        step = self.step(node, "last_commits", [f"INSERT INTO {table} VALUES (?, 1)"], rounds=20, rows=[[table, 1, 1]],
                         settings=f"{NO_LIMITS}, sql_log_bin = {int(is_logged)}")
        step.wait = True
        return step

    def copies(self) -> list[Step]:
        """Another node's updates make the server replay CREATE TABLE ... SELECT."""
        copier, writer = self.rng.sample(range(self.nodes), 2)
        sql = f"CREATE TABLE book_copy? (PRIMARY KEY (n)) ENGINE=InnoDB SELECT n FROM {HOT}"
        return [*(self.transaction(writer, "statements", hot, rounds=60) for hot in (5, 6)),
                self.step(copier, "copies", [sql], rounds=12, settings=NO_LIMITS)]

    def limits(self) -> list[Step]:
        return [*self.long_write(), self.large_write(self.rng.randrange(self.nodes))]

    def shortage(self) -> list[Step]:
        """The tmpdir of some nodes is full for a moment, while writes need it."""
        order = self.rng.sample(range(self.nodes), self.nodes)
        full = " ".join(str(node + 1) for node in order[:self.rng.choice([1, 2])])
        return [Step(0, "", "shortage", fault=f"fill {full}"), self.large_write(order[0]), self.large_write(order[-1]),
                Step(0, "", "shortage", fault="free")]
