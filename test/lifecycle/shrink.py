"""Makes a failing plan smaller. Each attempt takes a new cluster, so the likeliest cuts come first."""
from .plan import SETTINGS, Plan, defaults


def smaller(plan):
    steps = plan.steps
    kept = 1 if plan.settings["origin"] == "release" else 0  # without the upgrade it would test the release
    for start in range(len(steps) - 1, kept, -1):
        if steps[start - 1][0] == "check":
            yield Plan(plan.settings, steps[:kept] + steps[start:])
            break
    size = len(steps) - kept
    while size > 0:
        size = (size + 1) // 2
        for start in range(kept, len(steps), size):
            yield Plan(plan.settings, steps[:start] + steps[start + size:])
        size = 0 if size == 1 else size
    for key, value in SETTINGS.items():
        is_needed = key == "seed" or (key == "flush" and plan.settings["cluster.guarantees"] == "galera")
        if not is_needed and plan.settings[key] != value:
            yield Plan({**plan.settings, key: value}, steps)
    for index, (name, values) in enumerate(steps):
        for key, value in defaults(name).items():
            if values[key] != value:
                yield Plan(plan.settings, [*steps[:index], (name, {**values, key: value}), *steps[index + 1:]])


def shrink(plan, fails, has_time):
    """Yields ever smaller plans for which fails() is true."""
    tried = set()
    while has_time():
        attempt = next((other for other in smaller(plan) if str(other) not in tried), None)
        if attempt is None:
            return
        tried.add(str(attempt))
        if fails(attempt):
            plan = attempt
            yield plan
