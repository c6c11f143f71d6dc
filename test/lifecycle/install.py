"""Sets up machines and the cluster, as the manual does."""
import shutil

from harness import ROOT

from . import advice, ledger, stock
from .base import DAY, SERVER_VARIABLES, Finding
from .edge import PASSWORD
from .host import OPTIONS, PACKAGE, Host
from .world import World, require


def make_disk(world):
    """The disk of a machine on which MariaDB has just been installed."""
    world.edge.must("mariadb-install-db --user=mysql --datadir=/var/lib/mysql --skip-test-db")
    if "password" in world.settings["profile"]:
        world.edge.path("/root/password.sql").write_text(world.lab.profile("accounts", ["password"]) + "\n")
        world.edge.must("mariadbd --user=mysql --bootstrap <password.sql")
    mkfs = "mkfs.ext4 -q -m 0 -N 8192 >/dev/null"
    world.lab.call(f"mkdir $LS_WORK/new && {mkfs} -d {world.edge.folder}/var/lib $LS_WORK/new/disk.img 4G")
    if world.settings["gcache.dir"]:
        world.lab.call(f"{mkfs} -E root_owner=$(id -u mysql):$(id -g mysql) $LS_WORK/new/log.img 4G")


def set_environment(world: World, host: Host) -> None:
    profile = world.settings["profile"]
    host.preloads.append("/srv/slow_alter.so")
    if patches := world.lab.call("REPLY=${PATCHES:-}"):
        host.environment.append("LOCKSTEP_SERVER_PATCHES=" + patches)
    if "time_zone" in profile:
        host.environment.append("TZ=" + world.lab.call("REPLY=$TZ"))
    if "slow_syncs" in profile:
        host.environment.append("LS_SYNC_DELAY_US=" + world.lab.call("REPLY=$LS_SYNC_DELAY_US"))
        host.preloads.append(world.lab.profile("preload", ["slow_syncs"]))
    if "password" in profile:
        host.node.password = world.lab.call("REPLY=$MYSQL_PWD")


def provider_options(world: World) -> list[str]:
    return [f"{name}={value}" for name, value in world.settings.items() if "." in name and value]


def check_options(world: World, host: Host) -> None:
    """init, join and adopt write wsrep_provider_options anew, and must keep what the machine had."""
    in_effect = host.sql("SELECT @@wsrep_provider_options")[0][0].replace(" ", "").split(";")
    if lost := set(provider_options(world)) - set(in_effect):
        raise Finding("model", f"{host.name} runs without the provider options {sorted(lost)}")


def new_machine(world, host):
    profile = world.settings["profile"].split(",")
    host.replace(world.lab.work / "new")
    # A cached thread can pass error 1213 on to a new connection (docs/reference/server-faults.md).
    lines = ["[mysqld]", "skip-name-resolve", "thread-cache-size=0", "log-bin-trust-function-creators",
             *world.lab.profile(f"settings {host.number}", profile).split()]
    without_key = ["log.encrypt=no"] * ("encryption" in profile)
    log_key = ["log.key_file=/srv/profile/log.keys"] if "log_key" in profile else without_key
    if options := provider_options(world) + log_key:
        lines.append(f'wsrep_provider_options="{";".join(options)}"')
    lines += [f"{name}={world.settings[name]}" for name in SERVER_VARIABLES if world.settings[name]]
    if world.settings["cluster.guarantees"] == "galera":
        lines.append("sync_binlog=1")
    if host.path(f"{OPTIONS}/provider_lz4.cnf").exists():
        lines = [line for line in lines if "provider_lz4" not in line]
    if world.settings["sst"] == "rsync":  # the replication port has TLS, and the script would add stunnel
        lines += ["[sst]", "ssl-mode=DISABLED"]
    lines += [line for line in world.lab.profile("groups 1", profile).split() if not line.startswith("socket=")]
    host.path(f"{OPTIONS}/55-profile.cnf").write_text("\n".join(lines) + "\n")


def enrol(world, host):
    """What is left to do on a machine that has become a member."""
    world.members = sorted({*world.members, host}, key=lambda member: member.number)
    if host.is_arbitrator:
        return
    check_options(world, host)
    for name, setting in (("innodb_flush_log_at_trx_commit", "flush"), ("wsrep_sst_method", "sst")):
        host.must(f"sed -i 's/^{name}.*/{name} = {world.settings[setting]}/' {OPTIONS}/6*.cnf")
        host.sql(f"SET GLOBAL {name} = {world.settings[setting]}")
    if world.settings["gcache.dir"]:
        if ("lockstep_single_sync", "ON") in host.sql("SHOW STATUS LIKE 'lockstep_single_sync'"):
            raise Finding("model", f"{host.name} leaves out InnoDB's sync, although its log cannot replace that")
    if world.archive:
        set_up_backups(world, host)


