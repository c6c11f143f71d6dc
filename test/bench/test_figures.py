#!/usr/bin/python3
"""What `figures` writes, and what it leaves alone. In its copy of the tree, `latency` only prints a report."""

import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
PAGE = "before\n<!-- figures: latency -->\n{}\n<!-- end: latency -->\nafter\n"
REPORT = """| | provider | options | node | round trip | median | p99 |
|---|---|---|---|--:|--:|--:|
| A | Galera | | node1 | 10.10 ms | 1.61 | 1.72 |
| A | Galera | | node2 | 10.10 ms | 1.62 | 2.01 |
| A | Galera | | node3 | 10.10 ms | 1.63 | 1.88 |
| B | Lockstep | | node1 | 10.10 ms | 1.11 | 1.47 |
| B | Lockstep | | node2 | 10.10 ms | 1.12 | 1.37 |
| B | Lockstep | | node3 | 10.10 ms | 1.13 | 1.31 |

Stolen and foreign CPU time: 1 % and 2 %."""
TABLE = """| Commit latency in round trips, on each node | galera-4 | Lockstep |
|---|--:|--:|
| Median | 1.61, 1.62, 1.63 | 1.11, 1.12, 1.13 |
| p99 | 1.72, 2.01, 1.88 | 1.47, 1.37, 1.31 |

**Measured on a busy machine.** `test/bench/latency --one-way-ms 5 --commits 200 --pairs 1`. \
Stolen and foreign CPU time: 1 % and 2 %."""

DISKS = """| Disk | Load | Setting | galera-4, per second | Lockstep | Ratio | Range of the pairs |
|---|---|---|--:|--:|--:|--:|
| SLOW | One client inserts | flush=1 | 20 | 10 | 0.50 | 0.49 to 0.51 |
| SLOW | One client inserts | flush=2 | 40 | 10 | 0.25 | 0.24 to 0.26 |
| SLOW | One client on each node inserts | flush=1 | 10 | 11 | 1.10 | 1.09 to 1.11 |
| SLOW | One client on each node inserts | `log_bin`, flush=1 | 10 | 8 | 0.80 | 0.79 to 0.81 |
| SLOW | 8 clients update one row | flush=1 | 10 | 7 | 0.70 | 0.69 to 0.71 |
| Fast | One client inserts | flush=1 | 50 | 45 | 0.90 | 0.89 to 0.91 |""".replace("SLOW", "2 ms more for a sync")

SWITCHED = "\n".join(f"| {who}, flush={flush} | 10 | 9 | 0.9{flush} | | 1.00 |" for flush in (1, 0)
                     for who in ("One client", "16 clients on one node", "16 clients on each node"))


def waits(rows: str, **providers: str) -> str:
    """As `alter --plain` prints them."""
    return f"| Statement on {rows} rows | Provider |\n" + "".join(
        f"| `{verb} ...` | {name} | 3.0 s | {wait} ms | 1% |\n"
        for name, wait in providers.items() for verb in ("ALTER", "OPTIMIZE", "CREATE"))


