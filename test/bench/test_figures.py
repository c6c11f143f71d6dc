#!/usr/bin/python3
"""What `figures` writes, and what it leaves alone. In its copy of the tree, the scripts only print a report."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1]))
from parts import HEADLINE, UNMEASURED  # noqa: E402

HERE = Path(__file__).resolve().parent
REPORT = """| Statement on 500 rows | Provider |
| `ALTER ...` | Lockstep | 3.1 s | 71 ms | 1% |
| `OPTIMIZE ...` | Lockstep | 3.2 s | 72 ms | 1% |
| `CREATE ...` | Lockstep | 3.3 s | 73 ms | 1% |
| `ALTER ...` | galera-4 | 2.1 s | 2,100 ms | 99% |
| `OPTIMIZE ...` | galera-4 | 2.2 s | 2,200 ms | 99% |
| `CREATE ...` | galera-4 | 2.3 s | 2,300 ms | 99% |

Stolen and foreign CPU time: 1 % and 2 %."""
TABLE = """<!-- figures: ahead -->
| Longest wait, and the statement's time for 500 rows | galera-4 | Lockstep |
|---|--:|--:|
| `INT` to `BIGINT` | 2,100 ms of 2.1 s | 71 ms of 3.1 s |
| `OPTIMIZE TABLE` | 2,200 ms of 2.2 s | 72 ms of 3.2 s |
| `CREATE INDEX` | 2,300 ms of 2.3 s | 73 ms of 3.3 s |

