"""Loads of librdkafka for benchmarks/run. Like `load`, it prints `begin`, `end` and one line of JSON.

    transactions      one after the other, each with a record for every partition
    commits           commits of a group's offsets, one after the other
    queue             100 jobs at a time, until a share consumer has acknowledged them
    defaults          1,000 records at a time, between clients with their default settings
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import contextlib
import itertools
import json
import sys
import time
from collections.abc import Callable, Generator, Iterator
from typing import Any

from confluent_kafka import Consumer, Producer, ShareConsumer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from lib.clients import PATIENCE, insist

PARTITIONS = 3
VALUE = bytes(1024)
Settings = dict[str, Any]
#: It pauses after each operation.
Load = Generator[None, None, None]


def transactions(settings: Settings, topic: str) -> Load:
    producer = Producer({**settings, "transactional.id": topic, "linger.ms": 0})
    insist(producer.init_transactions, PATIENCE)
    while True:
        producer.begin_transaction()
        for partition in range(PARTITIONS):
            producer.produce(topic, b"x", partition=partition)
        producer.commit_transaction(PATIENCE)
        yield


def commits(settings: Settings, topic: str) -> Load:
    with contextlib.closing(Consumer({**settings, "group.id": topic})) as consumer:
        insist(consumer.committed, [TopicPartition(topic, 0)], PATIENCE)
        for offset in itertools.count():
            consumer.commit(offsets=[TopicPartition(topic, each, offset) for each in range(PARTITIONS)], asynchronous=False)
            yield


def pass_on(producer: Producer, topic: str, count: int, receive: Callable[[int], list[Any]]) -> Load:
    """Sends so many records, and waits for them. A new group begins at the end, so it first gets probes without a value."""
    reached: set[int] = set()
    while missing := set(range(PARTITIONS)) - reached:
        for partition in missing:
            producer.produce(topic, None, partition=partition)
        reached |= {message.partition() for message in receive(PARTITIONS) if not message.error()}
    while True:
        for key in range(count):
            producer.produce(topic, VALUE, str(key))
        left = count
        while left > 0:
            left -= sum(message.value() == VALUE for message in receive(left))
        producer.poll(0)
        yield


def queue(settings: Settings, topic: str) -> Load:
    with ShareConsumer({**settings, "group.id": topic, "fetch.wait.max.ms": 10}) as consumer:
        consumer.subscribe([topic])
        for _ in pass_on(Producer(settings), topic, 100, lambda _: list(consumer.poll(0.1))):
            consumer.commit_sync(PATIENCE)
            yield


def defaults(settings: Settings, topic: str) -> Load:
    with contextlib.closing(Consumer({**settings, "group.id": topic})) as consumer:
        consumer.subscribe([topic])
        yield from pass_on(Producer(settings), topic, 1000, lambda count: consumer.consume(count, 0.1))


def timed(load: Load, seconds: float) -> Iterator[float]:
    """How long each operation takes; there is at least one."""
    begun = last = time.monotonic()
    while last - begun <= seconds:
        next(load)
        before, last = last, time.monotonic()
        yield last - before


def main(name: str, address: str, topic: str, warm_up: str, seconds: str) -> None:
    loads = {load.__name__: load for load in (transactions, commits, queue, defaults)}
    settings = {"bootstrap.servers": address, "log_level": 0}
    with AdminClient(settings) as admin:
        admin.create_topics([NewTopic(topic, PARTITIONS, len(address.split(",")))])[topic].result(PATIENCE)
    with contextlib.closing(loads[name](settings, topic)) as load:
        next(load)
        list(timed(load, float(warm_up)))
        print("begin", flush=True)
        cpu = time.process_time()
        times = sorted(timed(load, float(seconds)))
        print("end", flush=True)
        print(json.dumps({
            "seconds": sum(times), "requests": len(times), "per_second": len(times) / sum(times),
            "latency_us": {f"p{rank}": 1e6 * times[len(times) * rank // 100] for rank in (50, 99)},
            "load_cpu_seconds": time.process_time() - cpu,
        }))


if __name__ == "__main__":
    main(*sys.argv[1:])
