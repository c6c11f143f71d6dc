#!/usr/bin/env python3
"""Runs scripts/lib/promises.py on a small page, with one mistake at a time."""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CHECK = Path(__file__).resolve().parents[2] / "scripts/lib/promises.py"
PAGE = """# Title

**Commits survive a
crash.** Reads are [never stale](other.md). See the other page.

| Setting | Effect |
|---|---|
| `a=1` | one |

- An item. With a second
  sentence.
"""
LIST = """[page.md]
survive a crash => cluster:crash
Reads are never stale => cluster:crash unit:reads
a=1 => unit:reads
a second sentence => unit:reads
[Tools]
undo => cluster:crash
"""


class Promises(unittest.TestCase):
    def check(self, page=PAGE, listed=LIST):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "page.md").write_text(page)
            Path(folder, "list").write_text(listed)
            return subprocess.run([sys.executable, CHECK, "list"], cwd=folder, input="cluster:crash\nunit:reads\n",
                                  capture_output=True, text=True)

    def fails(self, message, **files):
        result = self.check(**files)
        self.assertEqual(result.returncode, 1)
        self.assertIn(message, result.stderr)

    def test_complete(self):
        result = self.check()
        self.assertEqual((result.returncode, result.stderr), (0, ""))

    def test_new_promise(self):
        for after, new in (("crash.**", " Nothing is ever lost."), ("| one |", "\n| b | ever lost |"),
                           ("sentence.", "\n- Nothing is ever lost."), ("# Title", "\nNothing is ever lost.")):
            with self.subTest(new):
                self.fails("ever lost", page=PAGE.replace(after, after + new))

    def test_changed_promise(self):
        self.fails("0 statements", page=PAGE.replace("never stale", "rarely stale"))

    def test_entry_for_everything(self):
        self.fails("4 statements", listed=LIST.replace("a=1", "e"))

    def test_test_outside_ci(self):
        self.fails("CI does not run cluster:undo", listed=LIST + "restore => cluster:undo\n")

    def test_no_test(self):
        self.fails("has no test", listed=LIST + "restore\n")

    def test_no_page(self):
        self.fails("names no page", listed="")


unittest.main()
