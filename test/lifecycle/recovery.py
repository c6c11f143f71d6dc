"""Ends the faults, and reads status and the error logs until the cluster is healthy (rule 5)."""
import re
import time

from . import advice
from .base import RECOVERY_BOUND, STANDSTILL_BOUND, Finding
from .excuses import Excuse
from .world import World

GRACE = 4  # seconds for which a problem may go away by itself
REPEAT = 20  # between two attempts at the same advice
NOTES = re.compile("'lockstepctl (undrain|recover|admin-login)")  # the notes that ask for something


def last_words(host):
    """The warnings and errors since the server was last started or Synced, the newest first."""
    text = re.split(r"Starting MariaDB|Synchronized with group", host.log())[-1]
    return re.findall(r"\[(?:ERROR|Warning)\] WSREP: (.*)", text)[:-9:-1]


def is_damage(world: World, report: str) -> bool:
    tables = set(re.findall(r"shop\.(\w+)", report))
    return bool(tables) and all(world.excuses.cover(table, Excuse.REPORTED_DAMAGE) for table in tables)


def problems_of(world, host):
    """(code, the host that it is about, text) for all that status on this host finds wrong."""
    status = host.ask("status")
    listed = {row["name"] for row in status.get("nodes", []) if row.get("member")}
    if not any(row["name"] == host.name and row.get("quorum") for row in status.get("nodes", [])):
        yield from (("log", host, line) for line in last_words(host))
    for problem in status.get("problems", []):
        if problem["code"] in ("difference", "ddl_difference") and not is_damage(world, problem["text"]):
            raise Finding("diverged", f"without damage to it: {problem['text']}")
        if problem["code"] == "difference":
            world.unseen -= set(re.findall(r"shop\.(\w+)", problem["text"]))
        if problem["level"] != "note" or NOTES.search(problem["text"]):
            subject = next((other for other in world.hosts if other.name == problem.get("node")), host)
            yield problem["code"], subject, problem["text"]
    if not status.get("healthy"):
        yield "unhealthy", host, status.get("error", "is not healthy")
    elif listed != {member.name for member in world.members}:
        yield "members", host, f"is healthy with the members {sorted(listed)}"
    elif any(row.get("role") == "learner" for row in status["nodes"]):
        yield "learner", host, "is healthy, but a member does not vote yet"


def problems(world):
    return [problem for host in world.nodes() for problem in problems_of(world, host)]


def has_backup_problem(world: World) -> bool:
    """A difference counts, because one that has ended stays listed until the next comparison asks for a backup."""
    return any(code.startswith(("archive", "backup", "difference")) for code, _, _ in problems(world))


def heal(world):
    world.end_faults()
    began, due, first_seen = time.monotonic(), {}, {}
    while found := problems(world):
        world.check_logs()
        now = time.monotonic()
        current = {(code, host, re.sub(r"[\da-f]*\d[\da-f]*", "", text)): text for code, host, text in found}
        first_seen = {**dict.fromkeys(current, now), **first_seen}
        if now - began > RECOVERY_BOUND or now - max(first_seen.values()) > STANDSTILL_BOUND:
            lines = sorted({f"\n    {host.name}: {text}" for _, host, text in found})
            raise Finding("stuck", "the advice does not lead to a healthy cluster:" + "".join(lines))
        due = {key: due.get(key, now + GRACE) for key in current}
        for key in sorted((key for key in due if due[key] <= now), key=due.get):
            code, host, _ = key
            due[key] = now + REPEAT
            world.journal.note(f"{host.name}, {code}: {current[key]}")
            if advice.follow(world, host, current[key]):
                world.say(f"  that was advised by: {current[key]}")
                due = {other: max(at, time.monotonic() + GRACE) for other, at in due.items()}
                break
            if code in ("backup", "archive"):
                world.ctl(host, "backup run")  # the timer's next round
        time.sleep(1)
    world.check_logs()
    world.excuses.close(Excuse.FULL_DISK, Excuse.MISSED_RECOVERY, Excuse.DRAIN)
    world.lost, world.mistaken = [], {}
    world.calm_since = min(world.calm_since, time.monotonic())
