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

    def test_index_that_differs_from_the_rules(self):
        protocol = self.root / FILES[1]
        text = protocol.read_text()
        row = next(line for line in text.splitlines(True) if line.startswith("12. [Election]"))
        for old, new, fault in ((row, "", "the index lacks rule 12"),
                                ("**Rule 12.", "**Rule 999. New.**\n\n**Rule 12.", "the index lacks rule 999"),
                                (row, row + row.replace("12", "999"), "names rule 999, which does not exist"),
                                (row, row + row, "the index has 12 after 12"),
                                (row, row.replace("#members", "#ddl"), "must link rule 12 to its heading, 'Members'"),
                                ("**Rule 13.", "**Rule 12.", "two rules have the number 12")):
            with self.subTest(fault):
                protocol.write_text(text.replace(old, new))
                result = self.check("")
                self.assertEqual(result.returncode, 1)
                self.assertIn(fault, result.stderr)

    def test_missing_document(self):
        (self.root / FILES[2]).unlink()
        result = self.check("")
        self.assertEqual(result.returncode, 1)
        self.assertIn("defines no trap", result.stderr)


if __name__ == "__main__":
    unittest.main()
