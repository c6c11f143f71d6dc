"""Sets up the lifecycle test's cluster, bounds what MariaDB itself keeps, and starts every long-lived process."""
import contextlib
import ctypes
import os
from pathlib import Path

import pymysql

from lifecycle import install
from lifecycle.base import CLIENT_BOUND
from lifecycle.edge import PASSWORD, STORE_PORT
from lifecycle.host import NODE_FILE, OPTIONS, Host
from lifecycle.plan import SETTINGS as LIFECYCLE_SETTINGS
from lifecycle.world import World
from harness.node import query

LOG_SIZE = "12M"
SETTINGS = {**LIFECYCLE_SETTINGS, "arbitrators": 1, "archive": "s3", "flush": 1, "profile": "log_key",
            "gcache.size": LOG_SIZE, "ddl.build_min_size": "1M"}
PLUGIN_PORT, DAEMON_PORT = 9200, 9300  # each has its agent-check on the next port
ACCOUNTS, LARGE_ROWS = 1000, 15000
FOLLOWERS = {"watch": "status --watch --interval 5s", "feed": "log --follow --json --since 1s"}
SMALL_CACHES = "[mysqld]\naria_pagecache_buffer_size=2M\nkey_buffer_size=1M\ninnodb_log_buffer_size=2M\n"
BINARY_LOG = "[mysqld]\nlog_bin=bin\nlog_slave_updates\nmax_binlog_size=2M\nbinlog_expire_logs_seconds=120\n"
SCHEMA = ("USE shop",
          "CREATE TABLE account (id INT PRIMARY KEY, n INT NOT NULL, note VARBINARY(1024))",
          f"INSERT INTO account SELECT seq, 0, RANDOM_BYTES(1000) FROM seq_1_to_{ACCOUNTS}",
          "CREATE TABLE visit (id BIGINT AUTO_INCREMENT PRIMARY KEY, account INT NOT NULL REFERENCES account (id))",
          "CREATE TABLE large (id INT PRIMARY KEY, n INT NOT NULL, note CHAR(64))",
          f"INSERT INTO large SELECT seq, seq, SHA2(seq, 256) FROM seq_1_to_{LARGE_ROWS}",
          "CREATE TABLE bulk (id INT PRIMARY KEY, body MEDIUMBLOB)",
          f"CREATE USER lockstep_health@localhost IDENTIFIED BY '{PASSWORD}'")
CLONE_NEWNET = 0x40000000
POOL_SESSIONS = 60  # more than the run's clients, appliers and InnoDB's purge tasks
POOL_LOOKUPS = 90  # at 100, a session gives its objects back


def turn_off_malloc_caches(world: World) -> None:
    """glibc keeps freed blocks for each thread and each arena. They fill for hours, which looks like a leak."""
    for host in world.hosts:
        host.environment.append("GLIBC_TUNABLES=glibc.malloc.tcache_count=0:glibc.malloc.arena_max=1"
                                ":glibc.malloc.mmap_threshold=131072")
        host.environment.append("LONG_RUN_EXACT_MEMORY=1")  # for heap.c


def prepare_hosts(world: World) -> None:
    (world.lab.work / f"installed{OPTIONS}/41-caches.cnf").write_text(SMALL_CACHES)
    world.lab.call('gcc -shared -fPIC -o "$LS_WORK/srv/heap.so" "$LS_ROOT/test/bench/long_run/heap.c"')
    for host in world.hosts:
        world.lab.call(f"install -d -m 777 {host.folder}/var/log/heap")
        host.preloads.append("/srv/heap.so")
        host.environment.append("SCRUB_INTERVAL=90s")


def vary_members(world: World) -> None:
    """Gives db2 a binary log, db3 a write-set log that is limited by time, and the arbitrator a small one."""
    _, second, third, arbitrator = world.members
    second.path(f"{OPTIONS}/57-binlog.cnf").write_text(BINARY_LOG)
    third.must(f"sed -i 's/gcache.size *= *{LOG_SIZE}/log.retention=PT5M/' {NODE_FILE} && grep PT5M {NODE_FILE}")
    arbitrator.must(f"sed -i 's/^GALERA_OPTIONS=\"/&gcache.size={LOG_SIZE};/' /etc/default/garb")
    for host in (second, third):
        world.shell(host, "systemctl restart mariadb && lockstepctl wait --synced")
    world.shell(arbitrator, "systemctl restart garb")


def fill_buffer_pool(host: Host) -> None:
    """Touches every page. A pool that fills during the run would look like a leak."""
    host.must("mariadb shop -e 'CREATE TEMPORARY TABLE filler ENGINE=InnoDB "
              "SELECT REPEAT(\"x\", 7000) x FROM seq_1_to_5000'")


def fill_lock_pools(host: Host) -> None:
    """Each of MariaDB's sessions holds back up to 100 freed metadata locks, and as many table cache entries.
    A lookup of a missing table frees one of each, and the session's end puts them into the server's pools."""
    with contextlib.ExitStack() as sessions:
        for _ in range(POOL_SESSIONS):
            connection = sessions.enter_context(host.node.connect(CLIENT_BOUND))
            for _ in range(POOL_LOOKUPS):
                with contextlib.suppress(pymysql.ProgrammingError):
                    query(connection, "SELECT 1 FROM shop.missing")


def start_health_daemon(host: Host) -> None:
    host.path("/etc/lockstep/health.password").write_text(PASSWORD + "\n")
    with host.path("/etc/lockstep/health.conf").open("a") as file:
        file.write(f"port = {DAEMON_PORT}\nagent-port = {DAEMON_PORT + 1}\n")
    host.must("systemctl start lockstep-health")


def enter_network(host: Host) -> None:
    """Moves this thread, and those that it starts later, into the host's network namespace."""
    with open(f"/proc/{host.pid}/ns/net") as namespace:
        if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def set_up(world: World, build: Path) -> None:
    prepare_hosts(world)
    install.set_up(world, build, None)
    world.edge.must(f"curl -sf http://127.0.0.1:{STORE_PORT}/_/page/1000")
    vary_members(world)
    first = world.members[0]
    first.sql(*SCHEMA)
    for host in world.nodes():
        fill_buffer_pool(host)
        fill_lock_pools(host)
        start_health_daemon(host)
    for name, line in FOLLOWERS.items():
        first.must(f"setsid -f lockstepctl {line} >/root/{name}.out 2>/var/log/lockstep-{name}.log")
    enter_network(world.edge)
