"""A producer that writes while a block runs. Afterwards each record must be acknowledged, and stand at its offset."""

import threading
import time

from confluent_kafka import Consumer, Producer, TopicPartition
from lib.proxy import in_background

from packages.helm.release import PATIENCE

TOPIC, PARTITIONS = "orders", 6
# The address of a pod that is gone is silent, and by default librdkafka waits half a minute for it.
EAGER = {"socket.connection.setup.timeout.ms": 5000, "reconnect.backoff.max.ms": 500, "log_level": 0}


def login(user, password):
    return {"sasl.mechanism": "SCRAM-SHA-512", "sasl.username": user, "sasl.password": password}


class Load:
    def __init__(self, release, settings=None, topic_options=()):
        release.strom("topic", "create", TOPIC, "--if-not-exists", "--partitions", str(PARTITIONS), *topic_options)
        self.release, self.settings = release, {"bootstrap.servers": release.bootstrap} | EAGER | (settings or {})
        self.producer = Producer(self.settings | {"enable.idempotence": True})
        self.acknowledged, self.errors, self.slowest, self.over = [], [], 0, threading.Event()

    def __enter__(self):
        self.thread = in_background(self.write)
        self.await_writes()
        return self

    def write(self):
        number = 0
        while not self.over.wait(0.03):
            number += 1
            self.producer.produce(TOPIC, b"%d" % number, partition=number % PARTITIONS, on_delivery=self.report)
            self.producer.poll(0)

    def report(self, error, message):
        if error:
            self.errors.append(error)
        else:
            self.acknowledged.append((message.partition(), message.value(), message.offset()))
            self.slowest = max(self.slowest, message.latency())

    def await_writes(self):
        mark = len(self.acknowledged)
        self.release.wait(lambda: len({each[0] for each in self.acknowledged[mark:]}) == PARTITIONS, "writes go on")

    def __exit__(self, failure, *_):
        try:
            if not failure:
                self.await_writes()
        finally:
            self.over.set()
            self.thread.join()
        if not failure:
            assert self.producer.flush(PATIENCE) == 0 and not self.errors, self.errors[:3]
            self.check()
            print(f"  {len(self.acknowledged)} records are all there; the slowest took {self.slowest:.1f} s")

    def check(self):
        consumer = Consumer(self.settings | {"group.id": "check", "enable.auto.commit": False})
        consumer.assign([TopicPartition(TOPIC, partition, 0) for partition in range(PARTITIONS)])
        found, deadline = [], time.monotonic() + PATIENCE
        while len(found) < len(self.acknowledged) and time.monotonic() < deadline:
            messages = consumer.consume(1000, 0.2)
            found += [(each.partition(), each.value(), each.offset()) for each in messages if not each.error()]
        consumer.close()
        # librdkafka reports no offset for a batch whose success it infers from that of a later one.
        inferred = {value for _, value, offset in self.acknowledged if offset is None}
        found = [(partition, value, None if value in inferred else offset) for partition, value, offset in found]
        assert sorted(found) == sorted(self.acknowledged), list(set(found) ^ set(self.acknowledged))[:10]
