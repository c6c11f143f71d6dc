"""Judges running nodes after a load. It knows nothing of how they were started."""
import os
import re
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass

import pymysql
from harness.node import query

from . import binlog, integrity
from .books import Books
from .case import Case
from .load import Outcome
from .model import NO, Model, fate_of_failed, told
from .snapshot import Snapshot

FATAL = ("crash", "hang", "left", "down")  # the kinds of finding after which a cluster is of no further use
CRASH = re.compile(r"got signal \d+|Assertion|AddressSanitizer|runtime error:")
LEFT = re.compile(r"Inconsistent by consensus|is inconsistent with group|Inconsistency detected|\[ERROR\] Aborting|"
                  r"The server aborts")
MISMATCH = re.compile(r"DDL at seqno .*, but not on every node")
STALL = re.compile(r"This node is stalled.*")
REPEATED = re.compile(r"Slave SQL: Error '.* on query|mariadbd: Can't find record")  # the next line says it again
IDLE = re.compile(r"^(wsrep \w+ idle|wsrep applier committed|After apply log event|Waiting on empty queue) None|"
                  r"PROCESSLIST")
AT_WORK = re.compile(r"dispatch_command|wsrep::transaction::|Wsrep_\w+_service::")
TRUE_REFUSAL = re.compile(r"sorts no system-versioned table")
UNPATCHED_REFUSAL = re.compile(r"UNLOCK TABLES first|Use SET SESSION in place of SET STATEMENT|Add LOCK=SHARED|"
                               r"without patches cannot sort|Add AUTO_INCREMENT=N|Create the table first, and fill it|"
                               r"Only a node with patches")
UNPURGED = "SHOW GLOBAL STATUS LIKE 'Innodb_history_list_length'"
HANDLER_FRAMES = re.compile(r"my_print_stacktrace|handle_fatal_signal|libc\.so|libstdc")


@dataclass
class Finding:
    kind: str
    summary: str  # without what varies from case to case, so that findings can be grouped
    details: str = ""

    def __str__(self):
        return f"{self.kind}: {self.summary}"


def general(text):
    return re.sub(r"0x[0-9a-f]+|[0-9a-f-]{36}|\d+", "N", re.sub(r"^\S+ +\S+ \d+ \[\w+\] ", "", text)).strip()[:160]


def last_errors(log):
    """The last errors before the node crashed or left, or else before the end of its log."""
    lines = []
    for line in log.splitlines():
        if re.search(r"\[ERROR\]|Assertion|Error_code", line) and not REPEATED.search(line):
            lines.append(re.sub(r" on query. Default database: '\w*'|WSREP: ", "", line).replace("\t", " "))
        if CRASH.search(line) or LEFT.search(line):
            break
    return lines[-3:]


def status(connection):
    return dict(query(connection, "SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_local_state_comment', "
                                  "'wsrep_ready')"))


def differences(kind, nodes, contents):
    """Findings for the objects that the nodes do not agree on. Each content maps an object to lines in any order."""
    for key in sorted(set().union(*contents)):
        lines = [Counter(content.get(key, ["(missing)"])) for content in contents]
        if any(each != lines[0] for each in lines):
            common = lines[0]
            for each in lines:
                common = common & each
            details = [f"{node.name}: {[line[:300] for line in sorted(each - common)[:3]]}"
                       for node, each in zip(nodes, lines)]
            what = "is missing on some nodes" if any(key not in content for content in contents) else "differs"
            yield Finding(kind, f"{key[0]} {what}", "\n".join([" ".join(key), *details]))


def false_refusals(history):
    """A node without patches may refuse what docs/reference/patches.md lists."""
    may_refuse_more = os.environ.get("PATCHES") == "no" or os.environ.get("UNPATCHED_NODES")
    for outcomes in history:
        for outcome in outcomes:
            is_refused = outcome.error == 1180 and outcome.message.startswith(("Refused", "Table 'mysql."))
            if is_refused and may_refuse_more and UNPATCHED_REFUSAL.search(outcome.message):
                continue
            if outcome.step.portable and is_refused and not TRUE_REFUSAL.search(outcome.message):
                yield Finding("refusal", general(outcome.message.partition(". ")[2])[:50], told(outcome))


