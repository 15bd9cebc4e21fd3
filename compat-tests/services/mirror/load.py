"""A producer and a pipeline with exactly-once, which stay with a cluster until they are told of another."""

import itertools
import threading
import time
from collections.abc import Callable
from contextlib import closing, suppress

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from lib.cluster import until

PARTITIONS: int = 3
QUICK: dict[str, int] = {"log_level": 0, "retry.backoff.ms": 20, "retry.backoff.max.ms": 100, "reconnect.backoff.max.ms": 200}


def committed(cluster, topic: str) -> list[tuple[int, int, int]]:
    """The partition, the offset and the number of each committed record."""
    settings: dict = {"bootstrap.servers": cluster.bootstrap, "group.id": "judge", "enable.auto.commit": False, "enable.partition.eof": True}
    found, ended = [], set()
    with closing(Consumer(settings | QUICK)) as consumer:
        consumer.assign([TopicPartition(topic, index, 0) for index in range(PARTITIONS)])
        while len(ended) < PARTITIONS:
            record = consumer.poll(60)
            if record.error():
                ended.add(record.partition())
            else:
                found.append((record.partition(), record.offset(), int(record.value())))
    return sorted(found)


class Load:
    """Writes numbers to the topic `in`, and copies them to `out` in transactions that also commit the group's offsets."""

    def __init__(self, cluster):
        self.address: str | None = cluster.bootstrap
        self.numbers = itertools.count()
        self.is_writing: bool = True
        self.acknowledged: set[int] = set()
        self.processed: set[int] = set()
        # When each of the two has had a success, and where.
        self.successes: dict[str, list[tuple[float, str]]] = {"records": [], "transactions": []}
        self.threads: list[threading.Thread] = [threading.Thread(target=self.repeat, args=[job]) for job in (self.write, self.process)]

    def __enter__(self) -> "Load":
        for thread in self.threads:
            thread.start()
        self.wait()
        return self

    def __exit__(self, *_: object) -> None:
        self.address = None
        for thread in self.threads:
            thread.join()

    def move(self, cluster) -> None:
        self.address = cluster.bootstrap
        self.wait()

    def wait(self) -> None:
        """Waits until both have had a new success in their present cluster."""
        since: float = time.monotonic()
        until(lambda: all(times[-1][0] > since and times[-1][1] == self.address for times in self.successes.values()), "the load", 120)

    def finish(self, cluster) -> None:
        """Stops the producer, and waits until the output has as many records as the input."""
        self.is_writing = False
        self.threads[0].join()
        until(lambda: len(committed(cluster, "out")) >= len(committed(cluster, "in")), "the rest of the input", 60, 0.2)

    def repeat(self, job: Callable[[str], None]) -> None:
        while (address := self.address) and (self.is_writing or job == self.process):
            with suppress(KafkaException, SystemError):
                job(address)

    def write(self, address: str) -> None:
        def note(error, record) -> None:
            if not error:
                self.acknowledged.add(int(record.value()))
                self.successes["records"].append((time.monotonic(), address))

        producer = Producer({"bootstrap.servers": address, "enable.idempotence": True} | QUICK)
        try:
            while self.address == address and self.is_writing:
                number: int = next(self.numbers)
                producer.produce("in", str(number), partition=number % PARTITIONS, on_delivery=note)
                producer.poll(0)
                time.sleep(0.005)
        finally:
            producer.purge()
            producer.poll(0)

    def process(self, address: str) -> None:
        common: dict = {"bootstrap.servers": address} | QUICK
        group: dict = {"group.id": "pipeline", "auto.offset.reset": "earliest", "enable.auto.commit": False, "session.timeout.ms": 6000,
                       "heartbeat.interval.ms": 500, "fetch.wait.max.ms": 20}
        producer = Producer(common | {"transactional.id": "pipeline", "transaction.timeout.ms": 10_000})
        try:
            self.retry(producer.init_transactions, address)
            with closing(Consumer(common | group)) as consumer:
                consumer.subscribe(["in"])
                while self.address == address:
                    if records := [each for each in consumer.consume(100, 0.02) if not each.error()]:
                        self.copy(records, consumer, producer, address)
        finally:
            producer.purge()
            producer.poll(0)

    def copy(self, records: list, consumer: Consumer, producer: Producer, address: str) -> None:
        producer.begin_transaction()
        for record in records:
            producer.produce("out", record.value(), partition=int(record.value()) // 2 % PARTITIONS)
        ends: dict[int, int] = {record.partition(): record.offset() + 1 for record in records}
        positions: list[TopicPartition] = [TopicPartition("in", *each) for each in ends.items()]
        self.retry(lambda seconds: producer.send_offsets_to_transaction(positions, consumer.consumer_group_metadata(), seconds), address)
        self.retry(producer.commit_transaction, address)
        self.processed |= {int(record.value()) for record in records}
        self.successes["transactions"].append((time.monotonic(), address))

    def retry(self, call: Callable[[float], None], address: str) -> None:
        while True:
            try:
                return call(0.5)
            except KafkaException as failure:
                if not failure.args[0].retriable() or self.address != address:
                    raise
