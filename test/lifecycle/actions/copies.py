"""Copies of a node and of the cluster, on the same network and with the same settings. Neither may harm production."""
import shutil
import time

from .. import install
from ..action import action, need
from ..host import BACKUP_FILE, NODE_FILE
from ..world import require


@action(is_fault=True, needs_health=True, address=("same", "own"))
def clone_node(world, host, step):
    """A snapshot of a running machine is booted beside it."""
    clone, snapshot = need(world.spare()), world.lab.work / "snapshot"
    world.disturb()
    host.snapshot(snapshot)
    clone.replace(snapshot, host.folder / "etc")
    if step.address == "own":
        clone.must(f"sed -i '/^wsrep_node_address/s/=.*/= {clone.address}/; /^wsrep_node_name/s/=.*/= {clone.name}/' "
                   f"{NODE_FILE}")
    world.say(f"{clone.name} boots as a copy of {host.name}")
    clone.jobs("start")
    clone.shell("systemctl start mariadb", 15)
    world.stop(clone)
    clone.power_off()
    world.lost.append(clone)


@action("restore", "init", is_fault=True, needs_health=True, command=("backup", "backup run",
                                                                      "backup prune --yes --keep 1"))
def staging_copy(world, host, step):
    """A restore becomes a cluster of its own, keeps production's backup settings, and takes other writes."""
    copy = need(world.spare())
    install.new_machine(world, copy)
    shutil.copy(host.path(BACKUP_FILE), copy.path(BACKUP_FILE))
    copy.move_data_aside()
    if world.ctl(copy, "restore --to latest --datadir /var/lib/mysql --yes").ok:
        require(world.ctl(copy, "init staging --separate --yes"), "init of a restored copy")
        copy.sql("UPDATE shop.item SET v = -1", "INSERT INTO shop.entry (k, v) VALUES (-1, -1)")
        copy.jobs("start")
        world.ctl(copy, step.command)
        time.sleep(4)
        world.stop(copy)  # HAProxy checks every host, so a power cut here would be a fault for its clients
    copy.power_off()
