"""A small application that passes the tests of docs/how-to/ten-tests.md. `python shop.py ADDRESS` ships the orders that wait."""

import sys
from collections.abc import Iterator
from contextlib import closing
from typing import Any, Protocol

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer  # type: ignore[import-not-found, unused-ignore]


class Bank(Protocol):
    def charge(self, key: str, order: str) -> None:
        """Takes the money for an order, unless it has seen the key before."""


class Checkout:
    """Writes to the topic `orders`."""

    def __init__(self, bootstrap: str) -> None:
        self.producer: Producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True})

    def place(self, order: str, timeout: float = 30) -> None:
        """Returns when the order is stored. After a TimeoutError, it may still be stored later."""
        results: list[KafkaError | None] = []
        self.producer.produce("orders", order, on_delivery=lambda error, _: results.append(error))
        self.producer.flush(timeout)
        if not results:
            raise TimeoutError(f"{order} is not confirmed")
        if any(results):
            raise KafkaException(results[0])


def bill(bootstrap: str, bank: Bank) -> None:
    """Charges the orders that wait."""
    with closing(consumer_of(bootstrap, "billing")) as consumer:
        for record, order in waiting(consumer):
            bank.charge(f"{record.partition()}-{record.offset()}", order)
            try:
                consumer.commit(message=record, asynchronous=False)
            except KafkaException as error:
                # The partition's next owner gets the order again, and the bank knows its key.
                print(f"{order} is not committed: {error}", file=sys.stderr)


def ship(bootstrap: str) -> None:
    """Copies the orders that wait to the topic `shipments`, each exactly once."""
    producer: Producer = Producer({"bootstrap.servers": bootstrap, "transactional.id": "shipping"})
    with closing(consumer_of(bootstrap, "shipping")) as consumer:
        producer.init_transactions()
        for _, order in waiting(consumer):
            producer.begin_transaction()
            producer.produce("shipments", order)
            producer.send_offsets_to_transaction(consumer.position(consumer.assignment()), consumer.consumer_group_metadata())
            producer.commit_transaction()


def consumer_of(bootstrap: str, group: str) -> Consumer:
    settings: dict[str, Any] = {
        "bootstrap.servers": bootstrap,
        "group.id": group,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        # The end of a partition is reported after a fetch that has waited in vain.
        "enable.partition.eof": True,
        "fetch.wait.max.ms": 10,
    }
    consumer: Consumer = Consumer(settings)
    consumer.subscribe(["orders"])
    return consumer


def waiting(consumer: Consumer) -> Iterator[tuple[Message, str]]:
    """The records with their orders, until the consumer has reached the end of each of its partitions."""
    ended: set[int | None] = set()
    while not ended or not ended.issuperset(each.partition for each in consumer.assignment()):
        record: Message | None = consumer.poll(1)
        if record is None:
            continue
        error: KafkaError | None = record.error()
        if error is None:
            yield record, (record.value() or b"").decode()
        elif error.code() == KafkaError._PARTITION_EOF:
            ended.add(record.partition())
        elif error.fatal():
            raise KafkaException(error)


if __name__ == "__main__":
    ship(sys.argv[1])
