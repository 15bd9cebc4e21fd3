"""Changes of a table of PostgreSQL, shaped as Debezium's manual describes them, in the forms of Kafka Connect's converters."""

import io
import json
import struct
from collections.abc import Callable
from typing import Any

import fastavro
from confluent_kafka import Producer
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient
from lib.lake import catalog
from lib.lake_tables.judges import FORMATS, NEVER, create, status, strom
from lib.strom import Broker

from .keyed import readings
from .shop import array, record

Row = dict[str, Any]
Change = tuple[Row | None, Row | None]
TOAST = "__debezium_unavailable_value"
NUMERIC = record("io.debezium.data.VariableScaleDecimal", scale="int", value="bytes")
# The fields of each struct. Its second version has a wider `id`.
STRUCTS = {"Key": {"id": "int"}, "Value": {"id": "int", "city": "string"}, "Envelope": {"before": "Value", "after": "Value", "op": "string"}}


def change(op: str | None, key: int | None = None, city: str | None = None) -> Change:
    row = {"id": key, "city": city} if key else None
    return row and {"id": key}, {"before": row if op == "d" else None, "after": None if op == "d" else row, "op": op} if op else None


def avro(name: str, value: Row, bits: int) -> tuple[str, bytes]:
    known = {"int": "int" if bits == 32 else "long", "string": "string"}

    def declared(name: str) -> Row:
        known[name] = name
        fields = [{"name": field, "type": ["null", known.get(kind) or declared(kind)]} for field, kind in STRUCTS[name].items()]
        return {"type": "record", "name": name, "fields": fields}

    schema, data = declared(name), io.BytesIO()
    fastavro.schemaless_writer(data, schema, value)
    return json.dumps(schema), data.getvalue()


def protobuf(name: str, value: Row, bits: int) -> tuple[str, bytes]:
    """Numbers and lengths must be below 128."""
    def field(number: int, value: Any) -> bytes:
        if isinstance(value, int):
            return bytes([number << 3, value])
        data = value.encode() if isinstance(value, str) else message(value)
        return bytes([number << 3 | 2, len(data)]) + data

    def message(row: Row) -> bytes:
        return b"".join(field(number, each) for number, each in enumerate(row.values(), 1) if each is not None)

    def declared(name: str) -> str:
        fields = "".join(f"{kind} {each} = {number};" for number, (each, kind) in enumerate(STRUCTS[name].items(), 1))
        return f"message {name} {{ {fields.replace('int ', f'int{bits} ')} }}"

    return f'syntax = "proto3"; {declared(name)} {declared("Value")}', b"\0" + message(value)


def json_schema(name: str, value: Row, bits: int) -> tuple[str, bytes]:
    def schema(kind: str) -> Row:
        if kind not in STRUCTS:
            return {"type": "integer", "connect.type": f"int{bits}"} if kind == "int" else {"type": kind}
        return {"type": "object", "title": kind, "properties": {field: {"oneOf": [{"type": "null"}, schema(each)]} for field, each in STRUCTS[kind].items()}}

    return json.dumps(schema(name)), json.dumps(value).encode()


def connect(name: str, value: Row, bits: int) -> tuple[str, bytes]:
    """Like that of a wide table, its schema is longer than a string of Kafka's protocol."""
    def schema(kind: str) -> Row:
        if kind not in STRUCTS:
            return {"type": f"int{bits}" if kind == "int" else kind, "optional": True}
        return {"type": "struct", "fields": [schema(each) | {"field": field} for field, each in STRUCTS[kind].items()], "optional": True, "name": kind}

    return "", json.dumps({"schema": schema(name) | {"doc": "é" * 20_000 * (name != "Key")}, "payload": value}, ensure_ascii=False).encode()


CONVERTERS: dict[str, Callable[[str, Row, int], tuple[str, bytes]]] = {"AVRO": avro, "PROTOBUF": protobuf, "JSON": json_schema, "CONNECT": connect}


