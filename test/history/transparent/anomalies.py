"""Finds what a single server would never do in a history of named locks, sequence values and runs of events."""

from collections import defaultdict

from checker import FAIL, OK, Findings
from record import Draw, Run, Schedule, Sequence, Tenure

NAMES = {
    "locks": ["two holders", "missed commit", "never freed", "wrong answer", "lost", "G1a"],
    "sequences": ["repeated", "off step", "refused", "no values", "row lost", "row kept"],
    "rows": ["double booking", "booking lost", "booking kept", "no bookings"],
    "events": ["ran twice", "early", "stopped", "not on the writer"],
}


def grouped(items: list, key) -> dict:
    groups = defaultdict(list)
    for item in items:
        groups[key(item)].append(item)
    return groups


def last_commit(tenure: Tenure, stored: set[int]) -> float:
    """Returns until when it has certainly held the lock: a node commits nothing for a former holder."""
    return max((write.sent for write in tenure.writes if write.key in stored), default=0.0)


def check_overlaps(tenures: list[Tenure], stored: set[int], found: Findings) -> None:
    holder, until = None, 0.0
    for tenure in sorted(tenures, key=lambda t: t.granted):
        committed = last_commit(tenure, stored)
        # One that asked earlier and has committed nothing may have lost the lock again before it got the answer.
        if holder is not None and tenure.granted < until and (committed or tenure.asked > holder.granted):
            found.add("two holders", f"{tenure.name}: {holder} sent a commit at {until:.3f}, "
                      f"after the grant to {tenure}" + (", and both have committed" if committed else ""))
        if committed > until:
            holder, until = tenure, committed


def check_turns(tenures: list[Tenure], stored: set[int], found: Findings) -> None:
    """Each write has read the turns before it, so two stored writes with one turn have not seen each other."""
    writes = [(tenure, write) for tenure in tenures for write in tenure.writes if write.key in stored]
    for turn, same in grouped(writes, lambda pair: pair[1].turn).items():
        same.sort(key=lambda pair: pair[1].sent)
        for (first, write), (second, _) in zip(same, same[1:]):
            # A holder that repeats a write of unknown outcome may commit both.
            if first is not second or write.status == OK:
                found.add("missed commit", f"{first.name}: turn {turn} was committed by {first}, and again by {second}")
    newest = 0
    for tenure, write in sorted(writes, key=lambda pair: (pair[0].granted, pair[1].sent)):
        if write.turn < newest and write.status == OK:
            found.add("missed commit", f"{tenure.name}: {tenure} has committed turn {write.turn} after turn {newest}")
        newest = max(newest, write.turn)


def check_locks(tenures: list[Tenure], stored: set[int], found: Findings) -> None:
    """stored: the keys of the writes that the table has at the end."""
    for tenure in tenures:
        for write in tenure.writes:
            if write.status == OK and write.key not in stored:
                found.add("lost", f"{tenure.name}: turn {write.turn} of {tenure}")
            elif write.status == FAIL and write.key in stored:
                found.add("G1a", f"{tenure.name}: turn {write.turn} of {tenure}")
    for same in grouped(tenures, lambda tenure: tenure.name).values():
        check_overlaps(same, stored, found)
        check_turns(same, stored, found)


def check_sequences(draws: list[Draw], sequences: list[Sequence], found: Findings) -> None:
    for (name, value), same in grouped(draws, lambda draw: (draw.name, draw.value)).items():
        if len(same) > 1:
            found.add("repeated", f"{name} gave {value} to "
                      + " and to ".join(f"node{draw.node} at {draw.at:.3f} ({draw.how})" for draw in same))
    by_name = {sequence.name: sequence for sequence in sequences}
    for draw in draws:
        sequence = by_name[draw.name]
        steps, rest = divmod(draw.value - sequence.start, sequence.step)
        if rest != 0 or steps < 0:
            found.add("off step", f"{draw.name} gave {draw.value} to node{draw.node}")


def check_rows(committed: set[int], rolled_back: set[int], stored: set[int], found: Findings) -> None:
    """The sets have the keys of rows that were inserted with a sequence's value."""
    for key in sorted(committed - stored):
        found.add("row lost", f"key {key}")
    for key in sorted(rolled_back & stored):
        found.add("row kept", f"key {key}")


def check_recurring(runs: list[Run], schedule: Schedule, found: Findings) -> None:
    """Several runs in one period are late ones only if as many periods before have none."""
    periods = grouped(runs, lambda run: int((run.at - schedule.starts) // schedule.period))
    for number, same in periods.items():
        if any(earlier < 0 or earlier in periods for earlier in range(number - len(same) + 1, number)):
            found.add("ran twice", f"{same[0].name}, due at {schedule.starts + number * schedule.period}: "
                      + ", ".join(f"on {run.node} at {run.at:.3f}" for run in same))


def check_events(runs: list[Run], schedules: dict[str, Schedule], found: Findings) -> None:
    for name, same in grouped(runs, lambda run: run.name).items():
        schedule = schedules[name]
        for run in same:
            if run.at < schedule.starts:
                found.add("early", f"{name} is due at {schedule.starts}, and ran on {run.node} at {run.at:.3f}")
        if schedule.period != 0:
            check_recurring(same, schedule, found)
        elif len(same) > 1:
            found.add("ran twice", f"{name}: " + ", ".join(f"on {run.node} at {run.at:.3f}" for run in same))


def stuck_locks(tenures: list[Tenure], names: list[str], since: float) -> list[tuple[str, str]]:
    """Lists the locks that have not changed nodes since then. A holder that never lets go gets its lock again."""
    nodes = grouped([tenure for tenure in tenures if tenure.granted > since], lambda tenure: tenure.name)
    return [("never freed", f"{name} was granted to {sorted({tenure.node for tenure in nodes[name]}) or 'no node'}")
            for name in names if len({tenure.node for tenure in nodes[name]}) < 2]


def stuck_sequences(draws: list[Draw], names: list[str], nodes: tuple[int, ...], since: float) -> list[tuple[str, str]]:
    drawn = {(draw.name, draw.node) for draw in draws if draw.at > since}
    return [("no values", f"{name} on node{node}") for name in names for node in nodes if (name, node) not in drawn]


def stuck_events(runs: list[Run], names: list[str], writer: str, since: float) -> list[tuple[str, str]]:
    """Lists the recurring events that have not run since then, or last ran on another node than the writer."""
    newest = {run.name: run for run in sorted(runs, key=lambda run: run.at) if run.at > since}
    return [("stopped", name) for name in names if name not in newest] + [
        ("not on the writer", f"{name} ran on {newest[name].node}, and the writer is {writer}")
        for name in names if name in newest and newest[name].node != writer]
