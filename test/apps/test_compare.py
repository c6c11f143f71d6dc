#!/usr/bin/python3
"""compare.py fails for each kind of difference, for an outdated entry of the list, and for a suite that has not run."""

import subprocess
import tempfile
import unittest
from pathlib import Path

RESULTS = "pass\tone\nfail\ttwo\n"


def error(user, number, statement):
    return f"2026-03-01  9:00:00 {user}[{user}] @  [10.0.0.5] ERROR {number}: It has failed : {statement}\n"


def passes(results=RESULTS, errors="", known="", single_errors="", least=1, allowed=""):
    with tempfile.TemporaryDirectory() as name:
        work = Path(name)
        for side, texts in ("single", (RESULTS, single_errors)), ("cluster", (results, errors)):
            (work / side).mkdir()
            (work / side / "results").write_text(texts[0])
            (work / side / "errors").write_text(texts[1])
        (work / "known").write_text(known)
        (work / "allowed").write_text(allowed)
        done = subprocess.run([Path(__file__).resolve().with_name("compare.py"), f"--least={least}", "--known=known",
                               "--allowed=allowed", "s", "single", "cluster"], cwd=work,
                              capture_output=True, text=True)
    assert done.stderr == "", done.stderr
    return done.returncode == 0


class Compare(unittest.TestCase):
    def test_outcomes(self):
        self.assertTrue(passes())
        self.assertFalse(passes("fail\tone\nfail\ttwo\n"))
        self.assertFalse(passes("fail\tone\npass\tone\nfail\ttwo\n"))
        self.assertFalse(passes("fail\ttwo\n"))
        self.assertFalse(passes(least=2))

    def test_errors(self):
        xa = error("app", 1235, "\n  XA START 'a'")
        self.assertFalse(passes(errors=xa))
        self.assertTrue(passes(errors=xa, single_errors=xa))
        self.assertFalse(passes(errors=xa + xa, single_errors=xa))
        self.assertTrue(passes(errors=error("root", 1146, "SELECT 1 FROM t")))
        self.assertTrue(passes(errors=xa, known="s error 1235 XA\n"))
        self.assertFalse(passes(errors=xa + error("app", 1235, "CREATE SEQUENCE s"), known="s error 1235 XA\n"))

    def test_the_list_only_shrinks(self):
        self.assertTrue(passes("fail\tone\nfail\ttwo\n", known="s test one\n"))
        self.assertFalse(passes("fail\tone\nfail\ttwo\n", known="other test one\n"))
        self.assertFalse(passes(known="s test one\n"))

    def test_an_allowed_difference_need_not_occur(self):
        self.assertTrue(passes(allowed="s test one\n"))
        self.assertTrue(passes("fail\tone\nfail\ttwo\n", allowed="s test one\n"))
        self.assertFalse(passes("fail\tone\nfail\ttwo\n", allowed="s test two\n"))


if __name__ == "__main__":
    unittest.main()