class Source:
    """A connector with its topic."""

    def __init__(self, broker: Broker, topic: str, kind: str, *settings: str, partitions: int = 1) -> None:
        self.broker, self.topic, self.kind = broker, topic, kind
        self.registry = SchemaRegistryClient({"url": f"http://{broker.admin}"})
        self.subjects = {"Key": f"{topic}-key", "Envelope": f"{topic}-value"}
        create(broker, topic, FORMATS, NEVER[1], *settings, partitions=partitions)

    def encode(self, name: str, value: Row | None, bits: int) -> bytes | None:
        if value is None:
            return None
        schema, payload = CONVERTERS[self.kind](name, value, bits)
        return struct.pack(">bi", 0, self.registry.register_schema(self.subjects[name], Schema(schema, self.kind))) + payload if schema else payload

    def commit(self, *changes: Change, bits: int = 32) -> None:
        with Producer({"bootstrap.servers": self.broker.bootstrap}) as producer:
            for key, value in changes:
                producer.produce(self.topic, self.encode("Envelope", value, bits), self.encode("Key", key, bits), partition=0)
            assert producer.flush(60) == 0
        strom(self.broker, "lake", "flush", self.topic)

    def rows(self, *columns: str, suffix: str = "") -> list[tuple[Any, ...]]:
        rows = catalog(self.broker).load_table(("strom", self.topic + suffix)).scan().to_arrow().to_pylist()
        return [tuple(row.get(name) for name in columns) for row in sorted(rows, key=lambda row: (row["__offset"], row.get("__change") == "+U"))]


def unwraps(source: Source) -> None:
    source.commit(change("r", 1, "Bern"), change("r", 2, "Graz"), change("r", 3, "Ulm"), change("r", 4, "Linz"), change("u", 1, "Oslo"))
    # After a new key schema: unchanged large values, a changed primary key, and a delete with tombstones.on.delete=false.
    source.commit(
        change("u", 1, TOAST), change("u", 1, TOAST), change("d", 3), change(None, 3), change("c", 5, "Ulm"), change("u", 5, TOAST), change("d", 4), bits=64)
    rows = source.rows("id", "city", "op", "__schema_name", "__error")
    assert rows == [(key, city, None, "Envelope", None) for key, city in [(2, "Graz"), (1, "Oslo"), (5, "Ulm")]], (source.topic, rows)


def test_upserts_unwrap_debeziums_events(broker) -> None:
    for kind in CONVERTERS:
        source = Source(broker, kind.lower(), kind, "strom.lake.unwrap=debezium", *["strom.lake.history=changelog,binlog"] * (kind == "CONNECT"))
        unwraps(source)
    for reader, table in readings(broker, source.topic):
        assert sorted(table["city"].to_pylist()) == ["Graz", "Oslo", "Ulm"], reader
    assert source.rows("__change", "city", suffix="__changelog")[6:] == [
        *[("-U", "Oslo"), ("+U", "Oslo")] * 2, ("-D", "Ulm"), ("+I", "Ulm"), ("-U", "Ulm"), ("+U", "Ulm"), ("-D", "Linz")]
    strom(broker, "lake", "status", "--check")

    source.commit(change("m"), change("u"), (None, change("c", 6, "Cork")[1]), change("u", 7, TOAST))
    assert source.rows("id", "city", "__error")[3:] == [
        (None, None, "value: the event is no change of a row"),
        (None, None, "value: a change without a key cannot find its row; set message.key.columns"), (6, "Cork", None),
        (7, None, "city: Debezium has sent no value, and no earlier row has it")]
    told = status(broker, source.topic)
    assert told["badRecords"] == 3 and "may differ from its source table" in told["error"], told
    assert "divergedTable" in json.dumps(strom(broker, "cluster", "status"))
    strom(broker, "lake", "settle", source.topic)
    assert status(broker, source.topic)["error"] is None
    compared = {"avro": 3, "protobuf": 3, "json": 3, "connect": 4, "connect__changelog": 13, "connect__binlog": 13}
    assert [found["comparedRows"] for found in strom(broker, "lake", "verify", *compared)] == list(compared.values())


