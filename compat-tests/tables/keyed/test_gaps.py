"""Stock consumers pass the offsets that a merged table or a rescaling leaves without a record."""

import asyncio
import contextlib
import subprocess
import sys

import aiokafka
import kafka
import pytest
from confluent_kafka import TopicPartition
from conformance.lib.broker import connect
from lib.cluster import until
from lib.keyed import caught_up, write_as_java
from lib.programs import passes
from lib.records import create

from .test_rescaling import HASHED, rescale
from .test_switch import consumer_of

LEVELS = ["read_committed", "read_uncommitted"]
END = 4


@pytest.fixture(scope="module")
def topics(api):
    """Partitions that end at END, and the offsets of their records. Key "a" stays in the first of two partitions, and "d" moves."""
    create(api, "firsts", 1, "strom.merge=first")
    create(api, "halves", 1, *HASHED)
    for table_keys, keys in ("aa", "ad"), ("a", "a"), ("a", "a"):
        write_as_java(api, "firsts__in", [{"key": key, "value": "{}"} for key in table_keys])
        caught_up(api, "firsts")
        write_as_java(api, "halves", [{"key": key, "value": "{}"} for key in keys])
    create(api, "moved", 1, *HASHED)
    write_as_java(api, "moved", [{"key": "d", "value": "{}"}] * END)
    for topic in "halves", "moved":
        rescale(api, topic, 2)
    return {("firsts", 0): [0], ("halves", 0): [0, 2, 3], ("halves", 1): [1], ("moved", 0): []}


def with_librdkafka(api, place, start, level):
    with consumer_of(api, "unused", **{"isolation.level": level, "enable.partition.eof": True, "enable.auto.commit": False, "check.crcs": True}) as consumer:
        consumer.assign([TopicPartition(*place, start)])
        found = []
        while not (each := consumer.poll(30)).error():
            found.append(each.offset())
        assert (each.error().name(), each.offset()) == ("_PARTITION_EOF", END)
        if level == "read_committed":
            assert consumer.position([TopicPartition(*place)])[0].offset == END
        return found


def with_kafka_python(api, place, start, level):
    # Version 2.0.2 has no such setting.
    settings = {"isolation_level": level} if level == "read_committed" else {}
    with contextlib.closing(kafka.KafkaConsumer(bootstrap_servers=api.broker.bootstrap, fetch_max_wait_ms=20, **settings)) as consumer:
        place, found = kafka.TopicPartition(*place), []
        consumer.assign([place])
        consumer.seek(place, start)

        def is_at_end():
            found.extend(each.offset for each in consumer.poll(20).get(place, []))
            return consumer.position(place) == END

        until(is_at_end, "the end", pause=0)
        return found


def with_aiokafka(api, place, start, level):
    async def read(place):
        async with aiokafka.AIOKafkaConsumer(bootstrap_servers=api.broker.bootstrap, isolation_level=level, fetch_max_wait_ms=20) as consumer:
            consumer.assign([place])
            consumer.seek(place, start)
            found = []
            while await consumer.position(place) < END:
                found += [each.offset for each in (await consumer.getmany(timeout_ms=20)).get(place, [])]
            return found

    return asyncio.run(asyncio.wait_for(read(aiokafka.TopicPartition(*place)), 60))


@pytest.mark.parametrize("level", LEVELS)
@pytest.mark.parametrize("read", [with_librdkafka, with_kafka_python, with_aiokafka])
def test_a_consumer_gets_only_the_records_and_reaches_the_end(api, topics, read, level):
    for place, offsets in topics.items():
        for start in 0, 1, END - 1:
            assert read(api, place, start, level) == [each for each in offsets if each >= start], (place, start)


@pytest.mark.parametrize("isolation", [0, 1])
def test_a_response_has_the_form_that_the_clients_for_go_and_node_need(api, topics, isolation):
    """kafka-go, at version 10, fails at empty batches and takes markers for records. Sarama miscounts earlier records."""
    with connect(to=api.broker.bootstrap) as connection:
        def given(topic, start, version):
            part = connection.fetch(topic, start, isolation=isolation, version=version)
            return [("marker" if batch.control else "data", [each.offset for each in batch.records]) for batch in part["batches"]]

        assert given("firsts", 0, 10) == [("data", [0])]
        for topic, start in ("firsts", 1), ("firsts", END - 1), ("moved", 0):
            assert given(topic, start, 10) == [("marker", [start - 1])]
            assert [each for each in given(topic, start, 11) if each[1]] == [("marker", [END - 1])]


@pytest.mark.long
def test_the_kafka_python_that_knows_no_transactions_reaches_the_end(tmp_path):
    passes(sys.executable, "-m", "pip", "install", "--quiet", "--target", tmp_path, "kafka-python==2.0.2")
    passes(sys.executable, "-m", "pytest", __file__, "-k", "with_kafka_python-read_uncommitted", PYTHONPATH=str(tmp_path))


def test_librdkafka_and_kcat_follow_a_table_through_many_ignored_changes(api):
    """librdkafka reports an error at the eleventh response without a record."""
    create(api, "followed", 1, "strom.merge=first")
    kcat = ["kcat", "-C", "-q", "-u", "-b", api.broker.bootstrap, "-t", "followed", "-c", "2", "-f", "%k\n"]
    with contextlib.ExitStack() as stack:
        process = stack.enter_context(subprocess.Popen(kcat, stdout=subprocess.PIPE, text=True))
        stack.callback(process.kill)
        consumers = [stack.enter_context(consumer_of(api, "unused", **{"isolation.level": level, "enable.partition.eof": True, "enable.auto.commit": False}))
                     for level in LEVELS]
        for consumer in consumers:
            consumer.assign([TopicPartition("followed", 0, 0)])
        for end, key in enumerate("a" * 16 + "b", 1):
            write_as_java(api, "followed__in", [{"key": key, "value": "{}"}])
            for consumer in consumers:
                while not (each := consumer.poll(30)).error() or each.offset() < end:
                    assert not each.error() or each.error().name() == "_PARTITION_EOF", each.error()
                assert each.error().name() == "_PARTITION_EOF", each.error()
            if end in (1, 17):
                assert process.stdout.readline() == f"{key}\n"
        assert process.wait(30) == 0
