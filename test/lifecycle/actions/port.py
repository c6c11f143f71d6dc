"""What tries whether the write port leads to one node, and lets jobs end (rules 8 and 9)."""
import signal
import time

from ..action import Step, action
from ..host import Host
from ..world import World
from .day import PLACES, place, run_job


@action(is_fault=True, needs_health=True, on=PLACES, ms=(1300, 1000, 2000, 3000, 4000))
def pause(world: World, _: Host, step: Step) -> None:
    """The server stops for long enough to lose the writer's role, but HAProxy may not give it up."""
    host = place(world, step, world.nodes())
    world.disturb()
    world.say(f"{host.name} pauses for {step.ms} ms")
    host.send(signal.SIGSTOP, "mariadbd")
    time.sleep(step.ms / 1000)
    host.send(signal.SIGCONT, "mariadbd")
    time.sleep(1)


@action("haproxy", times=(1, 1, 3))
def reload_proxy(world: World, _: Host, step: Step) -> None:
    """The former process keeps its connections, and checks no node."""
    for _time in range(step.times):
        world.say("HAProxy reloads")
        world.edge.reload(world.hosts)
        time.sleep(1)


@action(needs_health=True, seconds=(6, 10), mode=("READ", "WRITE"))
def locking_job(world: World, _: Host, step: Step) -> None:
    """Through HAProxy, it locks the table that all clients write to."""
    run_job(world, world.edge.node, f"LOCK TABLES shop.entry {step.mode}", f"DO SLEEP({step.seconds})", "UNLOCK TABLES")
