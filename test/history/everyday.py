"""What a client may do in a session beside changing rows: statements for one client at a time, as some of
them stop all others. Beside the tables of tables.py.

Not unique_checks = 0 together with foreign_key_checks = 0: the storage engine then takes back what an earlier
statement of the transaction has inserted into an empty table, when a later one fails (docs/guarantees.md)."""

from tables import Area, key, maybe, number

LARGE = "REPEAT('x', 20000)"  # longer than what the server keeps of a statement before it writes it down


class Everyday(Area):
    tables = (
        "CREATE TABLE plain (id INT AUTO_INCREMENT PRIMARY KEY, k INT UNIQUE, v VARCHAR(300), b BLOB, at DATETIME "
        "DEFAULT NOW(), e ENUM('a', 'b', 'c'), f DOUBLE, j JSON, bits BIT(5)) ENGINE=InnoDB",
        "CREATE TABLE said (a INT, t VARCHAR(10)) ENGINE=InnoDB",
        "CREATE TABLE guarded (id INT PRIMARY KEY, v INT) ENGINE=InnoDB",
        "CREATE TRIGGER guard BEFORE INSERT ON guarded FOR EACH ROW BEGIN INSERT INTO said VALUES (NEW.id, 'tried'); "
        "IF NEW.v > 700 THEN SIGNAL SQLSTATE '45000'; END IF; END",
        "CREATE TABLE parts (a INT, v INT) ENGINE=InnoDB PARTITION BY RANGE (a) "
        "(PARTITION p0 VALUES LESS THAN (6), PARTITION p1 VALUES LESS THAN MAXVALUE)",
        "CREATE TABLE part (a INT, v INT) ENGINE=InnoDB",
        "CREATE TABLE altered (id INT PRIMARY KEY, a INT) ENGINE=InnoDB",
        "CREATE SEQUENCE tickets NOCACHE INCREMENT BY 0 ENGINE=InnoDB",
        "CREATE PROCEDURE goes_on (IN a INT, IN b INT) BEGIN DECLARE CONTINUE HANDLER FOR SQLEXCEPTION "
        "INSERT INTO said VALUES (a, 'error'); INSERT INTO plain (k) VALUES (a); INSERT INTO plain (k) VALUES (b); END",
        "CREATE PROCEDURE goes_back (IN a INT, IN b INT) BEGIN DECLARE EXIT HANDLER FOR SQLEXCEPTION "
        "BEGIN ROLLBACK TO SAVEPOINT x; INSERT INTO said VALUES (b, 'back'); END; "
        "SAVEPOINT x; INSERT INTO plain (k) VALUES (a); INSERT INTO plain (k) VALUES (b); END",
        "CREATE PROCEDURE all_or_none (IN a INT, IN b INT) BEGIN DECLARE EXIT HANDLER FOR SQLEXCEPTION ROLLBACK; "
        "START TRANSACTION; INSERT INTO plain (k) VALUES (a); INSERT INTO plain (k) VALUES (b); COMMIT; END",
        "CREATE FUNCTION says (a INT) RETURNS INT BEGIN INSERT INTO said VALUES (a, 'said'); RETURN a; END",
        "CREATE FUNCTION says_not (a INT) RETURNS INT BEGIN SAVEPOINT z; INSERT INTO said VALUES (a, 'not'); "
        "ROLLBACK TO SAVEPOINT z; RETURN a; END",
    )
    kinds = (
        lambda r: f"INSERT INTO plain (k, v, b, e, f, j, bits) VALUES ({maybe(r, key(r))}, REPEAT('x', {r.choice((0, 5, 300))}), "
                  f"REPEAT('y', {r.choice((0, 9, 9000, 40000))}), '{r.choice('abc')}', RAND(), '{{\"a\": {key(r)}}}', {key(r)})",
        lambda r: f"INSERT INTO plain (k, v) VALUES ({key(r)}, 'a'), ({key(r)}, 'b'), ({key(r)}, 'c')",
        lambda r: f"INSERT INTO plain (k, b) VALUES ({key(r)}, {LARGE}), ({key(r)}, {LARGE}), ({key(r)}, {LARGE})",
        lambda r: f"INSERT IGNORE INTO plain (k, v) VALUES ({key(r)}, 'a'), ({key(r)}, 'b'), ({key(r)}, 'c')",
        lambda r: f"INSERT INTO plain (k) VALUES ({key(r)}) RETURNING id",
        lambda r: f"UPDATE plain SET k = k + 1 WHERE k > {key(r)}",
        lambda r: f"UPDATE plain SET k = k - 1, b = {LARGE} WHERE k > {key(r)} ORDER BY k {r.choice(('', 'DESC'))}",
        lambda r: f"UPDATE plain SET at = NOW(), f = f * 2, b = NULL WHERE k = {key(r)}",
        lambda r: f"DELETE FROM plain WHERE k = {key(r)} RETURNING k",
        lambda r: f"DELETE FROM plain ORDER BY id LIMIT {key(r)}",
        lambda r: f"SELECT * FROM plain WHERE k = {key(r)} {r.choice(('', 'FOR UPDATE'))}",
        lambda r: f"CALL {r.choice(('goes_on', 'goes_back', 'all_or_none'))}({key(r)}, {key(r)})",
        lambda r: f"SELECT {r.choice(('says', 'says_not'))}({key(r)})",
        lambda r: f"UPDATE plain SET k = NULL WHERE k = says({key(r)})",
        lambda r: f"INSERT INTO guarded VALUES ({key(r)}, {number(r)}), ({key(r)}, {number(r)})",
        lambda r: f"DELETE FROM guarded WHERE id = {key(r)}",
        lambda r: f"INSERT INTO parts VALUES ({key(r)}, {key(r)})",
        lambda r: f"UPDATE parts SET a = {key(r)} WHERE a = {key(r)}",
        lambda r: "DELETE FROM parts PARTITION (p0) LIMIT 1",
        lambda r: f"INSERT INTO part VALUES ({r.randrange(6)}, {key(r)})",
        lambda r: f"INSERT INTO altered (id, a) VALUES ({key(r)}, {key(r)})",
        lambda r: f"DELETE FROM altered WHERE id = {key(r)}",
        lambda r: "DELETE HISTORY FROM versioned",
        lambda r: "SELECT NEXT VALUE FOR tickets",
        lambda r: f"SET STATEMENT sql_mode = '' FOR INSERT INTO plain (k, e) VALUES ({key(r)}, 'zz')",
        lambda r: "PREPARE p FROM 'INSERT INTO plain (k) VALUES (?)'",
        lambda r: f"EXECUTE p USING {key(r)}",
        lambda r: f"EXECUTE IMMEDIATE 'DELETE FROM plain WHERE k = ?' USING {key(r)}",
        lambda r: f"SET @a = {key(r)}",
        lambda r: "INSERT INTO plain (k) VALUES (@a)",
        lambda r: f"CREATE TEMPORARY TABLE IF NOT EXISTS own (id INT PRIMARY KEY, v INT) ENGINE={r.choice(('InnoDB', 'MEMORY', 'Aria'))}",
        lambda r: f"INSERT INTO own VALUES ({key(r)}, {key(r)})",
        lambda r: "INSERT INTO plain (k) SELECT id FROM own",
        lambda r: "DROP TEMPORARY TABLE IF EXISTS own",
        lambda r: f"HANDLER plain {r.choice(('OPEN', 'READ FIRST', 'CLOSE'))}",
        lambda r: "KILL QUERY CONNECTION_ID()",
    )
    session = (
        lambda r: f"SAVEPOINT {r.choice('ab')}",
        lambda r: f"SAVEPOINT {r.choice('ab')}",
        lambda r: f"ROLLBACK TO SAVEPOINT {r.choice('ab')}",
        lambda r: f"ROLLBACK TO SAVEPOINT {r.choice('ab')}",
        lambda r: f"RELEASE SAVEPOINT {r.choice('ab')}",
        lambda r: f"SET autocommit = {r.choice((0, 1))}",
        lambda r: f"SET foreign_key_checks = {r.choice((0, 1, 1))}",
        lambda r: r.choice(("COMMIT", "ROLLBACK")) + " AND CHAIN",
        lambda r: "START TRANSACTION " + r.choice(("READ ONLY", "WITH CONSISTENT SNAPSHOT", "")),
        lambda r: "SET NAMES " + r.choice(("utf8mb4", "latin1", "utf8mb4 COLLATE utf8mb4_bin")),
        lambda r: "SET sql_mode = " + r.choice(("''", "DEFAULT", "'ANSI_QUOTES,PIPES_AS_CONCAT'", "'NO_AUTO_VALUE_ON_ZERO'")),
        lambda r: "SET time_zone = " + r.choice(("'+05:00'", "'SYSTEM'")),
        lambda r: "SET timestamp = " + r.choice(("1000000000", "DEFAULT")),
        lambda r: f"SET auto_increment_increment = {r.choice((1, 7))}",
        lambda r: f"SET insert_id = {r.randrange(1000)}",
    )
    changes = (
        lambda r: "ALTER TABLE parts EXCHANGE PARTITION p0 WITH TABLE part",
        lambda r: "ALTER TABLE parts TRUNCATE PARTITION p1",
        lambda r: "TRUNCATE part",
        lambda r: f"ALTER TABLE altered ADD COLUMN c{r.randrange(3)} INT DEFAULT 5",
        lambda r: f"ALTER TABLE altered DROP COLUMN c{r.randrange(3)}",
        lambda r: "ALTER TABLE altered ADD UNIQUE (a)",
        lambda r: "ALTER TABLE altered DROP INDEX a",
        lambda r: "ALTER TABLE plain AUTO_INCREMENT = 5000",
        lambda r: "ALTER TABLE part ADD COLUMN id INT AUTO_INCREMENT PRIMARY KEY",
        lambda r: "ALTER TABLE part DROP COLUMN id",
        lambda r: f"CREATE TABLE made{r.randrange(2)} (t TIMESTAMP, d DATE DEFAULT '0000-00-00', v VARCHAR(9) DEFAULT '\u00e4' COMMENT '\u00fc')",
        lambda r: f"CREATE TABLE made{r.randrange(2)} AS SELECT NOW() n, RAND() r, UUID() u, @a a, k FROM plain",
        lambda r: "ALTER TABLE altered ADD COLUMN at TIMESTAMP DEFAULT CURRENT_TIMESTAMP",
        lambda r: "ALTER TABLE altered DROP COLUMN at",
        lambda r: "ALTER TABLE altered MODIFY a INT DEFAULT 0, ADD COLUMN t VARCHAR(9) DEFAULT 'a' || 'b'",
        lambda r: "ALTER TABLE altered DROP COLUMN t",
        lambda r: "CREATE OR REPLACE FUNCTION other.two() RETURNS VARCHAR(9) RETURN \"two\"",
        lambda r: f"CREATE TABLE made{r.randrange(2)} (PRIMARY KEY (id)) SELECT * FROM altered",
        lambda r: f"CREATE OR REPLACE TABLE made{r.randrange(2)} (a INT)",
        lambda r: f"CREATE TABLE made{r.randrange(2)} LIKE plain",
        lambda r: "DROP TABLE made0, made1, nowhere",
        lambda r: "RENAME TABLE made0 TO made1",
        lambda r: "CREATE OR REPLACE VIEW shown AS SELECT k FROM plain",
        lambda r: "DROP VIEW shown",
        lambda r: f"{r.choice(('ANALYZE', 'OPTIMIZE'))} TABLE altered",
        lambda r: f"CREATE USER IF NOT EXISTS u{r.randrange(2)}",
        lambda r: f"DROP USER u{r.randrange(2)}",
        lambda r: f"GRANT SELECT ON s.* TO u{r.randrange(2)}",
        lambda r: f"REVOKE SELECT ON s.* FROM u{r.randrange(2)}",
        lambda r: "SET PASSWORD FOR u0 = PASSWORD('x')",
        lambda r: f"{r.choice(('CREATE', 'DROP'))} ROLE readers",
        lambda r: "GRANT readers TO u0",
        lambda r: "LOCK TABLES altered WRITE, plain READ",
        lambda r: "FLUSH TABLES WITH READ LOCK",
        lambda r: "UNLOCK TABLES",
        lambda r: "CREATE DATABASE IF NOT EXISTS other",
        lambda r: "DROP DATABASE IF EXISTS other",
        lambda r: "CREATE TABLE other.t (a INT PRIMARY KEY)",
        lambda r: "CREATE OR REPLACE PROCEDURE other.one() SELECT 1",
        lambda r: "CREATE OR REPLACE TRIGGER after_it AFTER INSERT ON altered FOR EACH ROW SET @x = 1",
        lambda r: "DROP TRIGGER IF EXISTS after_it",
        lambda r: f"{r.choice(('CREATE SEQUENCE lots NOCACHE INCREMENT BY 0', 'DROP SEQUENCE lots'))}",
    )

    def statements(self, rng):
        roll = rng.random()
        return [rng.choice(self.kinds if roll < 0.6 else self.session if roll < 0.95 else self.changes)(rng)]
