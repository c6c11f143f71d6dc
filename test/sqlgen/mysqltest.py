"""Reads the SQL of MariaDB's test files, without a server and without executing any of their commands.

It follows source, delimiter, let, eval, if and while as far as their values are literal. All other commands are
dropped, so the statements of all connections form one session. Bytes that are not UTF-8 become surrogates.
"""
import itertools
import operator
import re
from collections.abc import Iterator
from pathlib import Path

from .case import Case, Step

HOMES = (Path("/usr/share/mariadb/mariadb-test"), Path("/usr/share/mysql/mysql-test"))
SUITES = ("main", "innodb", "versioning", "roles", "gcol", "sql_sequence", "compat/oracle")
MOST_STATEMENTS, MOST_TURNS, MOST_DEPTH = 2500, 12, 8

WITH_TEXT = ("perl", "write_file", "append_file")  # the lines up to a terminator belong to the command
WITH_SQL = ("eval", "evalp", "send", "send_eval", "query", "query_vertical", "query_horizontal")
DROPPED = re.compile(r"\w+_\w+|chmod|connect|connection|die|disconnect|echo|end|error|exec|execw|exit|mkdir|ping|reap|"
                     r"require|result|rmdir|skip|sleep|system")  # no statement begins with a word that has a "_"
# These only check, await or restart the server of MariaDB's own harness.
HARNESS = re.compile(r"(^|/)(have_|not_|wait_|rpl_|show_|search_|master-slave|\w*_mysqld|\w*count_sessions)[^/]*$")
# SQL that acts on one server or on its machine, and not on the data.
LEFT_OUT = re.compile(r"""
    \b(OUTFILE|DUMPFILE|SONAME|SHUTDOWN|KILL|(UN)?INSTALL|(DATA|INDEX)\s+DIRECTORY|(DISCARD|IMPORT)\s+TABLESPACE)\b
  | \b(CHANGE|START|STOP|RESET)\s+(ALL\s+)?(MASTER|SLAVE|REPLICA) | ^BINLOG\b | \bCONNECTION\s*=?\s*['"]
  | \b(SLEEP|BENCHMARK|MASTER_\w+_WAIT)\s*\( | \b(debug_sync|debug_dbug|max_statement_time|max_session_mem_used)\b
  | \bmtr\. | \bSET\b.*\bGLOBAL\b | \b(sql_log_bin|binlog_format|wsrep_on|wait_timeout)\s*=
  | ^USE\s+`?mysql\b | ^(INSERT|REPLACE|UPDATE|DELETE|TRUNCATE|ALTER|DROP|RENAME|CREATE)\b[^(]*\bmysql`?\s*\.
""", re.I | re.S | re.X)
QUOTED = r"""'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|`[^`]*`"""
BLANK = re.compile(r"(?:\s+|#[^\n]*)*")
BLOCK = re.compile(rf"(?:--\s*)?(if|while)\s*\(((?:{QUOTED}|[^;{{'\"`])*)\)\s*(?:#[^\n]*\s*)*{{", re.I | re.S)
RELATIONS = {"==": operator.eq, "!=": operator.ne, "<=": operator.le, ">=": operator.ge, "<": operator.lt,
             ">": operator.gt}


def home() -> Path:
    for path in HOMES:
        if (path / "main").is_dir():
            return path
    raise FileNotFoundError(f"MariaDB's tests are not in {HOMES[0]} or {HOMES[1]}: install mariadb-test")


def find(pattern: str) -> dict[str, Path]:
    """The files of SUITE, SUITE.NAME (with wildcards), "all" or a path, by their names."""
    if Path(pattern).is_file():
        return {Path(pattern).stem: Path(pattern)}
    if pattern == "all":
        return {name: path for suite in SUITES for name, path in find(suite).items()}
    suite, _, name = pattern.partition(".")
    folder = home() / ("main" if suite == "main" else f"suite/{suite}")
    paths = sorted(folder.rglob(f"{name or '*'}.test"))
    if not paths:
        raise FileNotFoundError(f"'{pattern}' is no file, and names no test in {home()}")
    return {f"{suite}.{path.stem}": path for path in paths}


class Source:
    """A file and a position in it."""

    def __init__(self, path: Path) -> None:
        self.path, self.at = path, 0
        self.text = path.read_bytes().decode("utf-8", "surrogateescape")

    def take(self, pattern: re.Pattern) -> re.Match | None:
        found = pattern.match(self.text, self.at)
        if found:
            self.at = found.end()
        return found

    def until(self, end: str, skipping: str = "(?!)") -> str:
        start = self.at
        for found in re.compile(f"(?P<end>{end})|{skipping}", re.S | re.M).finditer(self.text, start):
            if found["end"] is not None:
                self.at = found.end()
                return self.text[start:found.start()]
        self.at = len(self.text)
        return self.text[start:]


