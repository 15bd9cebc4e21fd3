"""Keyed topics as other programs write them. Each has three partitions, no index, and the rows (id, 0) for the ids of `IDS`."""

import io
import json
from urllib.request import Request, urlopen

import fastavro
from lib.commands import strom
from lib.records import create, register, write
from lib.rows import Topic, read, record, tuples

IDS = range(12)
COMPACT = "cleanup.policy=compact"
SEEN = "2026-12-01T10:00:00.000001Z"
FIELDS = {"id": "long", "n": "long"}


def keyed(api, name, *settings):
    return Topic(api, name, FIELDS, COMPACT, *settings, key=["id"], partitions=3)


def fill(topic, partitioner="murmur2_random", **more):
    write(topic.api, topic.name, [{"key": topic.key({"id": n}), "value": topic.value({"id": n, "n": 0})} | more for n in IDS], partitioner=partitioner)
    return topic


def librdkafka(api, name):
    fill(keyed(api, name), "consistent_random")


def java(api, name):
    fill(keyed(api, name))


def later_key_schema(api, name):
    topic = keyed(api, name)
    topic.key = topic.encoder("key", record("Key", id="long") | {"doc": "The id of an account."})
    fill(topic)


def python_json(api, name):
    """Python puts a blank behind each colon."""
    topic = Topic(api, name, FIELDS, COMPACT, partitions=3)
    _, frame = register(api, f"{name}-key", {"type": "object", "properties": {"id": {"type": "integer"}}, "additionalProperties": False}, "JSON")
    topic.key = lambda key: frame + json.dumps(key).encode()
    fill(topic, "consistent_random")


def schema_in_header(api, name):
    topic = keyed(api, name)
    framed, topic.key = topic.key, lambda key: framed(key)[5:]
    fill(topic, headers=[("trace", b"1"), ("__key_schema_id", framed({"id": 0})[:5])])


def debezium(api, name):
    """The envelope has required fields of each kind, and defines the row's type in `before`."""
    create(api, name, 3, COMPACT, "strom.lake.unwrap=debezium")
    zoned = {"type": "string", "connect.name": "io.debezium.time.ZonedTimestamp"}
    source = {"db": "shop", "lsn": 7, "snapshot": True, "load": 0.5, "share": 0.25, "server": b"ab", "mode": "B", "tags": ["a"], "xmin": 1, "tx": "t"}
    kinds = record("Source", db="string", lsn="long", snapshot="boolean", load="double", share="float", server={"type": "fixed", "name": "Server", "size": 2},
                   mode={"type": "enum", "name": "Mode", "symbols": ["A", "B"]}, tags={"type": "array", "items": "string"}, xmin=["long", "null"], tx=["string", "long"])
    envelope = record("Envelope", before=["null", record("Value", **FIELDS, seen=["null", zoned])], after=["null", "Value"], source=kinds, op="string", ts_ms=["null", "long"])
    key, value = encoder(api, f"{name}-key", record("Key", id="long")), encoder(api, f"{name}-value", envelope)
    event = {"before": None, "source": source, "op": "r", "ts_ms": 1}
    write(api, name, [{"key": key({"id": n}), "value": value(event | {"after": {"id": n, "n": 0, "seen": SEEN}})} for n in IDS], partitioner="murmur2_random")


def encoder(api, subject, schema):
    _, frame = register(api, subject, schema)

    def encode(value):
        fastavro.schemaless_writer(out := io.BytesIO(), schema, value)
        return frame + out.getvalue()

    return encode


def protobuf(api, name):
    create(api, name, 3, COMPACT)
    _, key = register(api, f"{name}-key", 'syntax = "proto3"; message K { int64 id = 1; }', "PROTOBUF")
    _, value = register(api, f"{name}-value", 'syntax = "proto3"; message V { int64 n = 1; }', "PROTOBUF")
    write(api, name, [{"key": key + b"\0" + (bytes([8, n]) if n else b""), "value": value + b"\0"} for n in IDS])


def connect_json(api, name):
    def text(title, **payload):
        fields = [{"type": "int64", "optional": False, "field": field} for field in payload]
        return json.dumps({"schema": {"type": "struct", "fields": fields, "optional": False, "name": title}, "payload": payload})

    create(api, name, 3, COMPACT)
    write(api, name, [{"key": text("Key", id=n), "value": text("Value", id=n, n=0)} for n in IDS])


def allow_any_schema(topic, part="value"):
    url = f"http://{topic.api.broker.admin}/config/{topic.name}-{part}"
    urlopen(Request(url, b'{"compatibility": "NONE"}', {"Content-Type": "application/json"} | topic.api.headers, method="PUT"), timeout=120).close()


def trim(topic):
    """Leaves the topic's rows only in its lake table."""
    strom(topic.api.broker, "lake", "flush", topic.name)
    topic.api.post(f"/topics/{topic.name}/delete-records", {"before": "end"})


def rows(api, name):
    return sorted(tuples(read(api, name, "__key_decoded.id", "n")))


def has_one_place_for_each_key(api, name):
    """Whether compaction will see that the records of an id replace each other."""
    places = set(tuples(read(api, name, "__key_decoded.id", "__partition", "__key", all_records=True)))
    return len(places) == len({place[0] for place in places})
