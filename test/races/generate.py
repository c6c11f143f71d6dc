"""From a seed to the steps of a case. The steps are drawn while the case runs, since a server picks the races.

What it draws depends only on the seed and the server's version, because each race starts from the same rows.
"""
import copy
import re
from collections import Counter
from itertools import islice
from random import Random

from . import footprints, known
from .case import GATES, Race, Statement, Transaction
from .ddl import Changer
from .schema import FEATURES, SEPARATE_FEATURES, Schema
from .statements import Writer, where

RACES = 24
FIRSTS = 5  # first transactions that are tried for a race
ATTEMPTS = 12  # to draw a transaction that suits the earlier ones
KINDS = {"one node": 8, "in turn": 2, "concurrent": 6, "disjoint": 4}
# Any provider orders two writes to one row. So in most races the transactions meet only through a constraint, a
# cascade or a trigger, and in most of those their order changes the result.
RELATIONS = {"indirect order": 6, "indirect": 2, "any": 2}
# These also read rows that they leave as they are, so the rows that they have changed are not all that they share.
READS_MORE = re.compile(r"INSERT IGNORE|ON DUPLICATE KEY|FOR PORTION OF")


def has_binlog(seed):
    return seed // 20 % 2 == 1


def named_words(transaction):
    return set(" ".join(transaction.statements).split())


def seen_by_next(chain, kind):
    """The transactions that have been applied where the next one runs."""
    return chain if kind in ("one node", "in turn") else chain[:-1]


