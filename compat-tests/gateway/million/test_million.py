"""Calls the program `run`."""

import pytest
from lib.programs import passes


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("records", [100_000, pytest.param(1_000_000, marks=pytest.mark.long)])
@pytest.mark.release
def test_records_come_back_in_each_codec_and_after_a_kill(records):
    passes("compat-tests/gateway/million/run", "--records", records)
