"""Spark's catalog, batches and streams."""

import random
import re

import pytest
from lib.records import write
from lib.rows import Topic, of_every_type, random_filter, read, tuples

from .shells import failure, rows_of_lake

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]


def test_1_rows_equal_those_of_the_lake_and_are_written_back_unchanged(spark):
    of_every_type(spark.api, "types", "strom.lake=iceberg")
    expected = rows_of_lake(spark.api, "types")
    assert sorted(spark.sql("SELECT * FROM strom.types")) == expected
    spark.sql("CREATE TABLE strom.copied TBLPROPERTIES ('strom.lake' = 'iceberg') AS SELECT * FROM strom.types")
    assert rows_of_lake(spark.api, "copied") == expected
    assert sorted(spark.sql("SELECT id, spot.tags FROM strom.types")) == [[row[0], row[16] and row[16][1]] for row in expected]


def test_5_random_filters_give_the_same_rows_with_and_without_pushdown(spark):
    of_every_type(spark.api, "filtered")
    dice = random.Random(6)
    filters = [random_filter(dice, {"born": "DATE {}", "wall": "TIMESTAMP_NTZ {}", "seen": "TIMESTAMP {}"}) for _ in range(60)]
    results = spark.sql(f"SELECT id, {', '.join(filters)} FROM strom.filtered")
    for n, each in enumerate(filters, 1):
        assert sorted(spark.sql(f"SELECT id FROM strom.filtered WHERE {each}")) == sorted(row[:1] for row in results if row[n]), each


def test_10_columns_and_offsets_are_pruned_and_a_small_topic_is_broadcast(spark):
    Topic(spark.api, "small", {"k": "long", "name": "string"}).write([{"k": 1, "name": "one"}])
    Topic(spark.api, "large", {"k": "long", "pad": "string", "n": "long"}).write({"k": n, "pad": "x" * 1000, "n": n} for n in range(20000))
    [[plan]] = spark.sql("EXPLAIN SELECT name, pad FROM strom.small JOIN strom.large USING (k) WHERE name = 'one'")
    assert "BroadcastHashJoin" in plan and "BuildLeft" in plan and re.search(r"large\[k#\w+, pad#\w+\]", plan) and "\"name\" = 'one'" in plan, plan
    assert "Broadcast" not in spark.sql("EXPLAIN SELECT * FROM strom.large a JOIN strom.large b USING (k)")[0][0]
    write(spark.api, "large", ["bad"])
    assert spark.sql("SELECT n FROM strom.large WHERE __partition = 0 AND __offset BETWEEN 19998 AND 19999") == [[19998], [19999]]
    assert spark.sql("SELECT count(*) FROM strom.small") == [[1]]
    assert "cannot be decoded" in failure(spark.sql, "SELECT max(n) FROM strom.large")
    assert len(spark.load("large", "n BIGINT", **{"scan.bad-records": "skip"})) == 20000


def test_10_a_stream_restarts_exactly(spark):
    topic, folder, options = Topic(spark.api, "events", {"n": "long"}, partitions=2), spark.home / "events", {"scan.max-offsets-per-trigger": "100"}
    topic.write({"n": n, "partition": n % 2} for n in range(400))
    assert "a task dies" in failure(spark.stream, "strom.events", ["if(n = 250, raise_error('a task dies'), n) AS n"], folder, options)
    spark.kill()
    spark.api.post("/topics/events/partitions", {"partitions": 3})
    topic.write({"n": n, "partition": n % 3} for n in range(400, 500))
    sizes = spark.stream("strom.events", ["n"], folder, options)
    assert sum(sizes) == 300 and max(sizes) == 100, sizes
    assert sorted(spark.sql(f"SELECT n FROM json.`{folder}`")) == [[n] for n in range(500)]
    spark.stream("strom.events", ["n", "__partition AS p"], "strom.forwarded", {})
    assert sorted(tuples(read(spark.api, "forwarded", "n", "p"))) == [(n, n % (2 if n < 400 else 3)) for n in range(500)]
    assert "scan.start" in failure(spark.stream, "strom.events", ["n"], folder, {"startingOffsets": "latest"})


def test_a_table_is_replaced(spark):
    for n in 1, 2:
        spark.sql(f"CREATE OR REPLACE TABLE strom.replaced AS SELECT {n} AS n")
    assert spark.sql("SELECT * FROM strom.replaced") == [[2]]
    assert "needs a name" in failure(spark.sql, "CREATE TABLE strom.odd (`a b` INT)")
