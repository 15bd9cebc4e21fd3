"""What the scenarios ask of the brokers of a cluster, each through the broker that they name."""

import itertools
import threading
import time
from collections.abc import Iterable

from confluent_kafka import Consumer, Producer
from conformance.lib.broker import Closed, Connection, NoAnswer, connect
from lib.cluster import Cluster, Node, until

NAMES = (f"topic-{number}" for number in itertools.count(1))
UNKNOWN_TOPIC, TOPIC_EXISTS = 3, 36
LOST = (Closed, NoAnswer, OSError)


def quorum(node: Node) -> dict:
    """What DescribeQuorum tells of the metadata: LeaderId, LeaderEpoch, HighWatermark, CurrentVoters."""
    asked = {"Topics": [{"TopicName": "__cluster_metadata", "Partitions": [{"PartitionIndex": 0}]}]}
    with connect(to=node.bootstrap, timeout=2) as connection:
        answer = connection.call("DescribeQuorum", 2, asked)["Topics"][0]["Partitions"][0]
    assert answer["ErrorCode"] == 0, answer
    return answer


def controller(nodes: Iterable[Node]) -> Node:
    """The node that all of these take for the controller."""
    nodes = list(nodes)

    def agreed() -> Node | None:
        leaders = {quorum(node)["LeaderId"] for node in nodes}
        return next((node for node in nodes if leaders == {node.node}), None)

    return until(agreed, "one controller for all")


def await_voters(cluster: Cluster) -> None:
    """Waits until all nodes are voters that have the whole metadata, and all brokers are alive."""
    ids = sorted(node.node for node in cluster.nodes)

    def settled() -> bool:
        found = quorum(controller(cluster.nodes))
        voters = found["CurrentVoters"]
        ends = [voter["LogEndOffset"] for voter in voters]
        return (
            sorted(voter["ReplicaId"] for voter in voters) == ids
            and min(ends) >= found["HighWatermark"]
            and all(brokers(node) == ids for node in cluster.nodes)
        )

    until(settled, f"the voters {ids}")


def await_images(cluster: Cluster) -> None:
    """Waits until all voters also answer by their whole metadata. A broker does so only when it has opened the new logs."""
    await_voters(cluster)
    with connect(to=controller(cluster.nodes).bootstrap) as connection:
        assert create(connection, last := next(NAMES)) == 0
    for node in cluster.nodes:
        known(node, last, 1)


def brokers(node: Node) -> list[int]:
    """The brokers that clients of this one may use."""
    with connect(to=node.bootstrap) as connection:
        return sorted(broker["BrokerId"] for broker in connection.call("DescribeCluster", 0)["Brokers"])


def create(connection: Connection, name: str, on: Iterable[int] = (), seconds: float = 20) -> int:
    """Creates a topic, with a partition on each broker of `on`, or with one anywhere. Returns the error code."""
    places = [{"PartitionIndex": index, "BrokerIds": [node]} for index, node in enumerate(on)]
    count = -1 if places else 1
    wish = {"Name": name, "NumPartitions": count, "ReplicationFactor": count, "Assignments": places}
    request = {"timeoutMs": int(seconds * 1000), "Topics": [wish]}
    answer = connection.call("CreateTopics", 4, request, timeout=seconds + 5)
    return answer["Topics"][0]["ErrorCode"]


def delete_topics(node: Node) -> None:
    """Deletes all topics."""
    with connect(to=node.bootstrap) as connection:
        answer = connection.call("DeleteTopics", 3, {"TopicNames": list(topics(node)), "TimeoutMs": 20000}, timeout=25)
    assert all(topic["ErrorCode"] == 0 for topic in answer["Responses"]), answer


def topics(node: Node) -> dict[str, int]:
    """The topics that a broker knows, and how many partitions each has."""
    with connect(to=node.bootstrap) as connection:
        found = connection.call("Metadata", 5, {"Topics": None})["Topics"]
    return {topic["Name"]: len(topic["Partitions"]) for topic in found if topic["ErrorCode"] == 0}


def known(node: Node, name: str, partitions: int) -> float:
    """Waits until a broker knows a topic with so many partitions, 0 for none. Returns the seconds that it took."""
    begun = time.monotonic()
    until(lambda: topics(node).get(name, 0) == partitions, f"{partitions} partitions of {name} at {node.node}")
    return time.monotonic() - begun


def produce(node: Node, topic: str, partitions: int) -> None:
    """Writes a record to each partition; the client knows this broker at first."""
    failures: list[object] = []
    producer = Producer({"bootstrap.servers": node.bootstrap, "message.timeout.ms": 20000})
    for partition in range(partitions):
        value = f"{partition}"
        producer.produce(topic, value, partition=partition, on_delivery=lambda error, _: failures.append(error))
    assert producer.flush(25) == 0 and failures == [None] * partitions, failures


def consume(node: Node, topic: str, count: int) -> None:
    """Reads so many records as a member of a group of its own; the client knows this broker at first."""
    group = f"readers-of-{topic}-{next(NAMES)}"
    consumer = Consumer(
        {"bootstrap.servers": node.bootstrap, "group.id": group, "auto.offset.reset": "earliest"}
    )
    consumer.subscribe([topic])
    found, deadline = [], time.monotonic() + 30
    while len(found) < count and time.monotonic() < deadline:
        message = consumer.poll(0.2)
        if message is not None and message.error() is None:
            found.append(message.value())
    assert len(found) == count, f"{node.node} gave {len(found)} of {count} records of {topic}"
    consumer.commit(asynchronous=False)
    consumer.close()


class Memory:
    """Watches that no broker forgets a topic that it has told of, whatever happens meanwhile. None may be deleted."""

    def __init__(self, nodes: Iterable[Node]):
        self.ended, self.forgotten = threading.Event(), []
        self.threads = [threading.Thread(target=self.watch, args=(node,)) for node in nodes]

    def watch(self, node: Node) -> None:
        seen: set[str] = set()
        while not self.ended.wait(0.2):
            try:
                now = set(topics(node))
            except LOST:
                continue
            if seen - now:
                self.forgotten.append((node.node, sorted(seen - now)))
            seen |= now

    def __enter__(self) -> None:
        for thread in self.threads:
            thread.start()

    def __exit__(self, *_: object) -> None:
        self.ended.set()
        for thread in self.threads:
            thread.join()
        assert not self.forgotten, f"brokers forgot topics: {self.forgotten[:5]}"
