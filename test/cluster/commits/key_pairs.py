#!/usr/bin/python3
"""key_pairs.py SOCKET1 SOCKET2 SUITE...: two nodes write a pair of keys at the same time. Certification must fail the
second exactly if the server's own index takes the two for duplicates. Prints each pair for which that does not hold.

Suites: `collations` (each one that the server has), `shapes` (types, composite and prefix keys, partitions), `foreign`,
`ranges` (of integers), `changed` (definitions), `unread` (a definition),
`protocols` (keys that servers make differently), `opaque` (foreign keys of UUID and the like),
`secondary` (foreign keys to another index than the primary key).
KEYS_SEED=N repeats the random choices."""

import os
import random
import sys
import time
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass

sys.dont_write_bytecode = True
sys.path.append(os.path.join(os.path.dirname(os.path.realpath(__file__)), "../.."))
from harness.sqlclient import Connection, SqlError  # noqa: E402

AT_ONCE = 60
DUPLICATE, DEADLOCK = 1062, 1213
SEED = int(os.environ.get("KEYS_SEED", random.randrange(1 << 30)))
RANDOM = random.Random(SEED)
TEXTS = ["", " ", "a", "A", "a ", "A  ", " a", "a\t", "á", "á ", "a0", "a,"]
TEXTS += ["ab", "Ab", "aB", "ab ", "a b", "a b ", "a  b"]
# Their bytes look like the weights of a space.
NUMBERS = [0, 1, 2, 32, 256, 512, 521, 2306, 2562, 8192, 8224, 2097152]


@dataclass
class Pair:
    first: str
    second: str
    equal: bool | None = None  # None: the server is asked
    may_conflict: bool = False  # although they differ


def connect(socket):
    connection = Connection(socket, answer_seconds=300)
    connection.execute("SET NAMES utf8mb4, sql_mode='', wsrep_retry_autocommit=0, wsrep_sync_wait=0")
    connection.execute("CREATE DATABASE IF NOT EXISTS `key-s`" if socket == sys.argv[1] else "DO 0")
    return connection


class Cluster:
    def __init__(self):
        self.one, self.two, self.lock = connect(sys.argv[1]), connect(sys.argv[2]), connect(sys.argv[2])
        self.writers = [connect(sys.argv[2]) for _ in range(AT_ONCE)]
        self.one.execute("CREATE OR REPLACE TABLE `key-s`.gate (n INT AUTO_INCREMENT PRIMARY KEY)")
        self.catch_up()
        for connection in (self.one, self.two, self.lock, *self.writers):
            connection.execute("USE `key-s`")
            offset = 1 + (connection is self.one)
            connection.execute(f"SET auto_increment_increment = 2, auto_increment_offset = {offset}")
        self.pool = ThreadPoolExecutor(AT_ONCE)
        self.wrong = self.equal = self.pairs = 0

    def catch_up(self):
        for connection in (self.one, self.two):
            connection.execute("SET wsrep_sync_wait=1")
            connection.execute("SELECT COUNT(*) FROM `key-s`.gate")
            connection.execute("SET wsrep_sync_wait=0")

    def run(self, *statements):
        for statement in statements:
            self.one.execute(statement)

    def count(self, name):
        return int(self.two.execute(f"SHOW GLOBAL STATUS LIKE '{name}'")[0][1])

    def are_duplicates(self, pair):
        self.run("BEGIN", pair.first)
        number = error_of(self.one, pair.second)
        self.run("ROLLBACK")
        assert number in (0, DUPLICATE), f"{pair.second}: error {number}"
        return number == DUPLICATE

    def unsent(self, results: list[Future]) -> int:
        """A removal that has missed a child is rolled back before it is sent. A replay, which waits for the gate, holds
        back the write-sets after it."""
        return sum(map(Future.done, results)) + self.count("wsrep_local_send_queue")

    def race(self, pairs, may_replay=False):
        """The applier of node2 waits for the gate, so only certification can find a conflict. One pair an index.

        With may_replay, a transaction may also pass certification and then fail alike on both nodes."""
        self.catch_up()
        for pair in pairs:
            pair.equal = self.are_duplicates(pair) if pair.equal is None else pair.equal
        sent, failed = self.count("wsrep_replicated"), self.count("wsrep_local_cert_failures")
        self.lock.execute("LOCK TABLES gate WRITE")
        self.run("BEGIN", "INSERT INTO gate VALUES ()", *(pair.first for pair in pairs), "COMMIT")
        results = [self.pool.submit(error_of, self.writers[i], pair.second) for i, pair in enumerate(pairs)]
        while self.count("wsrep_replicated") + (self.unsent(results) if may_replay else 0) < sent + len(pairs):
            if any(result.done() and result.result() != DEADLOCK for result in results):
                break
            time.sleep(0.005)
        self.lock.execute("UNLOCK TABLES")
        errors = [result.result() for result in results]
        for pair, number in zip(pairs, errors, strict=True):
            if number not in ([DEADLOCK] if pair.equal else [0, DEADLOCK] if pair.may_conflict else [0]):
                self.report(f"error {number}: {pair}")
        if not may_replay and self.count("wsrep_local_cert_failures") - failed != errors.count(DEADLOCK):
            self.report(f"certification missed one of {[pair for pair in pairs if pair.equal]}")
        self.pairs += len(pairs)
        self.equal += sum(pair.equal for pair in pairs)
        self.catch_up()

    def report(self, text):
        print(text, flush=True)
        self.wrong += 1


