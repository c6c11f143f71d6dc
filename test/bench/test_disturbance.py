#!/usr/bin/python3
"""Whose CPU time counts as foreign, and which turns are repeated."""

import contextlib
import io
import os
import subprocess
import sys
import time
import unittest
from unittest import mock

sys.dont_write_bytecode = True
import disturbance  # noqa: E402
from disturbance import Disturbance  # noqa: E402

BURN_SECONDS = 0.3
# Prints the foreign CPU time between two lines of its input.
WATCHER = ("import disturbance as d; before = d.foreign_processes(); print(flush=True); input(); "
           "print(d.ticks_between(before, d.foreign_processes()))")


class Turns(unittest.TestCase):
    def take(self, *foreign):
        """The attempt that counts, and the cell, if the attempts are disturbed like this."""
        turns, attempts = disturbance.Turns(), iter(range(len(foreign)))
        with mock.patch.object(disturbance.Meter, "read", side_effect=[Disturbance(2, n) for n in foreign]), \
                contextlib.redirect_stderr(io.StringIO()):
            return turns.take(next, attempts), str(turns)

    def test_a_calm_turn_counts(self):
        self.assertEqual(self.take(8), (0, "2 % and 8 %"))

    def test_a_disturbed_turn_is_repeated(self):
        number, cell = self.take(9, 1)
        self.assertEqual((number, cell), (1, "2 % and 1 %"))
        self.assertFalse(disturbance.is_reported(cell))

    def test_a_figure_that_stays_disturbed_says_so(self):
        number, cell = self.take(30, 20, 40)
        self.assertEqual((number, cell), (1, "2 % and 20 %, disturbed"))
        self.assertTrue(disturbance.is_reported(cell))

    def test_an_ended_process_counts_only_for_its_last_part_and_hides_no_other(self):
        before = {1: (10, 0), 2: (500, 0)}
        self.assertEqual(disturbance.ticks_between(before, {1: (40, 520)}), 50)
        self.assertEqual(disturbance.ticks_between(before, {1: (40, 0), 3: (5, 0)}), 35)

    def test_another_process_is_foreign(self):
        with subprocess.Popen([sys.executable, "-Bc", WATCHER], cwd=os.path.dirname(os.path.abspath(__file__)),
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as watcher:
            watcher.stdout.readline()
            end = time.process_time() + BURN_SECONDS
            while time.process_time() < end:
                pass
            ticks = int(watcher.communicate("\n")[0])
        self.assertGreater(ticks / os.sysconf("SC_CLK_TCK"), BURN_SECONDS / 2)


if __name__ == "__main__":
    unittest.main()