def test_a_row_with_a_placeholder_stays_in_the_partition_of_its_value(broker) -> None:
    source = Source(broker, "t", "AVRO", "strom.lake.unwrap=debezium", "strom.lake.partition.by=city")
    unwraps(source)
    table = catalog(broker).load_table("strom.t")
    assert {task.file.partition[0] for task in table.scan().plan_files()} == {"Graz", "Oslo", "Ulm"}
    assert table.scan("city = 'Oslo'").to_arrow()["id"].to_pylist() == [1]


def test_the_mapping_decides_about_keys_subjects_and_connects_json(broker) -> None:
    for kind in ("AVRO", "CONNECT"):
        # Mapping 1 compares keys with a schema id by their bytes, and those in JSON by their payloads.
        for mapping, expected in [("1", [(None, None)] * (2 if kind == "AVRO" else 1)), ("auto", [("d", "Envelope")])]:
            settings = ["cleanup.policy=compact", f"strom.lake.mapping={mapping}", "confluent.value.subject.name.strategy=TopicRecordNameStrategy"]
            source = Source(broker, kind + mapping, kind, *settings, partitions=2)
            source.subjects["Envelope"] = f"{source.topic}-Envelope"
            source.commit(change("c", 1, "Bern"))
            source.commit(change("d", 1), bits=64)
            assert source.rows("op", "__schema_name") == expected, source.topic
    assert "a key then has a row in each" in status(broker, source.topic)["error"]


def test_unwrapping_completes_arrays_and_reports_an_altered_source(shop) -> None:
    def event(op: str, row: Row, topic: str = "avro", **kinds: Any) -> tuple[bytes, bytes]:
        return b"1", shop.framed(f"{topic}-value", record("Envelope", after=record("Value", **kinds), op="string"), {"after": row, "op": op})

    def inline(**defaults: int | None) -> tuple[bytes, bytes]:
        fields = [{"field": name, "type": "int32"} | ({} if value is None else {"default": value}) for name, value in defaults.items()]
        schema = {"type": "struct", "fields": [{"field": "after", "type": "struct", "fields": fields}, {"field": "op", "type": "string"}]}
        return b"1", json.dumps({"schema": schema, "payload": {"after": defaults, "op": "c"}}).encode()

    kinds = {"days": array({"type": "int", "connect.name": "io.debezium.time.Date"}), "sizes": array("int"), "ids": array("string"), "data": "bytes"}
    toast = {"days": list(TOAST.encode()), "sizes": list(TOAST.encode()), "ids": ["b68a35a7-17ad-35b3-af2a-ae46edb4545a"], "data": TOAST.encode()}
    added = {name: ({"type": "int", "connect.default": value}, value) for name, value in {"constant": 7, "serial": 0}.items()}
    for topic in ("avro", "inline", "late", "late_inline"):
        create(shop.broker, topic, *NEVER, "strom.lake.unwrap=debezium", partitions=1)
    shop.commit("avro", event("c", {"days": [1], "sizes": [2], "ids": ["a"], "data": b"b"}, **kinds), event("u", toast, **kinds, **added))
    rows = shop.sql.execute("SELECT days::text, sizes, ids, data FROM lake.strom.avro").fetchall()
    assert rows == [("[1970-01-02]", [2], ["a"], b"b")], rows
    assert "values of constant, serial until" in status(shop.broker, "avro")["error"]
    shop.commit("inline", inline(old=0), inline(renamed=None), inline(renamed=None, empty=None, constant=7))
    assert "values of old, constant, renamed until" in status(shop.broker, "inline")["error"]
    strom(shop.broker, "lake", "settle", "inline")
    assert status(shop.broker, "inline")["error"] is None
    older, newer, dropped = (event("c", {"n": 1}, "late", n="int", **more) for more in ({}, added, {"constant": added["constant"]}))
    shop.commit("late", newer, dropped)
    assert status(shop.broker, "late")["error"] is None
    shop.commit("late", older)
    shop.commit("late_inline", inline(n=None, empty=None, serial=0), inline(n=None))
    for topic in ("late", "late_inline"):
        assert "serial" in (status(shop.broker, topic)["error"] or ""), topic