class Figures(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.bench = self.root / "test/bench"
        self.page = self.root / "docs/benchmarks.md"
        self.bench.mkdir(parents=True)
        self.page.parent.mkdir()
        self.page.write_text(PAGE.format("old"))
        for name in ("figures", "parts.py", "child.py", "disturbance.py"):
            shutil.copy(HERE / name, self.bench)

    def figures(self, report: str, status: int, *words: str) -> subprocess.CompletedProcess:
        (self.bench / "latency").write_text(f"#!/bin/sh\necho '{report}'\nexit {status}\n")
        (self.bench / "latency").chmod(0o755)
        return subprocess.run([self.bench / "figures", self.root / "out", "--busy", *words], capture_output=True,
                              text=True)

    def test_a_table_replaces_its_block_and_can_be_written_again(self) -> None:
        self.assertEqual(self.figures(REPORT, 0, "latency").returncode, 0)
        self.assertEqual(self.page.read_text(), PAGE.format(TABLE))
        self.page.write_text(PAGE.format("old"))
        self.assertEqual(self.figures("", 1, "latency", "--kept").returncode, 0)
        self.assertEqual(self.page.read_text(), PAGE.format(TABLE))

    def test_a_failed_part_is_named_and_writes_nothing(self) -> None:
        for report, status in (REPORT, 1), (REPORT.replace("| B | Lockstep | | node3", "node3"), 0):
            done = self.figures(report, status, "latency")
            self.assertEqual(done.returncode, 1)
            self.assertIn("FAILED: latency\n", done.stderr)
            self.assertEqual(self.page.read_text(), PAGE.format("old"))
            self.assertFalse((self.root / "out/latency.md").exists())

    def test_a_disturbed_run_writes_no_table(self) -> None:
        (self.root / "out").mkdir()
        (self.root / "out/latency.md").write_text(REPORT.replace("2 %.", "12 %, disturbed."))
        done = self.figures("", 0, "latency", "--kept")
        self.assertEqual(done.returncode, 1)
        self.assertIn("took over 10 % of the CPU time", done.stderr)
        self.assertEqual(self.page.read_text(), PAGE.format("old"))

    def test_a_script_without_turns_gets_its_disturbance_from_figures(self) -> None:
        self.assertEqual(self.figures(REPORT.partition("\n\n")[0], 0, "latency").returncode, 0)
        self.assertRegex(self.page.read_text(), r"Stolen and foreign CPU time: \d+ % and \d+ %")

    def test_the_rows_by_disk_reach_both_pages(self) -> None:
        for name in "docs/benchmarks.md", "README.md":
            shutil.copy(HERE.parents[1] / name, self.root / name)
        (self.root / "out").mkdir()
        (self.root / "out/switched.md").write_text(SWITCHED)
        (self.root / "out/ahead.md").write_text(waits("500", ours="70", galera="2,900") + waits("5,000", ours="90"))
        self.figures("", 0, "switched", "ahead", "--kept")
        (self.bench / "settings").write_text(f"#!/bin/sh\necho '{DISKS}'\n")
        (self.bench / "settings").chmod(0o755)
        self.assertEqual(self.figures("", 0, "disks", "--rows", "cloud/*", "local/*").returncode, 0)
        page, readme = self.page.read_text(), (self.root / "README.md").read_text()
        self.assertRegex(page, r"(?s)sync:.*one row; flush=1 \| 10 \| 7 \| 0.70 .*Fast:.*inserts; flush=1 \| 50 ")
        self.assertIn("`test/bench/settings --pairs 5 --seconds 10 --only disks`", page)
        for row in ("one client, flush=1 | 1 | 0.91", "inserts, flush=2 | 1 | 0.25", "one row, flush=1 | 1 | 0.70",
                    "16 clients on each node, flush=0 | 1 | 0.90",
                    "16 clients on one node, flush=1 | 1 | 0.91", "16 clients on each node, flush=1 | 1 | 0.91"):
            self.assertIn(f"{row} |\n", readme)
        self.assertIn("`ALTER TABLE` of 500 rows | 2,900 ms | 70 ms |\n", readme)

    def test_the_readme_is_an_extract_of_the_page(self) -> None:
        for name in "docs/benchmarks.md", "README.md":
            shutil.copy(HERE.parents[1] / name, self.root / name)
        (self.root / "out").mkdir()  # without a report, so the page stays and only the README is written
        self.assertIn("FAILED: failover\n", self.figures("", 0, "failover", "--kept").stderr)
        self.assertEqual((self.root / "README.md").read_text(), (HERE.parents[1] / "README.md").read_text())
        page = re.sub(r"(?m)^(\| `kill -9` of a node \|).*", r"\1 1 / 2 ms | 3 / 4 ms |", self.page.read_text())
        self.page.write_text(re.sub(r"(?m)^(\| Acknowledged .* flush=0 \|).*", r"\1 5 | 6 |", page))
        self.figures("", 0, "failover", "--kept")
        self.assertRegex((self.root / "README.md").read_text(), r"worst \| 2 ms \| 4 ms \|\n.*flush=0 \| 5 \| 6 \|")

    def test_the_parts_after_a_failed_one_run(self) -> None:
        done = self.figures(REPORT, 0, "alter", "latency")
        self.assertEqual(done.returncode, 1)
        self.assertIn("FAILED: alter\n", done.stderr)
        self.assertEqual(self.page.read_text(), PAGE.format(TABLE))

    def test_a_page_without_markers_is_an_error(self) -> None:
        self.page.write_text("prose\n")
        self.assertEqual(self.figures(REPORT, 0, "latency").returncode, 1)
        self.assertEqual(self.page.read_text(), "prose\n")


if __name__ == "__main__":
    unittest.main()
