"""Checks that the helpers which cluster tests name exist; a part of scripts/check-test-lists.

It follows paths into test/cluster from any file, the relative paths of the shell scripts there, the includes of the
C files there, and the imports of the Python programs there. Most of these tests run too rarely to show a wrong path.
"""
import ast
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

CLUSTER = Path("test/cluster")
PACKAGES = {"pymysql", "oslo_db", "sqlalchemy", "alembic", "django"}  # what scripts/install-deps and its kin install
EXAMPLES = {"CONTRIBUTING.md", "test/unit/test_check_lint.py"}  # these make names up
PATH = r"([\w./{},-]*\.(?:sh|py|c|h|sql|cases|list))\b"
FROM_ROOT = re.compile(r'(?:\btest|\.\.)/cluster"?/' + PATH)
FROM_RUNNER = re.compile(r'\$\(dirname "\$0"\)"?/' + PATH)
FROM_ITSELF = re.compile(r'\$\(dirname "\$\{BASH_SOURCE\[0\]\}"\)"?/' + PATH)
FROM_WORKING_DIRECTORY = re.compile(r"""(?:[ <]|["(](?=\./))(?=\w|\.+/)(?!test/)""" + PATH)


def expanded(path: str) -> list[str]:
    """The paths that the shell makes of a{b,c}d."""
    braces = re.fullmatch(r"(.*)\{(.*)\}(.*)", path)
    return [braces[1] + part + braces[3] for part in braces[2].split(",")] if braces else [path]


def is_helper(word: str) -> bool:
    """Tells a file from a table such as t.c. The programs of frameworks/ run in their own folder."""
    return "/" in word or any(path.parent.name != "frameworks" for path in CLUSTER.rglob(word))


def named_paths(file: Path, text: str) -> Iterator[Path]:
    """test/cluster/run starts each test in test/cluster, which is also the directory of its $0."""
    found = [(CLUSTER, path) for path in FROM_ROOT.findall(text)]
    if file.is_relative_to(CLUSTER) and file.suffix == ".sh":
        code = re.sub(r"(?m)(^|\s)# .*", "", text)
        found += [(CLUSTER, path) for path in FROM_RUNNER.findall(code)]
        found += [(CLUSTER, path) for path in FROM_WORKING_DIRECTORY.findall(code) if is_helper(path)]
        found += [(file.parent, path) for path in FROM_ITSELF.findall(code)]
    if file.is_relative_to(CLUSTER) and file.suffix == ".c":
        found += [(file.parent, path) for path in re.findall(r'#include "(.*)"', text)]
    return (folder / each for folder, path in found for each in expanded(path))


def unresolved_imports(file: Path, text: str) -> Iterator[str]:
    """Evaluates what the program adds to sys.path, and looks for each module there."""
    folders = [file.parent]
    names = {"os": os, "Path": Path, "__file__": str(file)}
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.Assign) and "__file__" in ast.unparse(node.value):
            exec(ast.unparse(node), names)
        elif isinstance(node, ast.Expr) and isinstance(node.value, ast.Call) \
                and ast.unparse(node).startswith("sys.path."):
            folders.append(Path(eval(ast.unparse(node.value.args[-1]), names)))
        elif isinstance(node, (ast.Import, ast.ImportFrom)):
            for module in [node.module or ""] if isinstance(node, ast.ImportFrom) else [a.name for a in node.names]:
                places = [folder / module.replace(".", "/") for folder in folders]
                if module.split(".")[0] not in sys.stdlib_module_names | PACKAGES \
                        and not any(place.is_dir() or place.with_suffix(".py").is_file() for place in places):
                    yield module


def faults_of(file: Path) -> Iterator[str]:
    text = file.read_text(errors="replace")
    yield from (f"{file}: there is no {path}" for path in named_paths(file, text) if not path.exists())
    if file.is_relative_to(CLUSTER) and (file.suffix == ".py" or re.match("#!.*python", text)):
        yield from (f"{file}: cannot import {module}" for module in unresolved_imports(file, text))


def main() -> int:
    listed = subprocess.run(["git", "-c", "safe.directory=*", "ls-files", "--cached", "--others", "--exclude-standard"],
                            check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()
    files = [Path(name) for name in listed if "/corpus/" not in name and name not in EXAMPLES and Path(name).is_file()]
    faults = sorted({fault for file in files for fault in faults_of(file)})
    for fault in faults:
        print(fault, file=sys.stderr)
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
