#!/usr/bin/python3
"""Finds commands and promised output in a page of the manual, which it parses as a reader's browser does.

    page.py PAGE HEADING text FRAGMENT        prints the block, or else the code span, that has the fragment
    page.py PAGE HEADING script FRAGMENT      prints its commands, for bash
    page.py PAGE HEADING unused FRAGMENT...   prints the blocks that no fragment names, and fails if there are any
    page.py match TEXT                        fails unless standard input has the output that such a text shows

A section ends at the next heading of any level."""
import os
import re
import shlex
import sys
from typing import NamedTuple

from markdown_it import MarkdownIt

SQL = re.compile(r"(SHOW|SET|SELECT|CREATE|GRANT|FLUSH|INSERT|ALTER|DROP) ")
# What differs from run to run: an ellipsis, a UUID, a decimal, a number of several digits. An address stays as it is.
EXAMPLE = re.compile(r"(\.\.\.|…|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?<![\w.])(?:\d+\.\d+|\d\d+)(?!\w|\.\d))")
ANY_NUMBER = re.compile(r"(\.\.\.|…|(?<![\w.])\d+(?:\.\d+)?(?!\w|\.\d))")


class Section(NamedTuple):
    blocks: list[str]
    spans: list[str]


def read_section(page: str, heading: str) -> Section:
    with open(page, encoding="utf-8") as file:
        tokens = MarkdownIt("commonmark").enable("table").parse(file.read())
    section, inside, found = Section([], []), False, False
    for i, token in enumerate(tokens):
        if token.type == "heading_open":
            inside = tokens[i + 1].content == heading
            found = found or inside
        elif inside and token.type in ("fence", "code_block"):
            section.blocks.append(token.content.strip("\n"))
        elif inside and token.type == "inline":
            section.spans.extend(child.content for child in token.children or [] if child.type == "code_inline")
    if not found:
        sys.exit(f"{page} has no heading '{heading}'")
    return section


def find(section: Section, fragment: str) -> str:
    """A text that equals the fragment wins over one that contains it, and then a block wins over a span."""
    for texts in ({text for text in section.blocks + section.spans if text == fragment},
                  {text for text in section.blocks if fragment in text},
                  {text for text in section.spans if fragment in text}):
        if len(texts) > 1:
            sys.exit(f"'{fragment}' is ambiguous in this section: {sorted(texts)}")
        if texts:
            return texts.pop()
    sys.exit(f"no block or code span of this section has '{fragment}'")


def is_transcript(text: str) -> bool:
    return text.startswith("$ ")


def script(text: str) -> str:
    if is_transcript(text):
        return "\n".join(line[2:] for line in text.splitlines() if is_transcript(line))
    return f"mariadb -e {shlex.quote(text)}" if SQL.match(text) else text


def pattern(line: str) -> str:
    parts = (ANY_NUMBER if os.environ.get("ANY_NUMBER") else EXAMPLE).split(" ".join(line.split()))
    return "".join(re.escape(part) if i % 2 == 0 else r"[\d.]+" if re.fullmatch(r"\d[\d.]*", part) else ".*"
                   for i, part in enumerate(parts))


def match(text: str, output: str) -> None:
    """Each promised line is part of a line of the output, in the page's order."""
    lines = (" ".join(line.split()) for line in output.splitlines())
    for promised in text.splitlines():
        if not promised.strip() or is_transcript(promised):
            continue
        if not any(re.search(pattern(promised), line) for line in lines):
            sys.exit(f"the output lacks: {promised}")


def main() -> None:
    if len(sys.argv) == 3 and sys.argv[1] == "match":
        return match(sys.argv[2], sys.stdin.read())
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    page, heading, verb, *fragments = sys.argv[1:]
    section = read_section(page, heading)
    texts = [find(section, fragment) for fragment in fragments]
    if verb == "unused":
        unused = [block for block in section.blocks if block not in texts]
        sys.exit("\n".join(f"not tested: {block}" for block in unused) or 0)
    elif verb in ("text", "script") and len(texts) == 1:
        print(script(texts[0]) if verb == "script" else texts[0])
    else:
        sys.exit(__doc__)


main()
