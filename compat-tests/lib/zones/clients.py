"""Producers and consumers of librdkafka and of Java. A record has 1 KiB, and begins with its writer and its number."""

import os
import subprocess
import time
from collections import Counter
from pathlib import Path

from confluent_kafka import Consumer, Producer, ShareConsumer

from lib import jars

MARKER = b"crossing-marker"
FILLING = os.urandom(480).hex().encode()
PATIENCE = 240


def options(cluster, zone, more=None):
    """The settings of a client; without a zone its id has none."""
    return {"bootstrap.servers": cluster.bootstrap, "client.id": "app" + f",diskless_az={zone}" * bool(zone)} | (more or {})


def record(writer, number):
    return b" ".join([writer.encode(), b"%d" % number, MARKER, FILLING]).ljust(1024)


def name_of(value):
    writer, number, _ = value.split(b" ", 2)
    return writer.decode(), int(number)


def write(settings, writer, count, rate=0, topic="t", partitions=6):
    """Sends the records in batches of 64 KiB, at most `rate` a second."""
    errors, begun = [], time.monotonic()
    producer = Producer({"batch.size": 65536, "linger.ms": 100, "log_level": 0, "delivery.report.only.error": True} | settings)
    for number in range(count):
        while len(producer) > 50_000 or (rate and number > (time.monotonic() - begun) * rate):
            producer.poll(0.01)
        producer.produce(topic, record(writer, number), partition=number // 60 % partitions, on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(PATIENCE) == 0 and not any(errors), errors[:3]


def take(poll, count):
    """Polls until it has so many different records, and returns how often each has come."""
    found, deadline = Counter(), time.monotonic() + PATIENCE
    while len(found) < count:
        assert time.monotonic() < deadline, f"{len(found)} of {count} records have come"
        for message in poll():
            assert not message.error(), message.error()
            assert MARKER + b" " + FILLING[:100] in message.value() or b"java" in message.value()
            found[name_of(message.value())] += 1
            deadline = time.monotonic() + PATIENCE
    return found


def read(settings, group, count, topic="t"):
    """Reads the records as a group, and checks that each comes once."""
    consumer = Consumer({"group.id": group, "auto.offset.reset": "earliest", "log_level": 0, "fetch.queue.backoff.ms": 10} | settings)
    try:
        consumer.subscribe([topic])
        found = take(lambda: consumer.consume(5000, 0.2), count)
    finally:
        consumer.close()
    assert found.total() == count, found.most_common(3)
    return found


def share(settings, group, count, topics=("t",)):
    with ShareConsumer({"group.id": group, "log_level": 0} | settings) as consumer:
        consumer.subscribe(list(topics))
        found = take(lambda: consumer.poll(0.2), count)
        consumer.commit_sync()
    return found


class Java:
    """Runs Load.java, which is compiled into a folder."""

    def __init__(self, classes):
        jars.install()
        jars.compile_java([Path(__file__).with_name("Load.java")], classes)
        self.command = [*jars.JAVA, "-cp", f"{classes}:{jars.LIBRARIES}", "Load"]

    def line(self, settings, *words):
        return [*self.command, settings["bootstrap.servers"], settings["client.id"], *map(str, words)]

    def run(self, settings, *words):
        subprocess.run(self.line(settings, *words), check=True, timeout=3 * PATIENCE)
