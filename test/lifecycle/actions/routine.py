"""Everyday commands. They may be refused, and they run during faults too."""
from collections.abc import Callable

from harness import wait_until

from .. import shared
from ..action import MANNERS, Step, action, complete, need, operate
from ..base import CLIENT_BOUND, Finding
from ..command import Result
from ..host import Host
from ..world import World


def expect_effect(world: World, result: Result, has_effect: Callable[[], bool]) -> None:
    if result.ok and world.is_calm and not wait_until(CLIENT_BOUND, has_effect, 1):
        raise Finding("model", f"this has had no effect: {result.text}")


def target(world, step):
    return world.members[(step.to - 1) % len(world.members)]


@action("restart", flags=("", "", "--force", "--drain-timeout=1s"), **MANNERS)
def restart(world, host, step):
    if step.flags == "--force":
        world.disturb()
    operate(world, host, step, f"restart --yes --timeout 40s {step.flags}")


@action("drain", flags=("--timeout=2s", "--timeout=0", "--timeout=1s --close"), **MANNERS)
def drain(world, host, step):
    world.disturb()  # it may be the last node in rotation
    operate(world, host, step, f"drain --yes {step.flags}")


@action("undrain", **MANNERS)
def undrain(world, host, step):
    operate(world, host, step, "undrain --yes")


@action("switchover", to=(1, 2, 3, 4, 0), **MANNERS)
def switchover(world, host, step):
    node = target(world, step)
    asked = {node.name} if step.to else set()
    world.preferred |= asked
    result = operate(world, host, step, f"switchover --yes {node.name if step.to else '--any'}")
    if result.ok:
        world.preferred = asked
    if step.to:
        expect_effect(world, result, lambda: node.sql("SHOW STATUS LIKE 'lockstep_writer'")[0][1] == "ON")


@action("switchover", **MANNERS)
def switch_site(world, host, step):
    sites = {row.get("site", "default"): row.get("role") for row in world.rows().values()}
    need(len(sites) > 1)
    operate(world, host, step, f"switchover --yes --site {max(sites, key=lambda site: sites[site] == 'replica')}")


@action("role", to=(1, 2, 3, 4, 5), exchange=(0, 1), **MANNERS)
def role(world, host, step):
    voters, node = need(world.voters()), target(world, step)
    flags = f"--replica {node.name}" if node in voters else f"--voter {node.name}"
    if step.exchange and node not in voters:
        flags += f" --replica {voters[0].name}"
    result = operate(world, host, step, f"role --yes {flags}")
    if not node.is_arbitrator:
        expect_effect(world, result, lambda: (node in world.voters()) != (node in voters))


@action("set", option=("gcs.fc_limit=4", "log.retention=PT1M", "log.disk_share=5", "pc.weight=2", "pc.weight=1"),
        flags=("", "--all"), **MANNERS)
def set_option(world, host, step):
    flags = f"{step.flags} {'' if world.is_upgrading else '--temporary'}"
    operate(world, host, step, f"set {flags} {step.option}")


@action("set", needs_health=True, variable=tuple(shared.DEFAULTS), value=(2048, 4096, 0), **MANNERS)
def setting(world: World, host: Host, step: Step) -> None:
    """The value 0 takes the setting back."""
    need(not world.is_upgrading)
    line = f"set {step.variable}={step.value}" if step.value else f"set --reset {step.variable}"
    result = complete(world, host, step, line)
    wanted = str(step.value) if step.value else None
    expect_effect(world, result,
                  lambda: all(shared.stored_on(node).get(step.variable) == wanted for node in world.nodes()))
    if result.ok and world.is_calm:
        shared.check(world)


@action("admin-login", flags=("--rotate", "", "--from=10.77.0.%"), **MANNERS)
def admin_login(world, host, step):
    operate(world, host, step, f"admin-login --yes {step.flags}")


@action("tls renew", "tls replace-ca", command=("renew", "renew --if-due", "replace-ca --yes", "replace-ca --yes"),
        **MANNERS)
def certificates(world, host, step):
    operate(world, host, step, f"tls {step.command}")


@action("verify", "scrub", command=("verify shop.entry shop.note", "scrub --once --duty 100 --exclude shop.own"),
        **MANNERS)
def compare(world, host, step):
    operate(world, host, step, step.command)


@action("init", "join", "adopt", "invite", needs_health=True,
        command=("join --yes", "init production --yes", "adopt --yes", "invite --cancel"), **MANNERS)
def set_up_again(world, host, step):
    operate(world, host, step, step.command)
