"""The parts of `figures`: the commands of each, and how their report becomes a table of docs/benchmarks.md."""

import re
from typing import Callable, NamedTuple

from disturbance import HEAD
from harness import Failure

BUSY = "**Measured on a busy machine.**"
UNMEASURED = "Not measured for this build."
FAILURES = {"kill": "`kill -9` of a node", "stop": "A node hangs (`SIGSTOP`)", "cut": "A node's cable is pulled"}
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
    commands = [re.sub(r" --(a|picture) ('[^']*'|\S+)", "", line) for line in lines]
    commands = [re.sub(r"--a=\S+", "--a=$BASELINE", line) for line in commands]
    notes = [BUSY] * (BUSY in report) + ["; ".join(f"`{command}`" for command in commands if " " in command)]
    taken = re.findall(rf"^{HEAD}: (.*)\.$", report, re.M)
    notes[-1] += f". {HEAD}: {'; '.join(taken)}." if taken else ""
    return f"{text}\n\n{' '.join(notes)}".strip()


def as_printed(report: str) -> str:
    return "\n\n".join(text.strip() for text in report.split("\n\n") if text.strip() and "    test/" not in text
                       and text != BUSY and not text.strip().startswith(HEAD))


def load(report: str) -> str:
    heads = ["Load", "Transactions/s", "Median in ms, last release", "This build", "Ratio", "p99 in ms, last release",
             "This build", "Ratio"]
    body = [cells[:8] for cells in rows(report.replace("–", " to "), "[159]0%", 3)]
    return table(heads, body) + "\n\n![Median, p99 and p99.9 of the latency over load](latency.svg)"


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
    return table(["", "galera-4", "Lockstep"], body)


def ahead(report: str) -> str:
    size, = matches(report, r"^\| Statement on (\S+ rows) ", 1)
    body = [[title, *(f"{cells[3]} of {cells[2]}" for cells in reversed(rows(report, f"`{start} .*", 2)))]
            for start, title in STATEMENTS.items()]
    return table([f"Longest wait, and the statement's time for {size}", "galera-4", "Lockstep"], body)


class Part(NamedTuple):
    table: Callable[[str], str]
    commands: list[str]
    series: str = ""  # of MariaDB, for a part that is measured on another system than the rest


def throughput(group: str, seconds: int) -> Part:
    return Part(as_printed, [f"throughput --a {{peer}} --pairs 5 --seconds {seconds} --only {group}"])


def on_series(series: str, names: str) -> Part:
    return Part(as_printed, ["machine --a {peer}", *throughput(names, 2).commands], series)


CURVE = "load --a={baseline} --a-cnf= --names Release,Build --rounds 5 --seconds 2 --percent 10,50,90 " \
        "--sysbench-options=--rand-type=uniform"

# In the order of importance.
PARTS = {
    "machine": Part(as_printed, ["machine --a {peer}"]),
    "sysbench": throughput("sysbench", 2),
    "distance": throughput("distance", 2),
    "slow-disk": throughput("slow-disk", 1),
    "failover": Part(failover, ["failover --provider {peer} --trials 1", "failover --trials 3 --hold 3"]),
    "outage": Part(outage, ["outage --a {peer} --cases power --flush 0,1 --trials 1"]),
    "ahead": Part(ahead, ["alter --a {peer} --plain --rows 500000"]),
    "features": throughput("features", 2),
    "mariadb-11.8": on_series("11.8", "client each updates mostly-reads binlog update-20ms"),
    "schema": throughput("schema", 1),
    "everyday": throughput("everyday", 1),
    "unpatched": throughput("unpatched", 1),
    "rejoin": throughput("rejoin", 1),
    "load": Part(load, [CURVE + " --picture {directory}/load.svg"]),
}

# These run only by name, and no page shows them.
OTHERS = {
    "links": "failover --cases oneway,flap --trials 3",
    "links-peer": "failover --cases oneway,flap --trials 3 --provider {peer}",
    "sick": "failover --cases freeze,full,fail,lose --trials 6",
    "lost-disk": "outage --a {peer} --cases disk --flush 0 --trials 1 --patience 30",
    "slow": "slow --a {peer} --pairs 1",
    "heal": "heal --a {peer}",
    "stream": "stream --a {peer}",
    "latency": "latency --a {peer} --one-way-ms 5 --commits 200 --pairs 1",
    "sites": "latency --a {peer} --one-way-ms 5,40,20 --warm-seconds 20 --commits 60 --pairs 1",
    "replicas": "replicas",
    "alter": "alter --rows 500000 --pairs 1",
    "tables": "tables --a {peer} --pairs 3",
    "memory": "memory --a {peer}",
    "disks": "settings --a {peer} --pairs 5 --seconds 2 --only disks --results {directory}/disks.jsonl",
    "settings": "settings --a {peer}",
    "growth": "growth --a {peer}",
    "orders": "orders --a {peer} --baseline={baseline}",
    "starved": "throughput --baseline={baseline} --only starved features",
    "load-each": CURVE + " --writers all --threads 48",
    "load-peer": "load --a {peer} --sysbench-options=--rand-type=uniform",
    "reads": "run --a {peer} --form reads --pairs 2",
}

# The rows of the part `sysbench` that README.md shows before the clearest loss.
HEADLINE = ("16 clients on each node", "One-row updates, 16 clients on each node")
# The parts of `throughput`, and what a row's title lacks outside its table.
CONTEXT = {"sysbench": "", "distance": "", "slow-disk": ", on a slow disk", "features": "",
           "mariadb-11.8": ", on MariaDB 11.8", "schema": "", "everyday": "", "unpatched": ", without patches",
           "rejoin": ""}


def ratios(tables: dict[str, str]) -> dict[str, str]:
    """Lockstep's throughput over galera-4's in each row of the page, by the row's title."""
    pattern = r"^\| ([^|]+) \| [\d,]+ \| [\d,]+ \| (\d+\.\d+) \|"
    return {title + context: ratio for part, context in CONTEXT.items()
            for title, ratio in re.findall(pattern, tables.get(part, ""), re.M)}


def headline(page: dict[str, str]) -> str:
    """README.md's table, from those of docs/benchmarks.md. Both sides of a row have the same server settings."""
    tables = {name: text for name, text in page.items() if text.strip() != UNMEASURED}
    body = []
    if "failover" in tables:
        pauses = rows(tables["failover"], re.escape(FAILURES["kill"]), 1)[0][1:]
        body.append([f"Writes stop after {FAILURES['kill']}, at worst", *(cell.split(" / ")[1] for cell in pauses)])
    if "outage" in tables:
        body += rows(tables["outage"], "Acknowledged .* flush=0", 1)
    if "ahead" in tables:
        waits = rows(tables["ahead"], STATEMENTS["ALTER"], 1)[0][1:]
        size, = matches(tables["ahead"], r"time for (\S+ rows)", 1)
        body.append([f"Writes to other tables wait for an `ALTER TABLE` of {size}",
                     *(cell.split(" of ")[0] for cell in waits)])
    rest = ratios(tables)
    shown = {title: rest.pop(title) for title in HEADLINE if title in rest}
    if rest:
        worst = min(rest, key=lambda title: float(rest[title]))
        shown[worst] = rest[worst]
    body += [[f"Throughput: {title[0].lower()}{title[1:]}", "1", ratio] for title, ratio in shown.items()]
    text = table(["", "galera-4", "Lockstep"], body)
    return f"{text}\n\n{BUSY if any(BUSY in part for part in tables.values()) else ''}"
