"""Runs the tests of docs/how-to/ten-tests.md against examples/testing/shop.py, and against a copy with the mistake that each must find."""

import contextlib
import gc
import inspect
import os
import re
import runpy
import subprocess
import sys
import time
import types
from pathlib import Path

import pytest
from confluent_kafka import KafkaException
from lib.strom import ROOT, binary
from strom import Fixture

CODE = "\n\n".join(re.findall(r"(?ms)^```python\n(.*?)^```", Path(ROOT, "docs/how-to/ten-tests.md").read_text()))
NAMES = re.findall(r"(?m)^def test_(\w+)", CODE)
SHOP = Path(ROOT, "examples/testing/shop.py").read_text()
IN_TRANSACTION = re.search(r"producer.send_offsets_to_transaction.*\n( +)producer.commit_transaction\(\)", SHOP)
# For each test in the page's order: the right code, the wrong code in its place, and how the test then fails.
MISTAKES = dict(zip(NAMES, [
    (', "enable.idempotence": True', "", AssertionError, "stored twice"),
    ("if any(results):", "if False:", pytest.fail.Exception, "DID NOT RAISE.*KafkaException"),
    ("if not results:", "if False:", pytest.fail.Exception, "DID NOT RAISE.*TimeoutError"),
    ('"enable.idempotence": True', '"acks": 0', AssertionError, "an order is lost"),
    ('"enable.auto.commit": False,', "", AssertionError, "is lost"),
    ("except KafkaException as", "except () as", KafkaException, "UNKNOWN_MEMBER_ID|_ASSIGNMENT_LOST"),
    ('f"{record.partition()}-{record.offset()}"', '__import__("uuid").uuid4()', AssertionError, "charged twice"),
    ('"auto.offset.reset": "earliest",', "", AssertionError, "is skipped"),
    ('"group.id": group,', '"group.id": group, "isolation.level": "read_uncommitted",', AssertionError, "aborted order is charged"),
    (IN_TRANSACTION[0], f"producer.commit_transaction()\n{IN_TRANSACTION[1]}consumer.commit(asynchronous=False)", AssertionError, "shipped twice"),
], strict=True))


@pytest.fixture
def run(tmp_path, monkeypatch):
    """Runs a test of the page with an application's source, and returns its seconds with the start and the end of its brokers."""
    monkeypatch.setattr("strom._broker.BINARY", os.path.abspath(binary()))

    def run(name, source=SHOP):
        (tmp_path / "shop.py").write_text(source)
        shop = types.ModuleType("shop")
        vars(shop).update(runpy.run_path(str(tmp_path / "shop.py")))
        monkeypatch.setitem(sys.modules, "shop", shop)
        page = {}
        exec(compile(CODE, "ten-tests.md", "exec"), page)
        test, strom, begin = page[f"test_{name}"], Fixture(), time.monotonic()
        try:
            test(strom if "strom" in inspect.signature(test).parameters else inspect.unwrap(page["broker"])(strom))
        finally:
            strom._finish()
        return time.monotonic() - begin

    return run


def finds_its_mistake(run, name):
    right, wrong, failure, reason = MISTAKES[name]
    assert SHOP.count(right) == 1
    with pytest.raises(failure, match=reason):
        run(name, SHOP.replace(right, wrong))
    # The traceback has kept the clients, which would go on calling a port that another broker may get.
    gc.collect()


@contextlib.contextmanager
def busy_core():
    with subprocess.Popen([sys.executable, "-c", "while True: pass"]) as process:
        try:
            yield
        finally:
            process.kill()


@pytest.mark.timeout(120)
@pytest.mark.parametrize("name", NAMES)
def test_it_passes_the_right_application_and_fails_the_wrong_one(run, name):
    run(name)
    finds_its_mistake(run, name)


@pytest.mark.long
@pytest.mark.alone
@pytest.mark.parametrize("name", NAMES)
def test_it_takes_under_two_seconds(run, name):
    seconds = sorted(run(name) for _ in range(5))
    print(f"{name}: median {seconds[2]:.2f} s, at most {seconds[-1]:.2f} s")
    assert seconds[-1] < 2


@pytest.mark.long
@pytest.mark.parametrize("name", NAMES)
def test_it_judges_rightly_fifty_times_beside_a_busy_core(run, name):
    with busy_core():
        for _ in range(50):
            run(name)
            finds_its_mistake(run, name)
