"""An operator's mistakes at one node, and the restarts of the other nodes that spread their harm (rule 10)."""
import contextlib
import re
import time

import pymysql

from .. import oracle
from ..action import Step, action, need
from ..host import MISTAKE_FILE, NODE_FILE, Host
from ..lab import NET
from ..world import World, names
from . import faults

PATIENCE = 25  # seconds for which the operator waits for a node, before going on without it
CLONE_OFFSET = 100  # from the number of a host to its address as a clone, which HAProxy does not know
ZERO_UUID = "00000000-0000-0000-0000-000000000000"
EDITS = {"safe": {"safe_to_bootstrap": "1"}, "zeroed": {"uuid": ZERO_UUID, "seqno": "-1", "safe_to_bootstrap": "1"}}
STAYING = {"flag_stays": "wsrep_new_cluster", "address_stays": "wsrep_cluster_address=gcomm://"}
RESTARTS = {"restarts": ("stop", "stop", "kill"), "rounds": (1, 2)}


def voting(world: World) -> list[Host]:
    """The voters and arbitrators. With fewer than three, the loss of one disk is no longer a mistake at one node."""
    hosts = [host for host, row in world.rows().items() if row.get("role") != "replica"]
    need(len(hosts) >= 3 and not world.is_upgrading)
    return hosts


def end_server(world: World, host: Host, how: str) -> None:
    if how == "stop":
        world.stop(host)
    else:
        world.say(f"{host.name}: kill -9")
        host.kill()


def restart_in_turn(world: World, hosts: list[Host], step: Step, since: float) -> None:
    """A node may refuse to start. One that serves must have all that was acknowledged before the mistake."""
    for host in hosts * step.rounds:
        end_server(world, host, step.restarts)
        world.say(f"{host.name}: start")
        host.start()
        if host.await_service(PATIENCE):
            oracle.check_kept(world, host, since)


def spoil(world: World, host: Host, files: str, peer: Host) -> None:
    """Does this to the files of a stopped node."""
    state = host.path(f"{host.datadir}/grastate.dat")
    world.say(f"{host.name}: its files are {files}")
    if files == "removed":
        state.unlink(missing_ok=True)
    elif files in EDITS and state.exists():
        text = state.read_text()
        for name, value in EDITS[files].items():
            text = re.sub(rf"(?m)^({name}: *).*", rf"\g<1>{value}", text)
        state.write_text(text)
    elif files in ("emptied", "reinstalled"):
        world.give_up_own_history(host)
        host.move_data_aside()
        if files == "reinstalled":
            world.lab.call(f"cp -a {world.edge.folder}/var/lib/mysql/. {host.path(host.datadir)}")
    elif files == "cloned":
        world.give_up_own_history(host)
        host.power_off()
        peer.snapshot(host.folder)
        host.boot()
        host.jobs("start")
    host.must("sync")


def start_wrongly(world: World, host: Host, how: str) -> None:
    world.say(f"{host.name}: start, {how}")
    if how in STAYING:
        host.path(MISTAKE_FILE).write_text(f"[mysqld]\n{STAYING[how]}\n")
    host.start(bootstraps=how == "flag")
    if host.await_service(PATIENCE):
        time.sleep(2)  # its clients write


@action(is_fault=True, needs_health=True,
        files=("removed", "removed", "safe", "zeroed", "emptied", "reinstalled", "cloned", "kept"),
        start=("flag", "flag", "flag_stays", "address_stays", "normal"), times=(1, 2), ends=("stop", "stop", "kill"),
        others=("running", "running", "waiting", "killed", "apart"), **RESTARTS)
