#!/usr/bin/python3
"""The arithmetic of the open-loop benchmark."""

import sys
import unittest
from pathlib import Path
from xml.etree import ElementTree

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1]))
from curve import draw  # noqa: E402
from openloop import Point, Sample, percentile, table  # noqa: E402
from pairs import in_turn, medians, ratio  # noqa: E402


def sample(median, p99):
    return Sample(1200, median, p99, f"{median}:980,{p99}:18,{2 * p99}:2")


def point(*rounds):
    """Each round: median and p99 of A, then of B."""
    return Point(0.25, 1200, [sample(*r[:2]) for r in rounds], [sample(*r[2:]) for r in rounds])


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
        self.assertEqual(row, "| 25% | 1,200 | 2.00 | 2.00 | 0.50 (0.50–2.00) | 20.0 | 10.0 | 0.50 (0.25–1.50) "
                              "| 40.0 | 30.0 | yes |")

    def test_p999_is_over_all_rounds(self):
        self.assertEqual(point((1, 400, 1, 5), (1, 10, 1, 5), (1, 10, 1, 5)).p999_ms(), [400, 10])

    def test_the_picture_has_both_providers_and_three_percentiles(self):
        points = [point((1, 10, 2, 5)), point((2, 20, 3, 9))._replace(share=0.5)]
        svg = ElementTree.fromstring(draw(points, "old", "new"))
        self.assertLessEqual({"old", "new", "Median", "p99", "p99.9"}, {text.strip() for text in svg.itertext()})

    def test_the_first_provider_alternates_and_results_keep_their_side(self):
        order = []
        results = in_turn([2, 3], 3, lambda cluster: order.append(cluster) or {"speed": cluster * len(order)})
        self.assertEqual(order, [2, 3, 3, 2, 2, 3])
        self.assertEqual(medians(results, "speed"), [8, 9])
        self.assertEqual(ratio(results, "speed"), 1.8)


if __name__ == "__main__":
    unittest.main()
