"""Small tables that only the actions change, so that their rows are known exactly."""
import pymysql

from .base import Finding

COLUMNS = "id INT PRIMARY KEY, v INT NOT NULL, touched INT NOT NULL DEFAULT 0"
TABLES = {
    "item": f"({COLUMNS})",
    "part": f"({COLUMNS}, FOREIGN KEY (id) REFERENCES shop.item (id) ON DELETE CASCADE)",
    "note": f"({COLUMNS})",
    "price": f"({COLUMNS}) WITH SYSTEM VERSIONING",
}
FRAGILE = ("note", "price")  # those that get damaged
ROWS = 60
NO_SUCH_TABLE = 1146


def read(sql, table):
    """{id: v}, or None if there is no such table."""
    try:
        return {int(key): int(value) for key, value in sql(f"SELECT id, v FROM shop.{table}")}
    except pymysql.ProgrammingError as error:
        if error.args[0] != NO_SUCH_TABLE:
            raise
        return None


def difference(rows, wanted):
    if rows is None or wanted is None:
        return "is missing" if rows is None else "exists"
    keys = sorted(key for key in {*rows, *wanted} if rows.get(key) != wanted.get(key))
    return f"differs in {len(keys)} rows: id {keys[0]} has {rows.get(keys[0])}, not {wanted.get(keys[0])}"


class Stock:
    def __init__(self):
        self.versions = {}  # table -> the contents that it may have; several after damage or an unknown outcome
        self.fills = 0

    def fill(self, sql, *tables):
        """Gives the tables values that they have never had."""
        self.fills += 1
        rows = {key: self.fills * 1000 + key for key in range(1, ROWS + 1)}
        for table in tables:
            if read(sql, table) is None:
                sql(f"CREATE TABLE shop.{table} {TABLES[table]}")
            sql(f"INSERT INTO shop.{table} (id, v) VALUES {', '.join(map(str, rows.items()))} "
                "ON DUPLICATE KEY UPDATE v = VALUES(v)")
            self.versions[table] = [rows]
        return rows

    def check(self, where, sql, tables=TABLES):
        found = {table: read(sql, table) for table in tables}
        for table, rows in found.items():
            if rows not in self.versions[table]:
                raise Finding("model", f"{where}: shop.{table} {difference(rows, self.versions[table][0])}")
        return found

    def settle(self, found):
        self.versions.update({table: [rows] for table, rows in found.items()})
