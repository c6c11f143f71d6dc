"""The permitted differences between a cluster and a single server. The manual has the same list, word for word."""
import re
from pathlib import Path

from .trace import NODES, Point, Trace

MANUAL = Path(__file__).resolve().parents[3] / "docs/reference/single-server.md"
PERMITTED = {
    # servers.sh removes the causes of the first two, so that all that follows from them can be compared.
    "Gaps": "`AUTO_INCREMENT` counts in steps, such as 1, 4, 7, while several nodes insert into the same table. "
            "Without `cluster.transparent`, ids and sequences always count in steps, unless "
            "`wsrep_auto_increment_control` is off.",
    "Row order": "Each node can store the rows of a table without a primary key in its own order. If an `ALTER TABLE` "
                 "numbers those rows, the nodes then sort the table first, and the client gets a warning.",
    "Converted tables": "Lockstep creates a new MyISAM, Aria or MEMORY table in InnoDB instead, so the table behaves "
                        "as InnoDB does.",
    "Other engines": "Lockstep refuses a write to a table outside InnoDB, except in the `mysql` schema and in the "
                     "engines that `wsrep_mode` names. With `cluster.other_engines=keep` it accepts the write, but "
                     "the rows stay on that one node.",
    "Unsafe statements": "A statement that would leave the nodes with different data gets error 1180, and changes "
                         "nothing. The error gives the reason.",
    "Random defaults": "If you add a column whose default calls `RAND()`, the server copies the table. The statement "
                       "therefore counts all rows as affected, and can give a warning about asynchronous replicas.",
    "Unsupported statements": "The server gives error 1235 for XA transactions, for `CREATE TABLE ... SELECT` with "
                              "system versioning, and for a sequence outside InnoDB. Without `cluster.transparent`, "
                              "it also refuses a sequence that has a cache but not `INCREMENT BY 0`.",
    "The server's own state": "Variables, counters, statistics, query plans and logs describe the node to which you "
                              "are connected. So do the lists of sessions, plugins and system tables.",
}
OWN_STATE = re.compile(r"""
    ^(SET\s+STATEMENT\b.*?\bFOR\s+)?(EXPLAIN|DESC(RIBE)?\s+(EXTENDED|SELECT)|ANALYZE\s+(?!TABLE))
  | ^SHOW\s+(\w+\s+){0,2}(STATUS|VARIABLES|PROCESSLIST|PLUGINS|ENGINES|BINLOG|LOGS|PROFILES?|\w+_STATISTICS)\b
  | ^SHOW\s+OPEN\b | \bmysql\.(innodb_\w+_stats|transaction_registry|wsrep_) | \bCONNECTION_ID\b
  | \binformation_schema`?\.`?(innodb_|\w+_(status|variables|statistics)|processlist|\w*plugins|engines|optimizer_trace
                               |key_caches|profiling)
  | \b(table_rows|data_length|index_length|data_free|cardinality)\b
  | @@(\w+\.)?(port|socket|log_error|\w+_(file|basename|index)|\w*dir|\w*gtid\w*|pseudo_thread_id|wsrep_\w+)\b
""", re.I | re.S | re.X)
# Each refusal counts only for a statement of the kind that the manual names: (error's text, statement).
UNSAFE = [
    (r"^Refused", r"\bALTER\b.*\b(DEFAULT|AS)\b.*(UUID|GUID|SYSDATE|USER|_ROLE|CONNECTION_ID|VAL(UE)?\b|RAND|@|\?)"),
    (r"are not replicated like InnoDB", r"\b(ALTER|EXECUTE)\b"),
    (r"temporary", r"\b(RENAME|SEQUENCE|EXCHANGE|LIKE)\b"),
    (r"parameter", r"\b(EXECUTE|EVENT|CALL)\b"),
    (r"versioned by transaction ids", r"\b(SELECT|LOAD|INSERT|REPLACE|DELETE|UPDATE|CALL|EXECUTE|COMMIT)\b"),
    (r"SYSTEM_TIME LIMIT", r"\b(HISTORY|PARTITION|CALL|EXECUTE|COMMIT)\b"),
    (r"binlog_format", r"\bLOAD\b"),
    (r"SET SESSION sql_mode", r"\bSTATEMENT\b"),
    (r"without its options", r"\bCREATE\b.*\b(SELECT|VALUES)\b"),
    (r"DISCARD TABLESPACE", r"\bTABLESPACE\b"),
    (r"written into a sequence", r"\b(INSERT|REPLACE|LOAD)\b"),
    (r"Leave AUTO out", r"\bSYSTEM_TIME\b.*\bAUTO\b"),
    (r"IDENTIFIED for CURRENT_USER", r"\bALTER\b.*\bCURRENT_USER\b"),
    (r"admin does not exist", r"\bWITH\s+ADMIN\b"),
    (r"different duplicates", r"\bALTER\b.*\bIGNORE\b"),
    (r"autocommit", r"\bEXCHANGE\b"),
]


def refusal(sql: str, at: int, trace: Trace, is_transparent: bool = False) -> str | None:
    """The name under which the cluster may refuse that statement, if it has done so."""
    error, message = trace.get(Point(at, "error")), trace.messages.get(at, "")
    if error == ["1180"] and any(re.search(text, message) and re.search(kind, sql, re.I | re.S)
                                 for text, kind in UNSAFE):
        return "Unsafe statements"
    if is_transparent and "INCREMENT BY 0" in message:
        return None
    if error == ["1235"] and re.search(r"(XA|INCREMENT BY 0|sequences|VERSIONING AS SELECT).* Galera", message):
        return "Unsupported statements"
    return None


def difference(sql: str, point: Point, lines: list[str]) -> str | None:
    """The name under which the cluster may differ at that point."""
    is_local_table = point.aspect == NODES + "non-InnoDB table" and "node2: (missing)" in lines
    if is_local_table or point.aspect == NODES + "non-InnoDB rows":
        return "Other engines"
    if point.aspect in ("affected rows", "warnings") and re.search(r"\bALTER\b.*\bRAND\s*\(", sql, re.I | re.S):
        return "Random defaults"
    if point.aspect == "result" and OWN_STATE.search(sql):
        return "The server's own state"
    return None


def in_manual() -> dict[str, str]:
    section = MANUAL.read_text().partition("## Permitted differences")[2].partition("\n## ")[0]
    return dict(re.findall(r"^\| (.+?) \| (.+) \|$", re.sub(r"\[(.*?)\]\(.*?\)", r"\1", section), re.M)[1:])


def as_converted(sql: str) -> str:
    """With InnoDB in place of the storage engines that cluster.other_engines replaces, and a single server does not."""
    return re.sub(r"""(engine\s*=?\s*["'`]?)(MyISAM|Aria|MEMORY|HEAP)\b""", r"\1InnoDB", sql, flags=re.I)


def stand_in(sql: str) -> str:
    """A statement with the only effect that a refused one may have: DDL commits the open transaction."""
    stays_open = re.match(r"XA|INSERT|REPLACE|LOAD|DELETE|UPDATE|CREATE\s+(OR\s+REPLACE\s+)?TEMPORARY", sql, re.I)
    return "DO 0" if stays_open else "COMMIT"
