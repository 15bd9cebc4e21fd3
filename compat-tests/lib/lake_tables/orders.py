"""A real producer of orders, and the rows that a `read_committed` consumer expects of them."""

import functools
import io
import itertools
import json
import random
import threading
import time

import fastavro
from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from lib.cluster import until

PARTITIONS = 3
DAY_MS = 86_400_000


def schema(version):
    """Version 1 adds a column. Version 2 widens a number, and adds a field to a struct and a map."""
    note, city = ({"name": name, "type": ["null", "string"], "default": None} for name in ("note", "city"))
    address = {"type": "record", "name": "Address", "fields": [{"name": "street", "type": "string"}, *[city] * (version > 1)]}
    return {"type": "record", "name": "Order", "fields": [
        {"name": "id", "type": "long"}, {"name": "count", "type": "long" if version > 1 else "int"},
        {"name": "prices", "type": {"type": "array", "items": "double"}}, {"name": "address", "type": address}, *[note] * (version > 0),
        *[{"name": "tags", "type": ["null", {"type": "map", "values": "long"}], "default": None}] * (version > 1),
    ]}


class Orders:
    """Writes transactions to a topic. It aborts a quarter, and a tenth of the records are no orders."""

    def __init__(self, brokers, topic, seed):
        self.brokers, self.topic, self.chance = brokers, topic, random.Random(seed)
        self.bootstrap = ",".join(broker.bootstrap for broker in brokers)
        self.numbers, self.confirmed, self.aborted = itertools.count(), set(), set()
        self.schemas, self.serializers, self.version = {}, {}, 0
        self.producer = Producer({
            "bootstrap.servers": self.bootstrap, "transactional.id": topic, "compression.type": "lz4", "log_level": 0,
            "reconnect.backoff.max.ms": 200, "retry.backoff.max.ms": 200, "transaction.timeout.ms": 300_000,
        })
        self.producer.init_transactions(60)
        self.evolve(0)

    def evolve(self, version):
        """Registers a schema; later records have it."""
        def registered():
            broker = self.chance.choice(self.brokers)
            serializer = AvroSerializer(SchemaRegistryClient({"url": f"http://{broker.admin}"}), json.dumps(schema(version)))
            return serializer, serializer(self.order(0), context)[:5]

        context = SerializationContext(self.topic, MessageField.VALUE)
        serializer, head = until(registered, "the schema is registered", 60)
        self.schemas[head] = fastavro.parse_schema(schema(version))
        self.serializers[version], self.version = functools.partial(serializer, ctx=context), version

    def order(self, number):
        return {
            "id": number, "count": number % 7, "prices": [number / 4] * (number % 3), "note": [None, f"für {number}"][number % 2],
            "address": {"street": f"street {number % 50}", "city": "Bern"}, "tags": {"size": number} if number % 5 else {},
        }

    def record(self, number, value):
        return {"key": b"%d" % number, "value": value, "headers": [("trace", b"%d" % number)] * (number % 2)}

    def name(self, row):
        """What `begin` has returned for a row's record."""
        return row["__key"]

    def begin(self, count):
        """Writes the records of a transaction, each kind and partition in turn, and leaves it open. Returns their keys."""
        self.producer.begin_transaction()
        keys = []
        for number in itertools.islice(self.numbers, count):
            value = self.serializers[self.version if number % 4 else self.chance.randint(0, self.version)](self.order(number))
            value = {7: value[:7], 17: None, 27: b"no order"}.get(number % 31, value)
            keys.append(b"%d" % number)
            self.producer.produce(
                self.topic, partition=number % PARTITIONS, **self.record(number, value),
                timestamp=int(time.time() * 1000) - DAY_MS * (number % 11 == 0),
            )
        assert self.producer.flush(120) == 0
        return keys

    def write(self, count=40, commits=True):
        keys = []
        try:
            keys = self.begin(count)
            if commits:
                self.producer.commit_transaction(120)
                self.confirmed.update(keys)
                return
        except KafkaException as error:
            if not error.args[0].txn_requires_abort() and error.args[0].code() != KafkaError._STATE:
                raise
        self.producer.abort_transaction(120)
        self.aborted.update(keys)

    def write_all_versions(self):
        for version in range(3):
            self.evolve(version)
            for commits in (True, False, True):
                self.write(commits=commits)

    def __enter__(self):
        """Writes on a thread until the block ends."""
        def run():
            try:
                while not self.ends.wait(0.02):
                    self.write(self.chance.randint(1, 40), commits=self.chance.random() > 0.25)
            except Exception as error:
                self.error = error

        self.ends, self.error, self.thread = threading.Event(), None, threading.Thread(target=run, daemon=True)
        self.thread.start()
        return self

    def __exit__(self, kind, *_):
        self.ends.set()
        if kind is None:
            self.thread.join()
        if self.error:
            raise self.error

    def consumed(self):
        """The rows of all records that a consumer gets, by partition and offset."""
        consumer = Consumer({
            "bootstrap.servers": self.bootstrap, "group.id": "judge", "isolation.level": "read_committed", "log_level": 0,
            "enable.partition.eof": True, "enable.auto.commit": False, "fetch.wait.max.ms": 10,
        })
        consumer.assign([TopicPartition(self.topic, partition, OFFSET_BEGINNING) for partition in range(PARTITIONS)])
        rows, ended = [], set()
        while len(ended) < PARTITIONS:
            for message in consumer.consume(1000, 0.05):
                if not message.error():
                    rows.append(self.row(message))
                elif message.error().code() == KafkaError._PARTITION_EOF:
                    ended.add(message.partition())
        consumer.close()
        return sorted(rows, key=place)

    def expected(self):
        """The same, once it has every confirmed record: a commit is confirmed before its markers are written."""
        def complete():
            rows = self.consumed()
            return self.confirmed <= {self.name(row) for row in rows} and rows

        rows = until(complete, "the consumer has every confirmed record", 60)
        assert not self.aborted & {self.name(row) for row in rows}
        return rows

    def row(self, message):
        value = message.value()
        row = {
            "__partition": message.partition(), "__offset": message.offset(), "__leader_epoch": message.leader_epoch(),
            "__timestamp": message.timestamp()[1] * 1000, "__key": message.key(), "__value": value,
            "__headers": [{"key": name, "value": each} for name, each in message.headers() or []],
        }
        if value and value[:5] in self.schemas:
            row |= {"__schema_id": int.from_bytes(value[1:5], "big"), "__schema_name": "Order"}
            try:
                row |= fastavro.schemaless_reader(io.BytesIO(value[5:]), self.schemas[value[:5]]) | {"__value": None}
            except (EOFError, IndexError):
                row["__error"] = True
        return without_nulls(row)


def place(row):
    return row["__partition"], row["__offset"]


def without_nulls(row):
    """Rows then compare equal whatever columns were added later."""
    return {name: without_nulls(value) if isinstance(value, dict) else value for name, value in row.items() if value is not None}
