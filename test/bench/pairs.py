"""Clusters that differ in their provider, measured in turn: what `settings`, `growth` and `orders` share."""

import argparse
import contextlib
import os
import signal
import statistics
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Callable, ContextManager, Iterator, NamedTuple

from forms import Side
from harness import ROOT, Failure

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


def run(arguments: argparse.ArgumentParser, main: Callable[[argparse.Namespace], int],
        optional: tuple[str, ...] = ()) -> int:
    """`optional` names the arguments for providers that may be empty."""
    args = arguments.parse_args()
    for name in ("a", "b", *optional):
        path = getattr(args, name)
        if not os.path.isfile(path) and (path or name not in optional):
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
def started(form: type, sides: list[Side]) -> Iterator[list]:
    """A cluster for each side. In the end the nodes of each must hold the same data."""
    def start(side: Side) -> object:
        cluster = form(side)
        stack.callback(cluster.end)
        return cluster

    with contextlib.ExitStack() as stack:
        with ThreadPoolExecutor() as pool:  # a start mostly waits for the SST script
            running = list(pool.map(start, sides))
        yield running
        for cluster in running:
            cluster.check()


def clusters(args: argparse.Namespace, setup: Setup) -> ContextManager[list]:
    """A's and B's."""
    def side(letter: str, path: str, options: str, cnf: tuple[str, ...]) -> Side:
        return Side(letter, os.path.abspath(path), options, f"{ROOT}/build/test/node/driver/ls-driver",
                    ["--rand-type=uniform"], dict(setup.env, BENCH_CNF="\n".join(cnf + setup.cnf)))

    return started(setup.form, [side("A", args.a, "", setup.galera_cnf), side("B", args.b, setup.options, ())])


def warm(running: list, cell: tuple, seconds: int = WARM_SECONDS) -> None:
    """Runs a cell on all clusters at once, unmeasured."""
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda cluster: cluster.measure(cell, seconds), running))


def in_turn(running: list, pairs: int, measure: Callable[..., Result]) -> list[tuple[Result, ...]]:
    """The result of each cluster, for each pair. Every second pair measures them in reverse order."""
    results = []
    for pair in range(pairs):
        step = 1 if pair % 2 == 0 else -1
        results.append(tuple([measure(cluster) for cluster in running[::step]][::step]))
    return results


def ratio(results: list[tuple[Result, Result]], metric: str) -> float:
    """B/A within each pair, because the machine's speed changes between pairs; the median of those."""
    return statistics.median(b[metric] / a[metric] for a, b in results)


def medians(results: list[tuple[Result, Result]], metric: str) -> list[float]:
    return [statistics.median(result[metric] for result in side) for side in zip(*results)]


def print_row(*cells: str) -> None:
    print("| " + " | ".join(cells) + " |", flush=True)
