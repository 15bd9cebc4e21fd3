"""The pytest plugin: the fixture `strom`, and the logs of the brokers in the report of a failed test."""

from __future__ import annotations

from typing import Any, Generator

import pytest

from strom._broker import deleted, started
from strom._fixture import Fixture


@pytest.fixture
def strom() -> Generator[Fixture, None, None]:
    """A Kafka broker for this test, which starts when the test uses it: strom.bootstrap is its address."""
    broker = Fixture()
    yield broker
    broker._finish()


def pytest_runtest_logstart() -> None:
    deleted.clear()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport() -> Generator[None, Any, None]:
    report = (yield).get_result()
    if report.failed:
        report.sections += [*deleted, *(broker._report for broker in started)]
