"""Changes of a table of PostgreSQL, shaped as Debezium's manual describes them, in the forms of Kafka Connect's converters."""

import json

from confluent_kafka import KafkaError, Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.serialization import SerializationContext
from lib.lake import attached
from lib.strom import Broker

from .judges import create, http, strom
from .keyed import UPSERTS
from .package import NEVER


def record(name, /, **fields):
    name = f"shop.public.customers.{name}"
    return {"type": "record", "name": name, "connect.name": name, "fields": [{"name": field, "type": kind} for field, kind in fields.items()]}


ROW = record("Value", id={"type": "int", "connect.default": 0}, city=["null", "string"])
SCHEMAS = {
    "key": record("Key", id="int"),
    "value": record("Envelope", before=["null", ROW], after=["null", ROW["name"]], source=record("Source", lsn=["null", "long"]), op="string"),
}


def change(op, key=None, city=None, **headers):
    row = key and {"id": key, "city": city}
    value = op and {"before": row if op == "d" else None, "after": None if op == "d" else row, "source": {"lsn": 1}, "op": op}
    return key and {"id": key}, value, {f"__debezium.{name}": json.dumps({"id": other}) for name, other in headers.items()}


SNAPSHOT = [change("r", 1, "Bern"), change("r", 2, "Graz"), change("r", 3, "Ulm"), change("r", 4, "Linz")]
# An update, a delete, a changed primary key, and a delete with tombstones.on.delete=false.
CHANGES = [
    change("u", 1, "Oslo"), change("d", 2), change(None, 2), change("d", 3, newkey=5), change(None, 3, newkey=5), change("c", 5, "Ulm", oldkey=3), change("d", 4),
]


def upserts_take_debeziums_envelopes(_):
    def avro(schemas):
        return lambda part, value: AvroSerializer(registry, json.dumps(schemas[part]))(value, SerializationContext("avro", part))

    def commit(topic, encode, changes):
        """Returns the codes of the refused records."""
        errors = []
        for key, value, headers in changes:
            key, value = key and encode("key", key), value and encode("value", value)
            producer.produce(topic, value, key, headers=headers, on_delivery=lambda error, _: errors.append(error))
        assert producer.flush(60) == 0
        strom(broker, "lake", "flush", topic)
        return [error.code() for error in errors if error]

    def rows(topic):
        path = "$.payload" if topic == "wrapped" else "$"
        op, key, city = (name if topic == "avro" else f"(value ->> '{path}.{name}')" for name in ("op", "after.id", "after.city"))
        return attached(broker).execute(f"SELECT {op}, {key}::int, {city} FROM lake.strom.{topic} ORDER BY __offset").fetchall()

    with Broker(http(), seconds=60) as broker, Producer({"bootstrap.servers": broker.bootstrap, "enable.idempotence": True}) as producer:
        registry = SchemaRegistryClient({"url": f"http://{broker.admin}"})
        current, truncate = [("u", 1, "Oslo"), ("c", 5, "Ulm"), ("d", None, None)], [change("t")]
        for topic, mode, encode in [
            ("avro", "auto", avro(SCHEMAS)), ("bare", "json", lambda _, value: json.dumps(value)),
            ("wrapped", "json", lambda part, value: json.dumps({"schema": {"type": "struct", "name": SCHEMAS[part]["name"]}, "payload": value})),
        ]:
            create(broker, topic, *UPSERTS, NEVER[1], f"strom.lake.value={mode}", partitions=1)
            assert commit(topic, encode, SNAPSHOT) == commit(topic, encode, CHANGES + truncate) == []
            assert rows(topic) == [*current, ("t", None, None)], topic
        # A key's bytes name its schema.
        commit("avro", avro(SCHEMAS | {"key": record("Key", id="long")}), [change("u", 1, "Rome")])
        assert [city for _, key, city in rows("avro") if key == 1] == ["Oslo", "Rome"]
        create(broker, "compacted", *NEVER, "cleanup.policy=compact")
        assert commit("compacted", avro(SCHEMAS), truncate) == [KafkaError.INVALID_RECORD]
