"""Draws the latency over load with gnuplot: a panel for each percentile, a line for each provider."""

import subprocess

from harness import Failure
from openloop import Point

PANELS = ("Median", "p99", "p99.9")
SCRIPT = """
set terminal svg size 960,340 dynamic font "sans-serif,13" background "white"
set multiplot layout 1,3
set style data linespoints
set termoption linewidth 1.5
set border 3 linecolor "#808080"
set tics nomirror scale 0
set grid ytics linetype 1 linecolor "#e0e0e0"
set logscale y
set ytics (0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000)
set yrange [{low}:{high}]
set xrange [0:100]
set xtics 25 format "%g %%"
set xlabel "Load, as a share of {a}'s capacity"
set ylabel "Latency, ms"
set key top left Left reverse
"""
PANEL = """
set title "{title}"
plot $points using 1:{a_column} pointtype 5 pointsize 0.6 linecolor "#d55e00" title "{a}", \\
     $points using 1:{b_column} pointtype 7 pointsize 0.7 linecolor "#0072b2" title "{b}"
unset key
"""


def draw(points: list[Point], a: str, b: str) -> bytes:
    """An SVG file. `a` and `b` name the providers."""
    rows = [[point.share * 100, *point.medians("median_ms"), *point.medians("p99_ms"), *point.p999_ms()]
            for point in points]
    times = [ms for row in rows for ms in row[1:]]
    script = "$points << END\n" + "".join(" ".join(map(str, row)) + "\n" for row in rows) + "END\n"
    script += SCRIPT.format(a=a, low=min(times) / 1.5, high=max(times) * 1.5)
    for place, title in enumerate(PANELS):
        script += PANEL.format(title=title, a=a, b=b, a_column=2 + 2 * place, b_column=3 + 2 * place)
    done = subprocess.run(["gnuplot"], input=(script + "unset multiplot\n").encode(), capture_output=True)
    if done.returncode != 0:
        raise Failure(f"gnuplot: {done.stderr.decode(errors='replace').strip()}")
    return done.stdout
