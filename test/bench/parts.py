"""The parts of `figures`: the commands of each, and how their report becomes a table of docs/benchmarks.md."""

import itertools
import re
from typing import Callable, NamedTuple

from child import Failure
from disturbance import HEAD

BUSY = "**Measured on a busy machine.**"
FAILURES = {"kill": "`kill -9` of a node", "stop": "A node hangs (`SIGSTOP`)", "cut": "A node's cable is pulled"}
CHANGES = {"online": "`ADD INDEX`, online", "copy": "`INT` to `BIGINT` or back, by copy",
           "fenced": "The same, fenced", "plain": "The same, as a plain `ALTER TABLE`"}
STATEMENTS = {"ALTER": "`INT` to `BIGINT`", "OPTIMIZE": "`OPTIMIZE TABLE`", "CREATE": "`CREATE INDEX`"}


def rows(report: str, first: str, count: int) -> list[list[str]]:
    """The cells of the table rows whose first cell matches a pattern. There must be `count` of them."""
    lines = ([cell.strip() for cell in line.split("|")[1:-1]] for line in report.splitlines() if line.startswith("| "))
    found = [cells for cells in lines if re.fullmatch(first, cells[0])]
    if len(found) != count:
        raise Failure(f"the report has {len(found)} rows that begin with '{first}', not {count}")
    return found


def matches(report: str, pattern: str, count: int) -> list:
    found = re.findall(pattern, report, re.M)
    if len(found) != count:
        raise Failure(f"the report has {len(found)} lines that match '{pattern}', not {count}")
    return found


def table(heads: list[str], body: list[list[str]]) -> str:
    head, *lines = ("| " + " | ".join(cells) + " |" for cells in (heads, *body))
    return "\n".join([head, "|---|" + "--:|" * (len(heads) - 1), *lines])


def with_notes(text: str, report: str) -> str:
    """Adds the commands, which state the number of trials, without the paths that only this run had."""
    lines = re.findall(r"^    (test/.*)", report, re.M)
    commands = [re.sub(r" --(a|picture|results|minutes) ('[^']*'|\S+)| --rows '?\S+/.*", "", line) for line in lines]
    commands = [re.sub(r"--baseline=\S+", "--baseline FILE", line).replace(" --baseline=", "") for line in commands]
    notes = [BUSY] * (BUSY in report) + ["; ".join(f"`{command}`" for command in commands if " " in command)]
    taken = re.findall(rf"^{HEAD}: (.*)\.$", report, re.M)
    notes[-1] += f". {HEAD}: {'; '.join(taken)}." if taken else ""
    return f"{text}\n\n{' '.join(notes)}".strip()


def as_printed(report: str) -> str:
    return "\n\n".join(text.strip() for text in report.split("\n\n") if text.strip() and "    test/" not in text
                       and text != BUSY and not text.strip().startswith(HEAD))


def load(report: str) -> str:
    return table(["Load", "Transactions/s", "Median in ms, galera-4", "Lockstep", "Ratio", "p99 in ms, galera-4",
                  "Lockstep", "Ratio"], [cells[:8] for cells in rows(report.replace("–", " to "), "[159]0%", 3)])


def failover(report: str) -> str:
    body = [[title, *(f"{cells[2].removesuffix(' ms')} / {cells[3]}" for cells in rows(report, case, 2))]
            for case, title in FAILURES.items()]
    refusals = matches(report, r"\(1047\) after ([\d,]+) ms in the median, ([\d,]+) ms", 2)
    body.append(["The same: until the isolated node rejects writes", *(f"{a} / {b} ms" for a, b in refusals)])
    return table(["Median / worst", "galera-4", "Lockstep"], body)


def outage(report: str) -> str:
    power = rows(report, "power", 4)
    if any(cells[7] == "never" for cells in power):
        raise Failure("a cluster did not come back after a power cut, so its losses are unknown")
    body = [[f"Acknowledged rows lost in power cuts of all nodes, flush={a[1]}", a[5], b[5]]
            for a, b in (power[:2], power[2:])]
    body.append(["From the last start to the first commit, flush=0, worst", power[0][7], power[1][7]])
    body.append(["The same after `kill -9` of all nodes, with one disk lost",
                 *(cells[7].replace("never", "needs an operator") for cells in rows(report, "disk", 2))])
    return table(["", "galera-4", "Lockstep"], body)


