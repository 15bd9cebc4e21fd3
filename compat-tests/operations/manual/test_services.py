"""Runs the tests of the two services in examples/testing, as their users would."""

import re
from pathlib import Path

import pytest
from lib.package import run_tests
from lib.strom import ROOT

from .test_ten_tests import busy_core

EXAMPLES = Path(ROOT, "examples/testing")
# For each service: the right code, a mistake in its place, and the one test that finds it.
MISTAKES = {
    "billing": ("reject(error.name())", 'reject("")', "an_order_whose_invoice_is_refused_is_not_lost"),
    "shipping": ("> 30_000", "< 30_000", "an_order_is_shipped"),
}
# This test waits for aiokafka's timer of five seconds.
LIMITS = {"an_unreadable_order_is_skipped": 7}


def run(folder, service, *options, change=("", "")):
    """The report of pytest."""
    folder.mkdir(exist_ok=True)
    (folder / f"{service}.py").write_text((EXAMPLES / f"{service}.py").read_text().replace(*change))
    return run_tests(folder, (EXAMPLES / f"test_{service}.py").read_text(), "-p", "anyio.pytest_plugin", *options)


@pytest.mark.parametrize("service", MISTAKES)
def test_the_five_tests_pass_and_find_a_mistake(tmp_path, service):
    report = run(tmp_path / "right", service)
    assert re.search(r"(?m)^5 passed", report), report
    *change, finder = MISTAKES[service]
    report = run(tmp_path / "wrong", service, "-k", finder, change=change)
    assert re.search(r"(?m)^1 failed", report) and "AssertionError" in report, report


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.parametrize("service", MISTAKES)
def test_each_takes_under_two_seconds(tmp_path, service):
    seconds = {}
    for time, name in re.findall(r"(?m)^([\d.]+)s \w+ +\S+::test_(\w+)", run(tmp_path, service, "--durations=0", "--durations-min=0")):
        seconds[name] = round(seconds.get(name, 0) + float(time), 2)
    print(seconds)
    assert len(seconds) == 5 and all(time < LIMITS.get(name, 2) for name, time in seconds.items())


@pytest.mark.long
@pytest.mark.timeout(3600)
@pytest.mark.parametrize("service", MISTAKES)
def test_they_pass_fifty_times_beside_a_busy_core(tmp_path, service):
    with busy_core():
        for index in range(50):
            report = run(tmp_path / str(index), service)
            assert re.search(r"(?m)^5 passed", report), report
