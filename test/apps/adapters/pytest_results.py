"""A pytest plugin that appends the outcome of each test to APPS_RESULTS."""

import os
import re

SERVER_VERSION = re.compile(r"_mariadb\+\w+_[\d_]+")  # SQLAlchemy adds it to the name of each class


def pytest_runtest_logreport(report) -> None:
    if report.when == "call" or not report.passed:
        with open(os.environ["APPS_RESULTS"], "a") as results:
            print(report.outcome[:4], " ".join(SERVER_VERSION.sub("", report.nodeid).split()), sep="\t", file=results)
