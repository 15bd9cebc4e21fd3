"""Runs the program `churn`."""

import pytest
from lib.programs import passes


@pytest.mark.parametrize(("restarts", "seconds"), [
    pytest.param(0, 10, id="short"),
    pytest.param(3, 120, id="long", marks=[pytest.mark.long, pytest.mark.timeout(1800)]),
])
def test_churn(restarts, seconds, seed, minutes):
    passes("compat-tests/cluster/groups/churn", "--seconds", 60 * minutes if minutes else seconds, "--restarts", restarts, "--seed", seed)
