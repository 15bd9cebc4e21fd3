"""A broker keeps plans, layouts of keys and values between calls. No answer may show that."""

import itertools
import json
import random
import re
import zlib

import pytest
from lib.api import SERVED, Api
from lib.cluster import Cluster
from lib.records import create, register, request, write
from lib.rows import CHANGES, EVERY_TYPE, INDEXED, Topic, arrow, of_every_type, record, tuples

BY_ID = ["__key_decoded.id"]


@pytest.fixture(scope="module")
def apis():
    with Cluster.configured(3, SERVED) as cluster:
        yield [Api(node) for node in cluster.nodes]


@pytest.fixture
def api(apis):
    return apis[0]


def looked_up(apis):
    """How many keys the indexes of all brokers have answered."""
    def count(api):
        with request(api, "/metrics") as page:
            return int(re.search(r"^strom_index_lookups_total (\d+)", page.read().decode(), re.MULTILINE)[1])

    return sum(map(count, apis))


def test_some_columns_are_those_of_the_whole_row(api):
    topic, dice = of_every_type(api, "narrow"), random.Random(1)
    whole = topic.page()[0]
    names = [name for name in whole.column_names if name not in ("__value", "__error")]
    assert set(EVERY_TYPE) < set(names)
    for chosen in [[name] for name in names] + [dice.sample(names, 5) for _ in range(10)]:
        for _ in range(2):
            assert topic.page(columns=",".join(chosen))[0].equals(whole.select(chosen)), chosen


@pytest.mark.parametrize("kind, schema, good, bad", [
    ("AVRO", record("Row", a="long", b="string"), b"\x02\x02x", b"\x02\x02\xff"),
    ("PROTOBUF", 'syntax = "proto3"; message Row { int64 a = 1; string b = 2; }', b"\0\x08\x01\x12\x01x", b"\0\x08\x01\x12\x01\xff"),
    ("JSON", {"type": "object", "properties": {"a": {"type": "integer"}, "b": {"type": "string"}}}, b'{"a":1,"b":"x","c":2}', b'{"a":1,"b":7}'),
])
def test_a_column_that_is_left_out_is_still_checked(api, kind, schema, good, bad):
    def page(start, status=200, columns="a", **query):
        return arrow(api, f"/topics/{kind}/partitions/0/rows", None, status, columns=columns, **{"from": start}, **query)

    create(api, kind, 1)
    _, frame = register(api, f"{kind}-value", schema, kind)
    write(api, kind, [frame + good])
    assert tuples(page(0)[0]) == [(1,)]
    write(api, kind, [frame + bad, b"no frame", frame + good])
    assert "offset 1" in page(0, 422)
    assert "offset 2" in page(2, 422)
    assert tuples(page(0, columns="a,__offset", badRecords="skip")[0]) == [(1, 0), (1, 3)]
    assert tuples(page(3)[0]) == [(1,)]


def test_a_new_version_counts_at_once_on_every_broker(apis):
    topic = Topic(apis[0], "evolving", {"id": "long"}, *INDEXED, key=["id"])
    topic.write([{"id": 1}])
    fields = [{"name": "id", "type": "long"}]
    for count in range(1, 5):
        for topic.api in apis * 2:
            assert topic.pages(columns="*") == topic.look_up(BY_ID, [[1]], columns="*") == [(1, *range(1, count))]
        fields.append({"name": f"f{count}", "type": "long", "default": count})
        register(apis[count % 3], "evolving-value", {"type": "record", "name": "Row", "fields": fields})


@pytest.mark.parametrize("settings", [INDEXED, CHANGES])
def test_a_key_goes_to_one_leader_until_another_producer_places_or_spells_it_otherwise(apis, settings):
    topic = Topic(apis[0], f"routed-{settings[1][6:11]}", {"id": "long", "n": "long"}, *settings, key=["id"], partitions=6)
    model, versions = {}, itertools.count(1)

    def update(keys, place=lambda key: {}):
        rows = [{"id": key, "n": (n := next(versions)), "timestamp": 1_700_000_000_000 + n} | place(key) for key in keys]
        topic.write(rows)
        model.update((row["id"], row["n"]) for row in rows)

    def keys_asked():
        """The least for a call of 200 keys, of which half have no row."""
        counts = []
        for _ in range(5):
            before = looked_up(apis)
            assert topic.look_up(BY_ID, [[key] for key in range(200)], columns="id,n") == sorted(model.items())
            counts.append(looked_up(apis) - before)
        return min(counts)

    update(range(100))
    assert keys_asked() == 200
    update(range(0, 100, 3))
    assert keys_asked() == 200
    update(range(20), lambda key: {"partition": zlib.crc32(topic.key({"id": key})) % 6})
    assert keys_asked() >= 400
    topic.key = topic.encoder("key", record("Key", id="long") | {"doc": "Another version."})
    update(range(10, 30))
    assert keys_asked() >= 400


def test_a_key_that_gets_a_second_spelling_has_its_newest_row(api):
    topic = Topic(api, "respelled", {"id": "long", "n": "long"}, *INDEXED)
    first, second = (topic.encoder("key", record("Key", id="long") | {"doc": doc}) for doc in ("One.", "Two."))
    for n, topic.key in enumerate([second, first, second]):
        topic.write([{"id": 1, "n": n}])
        for _ in range(3):
            assert topic.look_up(BY_ID, [[1]], columns="n") == [(n,)]


def test_a_key_with_a_padded_varint_replaces_its_row(api):
    topic = Topic(api, "padded", {"id": "long", "n": "long"}, *INDEXED, key=["id"])
    for n, key in enumerate([shortest := topic.key({"id": 1}), shortest[:5] + b"\x82\x00"]):
        write(api, topic.name, [{"key": key, "value": topic.value({"id": 1, "n": n})}])
        assert topic.look_up(BY_ID, [[1]], columns="n") == [(n,)]


def test_queries_that_differ_only_in_the_encoding_of_an_accent_have_their_own_plans(api):
    names = ["caf\u00e9", "cafe\u0301"]
    create(api, "accents", 1)
    properties = {"s": {"type": "string"}} | {name: {"type": "integer"} for name in names}
    _, frame = register(api, "accents-value", {"type": "object", "properties": properties}, "JSON")
    write(api, "accents", [frame + json.dumps({"s": name, names[0]: 0, names[1]: 1}).encode() for name in names])

    def rows(**query):
        return tuples(arrow(api, "/topics/accents/partitions/0/rows", None, 200, **{"from": 0}, **query)[0])

    assert [rows(columns="s", filter=f"s = '{name}'") for name in names] == [[(name,)] for name in names]
    assert [rows(columns=name) for name in names] == [[(0,), (0,)], [(1,), (1,)]]


@pytest.mark.parametrize("mode", ["string", "json"])
def test_a_value_without_a_schema_is_checked_if_only_an_older_column_is_read(api, mode):
    topic = Topic(api, f"older-{mode}", {"id": "long"}, "strom.lake.value=schema")
    topic.value = topic.encoder("other", record("Row", n="long"))
    topic.write([{"n": 100}])
    topic.page()
    assert topic.pages(columns="n") == [(100,)]
    topic.configure({"strom.lake.value": mode})
    assert "offset 0" in topic.page(422, columns="n")
