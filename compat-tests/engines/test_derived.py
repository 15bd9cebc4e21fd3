"""Flink and Spark with merged tables, and through a rescaling."""

import random

import pytest
from api.row_cases import CHANGES, Topic, apply, read, tuples, updates
from lib.cluster import until
from lib.commands import strom

from .producers import COMPACT, FIELDS, IDS, fill, keyed, rows
from .shells import FORCE, failure

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]
HASHED = "strom.keys.partitioner=murmur2"


def becomes(api, name, columns, wanted):
    until(lambda: sorted(tuples(read(api, name, *columns))) == wanted, f"the rows {wanted}")


def rescale(engine, name, count):
    strom(engine.cluster.nodes[0], "topic", "rescale", name, "--partitions", str(count), "--registry", engine.api.url, seconds=180)


def test_two_inserts_build_one_wide_row(flink):
    flink.batch("CREATE TABLE profiles (id BIGINT, name STRING, city STRING, visits BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH ('strom.merge' = 'partial')",
                "INSERT INTO profiles (id, name) VALUES (1, 'Ada'), (2, 'Bo'), (3, 'Cy')")
    flink.batch("INSERT INTO profiles (id, city) VALUES (1, 'Oslo'), (2, 'Rome')")
    flink.batch("INSERT INTO profiles (id, name) VALUES (2, CAST(NULL AS STRING))")
    becomes(flink.api, "profiles", ["id", "name", "city"], [(1, "Ada", "Oslo"), (2, None, "Rome"), (3, "Cy", None)])
    flink.batch("UPDATE profiles SET visits = 5 WHERE id = 1")
    flink.batch("DELETE FROM profiles WHERE id > 1")
    becomes(flink.api, "profiles", ["id", "name", "city", "visits"], [(1, "Ada", "Oslo", 5)])
    assert ["profiles__in"] not in flink.sql("SHOW TABLES")


def test_a_retraction_of_one_stream_spares_the_columns_of_the_other(flink):
    source = fill(keyed(flink.api, "scores", "strom.changes=true"))
    flink.batch("CREATE TABLE players (id BIGINT, name STRING, score BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH ('strom.merge' = 'partial')",
                "INSERT INTO players (id, name) SELECT id, 'x' FROM scores")
    with flink.start("INSERT INTO players (id, score) SELECT * FROM scores"):
        becomes(flink.api, "players", ["id", "name", "score"], [(n, "x", 0) for n in IDS])
        source.write([{"id": 0, "deleted": True}])
        becomes(flink.api, "players", ["id", "name", "score"], [(n, "x", 0 if n else None) for n in IDS])


def test_an_engine_sums_what_is_inserted_and_refuses_an_update(engine):
    keyed(engine.api, "sums", "strom.merge=aggregate:sum(n)")
    for _ in range(2):
        engine.batch("INSERT INTO sums VALUES (1, 2), (2, 5)")
    becomes(engine.api, "sums", FIELDS, [(1, 4), (2, 10)])
    assert "UPDATE needs strom.merge=last or partial" in failure(engine.batch, "UPDATE sums SET n = 0")


def test_a_table_that_ignores_deletes_feeds_a_delta_join(flink):
    if flink.version < "2.2":
        return print("This version joins only insertions by deltas.")
    for name in "orders_", "customers_":
        flink.sql(f"CREATE TABLE {name} (id BIGINT, n BIGINT, PRIMARY KEY (id) NOT ENFORCED) "
                  "WITH ('strom.merge' = 'last', 'strom.deletes' = 'ignore', 'strom.changes' = 'true')")
    flink.sql("CREATE TABLE joined (id BIGINT, a BIGINT, b BIGINT, PRIMARY KEY (id) NOT ENFORCED)")
    join = "INSERT INTO joined SELECT o.id, o.n, c.n FROM orders_ o JOIN customers_ c ON o.id = c.id"
    assert "DeltaJoin" in flink.plan(join, FORCE)
    with flink.start(join, settings=FORCE):
        for name, n in ("orders_", 1), ("customers_", 2), ("orders_", 3):
            flink.batch(f"INSERT INTO {name} VALUES (7, {n})")
        becomes(flink.api, "joined", ["id", "a", "b"], [(7, 3, 2)])


def test_a_sum_stays_exact_through_a_rescaling_and_a_restore_behind_another(flink, seed):
    source, dice, model = Topic(flink.api, "accounts", FIELDS, *CHANGES, HASHED, key=["id"], partitions=2), random.Random(seed), {}
    keyed(flink.api, "total")
    statement = "INSERT INTO total SELECT 0, COALESCE(SUM(n), 0) FROM accounts"

    def change(job=None):
        source.write(changes := updates(dice, 300, 60))
        apply(changes, model)
        return job and job.until(lambda: rows(flink.api, "total") == [(0, sum(model.values()))], "the sum")

    change()
    with flink.start(statement) as job:
        change(job)
        rescale(flink, "accounts", 4)
        change(job)
        savepoint = job.stop()
    change()
    rescale(flink, "accounts", 12)
    change()
    with flink.start(statement, restored=savepoint) as job:
        change(job)


def test_a_job_goes_on_writing_to_a_topic_that_is_rescaled(flink):
    source = fill(keyed(flink.api, "feed"))
    keyed(flink.api, "growing", HASHED)
    with flink.start("INSERT INTO growing SELECT * FROM feed", settings={"restart-strategy.type": "fixed-delay", "restart-strategy.fixed-delay.attempts": "3"}):
        becomes(flink.api, "growing", FIELDS, [(n, 0) for n in IDS])
        rescale(flink, "growing", 6)
        source.write({"id": n, "n": 1} for n in IDS)
        becomes(flink.api, "growing", FIELDS, [(n, 1) for n in IDS])


def test_a_stream_of_spark_goes_on_behind_a_rescaling(spark):
    source = fill(Topic(spark.api, "source", FIELDS, COMPACT, HASHED, key=["id"], partitions=2))
    keyed(spark.api, "copy")
    for count in 4, 8, None:
        spark.stream("strom.source", ["*", "__change"], "strom.copy", {})
        assert rows(spark.api, "copy") == rows(spark.api, "source")
        if count:
            source.write({"id": n, "n": count} for n in IDS[::2])
            rescale(spark, "source", count)
            source.write({"id": n, "n": -count, "deleted": n == count} for n in IDS[::4])
