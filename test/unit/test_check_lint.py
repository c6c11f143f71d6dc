#!/usr/bin/python3
"""Runs scripts/check-lint on a small tree of tests and libraries, with one planted error at a time."""
import json
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COPIED = ("scripts/check-lint", "scripts/check-tidy", "scripts/lib/base.sh", "scripts/lib/lint_shell.py",
          ".shellcheckrc", ".flake8", ".clang-tidy", "package.json", "eslint.config.js",
          "plugin/health/web/tsconfig.json")
STUBS = ("scripts/build", "scripts/install-linters")
SHELL_TEST, SHELL_LIBRARY = "test/cluster/area/t_one.sh", "test/cluster/some.sh"
C_TEST, C_LIBRARY = "test/unit/test_one.c", "test/unit/fixture.c"
PAGE, ADAPTER = "plugin/health/web/one.js", "test/apps/adapters/one.js"
TREE = {
    SHELL_LIBRARY: 'declare -A PIDS=()\nbegin() { export port=${PIDS[$1]:-$SETTING}; }\n',
    SHELL_TEST: '. "$(dirname "$0")/some.sh"\nSETTING=1\nbegin load\necho "$port ${PIDS[load]}"\n',
    "test/cluster/one.py": "print(1)\n",
    "scripts/lib/some.py": "ONE = 1\n",
    C_TEST: "int main(void) { return 0; }\n",
    C_LIBRARY: "int one(void) { return 1; }\n",
    PAGE: "export const name = document.body?.id;\n",
    ADAPTER: 'module.exports = require("node:os").hostname() ?? process.title;\n',
}
NULL_READ = "int planted(void) { int *none = 0; return *none; }"
PLANTS = (
    (SHELL_TEST, "rm $1", "SC2086"),
    (SHELL_TEST, "SETING=2", "SC2034"),
    (SHELL_TEST, 'echo "$prot"', "SC2154"),
    (SHELL_LIBRARY, "end() { rm $1; }", "SC2086"),
    ("test/cluster/one.py", "print(unknown)", "F821"),
    ("scripts/lib/some.py", "TWO = unknown", "F821"),
    ("scripts/lib/some.py", "TWO: str = 2", "[assignment]"),
    (C_TEST, NULL_READ, "NullDereference"),
    (C_LIBRARY, NULL_READ, "NullDereference"),
    (PAGE, "document.body.innerHTML = name;", "no-restricted-properties"),
    (PAGE, "document.title = 1;", "TS2322"),
    (ADAPTER, "document.close();", "no-undef"),
)


class Lint(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        database = [{"directory": str(self.root), "file": name, "command": f"cc -c {name}"}
                    for name in (C_TEST, C_LIBRARY)]
        rest = {"scripts/unlinted.list": "\n".join(COPIED + STUBS) + "\nnode_modules\n",
                **dict.fromkeys(STUBS, "#!/bin/sh\n"), "build/compile_commands.json": json.dumps(database)}
        for name, text in {**TREE, **rest}.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)
        for name in STUBS:
            (self.root / name).chmod(0o755)
        subprocess.run([ROOT / "scripts/install-linters"], check=True)
        (self.root / "node_modules").symlink_to(ROOT / "node_modules")
        for name in COPIED:
            shutil.copy(ROOT / name, self.root / name)
        subprocess.run(["git", "init", "--quiet", self.root], check=True)

    def lint(self, *files):
        return subprocess.run([self.root / "scripts/check-lint", "--quick", *files], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def test_clean_tree_then_planted_errors(self):
        result = self.lint()
        self.assertEqual(result.returncode, 0, result.stdout)
        self.assertIn("2 C, 2 shell, 2 Python and 2 JavaScript", result.stdout)
        for name, line, finding in PLANTS:
            with self.subTest(name=name, line=line):
                (self.root / name).write_text(f"{TREE[name]}{line}\n")
                result = self.lint(name)
                (self.root / name).write_text(TREE[name])
                self.assertEqual(result.returncode, 1, result.stdout)
                self.assertIn(name, result.stdout)
                self.assertIn(finding, result.stdout)


if __name__ == "__main__":
    unittest.main()
