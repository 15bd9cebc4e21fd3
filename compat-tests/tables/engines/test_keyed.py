"""What both engines do to keyed tables."""

import io
import json
from datetime import datetime

import fastavro
import pytest
from lib.cluster import until
from lib.records import create, request, stored, write
from lib.rows import EVERY_TYPE, Topic, read, record, tuples

from . import producers
from .producers import COMPACT, IDS, fill, has_one_place_for_each_key, keyed, rows
from .shells import failure

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]
WRITABLE = ["librdkafka", "java", "later_key_schema", "python_json", "schema_in_header", "debezium"]


def produced(engine, producer, use):
    getattr(producers, producer)(engine.api, name := f"{producer}_{use}")
    return name


@pytest.mark.parametrize("producer", WRITABLE)
def test_update_and_delete_reach_the_rows_of_another_producer(engine, producer):
    name = produced(engine, producer, "changed")
    engine.batch(f"UPDATE {name} SET n = n + id WHERE id < 6")
    engine.batch(f"DELETE FROM {name} WHERE id >= 8 OR n = 3")
    assert rows(engine.api, name) == [(0, 0), (1, 1), (2, 2), (4, 4), (5, 5), (6, 0), (7, 0)]
    assert has_one_place_for_each_key(engine.api, name)


@pytest.mark.parametrize("producer", WRITABLE)
def test_an_insert_replaces_the_rows_of_another_producer(engine, producer):
    name = produced(engine, producer, "inserted")
    # Spark 3.5 wants a value for each column.
    columns, more = ("id, n, seen", ", CAST(NULL AS TIMESTAMP)") if (producer, engine.version[0]) == ("debezium", "3") else ("id, n", "")
    engine.batch(f"INSERT INTO {name} ({columns}) VALUES " + ", ".join(f"({n}, 1{more})" for n in range(2, 14)))
    assert rows(engine.api, name) == [(n, int(n >= 2)) for n in range(14)]
    assert has_one_place_for_each_key(engine.api, name)


