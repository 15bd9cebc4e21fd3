"""confluent-kafka with the arguments and the output of kcat: -P or -C, the topic, and then settings as KEY=VALUE.

-B is a producer that flushes ten times a second, or commits if it has a transactional id.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found"
import queue
import sys
import threading
import time
from typing import Any

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition


def tell(error: Any, record: Any) -> None:
    print(f"Delivery failed: {error}" if error else f"partition {record.partition()} (offset {record.offset()})", flush=True)


def produce(topic: str, settings: dict[str, str]) -> None:
    producer: Producer = Producer(settings)

    def send() -> None:
        for line in sys.stdin:
            key, value = line.split("\t")
            producer.produce(topic, value, key, on_delivery=tell)

    sender: threading.Thread = threading.Thread(target=send)
    sender.start()
    while sender.is_alive() or len(producer):
        producer.poll(0.1)


def produce_batches(topic: str, settings: dict[str, str]) -> None:
    producer: Producer = Producer(settings)
    commits: bool = "transactional.id" in settings
    if commits:
        producer.init_transactions()
    lines: queue.SimpleQueue[str] = queue.SimpleQueue()

    def read() -> None:
        for line in sys.stdin:
            lines.put(line)

    reader: threading.Thread = threading.Thread(target=read)
    reader.start()
    while reader.is_alive() or not lines.empty():
        time.sleep(0.1)
        if commits:
            producer.begin_transaction()
        for _ in range(lines.qsize()):
            key, value = lines.get().split("\t")
            producer.produce(topic, value, key, on_delivery=tell)
        (producer.commit_transaction if commits else producer.flush)()


def consume(topic: str, settings: dict[str, str]) -> None:
    consumer: Consumer = Consumer({"group.id": topic, "enable.auto.commit": "false", **settings})
    partitions: list[int] = list(consumer.list_topics(topic).topics[topic].partitions)
    consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in partitions])
    while True:
        if (record := consumer.poll(1)) and not record.error():
            tell(None, record)


if __name__ == "__main__":
    {"-P": produce, "-B": produce_batches, "-C": consume}[sys.argv[1]](sys.argv[2], dict(word.split("=", 1) for word in sys.argv[3:]))
