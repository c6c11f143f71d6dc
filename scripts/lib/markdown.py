"""Reads the checkout's Markdown pages for check-links and check-reference: prose, anchors and tables."""
import re
import subprocess
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent.parent
CODE_SPAN = re.compile(r"`([^`]+)`")
HEADING = re.compile(r"#{1,6} +(.*)")


def checkout_files() -> list[str]:
    """Tracked and new files, without the fuzzers' inputs."""
    listed = subprocess.run(["git", "-c", f"safe.directory={ROOT}", "ls-files", "-co", "--exclude-standard"],
                            cwd=ROOT, check=True, capture_output=True, text=True).stdout
    return [path for path in listed.splitlines() if "/corpus/" not in path and (ROOT / path).is_file()]


def read(path: str | Path) -> str:
    return (ROOT / path).read_text(errors="replace")


def prose(path: str | Path) -> Iterator[tuple[int, str]]:
    """Number and text of each line outside fenced code."""
    fenced = False
    for number, line in enumerate(read(path).splitlines(), 1):
        if line.lstrip().startswith("```"):
            fenced = not fenced
        elif not fenced:
            yield number, line


def anchors(path: str | Path) -> set[str]:
    """The anchors that GitHub gives to the headings, and explicit ones."""
    found = set(re.findall(r'<a (?:name|id)="([^"]+)"', read(path)))
    seen: Counter[str] = Counter()
    for _, line in prose(path):
        if heading := HEADING.match(line):
            text = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", heading[1].strip())
            slug = re.sub(r"[^\w -]", "", text.lower()).replace(" ", "-")
            found.add(f"{slug}-{seen[slug]}" if seen[slug] else slug)
            seen[slug] += 1
    return found


def table_rows(path: str) -> Iterator[tuple[str, dict[str, str]]]:
    """Each row of each table, as cells by column name, with the second-level heading above it."""
    section = ""
    columns: list[str] = []
    for _, line in prose(path):
        if line.startswith("## "):
            section = line[3:].strip()
        if not line.startswith("|"):
            columns = []
            continue
        cells = [cell.strip() for cell in re.split(r"(?<!\\)\|", line.strip())[1:-1]]
        if not columns:
            columns = cells
        elif not re.fullmatch(r"[-:| ]+", line):
            yield section, dict(zip(columns, cells))
