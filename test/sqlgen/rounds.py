"""Sends the rounds of a burst in its form, on a connection of its own, and records what the client was told."""
import os
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass

from harness.node import DISCONNECTED, Node

from .case import BULK_ROWS, NEXT, Burst, Step
from .connector import Connection, Failure

CLIENT_ERRORS = range(2000, 3000)
NEEDS_PREPARE = 1615  # after DDL, a server with wsrep_on answers each execution of a bulk UPDATE with it


@dataclass
class Round:
    numbers: range
    error: int = 0
    message: str = ""
    has_sent_all: bool = False  # its last statement, which commits it, was sent
    answer: str | None = None  # to the burst's question
    uncounted: int = 0  # updates of the counter for which the server has reported no row, under a time limit

    def is_disconnected(self) -> bool:
        return self.error in DISCONNECTED or self.error in CLIENT_ERRORS


def send_piped(connection: Connection, sql: str, text: str) -> None:
    """A pipe gives its text only once, as in `zcat | mariadb`. The text must fit into the pipe's buffer."""
    reader, writer = os.pipe()
    try:
        with open(writer, "w") as pipe:
            pipe.write(text)
        connection.query(sql.replace("/dev/stdin", f"/dev/fd/{reader}"))
    finally:
        os.close(reader)


def send(connection: Connection, sql: str, burst: Burst, told: Round) -> None:
    number = str(told.numbers[0])
    pieces = [sql] if burst.protocol == "query" else sql.split(NEXT)
    connection.affected.clear()
    for count, piece in enumerate(pieces, 1):
        told.has_sent_all = count == len(pieces)
        if burst.protocol in ("prepared", "bulk"):
            connection.execute(piece, told.numbers)
        elif burst.piped:
            send_piped(connection, piece.replace("?", number), burst.piped.replace("?", number))
        else:
            connection.query(piece.replace("?", number))
    if "max_statement_time" in burst.settings:  # MariaDB 11.8 can then answer so, also without a provider
        told.uncounted = sum(len(told.numbers) - rows for piece, rows in zip(sql.split(NEXT), connection.affected)
                             if piece.startswith("UPDATE book_hot"))


def has_rolled_back(connection: Connection) -> bool:
    """The first ROLLBACK can get the error of a conflict."""
    for _ in range(2):
        with suppress(Failure):
            connection.query("ROLLBACK")
            return True
    return False


def play(node: Node, step: Step) -> Iterator[Round]:
    """Like a careful application, it rolls back after an error, and reconnects if it cannot."""
    burst, connection = step.burst, None
    width = BULK_ROWS if burst.protocol == "bulk" else 1
    try:
        for first in range(burst.first, burst.first + burst.rounds * width, width):
            told, is_set_up = Round(range(first, first + width)), connection is not None
            try:
                if not is_set_up:
                    connection = Connection(node)
                    connection.query(f"SET {burst.settings}")
                    is_set_up = True
                send(connection, step.sql, burst, told)
            except Failure as failure:
                told.error, told.message = failure.args
                is_usable = is_set_up and not told.is_disconnected() and told.error != NEEDS_PREPARE
                if connection and not (is_usable and has_rolled_back(connection)):
                    connection.close()
                    connection = None
            if burst.question and not told.error:
                with suppress(Failure):
                    told.answer = connection.query(burst.question)
            yield told
            time.sleep(burst.pause)
    finally:
        if connection:
            connection.close()
