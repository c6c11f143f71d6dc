"""The work of an ordinary day, on the writer or elsewhere. None of it is a fault, so rules 6, 7 and 9 hold in full."""
import contextlib
import os
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pymysql
from harness import wait_until
from harness.node import Node, error_of, query

from ..action import Step, action, need
from ..base import CLIENT_BOUND, COMMAND_BOUND, WRITER_BOUND, Finding
from ..host import Host
from ..world import World
from .data import DEADLOCK, as_client

PLACES = ("writer", "writer", "other")
BATCH = 20000  # rows of a transaction that fills a table
DEFINITION_CHANGED = 1412
CONNECTION_LOST = 2013
LOCKS = {"flush": ("FLUSH TABLES WITH READ LOCK", "UNLOCK TABLES"),
         "tables": ("LOCK TABLES shop.entry READ", "UNLOCK TABLES"),
         "export": ("FLUSH TABLES shop.entry FOR EXPORT", "UNLOCK TABLES"),
         "stage": ("BACKUP STAGE START", "BACKUP STAGE BLOCK_COMMIT", "BACKUP STAGE END")}
JOB_SESSIONS = 4
CHANGES = {"index": "ADD INDEX added (v)", "copy": "ADD added INT, ALGORITHM=COPY"}


def writer(world: World) -> Host:
    return need(world.member(need(wait_until(CLIENT_BOUND, world.edge.writers))[0]))


def place(world: World, step: Step, hosts: list[Host]) -> Host:
    """The writer, or another of these hosts."""
    current = writer(world)
    chosen = [current] if step.on == "writer" else need([host for host in hosts if host != current])
    return chosen[step.node % len(chosen)]


def entrance(world: World, step: Step, hosts: list[Host]) -> Node:
    """A job reaches the writer through HAProxy, and any other node directly."""
    return world.edge.node if step.on == "writer" else place(world, step, hosts).node


def has_moved_writer(world: World, former: Host, since: float) -> bool:
    return wait_until(WRITER_BOUND, lambda: world.clients.proxy.has_moved(former.name, since))


def run_job(world: World, node: Node, *statements: str, may_conflict: bool = False) -> None:
    """The client must get its answers. It begins once more if a move of the writer has cost it its connection."""
    for may_retry in (node is world.edge.node, False):
        world.say(f"{node.name}: {'; '.join(statements)}")
        former, began = writer(world), time.time()
        try:
            with node.connect(COMMAND_BOUND) as connection:
                for statement in statements:
                    query(connection, statement)
            return
        except pymysql.Error as error:
            if may_conflict and error_of(error)[0] in (DEADLOCK, DEFINITION_CHANGED):
                return
            if not (may_retry and error_of(error)[0] == CONNECTION_LOST and has_moved_writer(world, former, began)):
                raise Finding("job", f"without a fault, a client of {node.name} gets {error}: {statements}") from error


@contextlib.contextmanager
def large_table(world: World, table: str, rows: int) -> Iterator[None]:
    sql = as_client(writer(world))
    sql(f"CREATE OR REPLACE TABLE {table} (id INT PRIMARY KEY, v INT NOT NULL, t CHAR(32) NOT NULL, KEY (t))")
    for first in range(0, rows, BATCH):
        sql(f"INSERT INTO {table} SELECT seq, seq, MD5(seq) FROM shop.seq_{first + 1}_to_{min(first + BATCH, rows)}")
    yield
    sql(f"DROP TABLE {table}")


def expect_everywhere(world: World, statement: str, wanted: str) -> None:
    for node in world.nodes():
        if wanted not in (found := repr(as_client(node)(statement))):
            raise Finding("model", f"on {node.name}, {statement} gives {found}, without {wanted}")


@action(needs_health=True, on=PLACES, slow=PLACES, seconds=(10, 3), change=tuple(CHANGES))
def migration(world: World, _: Host, step: Step) -> None:
    """A plain ALTER TABLE that takes longer on one node (slow_alter.c), by less than HANDOVER_BOUND."""
    with large_table(world, "day.orders", 2000):
        node = entrance(world, step, world.voters())
        marker = place(world, Step(on=step.slow, node=step.node), world.nodes()).path("/run/slow_alter")
        marker.touch()
        timer = threading.Timer(step.seconds, marker.unlink)
        timer.start()
        try:
            run_job(world, node, f"ALTER TABLE day.orders {CHANGES[step.change]}")
        finally:
            timer.join()
        expect_everywhere(world, "SHOW CREATE TABLE day.orders", "`added`")


