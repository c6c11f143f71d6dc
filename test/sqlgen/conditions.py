"""What a seed draws beside its statements: the servers' settings, a crash, a replica and a restore."""
import random
from collections.abc import Iterable
from dataclasses import dataclass, field

FLUSH_RUN = 4  # so many seeds in a row agree on the flush setting, because a change takes a new cluster
FLUSHES = (1, 1, 0, 2, 3)
SHARES = {"crash": 0.55, "build_ahead": 0.45, "slow_appliers": 0.3, "restore": 0.15, "myisam": 0.25, "events": 0.2,
          "search": 0.5}
CALM_RUN = 10  # the same, where no seed can crash
ANSWERS = {"forms": 0.7, "repeats": 0.6, "transparent": 0.4, "shortage": 0.25, "one_query": 0.9,
           "bulk_execution": 0.7}
RECOVERY = {"outage": 0.65, "strict_gtids": 0.35, "unlogged": 0.3, "source": 0.35}
GROUPS = {"answers": (*ANSWERS, "limits"), "recovery": (*RECOVERY, "local_gtids")}
NAMES = (*SHARES, "replica", *GROUPS["answers"], *GROUPS["recovery"])
NEED_BINLOG = {"replica", "outage", "strict_gtids", "unlogged", "local_gtids"}
TIME_LIMIT = 1  # seconds
TIME_LIMITS = (f"max-statement-time={TIME_LIMIT}", f"lock-wait-timeout={TIME_LIMIT}",
               f"innodb-lock-wait-timeout={TIME_LIMIT}")
# A query of information_schema.global_status, as in the wait for a start, takes over 8 MiB.
SIZE_LIMITS = ("max-allowed-packet=1M", "max-binlog-cache-size=1M", "max-binlog-stmt-cache-size=1M",
               "max-session-mem-used=32M", "wsrep-max-ws-rows=400", "wsrep-max-ws-size=1M",
               "loose-max-tmp-session-space-usage=1M")


@dataclass
class Conditions:
    flush: int = 1
    appliers: int = 4
    slow_node: int | None = None  # its appliers take long with the table "brake"
    drawn: list[str] = field(default_factory=list)  # of NAMES
    sync_binlog: bool = False
    limits: list[str] = field(default_factory=list)  # NODE:LINE, for that node's option file
    source_node: int | None = None  # it follows the source
    unlogged_node: int | None = None  # it writes with sql_log_bin=0

    def __contains__(self, name: str) -> bool:
        return name in self.drawn

    def option_lines(self) -> tuple[str, ...]:
        return (f"innodb-flush-log-at-trx-commit={self.flush}", f"sync-binlog={int(self.sync_binlog)}", *self.limits,
                *["wsrep-gtid-mode=OFF"] * ("local_gtids" in self))

    def start_options(self) -> list[str]:
        return ["--gtid-strict-mode"] * ("strict_gtids" in self)

    def resets(self) -> list[str]:
        """What a node is told before the case, to undo the options of an earlier start."""
        return [f"SET GLOBAL innodb_flush_log_at_trx_commit = {self.flush}, sync_binlog = {int(self.sync_binlog)}, "
                f"max_binlog_size = DEFAULT, gtid_strict_mode = {int('strict_gtids' in self)}"]

    def is_slow(self, index: int) -> bool:
        return index == self.slow_node or f"{index + 1}:{TIME_LIMITS[0]}" in self.limits

    def statements(self, is_lockstep: bool) -> list[str]:
        """What a node is told before the case, and after each start."""
        options = f"ddl.build_min_size={0 if 'build_ahead' in self else '16M'}"
        return [f"SET GLOBAL wsrep_slave_threads = {self.appliers}",
                f"SET GLOBAL event_scheduler = {'ON' if 'events' in self else 'OFF'}",
                *([f"SET GLOBAL wsrep_provider_options = '{options}'"] if is_lockstep else [])]


def draw_limits(rng: random.Random, nodes: int) -> list[str]:
    """Each limit is low on its own subset of the nodes."""
    lines = [line for line in (*TIME_LIMITS, *SIZE_LIMITS) if rng.random() < (0.7 if line in TIME_LIMITS else 0.4)]
    return [f"{node}:{line}" for line in lines for node in rng.sample(range(1, nodes + 1), rng.randint(1, nodes))]


def draw(rng: random.Random, seed: int, nodes: int, add: Iterable[str], without: Iterable[str],
         has_binlog: bool) -> Conditions:
    """What takes a new cluster holds for a run of seeds. Each group has its own generator, so that leaving it out
    changes nothing else."""
    number = seed // (CALM_RUN if {"crash", "replica"} <= set(without) else FLUSH_RUN)
    run, limits, answers = map(random.Random, (f"replica {number}", f"limits {number}", f"answers {seed}"))
    drawn = {name for name, share in SHARES.items() if rng.random() < share}
    drawn |= {"replica"} if run.random() < 0.5 and has_binlog else set()
    drawn |= {name for name, share in ANSWERS.items() if answers.random() < share}
    drawn |= {"limits"} if limits.random() < 0.5 else set()
    recovery, gtids = random.Random(f"recovery {seed}"), random.Random(f"gtids {number}")
    later = {name for name, share in RECOVERY.items() if recovery.random() < share}
    later |= {"local_gtids"} if gtids.random() < 0.25 else set()
    drawn |= later if has_binlog or NEED_BINLOG & set(add) else later - NEED_BINLOG
    drawn = (drawn | set(add) & set(NAMES)) - set(without)
    drawn |= {"crash"} - set(without) if "outage" in add else set()
    drawn -= set() if "crash" in drawn else {"outage"}
    drawn -= {"replica"} if "local_gtids" in drawn else set()  # it could not move between the nodes
    slow_node = rng.randrange(nodes)
    return Conditions(flush=FLUSHES[number % len(FLUSHES)],
                      appliers=rng.choice([1, 4, 4, 4, 8]), slow_node=slow_node if "slow_appliers" in drawn else None,
                      drawn=sorted(drawn), sync_binlog="replica" in drawn and run.random() < 0.6,
                      limits=draw_limits(limits, nodes) if "limits" in drawn else [],
                      source_node=gtids.randrange(nodes) if "source" in drawn else None)
