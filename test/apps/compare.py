#!/usr/bin/python3
"""Compares a suite's outcomes and SQL errors on a cluster with those on a single server.

Each folder has `results`, with lines of "pass", "fail" or "skip", a tab and a test, and `errors` from the plugin
sql_errlog. Prints each difference that the list lacks, in the list's form, and each entry that no longer differs.
Exits with 1 if there is any."""

import argparse
import re
import sys
from collections import Counter
from pathlib import Path

ENTRY = re.compile(r"^\d{4}-\d\d-\d\d +\d+:\d\d:\d\d ", re.MULTILINE)
ERROR = re.compile(r"app\[app\] @ .*? ERROR (\d+): (.*?) : \W*(\w*)(.*)", re.DOTALL)


def outcomes(folder: Path) -> dict[str, str]:
    """A test that is reported several times, as with subtests, has failed if it has failed once."""
    found: dict[str, str] = {}
    for line in (folder / "results").read_text(errors="replace").splitlines():
        outcome, test = line.split("\t", 1)
        test = " ".join(test.split())
        if found.get(test) != "fail":
            found[test] = outcome
    return found


def errors(folder: Path) -> tuple[Counter, dict[str, str]]:
    """Counts the application's errors by number and the statement's first word, and keeps an example of each kind."""
    counts: Counter = Counter()
    examples = {}
    for entry in ENTRY.split((folder / "errors").read_text(errors="replace")):
        if match := ERROR.match(entry):
            number, message, verb, rest = match.groups()
            kind = f"{number} {verb.upper()}".strip()
            counts[kind] += 1
            examples[kind] = " ".join(f"{message}: {verb}{rest}".split())[:300]
    return counts, examples


def differences(single: Path, cluster: Path) -> dict[str, str]:
    """Maps each difference, as the list names it, to its details."""
    found = {}
    wanted, got = outcomes(single), outcomes(cluster)
    for test in sorted({*wanted, *got}):
        if wanted.get(test) != got.get(test):
            found[f"test {test}"] = (f"{wanted.get(test, 'not run')} on the single server, "
                                     f"{got.get(test, 'not run')} in the cluster")
    (expected, single_examples), (met, examples) = errors(single), errors(cluster)
    for kind in sorted({*expected, *met}):
        if expected[kind] != met[kind]:
            found[f"error {kind}"] = (f"{expected[kind]} on the single server, {met[kind]} in the cluster, such as: "
                                      f"{examples.get(kind) or single_examples[kind]}")
    return found


def known(path: Path, suite: str) -> set[str]:
    return {line.split(" ", 1)[1] for line in path.read_text().splitlines() if line.startswith(f"{suite} ")}


def summary(folder: Path) -> str:
    counts = Counter(outcomes(folder).values())
    total = errors(folder)[0].total()
    return f"{counts['pass']} pass, {counts['fail']} fail, {counts['skip']} skip, {total} SQL errors"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--least", type=int, required=True, help="how many tests must pass on the single server")
    parser.add_argument("--known", type=Path, help="the list of known differences")
    parser.add_argument("--allowed", type=Path, help="a list of further differences, which need not occur")
    parser.add_argument("suite")
    parser.add_argument("single", type=Path)
    parser.add_argument("cluster", type=Path, nargs="?", help="without it, only --least is checked")
    args = parser.parse_args()
    faults = []
    print(f"    single server: {summary(args.single)}")
    if list(outcomes(args.single).values()).count("pass") < args.least:
        faults.append(f"fewer than {args.least} tests pass on the single server, so the comparison proves nothing")
    if args.cluster is not None:
        found, listed = differences(args.single, args.cluster), known(args.known, args.suite) if args.known else set()
        listed |= known(args.allowed, args.suite) & set(found) if args.allowed else set()
        print(f"    cluster: {summary(args.cluster)}; {len(found)} differences, {len(listed & set(found))} known")
        faults += [f"{args.suite} {name}\n        {details}" for name, details in found.items() if name not in listed]
        faults += [f"no longer differs, so remove it from {args.known.name}: {args.suite} {name}"
                   for name in sorted(listed - set(found))]
    for fault in faults:
        print(f"    {fault}")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
