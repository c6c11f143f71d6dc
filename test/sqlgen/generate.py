"""Makes a case from a seed. Each seed takes a random subset of the features, so that rare pairs meet often."""
import itertools
import random

from . import accounts, ddl, dml, schema, sessions
from .actor import FAMILIES, HOT, PERMANENT, Actor
from .case import Case

FAMILY_MODULES = (accounts, ddl, dml, sessions)  # importing them fills FAMILIES
MODIFIERS = ("savepoints", "prepared", "set_statement", "ddl_waits", "ddl_options", "shadowing", "account_limits")
FEATURES = sorted({*schema.FEATURES, *MODIFIERS, *sessions.SETTINGS, *filter(None, (entry[1] for entry in FAMILIES))})
COMMON = ("transactions", "streaming", "auto_increment")  # most other features need one of these to show a fault
BINLOG_RUN = 20  # so many seeds in a row agree on log_bin, because a change takes a new cluster


def choose_features(rng):
    share = rng.choice([0.2, 0.35, 0.5])
    return {feature for feature in FEATURES if rng.random() < (0.65 if feature in COMMON else share)}


def script(actor, ddl_share):
    """The endless steps of one session."""
    yield from sessions.prologue(actor)
    while True:
        yield from actor.play("ddl" if actor.chance(ddl_share) else actor.pick("dml", "session"))


def generate(seed, nodes=3, steps=150, add=(), without=()):
    rng = random.Random(seed)
    features = (choose_features(rng) | set(add)) - set(without)
    model = schema.generate(rng, features, rng.randint(1, 3))
    setup = model.create()
    for table in model.tables:
        setup.append(table.insert(rng, range(1, HOT.stop), parents=PERMANENT))
    setup += [*dml.setup(model, features), *accounts.setup(features)]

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
    return Case(seed, sorted(features), seed // BINLOG_RUN % 2 == 1, setup, places, chosen)
