"""Tables as people have them, and transactions on them. Each area has its tables and draws its
statements from a generator of random numbers that no answer of a server has a say in, so a seed gives
the same streams again."""

KEYS = 12  # so few that transactions meet
TEXTS = ["a", "A", "a ", "\u00e4", "b", "B  ", "ss", "\u00df", "", " ", "ab", "aB", "\u00e9", "e", "zz", "z"]


def key(rng):
    return rng.randrange(1, KEYS + 1)


def text(rng):
    return "'" + rng.choice(TEXTS) + "'"


def maybe(rng, value, chance=0.25):
    return "NULL" if rng.random() < chance else str(value)


def number(rng):
    return rng.randrange(1000)


def make(c, work, areas, events=True):
    """The schema s with the tables of these areas, and the file that LOAD DATA reads."""
    with open(f"{work}/load.csv", "w") as rows:
        rows.writelines(f"{i},{i * 7},loaded\n" for i in range(1, 9))
    c.execute("DROP DATABASE IF EXISTS s")  # CREATE OR REPLACE is stopped by foreign keys within it
    c.execute("CREATE DATABASE s CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci")
    c.execute("USE s")
    for area in areas:
        for statement in area.tables:
            if events or not statement.startswith("CREATE EVENT"):
                c.execute(statement)


class Area:
    tables = ()       # statements that make them
    orphans = ()      # queries that count what must not be there
    weight = 4

    def statements(self, rng):
        """One transaction."""
        return [rng.choice(self.kinds)(rng) for _ in range(rng.choice((1, 1, 1, 2, 3, 5)))]


def orphans(child, column, parent, parent_column="id"):
    return (f"SELECT COUNT(*) FROM {child} c LEFT JOIN {parent} p ON c.{column} = p.{parent_column} "
            f"WHERE c.{column} IS NOT NULL AND p.{parent_column} IS NULL")


