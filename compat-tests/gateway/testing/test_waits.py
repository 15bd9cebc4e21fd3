"""`strom group wait` and `strom topic wait` end when their condition holds, and otherwise say what they saw."""

import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from lib.cluster import Node, until
from lib.commands import strom

from .brokers import add, cluster_for_tests, faults


def lack(broker, *words):
    return strom(broker, *words, "--timeout", "1s", code=1)


def consumer_of(broker, topic, **settings):
    consumer = Consumer({"bootstrap.servers": broker.bootstrap, "group.id": topic, "log_level": 0} | settings)
    consumer.subscribe([topic])
    return closing(consumer)


def polled_while(consumer, broker, *words):
    """The values that a consumer reads while a command runs."""
    with ThreadPoolExecutor() as threads:
        command, values = threads.submit(strom, broker, *words), []
        while not command.done():
            values += [record.value() for record in consumer.consume(100, 0.02)]
        command.result()
        return values


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_a_member_counts_only_when_it_will_skip_no_new_record(broker, topic, protocol):
    assert "does not exist" in lack(broker, "group", "wait", topic)
    held = add(broker, f"ListOffsets hold --topic {topic} --times all")
    with consumer_of(broker, topic, **{"group.protocol": protocol}) as consumer:
        until(lambda: consumer.poll(0.02) or faults(broker)[0][0], "the consumer looks for the end")
        assert f"has not fetched from {topic}:0" in lack(broker, "group", "wait", topic)
        strom(broker, "fault", "clear", held)
        polled_while(consumer, broker, "group", "wait", topic)
        strom(broker, "produce", topic, text="tea\n")
        assert consumer.poll(60).value() == b"tea"
        assert "has 1 member instead of 2" in lack(broker, "group", "wait", topic, "--members", "2")
    strom(broker, "group", "wait", topic, "--members", "0")


def test_a_fetch_from_before_an_eviction_does_not_count(broker, topic):
    with consumer_of(broker, topic, **{"group.protocol": "consumer"}) as consumer:
        polled_while(consumer, broker, "group", "wait", topic)
        add(broker, f"ListOffsets hold --topic {topic} --times all")
        strom(broker, "group", "evict", topic, "--yes")
        until(lambda: consumer.poll(0.02) or faults(broker)[0][0], "the consumer looks for the end again")
        assert f"has not fetched from {topic}:0" in lack(broker, "group", "wait", topic)
        strom(broker, "fault", "clear")


def test_a_reader_without_a_group_does_not_stand_in_for_a_member(broker, topic):
    strom(broker, "produce", topic, text="tea\n")
    with closing(Consumer({"bootstrap.servers": broker.bootstrap, "group.id": "unused"})) as reader:
        reader.assign([TopicPartition(topic, 0, 0)])
        assert reader.poll(60).value() == b"tea"
        add(broker, f"ListOffsets hold --topic {topic} --times all")
        with consumer_of(broker, topic) as consumer:
            until(lambda: consumer.poll(0.02) or faults(broker)[0][0], "the member looks for the end")
            assert f"has not fetched from {topic}:0" in strom(broker, "group", "wait", topic, "--timeout", "2s", code=1)
            strom(broker, "fault", "clear")
            polled_while(consumer, broker, "group", "wait", topic)


def test_another_group_that_has_paused_holds_up_no_wait(broker, topic):
    with consumer_of(broker, topic, **{"group.id": f"{topic}-other"}) as other:
        polled_while(other, broker, "group", "wait", f"{topic}-other")
        other.pause(other.assignment())
        # The first record ends its last fetch.
        strom(broker, "produce", topic, text="tea\n")
        with consumer_of(broker, topic) as consumer:
            polled_while(consumer, broker, "group", "wait", topic)
            strom(broker, "produce", topic, text="jam\n")
            assert consumer.poll(60).value() == b"jam"


