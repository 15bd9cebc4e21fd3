"""What a broker asks of the object store, by its own counters."""

import json
import os
import time

from confluent_kafka import Consumer, Producer, TopicPartition
from lib.cluster import Node, until
from lib.stores import BUCKET, Server

from .records import SETTINGS, status, strom

ADMIN = "strom.admin.listener=HTTP://127.0.0.1:0"


def counter(node: Node, name: str) -> int:
    (traffic,) = json.loads(strom(node, "tier", "status", "--metrics", node.admin, "--json"))
    return int(traffic[name])


def test_catch_up(server: Server, cluster_of) -> None:
    """A consumer reads 16 cold partitions through a cache for four parts; it downloads at most 1.2 times as much."""
    partitions, each, size = 16, 60, 50_000
    settings = [*server.settings(), *SETTINGS, ADMIN, f"strom.tier=s3://{BUCKET}/cold",
                f"remote.log.index.file.cache.total.size.bytes={8 << 20}"]
    cluster = cluster_of(1, settings)
    node = cluster.nodes[0]
    strom(node, "topic", "create", "t", "--partitions", str(partitions), "--config", "remote.storage.enable=true")
    producer, value = Producer({"bootstrap.servers": node.bootstrap, "batch.size": 250_000}), os.urandom(size)
    for number in range(partitions * each):
        producer.produce("t", value, partition=number % partitions)
    assert producer.flush(60) == 0
    strom(node, "topic", "alter", "t", "--set", "local.retention.ms=1")
    until(lambda: all(row["localStartOffset"] == each for row in status(node)), "uploads", 120, pause=0.2)
    before, left = counter(node, "downloadedBytes"), partitions * each
    consumer = Consumer({"bootstrap.servers": node.bootstrap, "group.id": "g", "enable.auto.commit": False,
                         "max.partition.fetch.bytes": 300_000, "queued.max.messages.kbytes": 1000,
                         "fetch.queue.backoff.ms": 100, "fetch.max.bytes": 1_000_000})
    consumer.assign([TopicPartition("t", number, 0) for number in range(partitions)])

    def is_done() -> bool:
        nonlocal left
        left -= sum(not message.error() for message in consumer.consume(50, 0.1))
        return left == 0

    until(is_done, "all records", 120)
    consumer.close()
    share = (counter(node, "downloadedBytes") - before) / (partitions * each * size)
    print(f"     downloaded {share:.2f} times what was read")
    assert share <= 1.2


def test_idle(server: Server, cluster_of) -> None:
    """TI12: groups that commit the same offsets again cause no request."""
    cluster = cluster_of(1, [*server.settings(), *SETTINGS, ADMIN, f"strom.tier=s3://{BUCKET}/idle"])
    node = cluster.nodes[0]
    strom(node, "topic", "create", "t", "--config", "remote.storage.enable=true")
    groups = [Consumer({"bootstrap.servers": node.bootstrap, "group.id": f"g{number}"}) for number in range(10)]

    def is_quiet() -> bool:
        """Whether four intervals of the catalog pass without a request."""
        before, end = counter(node, "requests"), time.monotonic() + 2
        while time.monotonic() < end:
            for group in groups:
                group.commit(offsets=[TopicPartition("t", 0, 0)], asynchronous=False)
        return 0 < before == counter(node, "requests")

    until(is_quiet, "no request", 30)
    for group in groups:
        group.close()
