"""One run, from the empty hosts to the comparison of the nodes."""
import time
from pathlib import Path

from harness import wait_until
from lifecycle.base import COMMAND_BOUND, Finding
from lifecycle.journal import Journal
from lifecycle.lab import Lab
from lifecycle.runner import keep_evidence
from lifecycle.world import World

from . import records, sampler, setup
from .activities import Activities
from .pacer import Pacer

SAMPLE_SECONDS = 7  # divides no activity's period, so that samples meet each phase of it
DIFFERENT = 1  # the exit code of verify and of backup test


def compares_equal(world: World, line: str) -> bool:
    """Repeats a comparison that could not finish, but never one that has found a difference."""
    host = world.members[0]
    for _ in range(3):
        result = host.spawn_ctl(line).finish(2 * COMMAND_BOUND)
        world.journal.command(host, line, result)
        if result.code in (0, DIFFERENT):
            break
        time.sleep(10)
    return result.ok


def logs_are_clean(world: World) -> bool:
    try:
        world.check_logs()
        return True
    except Finding as finding:
        world.say(str(finding))
        return False


def final_checks(world: World) -> dict[str, bool]:
    def all_are_synced() -> bool:
        return [row.get("state") for row in world.rows().values()] == ["Synced"] * len(world.members)
    return {"All members are Synced": wait_until(COMMAND_BOUND, all_are_synced, 5),
            "The nodes are equal": compares_equal(world, "verify"),
            "A restore from the archive equals the cluster": compares_equal(world, "backup test"),
            "No log has a crash or an inconsistency": logs_are_clean(world)}


def keep_loaded(world: World, folder: Path, seconds: float) -> None:
    records.append(folder, "start", {"seconds": seconds, "processes": sampler.expected_processes(world),
                                     "nodes": [host.name for host in world.nodes()],
                                     "version": world.members[0].must("lockstepctl --version").strip()})
    world.say(f"The load runs for {seconds / 60:g} minutes. The hosts are in {world.lab.work}")
    pacer, began = Pacer(world.journal), time.monotonic()
    Activities(world, pacer).start()
    try:
        while (elapsed := time.monotonic() - began) < seconds:
            records.append(folder, "sample", {"seconds": round(elapsed, 1), **sampler.take(world, pacer)})
            time.sleep(SAMPLE_SECONDS)
    finally:
        pacer.stop()


def run(build: Path, folder: Path, seconds: float, malloc_caches: bool) -> None:
    world = World(Lab(build), setup.SETTINGS, Journal(folder / "journal.txt"))
    try:
        if not malloc_caches:
            setup.turn_off_malloc_caches(world)
        setup.set_up(world, build)
        keep_loaded(world, folder, seconds)
        records.append(folder, "end", {"checks": final_checks(world)})
    finally:
        try:
            keep_evidence(world, folder)
        finally:
            world.lab.end()
