"""A running server as PyMySQL reaches it, with its error log and its stacks."""
import os
import re
import shutil
import subprocess
from dataclasses import dataclass
from typing import Any

import pymysql

DISCONNECTED = {1053, 1927, 2006, 2013, 2014}
ENCODERS_ONLY = dict(pymysql.converters.encoders)  # results stay as the server has sent them


@dataclass
class Node:
    name: str
    address: dict[str, Any]  # unix_socket, or host and port
    user: str = "root"
    password: str = ""
    error_log: str | None = None
    pid: int | None = None
    init_command: str | None = None

    def connect(self, timeout: float | None = None, **more: Any) -> pymysql.Connection:
        return pymysql.connect(**{"user": self.user, "password": self.password, "autocommit": None,
                                  "charset": "utf8mb4", "conv": ENCODERS_ONLY, "use_unicode": False,
                                  "read_timeout": timeout, "init_command": self.init_command, **self.address,
                                  **more})

    def log_size(self) -> int:
        return os.path.getsize(self.error_log) if self.error_log else 0

    def log_since(self, offset: int) -> str:
        if not self.error_log:
            return ""
        with open(self.error_log, "rb") as log:
            log.seek(offset)
            return log.read().decode("latin1")

    def stacks(self) -> list[str]:
        """The functions that each thread is in, innermost first. Empty without gdb."""
        if not self.pid or not shutil.which("gdb"):
            return []
        text = subprocess.run(["gdb", "-batch", "-iex", "set debuginfod enabled off", "-p", str(self.pid),
                               "-ex", "thread apply all backtrace 40"],
                              capture_output=True, text=True, errors="replace").stdout
        return [" < ".join(re.findall(r"^#\d+ +(?:0x\w+ in )?([A-Za-z_][^\s(]*)", thread, re.MULTILINE))
                for thread in text.split("\nThread ")[1:]]


def query(connection: pymysql.Connection, sql: str) -> list[tuple[Any, ...]]:
    """The rows, with each value as a str of its bytes, or None."""
    with connection.cursor() as cursor:
        cursor.execute(sql)
        return [tuple(value if value is None else value.decode("latin1") for value in row) for row in cursor]


def status(connection: pymysql.Connection, name: str) -> str:
    """Returns a status variable, which the server must have."""
    value: str = query(connection, f"SHOW GLOBAL STATUS LIKE '{name}'")[0][1]
    return value


def error_of(exception: Exception) -> tuple[int, str]:
    """The number and text of a pymysql error. One without a number means that the connection is unusable."""
    if len(exception.args) == 2 and isinstance(exception.args[0], int) and exception.args[0]:
        return exception.args[0], exception.args[1]
    return 2013, str(exception)
