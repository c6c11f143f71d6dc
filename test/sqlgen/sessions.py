"""Families that change the state of a session: transactions, locks, settings, temporary tables and KILL."""
from .actor import HOT, SIDE_TABLES, family

# Sessions keep these for the statements that follow, so each one meets all other families.
SETTINGS = {
    "text_settings": [
        "sql_mode = ''", "sql_mode = 'ANSI'", "sql_mode = 'TRADITIONAL'", "sql_mode = 'NO_AUTO_VALUE_ON_ZERO'",
        "sql_mode = 'NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH,EMPTY_STRING_IS_NULL'", "NAMES latin1",
        "old_mode = ''", "lc_time_names = 'de_DE'", "explicit_defaults_for_timestamp = 0", "sql_if_exists = 1",
        "collation_server = 'latin1_bin'", "@number = 5"],
    "value_settings": [
        "div_precision_increment = 6", "default_week_format = 3", "time_zone = '-08:00'", "innodb_strict_mode = 0",
        "system_versioning_alter_history = KEEP", "default_regex_flags = 'DOTALL'", "foreign_key_checks = 0",
        "check_constraint_checks = 0", "auto_increment_increment = 7", "default_storage_engine = Aria"],
    "limit_settings": [
        "lock_wait_timeout = 0", "innodb_lock_wait_timeout = 0", "max_statement_time = 0.005", "max_join_size = 5",
        "sql_safe_updates = 1", "sql_select_limit = 1", "alter_algorithm = 'INSTANT'", "alter_algorithm = 'COPY'",
        "max_error_count = 0", "wsrep_retry_autocommit = 0", "wsrep_retry_autocommit = 4", "wsrep_sync_wait = 15"],
}


def change_setting(a):
    choices = [setting for feature, settings in SETTINGS.items() if feature in a.features for setting in settings]
    if choices:
        yield a.step(f"SET {a.pick(*choices)}")


def stream(a):
    unit, size = a.pick(("rows", 1), ("rows", 1), ("rows", 3), ("bytes", 1), ("bytes", 500), ("statements", 1))
    yield a.step(f"SET wsrep_trx_fragment_unit = '{unit}', wsrep_trx_fragment_size = {size}")


def prologue(a):
    a.family = "stream"
    a.streams = a.chance(0.6, "streaming")
    if a.streams:
        yield from stream(a)
    a.family = "setting"
    if a.chance(0.8, "versioning"):
        yield a.step("SET system_versioning_alter_history = KEEP")
    for _ in range(a.pick(0, 1, 2, 3)):
        yield from change_setting(a)


@family("session")
def setting(a):
    yield from change_setting(a)


@family("session", "streaming")
def restream(a):
    if a.streams:
        yield from stream(a)


@family("session", "transactions", 12)
def transaction(a):
    by_autocommit = a.chance(0.2)
    if a.chance(0.2):
        yield a.step(f"SET TRANSACTION ISOLATION LEVEL {a.pick('READ COMMITTED', 'SERIALIZABLE')}")
    yield a.step("SET autocommit = 0") if by_autocommit else a.step("START TRANSACTION", control="implicit")
    savepoints = []
    for _ in range(a.rng.randint(1, 5)):
        if a.chance(0.3, "savepoints"):
            savepoints.append(a.pick("a", "b"))
            yield a.step(f"SAVEPOINT {savepoints[-1]}", control=f"savepoint {savepoints[-1]}")
        yield from a.play("ddl" if a.chance(0.04) else "dml")
        if savepoints and a.chance(0.4):
            name = a.pick(*savepoints)
            yield a.step(f"ROLLBACK TO {name}", control=f"rollback_to {name}")
    yield a.step("COMMIT", control="commit") if a.chance(0.85) else a.step("ROLLBACK", control="rollback")
    if by_autocommit:
        yield a.step("SET autocommit = 1", control="may_commit")


@family("session", "idle", 4)
def idle_transaction(a):
    """Holds metadata locks, and at times row locks, while other sessions work."""
    yield a.step("START TRANSACTION", control="implicit")
    yield a.step(f"SELECT COUNT(*) FROM {a.table().name}")
    if a.chance(0.3):
        yield from a.play("dml")
    yield from [None] * a.rng.randint(2, 8)
    yield a.step("COMMIT", control="commit")


@family("session", "locks", 4)
def lock_tables(a):
    if a.streams:  # the manual rules that out
        return
    table = a.table()
    more = f", {a.table().name} AS other READ" if a.chance(0.2) else ""
    yield a.step(f"LOCK TABLES {table.name} {a.pick('WRITE', 'WRITE', 'WRITE', 'READ')}{more}", control="implicit")
    a.locked = table
    for _ in range(a.rng.randint(1, 3)):
        yield from [None] * a.pick(0, 0, 2)
        yield from a.play("ddl" if a.chance(0.3) else "dml")
    a.locked = None
    yield a.step("UNLOCK TABLES", control="may_commit")


@family("session", "flush")
def flush(a):
    yield a.step(f"FLUSH {a.pick('TABLES', f'TABLES {a.table().name}', 'PRIVILEGES', 'STATUS', 'BINARY LOGS')}",
                 control="implicit")


@family("session", "kill", 2)
def kill(a):
    node = a.sessions[a.index]["node"]
    targets = [i for i, session in enumerate(a.sessions) if session["node"] == node and i != a.index]
    if targets:
        yield a.step(a.pick("KILL QUERY", "KILL QUERY", "KILL CONNECTION"), target=a.pick(*targets))


@family("session", "temporary", 4)
def temporary_table(a):
    """A table that one node has, in statements that all nodes execute."""
    table, tag, copy = a.table().name, a.tag(), f"s{a.tag()}"
    name = a.pick(*SIDE_TABLES) if a.chance(0.3, "shadowing") else "scratch"
    body = a.pick("(n INT PRIMARY KEY, tag BIGINT) ENGINE=InnoDB", f"LIKE {table}",
                  f"ENGINE=InnoDB SELECT n, tag FROM {table}")
    yield a.step(f"CREATE OR REPLACE TEMPORARY TABLE {name} {body}")
    for way in a.rng.sample(range(5), a.rng.randint(1, 3)):
        if way == 0:
            yield a.write(f"INSERT INTO {name} (n, tag) VALUES ({a.hot()}, 0)")
        elif way == 1:
            yield a.write(f"UPDATE {table} a JOIN {name} b USING (n) SET a.tag = {tag} WHERE a.n < {HOT.stop}", tag)
        elif way == 2:
            yield a.create(f"CREATE TABLE {copy} {a.pick('LIKE', 'LIKE', 'ENGINE=InnoDB SELECT * FROM')} {name}", copy,
                           f"DROP TABLE {copy}")
        elif way == 3:
            yield a.step(a.pick(f"ALTER TABLE {name} ADD x{tag} INT", f"TRUNCATE {name}", f"OPTIMIZE TABLE {name}",
                                f"CREATE INDEX i{tag} ON {name} (tag)"), control="implicit")
        else:
            yield from a.play("dml", "ddl")
    yield a.pick(a.step(f"DROP TEMPORARY TABLE {name}"), a.ddl(f"DROP TABLE IF EXISTS {name}, {SIDE_TABLES[1]}"))
