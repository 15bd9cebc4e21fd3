"""The tests of a file share an engine and its brokers. Short tests run on one version of each engine, and long ones on all."""

import pytest
from build import FLINK_21, FLINK_VERSIONS, SPARK_VERSIONS

from .shells import Flink, Spark, brokers


def versions(name, all, short):
    return [pytest.param(each, id=f"{name}-{each}", marks=[pytest.mark.long] * (each != short)) for each in all]


FLINKS, SPARKS = versions("flink", FLINK_VERSIONS, FLINK_21), versions("spark", SPARK_VERSIONS, SPARK_VERSIONS[-1])


def shell_of(version, **options):
    with brokers(3, has_logins=True) as cluster, (Flink if version in FLINK_VERSIONS else Spark)(cluster, version, **options) as shell:
        yield shell


@pytest.fixture(scope="module", params=FLINKS)
def flink(request):
    yield from shell_of(request.param)


@pytest.fixture(scope="module", params=FLINKS)
def bare_flink(request):
    """Flink without the connector in its `lib`."""
    yield from shell_of(request.param, has_connector=False)


@pytest.fixture(scope="module", params=SPARKS)
def spark(request):
    yield from shell_of(request.param)


@pytest.fixture(scope="module", params=SPARKS + FLINKS)
def engine(request):
    """Each engine in turn, for statements that `batch` runs in both."""
    yield from shell_of(request.param)
