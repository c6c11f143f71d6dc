"""Ends a session in one of the ways that clients do, and sees whether its node counts a loss."""
import time
from dataclasses import dataclass
from typing import Any

from harness.node import Node, query

ENDS = ("quit", "exit", "reset", "kill")
COM_RESET_CONNECTION = 31


@dataclass
class Leaving:
    can_commit: bool  # its node commits for a client that ends in this way
    is_counted: bool  # as a loss


def variable(connection: Any, name: str) -> str:
    """Empty with another provider, whose losses then count as unreported."""
    return "".join(value for _, value in query(connection, f"SHOW GLOBAL STATUS LIKE 'lockstep_{name}'"))


def leave(node: Node, connection: Any, end: str) -> Leaving:
    """Returns when the server has ended the session."""
    with node.connect() as watcher:
        before, number = variable(watcher, "converted_rollbacks"), connection.thread_id()
        if end == "reset":
            connection._execute_command(COM_RESET_CONNECTION, b"")
            connection._read_packet()
        elif end == "kill":
            query(watcher, f"KILL {number}")
        if end == "quit":
            connection.close()
        else:
            connection._force_close()
        while query(watcher, f"SELECT 1 FROM information_schema.processlist WHERE id = {number}"):
            time.sleep(0.01)
        has_patches = variable(watcher, "server_mode") != "unpatched"
        return Leaving(end == "quit" or (has_patches and end != "kill"),
                       variable(watcher, "converted_rollbacks") != before)
