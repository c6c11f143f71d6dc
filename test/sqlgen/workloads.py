"""Makes the cases of the two workloads that run has beside the mixed one of `generate`."""
import itertools
import random
from collections.abc import Iterable
from dataclasses import replace

from . import collisions, conditions, episodes, everyday
from .actor import Actor
from .case import BINLOG_RUN, Case, Step
from .generate import choose_features, prepare, script

NODES = 3
SESSIONS_PER_NODE = 3
APPLIERS = (1, 4, 16)
UNPACED_CONDITIONS = {"crash", "events"}  # the others need an order between the steps of several sessions


def areas(add: Iterable[str], without: Iterable[str]) -> set[str]:
    """The features for the named areas of `collisions`, or for all of them if none is named."""
    chosen = (collisions.AREAS.keys() & add or set(collisions.AREAS)) - set(without)
    return chosen and chosen | {"collisions"}


def generate_collisions(seed: int, steps: int, add: list[str], without: list[str], with_conditions: bool) -> Case:
    """Sessions on all nodes write the same few keys, as fast as they can."""
    rng = random.Random(f"collisions {seed}")
    features = {"transactions", "savepoints", "kill", "sequence", *add} - {*without, *conditions.NAMES}
    features |= areas(add, without)
    model, setup = prepare(rng, features)
    places = [{"node": i % NODES, "user": None} for i in range(NODES * SESSIONS_PER_NODE)]
    tags = itertools.count(1)
    scripts = [filter(None, script(Actor(rng, i, places, model, features, tags), 0.02)) for i in range(len(places))]
    chosen = [Step(i, f"SET GLOBAL wsrep_slave_threads = {count}", "appliers")
              for i, count in enumerate(rng.sample(APPLIERS, NODES))]
    chosen += map(next, itertools.islice(itertools.cycle(scripts), steps))
    case = Case(seed, sorted(features), seed // BINLOG_RUN % 2 == 1, [*setup, *collisions.setup(rng, features)], places,
                chosen, is_paced=False)
    if with_conditions:
        unusable = set(conditions.NAMES) - UNPACED_CONDITIONS
        case.conditions = conditions.draw(rng, seed, NODES, add, {*without, *unusable}, case.binlog)
        episodes.Director(rng, case, model, NODES, tags).direct(case.conditions)
    case.mix_waits()
    return case


def generate_everyday(seed: int, steps: int, add: list[str], without: list[str], with_conditions: bool) -> Case:
    """One session does anything, and the nodes are compared after each transaction. It has no conditions."""
    rng = random.Random(f"everyday {seed}")
    features = (choose_features(rng) | set(add)) - {*without, "streaming"}  # a stream must not meet LOCK TABLES
    features |= areas(add, without)
    model, setup = prepare(rng, features)
    places = [{"node": 0, "user": None}]
    actor = Actor(rng, 0, places, model, features, itertools.count(1))
    chosen: list[Step] = []
    numbers = itertools.count(1)
    while len(chosen) < steps:
        # The model cannot tell what is committed where a procedure or a chain ends the transaction.
        chosen += [replace(step, wait=True, tag=0, effects=[]) for step in everyday.transaction(actor)]
        chosen.append(Step(0, "", "frame", wait=True, fault=f"compare {next(numbers)}"))
    return Case(seed, sorted(features), seed // BINLOG_RUN % 2 == 1,
                [*setup, *collisions.setup(rng, features), *everyday.setup(rng)], places, chosen)
