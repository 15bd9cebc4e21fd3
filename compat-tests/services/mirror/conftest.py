"""The old cluster and the new one."""

import pytest


@pytest.fixture
def source(broker_with):
    return broker_with([])


@pytest.fixture
def target(broker_with):
    return broker_with([])