class Foreign(Area):
    """Foreign keys of every kind, three levels deep and to the table itself."""

    tables = (
        "CREATE TABLE parent (id INT PRIMARY KEY, name VARCHAR(10) UNIQUE, n INT) ENGINE=InnoDB",
        "CREATE TABLE child (id INT AUTO_INCREMENT PRIMARY KEY, parent_id INT, n INT, "
        "FOREIGN KEY (parent_id) REFERENCES parent (id) ON DELETE CASCADE ON UPDATE CASCADE) ENGINE=InnoDB",
        "CREATE TABLE grandchild (id INT AUTO_INCREMENT PRIMARY KEY, child_id INT NOT NULL, n INT, "
        "FOREIGN KEY (child_id) REFERENCES child (id) ON DELETE CASCADE) ENGINE=InnoDB",
        "CREATE TABLE lodger (id INT PRIMARY KEY, parent_id INT, parent_name VARCHAR(10), "
        "FOREIGN KEY (parent_id) REFERENCES parent (id) ON DELETE SET NULL ON UPDATE SET NULL, "
        "FOREIGN KEY (parent_name) REFERENCES parent (name) ON DELETE SET NULL ON UPDATE CASCADE) ENGINE=InnoDB",
        "CREATE TABLE strict (id INT PRIMARY KEY, parent_id INT NOT NULL, "
        "FOREIGN KEY (parent_id) REFERENCES parent (id)) ENGINE=InnoDB",
        "CREATE TABLE tree (id INT PRIMARY KEY, up INT, n INT, "
        "FOREIGN KEY (up) REFERENCES tree (id) ON DELETE CASCADE) ENGINE=InnoDB",
    )
    orphans = (orphans("child", "parent_id", "parent"), orphans("grandchild", "child_id", "child"),
               orphans("lodger", "parent_id", "parent"), orphans("lodger", "parent_name", "parent", "name"),
               orphans("strict", "parent_id", "parent"), orphans("tree", "up", "tree"))
    kinds = (
        lambda r: f"INSERT INTO parent VALUES ({key(r)}, 'n{key(r)}', {number(r)})",
        lambda r: f"INSERT IGNORE INTO parent VALUES ({key(r)}, 'n{key(r)}', {number(r)})",
        lambda r: f"DELETE FROM parent WHERE id = {key(r)}",
        lambda r: f"UPDATE parent SET id = {key(r)} WHERE id = {key(r)}",
        lambda r: f"UPDATE parent SET name = {maybe(r, f''' 'n{key(r)}' ''')} WHERE id = {key(r)}",
        lambda r: f"UPDATE parent SET n = {number(r)} WHERE id = {key(r)}",
        lambda r: f"REPLACE INTO parent VALUES ({key(r)}, 'n{key(r)}', {number(r)})",
        lambda r: f"INSERT INTO child (parent_id, n) VALUES ({maybe(r, key(r), 0.1)}, {key(r)})",
        lambda r: f"INSERT INTO child (parent_id, n) VALUES ({maybe(r, key(r), 0.1)}, {key(r)})",
        lambda r: f"UPDATE child SET parent_id = {maybe(r, key(r))} WHERE n = {key(r)} ORDER BY id LIMIT 3",
        lambda r: f"DELETE FROM child WHERE n = {key(r)}",
        lambda r: f"INSERT INTO grandchild (child_id, n) SELECT id, {key(r)} FROM child WHERE n = {key(r)} ORDER BY id LIMIT 3",
        lambda r: f"DELETE FROM grandchild WHERE n = {key(r)}",
        lambda r: f"REPLACE INTO lodger VALUES ({key(r)}, {maybe(r, key(r))}, {maybe(r, f''' 'n{key(r)}' ''')})",
        lambda r: f"INSERT INTO lodger VALUES ({key(r)}, {maybe(r, key(r))}, {maybe(r, f''' 'n{key(r)}' ''')})",
        lambda r: f"UPDATE lodger SET parent_id = {key(r)} WHERE id = {key(r)}",
        lambda r: f"INSERT INTO strict VALUES ({key(r)}, {key(r)})",
        lambda r: f"DELETE FROM strict WHERE parent_id = {key(r)}",
        lambda r: f"INSERT INTO tree VALUES ({key(r)}, {maybe(r, key(r))}, {number(r)})",
        lambda r: f"INSERT INTO tree VALUES ({key(r)}, NULL, {number(r)})",
        lambda r: f"UPDATE tree SET up = {maybe(r, key(r))} WHERE id = {key(r)}",
        lambda r: f"DELETE FROM tree WHERE id = {key(r)}",
    )


