"""A cluster of the last release, which STROM_BEFORE names, is upgraded node by node."""

import os
import time

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from lib.cluster import Cluster, until
from lib.stores import BUCKET, Server

from .records import SETTINGS, advice, offline, status, strom


def write_segments(cluster: Cluster, start: int, count: int) -> None:
    """Writes records whose timestamps give each a segment, and waits until they are only in the store."""
    producer = Producer({"bootstrap.servers": cluster.bootstrap, "batch.num.messages": 1, "enable.idempotence": True})
    begun = int(time.time() - 3600) * 1000
    for number in range(start, start + count):
        producer.produce("t", str(number), timestamp=begun + 2000 * number)
    assert producer.flush(120) == 0
    until(lambda: status(cluster)[0]["localStartOffset"] == start + count, "uploads", 180, pause=0.2)


@pytest.mark.upgrade
def test_upgraded(store: Server) -> None:
    """Each build adds to the pages and manifests of the other, and all objects stay readable."""
    before = os.environ["STROM_BEFORE"]
    settings = [*store.settings(), *SETTINGS, f"strom.tier=s3://{BUCKET}/upgraded"]

    def has_pages() -> bool:
        pages = store.client().get_paginator("list_objects_v2").paginate(Bucket=BUCKET, Prefix="upgraded/")
        return any("/page-" in each["Key"] for page in pages for each in page["Contents"])

    with Cluster.joined(3, settings, before) as cluster:
        strom(cluster, "topic", "create", "t", "--replicas", "3", "--config", "remote.storage.enable=true",
              "--config", "segment.ms=1000", "--config", "local.retention.ms=1")
        write_segments(cluster, 0, 260)
        for index, node in enumerate(cluster.nodes):
            node.program = None
            node.restart()
            write_segments(cluster, 260 + index, 1)
        until(lambda: "strom.cluster.version" in strom(cluster, "cluster", "upgrade"), "the upgrade")
        write_segments(cluster, 263, 1)
        assert has_pages()
        consumer = Consumer({"bootstrap.servers": cluster.bootstrap, "group.id": "g", "enable.auto.commit": False})
        consumer.assign([TopicPartition("t", 0, 0)])
        assert [int(message.value() or -1) for message in consumer.consume(264, 120)] == list(range(264))
        consumer.close()
        assert not advice(cluster.nodes[0])
    code, told = offline(settings, "tier", "verify", "--quick")
    assert code == 0 and told["partitions"][0]["segments"] == 264, told
