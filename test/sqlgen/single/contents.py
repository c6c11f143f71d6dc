"""Reads all that SQL has made on a server, in any database. A text is a str of its bytes, as node.query() gives it."""
import re
from collections.abc import Iterator

import pymysql
from pymysql import Connection

from harness.node import Node, error_of, query

Contents = dict[tuple[str, str], list[str]]  # (kind, name) -> lines
SYSTEM = "('mysql', 'sys', 'information_schema', 'performance_schema')"
LOCKED = ["unreadable: 1205"]
OTHER_OBJECTS = {
    "database": "SELECT schema_name, default_collation_name, schema_comment FROM information_schema.schemata",
    "routine": "SELECT CONCAT(db, '.', name), type, param_list, returns, body, definer, sql_mode, security_type, "
               f"collation_connection, comment, sql_data_access FROM mysql.proc WHERE db NOT IN {SYSTEM}",
    "event": "SELECT CONCAT(db, '.', name), body, definer, sql_mode, interval_value, time_zone FROM mysql.event",
    "server": "SELECT * FROM mysql.servers",
    "account": "SELECT user, host, JSON_REMOVE(priv, '$.password_last_changed') FROM mysql.global_priv",
    "role grant": "SELECT user, host, role, admin_option FROM mysql.roles_mapping",
    "database grant": "SELECT user, db.* FROM mysql.db",
    "table grant": "SELECT user, host, db, table_name, table_priv FROM mysql.tables_priv",
    "column grant": "SELECT user, host, db, table_name, column_name, column_priv FROM mysql.columns_priv",
    "routine grant": "SELECT user, host, db, routine_name, proc_priv FROM mysql.procs_priv",
    "proxy grant": "SELECT user, host, proxied_user, proxied_host, with_grant FROM mysql.proxies_priv",
}


def connect(node: Node, timeout: float) -> Connection:
    """A connection for read(). It does not wait for a table that the session under test has locked."""
    connection = node.connect(timeout)
    connection.encoding = "latin1"
    query(connection, "SET time_zone = '+00:00', lock_wait_timeout = 0")
    return connection


def catch_up(connection: Connection) -> None:
    query(connection, "SET wsrep_sync_wait = 1")
    query(connection, "SELECT COUNT(*) FROM mysql.servers")
    query(connection, "SET wsrep_sync_wait = 0")


def quote(name: str) -> str:
    return "`" + name.replace("`", "``") + "`"


def databases(connection: Connection) -> list[str]:
    return [name for name, in query(connection, f"SHOW DATABASES WHERE `Database` NOT IN {SYSTEM}")]


def read_table(connection: Connection, table: str, kind: str) -> Iterator[tuple[str, list[str]]]:
    text = query(connection, f"SHOW CREATE TABLE {table}")[0][1]
    is_local = kind != "VIEW" and "ENGINE=InnoDB" not in text
    yield "non-InnoDB table" if is_local else "table", re.sub(r" AUTO_INCREMENT=\d+", "", text).split("\n")
    if kind in ("VIEW", "SEQUENCE"):
        return
    # Transaction ids are each server's own, and a virtual column may depend on the reader or the time.
    columns = [name for name, rest in re.findall(r"^  (`(?:[^`]|``)*`) (.*)", text, re.M)
               if not re.search(r"^bigint.* AS ROW (START|END)|\) VIRTUAL", rest)] or ["1"]
    select = f"SELECT {', '.join(columns)} FROM {table}"
    yield "non-InnoDB rows" if is_local else "rows", sorted(map(repr, query(connection, select)))
    if re.search(r"^\).* WITH SYSTEM VERSIONING", text, re.M) and not is_local:
        yield "history", sorted(map(repr, query(connection, f"{select} FOR SYSTEM_TIME ALL")))


def read_tables(connection: Connection, names: set[str] | None = None) -> Contents:
    """Tables, views and sequences with their triggers: all, or those with one of these names."""
    found: Contents = {}
    for database in databases(connection):
        for name, kind in query(connection, f"SHOW FULL TABLES FROM {quote(database)}"):
            if names is not None and name not in names:
                continue
            label = f"{database}.{name}"
            try:
                for part, lines in read_table(connection, f"{quote(database)}.{quote(name)}", kind):
                    found[part, label] = lines
            except pymysql.Error as exception:
                if not connection.open:
                    raise
                found["table", label] = [f"unreadable: {error_of(exception)[0]}"]
        for trigger, event, name, body, timing, _, *rest in query(connection, f"SHOW TRIGGERS FROM {quote(database)}"):
            if names is None or name in names:
                found.setdefault(("triggers", f"{database}.{name}"), []).append(
                    repr((trigger, timing, event, body, *rest)))
    return found


def read(connection: Connection) -> Contents:
    found = read_tables(connection)
    for kind, sql in OTHER_OBJECTS.items():
        for name, *rest in sorted(query(connection, sql), key=repr):
            found.setdefault((kind, name), []).append(repr(rest))
    return found
