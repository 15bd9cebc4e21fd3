"""TRUNCATE, DELETE without a primary key, and INSERT OVERWRITE in both engines."""

import math
import random
from datetime import UTC, datetime, timedelta

import pytest
import strom
from lib.records import stored
from lib.rows import lake_of, of_every_type, random_filter, read, tuples

from .shells import EngineError, Flink, failure

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]

FIRST, SECOND = "DATE '2026-12-01'", "DATE '2026-12-02'"


def create(engine, name, columns, clause="", key=None, **options):
    is_flink = isinstance(engine, Flink)
    options = {"partitions": 2} | {name.replace("_", "."): value for name, value in options.items()} | ({"primary.key": key} if key and not is_flink else {})
    listed = ", ".join(f"'{name}' = '{value}'" for name, value in options.items())
    columns += f", PRIMARY KEY ({key}) NOT ENFORCED" * bool(key and is_flink)
    engine.batch(f"CREATE TABLE {name} ({columns}) {clause} {'WITH' if is_flink else 'TBLPROPERTIES'} ({listed})")


def write(engine, name, rows):
    strom.write(f"http://{engine.api.broker.admin}", name, rows, headers=engine.api.headers)


def numbers(engine, name, column="n"):
    return sorted(read(engine.api, name, column)[column].to_pylist())


def lake_numbers(engine, name):
    engine.api.post(f"/tables/{name}/flush", {})
    return [n for (n,) in lake_of(engine.api).sql(f"SELECT n FROM lake.strom.{name} ORDER BY n").fetchall()]


def check_deletes(engine, name, conditions, may_refuse=False):
    """Each DELETE takes the rows for which the engine finds its condition true. Returns the refused conditions."""
    results, rows, refused = engine.batch(f"SELECT id, {', '.join(conditions)} FROM {name}"), read(engine.api, name), []
    for number, condition in enumerate(conditions, 1):
        try:
            engine.batch(f"DELETE FROM {name} WHERE {condition}")
        except EngineError as error:
            assert may_refuse and "cannot apply the condition" in str(error), condition
            refused.append(condition)
            assert len(numbers(engine, name, "id")) == len(results)
            continue
        assert numbers(engine, name, "id") == sorted(row[0] for row in results if not row[number]), condition
        strom.overwrite(f"http://{engine.api.broker.admin}", name, rows, headers=engine.api.headers)
    return refused


def test_delete_takes_the_rows_that_the_engine_selects(engine):
    of_every_type(engine.api, "filtered")
    dice, is_flink = random.Random(6), isinstance(engine, Flink)
    types = {"born": "DATE {}", "wall": "TIMESTAMP {}" if is_flink else "TIMESTAMP_NTZ {}", "seen": "TIMESTAMP {}"}
    refused = check_deletes(engine, "filtered", [random_filter(dice, types) for _ in range(40)], may_refuse=True)
    assert len(refused) < 10, refused


def test_delete_takes_the_conditions_that_people_write(engine):
    is_flink, start = isinstance(engine, Flink), datetime(2026, 11, 30, 18, tzinfo=UTC)
    create(engine, "usual", f"id INT, dt DATE, seen {'TIMESTAMP_LTZ(3)' if is_flink else 'TIMESTAMP'}, ratio DOUBLE, word STRING, flag BOOLEAN")
    write(engine, "usual", [{"id": n, "dt": (seen := start + timedelta(minutes=30 * n)).date(), "seen": seen + timedelta(microseconds=n % 2),
                             "ratio": [None, math.nan, 1.5, math.inf, -0.5][n % 5], "word": ["tea", "te%a", "steam", None][n % 4],
                             "flag": [True, False, None][n % 3]} for n in range(64)])
    check_deletes(engine, "usual", [
        "dt = '2026-12-01'", "dt BETWEEN DATE '2026-11-01' AND DATE '2026-11-30'", "seen <= TIMESTAMP '2026-12-01 12:00:00'",
        "seen >= '2026-12-01' AND seen < '2026-12-02'", "CAST(seen AS DATE) = DATE '2026-12-01'", "ratio > 1", "ratio <= 1.5", "ratio <> 1.5",
        "word LIKE 'te%'", "word NOT LIKE '%ea%'", "flag", "NOT flag", "7 > id", "id NOT IN (1, 2, 3)", "word IS NULL OR word = 'tea'"])
    for condition in "id % 2 = 0", "id = 1 AND upper(word) = 'TEA'", "id > ratio", "id IN (SELECT id + 1 FROM usual)":
        assert "cannot apply the condition" in failure(engine.batch, f"DELETE FROM usual WHERE {condition}"), condition
    assert len(numbers(engine, "usual", "id")) == 64


def test_only_truncate_takes_the_records_from_consumers(engine):
    create(engine, "emptied", "n INT", partitions=1, strom_lake="iceberg")
    write(engine, "emptied", [{"n": 1}, {"n": 2}])
    assert engine.batch("DELETE FROM emptied", "SELECT * FROM emptied") == [] and len(stored(engine.api, "emptied")) == 2
    write(engine, "emptied", [{"n": 3}])
    engine.batch("TRUNCATE TABLE emptied")
    assert numbers(engine, "emptied") == [] and stored(engine.api, "emptied") == [] and lake_numbers(engine, "emptied") == []