class Unique(Area):
    """Several unique keys a table, some of them nullable, and all ways to run into them."""

    tables = (
        "CREATE TABLE many (id INT AUTO_INCREMENT PRIMARY KEY, a INT NOT NULL, b INT, c INT, d INT, v INT, "
        "UNIQUE (a), UNIQUE (b), UNIQUE (c, d)) ENGINE=InnoDB",
        "CREATE TABLE nopk (a INT NOT NULL, b INT, v INT, UNIQUE (a), UNIQUE (b)) ENGINE=InnoDB",
        "CREATE TABLE onlynull (a INT, b INT, v INT, UNIQUE (a, b)) ENGINE=InnoDB",
    )
    kinds = (
        lambda r: f"INSERT INTO many (a, b, c, d, v) VALUES ({key(r)}, {maybe(r, key(r))}, {maybe(r, key(r))}, {key(r)}, {number(r)})",
        lambda r: f"REPLACE INTO many (a, b, c, d, v) VALUES ({key(r)}, {maybe(r, key(r))}, {key(r)}, {maybe(r, key(r))}, {number(r)})",
        lambda r: f"REPLACE INTO many (id, a, b, v) VALUES ({key(r)}, {key(r)}, {maybe(r, key(r))}, {number(r)})",
        lambda r: f"INSERT INTO many (a, b, v) VALUES ({key(r)}, {key(r)}, {number(r)}) ON DUPLICATE KEY UPDATE v = v + 1, b = {maybe(r, key(r))}",
        lambda r: f"INSERT IGNORE INTO many (a, b, v) VALUES ({key(r)}, {key(r)}, {number(r)}), ({key(r)}, {key(r)}, {number(r)})",
        lambda r: f"UPDATE many SET a = {key(r)} WHERE b = {key(r)}",
        lambda r: f"UPDATE IGNORE many SET a = a + 1, c = {key(r)} WHERE a > {key(r)}",
        lambda r: f"UPDATE many SET v = v + 1 WHERE a = {key(r)}",
        lambda r: f"DELETE FROM many WHERE b = {key(r)} OR a = {key(r)}",
        lambda r: f"REPLACE INTO nopk VALUES ({key(r)}, {maybe(r, key(r))}, {number(r)})",
        lambda r: f"INSERT INTO nopk VALUES ({key(r)}, {maybe(r, key(r))}, {number(r)}) ON DUPLICATE KEY UPDATE v = v + 1",
        lambda r: f"UPDATE nopk SET b = {maybe(r, key(r))} WHERE a = {key(r)}",
        lambda r: f"DELETE FROM nopk WHERE a = {key(r)}",
        lambda r: f"INSERT INTO onlynull VALUES ({maybe(r, key(r))}, {maybe(r, key(r))}, {number(r)})",
        lambda r: f"REPLACE INTO onlynull VALUES ({maybe(r, key(r))}, {maybe(r, key(r))}, {number(r)})",
        lambda r: f"UPDATE onlynull SET a = {maybe(r, key(r))} WHERE b = {key(r)}",
        lambda r: f"DELETE FROM onlynull WHERE a = {key(r)}",
    )


class Keyless(Area):
    """No key at all, or none that is unique."""

    tables = (
        "CREATE TABLE heap (a INT, b VARCHAR(10)) ENGINE=InnoDB",
        "CREATE TABLE indexed (a INT, b INT, c INT, KEY (a), KEY (b)) ENGINE=InnoDB",
    )
    kinds = (
        lambda r: f"INSERT INTO heap VALUES ({maybe(r, key(r))}, {text(r)}), ({key(r)}, {text(r)})",
        lambda r: f"UPDATE heap SET b = {text(r)} WHERE a = {key(r)}",
        lambda r: f"UPDATE heap SET a = {key(r)} WHERE a = {key(r)} LIMIT 1",
        lambda r: f"DELETE FROM heap WHERE a = {key(r)}",
        lambda r: f"DELETE FROM heap WHERE a = {key(r)} LIMIT 1",
        lambda r: f"INSERT INTO indexed VALUES ({maybe(r, key(r))}, {key(r)}, {key(r)})",
        lambda r: f"UPDATE indexed SET c = {key(r)} WHERE a = {key(r)}",
        lambda r: f"UPDATE indexed SET a = {key(r)} WHERE b = {key(r)}",
        lambda r: f"DELETE FROM indexed WHERE b = {key(r)}",
    )


def text_table(name, column):
    return f"CREATE TABLE {name} (k {column} NOT NULL PRIMARY KEY, v INT) ENGINE=InnoDB"


