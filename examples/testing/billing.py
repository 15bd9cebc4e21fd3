"""A service in plain confluent-kafka, with default settings: it writes an invoice for each order. test_billing.py tests it."""

import json
import sys
from contextlib import closing
from threading import Event
from typing import Any

from confluent_kafka import Consumer, KafkaError, Message, Producer  # type: ignore[import-not-found, unused-ignore]


def run(bootstrap: str, stop: Event) -> None:
    producer: Producer = Producer({"bootstrap.servers": bootstrap})
    # A producer that has not asked for a topic yet finds its leader only after a second.
    producer.list_topics()
    with closing(Consumer({"bootstrap.servers": bootstrap, "group.id": "billing"})) as consumer:
        consumer.subscribe(["orders"])
        while not stop.is_set():
            record: Message | None = consumer.poll(0.05)
            if record is not None and not record.error():
                bill(record, producer)
                consumer.commit(record)


def bill(record: Message, producer: Producer) -> None:
    def reject(reason: str) -> None:
        producer.produce("rejected", record.value(), record.key(), headers={"reason": reason})

    def note(error: KafkaError | None, _: Message) -> None:
        if error:
            reject(error.name())

    try:
        order: dict[str, Any] = json.loads(record.value() or b"")
        producer.produce("invoices", json.dumps({"total": order["count"] * order["price"]}), record.key(), on_delivery=note)
    except (ValueError, KeyError, TypeError):
        reject("unreadable")
    producer.flush()


if __name__ == "__main__":
    run(sys.argv[1], Event())
