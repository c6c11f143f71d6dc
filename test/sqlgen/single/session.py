"""The session under test: sends a statement, and notes all that a client can see of its result."""
import re
import time

import pymysql
from pymysql.constants import CLIENT, COMMAND

from harness.node import Node, error_of

STATES = {0x1: "in a transaction", 0x2: "autocommit", 0x2000: "read only"}  # flags of the protocol's OK packet
Answer = dict[str, list[str]]  # aspect -> lines


class Session:
    def __init__(self, node: Node, timeout: float) -> None:
        self.connection = node.connect(timeout, database="test", client_flag=CLIENT.MULTI_STATEMENTS)
        self.connection.encoding = "latin1"  # names of columns come in any character set
        self.timeout = timeout
        self.message = ""  # of the last statement's error or warnings. It can name paths, so it is not compared

    def close(self) -> None:
        if self.connection.open:
            self.connection.close()

    def state(self) -> list[str]:
        """Asks with a ping, because a query would itself change the session."""
        self.connection._execute_command(COMMAND.COM_PING, "")
        flags = self.connection._read_ok_packet().server_status
        return [name for flag, name in STATES.items() if flags & flag]

    def results(self, sql: str, answer: Answer) -> None:
        is_ordered = re.search(r"\bORDER\s+BY\b", sql, re.I)
        cursor, deadline = self.connection.cursor(), time.monotonic() + self.timeout
        cursor.execute(sql.encode("utf-8", "surrogateescape"))
        while True:
            if cursor.description:
                rows = [repr(row) for row in cursor]
                answer["result"] += [repr([column[:2] for column in cursor.description]),
                                     *(rows if is_ordered else sorted(rows))]
            else:
                answer["affected rows"].append(f"{cursor.rowcount}, insert id {cursor.lastrowid}")
            if not cursor.nextset():
                break
            if time.monotonic() > deadline:
                self.close()
                raise pymysql.OperationalError(2013, "a procedure that goes on sending results has timed out")
        if cursor._result.warning_count:
            warnings = self.connection.show_warnings() or ()
            answer["warnings"] = sorted({code.decode("latin1") for _, code, _ in warnings})
            self.message = " ".join(text.decode("latin1") for _, _, text in warnings[:5])

    def send(self, sql: str) -> Answer:
        """Raises pymysql.Error only if the connection is lost."""
        answer: Answer = {"error": [], "result": [], "affected rows": [], "warnings": []}
        self.message = ""
        try:
            self.results(sql, answer)
        except pymysql.Error as exception:
            if not self.connection.open:
                raise
            number, self.message = error_of(exception)
            answer["error"] = [str(number)]
        return {**answer, "transaction": self.state()}
