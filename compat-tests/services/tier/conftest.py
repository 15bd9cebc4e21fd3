"""The S3 servers."""

import pytest
from lib.stores import Ceph, Moto

from .link import Link


@pytest.fixture(scope="module", params=[Moto, pytest.param(Ceph, marks=[pytest.mark.long, pytest.mark.timeout(3600)])])
def server(request):
    with request.param() as server:
        yield server


@pytest.fixture
def link(server, enter):
    return enter(Link(server.port))
