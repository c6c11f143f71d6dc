"""Checks a cluster that calls itself healthy (rules 1 and 3)."""
import contextlib
import functools
import re
import signal
import time

import pymysql
from pymysql.constants import ER
from harness import wait_until
from harness.node import Node, query
from sqlgen.snapshot import Snapshot

from . import ledger, recovery, shared, stock
from .base import CLIENT_BOUND, COMMAND_BOUND, SCRUB_BOUND, Finding
from .excuses import Excuse
from .host import Host
from .world import World, names


@contextlib.contextmanager
def reading(host):
    """A function that runs queries on that node, which see every earlier commit."""
    try:
        with host.node.connect(CLIENT_BOUND, init_command="SET wsrep_sync_wait = 15") as connection:
            yield functools.partial(query, connection)
    except pymysql.Error as error:
        raise Finding("health", f"{host.name} should serve, but answers {error}") from error


def contents(world, sql):
    """All that must be equal on the nodes, and in a restore."""
    found = {}
    for table, in sql("SELECT CONCAT(table_schema, '.', table_name) FROM information_schema.tables WHERE table_schema "
                      "IN ('shop', 'production') AND table_type <> 'SEQUENCE' AND table_name <> 'own'"):
        quoted = "`" + table.replace(".", "`.`", 1) + "`"
        found[table] = sorted(map(repr, sql(f"SELECT * FROM {quoted}")))
        found[f"the definition of {table}"] = [
            re.sub(r" AUTO_INCREMENT=\d+", "", sql(f"SHOW CREATE TABLE {quoted}")[0][1])]
    if world.clients.case:
        snapshot = Snapshot(*sql.args)
        for part in ("definitions", "accounts", "rows"):
            found.update({f"sqlgen's {part} of {key}": sorted(lines) for key, lines in getattr(snapshot, part).items()})
    return found


def differences(one, other):
    return {name: sorted(set(one.get(name, [])) ^ set(other.get(name, [])))[:2]
            for name in {*one, *other} if one.get(name) != other.get(name)}


def unequal(world):
    copies = []
    for host in world.nodes():
        with reading(host) as sql:
            copies.append(contents(world, sql))
    return {name: lines for copy in copies[1:] for name, lines in differences(copies[0], copy).items()}


def check_equal(world):
    """Damage must be reported by the scrub, and go away by its advice. Nothing else may differ."""
    for _ in range(len(stock.FRAGILE) + 2):
        found = unequal(world)
        if not found:
            return
        if set(found) - {f"shop.{table}" for table in world.damaged}:
            raise Finding("diverged", f"the nodes differ without damage: {found}")
        if not wait_until(SCRUB_BOUND, lambda: recovery.problems(world), 2):
            break
        recovery.heal(world)
    raise Finding("health", f"status says healthy, but the nodes differ: {found}")


def check_writer(world):
    def writers():
        return [host.name for host in world.nodes()
                if world.edge.shell(f"curl -sf --max-time 10 http://{host.address}:9200/writer").ok]
    if not wait_until(CLIENT_BOUND, lambda: len(writers()) == 1 and world.clients.write(world.edge.node)):
        raise Finding("health", f"status says healthy, but HAProxy takes no write; the writers are {writers()}")


def check_dates(world):
    """Work that is dated ahead would look recent, and not fall due, for as long."""
    status = world.nodes()[0].ask("status")
    for name, job in status["jobs"].items() if status.get("healthy") else ():
        if job.get("succeeded", 0) > time.time() + 3600:
            raise Finding("health", f"status says healthy, but the last {name} is dated in the future: {job}")


@contextlib.contextmanager
def restored_server(host, folder):
    node = Node("restore", {"unix_socket": str(host.path(f"{folder}/sock"))}, password=host.node.password)
    server = host.spawn("mariadbd", "--user=mysql", f"--datadir={folder}", f"--socket={folder}/sock", "--wsrep-on=OFF",
                        f"--pid-file={folder}/pid", "--wsrep-provider=none", "--skip-networking", "--skip-log-bin",
                        "--event-scheduler=OFF", "--loose-lockstep-health-port=0",
                        "--loose-lockstep-health-agent-port=0")
    try:
        wait_until(COMMAND_BOUND, lambda: host.path(f"{folder}/sock").exists() or server.ends_within(0))
        with node.connect(CLIENT_BOUND) as connection:
            yield functools.partial(query, connection)
    except pymysql.Error as error:
        raise Finding("restore", f"the restored database cannot be read: {error}") from error
    finally:
        server.send(signal.SIGKILL)
        server.finish(CLIENT_BOUND)


