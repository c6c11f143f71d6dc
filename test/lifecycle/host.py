"""One machine: its power, disk, processes and server."""
import contextlib
import fcntl
import os
import shlex
import shutil
import signal
import struct
import subprocess
from pathlib import Path

import pymysql
from harness import Failure, wait_until
from harness.node import Node, query, status

from .base import CLIENT_BOUND, COMMAND_BOUND, LOG_DISK
from .command import Command
from .lab import NET

OPTIONS = "/etc/mysql/mariadb.conf.d"
NODE_FILE = f"{OPTIONS}/62-lockstep-node.cnf"
BACKUP_FILE = f"{OPTIONS}/63-lockstep-backup.cnf"
DATADIR_FILE = f"{OPTIONS}/56-datadir.cnf"
MISTAKE_FILE = f"{OPTIONS}/70-bootstrap.cnf"  # a setting that should have been removed after a bootstrap
PACKAGE = {"lockstepctl": "/usr/bin/lockstepctl", "lockstep-arbitrator": "/usr/bin/garbd",
           "liblockstep.so": "/usr/lib/lockstep/liblockstep.so",
           "lockstep_status.so": "/usr/lib/mysql/plugin/lockstep_status.so"}
# The commands by which an operator asks for a move of the writer, or for the end of sessions.
REQUESTS = ("switchover", "drain", "undrain", "restart", "role", "upgrade-format")
DISKS = {"disk.img": "/var/lib", "log.img": LOG_DISK}  # the second one only with gcache.dir
FS_IOC_SHUTDOWN, NO_LOG_FLUSH = 0x8004587D, 2


