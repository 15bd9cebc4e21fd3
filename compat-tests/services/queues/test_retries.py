"""Dead letters (KIP-1191), and delays before a redelivery."""

import signal
import time

import pytest
from confluent_kafka import AcknowledgeType
from conformance.lib import logs, wire
from conformance.lib.broker import connect, expect
from conformance.lib.shares import ACCEPT, GAP, REJECT, RELEASE, Queue, counted
from lib.cluster import until
from lib.crew import SETTINGS, Crew
from lib.strom import Broker
from lib.timing import at_most

from .dead_letters import COPY, ENABLED, TOPIC, letters

BACKOFF, MAX_BACKOFF = "strom.share.retry.backoff.ms", "strom.share.retry.backoff.max.ms"
REJECTED, EXHAUSTED = "Offset rejected by client.", "Offset delivery count exceeded the threshold."


@pytest.fixture(scope="module")
def broker():
    with Broker(SETTINGS) as broker:
        yield broker


def with_dead_letters(broker, settings=None, partitions=1):
    """A queue, and its dead-letter topic of two partitions."""
    queue = Queue(settings, partitions=partitions, to=broker.bootstrap)
    topic = queue.c.create_topic(2, configs=ENABLED, name=f"dlq.{queue.topic}")
    queue.configure({TOPIC: topic})
    return queue, topic


def origin(letter, *names):
    return tuple(dict(letter.headers)[f"__dlq.errors.{name}".encode()].decode() for name in names)


def test_a_dead_letter_names_its_origin_and_has_no_payload(broker):
    queue, topic = with_dead_letters(broker, partitions=4)
    worker = queue.put(4, partition=3).worker().gets(counted(range(4)), partition=3)
    worker.send_acknowledgements(Topics=worker.topics([3], [(0, 3, ACCEPT, GAP, RELEASE, REJECT)]))
    [letter] = letters(queue.c, topic, 1, partition=1)
    told = origin(letter, "topic", "partition", "offset", "group", "delivery.count", "message")
    assert told == (queue.topic, "3", "3", queue.group, "1", REJECTED), told
    assert letter.key is None and letter.value is None and logs.end(queue.c, topic) == 0, letter


def test_a_missing_dead_letter_topic_is_created_on_request():
    with Broker([*SETTINGS, "errors.deadletterqueue.auto.create.topics.enable=true"]) as broker:
        queue = Queue({TOPIC: "dlq.made"}, to=broker.bootstrap)
        queue.put(1).worker().gets({0: 1}).acknowledge((0, 0, REJECT))
        assert [origin(letter, "topic") for letter in letters(queue.c, "dlq.made", 1)] == [(queue.topic,)]


def test_rejected_and_exhausted_records_are_copied_from_a_compressed_batch(broker):
    queue, topic = with_dead_letters(broker, {COPY: "true"})
    batch = wire.batch([b"fine", b"\xff\0", None, b"hard"], keys=[b"ACCEPT", b"REJECT", b"REJECT", b"RELEASE"], codec=4)
    expect(queue.c.produce(queue.topic, batch)["ErrorCode"], 0)
    with Crew(queue, work=lambda message: AcknowledgeType[message.key().decode()]):
        queue.await_lag(0)
    found = sorted((*origin(r, "offset", "delivery.count", "message"), r.key, r.value) for r in letters(queue.c, topic, 3))
    assert found == [("1", "1", REJECTED, b"REJECT", b"\xff\0"), ("2", "1", REJECTED, b"REJECT", None),
                     ("3", "5", EXHAUSTED, b"RELEASE", b"hard")], found


def test_a_record_that_crashes_its_consumers_becomes_a_dead_letter(broker):
    queue, topic = with_dead_letters(broker)
    queue.put(1)
    for count in range(1, 6):
        queue.worker().gets({0: count}).c.close()
    assert [origin(letter, "offset", "message") for letter in letters(queue.c, topic, 1)] == [("0", EXHAUSTED)]


def test_a_kill_after_a_rejection_loses_no_dead_letter(broker):
    queue, topic = with_dead_letters(broker)
    worker = queue.put(50).worker().gets(counted(range(50))).acknowledge((0, 49, REJECT))
    broker.restart(signal.SIGKILL)
    queue.c = connect(to=broker.bootstrap)
    queue.c.await_leaders(queue.topic)
    queue.put(1)
    worker.reconnect(broker.bootstrap).gets({50: 1})
    until(lambda: {int(*origin(r, "offset")) for r in letters(queue.c, topic, 50)} == set(range(50)), "each dead letter")


