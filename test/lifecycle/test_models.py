"""The parts that need no server: the ledger and the stock find what they should, and plans replay and shrink."""
import tempfile
import unittest
from collections import Counter
from pathlib import Path

from harness import ROOT

from .actions import ACTIONS
from .base import Finding
from .excuses import Excuse, Excuses
from .ledger import Ledger, Write
from .logs import Logs
from .plan import MISTAKES, Plan, generate
from .proxy import steady_nodes
from .shrink import shrink
from .stability import longest_stall
from .stock import Stock


class LedgerTest(unittest.TestCase):
    def setUp(self):
        """Keys 1 and 2 are acknowledged, and the client of 3 has lost its connection."""
        self.ledger = Ledger()
        for write in [self.ledger.begin("db1") for _ in range(3)][:2]:
            write.acknowledged, write.seqno, write.exists = write.sent, write.key, True

    def verdict(self, *keys):
        try:
            return self.ledger.check("db1", set(keys), set(), Counter(keys))
        except Finding as finding:
            return finding.kind

    def test_each_write_once(self):
        for keys, kind in (((1, 2), None), ((1, 2, 3), None), ((1, 3), "lost"), ((), "lost"), ((1, 2, 2), "twice"),
                           ((1, 2, 9), "phantom")):
            self.assertEqual(self.verdict(*keys), kind, keys)

    def test_only_the_named_loss(self):
        self.ledger.losses.append(lambda write: write.seqno > 1)
        self.assertEqual([self.verdict(1), self.verdict(2)], [None, "lost"])

    def test_an_outcome_stays(self):
        self.ledger.losses.append(lambda write: True)
        self.ledger.settle({1, 3})
        self.assertEqual([self.verdict(1, 3), self.verdict(1), self.verdict(1, 2, 3)], [None, "lost", "phantom"])


class ExcuseTest(unittest.TestCase):
    def test_one_fault_on_its_hosts(self) -> None:
        excuses = Excuses()
        logs, log = Logs(excuses), Path(self.enterContext(tempfile.TemporaryDirectory())) / "log"
        log.write_text("Inconsistent by consensus on uuid:7\n")
        self.assertRaises(Finding, logs.check, "db1", log)
        excuses.open(Excuse.FULL_DISK, ["db1"])
        logs.check("db1", log)
        self.assertRaises(Finding, logs.check, "db2", log)
        excuses.close(Excuse.FULL_DISK)
        logs.check("db1", log)
        log.write_text(log.read_text() + "Inconsistent by consensus on uuid:9\n")
        self.assertRaises(Finding, logs.check, "db1", log)
        self.assertEqual(excuses.used, {Excuse.FULL_DISK: 1})


class ProxyTest(unittest.TestCase):
    def test_only_steady_commits_show_that_a_node_can_commit(self) -> None:
        times = {"steady": range(9, 16), "late": range(11, 16), "ended": range(9, 12), "paused": (9, 10, 14, 15)}
        writes = [Write(0, node, False, at, at) for node, moments in times.items() for at in moments]
        self.assertEqual(steady_nodes([*writes, Write(0, "waiting", False, 9)], 10, 15), ["steady"])

    def test_a_stall_is_a_gap_or_a_slow_commit(self) -> None:
        writes = [Write(0, "db1", False, at, at) for at in (10, 11, 12, 15, 16)] + [Write(0, "db2", False, 13, 13)]
        self.assertEqual([longest_stall(writes, "db1", *span) for span in ((10, 12), (10, 16), (15, 20))], [1, 3, 4])
        self.assertEqual(longest_stall([*writes, Write(0, "db1", False, 7, 12)], "db1", 10, 12), 5)
        self.assertEqual(longest_stall([*writes, Write(0, "db1", True, 7, 12)], "db1", 10, 12), 1)


class StockTest(unittest.TestCase):
    def test_a_mix_of_two_versions_is_neither(self):
        stock = Stock()
        stock.versions["item"] = [{1: 1, 2: 1}, {1: 2, 2: 2}]
        stock.check("db1", lambda _: [(1, 2), (2, 2)], ["item"])
        self.assertRaises(Finding, stock.check, "db1", lambda _: [(1, 1), (2, 2)], ["item"])


class PlanTest(unittest.TestCase):
    def test_printed_steps_replay(self):
        drawn = set()
        for seed in range(200):
            plan = generate(seed, 12, mistakes=2)
            self.assertEqual(Plan.parse(str(generate(seed, 12, mistakes=2))), plan)
            self.assertEqual([step for step in plan.steps if step[0] not in MISTAKES], generate(seed, 12).steps)
            drawn.update(name for name, _ in plan.steps)
        self.assertEqual(drawn, {*ACTIONS, "check"})

    def test_kept_replays_are_valid(self):
        plans = [Plan.parse(path.read_text()) for path in (ROOT / "test/lifecycle/replays").glob("*.steps")]
        self.assertTrue(plans and all(plan.steps for plan in plans))

    def test_typing_errors(self):
        for text in ("", "kill", "settings\nkil", "settings\nkill cont=1", "settings\nundo how=x", "settings flush=x",
                     "settings origin=relase", "settings profile=binlg", "settings\npartition way=out"):
            self.assertRaises(ValueError, Plan.parse, text)

    def test_shrinking_leaves_the_cause(self):
        def fails(plan):
            return all(word in str(plan) for word in ("undo", "count=2", "s3"))
        plan = Plan.parse("settings archive=s3 flush=2\nstop\nundo node=2\ncheck\nalter\nkill count=2 seconds=8\nrole")
        *_, smallest = shrink(plan, fails, lambda: True)
        self.assertEqual(str(smallest), "settings archive=s3\nundo\nkill count=2\n")
