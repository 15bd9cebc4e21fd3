"""The figures of rows, and the example for Flink."""

import sys

import pytest
from lib.programs import passes
from lib.strom import binary

pytestmark = [pytest.mark.long, pytest.mark.timeout(7200)]


def test_pushdown_and_the_state_of_a_delta_join_meet_their_goals():
    passes(sys.executable, "-m", "tables.engines.figures", PYTHONPATH="benchmarks")


def test_the_example_of_a_delta_join_runs():
    passes("examples/flink/run", STROM=binary())