@pytest.mark.parametrize("options", [{}, {"strom_merge": "aggregate:sum(n)"}], ids=["keyed", "merged"])
def test_a_table_with_a_key_is_truncated_but_not_overwritten(engine, options):
    create(engine, name := f"keyed{len(options)}", "id INT, n INT", key="id", **options)
    write(engine, name, [{"id": n, "n": n} for n in range(1500)])
    assert "has a primary key" in failure(engine.batch, f"INSERT OVERWRITE {name} VALUES (1, 1)")
    engine.batch(f"DELETE FROM {name} WHERE n > 1200")
    assert len(numbers(engine, name)) == 1201
    engine.batch(f"TRUNCATE TABLE {name}", f"INSERT INTO {name} VALUES (5, 1)")
    assert numbers(engine, name) == [1]
    engine.batch(f"DELETE FROM {name}")
    assert numbers(engine, name) == []


def test_a_table_is_overwritten_by_a_query_of_itself_and_a_failure_leaves_it(engine):
    create(engine, "whole", "n INT")
    write(engine, "whole", [{"n": n} for n in range(4)])
    engine.batch("INSERT OVERWRITE whole SELECT n + 10 FROM whole WHERE n > 0")
    assert sorted(engine.batch("SELECT * FROM whole")) == [[11], [12], [13]]
    failure(engine.batch, "INSERT OVERWRITE whole SELECT CAST(CASE WHEN n = 13 THEN 'x' ELSE '1' END AS INT) FROM whole" if isinstance(engine, Flink)
            else "INSERT OVERWRITE whole SELECT if(n = 13, raise_error('x'), 1) FROM whole")
    assert numbers(engine, "whole") == [11, 12, 13]
    engine.batch("INSERT OVERWRITE whole SELECT n FROM whole WHERE n > 99")
    assert numbers(engine, "whole") == []
    assert engine.api.get("/transactions", state="Ongoing")["transactions"] == []


def test_partitions_are_overwritten(engine):
    def check(statement, *expected):
        engine.batch(statement)
        assert numbers(engine, "visits") == list(expected), statement

    create(engine, "visits", "n INT, land STRING, dt DATE", "PARTITIONED BY (land, dt)", strom_lake="iceberg")
    check(f"INSERT INTO visits VALUES (1, 'no', {FIRST}), (2, 'no', {SECOND}), (3, 'se', {FIRST}), (4, 'se', {SECOND})", 1, 2, 3, 4)
    check("INSERT OVERWRITE visits PARTITION (land = 'no', dt = '2026-12-01') VALUES (5)", 2, 3, 4, 5)
    check("INSERT OVERWRITE visits PARTITION (land = 'no', dt = '2026-12-01') SELECT n FROM visits WHERE n > 99", 2, 3, 4)
    if is_spark := not isinstance(engine, Flink):
        check(f"INSERT OVERWRITE visits PARTITION (land = 'no') VALUES (1, {FIRST})", 1, 3, 4)
        check(f"INSERT INTO visits VALUES (2, 'no', {SECOND})", 1, 2, 3, 4)
        engine.sql("SET spark.sql.sources.partitionOverwriteMode = dynamic")
    try:
        check(f"INSERT OVERWRITE visits VALUES (6, 'no', {FIRST}), (7, 'se', {SECOND}), (8, CAST(NULL AS STRING), {SECOND})", 2, 3, 6, 7, 8)
        check(f"INSERT OVERWRITE visits PARTITION (land = 'se') VALUES (9, {FIRST})", 2, 6, 7, 8, 9)
        check("INSERT OVERWRITE visits SELECT * FROM visits WHERE n > 99", 2, 6, 7, 8, 9)
        assert lake_numbers(engine, "visits") == [2, 6, 7, 8, 9]
        create(engine, "months", "n INT, dt DATE", strom_lake="iceberg", strom_lake_partition_by="month(dt)")
        write(engine, "months", [{"n": 1, "dt": "2026-11-30"}, {"n": 2, "dt": "2026-12-31"}])
        engine.batch(f"INSERT OVERWRITE months VALUES (3, {FIRST})")
        assert numbers(engine, "months") == [1, 3]
        engine.api.patch("/topics/months/configs", {"configs": {"strom.lake.partition.by": "bucket(2,n)"}})
        assert "bucket(2,n)" in failure(engine.batch, f"INSERT OVERWRITE months VALUES (4, {FIRST})")
    finally:
        if is_spark:
            engine.sql("RESET spark.sql.sources.partitionOverwriteMode")


def test_what_is_special_in_an_engine(engine):
    create(engine, "special", "n INT, dt DATE", "PARTITIONED BY (dt)", strom_lake="iceberg")
    write(engine, "special", [{"n": 1, "dt": "2026-12-01"}, {"n": 2, "dt": "2026-12-02"}])
    if isinstance(engine, Flink):
        assert "batch mode" in failure(engine.sql, f"INSERT OVERWRITE special VALUES (3, {FIRST})")
        return
    engine.overwrite("special", f"SELECT 3 AS n, {FIRST} AS dt", "dt = '2026-12-01'")
    assert "does not meet" in failure(engine.overwrite, "special", f"SELECT 4 AS n, {SECOND} AS dt", "dt = '2026-12-01'")
    assert "cannot apply the condition" in failure(engine.overwrite, "special", f"SELECT 4 AS n, {SECOND} AS dt", "n + 1 > n")
    engine.overwrite("special", f"SELECT 5 AS n, {SECOND} AS dt")
    engine.batch("INSERT INTO special REPLACE WHERE n = 3 VALUES (3, NULL)")
    assert sorted(tuples(read(engine.api, "special", "n", "dt")))[0] == (3, None) and numbers(engine, "special") == [3, 5]
