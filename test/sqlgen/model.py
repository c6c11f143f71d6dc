"""What the database may contain, given only what the clients were told. It is pure, and needs no server."""
from collections import defaultdict

from harness.node import DISCONNECTED

from .case import COUNTER, UNCONVERTED

DEADLOCK = 1213
FAILED_IN_COMMIT = 1180
INTERRUPTED = {1317, 1969}  # DDL that is interrupted after it was ordered still runs
LEAVING_FAMILIES = ("never_commits", "relies_on_rollbacks", "leave_together")
YES, NO, MAYBE = "yes", "no", "maybe"


def fate_of_failed(outcome):
    """Whether a statement that got an error has taken effect nevertheless."""
    if not outcome.was_sent:
        return NO
    if not outcome.has_ended or outcome.error in DISCONNECTED:
        return MAYBE
    if outcome.step.control in ("implicit", "at_once"):
        is_ordered = outcome.error == FAILED_IN_COMMIT and "already replicated" in outcome.message
        return MAYBE if outcome.error in INTERRUPTED or is_ordered else NO
    return MAYBE if outcome.error == FAILED_IN_COMMIT else NO


def fate_at_end(leave, pending, habits):
    """Returns the fate of the writes that a session leaves open, and what is wrong with its node's count of losses.

    habits: the statements that begin or end a transaction, of all that the session has sent."""
    written = [effect for outcome in pending if outcome.rows for effect in outcome.step.effects]
    tables = {table for table, _, _ in written}
    if not tables - {UNCONVERTED}:
        return NO, ""
    if not leave.left:
        return MAYBE, ""
    if habits or UNCONVERTED in tables or not leave.left.can_commit:
        return NO, "" if leave.left.is_counted or "open" in habits else "a loss of rows is not counted"
    if not leave.left.is_counted:
        return YES, ""
    return NO, "" if any(value == COUNTER for _, _, value in written) else "rows are lost without a conflict"


def fates(outcomes, complaints):
    """Yields each outcome of a session with YES, NO or MAYBE: whether it is committed. Those with effects in order.

    Adds (summary, details) to complaints for each end of the session that its node has counted wrongly."""
    pending, savepoints, habits = [], {}, set()

    def settle(fate, start=0):
        settled = [(outcome, fate) for outcome in pending[start:]]
        del pending[start:]
        if not start:
            savepoints.clear()
        return settled

    for outcome in outcomes:
        control, _, name = outcome.step.control.partition(" ")
        if control == "leave":
            fate, complaint = fate_at_end(outcome, pending, habits)
            complaints += [(complaint, f"{told(outcome)}, after {told(pending[-1])}")] if complaint else []
            habits.clear()
            yield from settle(fate)
            continue
        if outcome.step.sql in ("START TRANSACTION", "COMMIT", "ROLLBACK"):
            habits.add("open" if control == "implicit" else control)
        if "open" in habits and not outcome.is_open:
            habits = habits - {"open"} | {"begin"}
        if outcome.error or not outcome.has_ended:
            fate = fate_of_failed(outcome)
            if outcome.error == DEADLOCK or not outcome.is_open:
                # An error does not say whether it came before or after an implicit commit.
                yield from settle({"implicit": MAYBE, "may_commit": MAYBE, "commit": fate}.get(control, NO))
            yield outcome, fate
            continue
        if control == "at_once":
            yield outcome, YES
            continue
        if control in ("commit", "implicit"):
            yield from settle(YES)
            yield outcome, YES
            continue
        if control == "rollback":
            yield from settle(NO)
        elif control == "rollback_to":
            yield from settle(NO, savepoints.get(name, 0))
        elif control == "savepoint":
            savepoints[name] = len(pending)
        pending.append(outcome)
        if not outcome.is_open:
            yield from settle(YES)
    # A shrunk case may lack the step that ends the session.
    never_commits = not habits and any(outcome.step.family in LEAVING_FAMILIES for outcome in pending)
    yield from settle(MAYBE if never_commits else NO)


class Model:
    def __init__(self, history):
        self.values = {}  # (table, row number or object name) -> the values that it may have
        self.writers = {}  # the same key -> the last outcome that has set it
        self.counters = defaultdict(lambda: [0, 0])  # (table, row number) -> least and greatest v
        self.undone = {}  # tag that no row may have -> its outcome
        self.void = set()
        self.complaints = []
        for outcomes in history:
            for outcome, fate in fates(outcomes, self.complaints):
                self.add(outcome, fate)

    def add(self, outcome, fate):
        step = outcome.step
        self.void.update(step.voids)
        if fate == NO and step.tag:
            self.undone[step.tag] = outcome
        for table, item, value in step.effects:
            is_row = isinstance(item, int)
            has_matched = (not is_row or step.control == "implicit" or outcome.rows or outcome.error
                           or not outcome.has_ended)
            if value == COUNTER:
                self.counters[table, item][0] += bool(has_matched and fate == YES)
                self.counters[table, item][1] += bool(has_matched and fate != NO)
                continue
            possible = self.values.setdefault((table, item), {None if is_row else False})
            self.writers[table, item] = outcome
            if has_matched and fate == YES:
                possible.clear()
            if has_matched and fate != NO:
                possible.add(value)

    def violations(self, snapshot):
        """Yields (summary, details) for each way in which a node's snapshot contradicts what a client was told."""
        yield from self.complaints
        for table, rows in snapshot.marks.items():
            for tag in {tag for _, tag, _ in rows} & self.undone.keys():
                outcome = self.undone[tag]
                yield (f"a statement that {'failed' if outcome.error else 'was rolled back'} has left rows",
                       f"{table} has tag {tag} of: {told(outcome)}")
        for (table, item), possible in self.values.items():
            if table in self.void:
                continue
            if isinstance(item, int):
                found = {tag for n, tag, _ in snapshot.marks.get(table, ()) if n == item} or {None}
            else:
                found = {snapshot.has(table, item)}
            if not found & possible:
                yield (f"{'a row' if isinstance(item, int) else 'an object'} is not as acknowledged",
                       f"{table} {item} is {found}, not {possible}; last: {told(self.writers[table, item])}")
        for (table, number), (least, most) in self.counters.items():
            found = max((v for n, _, v in snapshot.marks.get(table, ()) if n == number), default=0)
            if table not in self.void and not least <= found <= most:
                yield "a counter is not as acknowledged", f"{table} {number} has v = {found}, not {least} to {most}"


def told(outcome):
    return f"{outcome.step.sql[:200]} -> {f'{outcome.error} {outcome.message}' if outcome.error else 'OK'}"
