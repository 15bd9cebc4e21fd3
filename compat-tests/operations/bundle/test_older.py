"""A cluster in the middle of an upgrade."""

import os

import pytest
from lib.strom import level_before

from operations.bundle.archive import PARTS, collect


@pytest.mark.upgrade
def test_a_node_of_an_earlier_release_gives_what_it_can(cluster_of) -> None:
    cluster = cluster_of(1, program=os.environ["STROM_BEFORE"])
    new = cluster.join()
    for node in cluster.nodes:
        bundle = collect(node.bootstrap)
        assert bundle.parts(new.node) == PARTS
        if level_before() >= 2:
            assert (bundle.parts(1), bundle.missing) == (PARTS, [])
        else:
            assert bundle.parts(1) == ("settings.txt",)
            assert bundle.missing == ["the log and the metrics of node 1: it runs Kafka, or Strom 0.2.0 or older"]
