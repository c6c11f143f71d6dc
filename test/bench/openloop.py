"""The arithmetic of `load`: percentiles of sysbench's histograms, ratios within rounds, the bounds, the table."""

import statistics
from typing import NamedTuple

MEDIAN_BOUND = 1.1  # B's median is at most this many times A's
P99_BOUND = 1.0  # B's 99th percentile is below this many times A's


class Sample(NamedTuple):
    """One provider at one rate, once."""

    per_second: float
    median_ms: float
    p99_ms: float
    histogram: str


def percentile(histogram: str, percent: float) -> float:
    """The lowest latency that covers so many percent of a histogram, given as MS:COUNT,..."""
    words = (word.split(":") for word in histogram.split(",") if word)
    buckets = sorted((float(ms), int(count)) for ms, count in words)
    total = sum(count for _, count in buckets)
    seen = 0
    for ms, count in buckets:
        seen += count
        if seen * 100 >= percent * total:
            return ms
    raise ValueError("the histogram is empty")


class Point(NamedTuple):
    """Both providers at one rate: a sample of each for every round."""

    share: float  # of A's capacity; 0: closed loop
    rate: int
    a: list[Sample]
    b: list[Sample]

    def ratios(self, field: str) -> list[float]:
        """B/A within each round, because the machine's speed changes between rounds."""
        return [getattr(b, field) / getattr(a, field) for a, b in zip(self.a, self.b)]

    def is_within_bounds(self) -> bool:
        return (statistics.median(self.ratios("median_ms")) <= MEDIAN_BOUND
                and statistics.median(self.ratios("p99_ms")) < P99_BOUND)

    def medians(self, field: str) -> list[float]:
        """Of A and of B, over the rounds."""
        return [statistics.median(getattr(sample, field) for sample in side) for side in (self.a, self.b)]

    def p999_ms(self) -> list[float]:
        """Of A and of B, over the transactions of all rounds: one round has too few."""
        return [percentile(",".join(sample.histogram for sample in side), 99.9) for side in (self.a, self.b)]

    def cells(self, field: str, form: str) -> list[str]:
        """The medians of A and of B over the rounds, and that of the ratios with their range."""
        ratios = self.ratios(field)
        sides = [format(median, form) for median in self.medians(field)]
        return sides + [f"{statistics.median(ratios):.2f} ({min(ratios):.2f}–{max(ratios):.2f})"]


def table(points: list[Point]) -> list[str]:
    """Markdown, a row for each rate."""
    heads = ["load", "offered/s", "median A, ms", "B", "B/A", "p99 A, ms", "B", "B/A", "p99.9 A, ms", "B",
             "within bounds"]
    rows = [heads, ["--:"] * (len(heads) - 1) + ["---"]]
    for point in points:
        rows.append([f"{point.share:.0%}", f"{point.rate:,}", *point.cells("median_ms", ".2f"),
                     *point.cells("p99_ms", ".1f"), *(f"{ms:.1f}" for ms in point.p999_ms()),
                     "yes" if point.is_within_bounds() else "no"])
    return ["| " + " | ".join(row) + " |" for row in rows]