class Collated(Area):
    """Keys of text that are equal to others: case, accents, trailing spaces, expansions."""

    names = ("t_general", "t_unicode", "t_accents", "t_nopad", "t_bin", "t_latin", "t_char", "t_charlatin", "t_binary")
    tables = (
        text_table("t_general", "VARCHAR(10) CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci"),
        text_table("t_unicode", "VARCHAR(10) CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci"),
        text_table("t_accents", "VARCHAR(10) CHARACTER SET utf8mb4 COLLATE uca1400_as_cs"),
        text_table("t_nopad", "VARCHAR(10) CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_nopad_ci"),
        text_table("t_bin", "VARCHAR(10) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin"),
        text_table("t_latin", "VARCHAR(10) CHARACTER SET latin1"),
        text_table("t_char", "CHAR(10) CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci"),
        text_table("t_charlatin", "CHAR(10) CHARACTER SET latin1"),
        text_table("t_binary", "VARBINARY(10)"),
        "CREATE TABLE t_two (k VARCHAR(10) CHARACTER SET utf8mb4 COLLATE utf8mb4_unicode_ci, n INT, v INT, "
        "l VARCHAR(10) CHARACTER SET latin1, PRIMARY KEY (k, n), UNIQUE (l, n)) ENGINE=InnoDB",
    )

    @property
    def kinds(self):
        def table(r):
            return r.choice(self.names)
        return (
            lambda r: f"INSERT INTO {table(r)} VALUES ({text(r)}, {number(r)})",
            lambda r: f"REPLACE INTO {table(r)} VALUES ({text(r)}, {number(r)})",
            lambda r: f"INSERT INTO {table(r)} VALUES ({text(r)}, {number(r)}) ON DUPLICATE KEY UPDATE v = v + 1",
            lambda r: f"UPDATE {table(r)} SET v = v + 1 WHERE k = {text(r)}",
            lambda r: f"UPDATE {table(r)} SET k = {text(r)} WHERE k = {text(r)}",
            lambda r: f"DELETE FROM {table(r)} WHERE k = {text(r)}",
            lambda r: f"INSERT INTO t_two VALUES ({text(r)}, {r.randrange(3)}, {number(r)}, {maybe(r, text(r))})",
            lambda r: f"UPDATE t_two SET l = {maybe(r, text(r))} WHERE k = {text(r)} AND n = {r.randrange(3)}",
            lambda r: f"UPDATE t_two SET k = {text(r)}, v = v + 1 WHERE k = {text(r)}",
            lambda r: f"DELETE FROM t_two WHERE k = {text(r)}",
        )


class Prefix(Area):
    """Keys on the beginning of a column, of BLOB and TEXT too."""

    tables = (
        "CREATE TABLE prefixed (id INT PRIMARY KEY, t TEXT, b BLOB, v VARCHAR(200), "
        "UNIQUE (t(3)), UNIQUE (b(3)), UNIQUE (v(3))) ENGINE=InnoDB",
    )
    kinds = (
        lambda r: f"INSERT INTO prefixed VALUES ({key(r)}, {maybe(r, long_text(r))}, {maybe(r, long_text(r))}, {maybe(r, long_text(r))})",
        lambda r: f"REPLACE INTO prefixed VALUES ({key(r)}, {maybe(r, long_text(r))}, {maybe(r, long_text(r))}, {maybe(r, long_text(r))})",
        lambda r: f"UPDATE prefixed SET t = {maybe(r, long_text(r))} WHERE id = {key(r)}",
        lambda r: f"UPDATE prefixed SET b = {maybe(r, long_text(r))} WHERE id = {key(r)}",
        lambda r: f"DELETE FROM prefixed WHERE id = {key(r)}",
    )


def long_text(rng):
    return f"CONCAT({text(rng)}, {text(rng)}, REPEAT('x', {rng.choice((0, 1, 50))}))"


class Hashed(Area):
    """Unique keys longer than an index may be: the server checks them by a hash."""

    tables = (
        "CREATE TABLE hashed (id INT PRIMARY KEY, t TEXT, v INT, UNIQUE (t)) ENGINE=InnoDB",
    )
    kinds = (
        lambda r: f"INSERT INTO hashed VALUES ({key(r)}, {maybe(r, text(r))}, {number(r)})",
        lambda r: f"REPLACE INTO hashed VALUES ({key(r)}, {maybe(r, text(r))}, {number(r)})",
        lambda r: f"INSERT INTO hashed VALUES ({key(r)}, {text(r)}, {number(r)}) ON DUPLICATE KEY UPDATE v = v + 1",
        lambda r: f"UPDATE hashed SET t = {maybe(r, text(r))} WHERE id = {key(r)}",
        lambda r: f"UPDATE hashed SET v = v + 1 WHERE t = {text(r)}",
        lambda r: f"DELETE FROM hashed WHERE id = {key(r)}",
    )


