"""What a seed draws beside its statements: the servers' settings, a crash, a replica and a restore."""
import random
from collections.abc import Iterable
from dataclasses import dataclass, field

FLUSH_RUN = 4  # so many seeds in a row agree on the flush setting, because a change takes a new cluster
FLUSHES = (1, 1, 0, 2, 3)
SHARES = {"crash": 0.55, "build_ahead": 0.45, "slow_appliers": 0.3, "restore": 0.15, "myisam": 0.25, "events": 0.2,
          "search": 0.5}
NAMES = (*SHARES, "replica")


@dataclass
class Conditions:
    flush: int = 1
    tag_xids: bool = False
    appliers: int = 4
    slow_node: int | None = None  # its appliers take long with the table "brake"
    drawn: list[str] = field(default_factory=list)  # of NAMES
    sync_binlog: bool = False

    def __contains__(self, name: str) -> bool:
        return name in self.drawn

    def option_lines(self) -> tuple[str, ...]:
        return (f"innodb-flush-log-at-trx-commit={self.flush}", f"sync-binlog={int(self.sync_binlog)}")

    def statements(self, is_lockstep: bool) -> list[str]:
        """What a node is told before the case, and after each start."""
        options = (f"ddl.build_min_size={0 if 'build_ahead' in self else '16M'};"
                   f"commit.tag_xids={'yes' if self.tag_xids else 'no'}")
        return [f"SET GLOBAL wsrep_slave_threads = {self.appliers}",
                f"SET GLOBAL event_scheduler = {'ON' if 'events' in self else 'OFF'}",
                *([f"SET GLOBAL wsrep_provider_options = '{options}'"] if is_lockstep else [])]


def draw(rng: random.Random, seed: int, nodes: int, add: Iterable[str], without: Iterable[str],
         has_binlog: bool) -> Conditions:
    """The replica and sync_binlog hold for a run of seeds too, and have a generator of their own."""
    run = random.Random(f"replica {seed // FLUSH_RUN}")
    drawn = {name for name, share in SHARES.items() if rng.random() < share}
    drawn |= {"replica"} if run.random() < 0.5 and has_binlog else set()
    drawn = (drawn | set(add) & set(NAMES)) - set(without)
    slow_node = rng.randrange(nodes)
    return Conditions(flush=FLUSHES[seed // FLUSH_RUN % len(FLUSHES)], tag_xids=seed // 40 % 3 == 2,
                      appliers=rng.choice([1, 4, 4, 4, 8]), slow_node=slow_node if "slow_appliers" in drawn else None,
                      drawn=sorted(drawn), sync_binlog="replica" in drawn and run.random() < 0.6)
