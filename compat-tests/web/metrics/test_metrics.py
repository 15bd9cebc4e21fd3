"""Calls the program `run`."""

import pytest
from lib.programs import passes


@pytest.mark.alone
def test_metrics_and_health_are_served():
    passes("compat-tests/web/metrics/run")