def error_of(connection, statement):
    try:
        connection.execute(statement)
    except SqlError as error:
        return error.number
    return 0


def text_pair(values=TEXTS):
    """Half of them differ in trailing spaces only."""
    first = RANDOM.choice(values)
    second = first.rstrip(" ") + " " * RANDOM.randrange(3) if RANDOM.random() < 0.5 else RANDOM.choice(values)
    return f"'{first}'", f"'{second}'"


def number_pair():
    first = RANDOM.choice(NUMBERS)
    return str(first), str(first if RANDOM.random() < 0.7 else RANDOM.choice(NUMBERS))


def choice_of(*values):
    return lambda: (RANDOM.choice(values), RANDOM.choice(values))


def race_collations(cluster, names, value_pairs, exact):
    for start in range(0, len(names), AT_ONCE):
        group = names[start:][:AT_ONCE]
        columns = ", ".join(f"`{name}` VARCHAR(8) COLLATE `{name}` UNIQUE" for name in group)
        cluster.run(f"CREATE OR REPLACE TABLE texts (id INT AUTO_INCREMENT PRIMARY KEY, {columns})")
        # Each round has its own first character. Deleted rows would make the writers wait for each other's gap locks.
        for first, values in enumerate(value_pairs):
            inserts = [[f"INSERT INTO texts SET `{name}` = '{first}' {v}" for v in values()] for name in group]
            cluster.race([Pair(*two, may_conflict=not exact(name)) for name, two in zip(group, inserts, strict=True)])


def collations(cluster):
    query = "SELECT full_collation_name FROM information_schema.collation_character_set_applicability ORDER BY id"
    names = [row[0] for row in cluster.one.execute(query)]
    assert len(names) > 1000
    fixed = [("'a b'", "'a b  '"), ("'a b'", "'ab'"), ("'a'", "'á'")]
    value_pairs = [lambda two=two: two for two in fixed] + [text_pair, text_pair]
    race_collations(cluster, names, value_pairs, lambda name: name != "cp1250_czech_cs")


USUAL = ["latin1_swedish_ci", "utf8mb4_general_ci", "utf8mb4_bin", "utf8mb4_unicode_520_ci", "utf8mb4_uca1400_ai_ci"]
USUAL += ["utf8mb4_uca1400_as_cs"]


VALUES = {
    "t": text_pair,
    "n": number_pair,
    "0": lambda: ("NULL", "NULL") if RANDOM.random() < 0.2 else text_pair(),
    "e": choice_of("'x'", "'y'"),
    "d": choice_of("'2020-01-01 00:00:32'", "'2020-01-01 00:32:00'"),
    "u": choice_of("'20000000-0000-1000-8000-000000000020'", "'00200000-0000-1000-8000-000000000020'"),
    "4": choice_of("'10.32.0.1'", "'10.0.32.1'", "'10.0.1.32'"),
    "6": choice_of("'2020::20'", "'2020:0::0020'", "'20::2020'"),
}


def race_tables(cluster, tables, rounds):
    """tables: the definition after its opening bracket, a letter of VALUES for each column, and whether it is exact."""
    for i, (definition, _, _) in enumerate(tables):
        cluster.run(f"CREATE OR REPLACE TABLE `shäpe{i}` ({definition}")
    for _ in range(rounds):
        pairs = []
        for i, (definition, kinds, exact) in enumerate(tables):
            rows = [", ".join(row) for row in zip(*(VALUES[kind]() for kind in kinds), strict=True)]
            inserts = [f"INSERT INTO `shäpe{i}` VALUES ({row}) /* {definition} */" for row in rows]
            # The server itself passes equal keys for rows that have a NULL in the same place.
            pairs.append(Pair(*inserts, may_conflict=not exact or "NULL" in rows[0]))
        cluster.race(pairs)
        cluster.run("BEGIN", *(f"DELETE FROM `shäpe{i}`" for i in range(len(tables))), "COMMIT")


