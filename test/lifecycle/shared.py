"""The settings of `lockstepctl set`: each node must have what the cluster has stored, and nothing else."""
from harness import wait_until

from .base import CLIENT_BOUND, Finding
from .host import Host
from .world import World

# The last one needs a restart.
DEFAULTS = {"max_connections": "151", "interactive_timeout": "28800", "max_digest_length": "1024"}


def value_on(host: Host, name: str) -> str:
    return str(host.sql(f"SELECT @@GLOBAL.{name}")[0][0])


def stored_on(host: Host) -> dict[str, str]:
    if not host.sql("SHOW TABLES FROM mysql LIKE 'lockstep_settings'"):
        return {}
    return dict(host.sql("SELECT name, value FROM mysql.lockstep_settings"))


def faults_of(host: Host) -> list[str]:
    wanted = {**DEFAULTS, **stored_on(host)}
    shown = str(host.sql("SHOW STATUS LIKE 'lockstep_settings'"))
    return [f"{host.name} has {name}={value_on(host, name)}, and not {wanted[name]}" for name in DEFAULTS
            if (value_on(host, name) != wanted[name]) != (f'"{name}":"pending"' in shown)]


def check(world: World) -> None:
    def faults() -> list[str]:
        return [fault for host in world.nodes() for fault in faults_of(host)]
    if not wait_until(CLIENT_BOUND, lambda: not faults()):
        raise Finding("model", f"a setting is neither in force nor pending: {'; '.join(faults())}")
