"""Reads the transactions of a node's binary log, and checks them alone and against those of another node."""
import os
import re
import subprocess
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field

from harness.node import Node

from .actor import SEQUENCE
from .case import DATABASE

DOMAIN = 7  # wsrep_gtid_domain_id
SOURCE_DOMAIN = 3  # of the plain server that a node follows
TAG = 10**18  # docs/reference/single-sync.md, "With a binary log"
UNREPLICATED = 2 * TAG
HEADER = re.compile(r"^#\d{6} +[\d:]+ server id \d+ +end_log_pos \d+ (?:CRC32 \w+ )?\t", re.MULTILINE)
SESSION_STATE = re.compile(r"^(?:use |SET (?!PASSWORD|DEFAULT ROLE|STATEMENT)|/\*M?!).*/\*!\*/;\n", re.MULTILINE)
# Each server stores a sequence's next value with its own auto_increment_offset, and logs that.
SEQUENCE_ROW = re.compile(rf"INSERT INTO `{DATABASE}`.`({SEQUENCE}|\w+_ids)`")
Fault = tuple[str, str]  # summary and details


class Unreadable(Exception):
    pass


@dataclass
class Transaction:
    domain: int
    server: int
    number: int
    is_whole: bool = False  # a crash can cut off the last one of a file, and a replica then rolls it back
    xid: int | None = None
    statements: list[str] = field(default_factory=list)
    rows: list[str] = field(default_factory=list)

    def __str__(self) -> str:
        return (f"{self.domain}-{self.server}-{self.number} Xid {self.xid} {str(self.statements)[:300]} "
                f"{len(self.rows)} rows {str(self.rows[:1])[:200]}")

    @property
    def seqno(self) -> int | None:
        return None if self.xid is None else self.xid % TAG

    @property
    def verbs(self) -> list[str]:
        """The origin logs a statement as its client sent it, and the other nodes as it was replicated."""
        return [re.sub(r"^(SET STATEMENT .*? FOR )*", "", sql).split()[0].upper() for sql in self.statements]


def position_of(text: str, is_ours: bool) -> list[str]:
    """The GTIDs of a position that are in the cluster's domain, or those that are not."""
    return [gtid for gtid in text.split(",") if gtid and gtid.startswith(f"{DOMAIN}-") == is_ours]


def dump(node: Node, file: str, position: int, *flags: str) -> str:
    """Reads through the server, which alone can decrypt the log."""
    address = [f"--{name.replace('unix_', '')}={value}" for name, value in node.address.items()]
    result = subprocess.run(
        ["mariadb-binlog", "--no-defaults", "--read-from-remote-server", *address, f"--user={node.user}",
         "--verify-binlog-checksum", "--to-last-log", f"--start-position={position}", *flags, file],
        env={**os.environ, "MYSQL_PWD": node.password}, capture_output=True, encoding="latin1")
    if result.returncode or "ERROR" in result.stderr:
        raise Unreadable(result.stderr)
    return result.stdout


def parse(text: str) -> list[Transaction]:
    transactions: list[Transaction] = []
    for event in HEADER.split(text)[1:]:
        head, _, body = event.partition("\n")
        if gtid := re.match(r"GTID (\d+)-(\d+)-(\d+)", head):
            transactions.append(Transaction(*map(int, gtid.groups()), is_whole="START TRANSACTION" not in body))
        elif xid := re.match(r"Xid = (\d+)", head):
            transactions[-1].xid, transactions[-1].is_whole = int(xid[1]), True
        elif head.startswith("Query"):
            sql = SESSION_STATE.sub("", body).partition("\n/*!*/;")[0].strip()
            if sql in ("COMMIT", "ROLLBACK"):
                transactions[-1].is_whole = True
            elif not sql.startswith(("SAVEPOINT", "ROLLBACK TO")):
                transactions[-1].statements.append(sql)
        elif re.match(r"(Write|Update|Delete)_rows", head):
            lines = "".join(re.findall(r"^###( .*)", body, re.MULTILINE))
            rows = re.split(rf" (?=(?:INSERT INTO|UPDATE|DELETE FROM) `{DATABASE})", lines)[1:]
            transactions[-1].rows += [row for row in rows if not SEQUENCE_ROW.match(row)]
    return [transaction for transaction in transactions if transaction.is_whole]


def read(node: Node, file: str, position: int) -> list[Transaction]:
    """The order of the GTIDs is left to order_faults()."""
    return parse(dump(node, file, position, "--base64-output=decode-rows", "--verbose",
                      "--loose-skip-gtid-strict-mode"))  # MariaDB 10.5 lacks it


def replicated(log: list[Transaction]) -> list[Transaction]:
    return [transaction for transaction in log if transaction.domain == DOMAIN]


def order_faults(log: list[Transaction], purged: int) -> Iterator[Fault]:
    """GTIDs and seqnos only rise, so no transaction is there twice. purged: the last GTID's number before the log."""
    ours = replicated(log)
    if ours and ours[0].number <= purged:
        yield "a purged transaction is logged again", f"{ours[0]}\nthe purged files end with number {purged}"
    for earlier, later in zip(ours, ours[1:]):
        if later.number <= earlier.number:
            yield "a GTID repeats or goes back", f"{earlier}\n{later}"
    ours = [transaction for transaction in log if transaction.xid is not None and transaction.xid < UNREPLICATED]
    for earlier, later in zip(ours, ours[1:]):
        if later.seqno <= earlier.seqno:
            yield "a seqno repeats or goes back", f"{earlier}\n{later}"


def xid_faults(log: list[Transaction], seqnos: range, offsets: set[int]) -> Iterator[Fault]:
    """offsets: what the node's settings allow it to add to a seqno."""
    for transaction in log:
        if transaction.xid is None:
            continue
        if transaction.domain not in (DOMAIN, SOURCE_DOMAIN):
            if transaction.xid < UNREPLICATED:
                yield "an unreplicated Xid can be taken for a seqno", str(transaction)
        elif not any(transaction.xid - offset in seqnos for offset in offsets):
            yield "an Xid is not the seqno", f"{transaction}\nthe seqnos are {seqnos}, plus one of {offsets}"


def differences(log: list[Transaction], model: list[Transaction], is_partial: bool) -> Iterator[Fault]:
    """A partial log may begin later than its model, but lacks nothing from there on.

    The server may log a transaction on its origin alone if that has only savepoints, or values of a sequence."""
    ours, theirs = ({(each.server, each.number): each for each in replicated(either) if each.rows or each.statements}
                    for either in (log, model))
    first = min((number for _, number in ours), default=0) if is_partial else 0
    for gtid in sorted({*ours, *theirs}, key=lambda gtid: gtid[1]):
        one, other = ours.get(gtid), theirs.get(gtid)
        if not one or not other:
            if gtid[1] >= first:
                yield "a transaction is missing on some nodes", f"{one}\n{other}"
        elif one.seqno != other.seqno:
            yield "a GTID has different seqnos", f"{one}\n{other}"
        elif one.verbs != other.verbs:
            yield "a GTID has different statements", f"{one}\n{other}"
        elif (rows := Counter(one.rows)) != (others := Counter(other.rows)):
            yield "a GTID has different rows", (f"{one}\n{other}\n{str(list(rows - others))[:600]}\n"
                                                f"{str(list(others - rows))[:600]}")
