"""Tests the parts of the comparison that need no server. The cluster test single_server runs them."""
import tempfile
import unittest
from pathlib import Path

from .. import mysqltest
from . import judge, permitted
from .trace import ALARM, FAILURE, NODES, Point, Trace, disagreements


def read(text: str, **included: str) -> list[str]:
    with tempfile.TemporaryDirectory() as folder:
        for name, content in {"main": text, **included}.items():
            Path(folder, name).write_text(content)
        return [step.sql for step in mysqltest.case("main", Path(folder, "main"), binlog=False).steps]


def trace(point: Point, *lines: str) -> Trace:
    return Trace({point: list(lines)} if lines else {}, reached=9, is_complete=True)


class Reader(unittest.TestCase):
    def test_delimiters(self) -> None:
        self.assertEqual(read("# it's\nDO ';\\';', `;`;\ndelimiter |;\nBEGIN DO 1; END|\n--delimiter ;\nDO 2;"),
                         ["DO ';\\';', `;`", "BEGIN DO 1; END", "DO 2"])

    def test_variables_and_blocks(self) -> None:
        text = "let $n= 2;\nwhile ($n)\n{\n--source part\ndec $n;\n}\nif ($unset) {DO 7;}\nif (!$n) {send DO 0;}"
        self.assertEqual(read(text, part="eval DO $n;\nif ($n > 1) {DO '$n';}"), ["DO 2", "DO '$n'", "DO 1", "DO 0"])

    def test_values_from_a_server_are_unknown(self) -> None:
        self.assertEqual(read("let $a= `SELECT 1`;\neval DO $a;\nif (!$a) {\nDO 1;\n}\nDO 2;"), ["DO 2"])

    def test_endless_loops_end(self) -> None:
        self.assertEqual(len(read("while (1) {\nDO 1;\n}")), mysqltest.MOST_TURNS)
        self.assertEqual(len(read("DO 1;\nsource main;")), mysqltest.MOST_DEPTH + 1)

    def test_programs_and_files_are_left_out(self) -> None:
        text = ("--exec true\nsystem true;\nperl;\nDO 1;\nEOF\n--write_file f END\nDO 2;\nEND\nremove_file f;\n"
                "SELECT 1 INTO OUTFILE 'f';\nINSTALL SONAME 'f';\nSET GLOBAL general_log = 1;\nDO 3;")
        self.assertEqual(read(text), ["DO 3"])


class Verdicts(unittest.TestCase):
    def test_only_galeras_own_answer_excuses(self) -> None:
        at = Point(3, "error")
        for galera, wanted in ((trace(at, "1062"), judge.SHARED), (trace(at), judge.OURS),
                               (trace(at, "1213"), judge.OURS), (Trace(reached=2), judge.UNDECIDED)):
            self.assertEqual(judge.verdict(at, trace(at, "1062"), galera), wanted)

    def test_galera_excuses_no_alarm_and_no_diverged_rows(self) -> None:
        for at in (Point(3, ALARM, "ddl-mismatch"), Point(3, NODES + "rows", "test.t")):
            self.assertIn(judge.verdict(at, trace(at, "x"), trace(at, "x")), judge.FAULTS)

    def test_a_crash_of_galera_elsewhere_is_no_excuse(self) -> None:
        def crashed(at: int) -> Trace:
            return Trace({Point(at, FAILURE, "crash"): ["signal 11"]}, reached=at)

        for at, wanted in ((5, judge.UNDECIDED), (51, judge.SHARED), (90, judge.OURS)):
            self.assertEqual(judge.verdict(Point(50, FAILURE, "crash"), crashed(50), crashed(at)), wanted)

    def test_a_failure_hides_only_what_follows(self) -> None:
        single = Trace({Point(1, "result"): ["1"], Point(5, "result"): ["5"]}, reached=9, is_complete=True)
        failed = Trace({Point(4, FAILURE, "crash"): ["signal 11"]}, reached=4)
        self.assertEqual(judge.differing(single, failed), [Point(1, "result"), Point(4, FAILURE, "crash")])

    def test_the_third_node_and_duplicates_count(self) -> None:
        once, twice = {("rows", "t"): ["1"]}, {("rows", "t"): ["1", "1"]}
        self.assertEqual(disagreements([once, once, twice]), {("rows", "t"): ["node3: 1"]})


class Permitted(unittest.TestCase):
    def test_the_manual_has_the_same_list(self) -> None:
        self.assertEqual(permitted.in_manual(), permitted.PERMITTED)

    def test_only_an_unsafe_statement_may_be_refused(self) -> None:
        refused = Trace({Point(0, "error"): ["1180"]}, {0: "Refused, and no node has changed."})
        self.assertIn(permitted.refusal("ALTER TABLE t ADD u UUID DEFAULT UUID()", 0, refused), permitted.PERMITTED)
        self.assertIsNone(permitted.refusal("ALTER TABLE t ADD id SERIAL", 0, refused))
