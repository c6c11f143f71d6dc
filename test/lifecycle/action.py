"""How an action is declared, and the manners in which an operator runs a command."""
import signal
from collections import namedtuple
from types import SimpleNamespace

from . import advice, recovery
from .base import Finding
from .excuses import Excuse

FAILED = 3  # the exit code; a refusal has 4
ACTIONS = {}
Step = SimpleNamespace  # one value of each choice
Action = namedtuple("Action", "function commands needs_health is_fault choices")

# A choice's first value is its default, and what shrinking tries.
MANNERS = {"how": ("once", "once", "once", "twice", "together", "ctrl_c", "kill", "power", "peer"),
           "ms": (300, 30, 100, 1000, 2500, 6000)}
LOCAL_MANNERS = {**MANNERS, "how": tuple(how for how in MANNERS["how"] if how != "together")}


class NotNow(Exception):
    """The step does not apply to the cluster as it is, and has changed nothing."""


def action(*commands, needs_health=False, is_fault=False, **choices):
    """Declares function(world, host, step), which runs these commands. A step has one value of each choice."""
    def register(function):
        ACTIONS[function.__name__] = Action(function, commands, needs_health, is_fault,
                                            {"node": (1, 2, 3, 4, 5, 6), **choices})
        return function
    return register


def need(value):
    if not value:
        raise NotNow
    return value


def operate(world, host, step, line):
    """Runs the command in the step's manner. Of two runs, the result is that of one that has succeeded."""
    command, peers = host.spawn_ctl(line), world.after(host)
    results = []
    if line.startswith("drain") or (line.startswith("restart") and step.how in ("kill", "power")):
        world.excuses.open(Excuse.DRAIN, (node.name for node in [host, *peers[:step.how == "together"]]))
    if step.how == "together" and peers:
        results.append(world.ctl(peers[0], line))
    elif step.how in ("ctrl_c", "kill", "power", "peer") and not command.ends_within(step.ms / 1000):
        world.disturb()
        if step.how in ("ctrl_c", "kill"):
            command.send(signal.SIGINT if step.how == "ctrl_c" else signal.SIGKILL)
        else:
            world.cut_power([host] if step.how == "power" else peers[:1])
            command.ends_within(3)
            world.end_faults()
    results.append(world.finish(host, line, command))
    if step.how == "twice":
        results.append(world.ctl(host, line))
    return min(results, key=lambda result: not result.ok)


def complete(world, host, step, line, heals=True):
    """As operate(), for a command whose help says to repeat it after an interruption."""
    result = operate(world, host, step, line)
    if world.is_calm:
        result = advice.insist(world, host, line, result)
        if result.code == FAILED and step.how == "once" and not world.damaged:
            raise Finding("stuck", f"without a fault, '{line}' on {host.name} fails: {result.text}")
        return result
    if heals:
        recovery.heal(world)
    return result if result.ok else advice.insist(world, host, line)
