"""The broker that the tests of a file share."""

import pytest
from lib.records import served


@pytest.fixture(scope="module")
def api(request):
    """The API of a broker with the file's `SETTINGS`, if it has any."""
    with served(*getattr(request.module, "SETTINGS", ())) as api:
        yield api
