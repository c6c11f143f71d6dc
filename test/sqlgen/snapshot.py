"""Reads one node's rows, definitions and accounts, without what may rightly differ between nodes."""
import re
from collections import defaultdict

import pymysql
from harness.node import error_of, query

from .case import ACCOUNT_PREFIX, COMPARED, DATABASE, GRANTEE, OTHER_DATABASE

PROGRAMS = f"""
    SELECT 'trigger', trigger_name, event_object_table, CONCAT_WS(' ', action_timing, event_manipulation, action_order,
        action_statement, definer, sql_mode, collation_connection)
    FROM information_schema.triggers WHERE trigger_schema = '{DATABASE}'""", f"""
    SELECT LOWER(type), name, '', CONCAT_WS(' ', param_list, returns, body, definer, sql_mode, collation_connection)
    FROM mysql.proc WHERE db IN ('{DATABASE}', '{OTHER_DATABASE}')""", f"""
    SELECT 'event', name, '', CONCAT_WS(' ', body, definer, sql_mode, execute_at, time_zone)
    FROM mysql.event WHERE db = '{DATABASE}'""", f"""
    SELECT 'database', schema_name, default_collation_name, CONCAT_WS(' ', (SELECT GROUP_CONCAT(table_name ORDER BY 1)
        FROM information_schema.tables WHERE table_schema = '{OTHER_DATABASE}'))
    FROM information_schema.schemata WHERE schema_name = '{OTHER_DATABASE}'"""
STOP_WORDS = ("who", "about", "lantern")  # two of InnoDB, and one that a case may declare


def number(value):
    return int(value) if value and value.lstrip("-").isdigit() else 0


def quoted(name: str) -> str:
    """A table for a statement. query() has returned its name as bytes."""
    return f"{DATABASE}.`{name.encode('latin1').decode()}`"


class Snapshot:
    def __init__(self, connection):
        self.definitions = {}  # (kind, name) -> lines
        self.accounts = {}
        self.rows = {}
        self.marks = {}  # table -> (n, tag, v) of its current rows
        self.read_tables(connection)
        for sql in PROGRAMS:
            for kind, name, table, text in query(connection, sql):
                self.definitions[kind, name] = [table, text]
        self.read_accounts(connection)
        self.read_grant_tables(connection)

    def has(self, table, name):
        """Whether there is such an object, or such a column or index in that table."""
        if any(name == known for _, known in [*self.definitions, *self.accounts]):
            return True
        return any(f"`{name}`" in line for line in self.definitions.get(("table", table), ()))

    def read_tables(self, connection):
        columns = defaultdict(list)
        for table, column in query(connection, "SELECT table_name, column_name FROM information_schema.columns "
                                               f"WHERE table_schema = '{DATABASE}' ORDER BY 1, 2"):
            columns[table].append(column)
        for name, kind in query(connection, f"SHOW FULL TABLES FROM {DATABASE}"):
            try:
                text = query(connection, f"SHOW CREATE TABLE {quoted(name)}")[0][1]
                self.definitions["table", name] = re.sub(r" AUTO_INCREMENT=\d+", "", text).splitlines()
                if kind not in ("VIEW", "SEQUENCE") and ("ENGINE=InnoDB" in text or name.endswith(COMPARED)):
                    self.read_rows(connection, name, columns[name], "WITH SYSTEM VERSIONING" in text)
                    self.read_unshown(connection, name, text)
            except pymysql.Error as exception:
                if error_of(exception)[0] >= 2000 and not connection.open:
                    raise
                self.definitions["table", name] = [f"unreadable: {exception}"]

    def read_unshown(self, connection: pymysql.Connection, name: str, text: str) -> None:
        """Adds what SHOW CREATE TABLE omits: the real row format, and the words that a full-text index leaves out."""
        lines = self.definitions["table", name]
        lines += [f"row format {row[0]}" for row in query(
            connection, "SELECT row_format FROM information_schema.tables "
                        f"WHERE table_schema = '{DATABASE}' AND table_name = '{name.encode('latin1').decode()}'")]
        for columns in re.findall(r"FULLTEXT KEY `\w+` (\([`\w,]+\))", text):
            lines += [f"{columns} finds {word}" for word in STOP_WORDS if query(
                connection, f"SELECT 1 FROM {quoted(name)} WHERE MATCH {columns} AGAINST ('{word}' IN BOOLEAN MODE)")]

    def read_rows(self, connection, name, columns, is_versioned):
        select = f"SELECT {', '.join(f'`{column}`' for column in columns)}"
        rows = query(connection, f"{select} FROM {quoted(name)}")
        places = [columns.index(column) if column in columns else None for column in ("n", "tag", "v")]
        self.marks[name] = [tuple(0 if at is None else number(row[at]) for at in places) for row in rows]
        self.rows["table", name] = [repr(dict(zip(columns, row))) for row in rows]
        if is_versioned:
            rows = query(connection, f"{select}, row_start, row_end FROM {quoted(name)} FOR SYSTEM_TIME ALL")
            self.rows["history", name] = [repr(dict(zip(columns + ["row_start", "row_end"], row))) for row in rows]

    def read_grant_tables(self, connection: pymysql.Connection) -> None:
        for table, marks in (("mysql.db", "Db, Host, 0"),
                             ("mysql.global_priv", "Host, JSON_VALUE(Priv, '$.tag'), JSON_VALUE(Priv, '$.v')")):
            rows = query(connection, f"SELECT {marks}, t.* FROM {table} t WHERE User = '{GRANTEE}'")
            if rows:
                self.marks[table] = [tuple(int(value or 0) for value in row[:3]) for row in rows]
                self.rows["table", table] = [repr(row[3:]) for row in rows]

    def read_accounts(self, connection):
        like = f"LIKE '{ACCOUNT_PREFIX}%'"
        for name, is_role in query(connection, f"SELECT user, is_role FROM mysql.user WHERE user {like}"):
            lines = query(connection, f"SHOW GRANTS FOR {name}")
            if is_role == "N":
                lines += query(connection, f"SHOW CREATE USER {name}")
            self.accounts["account", name] = [line for line, in lines]
        self.accounts["role mapping", "mysql.roles_mapping"] = [
            repr(row) for row in query(connection, f"SELECT * FROM mysql.roles_mapping WHERE role {like}")]
