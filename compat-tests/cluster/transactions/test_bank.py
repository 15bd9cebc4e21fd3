"""Runs the program `bank`."""

import pytest
from lib.programs import passes


@pytest.mark.parametrize(("brokers", "seconds"), [
    pytest.param(3, 20, id="three_brokers"),
    pytest.param(1, 20, id="one_broker", marks=pytest.mark.occasional),
    pytest.param(3, 120, id="long", marks=[pytest.mark.long, pytest.mark.timeout(1800)]),
])
def test_bank(brokers, seconds, seed, minutes):
    passes("compat-tests/cluster/transactions/bank", "--seconds", 60 * minutes if minutes else seconds, "--brokers", brokers, "--seed", seed)
