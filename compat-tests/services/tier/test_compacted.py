"""A compacted topic in an S3 server."""

import random
import signal

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AdminClient
from lib.clients import stable_ends
from lib.cluster import until

from .records import SETTINGS, status, strom

CONFIGS = ["remote.storage.enable=true", "cleanup.policy=compact", "segment.bytes=1048576", "min.cleanable.dirty.ratio=0.01"]


def change(broker, table, chance, codec):
    """Writes values and tombstones in transactions, and aborts some of them."""
    producer = Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": "t", "compression.type": codec})
    producer.init_transactions(30)
    for number in range(8):
        changes = {b"%d" % chance.randrange(500): chance.randbytes(4000) if chance.random() < 0.8 else None for _ in range(200)}
        producer.begin_transaction()
        for key, value in changes.items():
            producer.produce("t", value, key)
        producer.flush(30)
        if number % 3:
            producer.commit_transaction(30)
            table |= changes
        else:
            producer.abort_transaction(30)


def read(broker):
    consumer = Consumer({"bootstrap.servers": broker.bootstrap, "group.id": "g", "enable.partition.eof": True})
    consumer.assign([TopicPartition("t", 0, OFFSET_BEGINNING)])
    found = []
    while not (message := consumer.poll(30)).error():
        found.append((message.key(), message.value()))
    assert message.error().code() == KafkaError._PARTITION_EOF, message.error()
    consumer.close()
    return found


def test_compacted_topic(server, broker_with):
    """TI9: a reader ends with the last committed value of each key, and gets few others."""
    table, chance = {}, random.Random(1)
    broker = broker_with([*server.settings(), *SETTINGS])
    strom(broker, "topic", "create", "t", *(word for config in CONFIGS for word in ("--config", config)))
    for codec in ("none", "zstd", "lz4"):
        change(broker, table, chance, codec)
        broker.restart(signal.SIGKILL)
    admin = AdminClient({"bootstrap.servers": broker.bootstrap, "log_level": 0})
    until(lambda: stable_ends(admin, [("t", 0)]), "the marker of the commit before the kill", 60)
    until(lambda: all(row["endOffset"] - row["localStartOffset"] < 400 for row in status(broker)), "compaction", 60)
    found = read(broker)
    assert dict(found) == table
    assert len(found) < len(table) + 400, len(found)