def idle_nodes(case: Case, history: list[list[Outcome]]) -> Iterator[Finding]:
    """Equal nodes prove nothing if the writes of one of them have nearly all failed."""
    for node in sorted({place["node"] for place in case.sessions}):
        writes = [outcome for place, outcomes in zip(case.sessions, history) if place["node"] == node
                  for outcome in outcomes if outcome.step.tag]
        done = sum(not outcome.error for outcome in writes)
        if done < len(writes) // 5:
            yield Finding("idle", "few writes of a node succeed", f"node{node + 1}: {done} of {len(writes)}")


def self_contradictions(node, connection, may_have_orphans):
    """A full-text index that the node reports as damaged must be whole after the statement that it names."""
    faults = list(integrity.index_faults(connection))
    advice = query(connection, "SHOW GLOBAL STATUS LIKE 'lockstep_fulltext_repair'") if faults else []
    if advice and advice[0][1]:
        for sql in filter(str.strip, advice[0][1].split(";")):
            query(connection, sql)
        faults = list(integrity.index_faults(connection))
    for kind, found in (("index", faults), ("orphan", [] if may_have_orphans else integrity.orphans(connection)),
                        ("doubled", integrity.doubled_rows(connection))):
        for summary, details in found:
            yield Finding(kind, summary, f"{node.name}: {details}")


def has_skipped_checks(history):
    return any(re.search(r"foreign_key_checks ?= ?0", outcome.step.sql)
               and (not outcome.error or fate_of_failed(outcome) != NO)
               for outcomes in history for outcome in outcomes)