class Reader:
    def __init__(self, variables: dict[str, str]) -> None:
        self.variables: dict[str, str | None] = dict(variables)  # None: only a server could tell
        self.delimiter = ";"

    def expand(self, text: str, unset: str | None = None) -> str | None:
        """The text with the values of its variables, or None if one is unknown."""
        parts = re.split(r'(\\[$\\"]|\$\w+)', text)
        parts[1::2] = [part[1] if part[0] == "\\" else self.variables.get(part[1:], unset) for part in parts[1::2]]
        return None if None in parts else "".join(parts)

    def holds(self, condition: str) -> bool:
        text = None if "`" in condition else self.expand(condition.strip(), unset="")
        if text is None:
            return False
        if relation := re.fullmatch(r"(.*?)(==|!=|<=|>=|<|>)(.*)", text):
            sides = [side.strip(" '\"") for side in (relation[1], relation[3])]
            are_numbers = all(re.fullmatch(r"-?\d+", side) for side in sides)
            return RELATIONS[relation[2]](*(map(int, sides) if are_numbers else sides))
        return (text.lstrip("! ") in ("", "0")) == text.startswith("!")

    def assign(self, word: str, argument: str) -> None:
        name, _, value = (part.strip() for part in argument.lstrip("$").partition("="))
        if word == "let":
            self.variables[name] = None if value.startswith(("`", "query_get_value")) else self.expand(value)
        elif re.fullmatch(r"-?\d+", old := self.variables.get(name) or ""):
            self.variables[name] = str(int(old) + (1 if word == "inc" else -1))

    def include(self, source: Source, argument: str, depth: int) -> Iterator[str]:
        name = self.expand(argument.rstrip(";"))
        if name and depth < MOST_DEPTH and not HARNESS.search(name):
            for folder in (source.path.parent, *HOMES):
                if (folder / name).is_file():
                    yield from self.block(Source(folder / name), depth + 1)
                    return

    def command(self, source: Source, depth: int, is_active: bool) -> Iterator[str]:
        is_line = bool(source.take(re.compile("--")))
        text = (source.until("\n") if is_line else source.until(re.escape(self.delimiter), QUOTED)).strip()
        word = re.split(r"\W", text, maxsplit=1)[0].lower()
        argument = text[len(word):].strip()
        if word in WITH_TEXT:
            terminator = argument.split()[word != "perl":] or ["EOF"]
            source.until(rf"^\s*{re.escape(terminator[0])}")
        elif word == "delimiter":
            self.delimiter = argument or self.delimiter
        elif not is_active:
            return
        elif word in ("let", "inc", "dec"):
            self.assign(word, argument)
        elif word == "source":
            yield from self.include(source, argument, depth)
        elif word in WITH_SQL:
            yield (self.expand(argument) or "") if "eval" in word else argument
        elif not is_line and not DROPPED.fullmatch(word):
            yield text

    def block(self, source: Source, depth: int = 0, is_active: bool = True) -> Iterator[str]:
        """The statements up to the closing brace, or to the end of the file."""
        while source.take(BLANK) and not source.take(re.compile(r"}|\Z")):
            head = source.take(BLOCK)
            if not head:
                yield from self.command(source, depth, is_active)
                continue
            for _ in range(MOST_TURNS if head[1].lower() == "while" else 1):
                source.at = head.end()
                is_taken = is_active and self.holds(head[2])
                yield from self.block(source, depth, is_taken)
                if not is_taken:
                    break


def statements(path: Path, by_transaction: bool = False) -> Iterator[str]:
    """All SQL of a file, also what must not be run. by_transaction chooses the variant of the suite "versioning"."""
    variant = "MTR_COMBINATION_TRX_ID" if by_transaction else "MTR_COMBINATION_TIMESTAMP"
    return filter(None, Reader({variant: "1"}).block(Source(path)))


def case(name: str, path: Path, binlog: bool) -> Case:
    """The statements that a cluster can be given. As in MariaDB's harness, the client begins with latin1."""
    usable = (sql for sql in statements(path, by_transaction=binlog) if not LEFT_OUT.search(sql))
    data = f"{home()}/std_data/"
    steps = [Step(0, sql.replace("../../std_data/", data), wait=True)
             for sql in itertools.islice(usable, MOST_STATEMENTS)]
    return Case(name, [], binlog, ["SET NAMES latin1"], [{"node": 0, "user": None}], steps)