def test_a_group_lacks_a_subscribed_topic_that_does_not_exist(broker, topic):
    with consumer_of(broker, topic, **{"group.protocol": "consumer", "auto.offset.reset": "earliest"}) as consumer:
        consumer.subscribe([topic, f"{topic}-later"])
        polled_while(consumer, broker, "group", "wait", topic, "--topic", topic)
        assert f"lacks the topic {topic}-later" in lack(broker, "group", "wait", topic)
        # The consumer does not poll, so it cannot take the new partition.
        strom(broker, "produce", f"{topic}-later", text="tea\n")
        lack(broker, "group", "wait", topic, "--committed")


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_a_member_with_a_pattern_skips_no_record_of_a_cluster(protocol):
    with cluster_for_tests(3) as cluster:
        broker = cluster.nodes[0]
        strom(broker, "topic", "create", "orders", "--partitions", "6")
        with consumer_of(broker, "^ord.*", **{"group.id": "billing", "group.protocol": protocol}) as consumer:
            polled_while(consumer, broker, "group", "wait", "billing")
            for partition in range(6):
                strom(broker, "produce", "orders", "--partition", str(partition), text="tea\n")
            assert sorted(consumer.poll(60).partition() for _ in range(6)) == list(range(6))
            consumer.commit(asynchronous=False)
            strom(broker, "group", "wait", "billing", "--committed")


def test_a_member_whose_offset_is_deleted_counts_only_when_it_has_found_the_end(broker, topic):
    strom(broker, "produce", topic, text="tea\njam\n")
    strom(broker, "group", "reset", topic, "--create", "--topic", topic, "--to-earliest", "--execute")
    strom(broker, "topic", "delete-records", topic, "--before", "1")
    add(broker, f"ListOffsets hold --topic {topic} --times all")
    with consumer_of(broker, topic) as consumer:
        until(lambda: consumer.poll(0.02) or faults(broker)[0][0], "the consumer looks for the end")
        assert f"has not fetched from {topic}:0" in lack(broker, "group", "wait", topic)
        strom(broker, "fault", "clear")
        polled_while(consumer, broker, "group", "wait", topic)


def test_commits_are_not_judged_during_a_rebalance(broker, topic):
    with consumer_of(broker, topic, **{"heartbeat.interval.ms": 100}) as first:
        polled_while(first, broker, "group", "wait", topic)
        first.commit(offsets=[TopicPartition(topic, 0, 0)], asynchronous=False)
        strom(broker, "group", "wait", topic, "--committed")
        # The first member does not poll, so it does not join again.
        with consumer_of(broker, topic):
            until(lambda: "PreparingRebalance" in strom(broker, "group", "describe", topic), "the rebalance")
            assert "is in the state PreparingRebalance" in lack(broker, "group", "wait", topic, "--committed")
            first.poll(1)


def test_a_group_has_committed_everything_also_before_aborted_records_and_without_testing():
    with Node([]) as broker:
        strom(broker, "topic", "create", "orders", "--partitions", "2")
        producer = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": "import"})
        producer.init_transactions(60)
        producer.begin_transaction()
        producer.produce("orders", "tea", partition=0)
        producer.commit_transaction(60)
        producer.begin_transaction()
        producer.produce("orders", "figs", partition=0)
        assert producer.flush(60) == 0
        producer.abort_transaction(60)
        with consumer_of(broker, "orders", **{"auto.offset.reset": "earliest", "enable.auto.commit": False}) as consumer:
            record = consumer.poll(60)
            strom(broker, "group", "wait", "orders", "--members", "1")
            assert "orders:0 has no offset, and ends at " in lack(broker, "group", "wait", "orders", "--committed")
            consumer.commit(record, asynchronous=False)
        assert strom(broker, "group", "wait", "orders", "--committed") == "orders: has committed everything\n"
        strom(broker, "produce", "orders", "--partition", "1", text="jam\n")
        assert "orders:1 has no offset" in lack(broker, "group", "wait", "orders", "--committed")


def test_a_topic_is_awaited_before_it_exists_and_by_a_filter(broker):
    assert "topic later, which does not exist" in lack(broker, "topic", "wait", "later")
    with ThreadPoolExecutor() as threads:
        waiting = threads.submit(strom, broker, "topic", "wait", "later", "--count", "2", "--where", "n > 1", "--json")
        for number in range(4):
            strom(broker, "produce", "later", text=f'{{"n": {number}}}\n')
        assert [json.loads(line)["offset"] for line in waiting.result().splitlines()] == [2, 3]
    seen = lack(broker, "topic", "wait", "later", "--where", "n > 5")
    assert "it has 4 committed records, and 0 of them match" in seen and '{"n": 3}' in seen