class Oracle:
    """Make it before the load, since it notes where the error logs and binary logs end."""

    def __init__(self, nodes, timeout):
        self.nodes, self.timeout = nodes, timeout
        self.log_starts = [node.log_size() for node in nodes]
        self.binlog_starts = []
        for node in nodes:
            with node.connect(timeout) as connection:
                self.binlog_starts.append(query(connection, "SHOW MASTER STATUS"))

    def restarted(self, node):
        """An SST or a power cut may have replaced its binary log."""
        with node.connect(self.timeout) as connection:
            self.binlog_starts[self.nodes.index(node)] = query(connection, "SHOW MASTER STATUS")

    def check(self, history, has_ended=True):
        """The findings, gravest first. has_ended is the result of Load.run()."""
        if has_ended and not self.is_broken():
            try:
                findings = list(self.compare(history))
                return list(self.casualties()) or findings
            except pymysql.Error as exception:
                return list(self.casualties()) or [self.hang(history, f"the oracle got {exception}")]
        return list(self.casualties()) or [self.hang(history, f"no statement has ended for {self.timeout} s")]

    def logs(self):
        return [(node, node.log_since(start)) for node, start in zip(self.nodes, self.log_starts)]

    def is_broken(self):
        return any(CRASH.search(log) or LEFT.search(log) for _, log in self.logs())

    def casualties(self):
        """Nodes that have crashed or left the cluster, by their error logs."""
        if any(CRASH.search(log) for _, log in self.logs()):
            time.sleep(3)  # for the stack trace
        errors = [f"{node.name}: {line[:600]}" for node, log in self.logs() for line in last_errors(log)]
        for node, log in self.logs():
            if CRASH.search(log):
                frames = [line for line in log.splitlines() if re.search(r"\[0x[0-9a-f]+\]$", line)
                          and not HANDLER_FRAMES.search(line)]
                names = re.findall(r"\((\w+)\+", "\n".join(frames))
                assertion = re.search(r"Assertion.*", log)
                summary = general(assertion[0]) if assertion else f"{CRASH.search(log)[0]} in {' '.join(names[:2])}"
                yield Finding("crash", summary, "\n".join([node.name, *errors, *frames[:16]]))
        for node, log in self.logs():
            if LEFT.search(log):
                coded = sorted((line for line in errors if "Error_code" in line),
                               key=lambda line: ("Ignoring" not in line, line.split()[1:3]))
                numbers = (re.findall(r"Error_code: (\d+)", "".join(coded[-1:]))
                           or re.findall(r"(?:error code:|errno:|\(error) (\d+)", "".join(errors)))
                cause = f"after error {numbers[-1]}" if numbers else "without an error"
                yield Finding("left", f"a node has left {cause}", "\n".join([node.name, *errors]))
                return

    def hang(self, history, reason):
        details, states = [reason], set()
        details += [f"waits: s{outcomes[-1].step.session} {outcomes[-1].step.sql[:200]}"
                    for outcomes in history if outcomes and not outcomes[-1].has_ended]
        for node, log in self.logs():
            try:
                with node.connect(self.timeout) as connection:
                    state = status(connection)
                    if state["wsrep_ready"] != "ON":
                        return Finding("left", f"a node is {state['wsrep_local_state_comment']}",
                                       f"{node.name}\n{log[-2000:]}")
                    details += [f"{node.name} reports: {line}" for line in STALL.findall(log)[-1:]]
                    for _, user, _, _, command, _, doing, sql, *_ in query(connection, "SHOW FULL PROCESSLIST"):
                        if (doing or sql) and not IDLE.search(f"{doing} {sql or None}"):
                            states.add(general(doing or command))
                            details.append(f"{node.name}: {user}, {command}, {doing}: {(sql or '')[:200]}")
            except pymysql.Error as exception:
                states.add("no answer")
                details.append(f"{node.name}: {exception}")
        details += [f"{node.name} thread: {stack}" for node in self.nodes for stack in node.stacks()
                    if AT_WORK.search(stack)]
        return Finding("hang", ", ".join(sorted(states)) or "a client waits for an idle server", "\n".join(details))

    def settle(self, connections):
        """Waits until the sessions' streams are rolled back and DDL that has outlived its client is applied.

        Returns the most fragments that a node keeps, or None if the nodes have not reached the same seqno."""
        deadline = time.monotonic() + self.timeout
        for connection in connections:
            query(connection, "SET wsrep_sync_wait = 15, time_zone = '+00:00'")
        while True:
            places = set()
            for connection in connections * 2:
                places.add(query(connection, "SELECT COUNT(*), (SELECT variable_value FROM information_schema."
                                             "global_status WHERE variable_name = 'wsrep_last_committed') "
                                             "FROM mysql.wsrep_streaming_log")[0])
            is_at_rest = len({seqno for _, seqno in places}) == 1
            fragments = max(int(count) for count, _ in places) if is_at_rest else None
            if fragments == 0 or time.monotonic() > deadline or self.is_broken():
                return fragments
            time.sleep(0.2)

    def inequalities(self, snapshots: list[Snapshot]) -> Iterator[Finding]:
        for kind in ("definitions", "accounts", "rows"):
            yield from differences(kind, self.nodes, [getattr(snapshot, kind) for snapshot in snapshots])

    def compare_contents(self) -> list[Finding]:
        """Checks only that the nodes are equal. No statement may be running."""
        with ExitStack() as stack:
            connections = [stack.enter_context(node.connect(self.timeout)) for node in self.nodes]
            self.settle(connections)
            return list(self.inequalities([Snapshot(connection) for connection in connections]))

    def unpurged(self) -> Iterator[Finding]:
        """Waits until InnoDB has purged all old versions of rows, which a forgotten read view would prevent."""
        deadline = time.monotonic() + self.timeout
        for node in self.nodes:
            with node.connect(self.timeout) as connection:
                while (length := query(connection, UNPURGED)[0][1]) != "0":
                    if time.monotonic() > deadline:
                        yield Finding("purge", "a node keeps old versions of rows", f"{node.name}: {length}")
                        break
                    time.sleep(0.2)

    def compare(self, history):
        with ExitStack() as stack:
            connections = [stack.enter_context(node.connect(self.timeout)) for node in self.nodes]
            fragments = self.settle(connections)
            if fragments is None:
                yield Finding("hang", "the nodes do not come to rest")
                return
            snapshots = [Snapshot(connection) for connection in connections]
            contradictions = [finding for node, connection in zip(self.nodes, connections)
                              for finding in self_contradictions(node, connection, has_skipped_checks(history))]
        yield from self.inequalities(snapshots)
        for summary, details in Model(history).violations(snapshots[0]):
            yield Finding("effect", summary, details)
        for summary, details in Books(history, snapshots[0].marks).violations():
            yield Finding("books", summary, details)
        yield from contradictions
        for node, start in zip(self.nodes, self.binlog_starts):
            if start:
                yield from self.verify_binlog(node, *start[0][:2])
        mismatches = sorted({line for _, log in self.logs() for line in MISMATCH.findall(log)})
        if mismatches:
            yield Finding("mismatch", "DDL has failed on some nodes only", "\n".join(mismatches))
        if fragments:
            yield Finding("hang", "the nodes keep fragments of a stream")
        yield from false_refusals(history)

    def verify_binlog(self, node, file, position):
        try:
            binlog.dump(node, file, position)
        except binlog.Unreadable as error:
            yield Finding("binlog", general(str(error).partition("\n")[0]), f"{node.name}: {str(error)[:600]}")
