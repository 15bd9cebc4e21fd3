"""Each event is one command, and has taken effect when that returns."""

import json
import signal
from contextlib import closing

import pytest
from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from conformance.lib import logs
from conformance.lib.broker import Closed
from lib.cluster import until
from lib.commands import strom
from lib.members import share_member, streams_member

from .brokers import add, cluster_for_tests, faults, link


def members(broker, group):
    return [member["member"] for member in json.loads(strom(broker, "group", "describe", group, "--json"))[0]["members"]]


@pytest.mark.parametrize("settings", [
    {"heartbeat.interval.ms": 100}, {"group.protocol": "consumer"}, {"group.protocol": "consumer", "group.instance.id": "one"}])
def test_an_evicted_member_loses_its_partitions_and_cannot_commit(broker, c, topic, settings):
    c.produce(topic, [b"a"])
    lost, base = [], {"bootstrap.servers": broker.bootstrap, "auto.offset.reset": "earliest", "enable.auto.commit": False, "log_level": 0}
    with closing(Consumer(base | {"group.id": topic} | settings)) as consumer:
        consumer.subscribe([topic], on_lost=lambda _, partitions: lost.extend(partitions))
        until(lambda: consumer.poll(0.05), "the record")
        before = members(broker, topic)
        assert "has no member nobody" in strom(broker, "group", "evict", topic, "--member", "nobody", "--yes", code=1)
        assert "--yes" in strom(broker, "group", "evict", topic, code=1)
        assert "would" in strom(broker, "group", "evict", topic, "--dry-run")
        assert members(broker, topic) == before
        chosen = settings.get("group.instance.id", before[0])
        assert json.loads(strom(broker, "group", "evict", topic, "--member", chosen, "--yes", "--json")) == {"evicted": before}
        assert members(broker, topic) == []
        with pytest.raises(KafkaException):
            consumer.commit(offsets=[TopicPartition(topic, 0, 1)], asynchronous=False)
        assert until(lambda: consumer.poll(0.05), "the record again").value() == b"a"
        assert [place.topic for place in lost] == [topic]


@pytest.mark.parametrize("member", [share_member, streams_member])
def test_members_of_other_kinds_of_groups_are_evicted(broker, topic, member):
    # The member's own farewell finds it gone.
    with pytest.raises(AssertionError, match="'ErrorCode': 25"), member(broker, topic, topic) as name:
        assert strom(broker, "group", "evict", topic, "--yes") == f"{name}: evicted\n"
        assert members(broker, topic) == []


@pytest.mark.parametrize("is_open", [True, False])
def test_a_fenced_producer_cannot_commit(broker, c, topic, is_open):
    producer = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": topic, "log_level": 0})
    producer.init_transactions(60)
    producer.list_topics(topic, timeout=60)
    producer.begin_transaction()
    if is_open:
        producer.produce(topic, b"a")
        assert producer.flush(60) == 0
    assert "producer fenced" in strom(broker, "txn", "abort", topic, "--fence", "--yes")
    assert c.list_offset(topic, -1, isolation=1)["Offset"] == logs.end(c, topic) == 2 * is_open
    with pytest.raises(KafkaException, match="(?i)fenced"):
        producer.produce(topic, b"b")
        producer.commit_transaction(60)


def test_leaders_move_and_a_fault_is_on_all_brokers_or_on_one():
    with cluster_for_tests(3) as cluster:
        first = cluster.nodes[0]
        with link(first) as c:
            topic = c.create_topic(replicas=3)

        def elect(choice):
            leader = json.loads(strom(first, "topic", "elect", f"{topic}:0", "--leader", choice, "--json"))[0]["leader"]
            for node in cluster.nodes:
                with link(node) as c:
                    assert c.call("Metadata", 5, {"Topics": [{"Name": topic}]})["Topics"][0]["Partitions"][0]["LeaderId"] == leader
            return leader

        # Followers meet no fault, or the records would not be committed.
        add(first, "Fetch hold --times all")
        everywhere = add(first, "Produce lose-response --times 3")
        for choice in "2", "next", "next":
            with link(cluster.node(elect(choice))) as c, pytest.raises(Closed):
                c.produce(topic, [b"a"])
        assert faults(first, "clear", everywhere) == [(3, 0)]
        assert "no such replica" in strom(first, "topic", "elect", topic, "--leader", "9", code=1)

        one = add(first, "Produce error=NOT_ENOUGH_REPLICAS --broker 3")
        for leader, code in ("1", 0), ("3", 19):
            with link(cluster.node(elect(leader))) as c:
                assert c.produce(topic, [b"b"])["ErrorCode"] == code
        strom(first, "fault", "wait", one)
        cluster.node(2).end(signal.SIGKILL)
        assert faults(first, "clear") == [(0, 0), (1, 0)]
