"""What clients see of `strom fault`, and what the broker has done with their requests."""

import time
from contextlib import closing

import pytest
from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from conformance.lib import logs, wire
from conformance.lib.broker import Closed
from lib.cluster import until
from lib.commands import strom

from .brokers import add, faults, link

QUICK = {"retry.backoff.ms": 5, "reconnect.backoff.ms": 5, "linger.ms": 0, "log_level": 0}


def stored(c, topic):
    return b"".join(record.value for record in logs.records_of(c, topic))


def request(*topics, value=b"x", acks=-1):
    return {"Acks": acks, "TimeoutMs": 60_000, "TopicData": [
        {"Name": topic, "PartitionData": [{"Index": 0, "Records": wire.batch([value])}]} for topic in topics]}


def deliver(broker, topic, values, **settings):
    """Produces each byte in a request of its own, and returns the errors."""
    producer, errors = Producer({"bootstrap.servers": broker.bootstrap, "batch.num.messages": 1} | QUICK | settings), []
    producer.list_topics(topic, timeout=60)
    for value in values:
        producer.produce(topic, bytes([value]), on_delivery=lambda error, _: errors.append(error and error.code()))
    assert producer.flush(60) == 0
    return [error for error in errors if error]


@pytest.mark.parametrize("kind, copies", [
    ("lose-request", 1), pytest.param("lose-response", 2, marks=pytest.mark.smoke), ("error=NOT_ENOUGH_REPLICAS", 1),
    ("error=REQUEST_TIMED_OUT", 2), ("error=NOT_LEADER_OR_FOLLOWER --applied", 2)])
def test_a_retry_duplicates_what_was_applied_unless_the_producer_is_idempotent(broker, c, topic, kind, copies):
    add(broker, f"Produce {kind} --topic {topic}")
    assert deliver(broker, topic, b"a") == []
    add(broker, f"Produce {kind} --topic {topic}")
    assert deliver(broker, topic, b"bcdefg", **{"enable.idempotence": True}) == []
    assert stored(c, topic) == b"a" * copies + b"bcdefg"
    assert faults(broker) == [(1, 0), (1, 0)]


def test_an_error_spares_the_other_topics_of_its_request(broker, c, topic):
    other = c.create_topic()
    for error in "MESSAGE_TOO_LARGE", "NOT_ENOUGH_REPLICAS_AFTER_APPEND":
        add(broker, f"Produce error={error} --topic {topic}")
        answer = c.call("Produce", 9, request(topic, other))
        codes = {each["Name"]: each["PartitionResponses"][0]["ErrorCode"] for each in answer["Responses"]}
        assert (error in wire.error(codes[topic]), codes[other]) == (True, 0)
    assert (stored(c, topic), stored(c, other)) == (b"x", b"xx")


def test_the_counts_choose_among_the_requests_that_match(broker, c, topic):
    add(broker, f"produce error=CORRUPT_MESSAGE --topic {topic} --client chosen --skip 1 --every 2 --times 2")
    strom(broker, "produce", topic, "--command-property", "client.id=chosen", text="own\n")
    other, codes = c.create_topic(), []
    for _ in range(7):
        for name, client in (other, "chosen"), (topic, "spared"), (topic, "chosen"):
            codes.append(c.call("Produce", 9, request(name), client=client)["Responses"][0]["PartitionResponses"][0]["ErrorCode"])
    assert (codes[2::3], sum(codes)) == ([0, 0, 2, 0, 2, 0, 0], 4)
    assert faults(broker, "clear") == [(2, 0)]
    assert faults(broker) == []


def test_no_response_follows_a_lost_one(broker, c, topic):
    add(broker, "Produce lose-response --skip 1")
    with link(broker) as victim:
        # The hold keeps the broker from reading until all requests have been sent.
        held = add(broker, "Metadata hold --client victim")
        victim.send("Metadata", 1, {"Topics": []}, client="victim")
        numbers = [victim.send("Produce", 9, request(topic, value=value, acks=acks)) for value, acks in ((b"a", -1), (b"b", 1), (b"c", 1))]
        strom(broker, "fault", "wait", held)
        strom(broker, "fault", "clear", held)
        assert [victim.receive()[0] for _ in range(2)][1] == numbers[0]
        with pytest.raises(Closed):
            victim.receive()
    assert stored(c, topic) == b"ab"


def test_a_held_response_keeps_its_place_and_its_request_is_applied(broker, c, topic):
    held = add(broker, "Produce hold")
    with link(broker) as victim:
        numbers = [victim.send("Produce", 9, request(topic, value=value)) for value in (b"a", b"b")]
        strom(broker, "fault", "wait", held)
        assert (stored(c, topic), faults(broker, "clear", "--dry-run")) == (b"a", [(1, 1)])
        assert faults(broker, "clear", held) == [(1, 1)]
        assert [victim.receive()[0] for _ in numbers] == numbers
    add(broker, "Produce hold")
    with link(broker) as gone:
        gone.send("Produce", 9, request(topic, value=b"c"))
        until(lambda: faults(broker) == [(1, 1)], "the response is held")
    until(lambda: faults(broker) == [(1, 0)], "the response of a client that has gone is dropped")
    add(broker, f"Fetch delay=200ms --topic {topic}")
    begun = time.monotonic()
    assert logs.values(c.fetch(topic)["batches"]) == [b"a", b"b", b"c"]
    assert time.monotonic() - begun >= 0.19