def test_update_and_delete_are_exact_where_no_hash_explains_the_partitions(engine):
    keyed(engine.api, "by_hand").write({"id": n, "n": 0, "partition": n // 4} for n in IDS)
    engine.batch("UPDATE by_hand SET n = n + 1 WHERE n IN (SELECT id FROM by_hand)")
    engine.batch("DELETE FROM by_hand WHERE id IN (SELECT id + 6 FROM by_hand)")
    assert rows(engine.api, "by_hand") == [(n, 1) for n in range(6)]
    engine.batch("DELETE FROM by_hand")
    assert rows(engine.api, "by_hand") == []


def test_an_update_of_debeziums_rows_is_an_event_with_neutral_fields(engine):
    name = produced(engine, "debezium", "event")
    engine.batch(f"UPDATE {name} SET n = 1")
    with request(engine.api, f"/subjects/{name}-value/versions/latest", None) as answer:
        schema = json.loads(json.load(answer)["schema"])
    event = fastavro.schemaless_reader(io.BytesIO(stored(engine.api, name)[-1][3][5:]), schema)
    source = {"db": "", "lsn": 0, "snapshot": False, "load": 0, "share": 0, "server": b"\0\0", "mode": "A", "tags": [], "xmin": None, "tx": ""}
    assert event == {"before": None, "after": event["after"] | {"n": 1, "seen": producers.SEEN}, "source": source, "op": "u", "ts_ms": None}
    assert set(tuples(read(engine.api, name, "n", "seen"))) == {(1, datetime.fromisoformat(producers.SEEN))}


@pytest.mark.parametrize("producer", ["protobuf", "connect_json"])
def test_rows_that_cannot_be_written_can_be_deleted(engine, producer):
    name = produced(engine, producer, "deleted")
    for statement in f"UPDATE {name} SET n = 1 WHERE id < 0", f"INSERT INTO {name} VALUES (1, 1)":
        assert "can only be deleted" in failure(engine.batch, statement)
    engine.batch(f"DELETE FROM {name} WHERE id <> 5")
    assert rows(engine.api, name) == [(5, 0)]


def test_events_without_the_id_of_a_schema_are_not_written(engine):
    name = produced(engine, "debezium", "latest")
    engine.api.patch(f"/topics/{name}/configs", {"configs": {"strom.lake.value": "latest"}})
    assert "Cannot insert or update" in failure(engine.batch, f"UPDATE {name} SET n = 1 WHERE id < 0")


def test_changes_that_a_table_does_not_allow_are_refused(engine):
    fill(keyed(engine.api, "kept", "strom.deletes=refuse"))
    Topic(engine.api, "unkeyed", producers.FIELDS).write([{"id": 1, "n": 0}])
    for statement, words in {
        "UPDATE kept SET id = id + 100": "cannot change id", "DELETE FROM kept WHERE id = 1": "strom.deletes=refuse",
        "UPDATE unkeyed SET n = 1": "UPDATE needs a primary key", "TRUNCATE TABLE kept": "strom.deletes=refuse",
    }.items():
        assert words in (found := failure(engine.batch, statement)), found
    assert rows(engine.api, "kept") == [(n, 0) for n in IDS]


def test_keys_of_bytes_and_of_text_are_written_and_changed(engine):
    for name, mode, column, first, second in ("opaque", "bytes", "__key", "x'61'", "x'62'"), ("words", "string", "__key_decoded", "'a'", "'b'"):
        create(engine.api, name, 3, COMPACT, f"strom.lake.key={mode}", "strom.lake.value=string")
        write(engine.api, name, [{"key": key, "value": "old"} for key in "abcdefgh"])
        engine.batch(f"INSERT INTO {name} SELECT {column}, 'new' FROM {name}")
        engine.batch(f"UPDATE {name} SET `value` = 'newer' WHERE {column} = {first}")
        engine.batch(f"DELETE FROM {name} WHERE {column} > {second}")
        assert sorted(tuples(read(engine.api, name, "__key", "value"))) == [(b"a", "newer"), (b"b", "new")]
        assert "cannot change" in failure(engine.batch, f"UPDATE {name} SET {column} = {second} WHERE {column} = {first}")


def test_a_key_of_every_type_gets_the_bytes_that_avro_gives_it(engine):
    kinds = {name: kind for name, (kind, _) in EVERY_TYPE.items()}
    source, target = (Topic(engine.api, name, kinds | {"n": "long"}, COMPACT, key=kinds, partitions=3) for name in ("typed_keys", "typed_copy"))
    source.write({name: values[n % len(values)] for name, (_, values) in EVERY_TYPE.items()} | {"n": n} for n in range(7))
    engine.batch("INSERT INTO typed_copy SELECT * FROM typed_keys")
    written, copied = (sorted((n, key[5:]) for n, key in tuples(read(engine.api, each.name, "n", "__key"))) for each in (source, target))
    assert copied == written and len(copied) == 7


def test_many_rows_keep_their_order_for_each_key(engine):
    Topic(engine.api, "counted", producers.FIELDS).write({"id": n % 1500, "n": n} for n in range(6000))
    keyed(engine.api, "latest")
    engine.batch("INSERT INTO latest SELECT * FROM counted")
    assert rows(engine.api, "latest") == [(n, 4500 + n) for n in range(1500)]


def test_a_name_that_key_and_value_share_is_one_column_only_for_twins(engine):
    topic = Topic(engine.api, "last_order", {"shop": "long", "id": "long"}, COMPACT, key=["shop", "id"])
    write(engine.api, "last_order", [{"key": topic.key({"shop": 1, "id": 7}), "value": topic.value({"shop": 1, "id": 1001})}])
    engine.batch("INSERT INTO last_order (__key_id, shop, id) VALUES (8, 1, 1002)")
    assert sorted(engine.batch("SELECT * FROM last_order")) == [[7, 1, 1001], [8, 1, 1002]]
    fill(keyed(engine.api, "twins"))
    assert engine.batch("SELECT * FROM twins WHERE id = 3") == [[3, 0]]


def test_a_batch_has_one_row_for_two_spellings_of_a_key(engine):
    topic = Topic(engine.api, "respelled", {"id": "int", "n": "long"}, COMPACT, key=["id"])
    topic.write([{"id": 0, "n": 10}, {"id": 1, "n": 11}, {"id": 2, "n": 12}])
    topic.key = topic.encoder("key", record("Key", id="long"))
    write(engine.api, "respelled", [{"key": topic.key({"id": 1}), "value": b"bad"}])
    topic.write([{"id": 1, "n": 21}, {"id": 2, "deleted": True}])
    assert sorted(engine.batch("SELECT id, n FROM respelled")) == [[0, 10], [1, 21]]


def test_a_warning_of_the_broker_is_logged_once(engine):
    topic = fill(fill(keyed(engine.api, "diverged")), "consistent_random")
    until(lambda: topic.describe()["warnings"], "the warning")
    for _ in range(2):
        engine.batch("SELECT * FROM diverged")
    logged = [line for line in engine.warnings("shell") if line.startswith("Topic diverged: ")]
    assert logged and len(logged) == len(set(logged)), logged