def latency(report: str) -> str:
    sides = [rows(report, side, 3) for side in "AB"]
    return table(["Commit latency in round trips, on each node", "galera-4", "Lockstep"],
                 [[title, *(", ".join(cells[column] for cells in side) for side in sides)]
                  for title, column in (("Median", 5), ("p99", 6))])


def rejoin(report: str) -> str:
    missed, = matches(report, r"^\S+ write-sets of \S+ bytes", 1)
    gaps = [[f"Longest gap of writers while it catches up {what}", f"{a} ms", f"{b} ms"]
            for what, a, b in rows(report, "(from|over) .*", 2)]
    return table(["", "galera-4", "Lockstep"],
                 [[f"From its start to Synced, with {missed}", *(cells[3] for cells in rows(report, "[AB]", 2))],
                  *gaps])


def alter(report: str) -> str:
    body = [[title, *rows(report, f"{method}:.*", 1)[0][1:4]] for method, title in CHANGES.items()]
    return table(["Change and method", "Time", "Longest gap of a writer to another table", "To this table"],
                 [["None", "", *rows(report, "none", 1)[0][2:4]], *body])


def ahead(report: str) -> str:
    """Each size has Lockstep's three statements, and the first size also galera-4's."""
    sizes = matches(report, r"^\| Statement on (\S+ rows) ", 2)
    body = []
    for start, title in STATEMENTS.items():
        small, galera, large = (f"{cells[3]} of {cells[2]}" for cells in rows(report, f"`{start} .*", 3))
        body.append([title, galera, small, large])
    return table(["Longest wait, and the statement's time", f"galera-4, {sizes[0]}",
                  *(f"Lockstep, {size}" for size in sizes)], body)


def disk_rows(report: str) -> list[list[str]]:
    found = [line.split(" | ") for line in re.findall(r"^\| (.*) \|$", report, re.M)][1:]
    if not found:
        raise Failure("no row is complete")
    return found


def disks(report: str) -> str:
    """A table for each disk."""
    heads = ["Load and setting", "galera-4, per second", "Lockstep", "Ratio", "Range of the pairs"]
    return "\n\n".join(
        f"**{disk}:**\n\n" + table(heads, [[f"{load}; {setting}", *figures] for _, load, setting, *figures in group])
        for disk, group in itertools.groupby(disk_rows(report), lambda cells: cells[0]))


def memory(report: str) -> str:
    sizes = rows(report, r".* MiB in .* rows", 2)
    return table(["More memory: origin; each other node", "galera-4", "Lockstep"], sizes)


class Part(NamedTuple):
    table: Callable[[str], str]
    commands: list[str]


SETTINGS = "settings --a {peer} --pairs 3 --seconds 2 --only "
HEADLINE_SETTINGS = "settings --a {peer} --pairs 5 --seconds 10 --only "
BESIDE_BASELINE = "throughput --baseline={baseline} --pairs 5 --seconds 2 --only "

# In the order of importance. Together they must stay well below the time limit of `figures`.
PARTS = {
    "machine": Part(as_printed, ["machine --a {peer}"]),
    "switched": Part(as_printed, ["throughput --a {peer} --pairs 5 --seconds 2"]),
    "ahead": Part(ahead, ["alter --a {peer} --plain --rows 500000", "alter --a= --plain --rows 5000000"]),
    "failover": Part(failover, ["failover --provider {peer} --trials 3", "failover --trials 6 --hold 3"]),
    "outage": Part(outage, ["outage --a {peer} --cases power --flush 0,1 --trials 2",
                            "outage --a {peer} --cases disk --flush 0 --trials 1 --patience 30"]),
    "latency": Part(latency, ["latency --a {peer} --one-way-ms 5 --commits 200 --pairs 1"]),
    "slower": Part(as_printed, [SETTINGS + "quorum quorum-far lease-far stale stale-near tail"]),
    "equal": Part(as_printed, [SETTINGS + "one many"]),
    "load": Part(load, ["load --a {peer} --rounds 3 --seconds 4 --sysbench-options=--rand-type=uniform "
                        "--picture {directory}/load.svg"]),
    "rejoin": Part(rejoin, ["ist --a {peer} --writesets 60000 --size 1024 --pairs 1",
                            "settings --a {peer} --pairs 1 --only catch-up"]),
    "alter": Part(alter, ["alter --rows 500000 --pairs 1"]),
    "tables": Part(as_printed, ["tables --a {peer} --pairs 3"]),
    "replicas": Part(as_printed, ["replicas"]),
    "unpatched": Part(as_printed, [SETTINGS + "patches-yes-flush1 patches-no-flush1 "
                                              "patches-yes-binlog patches-no-binlog"]),
    "disks": Part(disks, [HEADLINE_SETTINGS + "disks --results {directory}/disks.jsonl"]),
    "orders": Part(as_printed, ["orders --a {peer} --baseline={baseline} --pairs 4 --seconds 4 --ist-pairs 4"]),
    "starved": Part(as_printed, [BESIDE_BASELINE + "plain queries queries-each pinned throttled"]),
    "setups": Part(as_printed, [BESIDE_BASELINE + "far tls binlog pool"]),
    "memory": Part(memory, ["memory --a {peer}"]),
}
# These do not fit into the time limit beside the others.
BY_NAME = ("disks", "tables", "orders", "starved", "setups", "memory")