class Host:
    def __init__(self, lab, number):
        self.lab, self.number, self.name = lab, number, f"db{number}"
        self.folder = lab.work / self.name
        self.address = f"{NET}.{number}"
        self.pid = None  # of its first process, while it has power
        self.is_arbitrator = self.is_frozen = False
        self.package = None  # a folder with other programs than the installed ones
        self.clock_offset = 0  # in seconds, for the processes that start from now on
        self.preloads = []
        self.requests = []  # those of REQUESTS, until the oracle has seen them end
        self.environment = ["PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root"]
        # A link, so that clients find the server after each boot, and nothing while the host is off.
        self.root = lab.work / f"root{number}"
        self.node = Node(self.name, {"unix_socket": str(self.path("/run/mysqld/mysqld.sock"))})

    def path(self, inside):
        return self.root / inside.lstrip("/")

    @property
    def is_up(self):
        return self.pid is not None and not self.is_frozen

    @property
    def unit(self):
        return "garb" if self.is_arbitrator else "mariadb"

    @property
    def datadir(self) -> str:
        moved = self.path(DATADIR_FILE)
        return moved.read_text().split("=")[1].strip() if moved.exists() else "/var/lib/mysql"

    @property
    def disks(self) -> dict[Path, str]:
        """The image of each, and where it is mounted."""
        return {self.folder / name: place for name, place in DISKS.items() if (self.folder / name).exists()}

    def log(self):
        path = self.folder / f"var/log/lockstep-{self.unit}.log"
        return path.read_text(errors="replace") if path.exists() else ""

    # ---- commands ----

    def spawn(self, *argv):
        if not self.is_up:
            raise Failure(f"{self.name} is down, and cannot run {argv}")
        preloads = self.preloads + ["/srv/machine_clock.so"] * bool(self.clock_offset)
        shims = [f"LD_PRELOAD={':'.join(preloads)}", f"CLOCK_OFFSET={self.clock_offset}"] if preloads else []
        return Command(["nsenter", f"--target={self.pid}", "--mount", "--pid", "--net", "--uts", "--root", "--wd",
                        "env", "-i", "--default-signal", "--chdir=/root", *self.environment, *shims, *argv])

    def spawn_ctl(self, line):
        command = self.spawn("lockstepctl", *shlex.split(line))
        if line.split()[0] in REQUESTS:
            self.requests.append(command)
        return command

    def ask(self, line):
        """The JSON of a lockstepctl command that only reads."""
        return self.spawn_ctl(f"{line} --json").finish(CLIENT_BOUND).json

    def shell(self, script, seconds=COMMAND_BOUND):
        return self.spawn("bash", "-c", script).finish(seconds)

    def must(self, script):
        result = self.shell(script)
        if not result.ok:
            raise Failure(f"{self.name}: '{script}' has ended with {result.code}: {result.text}")
        return result.out

    def sql(self, *statements):
        """The rows of the last statement."""
        with self.node.connect(CLIENT_BOUND) as connection:
            return [query(connection, statement) for statement in statements][-1]

    # ---- processes ----

    def processes(self, names=None):
        """The ids of this host's processes, as this program sees them."""
        pattern = ["-x", names] if names else ["."]
        found = subprocess.run(["pgrep", "--ns", str(self.pid), "--nslist", "pid", *pattern], capture_output=True)
        own = os.readlink(f"/proc/{self.pid}/ns/pid")
        for pid in map(int, found.stdout.split()):
            with contextlib.suppress(OSError):
                if os.readlink(f"/proc/{pid}/ns/pid") == own:
                    yield pid

    def send(self, number, names=None):
        for pid in self.processes(names):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def has_server_with_wrong_clock(self) -> bool:
        return self.shell("for pid in $(pgrep -x mariadbd); do cat /proc/$pid/maps; done | grep -q machine_clock").ok

    def runs(self):
        return self.is_up and self.shell(f"systemctl is-active {self.unit}").ok

    def start(self, bootstraps: bool = False) -> None:
        line, flag = f"systemctl start {self.unit} --no-block", "/run/mariadb-wsrep-new-cluster"
        self.must(f"touch {flag} && {line}; rm {flag}" if bootstraps else line)

    def kill(self) -> None:
        self.send(signal.SIGKILL, "mariadbd|garbd")
        wait_until(CLIENT_BOUND, lambda: not self.runs())

    def serves(self) -> bool:
        with contextlib.suppress(pymysql.Error), self.node.connect(5, connect_timeout=2) as connection:
            return status(connection, "wsrep_local_state_comment") == "Synced"
        return False

    def await_service(self, seconds: float) -> bool:
        """Whether the server becomes Synced in that time, and does not exit."""
        wait_until(seconds, lambda: self.serves() or not self.runs(), 0.5)
        return self.serves()

    def await_port(self) -> None:
        wait_until(CLIENT_BOUND, lambda: self.shell("ss -Hltn 'sport = 4567'").out or not self.runs(), 0.5)

    def jobs(self, verb):
        for unit, file in (("lockstep-scrub", NODE_FILE), ("lockstep-archive", BACKUP_FILE)):
            if verb == "stop" or self.path(file).exists():
                self.must(f"systemctl {verb} {unit}")

    def freeze(self, is_frozen):
        self.is_frozen = is_frozen
        self.send(signal.SIGSTOP if is_frozen else signal.SIGCONT)

    # ---- the machine ----

    def plug(self, is_plugged):
        self.lab.call(f"space_{'mend' if is_plugged else 'cut'} {self.number}")

    def set_address(self, address):
        self.address = address
        self.must(f"ip address flush dev eth0 scope global && ip address add {address}/24 dev eth0")

    def install(self, package):
        self.package = package
        for name, place in PACKAGE.items():
            if self.path(f"{package}/{name}").exists():
                self.must(f"mount --bind {package}/{name} {place}")

    def boot(self):
        self.pid = int(self.lab.call(f"lab_boot {self.number}"))
        self.root.symlink_to(f"/proc/{self.pid}/root")
        self.must("cd /proc/sys/kernel/random && cat uuid >/run/boot_id && mount --bind /run/boot_id boot_id")
        self.set_address(self.address)
        if self.node.password:
            self.must(f"umask 077 && printf '[client]\\npassword={self.node.password}\\n' >/root/.my.cnf")
        if self.package:
            self.install(self.package)

    def power_off(self):
        """No peer is told, and the disk loses what was not synced."""
        if self.pid is None:
            return
        self.plug(False)
        self.send(signal.SIGSTOP, "mariadbd|garbd")
        for place in reversed(self.disks.values()):  # the path of an inner one needs the outer one
            disk = os.open(self.path(place), os.O_RDONLY)
            try:
                if os.major(os.fstat(disk).st_dev) != 7 or os.fstat(disk).st_dev == self.folder.stat().st_dev:
                    raise Failure(f"{place} of {self.name} is not its own loop device")
                fcntl.ioctl(disk, FS_IOC_SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))
            finally:
                os.close(disk)
        self.root.unlink()
        self.pid, self.is_frozen = None, False
        self.lab.call(f"lab_off {self.number}")
        if not wait_until(60, lambda: not any(self.lab.call(f"REPLY=$(losetup -j {disk})") for disk in self.disks)):
            raise Failure(f"a disk of {self.name} stays in use")

    def snapshot(self, folder: Path) -> None:
        """Copies the disks of the running machine there."""
        with contextlib.ExitStack() as frozen:
            for place in self.disks.values():
                self.must(f"fsfreeze --freeze {place}")
                frozen.callback(self.must, f"fsfreeze --unfreeze {place}")
            self.lab.call(f"mkdir -p {folder} && cp --sparse=always {self.folder}/*.img {folder}")

    def replace(self, images, etc=None):
        """Boots with a copy of the disks in that folder and of that /etc, or with the package's /etc."""
        self.power_off()
        self.is_arbitrator = False
        for name in ("etc", "work", "home"):
            shutil.rmtree(self.folder / name, ignore_errors=True)
        self.folder.mkdir(exist_ok=True)
        self.lab.call(f"cp --sparse=always {images}/*.img {self.folder}")
        if etc:
            self.lab.call(f"cp -a {etc} {self.folder}/etc")
        self.boot()

    def move_data_aside(self):
        self.must("rm -rf /var/lib/lockstep/*" if self.is_arbitrator else
                  f"rm -rf {self.datadir} && install -d -o mysql -g mysql {self.datadir} && sync")
        if LOG_DISK in self.disks.values():
            self.must(f"find {LOG_DISK} -mindepth 1 -delete && sync")
