"""The engines write to a table with sums exactly once, or not at all."""

import pytest
from lib.keyed import caught_up
from lib.rows import Topic

from .producers import FIELDS, keyed, rows
from .shells import Flink, failure
from .test_spark_commits import exactly_once

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]
SUMS = "strom.merge=aggregate:sum(n)"


def sums(engine, name):
    caught_up(engine.api, name)
    return rows(engine.api, name)


def test_a_batch_that_fails_adds_nothing_and_can_be_repeated(engine):
    keyed(engine.api, "totals", SUMS)
    # So many rows are sent before the last one fails.
    Topic(engine.api, "sales", {"id": "long", "word": "string"}, partitions=1).write(
        [{"id": 1, "word": "1"}] * 20_000 + [{"id": 2, "word": "x"}])
    number = "CAST(word AS BIGINT)" if isinstance(engine, Flink) else "IF(word = 'x', raise_error('no number'), 1L)"
    failure(engine.batch, f"INSERT INTO totals SELECT id, {number} FROM sales")
    engine.batch(f"INSERT INTO totals SELECT id, {number} FROM sales WHERE id = 1")
    assert sums(engine, "totals") == [(1, 20_000)]


def test_a_replacement_has_the_sums_of_its_query(engine):
    declared = "(PRIMARY KEY (id) NOT ENFORCED) WITH (" if isinstance(engine, Flink) else "TBLPROPERTIES ('primary.key' = 'id', "
    for n in 1, 2:
        engine.batch(f"CREATE OR REPLACE TABLE anew {declared}'strom.merge' = 'aggregate:sum(n)') AS "
                     f"SELECT CAST(id AS BIGINT) AS id, CAST(n AS BIGINT) AS n FROM (VALUES (1, {n}), (1, 10)) AS given (id, n)")
        assert sums(engine, "anew") == [(1, 10 + n)]


def test_a_stream_of_flink_needs_a_prefix(flink):
    keyed(flink.api, "counted", SUMS)
    Topic(flink.api, "clicks", FIELDS).write([{"id": 1, "n": 2}] * 2)
    assert "makes the table's sums wrong" in failure(flink.start, "INSERT INTO counted SELECT * FROM clicks")
    flink.plan("INSERT INTO counted /*+ OPTIONS('sink.delivery-guarantee' = 'at-least-once') */ SELECT * FROM clicks")
    with flink.start("INSERT INTO counted /*+ OPTIONS('sink.transactional-id-prefix' = 'counted') */ SELECT * FROM clicks") as job:
        job.until(lambda: rows(flink.api, "counted") == [(1, 4)], "the sum")
        job.stop()


def test_a_stream_of_spark_needs_a_prefix_and_cannot_copy_sums(spark):
    for name in "counted", "counted_copy":
        keyed(spark.api, name, SUMS)
    Topic(spark.api, "clicks", FIELDS).write([{"id": 1, "n": 2}] * 2)
    assert "writes rows again after a failure" in failure(spark.stream, "strom.clicks", ["*"], "strom.counted", {})
    assert "is not known" in failure(spark.stream, "strom.clicks", ["*"], "strom.counted", {}, {"sink.delivery-guaranty": "exactly-once"})
    spark.stream("strom.clicks", ["*"], "strom.counted", {}, exactly_once("counted"))
    assert sums(spark, "counted") == [(1, 4)]
    assert "each version of a total" in failure(spark.stream, "strom.counted", ["*"], "strom.counted_copy", {}, exactly_once("copy"))
    spark.batch("INSERT INTO counted_copy SELECT * FROM counted")
    assert sums(spark, "counted_copy") == [(1, 4)]