@action(needs_health=True, on=PLACES, seconds=(25, 8), flags=("", "", "--single-transaction", "--lock-all-tables"))
def dump(world: World, _: Host, step: Step) -> None:
    """Its reader is slow, so it keeps its locks. DDL may fail it, as on a single server."""
    host = place(world, step, world.nodes())
    with large_table(world, "shop.history", 5000):
        script = f"mariadb-dump {step.flags} shop | (sleep {step.seconds}; tail -1)"
        world.say(f"{host.name} begins a dump")
        result = world.finish(host, script, host.spawn("bash", "-o", "pipefail", "-c", script))
        if not result.ok and not any(str(code) in result.err for code in (DEADLOCK, DEFINITION_CHANGED)):
            raise Finding("stuck", f"without a fault, a dump of {host.name} fails: {result.text}")


@action(needs_health=True, on=PLACES, rows=(100000, 20000), fragment=(0, 0, 5000))
def purge_job(world: World, _: Host, step: Step) -> None:
    """One transaction deletes all rows but ten. A node without patches refuses to stream it."""
    fragment = 0 if os.environ.get("PATCHES") == "no" else step.fragment
    with large_table(world, "day.events", step.rows):
        run_job(world, entrance(world, step, world.voters()), "SET wsrep_sync_wait = 7",
                f"SET wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = {fragment}",
                "DELETE FROM day.events WHERE id > 10")
        expect_everywhere(world, "SELECT COUNT(*) FROM day.events", "'10'")


@action("backup", needs_health=True, on=PLACES, tool=("lockstepctl", "snapshot"))
def nightly_backup(world: World, _: Host, step: Step) -> None:
    """With our command, or as a snapshot of the volume under the server's backup lock."""
    host = place(world, step, world.nodes())
    if step.tool == "lockstepctl":
        world.ctl(host, "backup")
    else:
        run_job(world, host.node, "BACKUP STAGE START", "BACKUP STAGE BLOCK_COMMIT", "DO SLEEP(10)", "BACKUP STAGE END",
                may_conflict=True)


@action(needs_health=True, on=PLACES, seconds=(12, 4), locks=("none", "rows", "tables"))
def report(world: World, _: Host, step: Step) -> None:
    """A long read of the table that all clients write to. A write from another node may abort it."""
    read = "SELECT COUNT(*) FROM shop.entry"
    begin = {"none": ["START TRANSACTION WITH CONSISTENT SNAPSHOT", read],
             "rows": ["BEGIN", f"{read} LOCK IN SHARE MODE"], "tables": ["LOCK TABLES shop.entry READ"]}[step.locks]
    run_job(world, entrance(world, step, world.nodes()), *begin, f"DO SLEEP({step.seconds})", read,
            may_conflict=step.locks != "none")


@action(needs_health=True, on=PLACES, kind=tuple(LOCKS), ms=(1000, 300, 1500))
def short_lock(world: World, _: Host, step: Step) -> None:
    """As a script takes it for a snapshot. Clients wait, and get no error."""
    *lock, unlock = LOCKS[step.kind]
    run_job(world, place(world, step, world.nodes()).node, *lock, f"DO SLEEP({step.ms / 1000})", unlock,
            may_conflict=True)
    time.sleep(WRITER_BOUND)  # a needless move shows in this step


@action(needs_health=True, on=PLACES, flags=("", "--galera-info"))
def own_backup(world: World, _: Host, step: Step) -> None:
    """The user's own mariadb-backup. DDL may fail it, as on a single server."""
    host = place(world, step, world.nodes())
    script = f"mariabackup --backup {step.flags} --stream=xbstream --target-dir=/var/tmp >/dev/null"
    result = world.finish(host, script, host.spawn("bash", "-c", script))
    if not result.ok and world.settings["load"] == "rows":
        raise Finding("stuck", f"without a fault, mariadb-backup on {host.name} fails: {result.text[-1500:]}")
    time.sleep(WRITER_BOUND)


@action(needs_health=True, seconds=(15, 6))
def busy_job(world: World, _: Host, step: Step) -> None:
    """Sessions on another node than the writer commit single rows as fast as they can."""
    node = place(world, Step(on="other", node=step.node), world.voters()).node

    def work(row: int) -> None:
        run_job(world, node, "BEGIN NOT ATOMIC "
                f"DECLARE until_time DATETIME(6) DEFAULT SYSDATE(6) + INTERVAL {step.seconds} SECOND; "
                f"WHILE SYSDATE(6) < until_time DO UPDATE day.jobs SET v = v + 1 WHERE id = {row}; END WHILE; END",
                may_conflict=True)
    with large_table(world, "day.jobs", JOB_SESSIONS), ThreadPoolExecutor(JOB_SESSIONS) as pool:
        list(pool.map(work, range(1, JOB_SESSIONS + 1)))
        done = as_client(writer(world))(f"SELECT SUM(v - id) DIV {step.seconds} FROM day.jobs")[0][0]
        world.say(f"{node.name} has made {done} commits a second")