def shapes(cluster):
    tables = [
        ("a INT PRIMARY KEY)", "n", True),
        ("a INT, b BIGINT, PRIMARY KEY (a, b))", "nn", True),
        ("a DECIMAL(12, 2), b DOUBLE, c BIT(23), PRIMARY KEY (a, b, c))", "nnn", True),
        ("a VARBINARY(8) PRIMARY KEY)", "t", True),
        ("a BINARY(8), b INT, PRIMARY KEY (a, b))", "tn", True),
        ("a BLOB, PRIMARY KEY (a(3)))", "t", True),
        ("a TEXT COLLATE utf8mb4_general_ci, UNIQUE (a) USING HASH)", "t", True),
        ("a VARCHAR(8) COLLATE utf8mb4_general_nopad_ci PRIMARY KEY)", "t", True),
        ("a CHAR(8) COLLATE utf8mb4_general_nopad_ci PRIMARY KEY)", "t", True),
        ("a VARCHAR(8) COLLATE latin1_bin, b VARCHAR(8) COLLATE utf8mb4_bin, PRIMARY KEY (a, b))", "tt", False),
        ("a VARCHAR(8) COLLATE latin7_general_ci, n INT, b CHAR(8) COLLATE ucs2_bin, UNIQUE (a, n, b))", "tnt", False),
        ("a VARBINARY(8), b VARCHAR(8), PRIMARY KEY (a, b))", "tt", False),
        ("a VARCHAR(8), b VARBINARY(8), PRIMARY KEY (a, b))", "tt", False),
        ("a VARCHAR(8) PRIMARY KEY) WITH SYSTEM VERSIONING", "t", True),
        ("a VARCHAR(8), n INT, PRIMARY KEY (a, n DESC)) PARTITION BY HASH (n) PARTITIONS 3", "tn", True),
        ("e ENUM('x', 'y'), a VARCHAR(8), d DATETIME(3), PRIMARY KEY (e, a, d))", "etd", True),
        ("u UUID, a VARCHAR(8), v UUID, PRIMARY KEY (u, a, v))", "utu", True),
        ("a INET4 PRIMARY KEY)", "4", True),
        ("a INET6 PRIMARY KEY)", "6", True),
        ("a INET4, s VARCHAR(8), b INET6, PRIMARY KEY (a, s, b))", "4t6", True),
    ]
    for name in USUAL:
        text = f"VARCHAR(8) COLLATE {name}"
        tables += [
            (f"n INT, a {text}, m INT, PRIMARY KEY (n, a, m))", "ntn", True),
            (f"n INT, a {text}, m INT, id SERIAL INVISIBLE, KEY (m), UNIQUE (n, a, m))", "n0n", True),
            (f"a CHAR(8) COLLATE {name}, n INT, PRIMARY KEY (a, n))", "tn", True),
            (f"a TEXT COLLATE {name}, n INT, PRIMARY KEY (a(2), n))", "tn", True),
            (f"a {text}, PRIMARY KEY (a(2)))", "t", True),
            (f"a {text}, n INT, b {text}, UNIQUE (a, n, b))", "tnt", False),
        ]
    race_tables(cluster, tables, 25)
    # The server cuts these weights off.
    cluster.run("CREATE OR REPLACE TABLE wide (a VARCHAR(700) COLLATE utf8mb4_uca1400_as_cs PRIMARY KEY)")
    cluster.race([Pair("INSERT INTO wide VALUES ('aB')", f"INSERT INTO wide VALUES ('aB{' ' * 690}')")])


def foreign(cluster):
    """A parent row is deleted while a child of it, or of its neighbour, is inserted."""
    types = [(f"{kind}(8) COLLATE {name}", "'á b'", "'á b '", "'áb'") for kind in ("VARCHAR", "CHAR") for name in USUAL]
    types += [("CHAR(8) COLLATE utf8mb4_nopad_bin", "'á b'", "'á b'", "'áb'"), ("INT", "32", "32", "8192")]
    for i, (column, _, _, _) in enumerate(types):
        cluster.run(
            f"CREATE TABLE parent{i} (k {column} PRIMARY KEY)",
            f"CREATE TABLE child{i} (id SERIAL, k {column}, FOREIGN KEY (k) REFERENCES parent{i} (k))",
        )
    for equal in (True, False):
        pairs = []
        for i, (_, key, same, other) in enumerate(types):
            cluster.run(f"INSERT IGNORE INTO parent{i} VALUES ({key}), ({other})")
            child = f"INSERT INTO child{i} (k) VALUES ({same if equal else other})"
            pairs.append(Pair(f"DELETE FROM parent{i} WHERE k = {key}", child, equal))
        cluster.race(pairs)
    children = [[f"INSERT INTO child{i} (k) VALUES ({row[3]})"] * 2 for i, row in enumerate(types)]
    cluster.race([Pair(*two, equal=False) for two in children])


