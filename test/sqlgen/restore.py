"""Compares a restored server with a node.

As a program, the halves of the cluster test restore_sqlgen: `load SEED DIR...` and `compare DIR...`, for nodes'
directories.
"""
import os
import sys
from pathlib import Path

from harness.node import Node, query

from . import generate, load
from .case import DATABASE, FIRED
from .oracle import Finding, Oracle, differences, self_contradictions
from .snapshot import Snapshot

TIMEOUT = 60
STEPS = 300


def run_case(nodes, seed):
    case = generate.generate(seed, nodes=len(nodes), steps=STEPS)
    if "streaming" in case.features:  # the server's faults in known.py would end the run
        case = generate.generate(seed, nodes=len(nodes), steps=STEPS, without=["savepoints", "next_values", "sequence"])
    load.clear(nodes, TIMEOUT)
    oracle = Oracle(nodes, TIMEOUT)
    load.set_up(nodes, case, TIMEOUT)
    work = load.Load(nodes, case)
    has_ended = work.run(TIMEOUT, oracle.is_broken)
    return oracle.check(work.history(), has_ended)


def read(node):
    with node.connect(TIMEOUT) as connection:
        query(connection, "SET wsrep_sync_wait = 15, time_zone = '+00:00'")
        return Snapshot(connection)


def compare(nodes):
    snapshots = [read(node) for node in nodes]
    return [finding for kind in ("definitions", "accounts", "rows")
            for finding in differences(kind, nodes, [getattr(snapshot, kind) for snapshot in snapshots])]


def check(node: Node, restored: Node) -> list[Finding]:
    """Beside the comparison: its indexes are whole, and no event that has run once would run again."""
    findings = compare([node, restored])
    with restored.connect(TIMEOUT) as connection:
        findings += self_contradictions(restored, connection, may_have_orphans=True)
        if query(connection, f"SHOW TABLES FROM {DATABASE} LIKE '{FIRED}'"):
            names = query(connection, f"SELECT name FROM mysql.event JOIN {DATABASE}.{FIRED} ON BINARY name = event "
                                      "WHERE execute_at IS NOT NULL AND status = 'ENABLED'")
            findings += [Finding("event", "a finished one is enabled", name) for name, in names]
    return findings


def nodes_in(directories):
    return [Node(Path(path).name, {"unix_socket": f"{path}/sock"}, password=os.environ.get("MYSQL_PWD", ""),
                 error_log=f"{path}/error.log") for path in directories]


def main(action, *rest):
    findings = run_case(nodes_in(rest[1:]), int(rest[0])) if action == "load" else compare(nodes_in(rest))
    for finding in findings:
        print(finding, finding.details, sep="\n")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
