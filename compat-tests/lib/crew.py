"""confluent-kafka's share consumers at work, and what they saw."""

import collections
import threading
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import AcknowledgeType, KafkaException, ShareConsumer
from lib.cluster import until

# A member learns of a change of its partitions with its next heartbeat.
SETTINGS = ["group.share.min.heartbeat.interval.ms=200", "group.share.heartbeat.interval.ms=200",
            "group.share.min.record.lock.duration.ms=1000", "share.coordinator.state.topic.num.partitions=1",
            "offsets.topic.num.partitions=1"]


def accept(_):
    return AcknowledgeType.ACCEPT


def stumble(message):
    """Releases every seventh record once."""
    is_released = message.offset() % 7 == 0 and message.delivery_count() == 1
    return AcknowledgeType.RELEASE if is_released else AcknowledgeType.ACCEPT


class Crew:
    """So many consumers of a queue with one partition, each in a thread. `work` says how to acknowledge a message."""

    def __init__(self, queue, size=1, work=accept, options=None):
        self.queue, self.work, self.ended = queue, work, threading.Event()
        self.options = {"bootstrap.servers": queue.to, "group.id": queue.group, "log_level": 0, "max.poll.records": 10,
                        "share.acknowledgement.mode": "explicit", "fetch.wait.max.ms": 200,
                        "reconnect.backoff.max.ms": 200} | (options or {})
        self.messages = []
        #: The offsets whose acceptance the broker has confirmed.
        self.accepted = []
        self.pool = ThreadPoolExecutor(size)
        self.members = [self.pool.submit(self._consume) for _ in range(size)]

    def _consume(self):
        with ShareConsumer(self.options) as consumer:
            consumer.subscribe([self.queue.topic])
            while not self.ended.is_set():
                try:
                    self._finish(consumer, list(consumer.poll(0.2)))
                except KafkaException as problem:
                    if problem.args[0].fatal():
                        raise

    def _finish(self, consumer, messages):
        accepted = []
        for message in messages:
            assert not message.error(), message.error()
            self.messages.append(message)
            consumer.acknowledge(message, verdict := self.work(message))
            if verdict == AcknowledgeType.ACCEPT:
                accepted.append(message.offset())
        if messages and list(consumer.commit_sync(10).values()) == [None]:
            self.accepted.extend(accepted)

    def deliveries(self):
        """(offset, delivery count) of all messages, in order."""
        return sorted((message.offset(), message.delivery_count()) for message in list(self.messages))

    def await_accepted(self, count):
        until(lambda: len(self.accepted) >= count, f"{count} accepted records", 60)

    def await_all(self, offsets):
        until(lambda: dict(self.deliveries()).keys() == set(offsets), "a delivery of each record", 60, pause=0.05)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.ended.set()
        self.pool.shutdown()
        for member in self.members:
            member.result()
        twice = [offset for offset, count in collections.Counter(self.accepted).items() if count > 1]
        assert not twice, f"accepted twice: {twice}"


class Interruption:
    """Work for a crew that calls `fault` when it first comes to an offset, while the other members go on."""

    def __init__(self, fault, *offsets):
        self.faults, self.lock = dict.fromkeys(offsets, fault), threading.Lock()

    def __call__(self, message):
        if fault := self.faults.pop(message.offset(), None):
            with self.lock:
                fault()
        return stumble(message)
