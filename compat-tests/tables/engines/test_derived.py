"""Flink and Spark with merged tables, and through a rescaling."""

import random

import pytest
from lib.cluster import until
from lib.commands import strom
from lib.rows import CHANGES, Topic, apply, read, tuples, updates

from .producers import COMPACT, FIELDS, IDS, fill, keyed, rows
from .shells import FORCE, failure
from .test_first_steps import on_conflict
from .test_writes import create_table

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]
HASHED = "strom.keys.partitioner=murmur2"
FIRST_ROWS = {"strom.merge": "first", "strom.deletes": "ignore", "strom.changes": "true", "scan.insert-only": "true"}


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


def test_tables_of_first_rows_feed_a_delta_join_from_flink_2_1_on(flink):
    create_table(flink, "first_buyers", "id BIGINT, m BIGINT", **FIRST_ROWS)
    create_table(flink, "first_sales", "id BIGINT, buyer BIGINT, n BIGINT", index="buyer", **FIRST_ROWS)
    create_table(flink, "first_joined", "id BIGINT, buyer BIGINT, n BIGINT, same BIGINT, m BIGINT")
    join = "INSERT INTO first_joined SELECT * FROM first_sales s JOIN first_buyers b ON s.buyer = b.id" + on_conflict(flink)
    assert ("DeltaJoin" in flink.plan(join)) == (flink.version >= "2.1")
    assert ("DeltaJoin" in flink.plan(join.replace("*", "s.id, buyer, 0, b.id, m"))) == (flink.version >= "2.2")

    def reaches(job, *wanted):
        job.until(lambda: sorted(tuples(read(flink.api, "first_joined", "id", "n", "m"))) == list(wanted), f"the rows {wanted}")

    flink.batch("INSERT INTO first_sales VALUES (1, 7, 10), (2, 8, 20), (3, 8, 30)", "INSERT INTO first_buyers VALUES (7, 70)")
    with flink.start(join) as job:
        reaches(job, (1, 10, 70))
        savepoint = job.stop()
    with flink.start(join, restored=savepoint) as job:
        flink.batch("INSERT INTO first_buyers VALUES (7, 0), (8, 80)")
        reaches(job, (1, 10, 70), (2, 20, 80), (3, 30, 80))
        flink.batch("INSERT INTO first_sales VALUES (1, 8, 0), (4, 7, 40)")
        reaches(job, (1, 10, 70), (2, 20, 80), (3, 30, 80), (4, 40, 70))


def test_a_scan_of_only_inserts_refuses_a_table_that_can_change_and_fails_at_an_update(flink):
    for number, other in enumerate([{"strom.merge": "last"}, {"strom.deletes": "allow"}, {"strom.changes": "false"}]):
        create_table(flink, f"changing{number}", "id BIGINT, n BIGINT", **FIRST_ROWS | other)
        assert "scan.insert-only needs" in failure(flink.plan, f"SELECT * FROM changing{number}")
    create_table(flink, "firsts", "id BIGINT, n BIGINT", **FIRST_ROWS)
    flink.batch("CREATE TABLE seen (id BIGINT, n BIGINT)", "INSERT INTO firsts VALUES (1, 1)")
    with flink.start("INSERT INTO seen SELECT * FROM firsts WHERE n = 1") as job:
        job.until(lambda: len(read(flink.api, "seen")) == 1, "the first row")
        flink.api.patch("/topics/firsts/configs", {"configs": {"strom.merge": "last"}})

        def update():
            flink.batch("INSERT INTO firsts VALUES (1, 2)")

        assert "ruled out when the job was planned" in failure(job.until, update, "the end of the job")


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
