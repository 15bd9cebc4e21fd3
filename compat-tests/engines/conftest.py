"""The tests of a file share an engine and its brokers."""

import pytest
from build import FLINK_VERSIONS

from .shells import Flink, Spark, brokers

LATER_VERSIONS = [pytest.param(version, marks=pytest.mark.long) for version in FLINK_VERSIONS[1:]]


@pytest.fixture(scope="module", params=[FLINK_VERSIONS[0], *LATER_VERSIONS])
def flink(request):
    with brokers(3) as cluster, Flink(cluster, request.param) as shell:
        yield shell


@pytest.fixture(scope="module")
def spark():
    with brokers(3) as cluster, Spark(cluster) as shell:
        yield shell


@pytest.fixture(scope="module", params=["spark", FLINK_VERSIONS[0], *LATER_VERSIONS])
def engine(request):
    """Each engine in turn, for statements that `batch` runs in both."""
    with brokers(3) as cluster, Spark(cluster) if request.param == "spark" else Flink(cluster, request.param) as shell:
        yield shell
