"""The options and fixtures of all tests."""

import contextlib
import gc
import os
import threading

import pytest
from lib import leftovers
from lib.api import SERVED, Api
from lib.cluster import Cluster
from lib.skips import is_expected_skip
from lib.strom import Broker


def pytest_addoption(parser):
    group = parser.getgroup("strom")
    group.addoption("--seed", type=int, default=1, help="the seed of the tests with random input (default: 1)")
    group.addoption("--minutes", type=float, help="how long the tests under faults run, in place of their usual time")


def pytest_collection_modifyitems(config, items):
    """Leaves out the long tests unless they are chosen by name or marker, and the upgrades if there is no release."""
    is_chosen = config.option.keyword or config.option.markexpr or any("::" in word for word in config.args)
    markers = ([] if is_chosen else ["long"]) + ([] if os.environ.get("STROM_BEFORE") else ["upgrade"])
    left_out = {item for item in items if any(map(item.get_closest_marker, markers))}
    config.hook.pytest_deselected(items=list(left_out))
    items[:] = [item for item in items if item not in left_out]
    if minutes := config.option.minutes:
        for item in items:
            item.add_marker(pytest.mark.timeout(120 * minutes + 1800), append=False)


def pytest_runtest_setup(item):
    if item.get_closest_marker("root") and os.geteuid():
        pytest.skip("needs root")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport():
    """Fails a test that is skipped for something that this machine should have."""
    report = yield
    if report.skipped and not hasattr(report, "wasxfail") and not is_expected_skip(reason := report.longrepr[2]):
        report.outcome, report.longrepr = "failed", f"This skip is not expected here. {reason}"
    return report


@pytest.fixture(scope="module", autouse=True)
def clean_process():
    """Keeps the environment, clients and processes that a file leaves behind from the next file."""
    environment = dict(os.environ)
    leftovers.adopt()
    yield
    os.environ.clear()
    os.environ.update(environment)
    gc.collect()
    leftovers.kill()
    # A server that is closed without `shutdown` spins, and slows down all later tests of this process.
    for thread in threading.enumerate():
        if "serve_forever" in thread.name:
            thread.join(30)
            assert not thread.is_alive(), f"{thread.name} was not shut down"


@pytest.fixture(scope="session")
def seed(pytestconfig):
    return pytestconfig.option.seed


@pytest.fixture(scope="session")
def minutes(pytestconfig):
    """The value of --minutes, or None."""
    return pytestconfig.option.minutes


@pytest.fixture
def enter():
    """`enter(Moto())` enters a context manager, which is left when the test ends."""
    with contextlib.ExitStack() as stack:
        yield stack.enter_context


@pytest.fixture
def broker_with(enter):
    """`broker_with(["num.partitions=3"])` starts a broker with these settings."""
    return lambda settings, **options: enter(Broker(settings, **options))


@pytest.fixture
def broker(broker_with):
    """A new broker with the default settings."""
    return broker_with([])


@pytest.fixture
def cluster_of(enter):
    """`cluster_of(3, settings)` starts a broker, and lets the others join it."""
    return lambda count, settings=(), **options: enter(Cluster.joined(count, settings, **options))


@pytest.fixture
def api(broker_with):
    """The HTTP API of a new broker, which is `api.broker`."""
    return Api(broker_with(SERVED))


@pytest.fixture(scope="module")
def store():
    """An S3 server for the tests of a file. A broker uses it with `store.settings()`."""
    # Amazon's client takes long to import.
    from lib.stores import Moto

    with Moto() as server:
        yield server
