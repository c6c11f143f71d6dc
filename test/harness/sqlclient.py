"""A client for loads and measurements, on Connector/C. It runs one statement at a time."""
import ctypes
from collections.abc import Sequence
from typing import Any

from . import Failure, wait_until
from .libmariadb import LIBRARY, TYPE_LONGLONG, Bind, Handle

OPT_CONNECT_TIMEOUT = 0
OPT_READ_TIMEOUT = 11
PREPARED_MAX = 100
CATCH_UP_SECONDS = 60
POLL_SECONDS = 0.002


class SqlError(Exception):
    def __init__(self, number: int, text: str) -> None:
        super().__init__(f"{number}: {text}")
        self.number = number


class Connection:
    """`seconds` limits the login, and `answer_seconds` each statement, unless it is 0."""

    def __init__(self, socket: str, seconds: int = 5, answer_seconds: int = 0, user: str = "root") -> None:
        self.prepared: dict[str, Handle] = {}
        self.handle = LIBRARY.mysql_init(None)
        for option, value in (OPT_CONNECT_TIMEOUT, seconds), (OPT_READ_TIMEOUT, answer_seconds):
            LIBRARY.mysql_options(self.handle, option, ctypes.byref(ctypes.c_uint(value)))
        if not LIBRARY.mysql_real_connect(self.handle, None, user.encode(), None, None, 0, socket.encode(),
                                          ctypes.c_ulong(0)):
            error = self.error()
            self.close()
            raise error

    def error(self) -> SqlError:
        number = LIBRARY.mysql_errno(self.handle)
        return SqlError(number, (LIBRARY.mysql_error(self.handle) or b"").decode(errors="replace"))

    def execute(self, statement: str) -> list[list[Any]]:
        """Returns the rows, with each value as text or None. Raises SqlError."""
        if LIBRARY.mysql_query(self.handle, statement.encode()):
            raise self.error()
        result = LIBRARY.mysql_store_result(self.handle)
        if not result:
            if LIBRARY.mysql_errno(self.handle):  # it came in the place of the rows
                raise self.error()
            return []
        rows = []
        columns = LIBRARY.mysql_num_fields(result)
        while row := LIBRARY.mysql_fetch_row(result):
            rows.append([row[i].decode() if row[i] is not None else None for i in range(columns)])
        LIBRARY.mysql_free_result(result)
        return rows

    def write(self, statement: str, numbers: list[int], is_prepared: bool) -> int:
        """Puts the numbers in place of the statement's question marks, and returns how many rows it has changed."""
        if not is_prepared:
            self.execute(statement.replace("?", "%d") % tuple(numbers))
            return int(LIBRARY.mysql_affected_rows(self.handle))
        is_new = statement not in self.prepared
        if is_new and len(self.prepared) == PREPARED_MAX:
            self.forget_prepared()
        handle = self.prepared.pop(statement, None) or LIBRARY.mysql_stmt_init(self.handle)
        text = statement.encode()
        cells = [ctypes.c_int64(number) for number in numbers]
        values = (Bind * len(cells))(*(Bind(buffer=ctypes.addressof(cell), buffer_type=TYPE_LONGLONG)
                                       for cell in cells))
        if not (is_new and LIBRARY.mysql_stmt_prepare(handle, text, ctypes.c_ulong(len(text)))):
            self.prepared[statement] = handle
            if not (LIBRARY.mysql_stmt_bind_param(handle, values) or LIBRARY.mysql_stmt_execute(handle)):
                return int(LIBRARY.mysql_stmt_affected_rows(handle))
        error = SqlError(LIBRARY.mysql_stmt_errno(handle), LIBRARY.mysql_stmt_error(handle).decode(errors="replace"))
        if statement not in self.prepared:
            LIBRARY.mysql_stmt_close(handle)
        raise error

    def forget_prepared(self) -> None:
        while self.prepared:
            LIBRARY.mysql_stmt_close(self.prepared.popitem()[1])

    def status(self, name: str) -> str:
        """Returns a status variable, which the server must have."""
        value: str = self.execute(f"SHOW GLOBAL STATUS LIKE '{name}'")[0][1]
        return value

    def close(self) -> None:
        if self.handle:
            LIBRARY.mysql_close(self.handle)
            self.forget_prepared()
            self.handle = None


def catch_up(nodes: Sequence[Connection]) -> None:
    """Waits until all nodes have applied everything. A causal read would give them leases, which commits wait for."""
    def are_at_one_seqno() -> bool:
        return len({node.status("wsrep_last_committed") for node in nodes}) == 1

    if not wait_until(CATCH_UP_SECONDS, are_at_one_seqno, POLL_SECONDS):
        raise Failure(f"a server did not catch up within {CATCH_UP_SECONDS} s")
