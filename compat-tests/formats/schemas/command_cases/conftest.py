"""The cases of a file share a broker. Each has its own registry and directory."""

import pytest
from lib.strom import Broker

from ..registry import Registry
from .user import User


@pytest.fixture(scope="module")
def broker():
    with Broker() as broker:
        yield broker


@pytest.fixture
def user(broker, enter, tmp_path):
    return User(broker, enter(Registry()), str(tmp_path))
