"""A test runner for Django that appends the outcome of each test to APPS_RESULTS."""

import os
import unittest

from django.test.runner import DiscoverRunner


def record(outcome: str, test: unittest.TestCase) -> None:
    with open(os.environ["APPS_RESULTS"], "a") as results:
        print(outcome, getattr(test, "test_case", test).id(), sep="\t", file=results)


class Result(unittest.TextTestResult):
    def addSuccess(self, test: unittest.TestCase) -> None:
        super().addSuccess(test)
        record("pass", test)

    def stopTestRun(self) -> None:
        for outcome, tests in ("skip", self.skipped), ("fail", self.errors + self.failures):
            for test, _ in tests:
                record(outcome, test)
        super().stopTestRun()


class Runner(DiscoverRunner):
    def get_resultclass(self) -> type:
        return Result
