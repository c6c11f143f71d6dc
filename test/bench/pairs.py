"""Two clusters that differ in their provider, measured in turn: what `settings` and `growth` share."""

import argparse
import contextlib
import os
import signal
import statistics
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Callable, Iterator, NamedTuple

from child import Failure
from forms import Side

ROOT = os.path.realpath(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", ".."))
FLUSH = "innodb-flush-log-at-trx-commit=1"
# Longer than Lockstep takes to move its leader to the only writer.
WARM_SECONDS = 7

Result = dict[str, float]


class Setup(NamedTuple):
    """What differs from the defaults."""

    form: type
    cnf: tuple[str, ...] = ()  # on both sides
    options: str = ""  # of Lockstep
    env: dict[str, str] = {}  # for the script `servers`
    galera_cnf: tuple[str, ...] = (FLUSH,)


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text} is not above 0")
    return int(text)


def parser(description: str, names: list[str]) -> argparse.ArgumentParser:
    found = argparse.ArgumentParser(description=description, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    add = found.add_argument
    add("--a", default="/usr/lib/galera/libgalera_smm.so", metavar="FILE", help="galera-4")
    add("--b", default=f"{ROOT}/build/liblockstep.so", metavar="FILE", help="Lockstep")
    add("--pairs", type=positive, default=5, metavar="N", help="measurements of each provider in each cell")
    add("--seconds", type=positive, default=2, metavar="S", help="length of a measurement")
    add("--only", nargs="+", choices=names, default=names, metavar="NAME", help="some of the parts")
    return found


def run(arguments: argparse.ArgumentParser, main: Callable[[argparse.Namespace], int]) -> int:
    args = arguments.parse_args()
    for path in (args.a, args.b):
        if not os.path.isfile(path):
            arguments.error(f"there is no {path} (scripts/build builds Lockstep)")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        return main(args)
    except Failure as failure:
        print(f"failed: {failure}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130


@contextlib.contextmanager
def clusters(args: argparse.Namespace, setup: Setup) -> Iterator[list]:
    """A's and B's. In the end the nodes of each must hold the same data."""
    def start(letter: str, path: str, options: str, cnf: tuple[str, ...]) -> object:
        env = dict(setup.env, BENCH_CNF="\n".join(cnf + setup.cnf))
        cluster = setup.form(Side(letter, os.path.abspath(path), options,
                                  f"{ROOT}/build/test/node/driver/ls-driver", ["--rand-type=uniform"], env))
        stack.callback(cluster.end)
        return cluster

    with contextlib.ExitStack() as stack:
        with ThreadPoolExecutor() as pool:  # a start mostly waits for the SST script
            both = list(pool.map(start, "AB", (args.a, args.b), ("", setup.options), (setup.galera_cnf, ())))
        yield both
        for cluster in both:
            cluster.check()


def warm(both: list, cell: tuple) -> None:
    """Runs a cell on both clusters at once, unmeasured."""
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda cluster: cluster.measure(cell, WARM_SECONDS), both))


def in_turn(both: list, pairs: int, measure: Callable[..., Result]) -> list[tuple[Result, Result]]:
    """A's and B's result for each pair. The provider that is measured first alternates."""
    results = []
    for pair in range(pairs):
        step = 1 if pair % 2 == 0 else -1
        a, b = [measure(cluster) for cluster in both[::step]][::step]
        results.append((a, b))
    return results


def ratio(results: list[tuple[Result, Result]], metric: str) -> float:
    """B/A within each pair, because the machine's speed changes between pairs; the median of those."""
    return statistics.median(b[metric] / a[metric] for a, b in results)


def medians(results: list[tuple[Result, Result]], metric: str) -> list[float]:
    return [statistics.median(result[metric] for result in side) for side in zip(*results)]


def print_row(*cells: str) -> None:
    print("| " + " | ".join(cells) + " |", flush=True)
