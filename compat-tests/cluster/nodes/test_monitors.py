"""Lag monitors on librdkafka's admin client, which dies if OffsetFetch tells it to look for another coordinator."""

import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager

from confluent_kafka import Consumer, TopicPartition
from conformance.lib.broker import Closed, Connection, connect
from lib.cluster import Cluster, Node, until

from .partitions import SETTINGS, copied
from .replicas import OFFSETS
from .words import await_voters, topics

NOT_COORDINATOR = 16
GROUPS = [f"g{number}" for number in range(6)]
# Prints the offsets of the groups for each line that it reads, and -1 for a request that fails.
MONITOR = """
import sys
from confluent_kafka import ConsumerGroupTopicPartitions, KafkaException
from confluent_kafka.admin import AdminClient
admin = AdminClient({"bootstrap.servers": sys.argv[1], "log_level": 0})
def offset(group):
    try:
        found = admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(group)], request_timeout=20)
        return found[group].result().topic_partitions[0].offset
    except KafkaException:
        return -1
for _ in sys.stdin:
    print(*map(offset, sys.argv[2:]), flush=True)
"""


def coordinator(cluster: Cluster, group: str) -> Node:
    def found() -> Node:
        running = next(node for node in cluster.nodes if node.process.poll() is None)
        with connect(to=running.bootstrap) as connection:
            return cluster.node(connection.call("FindCoordinator", 2, {"Key": group})["NodeId"])

    return until(found, f"a coordinator of {group}")


def commit(cluster: Cluster, group: str, offset: int) -> None:
    rows = [{"Name": "t", "Partitions": [{"PartitionIndex": 0, "CommittedOffset": offset}]}]

    def is_taken() -> bool:
        with connect(to=coordinator(cluster, group).bootstrap) as connection:
            answer = connection.call("OffsetCommit", 5, {"GroupId": group, "Topics": rows})
        return answer["Topics"][0]["Partitions"][0]["ErrorCode"] == 0

    until(is_taken, f"a commit of {group}")


@contextmanager
def client(node: Node, software: str) -> Iterator[Connection]:
    with connect(to=node.bootstrap, timeout=30) as connection:
        connection.call("ApiVersions", 3, {"ClientSoftwareName": software, "ClientSoftwareVersion": "2.0"})
        yield connection


def fetch(connection: Connection, group: str) -> dict:
    return connection.call("OffsetFetch", 9, {"Groups": [{"GroupId": group, "Topics": None}]})["Groups"][0]


def test_monitor_survives_restarts(three_voters) -> None:
    """A monitor gets current offsets after each restart; with STROM_BEFORE the restarts are an upgrade."""
    cluster = three_voters([*SETTINGS, "offsets.topic.num.partitions=6"], program=os.environ.get("STROM_BEFORE"))
    with connect(to=cluster.bootstrap) as connection:
        copied(connection, [1, 2, 3], "t")
    for group in GROUPS:
        commit(cluster, group, 0)
    command = [sys.executable, "-c", MONITOR, cluster.bootstrap, *GROUPS]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as monitor:

        def ask() -> list[int]:
            print(file=monitor.stdin, flush=True)
            return [int(word) for word in monitor.stdout.readline().split()]

        assert ask() == [0] * len(GROUPS)
        for offset, node in enumerate(cluster.nodes, 1):
            node.program = None
            node.restart()
            await_voters(cluster)
            for group in GROUPS:
                commit(cluster, group, offset)
            assert ask() == [offset] * len(GROUPS), "the monitor has died, or lacks the offsets"


def test_forwarded_offset_fetch(three_voters) -> None:
    """Only librdkafka's OffsetFetch is forwarded, unless a member sends it; without a coordinator its connection ends."""
    settings = [*SETTINGS, "offsets.topic.replication.factor=1", "offsets.commit.timeout.ms=2000"]
    cluster = three_voters(settings)
    with connect(to=cluster.bootstrap) as connection:
        copied(connection, [1, 2, 3], "t")
    commit(cluster, "g", 7)
    owner = coordinator(cluster, "g")
    other = cluster.others(owner.node)[0]
    until(lambda: OFFSETS in topics(other), f"the other broker knows {OFFSETS}")
    with client(other, "apache-kafka-java") as java:
        assert fetch(java, "g")["ErrorCode"] == NOT_COORDINATOR
    with client(other, "librdkafka") as connection:
        assert fetch(connection, "g")["Topics"][0]["Partitions"][0]["CommittedOffset"] == 7
        named = {"GroupId": "g", "Topics": [{"Name": "t", "PartitionIndexes": [0, 1]}]}
        rows = connection.call("OffsetFetch", 7, named)["Topics"][0]["Partitions"]
        assert [row["CommittedOffset"] for row in rows] == [7, -1], rows
        assert connection.call("Heartbeat", 1, {"GroupId": "g", "MemberId": "m"})["ErrorCode"] == NOT_COORDINATOR
        assert fetch(connection, "g")["ErrorCode"] == NOT_COORDINATOR

    consumer = Consumer({"bootstrap.servers": other.bootstrap, "group.id": "g", "log_level": 0})
    assert consumer.committed([TopicPartition("t", 0)], 30)[0].offset == 7
    owner.end()
    with client(other, "librdkafka") as connection:
        try:
            raise AssertionError(fetch(connection, "g"))
        except Closed:
            assert connection.is_closed()
    owner.start()
    assert consumer.committed([TopicPartition("t", 0)], 30)[0].offset == 7
    consumer.close()
