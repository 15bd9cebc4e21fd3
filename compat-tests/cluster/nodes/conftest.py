"""The fixtures of the tests of clusters."""

import pytest

from .words import await_voters


@pytest.fixture
def three_voters(cluster_of):
    """`three_voters(settings)` starts three brokers, and waits until all vote."""

    def start(settings=(), **options):
        await_voters(cluster := cluster_of(3, settings, **options))
        return cluster

    return start


@pytest.fixture(params=[5, pytest.param(50, marks=[pytest.mark.long, pytest.mark.timeout(3000)])], ids="{}_rounds".format)
def rounds(request):
    """How often each loss is measured. The goals hold for the slowest of 50."""
    return request.param
