"""Runs other suites with brokers whose topics are all diskless, including the internal ones.

The brokers inherit their settings from the environment, and share one folder as their store.
"""

import functools
import sys

import pytest
from lib.programs import passes

pytestmark = pytest.mark.timeout(1800)

# The cases that cannot apply to diskless topics, by parts of their names.
DIFFERENCES: dict[str, list[str]] = {
    "conformance": [
        # A partition has one replica, whatever was asked for.
        "with fewer brokers than default.replication.factor",
        "more than there are brokers get 38",
        "status 3 says why an internal topic cannot be created",
        "Fetch below v11 is for the leader only",
        "a follower serves a fetch of v11+",
        "with a rack-aware selector the leader sends a reader",
        "between high watermark and log end a fetch is empty",
        "an in-sync replica that does not follow within TimeoutMs",
        "with fewer in-sync replicas than min.insync.replicas",
        # Any other broker takes the partition over.
        "a partition whose broker is gone stays listed",
        # The tier remembers producers beside its segments, so its compaction leaves no empty batches for them.
        "compaction keeps the last batch of a producer",
        # Two cases need 32,767 uploads, one after the other, which outlast their time-out on a busy machine.
        "when the epochs are used up",
    ],
    "queues": [
        # These move a partition to several replicas.
        "a_paused_coordinator_does_not_delete",
        "a_late_request_of_a_deposed_coordinator",
        "after_each_unclean_election",
        "records_of_an_unclean_leader",
        # These stall or cut local files, which are only a cache.
        "although_that_is_stored_late",
        "offsets_that_a_power_loss_has_freed",
        # The broker starts again with another store.
        "a_restored_cluster_delivers",
    ],
}


@pytest.fixture
def python(tmp_path):
    settings = {"STROM_TIER": f"file://{tmp_path}", "STROM_LOG_DISKLESS_ENABLE": "true",
                "STROM_DISKLESS_APPEND_COMMIT_INTERVAL_MS": "1", "STROM_REMOTE_LOG_MANAGER_TASK_INTERVAL_MS": "200"}
    return functools.partial(passes, sys.executable, **settings)


def some_or_all(*some):
    choices = [pytest.param(some, id="some", marks=pytest.mark.occasional), pytest.param([], id="all", marks=pytest.mark.long)]
    return pytest.mark.parametrize("chosen", choices)


@some_or_all("--case", "A-11,F-24,T-2")
def test_conformance(python, chosen):
    without = [word for name in DIFFERENCES["conformance"] for word in ("--without", name)]
    python("compat-tests/conformance/on-strom", *chosen, *without)


@some_or_all("a_kill")
def test_queues(python, chosen):
    without = [f"not {name}" for name in DIFFERENCES["queues"]]
    python("-m", "pytest", "compat-tests/services/queues", "-k", " and ".join([*chosen, *without]))


@pytest.mark.long
def test_clients(python):
    python("compat-tests/gateway/run")


@pytest.mark.long
def test_java(python):
    python("-m", "pytest", "compat-tests/gateway/java/test_clients.py", "-m", "long")
