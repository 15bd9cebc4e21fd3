"""The tests of a file share a broker."""

import pytest
from lib.records import served
from lib.rows import EAGER


@pytest.fixture(scope="module")
def api():
    with served(*EAGER, "log.retention.check.interval.ms=200", "log.initial.task.delay.ms=0", "log.retention.ms=-1") as api:
        yield api
