"""Look-ups in batches, on three brokers."""

import copy
import random
from pathlib import Path

import pytest
from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.commands import run
from lib.records import register, served, write
from lib.rows import INDEXED, Topic, logical, record, with_two_key_schemas


@pytest.fixture(scope="module")
def cluster():
    with Cluster.configured(3, SERVED) as three:
        yield three


@pytest.fixture(scope="module")
def api(cluster):
    return Api(cluster.nodes[0])


def test_keys_and_fields_find_the_current_rows(api):
    fields, dice = {"shop": "string", "id": "int", "n": "long"}, random.Random(1)
    topic = Topic(api, "stock", fields, "cleanup.policy=compact", "strom.index=key,key.shop,value.n", key=["shop", "id"], partitions=3)
    rows = [{"shop": dice.choice("aaaaaab"), "id": dice.randrange(9000), "n": dice.randrange(300), "deleted": dice.random() < 0.1} for _ in range(9000)]
    topic.write(rows)
    model = [row for row in {(row["shop"], row["id"]): row for row in rows}.values() if not row["deleted"]]
    assert topic.describe()["indexes"] == [["__key_decoded.shop", "__key_decoded.id"], ["__key_decoded.shop"], ["n"]]
    for by, values in [
        (["__key_decoded.id", "__key_decoded.shop"], [[n, "a"] for n in (*range(200), 5, None, 2**40)]),
        (["__key_decoded.shop"], [["c"], ["a"], [None], ["b"]]),
        (["n"], [[n] for n in (*range(310), 7)]),
    ]:
        keyed = [([row[name.split(".")[-1]] for name in by], row) for row in model]
        expected = [(place, row["id"], row["n"]) for place, wanted in enumerate(values) for own, row in keyed if own == wanted]
        assert topic.look_up(by, values, columns="__lookup,id,n") == sorted(expected), by
    assert "no index on id" in topic.look_up(["id"], [[1]], 409)
    assert "a value for each" in topic.look_up(["n"], [[1, 2]], 400)
    assert "does not fit" in topic.look_up(["__key_decoded.id", "__key_decoded.shop"], [["x", "a"]], 400)


def test_keys_of_an_older_schema_are_found(api):
    found = with_two_key_schemas(api, "older").look_up(["__key_decoded.id"], [[0], [1], [2], [3]], columns="__lookup,n")
    assert found == [(0, 10), (1, 21), (2, 22)]


def test_keys_without_a_schema_are_bytes_or_text(api):
    topic = Topic(api, "bare", {"n": "long"}, *INDEXED)
    write(api, "bare", [{"key": "k", "value": topic.value({"n": 1})}])
    assert topic.look_up(["__key"], [["eA=="], ["aw=="]], columns="__lookup,n") == [(1, 1)]
    topic.configure({"strom.lake.key": "string"})
    assert topic.look_up(["__key_decoded"], [["x"], ["k"]], columns="__lookup,n") == [(1, 1)]


def test_an_index_finds_the_numbers_that_arrow_has(api):
    fields = {"f": "float", "ms": logical("int", "time-millis"), "us": logical("long", "time-micros"), "ns": logical("long", "local-timestamp-nanos")}
    topic = Topic(api, "numbers", fields | {"id": "long"}, INDEXED[0], "strom.index=key," + ",".join(f"value.{name}" for name in fields), key=["id"])
    topic.write({"id": n, "f": n / 10, "ms": n, "us": n, "ns": -n} for n in (1, 2))
    for name in fields:
        assert topic.look_up([name], topic.pages(columns=name), columns="__lookup,id") == [(0, 1), (1, 2)], name


def test_a_key_may_be_any_message_of_its_file(api):
    topic = Topic(api, "second", {"n": "long"}, *INDEXED)
    _, frame = register(api, "second-key", 'syntax = "proto3"; message A { int64 a = 1; } message K { int64 id = 1; }', "PROTOBUF")
    write(api, "second", [{"key": frame + b"\2\2\x08\7", "value": topic.value({"n": 1})}])
    assert topic.look_up(topic.describe()["key"], [[7]], columns="n") == [(1,)]


def test_every_broker_finds_a_column_that_was_just_registered(cluster, api):
    topic = Topic(api, "growing", {"id": "long"}, *INDEXED, key=["id"])
    topic.write([{"id": 1}])
    schema = record("Row", id="long")
    for number, node in enumerate(cluster.nodes):
        reader = copy.copy(topic)
        reader.api = Api(node)
        assert reader.look_up(["__key_decoded.id"], [[1]], columns="*") == [(1, *[7] * number)]
        schema["fields"].append({"name": f"more{number}", "type": "long", "default": 7})
        topic.encoder("value", schema)
        assert reader.look_up(["__key_decoded.id"], [[1]], columns="*") == [(1, *[7] * (number + 1))]


def test_a_lookup_that_cannot_open_the_lake_table_leaves_no_wrong_columns():
    with served() as api:
        topic = Topic(api, "t", {"id": "long"}, *INDEXED, "strom.lake=iceberg", "strom.lake.mode=upsert", "strom.lake.commit.interval.ms=3600000", key=["id"])
        topic.write([{"id": 1}])
        schema = record("Row", id="long")
        schema["fields"].append({"name": "more", "type": "long", "default": 7})
        topic.encoder("value", schema)
        until(lambda: run(api.broker, "lake", "flush", "t").returncode == 0, "the commit")
        files = list(Path(api.broker.data).rglob("*.metadata.json"))
        for file in files:
            file.rename(f"{file}.away")
        topic.look_up(["__key_decoded.id"], [[1]], 503, columns="id")
        for file in files:
            Path(f"{file}.away").rename(file)
        assert topic.look_up(["__key_decoded.id"], [[1]], columns="id,more") == [(1, 7)]