class Computed(Area):
    """Composite and descending keys, generated columns, triggers, partitions, a log of changes."""

    tables = (
        "CREATE TABLE descending (a INT, b INT, v INT, g INT AS (a * 100 + b) VIRTUAL, s INT AS (v % 7) STORED, "
        "PRIMARY KEY (a DESC, b), UNIQUE (g), KEY (s)) ENGINE=InnoDB",
        "CREATE TABLE changes (id BIGINT AUTO_INCREMENT PRIMARY KEY, what VARCHAR(20), a INT, at TIMESTAMP(6) "
        "DEFAULT CURRENT_TIMESTAMP(6), u VARCHAR(40)) ENGINE=InnoDB",
        "CREATE TABLE total (a INT PRIMARY KEY, n INT NOT NULL) ENGINE=InnoDB",
        "CREATE TABLE watched (a INT PRIMARY KEY, v INT) ENGINE=InnoDB",
        "CREATE TRIGGER watched_i AFTER INSERT ON watched FOR EACH ROW "
        "INSERT INTO changes (what, a, u) VALUES ('insert', NEW.a, UUID())",
        "CREATE TRIGGER watched_u BEFORE UPDATE ON watched FOR EACH ROW "
        "INSERT INTO total VALUES (NEW.a, 1) ON DUPLICATE KEY UPDATE n = n + 1",
        "CREATE TRIGGER watched_d AFTER DELETE ON watched FOR EACH ROW DELETE FROM total WHERE a = OLD.a",
        "CREATE TABLE byrange (a INT, b INT, v INT, PRIMARY KEY (a, b)) ENGINE=InnoDB PARTITION BY RANGE (a) "
        "(PARTITION p0 VALUES LESS THAN (4), PARTITION p1 VALUES LESS THAN (8), PARTITION p2 VALUES LESS THAN MAXVALUE)",
        "CREATE TABLE byhash (a INT, v INT, UNIQUE (a)) ENGINE=InnoDB PARTITION BY HASH (a) PARTITIONS 3",
    )
    kinds = (
        lambda r: f"INSERT INTO descending (a, b, v) VALUES ({key(r)}, {key(r)}, {number(r)})",
        lambda r: f"REPLACE INTO descending (a, b, v) VALUES ({key(r)}, {key(r)}, {number(r)})",
        lambda r: f"UPDATE descending SET b = {key(r)} WHERE a = {key(r)} ORDER BY b LIMIT 1",
        lambda r: f"UPDATE descending SET v = v + 1 WHERE g = {key(r) * 100 + key(r)}",
        lambda r: f"DELETE FROM descending WHERE a = {key(r)}",
        lambda r: f"INSERT INTO watched VALUES ({key(r)}, {number(r)})",
        lambda r: f"REPLACE INTO watched VALUES ({key(r)}, {number(r)})",
        lambda r: f"UPDATE watched SET v = v + 1 WHERE a = {key(r)}",
        lambda r: f"UPDATE watched SET a = {key(r)} WHERE a = {key(r)}",
        lambda r: f"DELETE FROM watched WHERE a = {key(r)}",
        lambda r: f"INSERT INTO byrange VALUES ({key(r)}, {key(r)}, {number(r)}) ON DUPLICATE KEY UPDATE a = {key(r)}",
        lambda r: f"UPDATE byrange SET a = a + 1 WHERE b = {key(r)} ORDER BY a DESC",
        lambda r: f"DELETE FROM byrange WHERE a = {key(r)}",
        lambda r: f"REPLACE INTO byhash VALUES ({maybe(r, key(r))}, {number(r)})",
        lambda r: f"UPDATE byhash SET a = {maybe(r, key(r))} WHERE a = {key(r)}",
        lambda r: f"DELETE FROM byhash WHERE a = {key(r)}",
    )


