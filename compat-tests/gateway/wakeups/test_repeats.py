"""Tests of other folders, repeated with long fetches."""

import sys

import pytest
from lib.programs import passes

LONG = [pytest.mark.long, pytest.mark.timeout(7200)]
REPLICATION = "rolling_restart or drained_broker or deleted_records_stay_deleted or no_batch_overtakes"


@pytest.mark.parametrize(("program", "folder", "names"), [
    pytest.param("plain_locks", "cluster", REPLICATION, marks=pytest.mark.occasional, id="replication"),
    pytest.param("delayed_locks", "transactions", "across", marks=pytest.mark.occasional, id="transactions"),
    pytest.param("plain_locks", "cluster", "", marks=LONG, id="cluster"),
    pytest.param("plain_locks", "faults", "", marks=LONG, id="faults"),
], indirect=["program"])
def test_with_long_fetches(program, folder, names, seed, tmp_path):
    chosen = [f"compat-tests/{folder}", "-k", names, "-m", "not long", f"--seed={seed}"]
    passes(sys.executable, "-m", "pytest", *chosen, "-o", f"cache_dir={tmp_path}", STROM=program, PYTEST_ADDOPTS="")
