"""The store is away, is the wrong one, or is not needed."""

import os
import subprocess
import time

import pytest
from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from lib.cluster import until
from lib.stores import BUCKET
from tier.link import Link

from .nodes import WITHOUT_VOLUMES, Nodes, through

UNUSABLE = "diskless topics cannot use the object store"


def flood(cluster):
    """Sends 309 MiB in requests that time out. Returns how many MiB the broker took before it refused them."""
    producer = Producer({"bootstrap.servers": cluster.bootstrap, "acks": 1, "request.timeout.ms": 1, "retries": 0,
                         "log_level": 0})
    errors = []
    for _ in range(360):
        producer.produce("flood", bytes(900_000), on_delivery=lambda error, _: errors.append(error and error.code()))
    assert producer.flush(60) == 0 and set(errors) == {KafkaError.REQUEST_TIMED_OUT, KafkaError.NOT_ENOUGH_REPLICAS}, errors
    return errors.count(KafkaError.REQUEST_TIMED_OUT) * 900_000 >> 20


def test_store_away(store):
    """Producers wait even with acks=1, the backlog is bounded, and consumers and classic topics go on."""
    with Link(store.port) as link, Nodes(*through(link, store)) as cluster:
        node = cluster.add("request.timeout.ms=3000").start()
        cluster.strom("topic create flood waiting -c diskless.enable=true")
        cluster.create()
        before, link.refuses, errors = node.memory()[1], True, []
        producer = Producer({"bootstrap.servers": cluster.bootstrap, "enable.idempotence": True, "log_level": 0})
        producer.produce("waiting", "patient", on_delivery=lambda error, _: errors.append(error))
        assert 250 < (taken := flood(cluster)) < 300, taken
        cluster.await_problem(UNUSABLE)
        assert node.memory()[1] < before + 100, (before, node.memory())
        assert producer.flush(0) == 1 and cluster.strom("consume waiting") == ""
        assert len(cluster.strom("consume t").split()) == len(cluster.written)
        cluster.strom("produce classic", text="a\n")
        assert cluster.strom("consume classic") == "a\n"
        cluster.strom("topic delete flood")
        link.refuses = False
        assert producer.flush(60) == 0 and errors == [None], errors
        assert cluster.strom("consume waiting") == "patient\n"
        cluster.check()
        cluster.await_health()


def test_broker_cut_off(store):
    """The partitions of the only broker that cannot use the store fail over, and return."""
    with Link(store.port) as link, Nodes(*store.settings(), f"strom.tier=s3://{BUCKET}/cut") as cluster:
        cluster.add().start()
        cluster.add(f"strom.tier.endpoint=http://127.0.0.1:{link.port}").start()
        cluster.create()
        cluster.await_leaders({1: 3, 2: 3})
        link.refuses = True
        cluster.write()
        cluster.await_leaders({1: 6})
        cluster.await_problem(UNUSABLE)
        link.refuses = False
        cluster.await_leaders({1: 3, 2: 3})


def test_wrong_store():
    """A broker with another store than its cluster says so, leads nothing, and writes no records to it."""
    with Nodes() as cluster:
        cluster.add().start()
        cluster.create()
        second = cluster.add(f"strom.tier=file://{cluster.bucket}/wrong").start()
        cluster.write()
        cluster.await_problem("/wal/home")
        cluster.await_leaders({1: 6})
        assert not (found := list(cluster.bucket.glob("wrong/**/0*"))), found
        second.settings.pop()
        second.restart()
        cluster.await_leaders({1: 3, 2: 3})


def test_idle(store):
    """ZD8: a cluster without diskless topics asks for nothing under wal/, and an idle one with them uploads nothing."""
    with Link(store.port) as link, Nodes(*through(link, store), f"strom.tier=s3://{BUCKET}/idle") as cluster:
        node = cluster.add().start()
        cluster.strom("topic create classic -c remote.storage.enable=true -c segment.ms=1")
        until(lambda: cluster.strom("produce classic", text="a\n") or b".segment" in b"".join(link.requests), "the tier", pause=0.3)
        node.restart()
        cluster.strom("consume classic")
        assert not wal_requests(link), link.requests
        cluster.create()
        assert wal_requests(link)
        link.requests.clear()
        # Only time shows that nothing happens. These are 150 intervals between uploads.
        time.sleep(3)
        assert not wal_requests(link), link.requests


def test_shared_uploads():
    """The waiting requests of one connection share their uploads: one after the other, they would take minutes."""
    with Nodes("log.diskless.enable=true", "diskless.append.commit.interval.ms=1000") as cluster:
        cluster.add().start()
        cluster.create(partitions=1)
        client = {"bootstrap.servers": cluster.bootstrap, "log_level": 0}
        producer, consumer = Producer(client | {"batch.num.messages": 1}), Consumer(client | {"group.id": "g"})
        for offset in range(201):
            consumer.commit(offsets=[TopicPartition("t", 0, offset)], asynchronous=offset % 200 > 0)
        consumer.close()
        for _ in range(4000):
            producer.produce("t", "a")
        assert producer.flush(60) == 0
        assert (count := len(list(cluster.bucket.glob("*/wal/*/0*")))) < 25, count


@pytest.mark.root
def test_small_cache():
    """A disk that is smaller than one segment takes three times its size."""
    with Nodes(*WITHOUT_VOLUMES) as cluster:
        node = cluster.add()
        os.makedirs(node.data)
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=60m", "strom-test", node.data], check=False).returncode:
            pytest.skip("needs root, to give the node a small disk")
        try:
            node.start()
            cluster.create()
            producer = Producer({"bootstrap.servers": cluster.bootstrap, "enable.idempotence": True, "log_level": 0})
            for _ in range(1800):
                producer.produce("large", bytes(100_000))
            assert producer.flush(120) == 0
            assert " 1800 " in cluster.strom("tier status large")
            cluster.check()
        finally:
            subprocess.run(["umount", "--lazy", node.data], check=True)


def wal_requests(link):
    return [line for line in link.requests if b"/wal/" in line.replace(b"%2F", b"/")]