def wrong_start(world: World, host: Host, step: Step) -> None:
    """The node is behind. Nothing undoes the mistake but the advice."""
    rest = [other for other in world.members if other != host]
    peers = world.after(host)
    voting(world)
    need(step.files != "cloned" or peers[0].datadir == host.datadir)
    world.disturb()
    end_server(world, host, step.ends)
    oracle.await_commit(world, peers, f"{host.name} is down")
    since = world.mistaken[host] = time.time()
    if step.others == "apart":
        faults.split(world, [host], rest)
    elif step.others != "running":
        for other in rest:
            world.disturb(other.start)
            end_server(world, other, "kill")
        if step.others == "waiting":
            peers[0].start()
            peers[0].await_port()
    for _ in range(step.times):
        world.stop(host)
        spoil(world, host, step.files, peers[0])
        if step.others == "apart" and step.files == "cloned":
            faults.split(world, [host], rest)  # it has booted
        start_wrongly(world, host, step.start)
    world.end_faults()
    restart_in_turn(world, peers, step, since)


@action(is_fault=True, needs_health=True, count=(2, 1), **RESTARTS)
def wrong_clones(world: World, first: Host, step: Step) -> None:
    """Snapshots of running nodes start under their names at new addresses, first apart and then beside production."""
    voters = [host for host in [first, *world.after(first)] if host in voting(world)]
    spares = [host for host in world.hosts if host not in world.members + world.lost]
    clones = dict(zip(spares, voters[:step.count]))
    need(len(clones) == step.count)
    since = time.time()
    world.disturb()
    addresses = ",".join(f"{NET}.{CLONE_OFFSET + clone.number}" for clone in clones)
    for clone, original in clones.items():
        def scrap(clone: Host = clone, address: str = clone.address) -> None:
            clone.power_off()
            world.scrapped.add(clone.address)
            clone.address = address
        world.disturb(scrap)
        original.snapshot(world.lab.work / "snapshot")
        clone.address = f"{NET}.{CLONE_OFFSET + clone.number}"
        clone.replace(world.lab.work / "snapshot", original.folder / "etc")
        clone.must(f"sed -i '/^wsrep_node_address/s/=.*/= {clone.address}/; "
                   f"/^wsrep_cluster_address/s#gcomm://#&{addresses},#' {NODE_FILE}")
        production = ", ".join(host.address for host in world.members)
        world.lab.call(f"space_filter {clone.number} ip saddr '{{ {production} }}' drop")
        world.say(f"{clone.name} boots as a copy of {original.name}")
        clone.start()
    if next(iter(clones)).await_service(PATIENCE):
        with contextlib.suppress(pymysql.Error):
            next(iter(clones)).sql("INSERT INTO shop.entry (k, v) VALUES (-1, -1)")
    world.say(f"{names(clones)} can reach production")
    for clone in clones:
        clone.must("nft flush ruleset")
    restart_in_turn(world, voters, step, since)


@action(is_fault=True, needs_health=True, by=("kill", "power"), seconds=(10, 0, 10, 20), second=("returns", "lost"),
        gap=(0, 0, 8))
def two_of_three(world: World, host: Host, step: Step) -> None:
    """One voter crashes, a second one is lost later, and the first returns (rule 11)."""
    voters = [voter for voter in [host, *world.after(host)] if voter in voting(world)]
    need(len(voters) == len(voting(world)) == 3)
    need(all("pc.weight = 1;" in voter.sql("SELECT @@wsrep_provider_options")[0][0] for voter in voters))
    first, second, third = voters
    # Without syncs, a log that has had a power cut has no vote.
    if step.by == "power" and world.settings["cluster.guarantees"] != "galera":
        world.cut_power([first])
    else:
        world.disturb(first.start)
        end_server(world, first, "kill")
    first_returns = world.endings.pop()
    time.sleep(step.seconds)
    oracle.await_commit(world, [second, third], f"{first.name} is down")
    if step.second == "lost":
        faults.lose(world, [second])
    else:
        world.cut_power([second])
    time.sleep(step.gap)
    world.say(f"{first.name} returns")
    first_returns()
    oracle.await_commit(world, [first, third], f"{second.name} is down")
