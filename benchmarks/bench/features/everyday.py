"""The brokers' CPU time for clients that keep librdkafka's default settings: a trickle of records, and kcat with each codec.

The topic has the broker's default settings, and a copy of each partition on every broker.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call"
import contextlib
import functools
import os
import random
import subprocess
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from lib.clients import PATIENCE
from lib.cluster import until

from .. import feature_goals, proc
from ..orders import as_json, order
from . import Figures

VALUE_BYTES = 200
# The longest wait for brokers that are still busy with a new topic, in seconds.
SETTLING = 3


def settings(run: Any) -> dict[str, Any]:
    return {"bootstrap.servers": ",".join(run.broker.addresses), "log_level": 0}


def kcat(run: Any, *words: str) -> list[str]:
    return ["kcat", "-q", "-b", ",".join(run.broker.addresses), "-t", run.topic, *words]


def cpu_seconds(run: Any) -> float:
    return sum(map(proc.cpu_clock, run.broker.pids))


def create(run: Any, partitions: int) -> Producer:
    """Creates the topic, and writes one record to each partition. Returns the producer, which is connected."""
    with AdminClient(settings(run)) as admin:
        wish = NewTopic(run.topic, partitions, len(run.broker.addresses))
        admin.create_topics([wish], request_timeout=PATIENCE, operation_timeout=PATIENCE)[run.topic].result()
    producer = Producer(settings(run))
    for partition in range(partitions):
        producer.produce(run.topic, b"0", partition=partition)
    assert producer.flush(PATIENCE) == 0, "the first records were not acknowledged"
    return producer


@contextlib.contextmanager
def following(run: Any, first: int, more: int) -> Iterator[None]:
    """A kcat that has read the `first` records at the start of the block, and so many `more` at its end."""
    with tempfile.NamedTemporaryFile() as dots, subprocess.Popen(kcat(run, "-C", "-u", "-f", "."), stdout=dots) as reader:
        try:
            until(lambda: os.path.getsize(dots.name) >= first, "the first records in kcat", PATIENCE)
            yield
            until(lambda: os.path.getsize(dots.name) >= first + more, "all records in kcat", PATIENCE)
        finally:
            reader.kill()


def delays(producer: Producer, consumer: Consumer, topic: str, count: int, rate: int) -> Iterator[float]:
    """Sends records at a fixed rate. Yields the milliseconds that each one takes to the consumer."""
    begun, sent, received = time.monotonic(), 0, 0
    while received < count:
        assert time.monotonic() < begun + count / rate + PATIENCE, f"only {received} of {count} records arrived"
        while sent < min(count, (time.monotonic() - begun) * rate):
            producer.produce(topic, f"{time.monotonic():<{VALUE_BYTES}}", str(sent))
            sent += 1
        if record := consumer.poll(0.001):
            assert not record.error(), record.error()
            received += 1
            yield 1000 * (time.monotonic() - float(record.value()))


def trickle(run: Any, given: Any) -> Figures:
    """Every consumer reads all partitions. One times the records, and the others are kcat."""
    producer, count = create(run, given.partitions), round(given.rate * given.seconds)
    with contextlib.ExitStack() as stack:
        consumer = stack.enter_context(Consumer({**settings(run), "group.id": run.topic, "enable.auto.commit": False}))
        consumer.assign([TopicPartition(run.topic, partition, 0) for partition in range(given.partitions)])
        for _ in range(given.consumers - 1):
            stack.enter_context(following(run, given.partitions, count))
        assert len(consumer.consume(given.partitions, PATIENCE)) == given.partitions, "the first records are missing"
        proc.await_rest(run.broker.pids, SETTLING)
        before = cpu_seconds(run)
        found = sorted(delays(producer, consumer, run.topic, count, given.rate))
        used = cpu_seconds(run) - before
    yield feature_goals.TRICKLE, 1e6 * used / count
    for rank in 50, 99:
        yield feature_goals.DELAY.format(rank), found[count * rank // 100]


@functools.cache
def orders_file(place: str, count: int) -> str:
    """A line for each order: its customer, a tab, and its JSON."""
    rng = random.Random(1)
    with open(path := f"{place}/orders.txt", "wb") as file:
        for each in (order(rng, number) for number in range(count)):
            file.write(b"%b\t%b\n" % (each.customer.encode(), as_json(each)))
        os.fsync(file)
    return path


def codecs(run: Any, given: Any) -> Figures:
    path = orders_file(run.place, given.orders)
    create(run, given.partitions)
    proc.await_rest(run.broker.pids, SETTLING)
    for codec in given.codecs.split(","):
        before, begun = cpu_seconds(run), time.monotonic()
        subprocess.run(kcat(run, "-P", "-K", "\t", "-z", codec, "-l", path), check=True)
        used, seconds = cpu_seconds(run) - before, time.monotonic() - begun
        yield feature_goals.CODEC.format(codec), used
        yield f"{codec}: orders/s", given.orders / seconds
