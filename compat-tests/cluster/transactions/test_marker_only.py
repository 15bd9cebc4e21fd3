"""A new replica gets a producer's marker, and none of its batches, because they were deleted before the partition moved."""

from lib.commands import strom

from .puppets import LIBRDKAFKA, Puppet
from .taps import TappedCluster


def test_a_producer_goes_on_at_a_leader_that_has_only_its_marker() -> None:
    with TappedCluster() as cluster, Puppet(LIBRDKAFKA, cluster.bootstrap, "moved") as producer:
        cluster.create("moved", "2")
        producer.do("begin", "send first", "flush")
        strom(cluster, "topic", "delete-records", "moved", "--before", "end")
        strom(cluster, "topic", "reassign", "moved", "--to", "3", "--wait")
        producer.do("commit", "begin", "send second", "commit")
        cluster.await_completion("moved")
        assert cluster.committed("moved", 3, start=1) == ["second"]
