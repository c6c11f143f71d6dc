"""Mistakes and their undo, damage and its repair, and schema changes."""
import contextlib
import time

import pymysql
from harness import wait_until

from .. import ledger, oracle, repairs, stock
from ..action import MANNERS, Step, action, complete, need
from ..base import CLIENT_BOUND, Finding
from ..excuses import Excuse
from ..host import Host
from ..world import World

# The statement, and from the rows that item and part both had, those of the tables that it changes.
MISTAKES = {
    "update": ("UPDATE shop.item SET v = 0", lambda rows: {"item": dict.fromkeys(rows, 0)}),
    "delete": ("DELETE FROM shop.part", lambda rows: {"part": {}}),
    "cascade": ("DELETE FROM shop.item", lambda rows: {"item": {}, "part": {}}),
    "drop": ("DROP TABLE shop.part", lambda rows: {"part": None}),
}
DAMAGE = {
    "update": "UPDATE shop.{table} SET v = v + 100 * {number} WHERE id % 7 IN (0, {number})",
    "delete": "DELETE FROM shop.{table} WHERE id % 20 = {number}",
    "insert": "INSERT IGNORE INTO shop.{table} (id, v) SELECT 1000 * {number} + seq, 1 FROM shop.seq_1_to_200",
}
LATER_DDL = {
    "column": ["ALTER TABLE shop.part ADD first INT FIRST"],
    "rebuild": ["ALTER TABLE shop.part FORCE"],
    "rename": ["RENAME TABLE shop.part TO shop.aside", "RENAME TABLE shop.aside TO shop.part"],
    "copy": ["CREATE TABLE shop.copy LIKE shop.part", "INSERT INTO shop.copy SELECT * FROM shop.part",
             "RENAME TABLE shop.part TO shop.aside, shop.copy TO shop.part", "DROP TABLE shop.aside"],
}
DEADLOCK = 1213


def as_client(host):
    """A function that runs a statement, and repeats it after a conflict."""
    def run(statement):
        with oracle.reading(host) as sql:
            for _ in range(5):
                try:
                    return sql(statement)
                except pymysql.OperationalError as error:
                    if error.args[0] != DEADLOCK:
                        raise
                    time.sleep(1)
            return sql(statement)
    return run


def make_mistake(world, host, kind):
    """Returns its seqno as `lockstepctl log` has it, and the former rows of the tables that it has changed."""
    statement, effect = MISTAKES[kind]
    sql = as_client(host)
    rows = world.stock.fill(sql, "item", "part")
    first = int(sql("SHOW STATUS LIKE 'wsrep_last_committed'")[0][1]) + 1
    world.say(f"{host.name}: {statement}")
    sql(statement)
    world.stock.settle(effect(rows))
    line = f"log --seqno {first}- --table shop.item --table shop.part"
    seqno = wait_until(CLIENT_BOUND, lambda: host.ask(line).get("seqno"))
    if not seqno:
        raise Finding("model", f"'{line}' does not list {statement}")
    return seqno, dict.fromkeys(effect(rows), rows)


def expect(world, result, tables):
    """After exit 0 the tables have these rows. Otherwise they may also be as they were."""
    for table, rows in tables.items():
        world.stock.versions[table] = [rows] + ([] if result.ok else world.stock.versions[table])
    oracle.settle(world)


def voter(world, host):
    voters = need(world.voters())
    return host if host in voters else voters[0]


@action("undo", needs_health=True, mistake=("update", "update", "delete", "cascade"), **MANNERS)
def undo(world, host, step):
    host = voter(world, host)
    seqno, before = make_mistake(world, host, step.mistake)
    expect(world, complete(world, host, step, f"undo {seqno} --yes"), before)


@action("undo", needs_health=True, mistake=("update", "delete", "cascade"), change=tuple(LATER_DDL))
def undo_after_ddl(world: World, host: Host, step: Step) -> None:
    host = voter(world, host)
    sql = as_client(host)
    seqno, before = make_mistake(world, host, step.mistake)
    for statement in LATER_DDL[step.change]:
        sql(statement)
    expect(world, world.ctl(host, f"undo {seqno} --yes"), before)
    sql(f"CREATE OR REPLACE TABLE shop.part {stock.TABLES['part']}")
    world.stock.fill(sql, "item", "part")


