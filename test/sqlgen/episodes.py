"""Adds to a case what its conditions call for. Each episode has sessions of its own, and goes between two steps."""
import itertools
import random
import re
from collections.abc import Iterator

from . import schema
from .actor import PERMANENT
from .bursts import Bursts
from .case import BRAKE, FIRED, OUTSIDE, Case, Step
from .conditions import Conditions
from .integrity import WORDS
from .table import Table

NOTED = "noted"  # its triggers write outside InnoDB
UNREPLICATED = "sqlgen_local.own"  # outside the database that is compared
# A single server's binary log lacks these settings too, so DDL gives its replica other rows or another engine.
# Any replica takes the CURRENT_USER() who gets a role for its own thread's. For RAND(), see docs/reference/ddl.md.
NOT_FOR_REPLICAS = re.compile(r"div_precision_increment|default_week_format|default_storage_engine|DEFAULT RAND\(|"
                              r"(TO|FROM) CURRENT_USER\(")
CROWD = 10000  # where the rows of the episodes begin
CROWD_ROWS = 48
COPIES = ("FORCE, ALGORITHM=COPY", "FORCE, ALGORITHM=COPY", "MODIFY tag DECIMAL(19) NOT NULL DEFAULT 0", "FORCE",
          "ADD KEY (v, n)", "ADD KEY (n, v), ALGORITHM=COPY")
NEW_SETTINGS = (*(f"innodb-flush-log-at-trx-commit={flush}" for flush in range(4)), "sync-binlog=1",
                "max-binlog-size=4096", "gtid-strict-mode=ON")


def further_tables(rng: random.Random, model: schema.Schema, features: set[str], drawn: Conditions) -> Iterator[Table]:
    """Adds a table with a full-text index, and a child, because a schema seldom has them by chance."""
    for condition, feature in (("search", "fulltext"), ("build_ahead", "foreign_keys")):
        if condition in drawn:
            usable = features - {"partitions"} | {feature, "foreign_keys"}
            table = schema.generate_table(rng, f"t{len(model.tables)}", usable, model.tables, always={feature})
            model.tables.append(table)
            yield table


