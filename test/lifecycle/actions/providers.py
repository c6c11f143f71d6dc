"""The upgrade from the last release, and migrations to Galera and back."""
from .. import advice, oracle, recovery
from ..action import LOCAL_MANNERS, action, complete, need, operate
from ..world import require


@action("restart", "upgrade-format", needs_health=True, **LOCAL_MANNERS)
def upgrade(world, first, step):
    for host in [member for member in world.members if member.package == "/srv/old"]:
        host.install("/srv/new")
        host.jobs("restart")
        if host.is_arbitrator:
            world.shell(host, "systemctl restart garb")
        else:
            line = "restart --yes"
            require(complete(world, host, step, line) if host == first else advice.insist(world, host, line), line)
        recovery.heal(world)
    operate(world, first, step, "upgrade-format --yes")
    recovery.heal(world)
    formats = first.sql("SHOW STATUS WHERE Variable_name IN ('lockstep_format', 'lockstep_format_supported')")
    world.is_upgrading = formats[0][1] != formats[1][1]


@action("migrate fence", "migrate unfence", needs_health=True, how=("once", "twice", "ctrl_c", "kill"),
        ms=LOCAL_MANNERS["ms"])
def call_off_migration(world, host, step):
    world.disturb()
    operate(world, host, step, "migrate fence --to galera --yes")
    advice.insist(world, host, "migrate unfence --yes")


def run_printed_steps(world, host, plan, crashes):
    for printed in plan["steps"]:
        for node in map(world.member, printed["nodes"]):
            if crashes and node != host and plan["isolated"] and printed["command"] == "systemctl stop mariadb":
                node.power_off()
                node.boot()
            for command in printed["command"].split(" && "):
                said = world.shell(node, command).text
                if "first run 'systemctl disable --now lockstep-health'" in said:
                    node.must("systemctl stop lockstep-health")
                advice.put_settings_back(node, said)
    require(world.ctl(host, "migrate verify"), "migrate verify")


@action("migrate fence", "migrate switch", "migrate health", "migrate verify", "adopt", needs_health=True,
        crashes=(0, 1))
def migrate(world, host, step):
    """Galera's SST is not safe beside DDL, so it gets single writes in place of the load."""
    need(len(world.voters()) == len(world.members) and not world.damaged)
    for node in world.nodes():
        world.ctl(node, "join --yes")  # under Galera, fence expects each node of that list
    world.disturb()
    fenced = world.ctl(host, "migrate fence --to galera --yes --json")
    if not fenced.ok:
        return
    world.clients.stop()
    run_printed_steps(world, host, fenced.json, step.crashes)
    for node in world.nodes():
        world.clients.write(node.node)
    fenced = require(world.ctl(host, "migrate fence --to lockstep --yes --json"), "migrate fence")
    run_printed_steps(world, host, fenced.json, False)
    for node in world.nodes():
        require(advice.insist(world, node, "adopt --yes"), "adopt")
        node.jobs("start")
    oracle.settle(world)