class Versioned(Area):
    """System-versioned tables, and a sequence as Galera wants it."""

    tables = (
        "CREATE TABLE versioned (a INT PRIMARY KEY, v INT) ENGINE=InnoDB WITH SYSTEM VERSIONING",
        "CREATE SEQUENCE numbers NOCACHE INCREMENT BY 0 ENGINE=InnoDB",
        "CREATE TABLE numbered (a BIGINT PRIMARY KEY DEFAULT NEXTVAL(numbers), v INT) ENGINE=InnoDB",
    )
    kinds = (
        lambda r: f"INSERT INTO versioned VALUES ({key(r)}, {number(r)})",
        lambda r: f"REPLACE INTO versioned VALUES ({key(r)}, {number(r)})",
        lambda r: f"UPDATE versioned SET v = v + 1 WHERE a = {key(r)}",
        lambda r: f"DELETE FROM versioned WHERE a = {key(r)}",
        lambda r: f"INSERT INTO numbered (v) VALUES ({number(r)})",
    )


class Mixed(Area):
    """The statements that do more than one thing."""

    tables = (
        "CREATE TABLE one (id INT AUTO_INCREMENT PRIMARY KEY, k INT UNIQUE, v INT) ENGINE=InnoDB",
        "CREATE TABLE two (id INT PRIMARY KEY, v INT, t VARCHAR(20)) ENGINE=InnoDB",
        "CREATE VIEW seen AS SELECT k, v FROM one WHERE v < 500",
        "CREATE PROCEDURE moves (IN a INT, IN b INT) BEGIN INSERT INTO two VALUES (a, b, 'moved') ON DUPLICATE KEY "
        "UPDATE v = b; DELETE FROM one WHERE k = a; END",
        "CREATE EVENT ticks ON SCHEDULE EVERY 1 SECOND DO INSERT INTO one (k, v) VALUES (NULL, 0)",
    )
    kinds = (
        lambda r: f"INSERT INTO one (k, v) VALUES ({key(r)}, {number(r)})",
        lambda r: f"INSERT INTO one (k, v) VALUES (NULL, {number(r)}), ({key(r)}, {number(r)}), (NULL, 1)",
        lambda r: f"INSERT IGNORE INTO two SELECT k, v, UUID_SHORT() FROM one WHERE k < {key(r)}",
        lambda r: f"INSERT INTO one (k, v) SELECT id, v FROM two WHERE id = {key(r)}",
        lambda r: f"UPDATE one, two SET one.v = two.v, two.v = {number(r)} WHERE one.k = two.id AND two.id < {key(r)}",
        lambda r: f"DELETE one, two FROM one JOIN two ON one.k = two.id WHERE two.id = {key(r)}",
        lambda r: f"DELETE FROM one WHERE k IS NULL ORDER BY id LIMIT {key(r)}",
        lambda r: f"UPDATE seen SET v = v + 1 WHERE k = {key(r)}",
        lambda r: f"CALL moves({key(r)}, {number(r)})",
        lambda r: f"SELECT * FROM one WHERE k = {key(r)} FOR UPDATE",
        lambda r: f"SELECT * FROM two WHERE id < {key(r)} LOCK IN SHARE MODE",
        lambda r: f"LOAD DATA INFILE '{{work}}/load.csv' REPLACE INTO TABLE two FIELDS TERMINATED BY ','",
        lambda r: f"REPLACE INTO two VALUES ({key(r)}, {number(r)}, RAND())",
    )

    def statements(self, rng):
        made = super().statements(rng)
        roll = rng.random()
        if roll < 0.15:
            at = rng.randrange(len(made) + 1)
            made[at:at] = ["SAVEPOINT a"]
            made += ["ROLLBACK TO SAVEPOINT a", self.kinds[0](rng)]
        elif roll < 0.2:
            made = ["CREATE TEMPORARY TABLE own (id INT PRIMARY KEY, v INT) SELECT id, v FROM two",
                    "UPDATE own SET v = v + 1",
                    "REPLACE INTO two SELECT id, v, 'own' FROM own",
                    "DROP TEMPORARY TABLE own"]
        elif roll < 0.22:
            made = ["XA START 'x'", self.kinds[0](rng), "XA END 'x'", "XA PREPARE 'x'", "XA COMMIT 'x'"]
        return made


