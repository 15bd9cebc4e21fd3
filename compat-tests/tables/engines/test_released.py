"""The released jars on today's brokers, and their savepoints under today's jar."""

import random

import build
import pytest
from lib.rows import CHANGES, Topic

from tables.writing.model import Owner, Rows, Table

from .shells import RELEASED, Flink, Spark, brokers, connector, released_connector
from .test_flink_jobs import exactly_once, rows
from .test_writes import Sql

pytestmark = [pytest.mark.long, pytest.mark.timeout(1800)]


@pytest.fixture
def flink():
    with brokers(3, has_logins=True) as cluster, Flink(cluster, build.FLINK_21, has_connector=False) as shell:
        yield shell


@pytest.mark.parametrize("commit", ["a78bd698", RELEASED])
def test_a_job_of_the_released_jar_goes_on_with_the_new_one(flink, commit):
    old, new = {"jars": [released_connector("flink", commit)]}, {"jars": [connector("flink")]}
    stock = Topic(flink.api, "stock", {"id": "long", "n": "long"}, *CHANGES, key=["id"], partitions=3)
    stock.write({"id": n, "n": 1} for n in range(20))
    flink.sql(f"CREATE TABLE sums (g BIGINT PRIMARY KEY NOT ENFORCED, total BIGINT NOT NULL) WITH ({exactly_once('sums')})", **old)
    summing = "INSERT INTO sums (g, total) SELECT id % 2, COALESCE(SUM(n), 0) FROM stock GROUP BY id % 2"
    with flink.start(summing, **old) as job:
        job.until(lambda: rows(flink, "sums", "g", "total") == [(0, 10), (1, 10)], "the sums")
        saved = job.stop()
    stock.write([{"id": 0, "n": 5}, {"id": 1, "deleted": True}])
    flink.sql("ALTER TABLE sums ADD note STRING", "ALTER TABLE sums DROP note", **new)
    with flink.start(summing, restored=saved, **new) as job:
        job.until(lambda: rows(flink, "sums", "g", "total") == [(0, 14), (1, 9)], "the sums after the restore")
    assert len(rows(flink, "stock", "id")) == 19 and sorted(flink.batch("SELECT * FROM sums", **old)) == [[0, 14], [1, 9]]


def test_all_readers_agree_with_the_model_when_the_released_jar_writes(seed):
    with brokers(1, has_logins=True) as cluster, Spark(cluster, build.SPARK_VERSIONS[-1], jar=released_connector("spark")) as spark:
        for format in "avro", "text", "plain_json", "json_schema":
            table = Table(spark.api, f"model_{format}", format, "indexed", "librdkafka", random.Random(f"{seed} {format}"))
            sql = Sql(table, spark)
            table.live([Owner(table), Rows(table), sql], sql.check)
