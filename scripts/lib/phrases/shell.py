"""Splits a shell script into simple commands and their words, without running it.

This is enough of bash's grammar to find the arguments of a call. Quotes are removed. An expansion becomes
VARIABLE + name + VARIABLE in the word, with an empty name if it is not a plain variable."""
import re
from dataclasses import dataclass, field

VARIABLE = "\x01"
UNKNOWN = VARIABLE * 2
FUNCTION = re.compile(r"([ \t]*)(\w+)\(\) *[{(]")
HERE_DOCUMENT = re.compile(r"<<-? *(['\"]?)(\w+)\1")
NAME = re.compile(r"\$(?:(\d|[A-Za-z_]\w*)|\{(\w+)\}|[?!#$*@])")


@dataclass
class Command:
    line: int
    function: str  # the one that it stands in, or ""
    words: list[str] = field(default_factory=list)


def function_of_each_line(lines: list[str]) -> list[str]:
    """A definition ends on its own line, or at the closing brace that has its indentation."""
    names: list[str] = []
    open_ones: list[tuple[str, str]] = []
    for line in lines:
        match = FUNCTION.match(line)
        if match and not re.search(r"; *[})]( +#.*)?$", line):
            open_ones.append((match[1], match[2]))
        names.append(match[2] if match else open_ones[-1][1] if open_ones else "")
        if open_ones and re.match(open_ones[-1][0] + r"[})]", line):
            open_ones.pop()
    return names


class Lexer:
    def __init__(self, text: str) -> None:
        self.text = text
        self.at = 0
        self.functions = function_of_each_line(text.split("\n"))
        self.here_ends: list[str] = []
        self.commands: list[Command] = []

    def peek(self, prefix: str) -> bool:
        return self.text.startswith(prefix, self.at)

    def skip_past(self, end: str) -> str:
        start = self.at
        found = self.text.find(end, start)
        found = len(self.text) if found < 0 else found
        self.at = found + len(end)
        return self.text[start:found]

    def expansion(self) -> str:
        if self.peek("$("):
            self.at += 2
            self.script(nested=True)
            return UNKNOWN
        if match := NAME.match(self.text, self.at):
            self.at = match.end()
            return VARIABLE + (match[1] or match[2] or "") + VARIABLE
        if not self.peek("${"):
            self.at += 1
            return "$"
        self.at += 2
        while self.at < len(self.text) and not self.peek("}"):
            if self.peek("$"):
                self.expansion()
            else:
                self.at += 1
        self.at += 1
        return UNKNOWN

    def double_quoted(self) -> str:
        text = ""
        while self.at < len(self.text) and not self.peek('"'):
            if self.peek("$"):
                text += self.expansion()
                continue
            if self.peek("\\") and self.text[self.at + 1:self.at + 2] in '"\\$`\n':
                self.at += 1
            text += self.text[self.at:self.at + 1]
            self.at += 1
        self.at += 1
        return text

    def word(self) -> str:
        text = ""
        while self.at < len(self.text) and self.text[self.at] not in " \t\n;|&()<>":
            if self.peek("$") and not self.peek("$'"):
                text += self.expansion()
                continue
            self.at += self.peek("$")
            char = self.text[self.at]
            self.at += 1
            if char == "'":
                text += self.skip_past("'")
            elif char == '"':
                text += self.double_quoted()
            elif char == "\\":
                text += self.text[self.at:self.at + 1].strip("\n")
                self.at += 1
            else:
                text += char
        return text

    def script(self, nested: bool = False) -> None:
        command = None
        depth = 0
        while self.at < len(self.text):
            char = self.text[self.at]
            if self.peek("\\\n") or self.peek("<<<"):
                self.at += 2
            elif char == "#":
                self.skip_past("\n")
                self.at -= 1
            elif match := HERE_DOCUMENT.match(self.text, self.at):
                self.here_ends.append(match[2])
                self.at = match.end()
            elif char in " \t<>":
                self.at += 1
            elif char in "\n;|&()":
                self.at += 1
                command = None
                depth += (char == "(") - (char == ")")
                if nested and depth < 0:
                    return
                while char == "\n" and self.here_ends and self.at < len(self.text):
                    if self.skip_past("\n").strip() == self.here_ends[0]:
                        self.here_ends.pop(0)
            else:
                if command is None:
                    line = self.text.count("\n", 0, self.at)
                    command = Command(line + 1, self.functions[line])
                    self.commands.append(command)
                command.words.append(self.word())


def commands(text: str) -> list[Command]:
    """Includes those in command substitutions, and in the argument of eval and of `bash -c`."""
    lexer = Lexer(text)
    lexer.script()
    found = list(lexer.commands)
    for command in lexer.commands:
        for i, word in enumerate(command.words):
            if command.words[max(i - 1, 0):i] == ["eval"] or command.words[max(i - 2, 0):i] == ["bash", "-c"]:
                found += [Command(command.line, command.function, inner.words) for inner in commands(word)]
                command.words[i] = ""
    return found