def test_dead_letters_fit_the_size_limit_of_their_topic(broker):
    queue, topic = with_dead_letters(broker, {COPY: "true"})
    logs.alter_topic(queue.c, topic, {"max.message.bytes": 2000})
    queue.put(10, size=1000).worker().gets(counted(range(10))).acknowledge((0, 9, REJECT))
    assert [letter.value for letter in letters(queue.c, topic, 10)] == [bytes(1000)] * 10


def test_dead_letters_wait_until_their_topic_takes_them(broker):
    queue = Queue(to=broker.bootstrap).put(1)
    topic = queue.c.create_topic(name=f"dlq.{queue.topic}")
    queue.configure({TOPIC: topic})
    worker = queue.worker().gets({0: 1}).acknowledge((0, 0, REJECT))
    assert broker.says("the topic lacks errors.deadletterqueue.group.enable") and logs.end(queue.c, topic) == 0
    queue.put(1)
    worker.gets({1: 1}).acknowledge((1, 1, ACCEPT))
    logs.alter_topic(queue.c, topic, ENABLED)
    assert [origin(letter, "offset") for letter in letters(queue.c, topic, 1)] == [("0",)]
    queue.await_lag(0)


def test_wrong_settings_are_refused(broker):
    queue = Queue(to=broker.bootstrap)
    for name, value in [(TOPIC, "__consumer_offsets"), (TOPIC, "no-prefix"), (COPY, "yes"), (BACKOFF, -1),
                        (BACKOFF, "soon"), (MAX_BACKOFF, -1)]:
        expect(queue.try_to_configure({name: value}), 40, f"{name}={value}")
    assert {COPY: "false", BACKOFF: "0"}.items() <= queue.settings().items(), queue.settings()


def delay(worker, count):
    """Releases offset 0, and returns the seconds until a waiting fetch has it for this delivery."""
    begun = time.monotonic()
    worker.acknowledge((0, 0, RELEASE)).gets({0: count}, MaxWaitMs=15000)
    return time.monotonic() - begun


def test_the_delay_doubles_with_each_delivery(broker):
    worker = Queue({BACKOFF: 200, MAX_BACKOFF: 60000}, to=broker.bootstrap).put(1).worker().gets({0: 1})
    for count, seconds in (2, 0.2), (3, 0.4), (4, 0.8):
        assert seconds - 0.01 < (took := delay(worker, count)) < at_most(seconds + 0.15, 10), (count, took)


def test_the_delay_has_a_maximum(broker):
    queue = Queue(to=broker.bootstrap).put(1)
    worker = queue.worker().gets({0: 1})
    for count in 2, 3, 4:
        delay(worker, count)
    queue.configure({BACKOFF: 1000, MAX_BACKOFF: 1200})
    assert 1.19 < (took := delay(worker, 5)) < at_most(1.5, 7.5), took


def test_a_delayed_record_holds_up_no_others(broker):
    queue = Queue({BACKOFF: 60000, MAX_BACKOFF: 60000}, to=broker.bootstrap).put(3, 2)
    worker = queue.worker().gets({0: 1}, MaxRecords=1, ShareAcquireMode=1).acknowledge((0, 0, RELEASE))
    worker.gets(counted(range(1, 5))).acknowledge((1, 4, ACCEPT)).leave()
    queue.worker().gets_nothing(MaxWaitMs=300)
    queue.await_lag(1)


def test_a_new_leader_keeps_records_delayed_and_writes_dead_letters_without_a_consumer(broker):
    delayed = Queue({BACKOFF: 60000, MAX_BACKOFF: 60000}, to=broker.bootstrap).put(1)
    delayed.worker().gets({0: 1}).acknowledge((0, 0, RELEASE)).leave()
    queue = Queue(to=broker.bootstrap).put(1)
    topic = queue.c.create_topic(name=f"dlq.{queue.topic}")
    queue.configure({TOPIC: topic})
    queue.worker().gets({0: 1}).acknowledge((0, 0, REJECT)).leave()
    broker.restart()
    delayed.c = queue.c = connect(to=broker.bootstrap)
    logs.alter_topic(queue.c, topic, ENABLED)
    assert [origin(letter, "offset") for letter in letters(queue.c, topic, 1)] == [("0",)]
    delayed.put(1).worker().gets({1: 1})
