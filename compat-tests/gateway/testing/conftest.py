import pytest
from lib.commands import strom

from .brokers import for_tests, link


@pytest.fixture(scope="module")
def shared():
    with for_tests() as broker:
        yield broker


@pytest.fixture
def broker(shared):
    yield shared
    strom(shared, "fault", "clear")


@pytest.fixture
def c(broker):
    with link(broker) as connection:
        yield connection


@pytest.fixture
def topic(c):
    return c.create_topic()
