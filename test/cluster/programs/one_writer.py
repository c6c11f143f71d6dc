"""The two programs of one_writer.sh: `ask HOST PORT FILE` and `judge SINCE FILE...`."""

import socket
import sys
import time
from itertools import pairwise
from pathlib import Path

TWO_MOVES_S = 0.45


def ask(host: str, port: int, path: str) -> None:
    """Writes when each check that got 200 began and ended."""
    with open(path, "w", buffering=1) as out:
        while True:
            begin, answer = time.monotonic(), b""
            try:
                with socket.create_connection((host, port), 3) as s:
                    s.sendall(b"GET /writer HTTP/1.0\r\n\r\n")
                    answer = s.recv(100)
            except OSError:
                pass
            if b" 200 " in answer:
                out.write(f"{begin:.6f} {time.monotonic():.6f}\n")
            time.sleep(0.01)


def judge(since: float, paths: list[str]) -> None:
    """Two nodes were the writer if one answered between two answers of another that were closer than two moves."""
    said = sorted(
        (float(line.split()[0]), float(line.split()[1]), path)
        for path in paths
        for line in Path(path).read_text().splitlines(keepends=True)
        if line.endswith("\n") and float(line.split()[0]) >= since
    )
    moves = sum(a[2] != b[2] for a, b in pairwise(said))
    gap_s = max((b[0] - a[1] for a, b in pairwise(said)), default=0)
    twice = 0
    for path in paths:
        others = [s for s in said if s[2] != path]
        for before, after in pairwise(s for s in said if s[2] == path):
            if after[0] - before[1] < TWO_MOVES_S:
                twice += any(before[1] <= s[0] and s[1] <= after[0] for s in others)
    print(len(said), moves, twice, round(gap_s * 1000))


if __name__ == "__main__":
    if sys.argv[1] == "ask":
        ask(sys.argv[2], int(sys.argv[3]), sys.argv[4])
    else:
        judge(float(sys.argv[2]), sys.argv[3:])