class Director:
    def __init__(self, rng: random.Random, case: Case, model: schema.Schema, nodes: int, tags: Iterator[int]) -> None:
        self.rng, self.case, self.model, self.nodes, self.tags = rng, case, model, nodes, tags
        self.blocks = itertools.count(CROWD, CROWD_ROWS)
        self.noter: int | None = None  # the session that writes to NOTED

    def session(self, node: int | None = None) -> int:
        self.case.sessions.append({"node": self.rng.randrange(self.nodes) if node is None else node, "user": None})
        return len(self.case.sessions) - 1

    def insert(self, steps: list[Step], first: float = 0) -> None:
        """Anywhere after that share of the case."""
        count = len(self.case.steps)
        at = self.rng.randint(int(first * count), count)
        self.case.steps[at:at] = steps

    def brakes(self, slow_node: int) -> None:
        """A write that takes a fifth of a second on that node, so that later ones run beside it or queue."""
        self.case.setup.append(f"CREATE TABLE {BRAKE} (id INT PRIMARY KEY, n INT, slow DOUBLE AS (ATAN(n - n)) VIRTUAL,"
                               " KEY (slow)) ENGINE=InnoDB SELECT seq AS id, 0 AS n FROM seq_1_to_25")
        session = self.session((slow_node + 1) % self.nodes)
        for _ in range(6):
            self.insert([Step(session, f"UPDATE {BRAKE} SET n = n + 1", "brake", wait=True)])

    def build_with_writers(self) -> None:
        """Changes a table several times, while sessions on all nodes queue to delete its parents or its rows."""
        table = self.rng.choice([table for table in self.model.tables if table.parent] or self.model.tables)
        numbers = range(first := next(self.blocks), first + CROWD_ROWS)
        builder, writers = self.session(), [self.session(i % self.nodes) for i in range(2 * self.nodes)]
        fill = [table.parent.insert(self.rng, numbers, parents=PERMANENT)] if table.parent else []
        fill += [table.insert(self.rng, [number], parents=[number]) for number in numbers]
        steps = [Step(builder, sql, "crowd", wait=True) for sql in fill]
        for i, number in enumerate(numbers):
            if i % 12 == 0:
                steps.append(Step(builder, f"ALTER TABLE {table.name} {self.rng.choice(COPIES)}", "crowd_build",
                                  control="implicit"))
            steps.append(Step(writers[i % len(writers)], (table.parent or table).delete(number), "crowd"))
        self.insert(steps)

    def outside_innodb(self) -> None:
        """Triggers write a new value to tables of other engines, so that one seen twice was applied twice.

        One node writes to these tables, because two would deadlock in the server (known/outside_deadlock.json)."""
        self.case.setup.append(f"CREATE TABLE {NOTED} (n INT PRIMARY KEY, tag BIGINT, v INT DEFAULT 0) ENGINE=InnoDB")
        for name, key in (("keyed", "PRIMARY KEY"), ("keyless", "")):
            engine = self.rng.choice(["MyISAM", "MyISAM", "Aria"])
            self.case.setup += [f"CREATE TABLE {name}{OUTSIDE} (id CHAR(36) {key}) ENGINE={engine}",
                                f"CREATE TRIGGER {name} AFTER INSERT ON {NOTED} FOR EACH ROW "
                                f"INSERT INTO {name}{OUTSIDE} VALUES (UUID())"]
        self.noter = self.session()
        for _ in range(20):
            self.insert([self.note(self.noter)])

    def note(self, session: int) -> Step:
        tag = next(self.tags)
        return Step(session, f"INSERT INTO {NOTED} (n, tag) VALUES ({tag}, {tag})", "outside", tag=tag,
                    effects=[[NOTED, tag, tag]])

    def events(self) -> None:
        self.case.setup.append(f"CREATE TABLE {FIRED} (id INT AUTO_INCREMENT PRIMARY KEY, event CHAR(9)) ENGINE=InnoDB")
        for i in range(3):
            name, schedule = self.rng.choice([(f"once{i}", "AT NOW() + INTERVAL 1 SECOND"),
                                              (f"often{i}", "EVERY 1 SECOND ENDS NOW() + INTERVAL 3 SECOND")])
            sql = (f"CREATE EVENT {name} ON SCHEDULE {schedule} ON COMPLETION PRESERVE "
                   f"DO INSERT INTO {FIRED} (event) VALUES ('{name}')")
            self.insert([Step(self.session(), sql, "event", control="implicit")])

    def last_writes(self) -> Iterator[Step]:
        """Changes every value of a few rows in each table. Only the write-set log may have that at a crash."""
        session, first = self.session(), next(self.blocks)
        for table in sorted(self.model.tables, key=lambda table: "fulltext" in table.features):
            tag, numbers = next(self.tags), range(first, first + 3)
            sql = table.insert(self.rng, numbers, parents=PERMANENT)
            yield Step(session, sql, "last_writes", wait=True)
            text = f"'{self.rng.choice(WORDS)} {tag}'"
            values = ", ".join(f"{column.name} = {text if column.name == 'f' else column.draw(self.rng)}"
                               for column in table.values)
            yield Step(session, f"UPDATE {table.name} SET tag = {tag}, {values} WHERE n < {PERMANENT.stop} OR "
                       f"n BETWEEN {first} AND {first + 2}", "last_writes", wait=True, tag=tag)

    def unreplicated_writes(self) -> None:
        """Their Xids stand between the seqnos, and a start must not take one for a seqno."""
        self.case.setup += [f"CREATE DATABASE IF NOT EXISTS {UNREPLICATED.partition('.')[0]}",
                            f"CREATE TABLE IF NOT EXISTS {UNREPLICATED} (id CHAR(36) PRIMARY KEY) ENGINE=InnoDB"]
        for node in range(self.nodes):
            session = self.session(node)
            for _ in range(4):
                self.insert([Step(session, sql, "unreplicated")
                             for sql in ("SET wsrep_on = OFF", f"INSERT INTO {UNREPLICATED} VALUES (UUID())")])

    def move_replica(self) -> None:
        """It stays with a node that crashes, leaves it, or falls behind and then reads that node's recovered log."""
        def follow(number: int) -> Step:
            return Step(0, "", "replica", fault=f"follow {number}")

        steps, numbers = self.case.steps, range(1, self.nodes + 1)
        crash = next((at for at, step in enumerate(steps) if step.fault.startswith(("kill", "power"))), None)
        if crash is None:
            self.insert([follow(self.rng.choice(numbers))])
            return
        start = next(at for at, step in enumerate(steps) if step.fault == "start")
        victim = int(self.rng.choice(steps[crash].fault.split()[1:]))
        other = self.rng.choice([number for number in numbers if number != victim])
        way = self.rng.choice(["stays", "leaves", "arrives"])
        if way == "leaves":
            steps.insert(crash + 1 if " " not in steps[crash].fault.partition(" ")[2] else start + 1, follow(other))
        elif way == "arrives":
            steps.insert(start + 1, follow(victim))
            steps.insert(self.rng.randint(0, crash // 2), Step(0, "", "replica", fault="pause"))
        steps.insert(0, follow(other if way == "arrives" else victim))

    def crash(self, keeps_binlog: bool, favourite: int | None) -> None:
        """All nodes start again at once. A single one misses some steps first, and is the favourite if there is one.

        With keeps_binlog, some node's binary log must stay whole, so not all nodes lose power."""
        victims = self.rng.choice([range(1, self.nodes + 1), [self.rng.randint(1, self.nodes)]])
        victims = [favourite + 1] if len(victims) == 1 and favourite is not None else victims
        names = " ".join(map(str, victims))
        steps = [Step(0, "", "crash", fault="none"), *self.last_writes()] if self.rng.random() < 0.7 else []
        if self.noter is not None:  # the crash meets the last one
            steps += [self.note(self.noter) for _ in range(3)]
        way = self.rng.choice(["kill"] if keeps_binlog and len(victims) > 1 else ["kill", "power"])
        steps.append(Step(0, "", "crash", fault=f"{way} {names}"))
        self.insert(steps, first=0.3)
        at = max(at for at, step in enumerate(self.case.steps) if step.fault) + 1
        self.case.steps.insert(at + (self.rng.randint(0, 40) if len(victims) == 1 else 0),
                               Step(0, "", "crash", fault="start"))

    def around_crash(self, bursts: Bursts, conditions: Conditions) -> None:
        """Adds the last work before the crash, or before the end, and what happens while the nodes are down."""
        rng, steps = bursts.rng, self.case.steps
        crash = next((at for at, step in enumerate(steps) if step.fault.startswith(("kill", "power"))), len(steps))
        victims = [int(name) - 1 for step in steps[crash:crash + 1] for name in step.fault.split()[1:]]
        before, meanwhile = [], []
        if "outage" in conditions:
            before.append(bursts.last_commits(rng.randrange(self.nodes), is_logged=True))
            meanwhile += rng.choice([["expire"], ["expire"], ["remove"], ["remove", "age"], ["age"]])
            meanwhile += [f"set {rng.choice(NEW_SETTINGS)}"] * (rng.random() < 0.4)
        if "unlogged" in conditions:
            conditions.unlogged_node = rng.choice(victims or range(self.nodes))
            before.append(bursts.last_commits(conditions.unlogged_node, is_logged=False))
        if "source" in conditions:
            before.append(Step(0, "", "source", fault="feed"))
        steps[crash + 1:crash + 1] = [Step(0, "", "outage", fault=fault) for fault in meanwhile]
        steps[crash:crash] = before

    def add_bursts(self, conditions: Conditions) -> None:
        """A shortage comes first and alone: DDL that it ends on one node rightly costs that node an SST."""
        rng = random.Random(f"bursts {self.case.seed}")
        bursts, steps = Bursts(rng, self.case, self.nodes, conditions), self.case.steps
        for name, episode in (("forms", bursts.forms), ("repeats", bursts.repeats), ("limits", bursts.limits),
                              ("strict_gtids", bursts.copies)):
            if name in conditions:
                at = rng.randint(0, len(steps))
                steps[at:at] = episode()
        self.around_crash(bursts, conditions)
        if "shortage" in conditions:
            steps[:0] = bursts.shortage()

    def direct(self, conditions: Conditions) -> None:
        if conditions.slow_node is not None:
            self.brakes(conditions.slow_node)
        if "myisam" in conditions:
            self.outside_innodb()
        if "events" in conditions:
            self.events()
        if "build_ahead" in conditions:
            self.build_with_writers()
        if "replica" in conditions:
            self.case.steps[:] = [step for step in self.case.steps if not NOT_FOR_REPLICAS.search(step.sql)]
            self.unreplicated_writes()
        if "crash" in conditions:
            self.crash(keeps_binlog="replica" in conditions and not conditions.sync_binlog,
                       favourite=conditions.source_node)
        if "replica" in conditions:
            self.move_replica()
        self.add_bursts(conditions)