# These run only by name, and no page shows them.
OTHERS = {
    "failover-peer": "failover --provider {peer} --trials 3",
    "links": "failover --cases oneway,flap --trials 3",
    "links-peer": "failover --cases oneway,flap --trials 3 --provider {peer}",
    "sick": "failover --cases freeze,full,fail,lose --trials 6",
    "slow": "slow --a {peer} --pairs 1",
    "heal": "heal --a {peer}",
    "stream": "stream --a {peer}",
    "sites": "latency --a {peer} --one-way-ms 5,40,20 --warm-seconds 20 --commits 60 --pairs 1",
    "durable": "run --a {peer} --form sysbench --pairs 3 --seconds 3 --only 16 "
               "--a-cnf innodb-flush-log-at-trx-commit=1",
    "durable-2ms": "run --a {peer} --form sysbench --pairs 1 --seconds 3 --only 16 "
                   "--a-cnf innodb-flush-log-at-trx-commit=1 --sync-delay-us 2000",
    "settings": "settings --a {peer}",
    "growth": "growth --a {peer}",
    "cold": BESIDE_BASELINE + "cold",  # on a virtual machine, its own reads can make the host steal too much
    "curve-one": "load --a {baseline} --a-cnf= --rounds 5 --seconds 2 --sysbench-options=--rand-type=uniform",
    "curve-all": "load --a {baseline} --a-cnf= --rounds 5 --seconds 2 --sysbench-options=--rand-type=uniform "
                 "--writers all --threads 48",
    "load-all": "load --a {peer} --writers all",
    "reads": "run --a {peer} --form reads --pairs 2",
}

HEADLINE_PARTS = ("switched", "disks", "failover", "outage", "ahead")
HEADLINE_SYSBENCH = ("16 clients on one node, flush=1", "16 clients on each node, flush=1",
                     "16 clients on each node, flush=0", "One client, flush=1")
HEADLINE_DISKS = ("8 clients update one row; flush=1", "One client inserts; flush=2")  # the clearest losses


def headline(tables: dict[str, str]) -> str:
    """README.md's table, from those of docs/benchmarks.md. Both sides of a row have the same server settings."""
    def ratio(text: str, title: str) -> list[str]:
        return ["1", rows(text, re.escape(title), 1)[0][3]]

    slow, = matches(tables["disks"], r"^\*\*2 ms more for a sync.*\n\n((?:\|.*\n)+)", 1)
    pauses = rows(tables["failover"], re.escape(FAILURES["kill"]), 1)[0][1:]
    waits = rows(tables["ahead"], STATEMENTS["ALTER"], 1)[0][1:3]
    size, = matches(tables["ahead"], r"galera-4, (\S+ rows)", 1)
    text = table(["", "galera-4", "Lockstep"], [
        [f"Writes stop after {FAILURES['kill']}, at worst", *(cell.split(" / ")[1] for cell in pauses)],
        *rows(tables["outage"], "Acknowledged .* flush=0", 1),
        [f"Writes to other tables wait for an `ALTER TABLE` of {size}", *(cell.split(" of ")[0] for cell in waits)],
        *([f"Throughput of sysbench: {row.lower()}", *ratio(tables["switched"], row)] for row in HEADLINE_SYSBENCH),
        *([f"Throughput on a slow disk: {row.lower().replace(';', ',')}", *ratio(slow, row)] for row in HEADLINE_DISKS),
    ])
    return f"{text}\n\n{BUSY if any(BUSY in part for part in tables.values()) else ''}"
