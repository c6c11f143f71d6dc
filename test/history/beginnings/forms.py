"""The ways in which a transaction can begin, and the schema that they use."""

import re

# A sample of each command that a client's transaction can begin with, by the name of its Com_ counter.
# {node} is the client's node. All are in the database b, and leave no lock but a transaction's own.
OPENERS: dict[str, list[str]] = {
    "alter_table": ["ALTER TABLE spare COMMENT 'c'"],
    "analyze": ["ANALYZE LOCAL TABLE spare"],
    "backup": ["BACKUP STAGE START", "BACKUP STAGE END"],
    "backup_lock": ["BACKUP LOCK spare", "BACKUP UNLOCK"],
    "begin": ["START TRANSACTION WITH CONSISTENT SNAPSHOT"],
    "call_procedure": ["CALL keep((SELECT COUNT(*) FROM spare))"],
    "change_db": ["USE b"],
    "check": ["CHECK TABLE spare"],
    "checksum": ["CHECKSUM TABLE spare"],
    "commit": ["COMMIT AND CHAIN"],
    "compound_sql": ["BEGIN NOT ATOMIC IF EXISTS (SELECT 1 FROM spare) THEN DO 0; END IF; END"],
    "create_table": ["CREATE OR REPLACE TABLE copy{node} (PRIMARY KEY (id)) SELECT id FROM spare"],
    "create_temporary_table": ["CREATE OR REPLACE TEMPORARY TABLE scratch SELECT id FROM spare"],
    "dealloc_sql": ["PREPARE q FROM 'DO 0'", "DEALLOCATE PREPARE q"],
    "delete": ["DELETE FROM own WHERE id = -{node}"],
    "delete_multi": ["DELETE own FROM own JOIN spare ON spare.id = 1 WHERE own.id = -{node}"],
    "do": ["DO NEXTVAL(s)"],
    "drop_temporary_table": ["DROP TEMPORARY TABLE IF EXISTS scratch"],
    "execute_immediate": ["EXECUTE IMMEDIATE 'SELECT 1 FROM spare'"],
    "execute_sql": ["PREPARE q FROM 'SET @n = (SELECT COUNT(*) FROM spare)'", "EXECUTE q"],
    "flush": ["FLUSH LOCAL TABLES spare"],
    "get_diagnostics": ["GET DIAGNOSTICS @n = NUMBER"],
    "ha_close": ["HANDLER spare OPEN", "HANDLER spare CLOSE"],
    "ha_open": ["HANDLER spare OPEN AS unused"],
    "ha_read": ["HANDLER spare OPEN", "HANDLER spare READ FIRST", "HANDLER spare CLOSE"],
    "help": ["HELP 'nothing'"],
    "insert": ["INSERT INTO numbered (v) VALUES (1)"],
    "insert_select": ["INSERT INTO own SELECT UUID_SHORT(), id FROM spare"],
    "lock_tables": ["LOCK TABLES spare READ", "UNLOCK TABLES"],
    "prepare_sql": ["PREPARE q FROM 'SELECT 1 FROM spare'"],
    "release_savepoint": ["BEGIN", "SAVEPOINT p", "RELEASE SAVEPOINT p"],
    "replace": ["REPLACE INTO own VALUES (UUID_SHORT(), 0)"],
    "replace_select": ["REPLACE INTO own SELECT UUID_SHORT(), id FROM spare"],
    "rollback": ["ROLLBACK AND CHAIN"],
    "rollback_to_savepoint": ["SET autocommit = 0", "SAVEPOINT p", "ROLLBACK TO p"],
    "savepoint": ["SAVEPOINT p"],
    "select": ["SELECT 1"],
    "set_option": ["SET @n = (SELECT COUNT(*) FROM spare)"],
    "show_create_table": ["SHOW CREATE TABLE s"],
    "show_fields": ["SHOW COLUMNS FROM numbered"],
    "show_keys": ["SHOW KEYS FROM spare"],
    "show_table_status": ["SHOW TABLE STATUS LIKE 's%'"],
    "show_tables": ["SHOW TABLES WHERE EXISTS (SELECT 1 FROM spare)"],
    "show_warnings": ["SHOW WARNINGS"],
    "signal": ["SIGNAL SQLSTATE '01000'"],
    "truncate": ["TRUNCATE emptied"],
    "unlock_tables": ["UNLOCK TABLES"],
    "update": ["UPDATE own SET n = n + 1 WHERE id = {node}"],
    "update_multi": ["UPDATE own JOIN spare ON spare.id = 1 SET n = n + 1 WHERE own.id = {node}"],
}
# The commands without a sample, and why. The run fails if the server has one that is in neither place.
OMITTED = {
    "commits by itself, as alter_table does":
        r"(alter|create|drop|rename)_.*|grant.*|revoke.*|(un)?install_plugin|optimize|repair"
        r"|assign_to_keycache|preload_keys|purge.*|reset",
    "opens no table that another SHOW does not": r"show_.*",
    "is drawn as a way to run a statement": r"stmt_.*",
    "controls the server or its replication":
        r"admin_commands|binlog|change_master|(start|stop)_(all_)?slaves?|kill|shutdown",
    "is refused, or needs a file or a handler": r"xa_.*|empty_query|multi|load|resignal",
}

