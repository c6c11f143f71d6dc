"""Runs shellcheck on the files that are named; a part of scripts/check-lint.

Each file is read alone. With the libraries that it sources, a test takes shellcheck five seconds instead of a tenth.
Alone, it seems not to use the variables that it sets for its libraries, nor to set those that it takes from them, so
these findings are looked up in the libraries. Only a file with another finding is read again, with its libraries.
"""
import functools
import json
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

UNUSED, UNASSIGNED = 2034, 2154
# Sources that are not followed, a library's missing first line, and what .shellcheckrc disables.
ALONE = ["--norc", "--format=json1", "--exclude=SC1090,SC1091,SC2148,SC2317"]
SOURCE = re.compile(r"^\s*(?:\.|source) .*?([\w./-]+\.sh)\b|^\s*# shellcheck .*source=(\S+)", re.M)
BATCH = 20


@functools.cache
def sourced_by(script: Path) -> set[Path]:
    """The files that the script itself sources, from the folders that .shellcheckrc names."""
    folders = (script.parent, Path(), Path("test/cluster"), Path("scripts/lib"))
    found = set()
    for command, directive in SOURCE.findall(script.read_text()):
        paths = (folder / (command or directive).lstrip("/") for folder in folders)
        found.update([path.resolve() for path in paths if path.is_file()][:1])
    return found


@functools.cache
def library_code(script: Path) -> str:
    """The lines of all libraries that the script reaches, without those that are comments."""
    libraries = set(sourced_by(script))
    while more := set().union(*map(sourced_by, libraries)) - libraries:
        libraries |= more
    return re.sub(r"(?m)^\s*#.*", "", "\n".join(path.read_text() for path in libraries - {script.resolve()}))


def is_explained(script: Path, code: int, message: str) -> bool:
    name, libraries = re.escape(message.split()[0]), library_code(script)
    if code == UNUSED:
        return bool(re.search(rf"\$\{{?[#!]?{name}\b", libraries))
    if code != UNASSIGNED:
        return False
    if re.search(rf"(?<![\w$-]){name}(\[[^]]*\])?\+?=|\bread -r [\w ]*\b{name}\b", libraries):
        return True
    # The key of a library's associative array looks like a variable in arithmetic.
    text = script.read_text()
    arrays = re.findall(rf"(\w+)\[{name}\b", text)
    return (bool(arrays) and not re.search(rf"\$\{{?{name}\b", text)
            and all(re.search(rf"declare -g?A .*\b{array}\b", libraries) for array in arrays))


def suspects(scripts: list[str]) -> set[str]:
    """The scripts with a finding that their libraries do not explain; all of them if shellcheck fails."""
    result = subprocess.run(["shellcheck", *ALONE, *scripts], stdout=subprocess.PIPE, text=True)
    if result.returncode not in (0, 1):
        return set(scripts)
    return {finding["file"] for finding in json.loads(result.stdout)["comments"]
            if not is_explained(Path(finding["file"]), finding["code"], finding["message"])}


def passes_with_libraries(script: str) -> bool:
    dialect = [] if Path(script).read_bytes().startswith(b"#!") else ["--shell=bash"]
    return subprocess.run(["shellcheck", "--format=gcc", *dialect, script]).returncode == 0


def main(scripts: list[str]) -> int:
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        batches = [scripts[at:at + BATCH] for at in range(0, len(scripts), BATCH)]
        again = sorted(set().union(*pool.map(suspects, batches)))
        return 0 if all(list(pool.map(passes_with_libraries, again))) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
