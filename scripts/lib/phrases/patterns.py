"""Finds the patterns that tests and scripts search for in logs and in the output of programs."""
import ast
import re
from collections.abc import Iterator
from dataclasses import dataclass

from . import shell
from .shell import VARIABLE, Command


@dataclass(frozen=True)
class Search:
    """How a pattern is used."""
    syntax: str  # E, G or F, as grep's options: extended, basic or fixed
    ignore_case: bool = False
    in_log: bool = False  # certainly a message; any other search may be for the test's own data


@dataclass(frozen=True)
class Pattern:
    line: int
    text: str
    search: Search


# Function name -> position of the argument (from 1) -> its use.
Searchers = dict[str, dict[int, Search]]
LOG = Search("E", ignore_case=True, in_log=True)
LOG_SEARCHERS: Searchers = {"log_says": {2: LOG}, "log_adds": {2: LOG}}
REFERENCE = re.compile(f"{VARIABLE}(\\w*){VARIABLE}")


def grep_patterns(arguments: list[str]) -> Iterator[tuple[str, Search]]:
    flags, given = "", []
    words = iter(arguments)
    for word in words:
        if word in ("-A", "-B", "-C", "-m"):
            next(words, "")
        elif word in ("-e", "--"):
            given.append(next(words, ""))
        elif word.startswith("-"):
            flags += "" if word.startswith("--") else word
        else:
            given = given or [word]
            break
    syntax = "F" if "F" in flags else "E" if "E" in flags or "P" in flags else "G"
    for text in given:
        yield text, Search(syntax, "i" in flags)


def searches(command: Command, searchers: Searchers) -> Iterator[tuple[str, Search]]:
    """A searcher may be any word of the command, because expect, must and wait_until run their arguments."""
    for i, word in enumerate(command.words):
        arguments = command.words[i + 1:]
        if word == "grep":
            yield from grep_patterns(arguments)
        elif word == "sed" and arguments[:1] == ["-n"] and len(arguments) > 1:
            if match := re.match(r"s/((?:\\.|[^/])*)/.*/p$", arguments[1]):
                yield match[1], Search("G")
        for position, search in searchers.get(word, {}).items():
            if position <= len(arguments):
                yield arguments[position - 1], search


class Script:
    def __init__(self, text: str, inherited: Searchers) -> None:
        self.commands = shell.commands(text)
        self.searchers = {name: dict(uses) for name, uses in inherited.items()}
        self.values: dict[tuple[str, str], list[str]] = {}  # by function and variable
        for command in self.commands:
            self.note_assignments(command)
        while self.find_searchers():
            pass

    def note_assignments(self, command: Command) -> None:
        words = [word for word in command.words if word not in ("{", "do", "then", "else", "local")]
        if words[:1] == ["for"] and words[2:3] == ["in"]:
            self.values.setdefault((command.function, words[1]), []).extend(words[3:])
        for word in words:
            if match := re.fullmatch(r"(\w+)=(.*)", word, re.S):
                self.values.setdefault((command.function, match[1]), []).append(match[2])
            elif "local" not in command.words:
                break

    def resolve(self, text: str, function: str, depth: int = 3) -> list[str]:
        """The text with each value that the script assigns to its variables."""
        for match in REFERENCE.finditer(text):
            values = self.values.get((function, match[1])) or self.values.get(("", match[1]))
            if values and depth:
                texts = [text.replace(match[0], value) for value in dict.fromkeys(values)]
                return [result for each in texts for result in self.resolve(each, function, depth - 1)]
        return [text]

    def find_searchers(self) -> bool:
        """A function that puts an argument into a pattern is a searcher too. True if there is a new one."""
        grown = False
        for command in self.commands:
            for text, search in list(searches(command, self.searchers)) if command.function else []:
                for name in REFERENCE.findall(" ".join(self.resolve(text, command.function))):
                    if name.isdigit() and int(name) not in self.searchers.setdefault(command.function, {}):
                        self.searchers[command.function][int(name)] = search
                        grown = True
        return grown

    def patterns(self) -> Iterator[Pattern]:
        for command in self.commands:
            for text, search in searches(command, self.searchers):
                for resolved in self.resolve(text, command.function):
                    yield Pattern(command.line, resolved, search)

    def data(self) -> str:
        """What the script may send itself: its words, without patterns, assignments and descriptions."""
        found = []
        for command in self.commands:
            patterns = [text for text, _ in searches(command, self.searchers)]
            for before, word in zip([""] + command.words, command.words):
                if word not in patterns and not before.startswith("expect") and not re.match(r"\w+=", word):
                    found.append(word)
        return "\n".join(found)


def python_patterns(text: str) -> Iterator[Pattern]:
    """Constants in `"text" in x`, `x.count("text")`, `x.find("text")` and re.search, re.findall."""
    for node in ast.walk(ast.parse(text)):
        searched, syntax = None, "F"
        if isinstance(node, ast.Compare) and isinstance(node.ops[0], (ast.In, ast.NotIn)):
            searched = node.left
        elif isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.args:
            if node.func.attr in ("count", "find", "search", "findall"):
                searched, syntax = node.args[0], "F" if node.func.attr in ("count", "find") else "E"
        if isinstance(searched, ast.Constant) and isinstance(searched.value, str):
            yield Pattern(searched.lineno, searched.value, Search(syntax))


def c_patterns(text: str) -> Iterator[Pattern]:
    """Only phrases that must be absent: a unit test that misses a phrase fails within seconds by itself."""
    for match in re.finditer(r'assert_(?:null|false)\(\s*\w+\([^;"]*"((?:\\.|[^"\\])*)"\)\);', text):
        if re.match(r"\w+\(\s*\w*(strstr|said|says|logged|told|log_has)", match[0]):
            yield Pattern(text.count("\n", 0, match.start()) + 1, match[1], Search("F"))
