"""Makes a case from a seed. Each seed takes a random subset of the features, so that rare pairs meet often."""
import itertools
import random
from collections.abc import Iterable
from dataclasses import replace

from . import accounts, collisions, conditions, ddl, dml, episodes, migrations, schema, sessions
from .actor import FAMILIES, HOT, PERMANENT, Actor
from .case import BINLOG_RUN, DATABASE, Case

FAMILY_MODULES = (accounts, collisions, ddl, dml, migrations, sessions)  # importing them fills FAMILIES
MODIFIERS = ("savepoints", "prepared", "set_statement", "ddl_waits", "ddl_options", "shadowing", "account_limits")
FEATURES = sorted({*schema.FEATURES, *MODIFIERS, *sessions.SETTINGS, *filter(None, (entry[1] for entry in FAMILIES))}
                  - {"collisions", *collisions.AREAS})  # only the module workloads creates their tables
COMMON = ("transactions", "streaming", "auto_increment")  # most other features need one of these to show a fault


def choose_features(rng):
    share = rng.choice([0.2, 0.35, 0.5])
    return {feature for feature in FEATURES if rng.random() < (0.65 if feature in COMMON else share)}


def script(actor, ddl_share):
    """The endless steps of one session."""
    yield from sessions.prologue(actor)
    while True:
        yield from actor.play("ddl" if actor.chance(ddl_share) else actor.pick("dml", "session"))


def prepare(rng: random.Random, features: set[str]) -> tuple[schema.Schema, list[str]]:
    """A schema, and the statements that create and fill it."""
    model = schema.generate(rng, features, rng.randint(1, 3))
    setup = model.create()
    for table in model.tables:
        setup.append(table.insert(rng, range(1, HOT.stop), parents=PERMANENT))
    return model, [*setup, *dml.setup(model, features), *accounts.setup(features)]


def generate_alone(seed: int, steps: int = 150, add: Iterable[str] = (), without: Iterable[str] = ()) -> Case:
    """A case of one session whose results do not depend on timing, for the comparison with a single server."""
    rng = random.Random(seed)
    features = choose_features(rng) - {"streaming"}  # a single server has no streams
    features = (features | set(add) & set(FEATURES)) - set(without)
    model, setup = prepare(rng, features)
    places = [{"node": 0, "user": None}]
    actor = Actor(rng, 0, places, model, features, itertools.count(1))
    chosen = []
    for share, end in ((1, steps // 3), (0.05, steps)):  # first under the default settings, then under the seed's
        while len(chosen) < end:
            is_migration = not actor.streams and actor.chance(share)  # a stream must not meet LOCK TABLES
            chosen += filter(None, actor.play("migration" if is_migration else actor.pick("ddl", "dml", "session")))
        if end < steps:
            chosen += sessions.prologue(actor)
    chosen = [replace(step, wait=True) for step in chosen if "max_statement_time" not in step.sql]
    setup = [f"CREATE DATABASE {DATABASE}", f"USE {DATABASE}", *setup]
    return Case(seed, sorted(features), seed // BINLOG_RUN % 2 == 1, setup, places, chosen)


def generate(seed, nodes=3, steps=150, add=(), without=(), with_conditions=False):
    rng = random.Random(seed)
    features = (choose_features(rng) | set(add) & set(FEATURES)) - set(without)
    model, setup = prepare(rng, features)
    has_binlog = seed // BINLOG_RUN % 2 == 1
    drawn = conditions.draw(rng, seed, nodes, add, without, has_binlog) if with_conditions else None
    has_binlog |= bool(drawn and conditions.NEED_BINLOG & set(drawn.drawn))
    for table in episodes.further_tables(rng, model, features, drawn) if drawn else ():
        setup += [*table.create(), table.insert(rng, range(1, HOT.stop), parents=PERMANENT)]

    first = rng.randrange(nodes)
    places = [{"node": (first + i if i < 2 else rng.choice([first, rng.randrange(nodes)])) % nodes, "user": None}
              for i in range(rng.randint(3, 6))]
    for index, place in enumerate(places):
        if "account_limits" in features and rng.random() < 0.4:
            place["user"], statements = accounts.limited(rng, index)
            setup += statements

    tags, ddl_share, pace = itertools.count(1), rng.choice([0.05, 0.15, 0.3]), rng.choice([0, 0.5, 1])
    scripts = [script(Actor(rng, index, places, model, features, tags), ddl_share) for index in range(len(places))]
    turns = filter(None, (next(rng.choice(scripts)) for _ in itertools.count()))
    chosen = list(itertools.islice(turns, steps))
    for step in chosen:
        step.wait = rng.random() < pace
    case = Case(seed, sorted(features), has_binlog, setup, places, chosen, conditions=drawn)
    if drawn:
        episodes.Director(rng, case, model, nodes, tags).direct(drawn)
    case.mix_waits()
    return case