@action("alter", needs_health=True, table=("entry", "entry", "item", "note"), change=("type", "index", "column"),
        flags=("", "", "--method=fenced", "--chunk-rows=50"), **MANNERS)
def alter(world, host, step):
    def has(node, text):
        return text in as_client(node)(f"SHOW CREATE TABLE shop.{step.table}")[0][1]
    text, add, take_back = {"type": ("`v` bigint", "MODIFY v BIGINT NOT NULL", "MODIFY v INT NOT NULL"),
                            "index": ("`by_v`", "ADD INDEX by_v (v)", "DROP INDEX by_v"),
                            "column": ("`more`", "ADD more INT DEFAULT 7", "DROP more")}[step.change]
    host = voter(world, host)
    had, began = has(host, text), time.time()
    line = f"alter shop.{step.table} '{take_back if had else add}' {step.flags}"
    if not complete(world, host, step, line).ok:
        world.ctl(host, f"alter shop.{step.table} --cancel")
        return
    for node in world.nodes():
        if not wait_until(CLIENT_BOUND, lambda node=node: has(node, text) != had):
            raise Finding("model", f"{node.name} lacks the change of {line}")
        world.ledger.check(f"after {line}, {node.name}", *ledger.read(as_client(node)), until=began)


def excuse_outvoted(world: World) -> None:
    """A node can lose a vote unless most voters have its rows. An SST can have passed damage on, so this reads them."""
    voters = [host.name for host in world.voters()]
    for table in world.damaged:
        copies = repairs.versions(world, table)
        votes = [copies.get(name) for name in voters]
        world.excuses.open(Excuse.DAMAGE, (name for name, rows in copies.items()
                                           if 2 * votes.count(rows) <= len(votes)))


@action(is_fault=True, needs_health=True, table=stock.FRAGILE, kind=tuple(DAMAGE), count=(1, 1, 1, 2, 3))
def damage(world, host, step):
    """Changes rows on single nodes. These also get rows of their own in the table that the scrub excludes."""
    need(len(world.nodes()) > 1)
    world.excuses.open(Excuse.REPORTED_DAMAGE, [step.table, "own"])
    world.damaged.add(step.table)
    world.unseen.add(step.table)
    for node in [host, *world.after(host)][:step.count]:
        statement = DAMAGE[step.kind].format(table=step.table, number=node.number)
        world.say(f"{node.name} alone: {statement}")
        node.sql("SET wsrep_on = OFF, sql_log_bin = OFF", statement,
                 f"REPLACE INTO shop.own (id, v) VALUES ({node.number}, 1)", "FLUSH LOCAL ENGINE LOGS")
        world.stock.versions[step.table].append(stock.read(node.sql, step.table))
    excuse_outvoted(world)


@action(needs_health=True)
def touch(world, host, _):
    """Writes to the rows that can be damaged. Where they are, a node can be voted out."""
    host = voter(world, host)
    if world.damaged:
        world.disturb()
        excuse_outvoted(world)
    for table in stock.FRAGILE:
        with contextlib.suppress(pymysql.Error):
            host.sql(f"UPDATE shop.{table} SET touched = touched + 1")
        if table in world.damaged:
            world.stock.versions[table] += repairs.versions(world, table).values()


@action("repair", needs_health=True, what=("", "shop.note shop.price"), source=(0, 0, 1, 2, 3), table=stock.FRAGILE,
        kind=tuple(DAMAGE), count=(1, 1, 2, 3), **MANNERS)
def repair(world, host, step):
    if not world.damaged:
        damage(world, host, step)
    source = f" --from {world.nodes()[step.source % len(world.nodes())].name}" if step.source else ""
    repairs.repair(world, host, f"repair {step.what}{source}", lambda on, line: complete(world, on, step, line, False))


@action(needs_health=True, seconds=(5, 25))
def lock_tables(world, host, step):
    """A client keeps locking the table that the other clients write to, briefly each time."""
    end = time.monotonic() + step.seconds
    while time.monotonic() < end:
        try:
            host.sql("LOCK TABLES shop.entry WRITE", "DO SLEEP(0.05)", "UNLOCK TABLES")
        except pymysql.Error as error:
            if error.args[0] != DEADLOCK:
                raise Finding("wait", f"without a fault, LOCK TABLES on {host.name} ends with {error}") from error
        time.sleep(0.05)
