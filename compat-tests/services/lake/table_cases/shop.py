"""Writes records whose Avro schemas change, and queries their tables."""

import functools
import io
import json
from typing import Any

import fastavro
from confluent_kafka import Producer
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient
from lib.cluster import until
from lib.lake import attached, catalog
from lib.lake_tables.judges import status, strom
from lib.strom import Broker

Row = dict[str, Any]


def record(name: str, /, **fields: Any) -> Row:
    """A field is its type, or a pair of its type and its default."""
    return {"type": "record", "name": name, "fields": [
        {"name": field, **dict(zip(("type", "default"), kind if isinstance(kind, tuple) else [kind]))} for field, kind in fields.items()
    ]}


def array(items: Any) -> Row:
    return {"type": "array", "items": items}


class Shop:
    """A broker whose registry takes any change of a schema."""

    def __init__(self, broker: Broker, producer: Producer) -> None:
        self.broker, self.producer = broker, producer
        self.registry = SchemaRegistryClient({"url": f"http://{broker.admin}"})
        self.registry.set_compatibility(level="NONE")

    @functools.cached_property
    def sql(self) -> Any:
        return attached(self.broker)

    def framed(self, subject: str, schema: Any, value: Row | None) -> bytes:
        payload = io.BytesIO()
        fastavro.schemaless_writer(payload, schema, value)
        return self.registry.register_schema(subject, Schema(json.dumps(schema), "AVRO")).to_bytes(5, "big") + payload.getvalue()

    def commit(self, topic: str, *records: tuple[bytes | None, bytes | None]) -> None:
        for key, value in records:
            self.producer.produce(topic, value, key)
        assert self.producer.flush(60) == 0
        strom(self.broker, "lake", "flush", topic)

    def offsets(self, table: str, where: str) -> list[int]:
        """The rows that DuckDB and pyiceberg both find."""
        found = [offset for (offset,) in self.sql.execute(f"SELECT __offset FROM lake.strom.{table} WHERE {where} ORDER BY 1").fetchall()]
        other = catalog(self.broker).load_table(("strom", table)).scan(row_filter=where).to_arrow()["__offset"].to_pylist()
        assert found == sorted(other), (table, where, found, other)
        return found

    def await_defaults(self, *tables: str) -> None:
        """The commit that removes the property comes after the other formats have the rewritten files."""
        for table in tables:
            until(lambda name=table: "strom.missing.defaults" not in catalog(self.broker).load_table(("strom", name)).properties, f"{table} is rewritten", 60, pause=0.2)
            assert status(self.broker, table)["filesWithoutDefaults"] == 0
