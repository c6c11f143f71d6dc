"""Backups, and restores of a table or of the whole cluster."""
import re
import time

from harness import wait_until

from .. import oracle, stock
from ..action import MANNERS, action, complete, need, operate
from ..base import CLIENT_BOUND, Finding
from ..excuses import Excuse
from ..world import require
from .data import MISTAKES, as_client, expect, make_mistake, voter

SLIPS = ("backup prune --yes --keep-for 90", "backup prune --yes --keep-for 6m")  # meant as days, and as months


@action("backup", incremental=(0, 1), **MANNERS)
def backup(world, host, step):
    is_incremental = step.incremental and world.settings["archive"] != "directory"
    result = operate(world, host, step, "backup --json" + " --incremental" * is_incremental)
    if result.ok and world.is_calm and result.json.get("name") not in oracle.backup_names(host):
        raise Finding("model", f"the archive lacks the backup that has just succeeded: {result.text}")


@action("backup run", "backup test", "backup prune", "backup setup", "archive",
        command=("backup run", "backup test", "backup prune --yes --keep 1", "backup prune --yes --keep-for 30s",
                 "backup setup --yes --backup-keep-for 90d", "archive --once", *SLIPS), **MANNERS)
def upkeep(world, host, step):
    if "prune" in step.command and step.command not in SLIPS:
        world.excuses.open(Excuse.PRUNE, [world.kept_backup])
    operate(world, host, step, step.command)


@action("restore", needs_health=True, mistake=tuple(MISTAKES), **MANNERS)
def restore_table(world, host, step):
    host = voter(world, host)
    seqno, before = make_mistake(world, host, step.mistake)
    tables = " ".join(f"--table shop.{table}" for table in before)
    expect(world, complete(world, host, step, f"restore --before {seqno} {tables} --replace --yes"), before)


@action("restore", needs_health=True, **MANNERS)
def restore_beside(world, host, step):
    """To a time between two changes, under another name."""
    host = voter(world, host)
    sql = as_client(host)
    wanted = world.stock.fill(sql, "item", "part")
    moment = int(time.time()) + 2
    time.sleep(3)
    world.stock.fill(sql, "item", "part")
    if complete(world, host, step, f"restore --to @{moment} --table shop.item --as shop.earlier --yes").ok:
        if (rows := stock.read(sql, "earlier")) != wanted:
            raise Finding("model", f"the table that was restored to a time {stock.difference(rows, wanted)}")
    sql("DROP TABLE IF EXISTS shop.earlier")
    oracle.settle(world)


@action("restore", needs_health=True, **MANNERS)
def restore_busy_table(world, host, step):
    """The plan says that the table's present rows are lost, which are those after the point."""
    host = voter(world, host)
    began = time.time()
    seqno, _ = make_mistake(world, host, "update")
    time.sleep(3)  # clients write beyond the point, and the archive reaches it
    complete(world, host, step, f"restore --before {seqno} --table shop.entry --replace --yes")
    ended = time.time()
    world.ledger.losses.append(lambda write: not write.is_ddl and write.seqno >= seqno and write.acknowledged > began
                               and write.sent < ended)
    oracle.settle(world)


@action("restore", needs_health=True, mistake=tuple(MISTAKES))
def restore_cluster(world, host, step):
    """"Take the whole cluster back" in docs/operating/undo.md, up to the step that status has to ask for."""
    need(not (world.damaged or world.unseen))
    oracle.check_all(world, step.node)
    host = voter(world, host)
    for node in world.nodes():
        world.ctl(node, "join --yes")  # a node without data depends on its list of nodes
    for member in world.members:
        world.ctl(member, "tls renew --if-due")
    seqno, before = make_mistake(world, host, step.mistake)
    mistaken = time.time()
    trial = f"restore --before {seqno} --datadir /var/tmp/trial --dry-run"
    is_archived = wait_until(CLIENT_BOUND, lambda: oracle.is_archived(host, seqno), 1)
    if not is_archived or not (plan := world.ctl(host, trial)).ok:
        oracle.check_all(world, 1)
        return
    timeline = "".join(re.findall(r"add( --timeline \d+)", plan.out))
    world.clients.stop()
    world.disturb()
    for member in world.members:
        world.stop(member)
        member.move_data_aside()
    require(world.ctl(host, f"restore --before {seqno}{timeline} --datadir {host.datadir} --yes"), "restore")
    world.shell(host, "galera_new_cluster")
    for member in sorted(world.members, key=lambda member: member.is_arbitrator):
        world.shell(member, f"systemctl start {member.unit}")
    for write in world.ledger.writes:
        if write.seqno >= seqno:
            write.exists = False if write.sent > mistaken else None
    world.stock.settle(before)
    oracle.settle(world)