class Schema(Area):
    """Schema changes beside writes to the same tables; each one commits what is open."""

    weight = 1
    tables = (
        "CREATE TABLE altered (id INT PRIMARY KEY, a INT, b INT) ENGINE=InnoDB",
        "CREATE TABLE emptied (id INT AUTO_INCREMENT PRIMARY KEY, a INT) ENGINE=InnoDB",
    )
    kinds = (
        lambda r: f"INSERT INTO altered (id, a, b) VALUES ({key(r)}, {key(r)}, {key(r)})",
        lambda r: f"REPLACE INTO altered (id, a, b) VALUES ({key(r)}, {key(r)}, {key(r)})",
        lambda r: f"UPDATE altered SET a = {key(r)} WHERE id = {key(r)}",
        lambda r: f"DELETE FROM altered WHERE id = {key(r)}",
        lambda r: f"INSERT INTO emptied (a) VALUES ({key(r)}), ({key(r)})",
        lambda r: f"INSERT INTO emptied (a) VALUES ({key(r)}), ({key(r)})",
    )
    changes = (
        lambda r: f"ALTER TABLE altered ADD COLUMN c{r.randrange(3)} INT DEFAULT {number(r)}",
        lambda r: f"ALTER TABLE altered DROP COLUMN c{r.randrange(3)}",
        lambda r: f"ALTER TABLE altered ADD UNIQUE u{r.randrange(2)} ({r.choice('ab')})",
        lambda r: f"CREATE INDEX i{r.randrange(2)} ON altered ({r.choice('ab')})",
        lambda r: f"DROP INDEX i{r.randrange(2)} ON altered",
        lambda r: f"DROP INDEX u{r.randrange(2)} ON altered",
        lambda r: f"ALTER TABLE altered MODIFY b {r.choice(('INT', 'BIGINT', 'VARCHAR(20)'))}",
        lambda r: "TRUNCATE emptied",
        lambda r: f"CREATE TABLE made{r.randrange(3)} (PRIMARY KEY (id)) ENGINE=InnoDB SELECT * FROM altered",
        lambda r: f"DROP TABLE IF EXISTS made{r.randrange(3)}",
        lambda r: f"RENAME TABLE made{r.randrange(3)} TO made{r.randrange(3)}",
        lambda r: "RENAME TABLE emptied TO emptied_old, altered TO emptied, emptied_old TO altered",
        lambda r: f"CREATE OR REPLACE VIEW shown{r.randrange(2)} AS SELECT id, a FROM altered",
        lambda r: f"DROP VIEW shown{r.randrange(2)}",
        lambda r: "OPTIMIZE TABLE altered",
        lambda r: "ANALYZE TABLE altered",
    )

    def statements(self, rng):
        made = super().statements(rng)
        if rng.random() < 0.3:
            made.insert(rng.randrange(len(made) + 1), rng.choice(self.changes)(rng))
        return made


AREAS = {a.__name__.lower(): a() for a in (
    Foreign, Unique, Keyless, Collated, Prefix, Hashed, Computed, Versioned, Mixed, Schema)}
