"""Where a key belongs: `/places`, `strom.keys.partitioner` and the census."""

import json

import pytest
from lib.cluster import until
from lib.commands import run
from lib.keyed import alerts, connect_json, places, rows, trim, write_as_java
from lib.records import base64_of, create, register, write
from lib.rows import INDEXED, Topic, record

FIELDS = {"id": "long", "n": "long"}
COMPACT = "cleanup.policy=compact"


def fnv1a(key, count):
    value = 0x811C9DC5
    for byte in key:
        value = (value ^ byte) * 0x01000193 % 2**32
    return abs(value - (value >> 31 << 32)) % count


def spelling(api, name, kind):
    """Returns the function that gives the arguments of `produce` for an id, and how /places is asked for it."""
    if kind in ("later_version", "header"):
        register(api, f"{name}-key", record("Key", id="long"))
        _, frame = register(api, f"{name}-key", record("Key", id="long") | {"doc": "The id."})
        if kind == "later_version":
            return lambda n: {"key": frame + bytes([2 * n])}, "id", int
        return lambda n: {"key": bytes([2 * n]), "headers": [("__key_schema_id", frame)]}, "id", int
    if kind == "python_json":
        _, frame = register(api, f"{name}-key", {"type": "object", "properties": {"id": {"type": "string"}}}, "JSON")
        return lambda n: {"key": frame + json.dumps({"id": f"é😀{n}"}).encode()}, "id", lambda n: f"é😀{n}"
    if kind == "protobuf":
        _, frame = register(api, f"{name}-key", 'syntax = "proto3"; message K { int64 id = 1; }', "PROTOBUF")
        return lambda n: {"key": frame + bytes([0, 8, n])}, "id", int
    return lambda n: {"key": connect_json("shop.Key", id=n)}, "id", int


@pytest.mark.parametrize("kind", ["later_version", "header", "python_json", "protobuf", "connect"])
def test_a_key_is_spelled_and_placed_as_librdkafka_has_it(api, kind):
    create(api, kind, 5, COMPACT)
    spell, field, typed = spelling(api, kind, kind)
    write(api, kind, [spell(n) | {"value": "old"} for n in range(1, 21)])
    found = places(api, kind, [f"__key_decoded.{field}"], [[typed(n)] for n in range(1, 41)])
    assert [(each[0]["key"], each[0]["headers"]) for each in found] == [(spell(n)["key"], spell(n).get("headers", [])) for n in range(1, 41)]
    write(api, kind, [each[0] | {"value": "new"} for each in found])
    write(api, kind, [spell(n) | {"value": "newest"} for n in range(21, 41)])
    assert rows(api, kind, "__value") == ([(b"new",)] * 20 + [(b"newest",)] * 20, "")


def test_the_hash_of_sarama_is_recognized_and_an_empty_topic_gets_that_of_java(api):
    keys = [f"key {n}".encode() for n in range(30)]
    for name in "sarama", "empty":
        create(api, name, 7, COMPACT)
    write(api, "sarama", [{"key": key, "value": "v", "partition": fnv1a(key, 7)} for key in keys[:10]])
    found = {name: places(api, name, ["__key"], [[base64_of(key)] for key in keys]) for name in ("sarama", "empty")}
    assert [each[0]["partition"] for each in found["sarama"]] == [fnv1a(key, 7) for key in keys]
    write(api, "empty", [each[0] | {"value": "v"} for each in found["empty"]])
    write_as_java(api, "empty", [{"key": key, "value": "w"} for key in keys])
    assert rows(api, "empty", "__value") == ([(b"w",)] * 30, "")


def test_a_key_that_the_index_knows_keeps_its_places_and_other_topics_warn(api):
    for name, settings in ("known", INDEXED), ("guessed", [COMPACT]):
        topic = Topic(api, name, FIELDS, *settings, key=["id"], partitions=3)
        topic.write({"id": n, "n": 0, "partition": 2} for n in range(10))
        topic.write([{"id": 0, "n": 1, "partition": 0, "timestamp": 2**41 // 2}])
    assert [[place["partition"] for place in each] for each in places(api, "known", ["__key_decoded.id"], [[n] for n in range(10)])] == [[2, 0]] + [[2]] * 9
    assert "may not replace" in api.post("/topics/guessed/places", {"by": ["__key_decoded.id"], "values": [[1]]})["warnings"][0]
    for name in "known", "guessed":
        api.delete(f"/topics/{name}")


def test_what_is_no_key_is_refused(api):
    Topic(api, "strict", {"id": "int", "n": "long"}, COMPACT, key=["id"])
    for by, value, status in ("__key_decoded.id", 2**40, 422), ("__key_decoded.id", None, 422), ("__key", "not Base64!", 422), ("n", 1, 400), ("nothing", 1, 400):
        api.post("/topics/strict/places", {"by": [by], "values": [[value]]}, status)


def test_a_declared_partitioner_refuses_other_places(api):
    create(api, "declared", 3, COMPACT, "strom.keys.partitioner=crc32")
    keys = [f"key {n}" for n in range(20)]
    write(api, "declared", [{"key": key, "value": "v"} for key in keys], compression_type="lz4")
    with pytest.raises(AssertionError, match="INVALID_RECORD"):
        write_as_java(api, "declared", [{"key": key, "value": "w"} for key in keys])
    assert len(rows(api, "declared", "__key")[0]) == 20
    write(api, "declared", [{"key": key} for key in keys])
    assert rows(api, "declared", "__key") == ([], "")


@pytest.mark.parametrize("name, setting", [("indexed", "strom.index=key"), ("lake", "strom.lake=iceberg")])
def test_the_alert_needs_no_reader_and_outlasts_a_restart(api, name, setting):
    create(api, name, 3, COMPACT, setting, "strom.lake.commit.interval.ms=1000")
    records = [{"key": f"key {n}", "value": "v"} for n in range(40)]
    write(api, name, records)
    write_as_java(api, name, records)
    for _ in range(2):
        until(lambda: any(f"topic {name} has" in line for line in alerts(api)), "the alert")
        assert run(api.broker, "cluster", "status", "--check").returncode != 0
        api.broker.end()
        api.broker.start()
    api.patch(f"/topics/{name}/configs", {"configs": {"strom.keys.partitioner": "custom"}})
    assert rows(api, name, "__key")[1] == ""
    until(lambda: not any(f"topic {name} has" in line for line in alerts(api)), "the end of the alert")


def test_a_declared_hash_that_the_keys_do_not_follow_gives_a_warning(api):
    create(api, "undeclared", 3, COMPACT)
    write(api, "undeclared", [{"key": f"key {n}", "value": "v"} for n in range(20)])
    api.patch("/topics/undeclared/configs", {"configs": {"strom.keys.partitioner": "murmur2"}})
    assert "may not replace" in api.post("/topics/undeclared/places", {"by": ["__key"], "values": [[base64_of(b"key 1")]]})["warnings"][0]


def test_a_key_that_only_the_lake_has_keeps_its_partition(api):
    create(api, "retired", 3, "strom.lake=iceberg", "strom.lake.mode=upsert", "strom.index=key")
    keys = [f"key {n}".encode() for n in range(12)]
    write(api, "retired", [{"key": key, "value": "v", "partition": 1} for key in keys])
    trim(api, "retired")
    write_as_java(api, "retired", [{"key": f"other {n}", "value": "v"} for n in range(20)])
    assert {each[0]["partition"] for each in places(api, "retired", ["__key"], [[base64_of(key)] for key in keys])} == {1}
