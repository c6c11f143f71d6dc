"""From a seed to settings and steps, and their text form. Any subset of the steps is a valid plan."""
import random
import shlex
from dataclasses import dataclass

from .actions import ACTIONS
from .base import LOG_DISK, SERVER_VARIABLES

INGREDIENTS = ("binlog", "encryption", "log_key", "compression", "time_zone", "events", "schema")
MACHINE_INGREDIENTS = ("password", "mariabackup", "slow_syncs")
# Provider options. Without a value, the option is not set.
PROVIDER_OPTIONS = {"cluster.managed": ["", "", "yes", "no"], "cluster.guarantees": ["", "", "", "full", "galera"],
                    "commit.early": ["", "yes", "no"], "gcache.dir": ["", "", "", LOG_DISK]}
SETTINGS = {"seed": 0, "voters": 3, "arbitrators": 0, "replicas": 0, "standbys": 0, "origin": "init", "flush": 0,
            "sst": "rsync", "archive": "file", "aged": 0, "load": "rows", "profile": "",
            **dict.fromkeys(PROVIDER_OPTIONS | SERVER_VARIABLES, "")}
SETTING_CHOICES = {"origin": ["init"] * 6 + ["release", "hand"], "flush": [0, 3, 1, 2], "sst": ["rsync", "mariabackup"],
                   "archive": ["file", "s3", "directory"], "load": ["rows", "ddl", "sqlgen", "sqlgen"]}
# Voters, arbitrators, replicas, and nodes of the standby site.
SHAPES = ((3, 0, 0, 0), (3, 0, 0, 0), (3, 0, 0, 0), (2, 1, 0, 0), (3, 0, 1, 0), (2, 1, 0, 1), (3, 0, 0, 2))
SITE_ACTIONS = ("switch_site", "take_over")
DAY_ACTIONS = ("migration", "dump", "purge_job", "nightly_backup", "report")
BRIEF_ACTIONS = ("short_lock", "own_backup", "busy_job")  # they stall no node, so rule 7 leaves them no excuse
PORT_ACTIONS = ("pause", "reload_proxy", "locking_job")
MISTAKES = ("wrong_start", "wrong_start", "wrong_start", "wrong_start", "wrong_clones", "two_of_three")


def defaults(name):
    if name in ("settings", "check"):
        return SETTINGS if name == "settings" else {"node": 1}
    if name not in ACTIONS:
        raise ValueError(f"there is no action '{name}'")
    return {key: values[0] for key, values in ACTIONS[name].choices.items()}


def format_line(name, values):
    usual = defaults(name)
    return " ".join([name, *(f"{key}={shlex.quote(str(value))}" for key, value in values.items()
                             if value != usual[key])])


def is_valid(name: str, key: str, value: str) -> bool:
    """Numbers, and words that go to lockstepctl as they are, may be others than a seed would draw."""
    if isinstance(defaults(name)[key], int):
        return value.removeprefix("-").isdecimal()
    if key == "profile":
        return set(value.split(",")) <= {"", *INGREDIENTS, *MACHINE_INGREDIENTS}
    choices = SETTING_CHOICES | PROVIDER_OPTIONS | SERVER_VARIABLES if name == "settings" else ACTIONS[name].choices
    return key in ("command", "flags", "option") or value in choices[key]


def parse_line(name, *words):
    values = dict(defaults(name))
    for key, _, value in (word.partition("=") for word in words):
        if key not in values:
            raise ValueError(f"{name} has no '{key}'")
        if not is_valid(name, key, value):
            raise ValueError(f"{name} has no {key}={value}")
        values[key] = type(values[key])(value)
    return name, values


@dataclass
class Plan:
    settings: dict
    steps: list  # (action or "check", its values)

    def __str__(self):
        return "".join(f"{format_line(*line)}\n" for line in [("settings", self.settings), *self.steps])

    @classmethod
    def parse(cls, text):
        lines = [parse_line(*words) for line in text.splitlines() if (words := shlex.split(line, comments=True))]
        if [index for index, (name, _) in enumerate(lines) if name == "settings"] != [0]:
            raise ValueError("the first line, and no other, must be 'settings'")
        return cls(lines[0][1], lines[1:])


def draw_settings(rng, seed):
    return {"seed": seed, **dict(zip(("voters", "arbitrators", "replicas", "standbys"), rng.choice(SHAPES))),
            **{name: rng.choice(choices) for name, choices in SETTING_CHOICES.items()},
            "profile": ",".join(name for name in INGREDIENTS if rng.random() < 0.3)}


def draw_extras(settings: dict) -> dict:
    """Each has a generator of its own, so that a new one changes the steps of no seed."""
    def has(name: str) -> bool:
        return random.Random(f"{name} {settings['seed']}").random() < 0.3
    profile = [settings["profile"], *filter(has, MACHINE_INGREDIENTS)]
    options = {name: random.Random(f"{name} {settings['seed']}").choice(values)
               for name, values in (PROVIDER_OPTIONS | SERVER_VARIABLES).items()}
    return {"profile": ",".join(filter(None, profile)), **options,
            "flush": 1 if options["cluster.guarantees"] == "galera" else settings["flush"],  # as the manual demands
            "aged": int(has("aged") and settings["archive"] != "s3")}  # a bucket refuses a wrong clock


def draw_step(rng, name):
    values = {key: rng.choice(choices) for key, choices in ACTIONS[name].choices.items()}
    if values.get("how") in ("once", "twice", "together"):
        values["ms"] = defaults(name)["ms"]
    return name, values


def draw_actions(rng, settings):
    usable = sorted(set(ACTIONS) - {"upgrade", *SITE_ACTIONS, *DAY_ACTIONS, *BRIEF_ACTIONS, *PORT_ACTIONS,
                                    *MISTAKES})
    chosen = rng.sample([name for name in usable if ACTIONS[name].is_fault], 3)
    chosen += rng.sample([name for name in usable if not ACTIONS[name].is_fault], 5)
    chosen += rng.sample(DAY_ACTIONS, 2) + rng.sample(BRIEF_ACTIONS, 2) + list(PORT_ACTIONS)
    if settings["standbys"]:
        chosen += SITE_ACTIONS
    if {"remove", "standalone", "lose_machines"} & set(chosen):
        chosen += ["join", "join"]
    return chosen


def add_mistakes(steps: list, seed: int, count: int) -> None:
    """They have a generator of their own, so the other steps of the seed stay as they are."""
    rng = random.Random(f"mistakes {seed}")
    first = sum(name == "upgrade" for name, _ in steps[:1])
    for name in rng.choices(MISTAKES, k=count):
        steps.insert(rng.randint(first, len(steps)), draw_step(rng, name))


def generate(seed, count, only=(), mistakes=0):
    """Rounds of up to four steps, with a check between two rounds."""
    rng = random.Random(seed)
    settings = draw_settings(rng, seed)
    settings.update(draw_extras(settings))
    chosen = only or draw_actions(rng, settings)
    steps = [draw_step(rng, "upgrade")] if settings["origin"] == "release" else []
    while count > 0:
        names = rng.choices(chosen, k=min(count, rng.randint(2, 4)))
        count -= len(names)
        steps += [draw_step(rng, name) for name in names]
        if count:
            steps.append(("check", {"node": rng.randint(1, 6)}))
    add_mistakes(steps, seed, mistakes)
    return Plan(settings, steps)
