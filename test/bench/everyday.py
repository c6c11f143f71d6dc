"""Everyday work that sysbench lacks, as rows of `throughput`. A turn creates the database `work`, repeats one step on
the first node, and drops the database. Its time ends when all nodes have applied everything."""

import base64
import itertools
import os
import random
import statistics
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Iterable, NamedTuple

from forms import SysbenchForm
from harness import Failure
from harness.child import cpu_seconds
from harness.sqlclient import Connection, catch_up

COLUMNS = "(id INT AUTO_INCREMENT PRIMARY KEY, k INT NOT NULL, c CHAR(120) NOT NULL, KEY (k))"
DUMPED_TABLES = 10


class Done(NamedTuple):
    units: int
    seconds: float
    cpu_seconds: float
    median_ms: float  # of a step


def values(count: int) -> list[tuple[int, str]]:
    """For the columns k and c. Every call returns the same ones."""
    source = random.Random(count)
    return [(source.randrange(10**6), source.randbytes(60).hex()) for _ in range(count)]


def insert(table: str, count: int) -> str:
    return f"INSERT INTO {table} (k, c) VALUES " + ",".join(f"({k},'{c}')" for k, c in values(count))


class Work:
    """`folder` is readable for the servers. Each step counts as `units`."""

    clients = 1
    units = 1

    def __init__(self, size: int, cluster: SysbenchForm, folder: Path) -> None:
        self.size, self.sockets, self.pids, self.folder = size, cluster.sockets, cluster.pids, folder

    def prepare(self, db: Connection) -> None:
        """Not timed."""

    def statements(self, number: int) -> Iterable[str]:
        raise NotImplementedError

    def step(self, db: Connection, number: int) -> None:
        for statement in self.statements(number):
            db.execute(statement)

    def connect(self) -> Connection:
        db = Connection(self.sockets[0])
        db.execute("USE work")
        return db

    def run(self, nodes: list[Connection], seconds: float) -> Done:
        def client(db: Connection) -> list[float]:
            times = [time.monotonic()]
            while len(times) == 1 or times[-1] < begin + seconds:
                self.step(db, next(numbers))
                times.append(time.monotonic())
            return [end - start for start, end in itertools.pairwise(times)]

        nodes[0].execute("CREATE DATABASE work")
        connections = [self.connect() for _ in range(self.clients)]
        self.prepare(connections[0])
        catch_up(nodes)
        numbers = itertools.count()
        begin, cpu = time.monotonic(), cpu_seconds(self.pids)
        with ThreadPoolExecutor(self.clients) as pool:
            steps = list(itertools.chain(*pool.map(client, connections)))
        catch_up(nodes)
        done = Done(len(steps) * self.units, time.monotonic() - begin, cpu_seconds(self.pids) - cpu,
                    statistics.median(steps) * 1e3)
        for db in connections:
            db.close()
        check_equal(nodes)
        nodes[0].execute("DROP DATABASE work")
        catch_up(nodes)
        return done


def check_equal(nodes: list[Connection]) -> None:
    def contents(node: Connection) -> str:
        names = [f"work.{name}" for name, in node.execute("SHOW TABLES FROM work")]
        return str(names and node.execute(f"CHECKSUM TABLE {','.join(names)}"))

    if len(set(map(contents, nodes))) != 1:
        raise Failure("the tables of the servers differ")


class Inserts(Work):
    def prepare(self, db: Connection) -> None:
        db.execute(f"CREATE TABLE t {COLUMNS}")
        self.units, self.text = self.size, insert("t", self.size)

    def statements(self, number: int) -> Iterable[str]:
        return [self.text]


class HotRow(Work):
    clients = 8

    def prepare(self, db: Connection) -> None:
        db.execute("CREATE TABLE t (id INT PRIMARY KEY, k INT NOT NULL)")
        db.execute("INSERT INTO t VALUES (1, 0)")

    def statements(self, number: int) -> Iterable[str]:
        return ["UPDATE t SET k = k + 1 WHERE id = 1"]


class LoadData(Work):
    def prepare(self, db: Connection) -> None:
        db.execute(f"CREATE TABLE t {COLUMNS}")
        self.units, self.file = self.size, self.folder / f"rows-{self.size}.tsv"
        if not self.file.exists():
            self.file.write_text("".join(f"{k}\t{c}\n" for k, c in values(self.size)))
            self.file.chmod(0o644)

    def statements(self, number: int) -> Iterable[str]:
        return [f"LOAD DATA INFILE '{self.file}' INTO TABLE t (k, c)"]


