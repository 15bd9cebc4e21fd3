"""The tables that statements of both engines make and replace."""

import json
import threading
from concurrent.futures import ThreadPoolExecutor

import build
import pytest
from confluent_kafka import Producer
from lib.commands import strom
from lib.records import stored
from lib.rows import read, tuples

from .shells import Flink, Spark, brokers, failure

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]


def options(engine):
    return "WITH" if isinstance(engine, Flink) else "TBLPROPERTIES"


def test_a_table_is_replaced_only_when_its_query_has_succeeded(engine):
    # With one partition, no other task is still writing when the first fails.
    engine.batch(f"CREATE OR REPLACE TABLE report {options(engine)} ('partitions' = '1') AS SELECT '1' AS word")
    engine.batch("INSERT INTO report VALUES ('x')")
    failing = "CAST(word AS INT)" if isinstance(engine, Flink) else "IF(word = 'x', raise_error('no number'), 1)"
    failure(engine.batch, f"REPLACE TABLE report AS SELECT {failing} AS n FROM report")
    assert sorted(tuples(read(engine.api, "report", "word"))) == [("1",), ("x",)]
    engine.batch("CREATE OR REPLACE TABLE report AS SELECT CHAR_LENGTH(word) AS n, word FROM report WHERE word = 'x'")
    assert engine.batch("SELECT * FROM report") == [[1, "x"]]
    # Flink tells a connector nothing of a job's failure, so the stage of the first query stays.
    stages = [each["topic"] for each in engine.api.get("/topics")["topics"] if each["topic"].startswith("report__new_")]
    assert len(stages) == isinstance(engine, Flink)


def test_a_table_is_replaced_while_a_client_keeps_creating_its_topic(engine):
    engine.batch("CREATE TABLE busy (n INT)")
    client, done = Producer({"bootstrap.servers": engine.api.broker.bootstrap, "log_level": 0}), threading.Event()

    def ask():
        while not done.wait(0.05):
            client.list_topics("busy", 30)

    with ThreadPoolExecutor() as pool:
        asking = pool.submit(ask)
        try:
            for n in range(4):
                engine.batch(f"REPLACE TABLE busy AS SELECT {n} AS n")
                assert tuples(read(engine.api, "busy", "n")) == [(n,)]
        finally:
            done.set()
        asking.result()


def test_a_replacement_with_a_wrong_setting_leaves_even_an_empty_table(engine):
    engine.batch("CREATE TABLE vacant (n INT)")
    before = engine.api.get("/topics/vacant")["id"]
    assert "icebreg" in failure(engine.batch, f"REPLACE TABLE vacant {options(engine)} ('strom.lake' = 'icebreg') AS SELECT 1 AS n")
    assert [each["id"] for each in engine.api.get("/topics")["topics"] if each["topic"].startswith("vacant")] == [before]


def test_a_protected_table_is_neither_dropped_nor_replaced(engine):
    engine.batch(f"CREATE TABLE guarded {options(engine)} ('partitions' = '1') AS SELECT 0 AS n")
    engine.batch(f"REPLACE TABLE guarded {options(engine)} ('strom.deletion.protection' = 'true') AS SELECT 1 AS n")
    for statement in "DROP TABLE guarded", "REPLACE TABLE guarded AS SELECT 2 AS n":
        assert "strom.deletion.protection" in failure(engine.batch, statement)
    assert engine.batch("SELECT n FROM guarded") == [[1]]
    assert [each["topic"] for each in engine.api.get("/topics")["topics"] if each["topic"].startswith("guarded")] == ["guarded"]


def test_a_table_stays_if_the_user_may_not_create_the_topic_for_its_new_rows():
    guarded = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true"]
    with brokers(1, has_logins=True, settings=guarded) as cluster, Spark(cluster, build.SPARK_VERSIONS[-1]) as spark:
        spark.batch("CREATE TABLE kept AS SELECT 1 AS n")
        strom(spark.api.broker, "acl", "add", "--deny", "*", "--operation", "read", "--topic", "kept__new_", "--resource-pattern-type", "prefixed")
        assert "DROP TABLE and CREATE TABLE" in failure(spark.batch, "REPLACE TABLE kept AS SELECT raise_error('no rows') + 1 AS n")
        assert spark.batch("SELECT n FROM kept") == [[1]]


def test_a_new_table_can_have_plain_json_and_required_columns(engine):
    engine.batch(f"CREATE TABLE bare (id INT NOT NULL, word STRING) {options(engine)} ('format' = 'plain-json', 'partitions' = '1')", "INSERT INTO bare VALUES (1, 'a')")
    assert [json.loads(each[3]) for each in stored(engine.api, "bare")] == [{"id": 1, "word": "a"}]
    assert engine.batch("SELECT * FROM bare") == [[1, "a"]]
    failure(engine.batch, "INSERT INTO bare SELECT NULLIF(id, 1), word FROM bare")
    assert len(stored(engine.api, "bare")) == 1


def test_a_replacement_and_a_purge_leave_no_lake_table(spark):
    def lake_tables():
        return [each["table"] for each in spark.api.get("/tables") if each["topic"] == "nightly" and each["state"] != "dropped"]

    for n in range(2):
        spark.batch(f"CREATE OR REPLACE TABLE nightly TBLPROPERTIES ('strom.lake' = 'iceberg') AS SELECT {n} AS n")
        strom(spark.api.broker, "lake", "flush", "nightly")
    assert lake_tables() == ["nightly"]
    spark.batch("DROP TABLE nightly PURGE")
    assert lake_tables() == []
