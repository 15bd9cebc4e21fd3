"""Variants in the engines that have the type: as columns of a table, and as the whole value of a topic in JSON."""

import json

import build
import pytest
import strom
from lib.records import create, stored, write
from lib.tables import change

from .shells import Flink, Spark, access_of, brokers, failure
from .test_writes import create_table

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]
# Long texts and many members need the wider offsets and counts of the encoding.
DOCUMENTS = [{"a": [1, -300, 70_000, -2**40, 1.5, -1e300, True, False, None], "b": {"é": "x" * 70, "": {}}}, "text", 7, [],
             {f"k{n}": n for n in range(300)}, list(range(300))]


def has_variants(engine):
    return engine.version >= ("2.1" if isinstance(engine, Flink) else "4")


def variant(document):
    return f"PARSE_JSON('{json.dumps(document, ensure_ascii=False)}')"


def insert_documents(engine, table):
    engine.batch(f"INSERT INTO {table} " + " UNION ALL ".join(f"SELECT {n}, {variant(each)}" for n, each in enumerate(DOCUMENTS)))


def documents(engine, query):
    """The Variants of a query by their ids. The shells print them as JSON."""
    return {id: text and json.loads(text) for id, text in engine.batch(query)}


def values(engine, topic):
    return [json.loads(value) for *_, value, _ in stored(engine.api, topic)]


def test_a_variant_column_is_created_written_updated_and_read(engine):
    if not has_variants(engine):
        return print("This version has no Variant.")
    create_table(engine, "events", "id BIGINT, payload VARIANT")
    insert_documents(engine, "events")
    assert documents(engine, "SELECT * FROM events") == dict(enumerate(DOCUMENTS))
    engine.batch(f"UPDATE events SET payload = {variant({'new': 1})} WHERE id = 0")
    engine.batch("INSERT INTO events SELECT 1, CAST(NULL AS VARIANT)")
    assert documents(engine, "SELECT * FROM events WHERE id < 3") == {0: {"new": 1}, 1: None, 2: 7}
    assert documents(engine, "SELECT id, payload FROM events WHERE payload IS NULL") == {1: None}
    engine.batch(f"ALTER TABLE events ADD {'COLUMN ' * isinstance(engine, Spark)}more ARRAY<VARIANT>")
    engine.batch(f"INSERT INTO events SELECT 9, payload, {'ARRAY[payload]' if isinstance(engine, Flink) else 'ARRAY(payload)'} FROM events WHERE id = 0")
    assert engine.batch("SELECT more FROM events WHERE id = 9") == [[['{"new":1}']]]
    assert "Use the format avro" in failure(create_table, engine, "texts", "id BIGINT, payload VARIANT", format="json")


def test_python_and_the_engine_read_each_other_s_variants(engine):
    if not has_variants(engine):
        return print("This version has no Variant.")
    create_table(engine, "shared", "id BIGINT, payload VARIANT")
    insert_documents(engine, "shared")
    url, login = f"http://{engine.api.broker.admin}", {"headers": engine.api.headers}
    rows = strom.sql(url, "SELECT id, payload FROM shared", **login).to_pylist()
    assert {row["id"]: json.loads(row["payload"]) for row in rows} == dict(enumerate(DOCUMENTS))
    written = dict(enumerate([*DOCUMENTS, {"small": 0.001, "money": -12345678901.25, "large": 10**30}]))
    strom.write(url, "shared", [{"id": id, "payload": each} for id, each in written.items()], **login)
    assert documents(engine, "SELECT * FROM shared") == written


def test_a_variant_can_be_left_out_by_declaring_the_other_columns(engine):
    """Older versions advise that."""
    parts = [{"name": f"variant_{name}", "type": "binary"} for name in ("metadata", "value")]
    engine.api.put( "/topics/wider/table", {"columns": [{"name": "id", "type": "long"}, {"name": "payload", "type": "struct", "fields": parts}]}, 201)
    change(engine.api, "wider", {"insert": {"id": 1}})
    if isinstance(engine, Flink):
        assert engine.batch(f"CREATE TEMPORARY TABLE ids (id BIGINT) WITH ('connector' = 'strom', 'topic' = 'wider', {access_of(engine)})", "SELECT * FROM ids") == [[1]]
    else:
        assert engine.load("wider", "id BIGINT") == [[1]]


def test_a_topic_in_the_mode_variant_is_read_and_written_as_json(engine):
    for name in "documents", "copies":
        create(engine.api, name, 1, "strom.lake.value=variant")
    write(engine.api, "documents", [{"value": json.dumps(each).encode()} for each in DOCUMENTS])
    if not has_variants(engine):
        assert "needs " + ("Flink 2.1" if isinstance(engine, Flink) else "Spark 4") in failure(engine.batch, "SELECT * FROM documents")
        return
    assert [json.loads(text) for text, in engine.batch("SELECT `value` FROM documents")] == DOCUMENTS
    engine.batch("INSERT INTO copies SELECT * FROM documents")
    engine.batch(f"INSERT INTO copies SELECT {variant(DOCUMENTS[0])}")
    assert values(engine, "copies") == [*DOCUMENTS, DOCUMENTS[0]]
    if isinstance(engine, Spark):
        assert "JSON cannot hold" in failure(engine.batch, "INSERT INTO copies SELECT CAST(DATE '2026-12-01' AS VARIANT)")


def test_update_replaces_the_json_of_a_keyed_topic_in_the_mode_variant(engine):
    if not has_variants(engine):
        return print("This version has no Variant.")
    create(engine.api, "settings", 1, "strom.lake.value=variant", "cleanup.policy=compact")
    write(engine.api, "settings", [{"key": b"k", "value": b'{"old": 1}'}])
    for document in {"new": [2]}, "text":
        engine.batch(f"UPDATE settings SET `value` = {variant(document)}")
        assert values(engine, "settings")[-1] == document
    assert "JSON's null" in failure(engine.batch, f"UPDATE settings SET `value` = {variant(None)}")


def test_each_engine_reads_the_variants_of_the_other():
    with brokers(1, has_logins=True) as cluster, Spark(cluster, build.SPARK_VERSIONS[-1]) as spark, Flink(cluster, build.FLINK_21) as flink:
        for writer, reader, table in (spark, flink, "of_spark"), (flink, spark, "of_flink"):
            create_table(writer, table, "id BIGINT, payload VARIANT")
            insert_documents(writer, table)
            assert documents(reader, f"SELECT * FROM {table}") == dict(enumerate(DOCUMENTS))
        spark.batch("INSERT INTO of_spark SELECT 9, CAST(DATE '2026-12-01' AS VARIANT)")
        flink.batch("INSERT INTO of_flink SELECT * FROM of_spark WHERE id = 9")
        assert spark.batch("SELECT SCHEMA_OF_VARIANT(payload), CAST(payload AS STRING) FROM of_flink WHERE id = 9") == [["DATE", "2026-12-01"]]
