"""A connection through MariaDB Connector/C, for what PyMySQL lacks: prepared statements and bulk execution."""
import ctypes
from collections.abc import Sequence
from ctypes import byref, c_int64, c_uint, c_ulong

from harness.libmariadb import LIBRARY, TYPE_LONGLONG, Bind, Handle
from harness.node import Node

from .case import DATABASE

OPT_LOCAL_INFILE, OPT_SSL_VERIFY_SERVER_CERT, OPT_SSL_ENFORCE = 8, 21, 38
CLIENT_MULTI_STATEMENTS, CLIENT_MULTI_RESULTS = 1 << 16, 1 << 17
STMT_ATTR_ARRAY_SIZE = 201


class Failure(Exception):
    def __init__(self, number: int, message: bytes) -> None:
        super().__init__(number, message.decode("latin1"))


class Connection:
    def __init__(self, node: Node) -> None:
        self.handle = LIBRARY.mysql_init(None)
        self.prepared: dict[str, Handle] = {}
        self.affected: list[int] = []  # the count of rows in each answer
        for option, value in ((OPT_LOCAL_INFILE, 1), (OPT_SSL_VERIFY_SERVER_CERT, 0), (OPT_SSL_ENFORCE, 0)):
            LIBRARY.mysql_options(self.handle, option, byref(c_uint(value)))
        if not LIBRARY.mysql_real_connect(self.handle, None, node.user.encode(), node.password.encode(),
                                          DATABASE.encode(), 0, node.address["unix_socket"].encode(),
                                          c_ulong(CLIENT_MULTI_STATEMENTS | CLIENT_MULTI_RESULTS)):
            failure = self.failure()
            self.close()
            raise failure

    def failure(self) -> Failure:
        return Failure(LIBRARY.mysql_errno(self.handle), LIBRARY.mysql_error(self.handle))

    def close(self) -> None:
        LIBRARY.mysql_close(self.handle)
        for statement in self.prepared.values():
            LIBRARY.mysql_stmt_close(statement)

    def query(self, sql: str) -> str | None:
        """Reads the results of all its statements. Returns the first value of the last result that has a row."""
        text, value = sql.encode(), None
        status = 1 if LIBRARY.mysql_real_query(self.handle, text, c_ulong(len(text))) else 0
        while status == 0:
            if result := LIBRARY.mysql_store_result(self.handle):
                if row := LIBRARY.mysql_fetch_row(result):
                    value = row[0] and row[0].decode("latin1")
                LIBRARY.mysql_free_result(result)
            elif LIBRARY.mysql_field_count(self.handle):
                raise self.failure()
            self.affected.append(LIBRARY.mysql_affected_rows(self.handle))
            status = LIBRARY.mysql_next_result(self.handle)
        if status > 0:
            raise self.failure()
        return value

    def check(self, statement: Handle, has_failed: int) -> None:
        if has_failed:
            raise Failure(LIBRARY.mysql_stmt_errno(statement), LIBRARY.mysql_stmt_error(statement))

    def prepare(self, sql: str) -> Handle:
        """A statement is prepared once, so that the server must prepare it again after DDL."""
        if sql not in self.prepared:
            statement, text = LIBRARY.mysql_stmt_init(self.handle), sql.encode()
            try:
                self.check(statement, LIBRARY.mysql_stmt_prepare(statement, text, c_ulong(len(text))))
            except Failure:
                LIBRARY.mysql_stmt_close(statement)
                raise
            self.prepared[sql] = statement
        return self.prepared[sql]

    def execute(self, sql: str, numbers: Sequence[int]) -> None:
        """Runs a statement without a result set, with the number for each "?". Several numbers make it a bulk."""
        statement, values = self.prepare(sql), (c_int64 * len(numbers))(*numbers)
        if count := sql.count("?"):
            binds = (Bind * count)(*[Bind(buffer=ctypes.addressof(values), buffer_type=TYPE_LONGLONG)] * count)
            if len(numbers) > 1:
                LIBRARY.mysql_stmt_attr_set(statement, STMT_ATTR_ARRAY_SIZE, byref(c_uint(len(numbers))))
            self.check(statement, LIBRARY.mysql_stmt_bind_param(statement, binds))
        self.check(statement, LIBRARY.mysql_stmt_execute(statement))
        self.affected.append(LIBRARY.mysql_stmt_affected_rows(statement))
