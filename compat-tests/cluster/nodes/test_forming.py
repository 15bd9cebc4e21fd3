"""How a cluster comes into being, and what its brokers do for each other's clients."""

import os
import signal
from concurrent.futures import ThreadPoolExecutor

from conformance.lib.broker import Connection, connect
from lib.cluster import Cluster, Node, until
from lib.timing import at_most

from .words import NAMES, await_voters, consume, create, known, produce, topics

SETTINGS = ["group.initial.rebalance.delay.ms=0"]


def test_named_voters_form_a_cluster() -> None:
    """Three new brokers that name each other form one cluster, with CLUSTER_ID and without."""
    for given in (None, "MkU3OEVBNTcwNTJENDM2Qk"):
        os.environ |= {"CLUSTER_ID": given} if given else {}
        try:
            with Cluster.configured(3, SETTINGS) as cluster:
                ids = {node.cluster for node in cluster.nodes}
                assert len(ids) == 1 and given in (None, *ids), ids
                await_voters(cluster)
                share(cluster)
        finally:
            os.environ.pop("CLUSTER_ID", None)


def test_two_brokers_join_at_once(cluster_of) -> None:
    """Two brokers join a third at the same time; all stay voters through restarts, also without --join."""
    cluster = cluster_of(1, SETTINGS)
    produce_old(cluster.nodes[0])
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda _: cluster.join(SETTINGS), range(2)))
    await_voters(cluster)
    share(cluster)
    for how in (signal.SIGKILL, signal.SIGTERM):
        restart(cluster, how)
        for node in cluster.nodes:
            node.arguments = []
        restart(cluster, how)
        consume(cluster.nodes[-1], "old", 1)
    share(cluster)


def test_second_node_returns_without_join(cluster_of) -> None:
    """The second of two nodes returns without --join, and does not take itself for the only voter."""
    cluster = cluster_of(2)
    first, second = cluster.nodes
    second.arguments = []
    for node, how in ((second, signal.SIGKILL), (first, signal.SIGKILL), (second, signal.SIGTERM)):
        node.restart(how)
        name = next(NAMES)
        with connect(to=second.bootstrap) as connection:
            assert create(connection, name, on=[node.node]) == 0
        known(first, name, 1)


def produce_old(node: Node) -> None:
    """Writes what the broker has before others join it."""
    with connect(to=node.bootstrap) as connection:
        assert create(connection, "old") == 0
    produce(node, "old", 1)


def restart(cluster: Cluster, how: signal.Signals) -> None:
    """Ends all brokers and starts them at the same time; they have the same topics as before."""
    before = topics(cluster.nodes[0])
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: node.end(how), cluster.nodes))
        list(pool.map(Node.start, cluster.nodes))
    await_voters(cluster)
    for node in cluster.nodes:
        assert topics(node) == before, f"{node.node} has other topics after {how.name}"


def retention(connection: Connection, topic: str) -> str:
    """retention.ms of a topic, as the broker at the other end knows it."""
    asked = {"ResourceType": 2, "ResourceName": topic, "ConfigurationKeys": ["retention.ms"]}
    return connection.call("DescribeConfigs", 1, {"Resources": [asked]})["Results"][0]["Configs"][0]["Value"]


def share(cluster: Cluster) -> None:
    """What is made through one broker can be used, changed and deleted through each other one at once."""
    everywhere, slowest = [node.node for node in cluster.nodes], 0.0
    for maker in cluster.nodes:
        for user in cluster.others(maker.node):
            name = next(NAMES)
            with connect(to=maker.bootstrap) as here, connect(to=user.bootstrap) as there:
                assert create(here, name, on=everywhere) == 0
                slowest = max(slowest, known(user, name, 3))
                produce(user, name, 3)
                consume(user, name, 3)
                more = {"Name": name, "Count": 5, "Assignments": None}
                answer = there.call("CreatePartitions", 1, {"Topics": [more], "TimeoutMs": 10000})
                assert answer["Results"][0]["ErrorCode"] == 0, answer
                slowest = max(slowest, known(maker, name, 5))
                change = {"Name": "retention.ms", "ConfigOperation": 0, "Value": "123456789"}
                of_topic = {"ResourceType": 2, "ResourceName": name}
                answer = there.call("IncrementalAlterConfigs", 0, {"Resources": [of_topic | {"Configs": [change]}]})
                assert answer["Responses"][0]["ErrorCode"] == 0, answer
                # Who made the change sees it at once, others a moment later.
                assert retention(there, name) == "123456789"
                until(lambda name=name, here=here: retention(here, name) == "123456789", "the other broker knows it", at_most(1))
                answer = there.call("DeleteTopics", 1, {"TopicNames": [name], "TimeoutMs": 10000})
                assert answer["Responses"][0]["ErrorCode"] == 0, answer
                slowest = max(slowest, known(maker, name, 0))
    print(f"  other brokers know of a change after {slowest * 1000:.0f} ms at the latest")
    assert slowest < at_most(1)
