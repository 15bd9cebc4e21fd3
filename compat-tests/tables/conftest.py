"""The tests of a file share a broker."""

import pytest
from api.record_cases import served
from api.row_cases import EAGER


@pytest.fixture(scope="module")
def api():
    with served(*EAGER, "log.retention.ms=-1") as api:
        yield api