def is_archived(host: Host, seqno: int) -> bool:
    return any(end.get("seqno", 0) >= seqno
               for entry in host.ask("backup list").get("backups", [])[-1:] for end in entry["reaches"])


def restore_fault(world: World, host: Host) -> str:
    """What is wrong with a restore of the latest commit; empty if nothing is."""
    folder = "/var/tmp/restored"
    seqno = int(host.sql("SHOW STATUS LIKE 'wsrep_last_committed'")[0][1])
    if not wait_until(CLIENT_BOUND, lambda: is_archived(host, seqno), 1):
        return f"needs a node's own log: the archive lacks seqno {seqno}"
    try:
        result = world.ctl(host, f"restore --to latest --datadir {folder} --yes")
        if not result.ok:
            return f"fails: {result.text}"
        with reading(host) as live, restored_server(host, folder) as sql:
            found = differences(contents(world, live), contents(world, sql))
        return f"differs from {host.name}: {found}" if found else ""
    finally:
        host.must(f"rm -rf {folder}")


def check_restore(world: World, host: Host) -> None:
    if world.unseen:  # only the backup may still have that damage, so the timer's test must find it
        world.ctl(host, "backup test")
        world.excuses.used[Excuse.UNSEEN_DAMAGE] += 1
        world.unseen.clear()
        recovery.heal(world)
    fault = restore_fault(world, host)
    if fault and wait_until(CLIENT_BOUND, lambda: recovery.has_backup_problem(world), 2):
        recovery.heal(world)  # status allows the archive 30 s
        fault = restore_fault(world, host)
    if fault:
        raise Finding("restore", f"status says healthy, but a restore of the latest commit {fault}")


def backup_names(host: Host) -> list[str]:
    return [backup["name"] for backup in host.ask("backup list")["backups"]]


def check_retention(world: World, host: Host) -> None:
    if world.kept_backup and world.kept_backup not in (left := backup_names(host)):
        if not left or not world.excuses.cover(world.kept_backup, Excuse.PRUNE):
            raise Finding("lost", f"backup {world.kept_backup} is gone within the retention; these are left: {left}")
        world.kept_backup = left[0]
    world.excuses.close(Excuse.PRUNE)


def check_archivers(world: World) -> None:
    """While one archiver is left, status does not miss the others."""
    for host in world.nodes():
        if not host.shell("systemctl is-active lockstep-archive").ok:
            raise Finding("stuck", f"the archiver of {host.name} has exited, and its unit does not restart it")


def check_writes(world):
    for host in world.nodes():
        with reading(host) as sql:
            rows, columns, bookings = ledger.read(sql)
            world.ledger.check(host.name, rows, columns, bookings)
            world.excuses.used[Excuse.CONFIRMED_LOSS] += len(world.ledger.missing(rows | columns))
            world.ledger.settle(rows | columns)
            tables = [table for table in stock.TABLES if table not in world.damaged]
            world.stock.settle(world.stock.check(host.name, sql, tables))


def check_kept(world: World, host: Host, until: float) -> None:
    """While a fault lasts, a node that serves has every write that was acknowledged until that time (rule 10)."""
    try:
        with host.node.connect(CLIENT_BOUND, init_command="SET wsrep_sync_wait = 15") as connection:
            rows, columns, _ = ledger.read(functools.partial(query, connection))
    except pymysql.Error as error:
        if error.args[0] not in (ER.BAD_DB_ERROR, ER.NO_SUCH_TABLE):
            return  # it no longer serves
        rows = columns = set()
    world.ledger.check_lost(host.name, rows | columns, until)


def await_commit(world: World, hosts: list[Host], when: str) -> None:
    """These nodes include a quorum (rule 11)."""
    if not wait_until(CLIENT_BOUND, lambda: any(host.serves() and world.clients.write(host.node) for host in hosts)):
        raise Finding("quorum", f"while {when}, {names(hosts)} take no write for {CLIENT_BOUND} s")


def settle(world):
    """Leads back to a healthy cluster with every write, and leaves the clients stopped. Damage may remain."""
    recovery.heal(world)
    world.clients.stop()
    check_writer(world)
    recovery.heal(world)
    check_writes(world)
    check_dates(world)
    world.check_logs()


def check_all(world, number):
    settle(world)
    check_equal(world)
    shared.check(world)
    world.check_logs()
    world.excuses.close(Excuse.DAMAGE)
    if world.damaged:
        world.damaged.clear()
        check_writes(world)
    host = world.nodes()[(number - 1) % len(world.nodes())]
    check_archivers(world)
    check_retention(world, host)
    check_restore(world, host)
    world.excuses.close(Excuse.REPORTED_DAMAGE, Excuse.TAKEOVER)
