"""Disks, machines and sites that are lost. Each begins in a healthy cluster, so that a copy of the data survives."""
import time

from harness import wait_until

from .. import advice, oracle
from ..action import action, need
from ..base import CLIENT_BOUND, Finding
from . import faults


@action(is_fault=True, needs_health=True, seconds=(0, 2, 5, 8))
def rebuild(world, host, step):
    """The next steps meet its SST."""
    need(set(world.voters()) - {host})
    world.ctl(host, "join --yes")  # a node without data depends on its list of nodes
    world.disturb()
    world.stop(host)
    host.move_data_aside()
    host.start()
    time.sleep(step.seconds)


@action("recover", "remove", is_fault=True, needs_health=True, count=(1, 2, 2, 3))
def lose_machines(world, _, step):
    gone = faults.victims(world, step)
    need(set(world.nodes()) - set(gone))
    faults.lose(world, gone)


@action("recover", needs_health=True, cause=("power", "link"), seconds=(1, 0, 6))
def take_over(world, _, step):
    """The standby site takes over, and the former one comes back."""
    rows, voters = world.rows(), world.voters()
    sites = {rows[host].get("site") for host in voters}
    standby = need([host for host in world.nodes() if rows[host].get("site") not in sites])
    former = [host for host in world.members if host not in standby]
    for host in voters:
        world.ctl(host, "join --yes")
    if step.cause == "power":
        world.cut_power(former)
    else:
        faults.split(world, standby, former)
    time.sleep(step.seconds)
    if not wait_until(CLIENT_BOUND, lambda: advice.recover(world, standby[0], standby), 2):
        raise Finding("stuck", "the standby site cannot take over")
    time.sleep(2)
    oracle.settle(world)