def set_up_backups(world, host, flags=""):
    require(advice.insist(world, host, f"backup setup {world.archive} --yes{flags}"), "backup setup")
    host.jobs("start")


def take_old_backups(world: World, host: Host) -> None:
    """The first is far within a retention of 90 days, and beyond the default one."""
    for days in (50, 20, 0):
        host.clock_offset = -days * DAY
        name = require(world.ctl(host, f"backup {world.archive} --json"), "backup").json["name"]
        world.kept_backup = world.kept_backup or name


def join_line(world, inviter, host, role):
    host.is_arbitrator = role == "arbitrator"
    invited = require(world.ctl(inviter, "invite --json" + " --arbitrator" * host.is_arbitrator), "invite")
    flags = {"replica": "--replica", "standby": "--replica --site west"}.get(role, "")
    return f"join --yes {invited.json['invitation']} {flags}"


def create_schema(world, host):
    host.sql("CREATE DATABASE shop", *ledger.SCHEMA, f"CREATE TABLE shop.own ({stock.COLUMNS})",
             f"CREATE USER app IDENTIFIED BY '{PASSWORD}'", "GRANT ALL ON shop.* TO app",
             "CREATE DATABASE day", "GRANT ALL ON day.* TO app")
    world.stock.fill(host.sql, *stock.TABLES)
    if "mariabackup" in world.settings["profile"]:
        host.sql(*world.lab.profile("accounts", ["mariabackup"]).split(";")[:-1])
    if "schema" in world.settings["profile"]:
        shutil.copy(ROOT / "scripts/lib/profile.sql", host.path("/root"))
        host.must("mariadb <profile.sql")
    if world.settings["load"] == "sqlgen":
        world.clients.generate(world.settings["seed"], host)


def start_by_hand(world, hosts):
    """Fills in the package's option file."""
    template = (ROOT / "scripts/service/61-lockstep.cnf").read_text().splitlines()
    for host in hosts:
        text = "".join(f"{line[1:]}\n" for line in template if line[:1] == "#" and line[1:2].isalpha())
        text = text.replace("10.0.0.1,10.0.0.2,10.0.0.3", ",".join(peer.address for peer in hosts))
        text = text.replace("10.0.0.1", host.address).replace("db1", host.name)
        text = text.replace("mariabackup", world.settings["sst"])
        host.path(f"{OPTIONS}/61-lockstep.cnf").write_text("[mysqld]\n" + text)
        world.shell(host, "galera_new_cluster" if host == hosts[0] else "systemctl start mariadb")
        world.shell(host, "lockstepctl wait --synced")


def set_up(world, build, release):
    settings = world.settings
    roles = [role for role in ("voter", "arbitrator", "replica", "standby") for _ in range(settings[f"{role}s"])]
    hosts, first = world.hosts[:len(roles)], world.hosts[0]
    world.edge.boot()
    make_disk(world)
    if settings["origin"] == "release":
        for name, source in (("new", build), ("old", release())):
            files = " ".join(f"'{source / file}'" for file in PACKAGE if (source / file).exists())
            world.lab.call(f"install -D -t $LS_WORK/srv/{name} {files}")
        for host in hosts:
            host.package = "/srv/old"
    for host in world.hosts:
        set_environment(world, host)
    for host in hosts:
        new_machine(world, host)

    if settings["origin"] == "hand":
        founders, line = hosts[:settings["voters"]], "adopt --yes"
        start_by_hand(world, founders)
    else:
        founders, line = [first], "init production --yes"
    for host in founders:
        require(world.ctl(host, line), line)
        enrol(world, host)
    create_schema(world, first)
    for host, role in list(zip(hosts, roles))[len(founders):]:
        require(world.ctl(host, join_line(world, first, host, role)), "join")
        enrol(world, host)

    world.edge.balance(world.hosts)
    world.archive = world.edge.open_store(settings["archive"], "log_key" in settings["profile"])
    if settings["aged"]:
        take_old_backups(world, first)
    for host in world.nodes():
        set_up_backups(world, host, " --backup-keep-for 90d" * settings["aged"])