def secondary(cluster):
    """As `foreign`. A parent has its indexes, a later change, and the referenced columns."""
    parents = [
        ("PRIMARY KEY (a), UNIQUE (n)", "", "n"),
        ("PRIMARY KEY (a), UNIQUE (s), KEY (t, a), UNIQUE (n)", "", "s"),
        ("PRIMARY KEY (a), KEY (n)", "", "n"),
        ("UNIQUE (n)", "", "n"),
        ("PRIMARY KEY (a), UNIQUE (n), FULLTEXT (t)", "", "n"),
        ("PRIMARY KEY (a), KEY (b)", "ADD UNIQUE (s)", "s"),
        ("PRIMARY KEY (a), KEY (u)", "ADD UNIQUE (b)", "u"),
        ("PRIMARY KEY (a), UNIQUE (n)", "ADD UNIQUE (b)", "n"),
        ("PRIMARY KEY (a), UNIQUE (n), UNIQUE (t) USING HASH, KEY (s)", "", "s"),
        ("PRIMARY KEY (a), UNIQUE (s), FULLTEXT (t)", "ADD SYSTEM VERSIONING", "s"),
        ("PRIMARY KEY (a, b), UNIQUE (n)", "", "n"),
        ("PRIMARY KEY (a, b, t), UNIQUE (s)", "", "s"),
        ("PRIMARY KEY (a, b), UNIQUE (b, u)", "", "b, u"),
        ("PRIMARY KEY (a, b), KEY (b)", "", "b"),
        ("PRIMARY KEY (t, a), UNIQUE (u)", "", "u"),
        ("PRIMARY KEY (t, a), UNIQUE (s)", "", "s"),
        ("PRIMARY KEY (a), UNIQUE (a, b)", "", "a, b"),
        ("PRIMARY KEY (a), KEY (n)", "ADD UNIQUE (s, a)", "s, a"),
        ("PRIMARY KEY (a), KEY (b, a)", "", "b, a"),
        ("PRIMARY KEY (a), KEY (n, z)", "", "n"),
    ]
    columns = "a INT NOT NULL, b BIGINT NOT NULL, n INT, s VARCHAR(8), t VARCHAR(8) NOT NULL, u UUID, z INT"

    def row(n):
        return f"({n}, 1{n}, 2{n}, 's{n} ', 't{n}', '61e4ff7a-0000-1000-8000-00000000000{n}', NULL)"

    def race(first, second, equal):
        cluster.race([Pair(f"{first.format(i)} /* {parent} */", second.format(i), equal)
                      for i, parent in enumerate(parents)], may_replay=True)

    for i, (indexes, change, names) in enumerate(parents):
        cluster.run(
            f"CREATE TABLE above{i} ({columns}, {indexes})",
            f"ALTER TABLE above{i} {change}",
            f"CREATE TABLE below{i} ({columns}, id SERIAL INVISIBLE, "
            f"FOREIGN KEY ({names}) REFERENCES above{i} ({names}))",
            f"INSERT INTO above{i} VALUES {', '.join(row(n) for n in range(1, 8))}",
        )
    race("DELETE FROM above{} WHERE a = 1", "INSERT INTO below{} VALUES " + row(1), True)
    race("DELETE FROM above{} WHERE a = 3", "INSERT INTO below{} VALUES " + row(5), False)
    race("INSERT INTO below{} VALUES " + row(5), "INSERT INTO below{} VALUES " + row(5), False)
    race("INSERT INTO below{} VALUES " + row(7), "DELETE FROM above{} WHERE a = 7", True)


def protocols(cluster: Cluster) -> None:
    """The keys that differ between the server's releases, or between wsrep protocols 4 and 5."""
    cluster.run(
        "CREATE OR REPLACE TABLE prefix (a CHAR(8) COLLATE utf8mb4_general_ci, PRIMARY KEY (a(2)))",
        "CREATE OR REPLACE TABLE heavy (a VARCHAR(600) COLLATE utf8mb4_unicode_ci PRIMARY KEY)",
        "CREATE OR REPLACE TABLE address (a INET4 PRIMARY KEY)",
    )
    ligatures = "REPEAT('\ufb03', 550)"  # three weights each
    rows = [("prefix", "'abc'", "'abd'"), ("heavy", ligatures, ligatures), ("address", "'10.0.0.97'", "'10.0.0.97'")]
    cluster.race([Pair(*(f"INSERT INTO {table} VALUES ({value})" for value in values)) for table, *values in rows])


