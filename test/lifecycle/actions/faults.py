"""Faults that last until the next check, so that other steps meet them."""
import os
import signal
import time

from harness import wait_until

from ..action import Step, action, need
from ..base import CLIENT_BOUND, DAY, Finding
from ..edge import STORE_PORT
from ..excuses import Excuse
from ..host import Host
from ..world import World, names
from .day import PLACES, place

SOME = {"count": (1, 1, 1, 2, 2, 6), "seconds": (1, 0, 3, 8)}  # the seconds until the next step


def victims(world, step):
    """Unlike the host of a step, these can include the arbitrator."""
    hosts = [host for host in world.members if host.is_up]
    first = (step.node - 1) % len(hosts)
    return (hosts[first:] + hosts[:first])[:step.count]


def drop(world, host, packets):
    world.disturb(lambda: host.must("nft flush ruleset"))
    world.lab.call(f"space_filter {host.number} {packets}")


def lose(world: World, hosts: list[Host]) -> None:
    world.disturb()
    world.say(f"lost for good: {names(hosts)}")
    for host in hosts:
        host.freeze(True)
    for host in hosts:
        host.power_off()
        world.members.remove(host)
        world.lost.append(host)


@action(is_fault=True, **SOME)
def kill(world, _, step):
    """systemd would start a server again that was killed."""
    for host in victims(world, step):
        world.disturb(host.start)
        world.say(f"{host.name}: kill -9")
        host.send(signal.SIGKILL, "mariadbd|garbd")
    time.sleep(step.seconds + 0.5)


@action(is_fault=True, needs_health=True, **SOME)
def stop(world, _, step):
    """The operator starts only the first one again, and leaves the rest to the advice."""
    hosts = victims(world, step)
    world.disturb(next((host.start for host in hosts if not host.is_arbitrator), None))
    for host in hosts:
        world.stop(host)
    time.sleep(step.seconds)


@action(is_fault=True, **SOME)
def power_cut(world, _, step):
    world.cut_power(victims(world, step))
    time.sleep(step.seconds)


@action(is_fault=True, **SOME)
def silence(world, _, step):
    """As a virtual machine that is suspended."""
    for host in victims(world, step):
        world.disturb(lambda host=host: (host.plug(True), host.freeze(False)))
        world.say(f"{host.name} falls silent")
        host.plug(False)
        host.freeze(True)
    time.sleep(step.seconds)


@action(is_fault=True, count=(1, 2, 3), seconds=SOME["seconds"], way=("both", "both", "in", "lossy"))
def partition(world, _, step):
    """HAProxy and the store still reach both sides."""
    side = victims(world, step)
    split(world, side, need([host for host in world.members if host not in side and host.is_up]), step.way)
    time.sleep(step.seconds)


def split(world, side, rest, way="both"):
    world.say(f"partition: {names(side)} | {names(rest)}")
    share = "numgen random mod 100 lt 30" if way == "lossy" else ""
    for deaf, unheard in [(side, rest)] if way == "in" else [(side, rest), (rest, side)]:
        for host in deaf:
            drop(world, host, f"ip saddr '{{ {', '.join(other.address for other in unheard)} }}' {share} drop")


@action(is_fault=True, needs_health=True, on=PLACES, way=("drop", "reject"))
def proxy_cut(world: World, _: Host, step: Step) -> None:
    """HAProxy cannot reach one node, but the other nodes can."""
    host, edge = place(world, step, world.voters()), world.edge
    need(set(world.voters()) - {host})
    world.say(f"HAProxy cannot reach {host.name}")
    world.disturb(lambda: edge.unreachable.discard(host.name))
    edge.unreachable.add(host.name)
    verdict = "drop" if step.way == "drop" else "reject with tcp reset"
    drop(world, host, f"ip saddr {edge.address} tcp dport '{{ 3306, 9200 }}' {verdict}")
    if not wait_until(CLIENT_BOUND, lambda: host.name not in (edge.writers() or [host.name])
                      and world.clients.write(edge.node)):
        raise Finding("writer", f"HAProxy passes no commit while it cannot reach {host.name}")


@action(is_fault=True, mib=(30, 0, 2, 100), **SOME)
def full_disk(world, _, step):
    for host in victims(world, step):
        world.excuses.open(Excuse.FULL_DISK, [host.name])
        disk = os.statvfs(host.path("/var/lib"))
        world.disturb(lambda host=host: host.must("rm -f /var/lib/filler.* && sync"))
        world.say(f"{host.name} has {step.mib} MiB left")
        # It fails if the server has taken some space meanwhile, and then keeps what it has got.
        host.shell(f"fallocate -l {disk.f_bavail * disk.f_frsize - (step.mib << 20)} $(mktemp /var/lib/filler.XXX)")
    time.sleep(step.seconds)


@action(is_fault=True, days=(30, -30, 1, 400))
def wrong_clock(world, host, step):
    """That of the archiver, the scrub and the commands on that host, beginning with the backup timer's."""
    def set_clock(offset: int) -> None:
        host.clock_offset = offset
        host.jobs("restart")
        if host.has_server_with_wrong_clock() and not offset:
            world.cut_power([host])
    world.disturb(lambda: set_clock(0))
    set_clock(step.days * DAY)
    world.ctl(host, "backup run")


@action(is_fault=True, needs_health=True, days=(30, -30, 1, -1, 400), seconds=(3, 8))
def wrong_server_clock(world: World, host: Host, step: Step) -> None:
    """The server starts with it too, and takes writes if the other nodes accept it."""
    world.disturb()
    world.stop(host)
    wrong_clock(world, host, step)
    host.start()
    world.ctl(host, "wait --synced --timeout 20s")
    world.ctl(host, "backup run")
    time.sleep(step.seconds)


@action(is_fault=True, seconds=(3, 8))
def late_files(world: World, host: Host, step: Step) -> None:
    """As after a boot, the jobs start before the archive's disk or the bucket's credentials are there."""
    place = world.lab.work / "srv" / ("credentials" if world.settings["archive"] == "s3" else "archive")
    world.disturb()
    hidden = place.rename(place.with_suffix(".late"))
    host.jobs("restart")
    time.sleep(step.seconds)
    hidden.rename(place)


@action(is_fault=True, seconds=SOME["seconds"])
def store_away(world, host, step):
    """The bucket refuses connections, or the archive's disk is not mounted. The backup timer meets that."""
    if world.settings["archive"] == "s3":
        drop(world, world.edge, f"tcp dport {STORE_PORT} reject with tcp reset")
    else:
        for node in world.nodes():
            world.disturb(lambda node=node: node.shell("umount -l /srv/archive"))
            node.must("mount -t tmpfs -o mode=755 empty /srv/archive")
    time.sleep(step.seconds)
    if world.ctl(host, "backup run").ok and any(host.path("/srv/archive").glob("backups/*")):
        raise Finding("health", "a backup has succeeded, although the store is away")
