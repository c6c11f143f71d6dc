#!/usr/bin/python3
"""The arithmetic of the open-loop benchmark."""

import sys
import unittest

sys.dont_write_bytecode = True
from openloop import Point, Sample, percentile, table  # noqa: E402


def point(*rounds):
    """Each round: median and p99 of A, then of B."""
    return Point(0.25, 1200, [Sample(1200, *r[:2]) for r in rounds], [Sample(1200, *r[2:]) for r in rounds])


class OpenLoop(unittest.TestCase):
    def test_percentiles(self):
        self.assertEqual(percentile("1.5:50,2.5:49,80:1", 50), 1.5)
        self.assertEqual(percentile("1.5:49,2.5:50,80:1", 50), 2.5)
        self.assertEqual(percentile("1.5:50,2.5:49,80:1", 99), 2.5)
        self.assertEqual(percentile("1.5:50,2.5:48,80:2", 99), 80)
        self.assertRaises(ValueError, percentile, "", 50)

    def test_bounds(self):
        self.assertTrue(point((10, 50, 11, 49)).is_within_bounds())
        self.assertFalse(point((10, 50, 11.1, 49)).is_within_bounds())
        self.assertFalse(point((10, 50, 5, 50)).is_within_bounds())

    def test_ratios_are_taken_within_rounds(self):
        row = table([point((1, 10, 2, 5), (2, 20, 1, 30), (8, 40, 4, 10))])[2]
        self.assertEqual(row, "| 25% | 1,200 | 2.00 | 2.00 | 0.50 (0.50–2.00) | 20.0 | 10.0 | 0.50 (0.25–1.50) | yes |")


if __name__ == "__main__":
    unittest.main()