class Generator:
    def __init__(self, seed, stage, add=(), without=()):
        self.random, self.stage = Random(seed), stage
        drawn = {name for name, share in FEATURES.items() if self.random.random() < share}
        drawn |= {name for name, share in SEPARATE_FEATURES.items() if Random(f"{seed} {name}").random() < share}
        self.features = (drawn | set(add)) - set(without)
        self.writer = Writer(self.random, self.features)

    def has(self, feature, share):
        return feature in self.features and self.random.random() < share

    def steps(self, kind=None):
        """The caller runs each step on the stage before it asks for the next."""
        schema = Schema(self.random, self.features)
        yield from map(Statement, self.set_up(schema))
        changer = Changer(self.random, self.features, [key for draft in schema.drafts for key in draft.postponed])
        for number in range(RACES):
            if number and self.has("ddl", 0.25):
                node = self.random.randint(1, 3)
                for sql in changer.draw(self.stage.tables, self.stage.rows):
                    yield Statement(sql, node, may_fail=True)
            if (race := self.race()) and kind in (None, race.kind()):
                yield race

    def set_up(self, schema):
        creates_first = self.random.random() < 0.5  # otherwise a parent is written before its children exist
        if creates_first:
            yield from (draft.sql() for draft in schema.drafts)
        for draft in schema.drafts:
            if not creates_first:
                yield draft.sql()
            for count in (4, 4):  # the second batch can refer to the first
                table = copy.copy(self.stage.tables[draft.name])
                table.foreign_keys = table.foreign_keys + draft.postponed
                self.writer.look_at(self.stage.tables, self.stage.rows)
                yield from self.writer.fill(table, count)
        yield from schema.triggers()

    def race(self):
        kind, = self.random.choices(list(KINDS), KINDS.values())
        relation = "none" if kind == "disjoint" else self.random.choices(list(RELATIONS), RELATIONS.values())[0]
        settings = {"tx_isolation": "'READ-COMMITTED'"} if self.random.random() < 0.3 else {}
        for _ in range(FIRSTS):
            chain = list(islice(self.candidates([], kind, settings), 1))
            for _ in range(2 if kind != "disjoint" and self.random.random() < 0.25 else 1):
                suitable = (new for new in self.candidates(chain, kind, settings)
                            if self.is_related(chain, new, kind, relation))
                chain = chain and chain + list(islice(suitable, 1))
            if len(chain) > 1:
                return self.place(chain, kind)
        return None

    def touched(self, chain):
        single = self.stage.single
        return [row for each in chain for row in single.run([each]).touched()] + single.run(chain).touched()

    def candidates(self, chain, kind, settings):
        """Transactions that change rows where they would run, mostly near the rows of the chain."""
        single, tables, seen = self.stage.single, self.stage.tables, seen_by_next(chain, kind)
        before, touched = single.run(seen).rows, self.touched(chain)
        rows, taken = sorted(before, key=repr), footprints.of(tables, touched).all()
        near = touched + [row for row in rows if footprints.of(tables, [row]).all() & taken]
        self.writer.look_at(tables, before)
        for _ in range(ATTEMPTS if rows else 0):
            anchors = near if near and self.random.random() < (0.5 if kind == "disjoint" else 0.9) else rows
            statements = [sql for _ in range(1 + (self.random.random() < 0.15)) for sql in self.writer.draw(anchors)]
            new = Transaction(statements, settings=dict(settings))
            if self.has("unchecked", 0.25):
                new.settings["foreign_key_checks"] = 0
            if known.may_take_back_parent(new, tables):
                continue
            result = single.run([*seen, new])
            if result.errors[-1] or result.rows == before:
                continue
            if kind != "disjoint" or (all(result.counts[-1]) and not READS_MORE.search(" ".join(statements))):
                yield new

    def is_related(self, chain, new, kind, relation):
        tables, theirs = self.stage.tables, self.touched(chain)
        own = self.stage.single.run([*seen_by_next(chain, kind), new]).touched(len(new.statements))
        is_direct = any(self.named_rows(each, theirs) & self.named_rows(new, own) for each in chain)
        if relation in ("none", "indirect order", "indirect") and is_direct:
            return False
        shares = footprints.of(tables, theirs).meet(footprints.of(tables, own))
        if relation == "none":
            return not shares and not self.order_matters(chain, new)
        return (shares and relation != "indirect order") or self.order_matters(chain, new)

    def named_rows(self, transaction, rows):
        """Identifies those of the rows whose table the transaction names."""
        names = named_words(transaction)
        return {(name, where(self.stage.tables[name], dict(values)).lower()) for name, values in rows if name in names}

    def order_matters(self, chain, new):
        last, first = self.stage.single.run([*chain, new]), self.stage.single.run([new, *chain])
        return (last.rows != first.rows or last.errors != first.errors[1:] + first.errors[:1]
                or last.counts != first.counts[1:] + first.counts[:1])

    def place(self, chain, kind):
        """Chooses the nodes, the gate and the settings."""
        random = self.random
        origin, second, third = random.sample([1, 2, 3], 3)
        nodes, held = {
            "one node": ([origin] * 3, random.choice([[second, third]] * 3 + [[second]])),
            "in turn": ([origin, second, random.choice([origin, second])], [third]),
        }.get(kind) or ([origin, second, random.choice([origin, second, third])],
                        random.choice([[second, third], [third, second], [second]]))
        gate = "first" if kind == "disjoint" else random.choice(["first"] * 4 + ["last", "ahead"])
        new_second = kind != "disjoint" and self.cascade_into_one_history(chain)
        if new_second:
            gate = random.choice(GATES)
        for transaction, node in zip(chain, nodes):
            is_first = transaction is chain[0]
            transaction.node = node
            can_autocommit = len(transaction.statements) == 1 and (gate == "ahead" or not is_first)
            transaction.autocommit = can_autocommit and random.random() < 0.5
            transaction.commits_late = (kind == "concurrent" and node in held and not transaction.autocommit
                                        and random.random() < 0.2)
            if self.has("row_images", 0.7):
                transaction.settings["binlog_row_image"] = random.choice(["'MINIMAL'", "'MINIMAL'", "'NOBLOB'"])
            # A stream on a held node waits at its first fragment, so its later ones are not certified in time.
            if self.has("streaming", 0.4) and (is_first or kind != "disjoint"):
                transaction.settings.update(wsrep_trx_fragment_unit=random.choice(["'rows'", "'statements'"]),
                                            wsrep_trx_fragment_size=random.randint(1, 2))
        if kind == "concurrent" and self.has("open_streams", 0.8):
            chain = chain[:2]  # a third one may have been drawn to follow the first one's commit
            chain[0].autocommit, chain[0].stays_open = False, True
            chain[0].settings.update(wsrep_trx_fragment_unit=random.choice(["'rows'", "'statements'"]),
                                     wsrep_trx_fragment_size=1)
        return Race(chain, held, gate, kind == "disjoint", new_second)

    def cascade_into_one_history(self, chain):
        """Whether several transactions change a versioned table that none of them names."""
        counts = Counter()
        for transaction in chain:
            changed = {name for name, _ in self.stage.single.run([transaction]).touched()}
            counts.update(changed - named_words(transaction))
        return any(count > 1 and self.stage.tables[name].is_versioned for name, count in counts.items())
