"""Machines join, leave and move."""
import time

from .. import advice, install, ledger, oracle, recovery, stock
from ..action import LOCAL_MANNERS, Step, action, complete, need
from ..base import Finding
from ..host import DATADIR_FILE, NODE_FILE, Host
from ..lab import NET
from ..world import World, require


def admit(world, inviter, host, step, role):
    line = install.join_line(world, inviter, host, role)
    result = complete(world, host, step, line, heals=False)
    if not result.ok and "'lockstepctl invite'" in result.err:
        world.end_faults()
        world.shell(inviter, "lockstepctl wait --synced")  # the fault may have cost it its power, or its quorum
        result = advice.insist(world, host, install.join_line(world, inviter, host, role))
    require(result, f"join on {host.name}")
    world.members.append(host)
    recovery.heal(world)
    install.enrol(world, host)
    if role != "arbitrator" and (host in world.voters()) != (role == "voter"):
        raise Finding("model", f"{host.name} has joined as a {role}, but is {world.rows().get(host)}")


@action("invite", "join", needs_health=True, role=("voter", "voter", "replica", "standby", "arbitrator"),
        machine=("new", "former"), **LOCAL_MANNERS)
def join(world, inviter, step):
    need(len(world.members) < 5)
    host = need(world.spare())
    if step.machine == "new" or not host.is_up or step.role != "voter":
        install.new_machine(world, host)
    admit(world, inviter, host, step, step.role)


def take_out(world, host):
    """Returns a voter that stays."""
    voters = need([voter for voter in world.voters() if voter != host])
    need(len(world.nodes()) > 2 and (len(voters) > 1 or host not in world.voters()))
    world.clients.stop()
    world.disturb()
    world.members.remove(host)
    world.lost.append(host)
    world.clients.start()
    return voters[0]


@action("remove", needs_health=True, state=("running", "stopped"), flags=("", "--keep-login"), **LOCAL_MANNERS)
def remove(world, host, step):
    """The machine stays on, and its server and jobs keep trying."""
    voter = take_out(world, host)
    if step.state == "stopped":
        world.stop(host)
    result = complete(world, voter, step, f"remove {host.name} --yes {step.flags}", heals=False)
    host.start()
    world.shell(voter, "lockstepctl wait --synced")
    status = voter.ask("status")
    if not result.ok and host.name in [row["name"] for row in status["nodes"] + status["missing"]]:
        world.lost.remove(host)
        world.members.append(host)


@action("standalone", needs_health=True, state=("running", "stopped", "crashed"), **LOCAL_MANNERS)
def standalone(world, host, step):
    need(not world.damaged)
    take_out(world, host)
    if step.state == "stopped":
        world.stop(host)
    elif step.state == "crashed":
        world.cut_power([host, *world.members])
        world.end_faults()
    began = time.time()
    require(complete(world, host, step, "standalone --yes", heals=False), "standalone")
    with oracle.reading(host) as sql:
        world.ledger.check(f"the stand-alone {host.name}", *ledger.read(sql), until=began)
        world.stock.check(f"the stand-alone {host.name}", sql, stock.TABLES)
    host.power_off()


@action("move", needs_health=True, state=("stopped", "running"), **LOCAL_MANNERS)
def move(world, host, step):
    world.disturb()
    if step.state == "stopped":
        world.stop(host)
    host.set_address(f"{NET}.{(int(host.address.split('.')[-1]) + 10) % 250}")
    world.edge.balance(world.hosts)
    require(complete(world, host, step, "move --yes", heals=False), "move")


@action(needs_health=True, count=(1, 6))
def move_datadir(world: World, first: Host, step: Step) -> None:
    """By a copy, in a rolling restart. The former directory stays, and the jobs keep running."""
    for host in [first, *world.after(first)][:step.count]:
        target = "/var/lib/moved" if host.datadir == "/var/lib/mysql" else "/var/lib/mysql"
        world.disturb()
        world.stop(host)
        host.must(f"rm -rf {target} && cp -a {host.datadir} {target} && sync")
        host.path(DATADIR_FILE).write_text(f"[mysqld]\ndatadir={target}\n")
        world.shell(host, "systemctl start mariadb")
        recovery.heal(world)


@action(needs_health=True, entry=("own", "unused", "peer"))
def edit_list(world, host, step):
    """A node that has its data remembers its cluster, whatever wsrep_cluster_address says."""
    address = {"own": host.address, "unused": f"{NET}.254", "peer": need(world.after(host))[0].address}[step.entry]
    host.must(rf"sed -i 's#^\(wsrep_cluster_address *=\).*#\1 gcomm://{address}#' {NODE_FILE}")
