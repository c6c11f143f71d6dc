"""Connections to a server through MariaDB Connector/C, one statement at a time: what the standard
library of Python cannot. A statement waits without the interpreter's lock, so threads can share
a process."""

import ctypes
import ctypes.util

OPT_CONNECT_TIMEOUT = 0
OPT_READ_TIMEOUT = 11
TYPE_LONGLONG = 8
PREPARED_MAX = 100


def library():
    found = ctypes.CDLL(ctypes.util.find_library("mariadb") or "libmariadb.so.3")
    for name in ("mysql_init", "mysql_real_connect", "mysql_store_result", "mysql_fetch_row"):
        getattr(found, name).restype = ctypes.c_void_p
    found.mysql_fetch_row.restype = ctypes.POINTER(ctypes.c_char_p)
    found.mysql_error.restype = found.mysql_stmt_error.restype = ctypes.c_char_p
    found.mysql_stmt_init.restype = ctypes.c_void_p
    return found


LIBRARY = library()


class Parameter(ctypes.Structure):
    """A MYSQL_BIND."""

    _fields_ = [("unused", ctypes.c_void_p * 2), ("value", ctypes.POINTER(ctypes.c_int64)),
                ("unused_too", ctypes.c_void_p * 9), ("type", ctypes.c_int), ("rest", ctypes.c_void_p)]


class SqlError(Exception):
    def __init__(self, number, text):
        super().__init__(f"{number}: {text}")
        self.number = number


class Connection:
    """seconds: until it is there; answer_seconds: for each statement, 0 is no limit."""

    def __init__(self, socket, seconds=5, answer_seconds=0, user="root"):
        self.prepared = {}
        self.handle = ctypes.c_void_p(LIBRARY.mysql_init(None))
        for option, value in (OPT_CONNECT_TIMEOUT, seconds), (OPT_READ_TIMEOUT, answer_seconds):
            LIBRARY.mysql_options(self.handle, option, ctypes.byref(ctypes.c_uint(value)))
        if not LIBRARY.mysql_real_connect(self.handle, None, user.encode(), None, None, 0, socket.encode(), ctypes.c_ulong(0)):
            error = self.error()
            self.close()
            raise error

    def error(self):
        number = LIBRARY.mysql_errno(self.handle)
        return SqlError(number, (LIBRARY.mysql_error(self.handle) or b"").decode(errors="replace"))

    def execute(self, statement):
        """Rows as lists of text, or SqlError."""
        if LIBRARY.mysql_query(self.handle, statement.encode()):
            raise self.error()
        result = ctypes.c_void_p(LIBRARY.mysql_store_result(self.handle))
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
            return LIBRARY.mysql_affected_rows(self.handle)
        is_new = statement not in self.prepared
        if is_new and len(self.prepared) == PREPARED_MAX:
            self.forget_prepared()
        handle = self.prepared.pop(statement, None) or ctypes.c_void_p(LIBRARY.mysql_stmt_init(self.handle))
        text = statement.encode()
        values = (Parameter * len(numbers))(*(Parameter(value=ctypes.pointer(ctypes.c_int64(n)), type=TYPE_LONGLONG)
                                              for n in numbers))
        if not (is_new and LIBRARY.mysql_stmt_prepare(handle, text, ctypes.c_ulong(len(text)))):
            self.prepared[statement] = handle
            if not (LIBRARY.mysql_stmt_bind_param(handle, values) & 1 or LIBRARY.mysql_stmt_execute(handle)):
                return LIBRARY.mysql_stmt_affected_rows(handle)
        error = SqlError(LIBRARY.mysql_stmt_errno(handle), LIBRARY.mysql_stmt_error(handle).decode(errors="replace"))
        if statement not in self.prepared:
            LIBRARY.mysql_stmt_close(handle)
        raise error

    def forget_prepared(self) -> None:
        while self.prepared:
            LIBRARY.mysql_stmt_close(self.prepared.popitem()[1])

    def close(self):
        if self.handle:
            LIBRARY.mysql_close(self.handle)
            self.forget_prepared()
            self.handle = None