class Dump(Work):
    """What mariadb-dump writes by default, loaded by the command-line client."""

    def tool(self, name: str, **files: object) -> None:
        command = [name, "--no-defaults", "--skip-ssl", "--user=root", f"--socket={self.sockets[0]}", "work"]
        if subprocess.run(command, check=False, **files).returncode != 0:
            raise Failure(f"{name} failed")

    def prepare(self, db: Connection) -> None:
        self.units, self.file = self.size, self.folder / f"dump-{self.size}.sql"
        if self.file.exists():
            return
        tables = [f"t{i}" for i in range(DUMPED_TABLES)]
        for table in tables:
            db.execute(f"CREATE TABLE {table} {COLUMNS}")
            db.execute(insert(table, self.size // DUMPED_TABLES))
        with self.file.open("w") as file:
            self.tool("mariadb-dump", stdout=file)
        db.execute(f"DROP TABLE {','.join(tables)}")

    def step(self, db: Connection, number: int) -> None:
        with self.file.open() as file:
            self.tool("mariadb", stdin=file)


class Fulltext(Work):
    def prepare(self, db: Connection) -> None:
        db.execute("CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, body TEXT, FULLTEXT (body))")
        source = random.Random(0)
        self.texts = [" ".join(f"word{source.randrange(5000)}" for _ in range(self.size)) for _ in range(100)]

    def statements(self, number: int) -> Iterable[str]:
        return [f"INSERT INTO t (body) VALUES ('{self.texts[number % len(self.texts)]}')"]


class Triggers(Work):
    ROWS = 1000

    def prepare(self, db: Connection) -> None:
        db.execute(f"CREATE TABLE t {COLUMNS}")
        db.execute(f"INSERT INTO t SELECT seq, seq, '' FROM seq_1_to_{self.ROWS}")
        db.execute("CREATE TABLE audit (id INT AUTO_INCREMENT PRIMARY KEY, t INT, old INT, new INT)")
        db.execute("CREATE TRIGGER audited AFTER UPDATE ON t FOR EACH ROW "
                   "INSERT INTO audit (t, old, new) VALUES (NEW.id, OLD.k, NEW.k)")

    def statements(self, number: int) -> Iterable[str]:
        first = number * self.size % self.ROWS
        return [f"UPDATE t SET k = k + 1 WHERE id > {first} AND id <= {first + self.size}"]


class Blobs(Work):
    def prepare(self, db: Connection) -> None:
        db.execute("CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, body LONGBLOB)")
        self.text = f"INSERT INTO t (body) VALUES ('{base64.b64encode(os.urandom(self.size * 750)).decode()}')"

    def statements(self, number: int) -> Iterable[str]:
        return [self.text]


class Connects(Work):
    def __init__(self, size: int, cluster: SysbenchForm, folder: Path) -> None:
        super().__init__(size, cluster, folder)
        self.clients = size

    def step(self, db: Connection, number: int) -> None:
        new = Connection(self.sockets[0])
        new.execute("SELECT k FROM bench.sbtest1 WHERE id = 1")
        new.close()


class SmallDdl(Work):
    units = 4

    def statements(self, number: int) -> Iterable[str]:
        columns = ", ".join(f"c{i} INT" for i in range(self.size - 1))
        return [f"CREATE TABLE t (id INT PRIMARY KEY, {columns})", "ALTER TABLE t ADD COLUMN added INT",
                "ALTER TABLE t ADD INDEX (c0)", "DROP TABLE t"]


class Objects(Work):
    def prepare(self, db: Connection) -> None:
        db.execute(f"CREATE TABLE t {COLUMNS}")
        self.units = len(list(self.statements(0)))

    def statements(self, number: int) -> Iterable[str]:
        forms = ("CREATE VIEW v{} AS SELECT id FROM t", "CREATE PROCEDURE p{}() SELECT COUNT(*) FROM t",
                 "CREATE USER u{}", "GRANT SELECT ON work.t TO u{}", "DROP USER u{}", "DROP PROCEDURE p{}",
                 "DROP VIEW v{}")
        return (form.format(i) for form in forms for i in range(self.size))


class Migration(Work):
    """As a framework builds a schema: first the tables, then their foreign keys."""

    def prepare(self, db: Connection) -> None:
        self.units = self.size

    def statements(self, number: int) -> Iterable[str]:
        names = [f"t{number}_{i}" for i in range(self.size)]
        for name in names:
            yield f"CREATE TABLE {name} (id INT PRIMARY KEY, parent INT, name VARCHAR(100), KEY (parent))"
        for i, name in enumerate(names[1:]):
            yield f"ALTER TABLE {name} ADD FOREIGN KEY (parent) REFERENCES {names[i // 10]} (id)"