def test_a_truncation_empties_a_table_of_one_partition_and_alerts_elsewhere(broker) -> None:
    for partitions in 1, 2:
        source = Source(broker, f"of{partitions}", "AVRO", "strom.lake.unwrap=debezium", "strom.lake.history=changelog", partitions=partitions)
        source.commit(change("c", 1, "Bern"), change("c", 2, "Graz"))
        source.commit(change("c", 3, "Ulm"), change("t"), change("t"), change("c", 2, "Oslo"))
        strom(broker, "lake", "verify", source.topic)
        if partitions == 2:
            assert "was truncated" in source.rows("__error")[2][0] and "may differ from its source" in status(broker, source.topic)["error"]
            continue
        source.commit(change("c", 1, "Linz"))
        for reader, table in readings(broker, source.topic):
            assert sorted(table["city"].to_pylist()) == ["Linz", "Oslo"], reader
        assert sorted(source.rows("__change", "city", suffix="__changelog")[3:]) == [
            ("+I", "Linz"), ("+I", "Oslo"), ("-D", "Bern"), ("-D", "Graz"), ("-D", "Ulm")]
        strom(broker, "lake", "status", "--check")


def test_a_topic_names_its_placeholder(broker) -> None:
    for topic, setting in ("text", "unsent"), ("hex", "hex:" + b"unsent".hex()):
        source = Source(broker, topic, "AVRO", "strom.lake.unwrap=debezium", f"strom.lake.unwrap.placeholder={setting}")
        source.commit(change("c", 1, "Bern"), change("u", 1, "unsent"), change("c", 2, TOAST))
        assert source.rows("city") == [("Bern",), (TOAST,)]
    strom(broker, "config", "delete", "--topic", "hex", "strom.lake.unwrap.placeholder")
    source.commit(change("c", 3, "Ulm"))
    assert strom(broker, "lake", "verify", "hex")[0]["sampledRows"] > 0


def test_changes_that_bring_no_new_column_are_reported(shop) -> None:
    """Each list has the columns of a source table over time."""
    number, millis, micros = (["null", "int"], None), *((["null", {"type": "long", "connect.name": f"io.debezium.time.{unit}Timestamp"}], None) for unit in ("", "Micro"))
    histories = {
        "returns": [{"a": number, "b": number}, {"a": number}, {"a": number, "b": number}], "moves": [{"b": number, "a": number}, {"a": number, "b": number}],
        "returns_late": [{"b": number}, {"c": number}, {"c": number, "b": number}], "hides": [{"a": number}, {"a": number, "b": ["null", NUMERIC]}],
        "rounds": [{"b": micros}, {"b": millis}], "harmless": [{"a": millis}, {"a": micros}, {"a": micros, "b": number}, {"b": number}],
    }
    for topic, layouts in histories.items():
        create(shop.broker, topic, *NEVER, "strom.lake.unwrap=debezium", partitions=1)
        for key, kinds in enumerate(layouts):
            schema = record("Envelope", after=record("Value", **kinds), op="string")
            shop.commit(topic, (b"%d" % key, shop.framed(f"{topic}-value", schema, {"after": dict.fromkeys(kinds), "op": "c"})))
        alert = status(shop.broker, topic)["error"]
        assert alert is None if topic == "harmless" else " b until" in alert, (topic, alert)


def test_plain_numeric_becomes_a_decimal_and_what_does_not_fit_an_error(shop) -> None:
    create(shop.broker, "t", *NEVER, "strom.lake.numeric.scale=2", partitions=1)
    numbers = [(0, 9), (0, 100), (1, -15), (4, 12300), (3, 1), (0, 10**37)]
    values = ({"n": {"scale": scale, "value": digits.to_bytes(16, signed=True)}} for scale, digits in numbers)
    shop.commit("t", *((None, shop.framed("t-value", record("Row", n=NUMERIC), value)) for value in values))
    rows = shop.sql.execute("SELECT n::text, __error[:8] FROM lake.strom.t ORDER BY n").fetchall()
    assert rows == [("-1.50", None), ("1.23", None), ("9.00", None), ("100.00", None), (None, "column n"), (None, "column n")]
    assert status(shop.broker, "t")["badRecords"] == 2
