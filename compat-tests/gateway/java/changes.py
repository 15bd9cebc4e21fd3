"""Random changes of the table `customers`, and the comparison of the topic with them."""

import contextlib
import json
import random
import threading
from collections import defaultdict
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, Message, TopicPartition
from lib.cluster import until

from .postgres import Postgres

TOPIC: str = "shop.public.customers"
# The page's own customers have smaller ids.
FIRST_ID: int = 100
Row = dict[str, object]


class Event(NamedTuple):
    """`op` is Debezium's letter, or `tombstone`."""

    op: str
    before: Row | None = None
    after: Row | None = None


class Changes:
    """Knows the events that each customer must have in the topic, in their order."""

    def __init__(self, postgres: Postgres, bootstrap: str, seed: int):
        self.postgres: Postgres = postgres
        self.bootstrap: str = bootstrap
        self.chance: random.Random = random.Random(seed)
        self.rows: dict[int, Row] = {}
        self.expected: dict[int, list[Event]] = defaultdict(list)
        self.count: int = 0

    @contextlib.contextmanager
    def being_made(self) -> Iterator[None]:
        """Commits transactions in the background, and rolls one back beside each."""
        is_over = threading.Event()

        def write() -> None:
            while not is_over.wait(0.1):
                statements = "".join(self.change() for _ in range(self.chance.randint(1, 30)))
                self.postgres.run(f"BEGIN; {statements} COMMIT; BEGIN; DELETE FROM customers; ROLLBACK;")

        with ThreadPoolExecutor(1) as pool:
            writer = pool.submit(write)
            try:
                yield
            finally:
                is_over.set()
                writer.result()

    def change(self) -> str:
        """Chooses a change, notes its events, and returns its statement."""
        self.count += 1
        key = FIRST_ID + self.chance.randrange(200)
        before, events = self.rows.pop(key, None), self.expected[key]
        if before and self.chance.random() < 0.3:
            events += [Event("d", before), Event("tombstone")]
            return f"DELETE FROM customers WHERE id = {key};"
        city = f"Zürich {self.count}"
        self.rows[key] = {"id": key, "name": "Zoë", "city": city}
        events.append(Event("u" if before else "c", before, self.rows[key]))
        if before:
            return f"UPDATE customers SET city = '{city}' WHERE id = {key};"
        return f"INSERT INTO customers VALUES ({key}, 'Zoë', '{city}');"

    def await_more(self, count: int) -> None:
        goal = self.count + count
        until(lambda: self.count >= goal, f"{count} more rows change", 120)

    def await_first_events(self) -> None:
        """Returns when the connector is at work on the changes that are being made."""
        earlier = total(self.captured())
        until(lambda: total(self.captured()) > earlier, "new changes arrive", 120, pause=1)

    def check(self) -> None:
        """Call it while no changes are being made."""
        # Events come in the order of the commits, so no repeated one can follow the last.
        def has_last_events() -> bool:
            captured = self.captured()
            return total(captured) >= total(self.expected) and all(captured[key][-2:] == events[-2:] for key, events in self.expected.items())

        with contextlib.suppress(AssertionError):
            until(has_last_events, "the last changes arrive", 400, pause=2)
        captured = self.captured()
        for key in self.expected.keys() | captured.keys():
            assert captured[key] == self.expected[key], f"customer {key} has\n{captured[key]}\nand should have\n{self.expected[key]}"
        print(f"{total(captured)} events so far, as expected", flush=True)

    def captured(self) -> dict[int, list[Event]]:
        events: dict[int, list[Event]] = defaultdict(list)
        for record in self.committed_records():
            key = json.loads(record.key())["payload"]["id"]
            value = json.loads(record.value())["payload"] if record.value() else {"op": "tombstone"}
            if key >= FIRST_ID:
                events[key].append(Event(value["op"], value.get("before"), value.get("after")))
        return events

    def committed_records(self) -> Iterator[Message]:
        settings = {"group.id": "judge", "isolation.level": "read_committed", "enable.partition.eof": True, "enable.auto.commit": False}
        with contextlib.closing(Consumer({"bootstrap.servers": self.bootstrap, "log_level": 0, **settings})) as consumer:
            unread = set(consumer.list_topics(TOPIC, 30).topics[TOPIC].partitions)
            consumer.assign([TopicPartition(TOPIC, partition, OFFSET_BEGINNING) for partition in unread])
            while unread:
                record = consumer.poll(30)
                assert record is not None, f"the partitions {unread} are not served"
                if record.error():
                    assert record.error().code() == KafkaError._PARTITION_EOF, record.error()
                    unread.discard(record.partition())
                else:
                    yield record


def total(events: dict[int, list[Event]]) -> int:
    return sum(map(len, events.values()))
