"""JSON without a schema, by the columns that a user declares."""

import json

import pytest
from lib.commands import strom
from lib.records import create, stored, write
from lib.rows import read, tuples

from .shells import access_of, failure

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]
CLICKS = [
    {"id": 1, "user-name": "Zoë", "price": 2.5, "seen": "2026-12-01 10:00:00.5", "spot": {"x": 1, "y": 9}, "tags": ["a"], "counts": {"k": 1}, "other": True},
    {"id": "2", "user-name": {"any": [1]}, "price": "3", "seen": "2026-12-01T11:00:00+01:00", "spot": None},
]
TEN = 1796119200 * 10**6
ROWS = [[1, "Zoë", "2.50", TEN + 500000, [1], ["a"], [["k", 1]]], [2, '{"any":[1]}', "3.00", TEN, None, None, None]]
WRITTEN = [{"id": 1, "user-name": "Zoë", "price": 2.5, "seen": "2026-12-01T10:00:00.500Z", "spot": {"x": 1}, "tags": ["a"], "counts": {"k": 1}}]
BAD = [b"\xff", "[1]", '{"id": 1.5}', '{"id": 1, "spot": 7}', '{"price": 1e999999999}', '{"tags": ' + "[" * 100000]


def fill(api, name):
    for each in name, f"{name}_copy":
        create(api, each)
    write(api, name, [*map(json.dumps, CLICKS), *BAD])


def values(api, name):
    return [json.loads(value) for _, _, _, value, _ in stored(api, name)]


def test_flink_reads_and_writes_declared_columns(flink):
    fill(flink.api, "clicks")
    columns = "id INT, `user-name` STRING, price DECIMAL(5, 2), seen TIMESTAMP_LTZ(6), spot ROW<x INT>, tags ARRAY<STRING>, counts MAP<STRING, INT>"
    declared = [f"CREATE TEMPORARY TABLE {name} ({columns}) WITH ('connector' = 'strom', {access_of(flink)}, 'format' = 'json', 'scan.bad-records' = 'skip')"
                for name in ("clicks", "clicks_copy")]
    assert flink.batch(*declared, "SELECT * FROM clicks") == ROWS
    flink.batch(*declared, "INSERT INTO clicks_copy SELECT * FROM clicks WHERE id = 1")
    assert values(flink.api, "clicks_copy") == WRITTEN
    flink.sql("ALTER TABLE clicks ADD (id INT, other BOOLEAN)")
    assert "not an object in JSON" in failure(flink.batch, "SELECT id FROM clicks")
    assert flink.batch("SELECT id FROM clicks /*+ OPTIONS('scan.bad-records' = 'skip') */ WHERE other") == [[1]]
    flink.batch("ALTER TABLE clicks_copy ADD (id INT, __op STRING)", "INSERT INTO clicks_copy SELECT __key, __value, id + 10, 'u' FROM clicks_copy")
    assert values(flink.api, "clicks_copy")[1:] == [WRITTEN[0] | {"id": 11, "__op": "u"}]


def test_spark_reads_and_writes_declared_columns(spark):
    fill(spark.api, "clicks")
    columns = "id INT, `user-name` STRING, price DECIMAL(5, 2), seen TIMESTAMP, spot STRUCT<x: INT>, tags ARRAY<STRING>, counts MAP<STRING, INT>"
    assert spark.load("clicks", columns, **{"scan.bad-records": "skip"}) == ROWS
    assert "not an object in JSON" in failure(spark.load, "clicks", columns)
    spark.save("SELECT r.*, x'6b' AS __key, timestamp_millis(1790000000123) AS __timestamp, array(named_struct('key', 'h', 'value', x'62')) AS __headers"
               f" FROM (SELECT from_json('{json.dumps(WRITTEN[0], ensure_ascii=False)}', '{columns}') AS r)", "clicks_copy")
    assert values(spark.api, "clicks_copy") == WRITTEN
    assert [(time, key, headers) for _, time, key, _, headers in stored(spark.api, "clicks_copy")] == [(1790000000123, b"k", [("h", b"b")])]


def test_an_inferred_schema_gives_columns_to_json_that_stays_plain(engine, tmp_path):
    create(engine.api, "visits")
    write(engine.api, "visits", ['{"page": "a", "n": 1}'])
    (file := tmp_path / "visits.json").write_text(strom(engine.api.broker, "schema", "infer", "visits"))
    strom(engine.api.broker, "schema", "add", "visits-value", str(file), "--type", "json", "--registry", engine.api.url)
    strom(engine.api.broker, "config", "set", "--topic", "visits", "strom.lake.value=latest")
    engine.batch("INSERT INTO visits SELECT page, n + 1, __extra FROM visits")
    assert values(engine.api, "visits") == [{"page": "a", "n": 1}, {"page": "a", "n": 2}]
    assert tuples(read(engine.api, "visits", "n")) == [(1,), (2,)]