# Each sets @v to the value of a cell, which {read} selects with or without a lock.
ACCESSES = [
    "SELECT v INTO @v FROM cells WHERE id = {cell} {lock}",
    "SET @v = ({read})",
    "DO @v := ({read})",
    "CALL keep(({read}))",
    "BEGIN NOT ATOMIC IF (@v := ({read})) < 0 THEN DO 0; END IF; END",
    "BEGIN NOT ATOMIC DECLARE x INT DEFAULT ({read}); SET @v = x; END",
    "INSERT INTO own VALUES (UUID_SHORT(), @v := ({read}))",
    "INSERT INTO numbered (v) SELECT @v := v FROM cells WHERE id = {cell} {lock}",
    "UPDATE own SET n = n + 1 + 0 * (@v := ({read})) WHERE id = {node}",
    "DELETE FROM own WHERE id = {node} AND (@v := ({read})) < 0",
    "CREATE OR REPLACE TEMPORARY TABLE taken SELECT @v := v AS v FROM cells WHERE id = {cell} {lock}",
    "SHOW VARIABLES WHERE Variable_name = 'port' AND (@v := ({read})) < 0",
    "SELECT v INTO @v FROM sys.cells_of_b WHERE id = {cell} {lock}",
]
WAYS = ["plain", "plain", "prepared", "immediate", "binary", "procedure", "function", "trigger"]
CONNECTIONS = ["new", "used", "reset", "changed"]

# What keeps a node from applying the commit to `gate`, and what ends that.
BACKUPS = [
    (["LOCK TABLES b.gate READ"], "UNLOCK TABLES"),
    (["FLUSH TABLES b.gate FOR EXPORT"], "UNLOCK TABLES"),
    (["FLUSH TABLES WITH READ LOCK"], "UNLOCK TABLES"),
    (["BACKUP STAGE START", "BACKUP STAGE BLOCK_COMMIT"], "BACKUP STAGE END"),
]

SCHEMA = [
    "CREATE USER backup@localhost",
    "GRANT ALL ON *.* TO backup@localhost",
    "CREATE DATABASE b",
    "USE b",
    "CREATE TABLE cells (id INT PRIMARY KEY, v INT)",
    "INSERT INTO cells SELECT seq, 0 FROM seq_1_to_3",
    "CREATE SQL SECURITY INVOKER VIEW sys.cells_of_b AS SELECT id, v FROM b.cells",
    "CREATE TABLE own (id BIGINT PRIMARY KEY, n INT)",
    "INSERT INTO own SELECT seq, 0 FROM seq_1_to_3",
    "CREATE TABLE spare (id INT PRIMARY KEY)",
    "INSERT INTO spare VALUES (1)",
    "CREATE TABLE booked (id BIGINT PRIMARY KEY, turn INT)",
    *(f"CREATE TABLE {name} (id BIGINT PRIMARY KEY)" for name in ("gate", "emptied")),
    *(f"CREATE TABLE fires{place} (id BIGINT PRIMARY KEY)" for place in range(4)),
    "CREATE SEQUENCE s NOCACHE",
    "CREATE TABLE numbered (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s), v INT)",
    "CREATE PROCEDURE keep(n INT) SET @v = n",
    "CREATE FUNCTION rate() RETURNS INT READS SQL DATA "
    "BEGIN DECLARE x INT; SELECT id INTO x FROM spare WHERE id = 1; RETURN x; END",
    "CREATE TABLE hot (id INT PRIMARY KEY, v INT)",
    "INSERT INTO hot VALUES (1, 0)",
    "CREATE TRIGGER rates BEFORE UPDATE ON hot FOR EACH ROW "
    "BEGIN DECLARE x INT; SELECT id INTO x FROM spare WHERE id = 1; END",
]
# Autocommit writes that read again while they hold a row.
CONTENDERS = [
    "UPDATE hot SET v = v + 1 WHERE id = 1",
    "UPDATE hot SET v = v + rate() WHERE id = 1",
    "INSERT INTO hot VALUES (1, 0) ON DUPLICATE KEY UPDATE v = v + 1",
]


def without_sample(commands: list[str]) -> list[str]:
    return [name for name in commands
            if name not in OPENERS and not any(re.fullmatch(pattern, name) for pattern in OMITTED.values())]
