"""Where a share group begins, with the default `latest` and the default interval between heartbeats."""

import contextlib
import time

import pytest
from confluent_kafka import ShareConsumer
from conformance.lib import logs, wire
from conformance.lib.broker import connect, expect
from conformance.lib.groups import new_group
from conformance.lib.shares import Queue, Worker, counted, parts
from lib.cluster import Cluster, until
from lib.strom import Broker
from lib.timing import at_most

from .leaders import GROUPS, await_copies, leader

LATEST = {"share.auto.offset.reset": None}


@pytest.fixture(scope="module")
def broker():
    with Broker([]) as broker:
        yield broker


def grow(queue, count):
    request = {"TimeoutMs": 10000, "Topics": [{"Name": queue.topic, "Count": count, "Assignments": None}]}
    expect(queue.c.call("CreatePartitions", 1, request)["Results"][0]["ErrorCode"], 0)
    queue.c.await_leaders(queue.topic, count)
    queue.partitions = count


def lags(queue):
    return {number: part["Lag"] for (_, number), part in queue.offsets().items()}


def test_a_group_gets_the_records_between_its_subscription_and_its_first_fetch(broker):
    queue = Queue(LATEST, to=broker.bootstrap).put(2)
    worker = Worker(queue)
    worker.join()
    queue.put(3)
    worker.comes_to(bool)
    assert lags(queue) == {0: 3}
    worker.gets(counted([2, 3, 4]))


def test_a_member_gets_all_records_of_an_added_partition(broker):
    queue = Queue(LATEST, to=broker.bootstrap)
    worker = queue.worker()
    grow(queue, 2)
    queue.put(3, partition=1)
    worker.comes_to({queue.id: [0, 1]})
    worker.gets(counted(range(3)), partition=1)


def test_an_idle_group_counts_and_gets_the_records_of_an_added_partition(broker):
    for settings in LATEST, {"share.auto.offset.reset": "by_duration:PT1H"}:
        queue = Queue(settings, to=broker.bootstrap)
        expect(parts(queue.reset({0: 0}))[0]["ErrorCode"], 0)
        grow(queue, 2)
        queue.put(3, partition=1, timestamp=logs.NOW - 9 * logs.HOUR)
        assert lags(queue) == {0: 0, 1: 3}
        worker = queue.worker()
        worker.comes_to({queue.id: [0, 1]})
        worker.gets(counted(range(3)), partition=1)


def test_a_partition_that_a_reset_leaves_out_begins_at_the_subscription(broker):
    queue = Queue(LATEST, partitions=2, to=broker.bootstrap).put(3, partition=1)
    expect(parts(queue.reset({0: 0}))[0]["ErrorCode"], 0)
    queue.worker().comes_to({queue.id: [0, 1]})
    assert queue.offsets()[queue.topic, 1]["StartOffset"] == 3


def test_a_group_begins_at_its_subscription_where_other_brokers_lead(enter):
    cluster = enter(Cluster.configured(3, ["offsets.topic.num.partitions=1"]))
    with connect(to=cluster.bootstrap) as c:
        c.call("FindCoordinator", 6, {"CoordinatorKeys": ["any"]})
        topic = c.create_topic(3, replicas=3)
    await_copies(cluster, GROUPS)
    queue = Queue(LATEST, partitions=3, topic=topic, to=leader(cluster.nodes, GROUPS).bootstrap)
    told = queue.c.call("Metadata", 12, {"Topics": [{"Name": topic}]})["Topics"][0]
    leaders = {part["PartitionIndex"]: part["LeaderId"] for part in told["Partitions"]}
    assert len(set(leaders.values())) > 1, leaders

    def put(count):
        for number, node in leaders.items():
            with connect(to=cluster.node(node).bootstrap) as c:
                c.await_leaders(topic, 3)
                expect(c.produce(topic, wire.batch([b"job"] * count), number)["ErrorCode"], 0)
    put(2)
    queue.worker()
    put(1)
    until(lambda: lags(queue) == {0: 1, 1: 1, 2: 1}, "a lag of one record in each partition", 10)


@contextlib.contextmanager
def subscribed(broker, topic, group):
    with ShareConsumer({"bootstrap.servers": broker.bootstrap, "group.id": group, "log_level": 0}) as consumer:
        consumer.subscribe([topic])
        yield consumer


def check_wait(since, what):
    seconds = time.monotonic() - since
    print(f"    the first job came {seconds * 1000:.0f} ms after {what}")
    assert seconds < at_most(0.2, 3), seconds


def test_the_first_job_comes_at_once():
    with Broker([]) as broker, connect(to=broker.bootstrap) as c:
        for what in "the first subscription of a broker", "a later subscription":
            topic, since = c.create_topic(), time.monotonic()
            with subscribed(broker, topic, new_group()) as consumer:
                until(lambda: c.produce(topic, wire.batch([b"job"])) and list(consumer.poll(0.005)), "a job", pause=0)
                check_wait(since, what)


def test_a_topic_that_is_created_after_the_subscription_is_read_at_once_from_its_start(broker):
    group = new_group()
    with connect(to=broker.bootstrap) as c, subscribed(broker, "awaited", group) as consumer:
        def has_joined():
            consumer.poll(0.005)
            return c.call("ShareGroupDescribe", 1, {"GroupIds": [group]})["Groups"][0]["Members"]
        until(has_joined, "the member")
        since = time.monotonic()
        expect(c.produce(c.create_topic(name="awaited"), wire.batch([b"first"]))["ErrorCode"], 0)
        [job] = until(lambda: list(consumer.poll(0.005)), "the job", 15, pause=0)
        assert job.value() == b"first"
        check_wait(since, "the creation of its topic")
