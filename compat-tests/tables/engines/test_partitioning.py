"""PARTITIONED BY in both engines."""

import build
import pytest
from lib.commands import strom
from lib.lake import catalog
from lib.rows import read, tuples

from .shells import Flink, Spark, access_of, brokers, failure

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]

SETTING = "strom.lake.partition.by"


def lake(engine, more=""):
    return f"{'WITH' if isinstance(engine, Flink) else 'TBLPROPERTIES'} ('strom.lake' = 'iceberg', 'partitions' = '1'{more})"


def setting(engine, topic):
    return engine.api.get(f"/topics/{topic}")["configs"].get(SETTING)


def lake_table(engine, topic):
    strom(engine.api.broker, "lake", "flush", topic)
    login = {"credential": engine.api.login, "oauth2-server-uri": f"http://{engine.api.broker.admin}/iceberg/v1/oauth/tokens"}
    return catalog(engine.api.broker, **login).load_table(f"strom.{topic}")


def create_again(engine, name):
    """Drops a table, and runs and returns the statement that SHOW CREATE TABLE had for it."""
    [[shown]] = engine.batch(f"SHOW CREATE TABLE {name}")
    engine.batch(f"DROP TABLE {name}", shown)
    return shown.replace("`", "")


def test_columns_partition_the_lake_table(engine):
    engine.batch(f"CREATE TABLE visits (n INT, land STRING, dt DATE) PARTITIONED BY (dt, land) {lake(engine)}")
    assert "PARTITIONED BY (dt, land)" in create_again(engine, "visits")
    engine.batch("INSERT INTO visits VALUES (1, 'no', DATE '2026-12-01'), (2, 'no', DATE '2026-12-02')")
    engine.batch("INSERT INTO visits PARTITION (land = 'se') VALUES (3, DATE '2026-12-01')")
    files = lake_table(engine, "visits").scan("dt = '2026-12-01'").plan_files()
    assert sorted((each.file.partition[1], each.file.record_count) for each in files) == [("no", 1), ("se", 1)]
    assert sorted(engine.batch("SELECT n, land FROM visits WHERE dt = DATE '2026-12-01'")) == [[1, "no"], [3, "se"]]
    assert "partition" in failure(engine.batch, "SHOW PARTITIONS visits").lower()


def test_a_table_with_a_primary_key_is_partitioned_by_a_column_that_changes(engine):
    key, option = (", PRIMARY KEY (n) NOT ENFORCED", "") if isinstance(engine, Flink) else ("", ", 'primary.key' = 'n'")
    engine.batch(f"CREATE TABLE people (n INT, land STRING{key}) PARTITIONED BY (land) {lake(engine, option)}")
    assert "PARTITIONED BY (land)" in create_again(engine, "people")
    engine.batch("INSERT INTO people VALUES (1, 'no'), (2, 'no')")
    lake_table(engine, "people")
    engine.batch("INSERT INTO people PARTITION (land = 'se') VALUES (1)")
    table = lake_table(engine, "people")
    assert {each.file.partition[0] for each in table.scan().plan_files()} == {"no", "se"}
    assert [table.scan(f"land = '{land}'").to_arrow()["n"].to_pylist() for land in ("no", "se")] == [[2], [1]]
    assert sorted(engine.batch("SELECT n, land FROM people")) == [[1, "se"], [2, "no"]]


def test_the_option_changes_the_partitioning_and_other_changes_keep_it(engine):
    alter = f"ALTER TABLE altered SET {'' if isinstance(engine, Flink) else 'TBLPROPERTIES'}"
    engine.batch(f"CREATE TABLE altered (n INT, dt DATE) PARTITIONED BY (dt) {lake(engine)}", f"{alter} ('topic.retention.ms' = '9000000')")
    assert setting(engine, "altered") == "dt"
    engine.batch(f"{alter} ('{SETTING}' = 'n,month(__timestamp)')")
    assert "PARTITIONED" not in create_again(engine, "altered")
    assert setting(engine, "altered") == "n,month(__timestamp)"


def test_a_partitioning_that_cannot_work_is_refused(engine):
    for rest, words in {
        ") PARTITIONED BY (n)": "needs the option 'strom.lake'",
        ") PARTITIONED BY (n) " + lake(engine, f", '{SETTING}' = 'none'"): "does the same",
        f") PARTITIONED BY (ratio) {lake(engine)}": "fitting type for ratio",
    }.items():
        assert words in failure(engine.batch, f"CREATE TABLE refused (n INT, ratio DOUBLE{rest}")
    engine.api.get("/topics/refused", status=404)


def test_flink_refuses_a_partitioning_that_no_topic_would_get(flink):
    assert "ASCII" in failure(flink.batch, f"CREATE TABLE plain (`a-b` INT) PARTITIONED BY (`a-b`) {lake(flink)}")
    temporary = f"CREATE TEMPORARY TABLE x (n INT) PARTITIONED BY (n) WITH ('connector' = 'strom', {access_of(flink)}, 'topic' = 'plain')"
    assert flink.batch("CREATE TABLE whole (n INT)", "SHOW PARTITIONS whole") == []
    assert "Declare this table without it" in failure(flink.batch, "CREATE TABLE plain (n INT)", temporary, "INSERT INTO x VALUES (1)")


def test_sparks_transforms_partition_the_lake_table(spark):
    columns = "(id BIGINT, seen TIMESTAMP, dt DATE, shop STRUCT<name: STRING>)"
    spark.batch(f"CREATE TABLE sales {columns} PARTITIONED BY (days(seen), months(dt), truncate(2, shop.name), bucket(4, id)) {lake(spark)}")
    assert "days(seen)" in str(spark.batch("DESCRIBE sales"))
    create_again(spark, "sales")
    spark.batch("INSERT INTO sales VALUES (1, TIMESTAMP '2026-12-01 10:00:00', DATE '2026-12-01', struct('tea'))")
    assert [str(each.transform) for each in lake_table(spark, "sales").spec().fields] == ["day", "month", "truncate[2]", "bucket[4]"]
    spark.batch("REPLACE TABLE sales PARTITIONED BY (bucket(2, id), bucket(3, dt)) AS SELECT id, dt FROM sales")
    assert tuples(read(spark.api, "sales", "id")) == [(1,)]
    create_again(spark, "sales")
    assert setting(spark, "sales") == "bucket(2,id),bucket(3,dt)"
    for terms, words in {"hours(dt)": "fitting type", "days(seen), hours(seen)": "one unit of time", "weeks(seen)": "bucket(N, COLUMN)"}.items():
        assert words in failure(spark.batch, f"CREATE TABLE refused {columns} PARTITIONED BY ({terms}) {lake(spark)}")


def test_spark_writes_and_reads_for_a_user_who_may_not_describe_settings():
    guarded = ["authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "allow.everyone.if.no.acl.found=true"]
    with brokers(1, has_logins=True, settings=guarded) as cluster, Spark(cluster, build.SPARK_VERSIONS[-1]) as spark:
        spark.batch(f"CREATE TABLE closed (n INT, land STRING) PARTITIONED BY (land) {lake(spark)}")
        strom(spark.api.broker, "acl", "add", "--allow", "*", "--operation", "read", "--operation", "write", "--topic", "closed")
        assert spark.batch("INSERT INTO closed VALUES (1, 'no')", "SELECT * FROM closed") == [[1, "no"]]
        assert "PARTITIONED" not in spark.batch("SHOW CREATE TABLE closed")[0][0]
        assert "would lose its settings" in failure(spark.batch, "REPLACE TABLE closed AS SELECT 2 AS n")