def opaque(cluster: Cluster) -> None:
    """As `foreign`, for the types whose bytes the server takes for latin1 text in some keys only."""
    uuid, text = ("UUID", "'61e4ff7a-0000-1000-8000-0000000000c5'"), ("VARCHAR(8) COLLATE latin1_bin", "'a'")
    inet, number = ("INET4", "'10.97.229.1'"), ("INT", "97")
    keys = [[uuid], [number, inet], [uuid, text, inet, number], [text, uuid, text], [inet] * 5]
    keys += [[("INET6", f"x'{bytes(range(first, first + 16)).hex()}'")] for first in range(0x60, 0x100, 16)]
    pairs = []
    for i, key in enumerate(keys):
        columns = ", ".join(f"c{n} {kind}" for n, (kind, _) in enumerate(key))
        names, row = ", ".join(f"c{n}" for n in range(len(key))), ", ".join(value for _, value in key)
        cluster.run(
            f"DROP TABLE IF EXISTS owned{i}, owner{i}",
            f"CREATE TABLE owner{i} ({columns}, PRIMARY KEY ({names}))",
            f"CREATE TABLE owned{i} (id SERIAL, {columns}, FOREIGN KEY ({names}) REFERENCES owner{i} ({names}))",
            f"INSERT INTO owner{i} VALUES ({row})",
        )
        pairs.append(Pair(f"DELETE FROM owner{i}", f"INSERT INTO owned{i} VALUES (NULL, {row})", True))
    cluster.race(pairs)
    cluster.race([Pair(*(f"INSERT INTO owner1 VALUES ({n}, {inet[1]})" for n in (65, 97)))])


def ranges(cluster):
    cluster.run(
        "CREATE OR REPLACE TABLE ids (id INT PRIMARY KEY)",
        "CREATE OR REPLACE TABLE named (id INT, name VARCHAR(8), PRIMARY KEY (id, name))",
        "CREATE OR REPLACE TABLE heap (id INT)",
        "CREATE OR REPLACE TABLE two (a INT, b INT, n INT, PRIMARY KEY (a, b))",
        "INSERT INTO two VALUES (1, 2, 0), (1, 32, 0)",
    )
    loads = ["ids SELECT seq", "named SELECT seq, 'a b'", "heap SELECT seq"]
    halves = ["seq_1_to_5000", "seq_5001_to_10000"]
    pairs = [Pair(*(f"INSERT INTO {load} FROM {half}" for half in halves), equal=False) for load in loads]
    pairs.append(Pair(*(f"UPDATE two SET n = 1 WHERE a = 1 AND b = {b}" for b in (2, 32)), equal=False))
    cluster.race(pairs)


def changed(cluster):
    """Each node has written to the table under its former definition."""
    cluster.run("CREATE OR REPLACE TABLE moves (k VARBINARY(8) PRIMARY KEY)")
    for setting in ("wsrep_on=ON", "wsrep_on=OFF", "wsrep_OSU_method=RSU"):
        for column in ("VARCHAR(8) COLLATE utf8mb4_bin", "VARCHAR(8) COLLATE latin1_bin", "VARBINARY(8)"):
            cluster.catch_up()
            for connection in (cluster.one, cluster.two):
                connection.execute(f"SET {setting}")
                connection.execute(f"ALTER TABLE moves MODIFY k {column}")
                connection.execute("SET wsrep_on=ON, wsrep_OSU_method=TOI")
            cluster.race([Pair("INSERT INTO moves VALUES ('a ')", "INSERT INTO moves VALUES ('a  ')")])
            cluster.run("DELETE FROM moves")


def unread(cluster):
    """The open table t.hidden has no readable file on node2."""
    cluster.race([Pair("INSERT INTO t.hidden VALUES ('a b')", "INSERT INTO t.hidden VALUES ('a b ')", True)])


def main():
    cluster = Cluster()
    suites = (collations, shapes, foreign, secondary, protocols, opaque, ranges, changed, unread)
    for suite in sys.argv[3:]:
        {f.__name__: f for f in suites}[suite](cluster)
    print(f"{cluster.pairs} pairs, {cluster.equal} of them equal, {cluster.wrong} wrong (KEYS_SEED={SEED})")
    sys.exit(cluster.wrong > 0)


main()
