"""promises.py LIST: checks a list of promises and their tests; test/promises describes its form.

Standard input has the tests that CI runs, one a line. scripts/check-test-lists runs this."""
import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ITEM = re.compile(r"(?:[-*]|\d+\.) ")
TABLE_RULE = re.compile(r"\|[-:| ]+")


@dataclass
class Entry:
    line: int
    section: str
    words: str
    tests: list[str]


def plain(text: str) -> str:
    """Without link targets, emphasis, backticks and line breaks."""
    text = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", text)
    return " ".join(text.replace("**", "").replace("`", "").split())


def statements(page: str) -> Iterator[str]:
    """Each table row, list item and sentence, but for references ("See ...") and sentences of one or two words."""
    for block in re.split(r"\n\s*\n", re.sub(r"^#.*", "", page, flags=re.M).strip()):
        block = block.strip()
        if block.startswith("|"):
            yield from (plain(row) for row in block.splitlines()[1:] if not TABLE_RULE.fullmatch(row))
            continue
        paragraph, *items = re.split(rf"^(?={ITEM.pattern})", block, flags=re.M)
        for sentence in re.split(r"(?<=[.!?]) ", plain(paragraph)):
            if len(sentence.split()) > 2 and not sentence.startswith("See "):
                yield sentence
        yield from map(plain, items)


def entries(text: str) -> Iterator[Entry]:
    section = ""
    for number, line in enumerate(text.splitlines(), 1):
        if heading := re.fullmatch(r"\[(.*)\]", line):
            section = heading[1]
        elif line.strip() and not line.startswith("#"):
            words, _, tests = line.partition("=>")
            yield Entry(number, section, plain(words), tests.split())


def faults(name: str, listed: list[Entry], in_ci: set[str]) -> Iterator[str]:
    for entry in listed:
        if not entry.tests:
            yield f'{name}:{entry.line}: "{entry.words}" has no test'
        yield from (f"{name}:{entry.line}: CI does not run {test}" for test in entry.tests if test not in in_ci)
    pages = sorted({entry.section for entry in listed if entry.section.endswith(".md")})
    if not pages:
        yield f"{name} names no page"
    for page in pages:
        said = list(statements(Path(page).read_text()))
        quoting = [entry for entry in listed if entry.section == page]
        for entry in quoting:
            if (count := sum(entry.words in statement for statement in said)) != 1:
                yield f'{name}:{entry.line}: {count} statements of {page} have the words "{entry.words}"; one must'
        for statement in said:
            if not any(entry.words in statement for entry in quoting):
                yield f'{page}: "{statement}" has no entry in {name}'


def main() -> None:
    name = sys.argv[1]
    listed = list(entries(Path(name).read_text()))
    if found := list(faults(name, listed, set(sys.stdin.read().split()))):
        sys.exit("\n".join(found))
    print(f"promises: all {len(listed)} have tests that CI runs")


main()