**Measured on a busy machine.** `test/bench/alter --plain --rows 500000`. Stolen and foreign CPU time: 1 % and 2 %.
<!-- end: ahead -->"""
RATES = "\n".join(f"| {row} | 1,000 | 900 | {ratio} | | 1.00 |"
                  for row, ratio in zip((*HEADLINE, "A small loss", "The worst"), ("0.10", "10.20", "0.90", "0.30")))


class Figures(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.bench, self.out = self.root / "test/bench", self.root / "out"
        self.page, self.readme = self.root / "docs/benchmarks.md", self.root / "README.md"
        for folder in self.bench, self.page.parent, self.root / "build", self.root / "gcomm":
            folder.mkdir(parents=True)
        (self.root / "build/liblockstep.so").write_text("one build")
        for name in "docs/benchmarks.md", "README.md":
            shutil.copy(HERE.parents[1] / name, self.root / name)
        for name in ("figures", "parts.py", "disturbance.py"):
            shutil.copy(HERE / name, self.bench)
        shutil.copytree(HERE.with_name("harness"), self.root / "test/harness")
        self.old = self.page.read_text()

    def figures(self, report: str, status: int, *words: str) -> subprocess.CompletedProcess:
        for script in "alter", "throughput", "machine":
            (self.bench / script).write_text(f"#!/bin/sh\necho '{report}'\nexit {status}\n")
            (self.bench / script).chmod(0o755)
        return subprocess.run([self.bench / "figures", self.out, "--busy", *words], capture_output=True, text=True)

    def test_a_table_replaces_its_block_and_can_be_written_again(self) -> None:
        self.assertEqual(self.figures(REPORT, 0, "ahead").returncode, 0)
        written = self.page.read_text()
        self.assertIn(TABLE, written)
        self.page.write_text(self.old)
        self.assertEqual(self.figures("", 1, "ahead", "--kept").returncode, 0)
        self.assertEqual(self.page.read_text(), written)

    def test_a_failed_part_is_named_and_writes_nothing(self) -> None:
        for report, status in (REPORT, 1), (REPORT.replace("| `CREATE ...` | Lockstep", "Lockstep"), 0):
            done = self.figures(report, status, "ahead")
            self.assertEqual(done.returncode, 1)
            self.assertIn("FAILED: ahead\n", done.stderr)
            self.assertEqual(self.page.read_text(), self.old)
            self.assertFalse((self.out / "ahead.md").exists())

    def test_a_disturbed_run_writes_no_table(self) -> None:
        self.out.mkdir()
        (self.out / "ahead.md").write_text(REPORT.replace("2 %.", "12 %, disturbed."))
        done = self.figures("", 0, "ahead", "--kept")
        self.assertEqual(done.returncode, 1)
        self.assertIn("took over 10 % of the CPU time", done.stderr)
        self.assertEqual(self.page.read_text(), self.old)

    def test_a_script_without_turns_gets_its_disturbance_from_figures(self) -> None:
        self.assertEqual(self.figures(REPORT.partition("\n\n")[0], 0, "ahead").returncode, 0)
        self.assertRegex(self.page.read_text(), r"500000`. Stolen and foreign CPU time: \d+ % and \d+ %")

    def test_the_rows_reach_the_readme(self) -> None:
        self.assertEqual(self.figures(REPORT, 0, "ahead").returncode, 0)
        self.assertEqual(self.figures(RATES, 0, "sysbench").returncode, 0)
        self.assertEqual(self.figures("| Slower | 10 | 2 | 0.20 |", 0, "slow-disk").returncode, 0)
        self.assertIn("`test/bench/throughput --pairs 5 --seconds 1 --only slow-disk`", self.page.read_text())
        readme = self.readme.read_text()
        self.assertIn("`ALTER TABLE` of 500 rows | 2,100 ms | 71 ms |\n", readme)
        self.assertIn("| Throughput: 16 clients on each node | 1 | 0.10 |\n"
                      "| Throughput: one-row updates, 16 clients on each node | 1 | 10.20 |\n"
                      "| Throughput: slower, on a slow disk | 1 | 0.20 |\n\n", readme)

    def test_the_readme_is_an_extract_of_the_page(self) -> None:
        self.out.mkdir()  # without a report, so the page stays and only the README is written
        self.readme.write_text(self.readme.read_text().replace("| galera-4 | Lockstep |", "| stale |"))
        self.assertIn("FAILED: failover\n", self.figures("", 0, "failover", "--kept").stderr)
        self.assertEqual(self.readme.read_text(), (HERE.parents[1] / "README.md").read_text())

    def test_the_pages_have_the_figures_of_one_build(self) -> None:
        self.assertEqual(self.figures(REPORT, 0, "ahead").returncode, 0)
        (self.root / "build/liblockstep.so").write_text("another build")
        (self.root / "gcomm/changed.c").write_text("another source")
        self.assertIn("has the reports of another build", self.figures(RATES, 0, "sysbench").stderr)
        self.assertIn(TABLE, self.page.read_text())
        self.out = self.root / "new"
        self.assertEqual(self.figures(RATES, 0, "sysbench").returncode, 0)
        self.assertIn(f"<!-- figures: ahead -->\n{UNMEASURED}\n", self.page.read_text())
        self.assertNotIn("71 ms", self.readme.read_text())

    def test_a_run_without_names_measures_only_the_missing_parts(self) -> None:
        self.assertEqual(self.figures(REPORT, 0, "ahead").returncode, 0)
        progress = self.figures("", 1).stderr
        self.assertIn("sysbench: started", progress)
        self.assertNotIn("ahead: started", progress)
        self.assertNotIn("11.8", progress)
        self.assertIn(TABLE, self.page.read_text())

    def test_a_part_of_another_series_comes_from_another_build_of_the_source(self) -> None:
        def install(version: str) -> None:
            (self.root / "mariadbd").write_text(f"#!/bin/sh\necho mariadbd Ver {version}\n")
            (self.root / "mariadbd").chmod(0o755)

        self.enterContext(mock.patch.dict(os.environ, PATH=f"{self.root}:{os.environ['PATH']}"))
        self.assertEqual(self.figures(REPORT, 0, "ahead").returncode, 0)
        install("10.11.8")
        self.assertIn("needs MariaDB 11.8", self.figures(RATES, 0, "mariadb-11.8").stderr)
        install("11.8.1")
        (self.root / "build/liblockstep.so").write_text("another build")
        self.out = self.root / "debian13"
        self.assertEqual(self.figures(RATES, 0, "mariadb-11.8").returncode, 0)
        self.assertIn(f"<!-- figures: mariadb-11.8 -->\n{RATES}", self.page.read_text())
        self.assertIn(TABLE, self.page.read_text())

    def test_the_parts_after_a_failed_one_run(self) -> None:
        done = self.figures(REPORT, 0, "outage", "ahead")
        self.assertEqual(done.returncode, 1)
        self.assertIn("FAILED: outage\n", done.stderr)
        self.assertIn(TABLE, self.page.read_text())

    def test_a_page_without_markers_is_an_error(self) -> None:
        self.page.write_text("prose\n")
        self.assertEqual(self.figures(REPORT, 0, "ahead").returncode, 1)
        self.assertEqual(self.page.read_text(), "prose\n")


if __name__ == "__main__":
    unittest.main()
