"""The state of one run: what the operator knows of the machines, the open faults, and the models."""
import math
import re
import signal
import time

from .base import COMMAND_BOUND, Finding
from .clients import Clients
from .edge import Edge
from .excuses import Excuse, Excuses
from .host import Host
from .lab import HOSTS
from .ledger import Ledger
from .logs import Logs
from .stock import Stock

IMPATIENCE = 25  # seconds after which the operator interrupts a command during a fault
CRASHES = (-signal.SIGSEGV, -signal.SIGABRT, -signal.SIGBUS, -signal.SIGFPE)


class World:
    def __init__(self, lab, settings, journal):
        self.lab, self.settings, self.journal, self.say = lab, settings, journal, journal.say
        self.hosts = [Host(lab, number) for number in range(1, HOSTS)]
        self.edge = Edge(lab)
        self.members = []  # the hosts that are meant to be in the cluster
        self.lost = []  # former ones that are gone for good, and that the cluster still expects
        self.mistaken: dict[Host, float] = {}  # since when each may have a history of its own
        self.scrapped: set[str] = set()  # the addresses of clones that are gone
        self.archive = ""  # the arguments of `backup setup`
        self.endings = []  # a function for each open fault
        self.calm_since = math.inf  # infinite from a fault or a planned outage until the cluster is healthy
        self.preferred = set()  # the names of the nodes that switchover may have made the preferred writer
        self.is_upgrading = settings["origin"] == "release"  # until the cluster's format is raised
        self.excuses = Excuses()
        self.logs = Logs(self.excuses)
        self.damaged = set()  # the tables that may differ
        self.unseen = set()  # those whose damage no comparison has reported
        self.kept_backup = ""  # the name of one that the retention needs
        self.ledger, self.stock, self.clients = Ledger(), Stock(), Clients(self)

    def member(self, name):
        return next((host for host in self.members if host.name == name), None)

    def nodes(self):
        """The members with data that the operator can log in to."""
        return [host for host in self.members if host.is_up and not host.is_arbitrator]

    def after(self, host):
        """The other nodes, beginning with the next one."""
        return sorted((other for other in self.nodes() if other != host),
                      key=lambda other: (other.number - host.number) % HOSTS)

    def spare(self):
        return next((host for host in self.hosts if host not in self.members + self.lost), None)

    def rows(self):
        """The row that status has for each member."""
        rows = self.nodes()[0].ask("status").get("nodes", [])
        return {self.member(row["name"]): row for row in rows if self.member(row["name"])}

    def voters(self):
        return [host for host, row in self.rows().items() if row.get("role") != "replica" and not host.is_arbitrator]

    def check_logs(self) -> None:
        for host in self.hosts:
            for log in host.folder.glob("var/log/lockstep-*.log"):
                self.logs.check(host.name, log)

    # ---- faults ----

    @property
    def is_calm(self):
        return self.calm_since < math.inf

    def disturb(self, ending=None):
        self.calm_since = math.inf
        self.excuses.open(Excuse.MISSED_RECOVERY, (host.name for host in self.members))
        if ending:
            self.endings.append(ending)

    def end_faults(self):
        while self.endings:
            self.endings.pop()()

    def give_up_own_history(self, host: Host) -> None:
        """The operator discards, on that node, what it has acknowledged since a wrong start."""
        since, now = self.mistaken.get(host, math.inf), time.time()
        self.ledger.losses.append(lambda write: write.node == host.name and since <= write.sent < now)

    def cut_power(self, hosts):
        def power_returns():
            for host in hosts:
                if host.pid is None:
                    host.boot()
                    host.start()
                    host.jobs("start")
        self.disturb(power_returns)
        self.say(f"power cut: {names(hosts)}")
        for host in hosts:
            host.send(signal.SIGSTOP, "mariadbd|garbd")
        for host in hosts:
            host.power_off()

    # ---- commands ----

    def finish(self, host, line, command):
        result = command.finish(IMPATIENCE if self.endings else COMMAND_BOUND)
        line = re.sub(r"lockstep1-\S+", "INVITATION", line)
        self.journal.command(host, line, result)
        if result.code in CRASHES:
            raise Finding("crash", f"'{line}' on {host.name} has ended with signal {-result.code}: {result.text}")
        if re.search(r"lockstepctl: Unknown (option|command)", result.err):
            raise Finding("test", f"'{line}' is no valid command: {result.err}")
        if result.timed_out and self.is_calm:
            raise Finding("wait", f"without a fault, '{line}' on {host.name} does not end: {result.text}")
        return result

    def ctl(self, host, line):
        return self.finish(host, line, host.spawn_ctl(line))

    def shell(self, host, script):
        """A step of a procedure, which must work."""
        result = host.shell(script)
        self.journal.command(host, script.removeprefix("lockstepctl "), result)
        return require(result, f"'{script}' on {host.name}")

    def stop(self, host):
        self.shell(host, f"systemctl stop {host.unit}")


def names(hosts):
    return ", ".join(host.name for host in hosts)


def require(result, what):
    if not result.ok:
        raise Finding("stuck", f"{what} has {'not ended' if result.timed_out else 'failed'}: {result.text[-1500:]}")
    return result
