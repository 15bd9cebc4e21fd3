"""Where replicas and leaders are: when a cluster grows, when a broker goes and returns, and when it is emptied."""

import json
import subprocess
import time

from confluent_kafka import Consumer, TopicPartition
from conformance.lib import wire
from conformance.lib.broker import connect
from lib.cluster import Cluster, until
from lib.strom import binary

from .replicas import OFFSETS, copied, partitions, strom
from .words import NAMES, await_voters, create

SETTINGS = ["leader.imbalance.check.interval.seconds=1", "offsets.topic.num.partitions=6"]


def test_own_topics_grow(cluster_of) -> None:
    """The brokers' own topics get replicas when brokers join; for the users' topics there is a command."""
    cluster = cluster_of(1, SETTINGS)
    first, old = cluster.nodes[0], next(NAMES)
    strom(first, "topic", "create", old)
    consumer = Consumer({"bootstrap.servers": first.bootstrap, "group.id": "g"})
    consumer.commit(offsets=[TopicPartition(old, 0, 0)], asynchronous=False)
    for _ in range(2):
        cluster.join(SETTINGS)
    await_voters(cluster)
    until(lambda: copied(first, OFFSETS, {1, 2, 3}), f"three replicas of {OFFSETS}", 60)
    until(lambda: {each["LeaderId"] for each in partitions(first, OFFSETS)} == {1, 2, 3}, "spread coordinators")
    # The coordinator may have moved; librdkafka hands that error to the application.
    until(lambda: consumer.committed([TopicPartition(old, 0)], timeout=20)[0].offset == 0, "the committed offset")
    consumer.close()
    assert copied(first, old, {1})

    (suggestion,) = strom(first, "cluster", "status")["suggestions"]
    (command,) = suggestion["commands"]
    strom(first, *command.split()[1:], "--wait")
    until(lambda: copied(first, old, {1, 2, 3}), "three replicas")
    (suggestion,) = strom(first, "cluster", "status")["suggestions"]
    assert suggestion["commands"][0].startswith("strom config set --broker all min.insync.replicas=2"), suggestion
    new = next(NAMES)
    strom(first, "topic", "create", new, "--partitions", "6")
    assert copied(first, new, {1, 2, 3})
    assert sorted(each["LeaderId"] for each in partitions(first, new)) == [1, 1, 2, 2, 3, 3]


def test_leaders_return(three_voters) -> None:
    """A broker that stops hands over its partitions, and gets them back when it has caught up."""
    cluster = three_voters(SETTINGS)
    name, first, last = next(NAMES), cluster.nodes[0], cluster.nodes[2]
    strom(first, "topic", "create", name, "--partitions", "6")
    before = [each["LeaderId"] for each in partitions(first, name)]
    last.end()
    after = partitions(first, name)
    assert all(each["LeaderId"] in (1, 2) and sorted(each["IsrNodes"]) == [1, 2] for each in after), after
    assert len(strom(first, "topic", "describe", "--under-replicated", name)[0]["partitions"]) == 6
    last.start()
    until(lambda: copied(first, name, {1, 2, 3}), "all in sync")
    until(lambda: [each["LeaderId"] for each in partitions(first, name)] == before, "the preferred leaders")
    assert strom(first, "topic", "describe", "--under-replicated") == []


def test_drained_broker(cluster_of) -> None:
    """A broker is emptied, and gets its share back."""
    cluster = cluster_of(4, SETTINGS)
    name, first = next(NAMES), cluster.nodes[0]
    until(lambda: len(strom(first, "cluster", "status")["nodes"]) == 4, "four brokers")
    strom(first, "topic", "create", name, "--partitions", "8")
    assert any(4 in each["ReplicaNodes"] for each in partitions(first, name))
    # The broker that is asked may not have heard of the topic yet.
    plan = until(lambda: strom(first, "cluster", "drain", "4"), "a plan")
    assert all(4 in step["replicas"] and 4 not in step["newReplicas"] for step in plan), plan
    strom(first, "cluster", "drain", "4", "--execute", "--at-once", "2")
    assert copied(first, name, {1, 2, 3})
    assert strom(first, "cluster", "drain", "4") == []
    assert strom(first, "cluster", "rebalance")
    strom(first, "cluster", "rebalance", "--execute", "--wait")
    assert sum(4 in each["ReplicaNodes"] for each in partitions(first, name)) in (5, 6, 7)


def throttles(cluster: Cluster, name: str) -> list[str]:
    """The settings of throttles that a topic and the brokers have."""
    found = []
    for node in cluster.nodes:
        asked = [{"ResourceType": kind, "ResourceName": key, "ConfigurationKeys": None} for kind, key in ((2, name), (4, str(node.node)))]
        with connect(to=node.bootstrap) as connection:
            for result in connection.call("DescribeConfigs", 1, {"Resources": asked})["Results"]:
                found += [each["Name"] for each in result["Configs"] if "throttled" in each["Name"] and each["ConfigSource"] in (1, 2)]
    return found


def test_throttled_moves(cluster_of) -> None:
    """--throttle slows moves down, and its settings go when they are done or cancelled."""
    cluster = cluster_of(2, SETTINGS)
    name, first = next(NAMES), cluster.nodes[0]
    with connect(to=first.bootstrap, timeout=30) as connection:
        assert create(connection, name, on=[1]) == 0
        for batch in [wire.batch([bytes(1_000_000)])] * 6:
            assert connection.produce(name, batch)["ErrorCode"] == 0
    begun = time.monotonic()
    strom(first, "cluster", "drain", "1", "--execute", "--throttle", "2MB")
    assert time.monotonic() - begun > 1.5 and copied(first, name, {2})
    until(lambda: not throttles(cluster, name), "no throttle after the move")

    command = [binary(), "topic", "reassign", name, "--to", "1", "--throttle", "10KB", "-b", first.bootstrap]
    with subprocess.Popen(command, stderr=subprocess.DEVNULL) as slow:
        try:
            until(lambda: strom(first, "topic", "reassign"), "a move")
        finally:
            slow.kill()
    until(lambda: len(throttles(cluster, name)) == 8, "both brokers know the throttles")
    assert "1 partition moving" in json.dumps(strom(first, "cluster", "status", "--check"))
    strom(first, "topic", "reassign", name, "--cancel")
    until(lambda: not throttles(cluster, name), "no throttle after --cancel")
    assert copied(first, name, {2})
