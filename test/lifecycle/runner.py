"""Runs one plan on new hosts."""
import shutil
import time
import traceback
from types import SimpleNamespace

from . import install, oracle, recovery
from .action import NotNow
from .actions import ACTIONS
from .base import Finding
from .journal import Journal
from .lab import Lab
from .plan import BRIEF_ACTIONS, DAY_ACTIONS, format_line
from .world import World


def take(world, name, values):
    action = ACTIONS[name]
    if action.needs_health and (not world.is_calm or recovery.problems(world)):
        oracle.settle(world)
    if not world.nodes():
        world.end_faults()
    world.check_logs()  # before this step opens an excuse
    world.clients.start()
    time.sleep(1)
    if name in DAY_ACTIONS + BRIEF_ACTIONS:
        world.clients.stability.await_quiet()
    nodes = world.nodes()
    try:
        action.function(world, nodes[(values["node"] - 1) % len(nodes)], SimpleNamespace(**values))
        world.journal.taken[name] += 1
    except NotNow:
        world.say("does not apply")
    world.clients.check()


def take_all(world, steps):
    oracle.settle(world)
    if not steps or steps[-1][0] != "check":
        steps = [*steps, ("check", {"node": 1})]
    for name, values in steps:
        world.journal.reached += 1
        world.say(f"{world.journal.reached}. {format_line(name, values)}", indent=0)
        if name == "check":
            oracle.check_all(world, values["node"])
        else:
            take(world, name, values)


def keep_evidence(world, folder):
    for host in world.nodes():
        state = host.shell("lockstepctl status; lockstepctl backup list; mariadb -te 'SHOW PROCESSLIST'; ps axf", 15)
        (folder / f"{host.name}-state.txt").write_text(state.text)
    for host in world.hosts:
        for log in host.folder.glob("var/log/lockstep-*.log"):
            shutil.copy(log, folder / log.name.replace("lockstep", host.name))


def run(plan, build, release, folder, is_quiet=False):
    """Returns the finding or None, and the journal. A fault of the test itself is a finding of the kind 'test'."""
    folder.mkdir(parents=True, exist_ok=True)
    for old in folder.glob("db[0-9]-*"):
        old.unlink()
    journal = Journal(folder / "journal.txt", is_quiet)
    journal.say(format_line("settings", plan.settings), indent=0)
    world = World(Lab(build), plan.settings, journal)
    try:
        install.set_up(world, build, release)
        take_all(world, plan.steps)
        return None, journal
    except Exception as error:
        finding = error if isinstance(error, Finding) else Finding("test", traceback.format_exc())
        journal.note(str(finding))
        keep_evidence(world, folder)
        return finding, journal
    finally:
        journal.writes = world.ledger.count()
        journal.excused = {excuse.value: count for excuse, count in world.excuses.used.items()}
        world.clients.cancel()
        world.lab.end()
        journal.file.close()
