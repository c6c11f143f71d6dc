"""The types of the arguments that run and compare share."""
import argparse
import itertools
import re
from collections.abc import Iterator
from pathlib import Path

from . import collisions, conditions, converted, engines, generate, setbacks, undone
from .case import Case


def seeds(text: str) -> Iterator[int]:
    ranges = [re.fullmatch(r"(\d+)(?:\.\.(\d+))?", part.strip()) for part in text.split(",")]
    if not all(ranges) or any(int(each[2] or each[1]) < int(each[1]) for each in ranges):
        raise argparse.ArgumentTypeError(f"'{text}' is not like 7, 1..100 or 3,20..29")
    return itertools.chain(*(range(int(each[1]), int(each[2] or each[1]) + 1) for each in ranges))


def features(text: str) -> list[str]:
    names = [name for word in text.replace(",", " ").split() for name in conditions.GROUPS.get(word, [word])]
    known = [*generate.FEATURES, *collisions.AREAS, *setbacks.AREAS, *undone.AREAS, *conditions.NAMES,
             *conditions.GROUPS, *engines.AREAS, *converted.AREAS]
    for name in set(names) - set(known):
        raise argparse.ArgumentTypeError(f"there is no feature '{name}', only: {' '.join(known)}")
    return names


def replay_file(text: str) -> Case:
    try:
        return Case.load(Path(text))
    except (OSError, ValueError, TypeError, KeyError) as error:
        raise argparse.ArgumentTypeError(f"cannot read {text} as a case: {error}") from error
