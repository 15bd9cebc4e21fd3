"""Spark's streams of keyed tables."""

import json

import pytest
from lib.rows import Topic, read, record, tuples

from .producers import COMPACT, FIELDS, IDS, allow_any_schema, fill, keyed, rows, trim
from .shells import failure

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]
ALL = ["*", "__change"]


def test_a_stream_copies_a_keyed_table_with_its_deletes(spark):
    source = fill(keyed(spark.api, "source"))
    fill(keyed(spark.api, "copy"), "consistent_random")
    for change in [{"id": 1, "n": 1}, {"id": 2, "deleted": True}], [{"id": 2, "n": 2}, {"id": 1, "deleted": True}]:
        source.write(change)
        spark.stream("strom.source", ALL, "strom.copy", {})
        assert rows(spark.api, "copy") == rows(spark.api, "source")


def test_a_stream_without_the_kind_of_change_fails_at_a_delete(spark):
    source = fill(keyed(spark.api, "plain"))
    spark.sql("CREATE TABLE strom.plain_copy (id BIGINT, n BIGINT) TBLPROPERTIES ('primary.key' = 'id')")
    spark.stream("strom.plain", ["*"], "strom.plain_copy", {})
    source.write([{"id": 1, "deleted": True}])
    assert 'select("*", "__change")' in failure(spark.stream, "strom.plain", ["*"], "strom.plain_copy", {})
    assert rows(spark.api, "plain_copy") == [(n, 0) for n in IDS]
    spark.stream("strom.plain", ALL, "strom.plain_copy", {})
    assert rows(spark.api, "plain_copy") == [(n, 0) for n in IDS if n != 1]


def test_another_metadata_column_does_not_hide_a_delete(spark):
    fill(keyed(spark.api, "placed")).write([{"id": 1, "deleted": True}])
    if spark.version > "4.2":
        assert 'select("*", "__change")' in failure(spark.stream, "strom.placed", ["*", "__offset"], spark.home / "placed", {})
    assert spark.stream("strom.placed", ["id", "__partition", "__change = '-D' AS gone"], spark.home / "marked", {}) == [len(IDS) + 1]


def test_a_checkpoint_without_origins_is_restored(spark):
    source = fill(keyed(spark.api, "older"))
    keyed(spark.api, "older_copy")
    spark.stream("strom.older", ALL, "strom.older_copy", {})
    path = spark.home / "checkpoints/strom.older_copy/offsets/0"
    *head, position = path.read_text().splitlines()
    position = json.loads(position)
    assert len(position.pop("origins")) == 3
    path.write_text("\n".join([*head, json.dumps(position, separators=(",", ":"))]))
    for checksum in list(path.parent.glob("*.crc")):
        checksum.unlink()
    source.write([{"id": 1, "n": 1}])
    assert spark.stream("strom.older", ALL, "strom.older_copy", {}) == [1]
    assert rows(spark.api, "older_copy") == rows(spark.api, "older")


def test_a_stream_begins_in_the_lake_and_fails_if_it_has_missed_a_delete(spark):
    source = Topic(spark.api, "trimmed", FIELDS, COMPACT + ",delete", "strom.lake=iceberg", key=["id"])
    keyed(spark.api, "trimmed_copy")
    trim(fill(source))
    source.write([{"id": 1, "n": 1}])
    spark.stream("strom.trimmed", ALL, "strom.trimmed_copy", {"scan.max-offsets-per-trigger": "5"})
    expected = [(n, int(n == 1)) for n in IDS]
    assert rows(spark.api, "trimmed_copy") == expected
    assert sorted(map(tuple, spark.sql("SELECT * FROM strom.trimmed"))) == expected
    source.write([{"id": 2, "deleted": True}, {"id": 3, "n": 1}])
    trim(source)
    assert "410" in failure(spark.stream, "strom.trimmed", ALL, "strom.trimmed_copy", {})


def test_a_column_that_joined_the_key_has_the_values_of_older_rows(spark):
    topic = Topic(spark.api, "accounts", {"id": "long", "tenant": "string"}, COMPACT, key=["id"])
    topic.write([{"id": 1, "tenant": "a"}, {"id": 2, "tenant": "a"}])
    allow_any_schema(topic, "key")
    topic.key = topic.encoder("key", record("Key", tenant="string", id="long"))
    topic.write([{"id": 1, "tenant": "b"}])
    assert sorted(map(tuple, spark.sql("SELECT id, tenant FROM strom.accounts"))) == sorted(tuples(read(spark.api, "accounts", "id", "tenant")))
    assert sorted(spark.sql("SELECT id FROM strom.accounts WHERE tenant = 'a'")) == [[1], [2]]
