#!/usr/bin/env python3
"""Runs scripts/check-citations in a small checkout, with one citation at a time."""
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FILES = ("scripts/check-citations", "docs/internals/protocol.md", "docs/internals/wsrep-contract.md",
         "plugin/provider/README.md")


class Citations(unittest.TestCase):
    def setUp(self):
        self.root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        subprocess.run(["git", "init", "-q", self.root], check=True, capture_output=True)
        for path in FILES:
            (self.root / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / path, self.root / path)

    def check(self, text):
        (self.root / "a.c").write_text(text)
        return subprocess.run([self.root / FILES[0]], capture_output=True, text=True)

    def test_numbers_that_exist(self):
        result = self.check("/* (rules 8 to 11, 16 and 27), (P6, rule 1), contract 3.5, trap 40, protocol, section 4,\n"
                            " * provider invariant 1; Raft section 99.9 and PARTITION p99 are no citations. */\n")
        self.assertEqual((result.returncode, result.stderr), (0, ""))

    def test_numbers_that_do_not(self):
        for text, fault in (("rule 99", "no rule 99"), ("Rules 1, 2 and 99", "no rule 99"), ("(P99)", "no promise 99"),
                            ("(rule\n * 99)", "no rule 99"), ("traps 1 to 99", "no trap 98"),
                            ("the contract (3.99)", "no contract 3.99"), ("protocol, section 99", "no section 99"),
                            ("provider\n * invariant 99", "no provider invariant 99"),
                            ("design, section 4", "names no document")):
            with self.subTest(text):
                result = self.check(f"int a;\n/* {text} */\n")
                self.assertEqual(result.returncode, 1)
                self.assertRegex(result.stderr, f"a.c:2: .*{fault}")

    def test_missing_document(self):
        (self.root / FILES[2]).unlink()
        result = self.check("")
        self.assertEqual(result.returncode, 1)
        self.assertIn("defines no trap", result.stderr)


if __name__ == "__main__":
    unittest.main()