def test_a_producer_meets_only_what_its_acks_allow(broker, c, topic):
    for kind in "lose-response", "hold", "error=REQUEST_TIMED_OUT", "error=NOT_ENOUGH_REPLICAS":
        add(broker, f"Produce {kind}")
    c.send("Produce", 9, request(topic, value=b"a", acks=0))
    until(lambda: stored(c, topic) == b"a", "the record", ignored=())
    assert faults(broker, "clear") == [(0, 0)] * 4
    add(broker, "Produce error=MESSAGE_TOO_LARGE")
    with link(broker) as victim:
        victim.send("Produce", 9, request(topic, value=b"b", acks=0))
        with pytest.raises(Closed):
            victim.receive()
    assert stored(c, topic) == b"a"


@pytest.mark.parametrize("kind, committed", [("NOT_COORDINATOR", -1), ("COORDINATOR_NOT_AVAILABLE --applied", 7)])
def test_a_commit_that_fails_is_stored_only_if_it_is_applied(broker, c, topic, kind, committed):
    def commit(group):
        answer = c.call("OffsetCommit", 8, {"GroupId": group, "GenerationIdOrMemberEpoch": -1, "Topics": [
            {"Name": topic, "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 7}]}]})
        return answer["Topics"][0]["Partitions"][0]["ErrorCode"]

    add(broker, f"OffsetCommit error={kind} --group {topic} --topic {topic}")
    until(lambda: c.call("FindCoordinator", 1, {"Key": topic})["ErrorCode"] == 0 and commit("other") == 0, "a coordinator")
    assert kind.split()[0] in wire.error(commit(topic))
    with closing(Consumer({"bootstrap.servers": broker.bootstrap, "group.id": topic})) as consumer:
        assert max(consumer.committed([TopicPartition(topic, 0)], 60)[0].offset, -1) == committed


def test_a_transaction_is_committed_once_through_faults_at_each_step(broker, c, topic):
    for fault in ("InitProducerId error=NOT_COORDINATOR --applied", "AddOffsetsToTxn lose-response",
                  "TxnOffsetCommit error=COORDINATOR_LOAD_IN_PROGRESS", "EndTxn error=COORDINATOR_NOT_AVAILABLE --applied"):
        add(broker, fault)
    held = add(broker, "EndTxn hold")
    producer = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": topic} | QUICK)
    with closing(Consumer({"bootstrap.servers": broker.bootstrap, "group.id": topic})) as consumer:
        producer.init_transactions(60)
        producer.begin_transaction()
        producer.produce(topic, b"a")
        producer.send_offsets_to_transaction([TopicPartition(topic, 0, 1)], consumer.consumer_group_metadata(), 60)
        producer.flush(60)

        def is_held():
            with pytest.raises(KafkaException) as failure:
                producer.commit_transaction(0.05)
            assert failure.value.args[0].code() == KafkaError._TIMED_OUT
            return faults(broker)[-1] == (1, 1)

        until(is_held, "the commit is held", ignored=())
        assert consumer.committed([TopicPartition(topic, 0)], 60)[0].offset == 1
        strom(broker, "fault", "clear", held)
        producer.commit_transaction(60)
    assert (stored(c, topic), faults(broker)) == (b"a", [(1, 0)] * 4)


@pytest.mark.parametrize("words, reason", [
    ("Heartbeat error=UNKNOWN_MEMBER_ID", "strom group evict"), ("Produce error=PRODUCER_FENCED", "strom txn abort"),
    ("Fetch error=OFFSET_OUT_OF_RANGE", "strom topic delete-records"), ("Fetch error=NOT_LEADER_OR_FOLLOWER", "gets no errors"),
    ("Produce error=NOT_COORDINATOR", "NOT_ENOUGH_REPLICAS"), ("Produce error=MESSAGE_TOO_LARGE --applied", "never applied"),
    ("Produce hold --applied", "only an error"), ("Produce hold --group g", "to a group"), ("EndTxn hold --topic t", "to a topic"),
    ("Vote hold", "Produce, Fetch"), ("Produce delay=5", "needs a unit"), ("Produce drop", "lose-request"),
    ("Produce hold --times 0", "at least 1"), ("Produce hold --every 0 --dry-run", "at least 1")])
def test_what_kafka_could_not_do_is_refused(broker, words, reason):
    assert reason in strom(broker, "fault", "add", *words.split(), code=64)
    assert faults(broker) == []


def test_a_wait_fails_without_a_hit(broker):
    assert "would" in strom(broker, "fault", "add", "EndTxn", "hold", "--dry-run")
    assert faults(broker) == []
    unmet = add(broker, "EndTxn hold")
    assert f"waiting for fault {unmet}" in strom(broker, "fault", "wait", unmet, "--timeout", "1", code=1)
    assert "there is no fault 999" in strom(broker, "fault", "wait", "999", code=1)
    assert (faults(broker, "clear", "999"), faults(broker)) == ([], [(0, 0)])
