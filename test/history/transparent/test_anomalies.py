#!/usr/bin/python3
"""The checker finds what is planted in small histories, and nothing in what a single server may do."""

import os
import sys
import unittest

sys.dont_write_bytecode = True
sys.path.append(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
import anomalies  # noqa: E402
from checker import FAIL, INFO, OK, Findings  # noqa: E402
from record import Draw, Run, Schedule, Sequence, Tenure, Write  # noqa: E402


def names(check, *args):
    found = Findings()
    check(*args, found)
    return set(found.counts)


def tenure(node, asked, granted, *writes):
    return Tenure("a", node, asked, granted, [Write(*write) for write in writes])


class Locks(unittest.TestCase):
    def found(self, stored, *tenures):
        return names(anomalies.check_locks, tenures, stored)

    def test_one_after_the_other(self):
        self.assertEqual(self.found({1, 2}, tenure(1, 0, 1, (1, 1, 2, OK)), tenure(2, 0, 3, (2, 2, 4, OK))), set())

    def test_both_commit(self):
        self.assertEqual(self.found({1, 2}, tenure(1, 0, 1, (1, 2, 5, OK)), tenure(2, 0, 2, (2, 1, 3, OK))),
                         {"two holders", "missed commit"})

    def test_a_former_holder_commits(self):
        self.assertEqual(self.found({1}, tenure(1, 0, 1, (1, 1, 5, INFO)), tenure(2, 2, 3)), {"two holders"})
        self.assertEqual(self.found(set(), tenure(1, 0, 1, (1, 1, 5, INFO)), tenure(2, 2, 3)), set())

    def test_a_late_answer_is_no_second_holder(self):
        self.assertEqual(self.found({1}, tenure(1, 1, 2, (1, 1, 5, OK)), tenure(2, 0, 3)), set())

    def test_missed_commit(self):
        self.assertEqual(self.found({1, 2}, tenure(1, 0, 1, (1, 1, 2, INFO)), tenure(2, 0, 3, (2, 1, 4, OK))),
                         {"missed commit"})
        self.assertEqual(self.found({1, 2}, tenure(1, 0, 1, (1, 1, 2, INFO), (2, 1, 3, OK))), set())

    def test_outcomes(self):
        self.assertEqual(self.found({2}, tenure(1, 0, 1, (1, 1, 2, OK), (2, 2, 3, FAIL))), {"lost", "G1a"})

    def test_never_freed(self):
        tenures = [tenure(1, 0, 1), tenure(2, 0, 3), tenure(2, 4, 5)]
        self.assertEqual(anomalies.stuck_locks(tenures, ["a"], 0), [])
        for since in 2, 6:
            self.assertEqual([name for name, _ in anomalies.stuck_locks(tenures, ["a"], since)], ["never freed"])


class Sequences(unittest.TestCase):
    def found(self, step, *values):
        draws = [Draw("s", value, 1, 0, "") for value in values]
        return names(anomalies.check_sequences, draws, [Sequence("s", 1, step, "")])

    def test_values(self):
        self.assertEqual(self.found(50, 151, 1, 51), set())
        self.assertEqual(self.found(-3, 1, -5), set())
        self.assertEqual(self.found(50, 1, 51, 1), {"repeated"})
        self.assertEqual(self.found(50, 1, 52), {"off step"})
        self.assertEqual(self.found(50, -49), {"off step"})

    def test_rows(self):
        self.assertEqual(names(anomalies.check_rows, {1}, {2}, {1, 3}), set())
        self.assertEqual(names(anomalies.check_rows, {1}, {2}, {2}), {"row lost", "row kept"})

    def test_no_values(self):
        draws = [Draw("s", 1, 1, 5, ""), Draw("s", 2, 2, 1, "")]
        self.assertEqual(anomalies.stuck_sequences(draws, ["s"], (1, 2), 3), [("no values", "s on node2")])


class Events(unittest.TestCase):
    def found(self, period, *times):
        return names(anomalies.check_events, [Run("e", "node1", at) for at in times], {"e": Schedule(100, period)})

    def test_recurring(self):
        self.assertEqual(self.found(3, 100.1, 103, 109.2), set())
        self.assertEqual(self.found(3, 100.1, 106.1, 106.2), set())  # the second is late
        self.assertEqual(self.found(3, 100.1, 103.1, 104.5), {"ran twice"})
        self.assertEqual(self.found(3, 100.1, 101), {"ran twice"})
        self.assertEqual(self.found(3, 100.1, 106.1, 106.2, 107), {"ran twice"})
        self.assertEqual(self.found(3, 99), {"early"})

    def test_once(self):
        self.assertEqual(self.found(0, 100.1), set())
        self.assertEqual(self.found(0, 100.1, 190), {"ran twice"})

    def test_stuck(self):
        runs = [Run("e", "node2", 1), Run("e", "node1", 5)]
        self.assertEqual(anomalies.stuck_events(runs, ["e"], "node1", 0), [])
        self.assertEqual(anomalies.stuck_events(runs, ["e"], "node1", 6), [("stopped", "e")])
        self.assertEqual([name for name, _ in anomalies.stuck_events(runs, ["e"], "node2", 0)], ["not on the writer"])


if __name__ == "__main__":
    unittest.main()
