import os

import pytest
from lib.strom import binary
from strom import Fixture

# It needs an installed wheel, so only the script `python` runs it.
collect_ignore = ["test_broker.py"]


@pytest.fixture
def strom(monkeypatch):
    """The package's fixture, with the program under test."""
    monkeypatch.setattr("strom._broker.BINARY", os.path.abspath(binary()))
    fixture = Fixture()
    yield fixture
    fixture._finish()
