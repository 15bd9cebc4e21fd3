"""Requests on three healthy brokers, none of which may wait until a follower's fetch has timed out."""

import contextlib
import signal
import time
from collections.abc import Iterator

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from lib.clients import PATIENCE, insist
from lib.cluster import Cluster, until
from lib.timing import at_most

pytestmark = pytest.mark.occasional
SETTINGS = ["transaction.state.log.num.partitions=3", "offsets.topic.num.partitions=3"]


@pytest.fixture(scope="module")
def cluster(program: str) -> Iterator[Cluster]:
    """Its end fails if a follower has had to repair itself."""
    with Cluster.joined(3, SETTINGS, program) as three:
        yield three


@pytest.fixture
def admin(cluster: Cluster) -> AdminClient:
    return AdminClient({"bootstrap.servers": cluster.bootstrap, "log_level": 0})


@contextlib.contextmanager
def promptly(what: str) -> Iterator[None]:
    """A step that has missed its wake-up takes the 30 s of the fetch."""
    begun = time.monotonic()
    yield
    assert (took := time.monotonic() - begun) < at_most(10, 25), f"{what} took {took:.0f} s"


def create(admin: AdminClient, topic: str, partitions: int) -> None:
    admin.create_topics([NewTopic(topic, partitions, 3)])[topic].result(PATIENCE)


def connect(cluster: Cluster, settings: dict[str, str]) -> Producer:
    quick = {"topic.metadata.refresh.fast.interval.ms": 20, "topic.metadata.propagation.max.ms": 60_000}
    return Producer({"bootstrap.servers": cluster.bootstrap, "linger.ms": 0, "log_level": 0, **quick, **settings})


def write(producer: Producer, topic: str, partitions: int) -> None:
    until(lambda: len(producer.list_topics(topic, 10).topics[topic].partitions) == partitions, "the topic")
    errors = set()
    for partition in range(partitions):
        producer.produce(topic, b"x", partition=partition, on_delivery=lambda error, _: errors.add(error))
    assert producer.flush(PATIENCE) == 0 and errors == {None}, errors


def test_prompt_transactions(cluster: Cluster, admin: AdminClient) -> None:
    """Transactions follow each other on three partitions."""
    create(admin, "paid", 3)
    producer = connect(cluster, {"transactional.id": "payer"})
    insist(producer.init_transactions, PATIENCE)
    for number in range(60):
        with promptly(f"transaction {number}"):
            producer.begin_transaction()
            write(producer, "paid", 3)
            insist(producer.commit_transaction, PATIENCE)


def test_prompt_new_partitions(cluster: Cluster, admin: AdminClient) -> None:
    """New partitions are copied at once, although fetches of other partitions are waiting."""
    producer = connect(cluster, {})
    for number in range(10):
        with promptly(f"the first write to topic {number}"):
            create(admin, f"new-{number}", 30)
            write(producer, f"new-{number}", 30)


def test_prompt_deletions(cluster: Cluster, admin: AdminClient) -> None:
    """Followers learn at once that records are deleted, and of the records that follow."""
    create(admin, "short", 1)
    producer = connect(cluster, {})
    for number in range(1, 11):
        with promptly(f"deletion {number}"):
            write(producer, "short", 1)
            for deletion in admin.delete_records([TopicPartition("short", 0, number)]).values():
                assert deletion.result(PATIENCE).low_watermark == number


def test_prompt_return(cluster: Cluster, admin: AdminClient) -> None:
    """A broker that was killed joins the in-sync sets of idle partitions."""
    create(admin, "idle", 3)
    write(connect(cluster, {}), "idle", 3)

    def in_sync() -> set[int]:
        return {len(each.isrs) for each in admin.list_topics("idle", 10).topics["idle"].partitions.values()}

    cluster.nodes[2].end(signal.SIGKILL)
    until(lambda: in_sync() == {2}, "the broker leaves", PATIENCE)
    cluster.nodes[2].start()
    with promptly("the return"):
        until(lambda: in_sync() == {3}, "the broker returns", PATIENCE)


@pytest.mark.parametrize("isolation", ["read_committed", "read_uncommitted"])
def test_a_consumer_of_idle_partitions_is_woken_for_each_record(cluster: Cluster, admin: AdminClient, isolation: str) -> None:
    """Its connection keeps the watches of one fetch for the next."""
    create(admin, isolation, 12)
    client = {"bootstrap.servers": cluster.bootstrap, "log_level": 0}
    consumer = Consumer(client | {"group.id": isolation, "enable.auto.commit": False, "isolation.level": isolation, "fetch.wait.max.ms": 30_000})
    producer = Producer(client | {"linger.ms": 0})
    with contextlib.closing(consumer):
        # Until it has these, the consumer may leave a partition out of a fetch that then waits.
        for partition in range(12):
            producer.produce(isolation, b"first", partition=partition)
        assert producer.flush(PATIENCE) == 0
        consumer.assign([TopicPartition(isolation, partition, 0) for partition in range(12)])
        assert all(consumer.poll(PATIENCE + 30) for _ in range(12))
        for number in range(200):
            with promptly(f"record {number}"):
                producer.produce(isolation, str(number), partition=number * number % 11)
                assert consumer.poll(PATIENCE).value() == str(number).encode()
