"""Requests as the Java tools of Apache Kafka 4.2.1 send them to several brokers."""

from conformance.lib.broker import Connection
from lib.cluster import Cluster, until
from lib.mirror.steps import strom


def test_own_settings(cluster_of):
    """Every broker takes settings of its own, as `kafka-reassign-partitions --throttle` sets them."""
    cluster = cluster_of(2)
    for node in cluster.nodes:
        broker, name = ("--broker", str(node.node)), "leader.replication.throttled.rate"
        strom("config", "set", *broker, f"{name}=98765", to=node.bootstrap)
        assert "98765" in strom("config", "describe", *broker, name, "--json", to=node.bootstrap)


def test_producers_of_followers(cluster_of):
    """Followers describe their producers, as `kafka-transactions find-hanging` needs it."""
    cluster = cluster_of(2, ["default.replication.factor=2"])
    strom("topic", "create", "t", to=cluster.bootstrap)

    def describes(node):
        with Connection(node.bootstrap) as connection:
            answer = connection.call("DescribeProducers", 0, {"Topics": [{"Name": "t", "PartitionIndexes": [0]}]})
        return answer["Topics"][0]["Partitions"][0]["ErrorCode"] == 0

    until(lambda: all(map(describes, cluster.nodes)), "answers of both replicas")


def test_release_version():
    """The present kraft.version can stand among other features, as `kafka-features --release-version` has it."""
    with Cluster.joined(1) as cluster, Connection(cluster.bootstrap) as connection:
        levels = {"group.version": 1, "kraft.version": 0}
        updates = [{"Feature": name, "MaxVersionLevel": level, "UpgradeType": 1} for name, level in levels.items()]
        answer = connection.call("UpdateFeatures", 1, {"FeatureUpdates": updates})
        assert [result["ErrorCode"] for result in answer["Results"]] == [0, 0], answer
