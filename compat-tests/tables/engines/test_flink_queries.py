"""Flink's catalog, and queries that end."""

import random
import re
import time
from datetime import UTC, datetime, timedelta

import pytest
from lib.certificates import Certificates
from lib.cluster import until
from lib.records import create, register, stored, write
from lib.rows import EVERY_TYPE, Topic, of_every_type, random_filter, read, record, tuples, with_protobuf_zeros, with_two_key_schemas
from lib.strom import Broker

from .shells import BOUNDED, access_of, failure, rows_of_lake

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]


def test_1_rows_equal_those_of_the_lake_and_are_written_back_unchanged(flink):
    of_every_type(flink.api, "types", "strom.lake=iceberg")
    expected = rows_of_lake(flink.api, "types")
    assert sorted(flink.batch("SELECT * FROM types")) == expected
    flink.batch("CREATE TABLE copied WITH ('strom.lake' = 'iceberg') AS SELECT * FROM types")
    assert rows_of_lake(flink.api, "copied") == expected
    flink.batch("INSERT INTO types SELECT * FROM copied")
    assert rows_of_lake(flink.api, "types") == [row for row in expected for _ in range(2)]
    in_json = "id, flag, weight, word, born, seen, route, places"
    flink.batch(f"CREATE TABLE texts WITH ('format' = 'json') AS SELECT {in_json} FROM copied")
    assert read(flink.api, "texts", *in_json.split(", ")).sort_by("id") == read(flink.api, "copied", *in_json.split(", ")).sort_by("id")


def test_3_a_look_up_finds_zeros_and_keys_of_an_older_schema(flink):
    with_two_key_schemas(flink.api, "older")
    with_protobuf_zeros(flink.api, "zeros")
    Topic(flink.api, "probes", {"k": ["null", "long"]}).write({"k": k} for k in (0, 1, 2, None))
    flink.sql("ALTER TABLE probes ADD t AS PROCTIME()")

    def joined(table, condition):
        return sorted(flink.sql(f"SELECT k, id, n FROM probes {BOUNDED} JOIN {table} FOR SYSTEM_TIME AS OF t ON {condition}"))

    assert joined("older", "k = id") == [[0, 0, 10], [1, 1, 21], [2, 2, 22]]
    assert joined("zeros", "k = n") == [[0, 0, 0], [0, 1, 0]]
    assert joined("zeros", "k = id AND k = n") == [[0, 0, 0]]
    assert "no index within [n]" in failure(joined, "older", "k = n")
    assert sorted(flink.batch("SELECT n FROM older")) == [[10], [21], [22]]


def test_a_key_and_an_index_may_have_any_plain_type(flink):
    values = {"BOOLEAN": "FALSE", "TINYINT": "-1", "DOUBLE": "1e-7", "FLOAT": "0.1", "DECIMAL(9, 2)": "19.9", "STRING": "'\"é'", "BYTES": "x'00ff'",
              "DATE": "'1969-12-31'", "TIME(3)": "'13:05:00'", "TIMESTAMP(3)": "'2026-12-01 10:00:00.5'", "TIMESTAMP_LTZ(6)": "'2026-12-01 10:00:00'",
              "TIMESTAMP(9)": "'2026-12-01 10:00:00.000000001'"}
    names = [f"`c-{n}`" for n in range(len(values))]
    columns, key = ", ".join(f"{name} {kind}" for name, kind in zip(names, values)), ", ".join(names)
    flink.batch(f"CREATE TABLE keyed ({columns}, t AS PROCTIME(), PRIMARY KEY ({key}) NOT ENFORCED)",
                "INSERT INTO keyed SELECT " + ", ".join(f"CAST({value} AS {kind})" for kind, value in values.items()))
    for indexed in names[:6], names[6:]:
        conditions = [f"a.{name} = b.{name}" for name in indexed] + [" AND ".join(f"a.{name} = b.{name}" for name in names)]
        joins = [f"SELECT {n} FROM keyed AS a JOIN keyed FOR SYSTEM_TIME AS OF a.t AS b ON {each}" for n, each in enumerate(conditions)]
        found = flink.batch(f"ALTER TABLE keyed SET ('index' = '{','.join(indexed).replace('`', '')}')", " UNION ALL ".join(joins))
        assert sorted(found) == [[n] for n in range(len(joins))], (indexed, found)


def test_5_random_filters_give_the_same_rows_with_and_without_pushdown(flink):
    of_every_type(flink.api, "filtered")
    dice, types = random.Random(5), {"born": "DATE {}", "wall": "TIMESTAMP {}", "seen": "CAST(TIMESTAMP {} + INTERVAL '330' MINUTE(3) AS TIMESTAMP_LTZ(6))"}
    filters = [random_filter(dice, types) for _ in range(60)]
    pushed = " UNION ALL ".join(f"SELECT id, {n} FROM filtered {BOUNDED} WHERE {each}" for n, each in enumerate(filters))
    assert len(re.findall(r"filter=\[[^\]]", flink.plan(pushed))) > 30
    found = flink.sql(pushed, settings={"parallelism.default": "1"})
    results = flink.batch(f"SELECT id, {', '.join(filters)} FROM filtered")
    for n, each in enumerate(filters):
        assert sorted(row[0] for row in found if row[1] == n) == sorted(row[0] for row in results if row[n + 1]), each


def test_the_brokers_apply_the_conditions_for_a_day(flink):
    """Each condition has the number of rows that the brokers send for it, of four in each of seven days."""
    times = [datetime(2026, 12, 1, tzinfo=UTC) + timedelta(hours=6 * n) for n in range(28)]
    fields = {"n": "long"} | {name: EVERY_TYPE[name][0] for name in ("born", "word", "wall", "seen")}
    Topic(flink.api, "week", fields).write({"n": n, "born": at.date(), "word": str(at.date()), "wall": at.replace(tzinfo=None), "seen": at} for n, at in enumerate(times))
    sent = {
        "born = '2026-12-03'": 4, "born IN ('2026-12-03', '2026-12-05')": 8, "word BETWEEN '2026-12-03' AND '2026-12-04'": 8,
        "wall >= '2026-12-03' AND wall < '2026-12-04'": 4, "wall = '2026-12-03 06:00:00'": 1, "CAST(wall AS DATE) = '2026-12-03'": 4,
        "CAST(wall AS DATE) < DATE '2026-12-03'": 8, "CAST(wall AS DATE) <> DATE '2026-12-03'": 28, "seen >= '2026-12-03' AND seen < '2026-12-04'": 4,
        "CAST(seen AS DATE) = DATE '2026-12-03'": 12, "seen = TIMESTAMP '2026-12-03 05:30:00'": 8,
        "seen BETWEEN TIMESTAMP '2026-12-03 00:00:00' AND TIMESTAMP '2026-12-03 23:59:59'": 12,
    }
    results = flink.batch(f"SELECT n, {', '.join(sent)} FROM week")
    for n, (condition, count) in enumerate(sent.items(), 1):
        with flink.start(f"CREATE TABLE week{n} AS SELECT n FROM week {BOUNDED} WHERE {condition}", has_checkpoints=False, settings={"pipeline.operator-chaining.enabled": "false"}) as job:
            until(lambda: not flink.ask(verb="check", job=job.name), "the end of the job", 120, ignored=())
            assert flink.servers.get(f"/jobs/{job.name}")["vertices"][0]["metrics"]["write-records"] == count, condition
        assert sorted(tuples(read(flink.api, f"week{n}", "n"))) == [(row[0],) for row in results if row[n]], condition


def test_5_conditions_on_the_place_and_limits_read_little(flink):
    topic, now = Topic(flink.api, "pruned", {"n": "long"}, partitions=2), int(time.time()) * 1000
    # A reader that goes beyond its ten offsets meets a record that fails the job.
    write(flink.api, "pruned", [
        {"partition": partition, "value": topic.value({"n": n}) if partition == 1 and (50 <= n < 60 or n >= 95) else b"bad", "timestamp": now - 100 + n * partition}
        for partition in (0, 1) for n in range(100)], batch_num_messages=10)
    flink.sql("ALTER TABLE pruned ADD (p INT METADATA FROM 'partition' VIRTUAL, `offset` BIGINT METADATA VIRTUAL, t TIMESTAMP_LTZ(3) METADATA FROM 'timestamp' VIRTUAL)")
    assert flink.batch("SELECT n, `offset` FROM pruned WHERE p = 1 AND `offset` > 49 AND `offset` < 60") == [[n, n] for n in range(50, 60)]
    assert flink.batch(f"SELECT n FROM pruned WHERE t >= TO_TIMESTAMP_LTZ({now - 5}, 3)") == [[n] for n in range(95, 100)]
    assert len(flink.sql(f"SELECT n FROM pruned /*+ OPTIONS('scan.start' = '{now - 5}') */ LIMIT 3", settings={"parallelism.default": "1"})) == 3
    assert "scan.bad-records=skip" in failure(flink.batch, "SELECT n FROM pruned")
    assert flink.batch("SELECT COUNT(n), COUNT(*) FROM pruned /*+ OPTIONS('scan.bad-records' = 'skip') */") == [[15, 15]]


def test_8_statistics_change_the_order_of_a_join(flink):
    topics = {name: Topic(flink.api, name, {"k": "long"}) for name in ("ta", "tb", "tc")}

    def joined_first():
        plan = flink.plan("SELECT * FROM ta, tb, tc WHERE ta.k = tb.k AND tb.k = tc.k AND ta.k = tc.k", {"table.optimizer.join-reorder-enabled": "true"})
        scans = sorted(re.findall(r"^(.*)TableSourceScan\(table=\[\[strom, strom, (\w+)", plan, re.M), key=lambda scan: -len(scan[0]))
        return {name for _, name in scans[:2]}

    for name, count in {"ta": 1000, "tb": 10, "tc": 20}.items():
        topics[name].write({"k": n} for n in range(count))
    assert joined_first() == {"tb", "tc"}
    topics["tc"].write({"k": n % 20} for n in range(50000))
    assert joined_first() == {"ta", "tb"}


def test_tables_are_altered_and_dropped_and_mistakes_are_named(flink):
    flink.batch("CREATE TABLE t (a INT) WITH ('partitions' = '1', 'topic.retention.ms' = '1000000')", "INSERT INTO t VALUES (1)")
    flink.batch("ALTER TABLE t ADD b STRING", "INSERT INTO t VALUES (2, 'b')")
    assert tuples(read(flink.api, "t", "a", "b")) == [(1, None), (2, "b")]
    for statement, words in {
        "CREATE TABLE u (m MAP<INT, INT>)": "keys are no strings", "CREATE TABLE u (m MULTISET<INT>)": "no type for MULTISET",
        "CREATE TABLE u (a INT) WITH ('strom.chnages' = 'true')": "strom.changes", "CREATE TABLE u (a INT) WITH ('indx' = 'a')": "indx",
        "CREATE TABLE u (a INT) WITH ('connector' = 'print')": "TEMPORARY", "CREATE TABLE t (a INT)": "already exists",
        "ALTER TABLE t MODIFY a STRING": "cannot be used as", "ALTER TABLE t ADD PRIMARY KEY (a) NOT ENFORCED": "not compacted",
        "SELECT * FROM t /*+ OPTIONS('scan.start' = 'now') */": "scan.start must be", "ALTER TABLE t RENAME a TO z": "renames",
    }.items():
        assert words in (found := failure(flink.batch, statement)), found
    temporary = f"CREATE TEMPORARY TABLE x (b STRING) WITH ('connector' = 'strom', {access_of(flink)}, 'topic' = 't')"
    assert flink.batch(temporary, "SELECT COUNT(*) FROM x") == [[2]]
    assert ["u"] not in flink.sql("SHOW TABLES") and ["t"] in flink.sql("SHOW TABLES")
    flink.batch("DROP TABLE t", "CREATE TABLE t (a STRING)", "INSERT INTO t VALUES ('new')")
    assert tuples(read(flink.api, "t", "a")) == [("new",)]


def test_tls_and_a_login_serve_reading_and_writing(flink):
    certificates = Certificates(str(flink.home))
    users = 'listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="a \\"b";'
    with Broker(["listeners=SASL_SSL://localhost:0", f"ssl.keystore.location={certificates.broker()}", "sasl.enabled.mechanisms=PLAIN", users,
                 "strom.admin.listener=HTTPS://localhost:0", "strom.admin.services=all"]) as broker:
        untrusted = {"url": f"https://{broker.admin}", "username": "ann", "password": 'a "b', "properties.sasl.mechanism": "PLAIN"}
        access = untrusted | {"ssl.truststore.location": certificates.authority}
        flink.batch("CREATE TABLE t (a INT)", "INSERT INTO t VALUES (1)", access=access)
        assert flink.batch("SELECT * FROM t", access=access) == [[1]]
        assert "401" in failure(flink.sql, "SHOW TABLES", access=access | {"password": "x"})
        assert "SSLHandshakeException" in failure(flink.sql, "SHOW TABLES", access=untrusted)


def test_updates_go_to_the_partitions_that_other_clients_have_chosen(flink):
    for name in "consistent", "fnv1a", "murmur2":
        topic = Topic(flink.api, name, {"id": "long", "n": "long"}, "cleanup.policy=compact", key=["id"], partitions=3)
        write(flink.api, name, [{"key": topic.key({"id": n}), "value": topic.value({"id": n, "n": 0})} for n in range(20)], partitioner=name)
        flink.batch(f"INSERT INTO {name} SELECT id, 1 FROM {name}")
        assert sorted(tuples(read(flink.api, name, "id", "n"))) == [(n, 1) for n in range(20)], name


def test_schemas_of_other_programs_are_respected(flink):
    Topic(flink.api, "clash", {"id": "long"}, "cleanup.policy=compact").encoder("key", record("Key", id="string"))
    flink.batch("INSERT INTO clash VALUES ('a', 7)")
    assert flink.batch("SELECT __key_id, id FROM clash") == [["a", 7]]
    create(flink.api, "needy")
    properties = {"a": {"type": "integer"}, "b": {"type": ["null", "integer"]}}
    register(flink.api, "needy-value", {"type": "object", "properties": properties, "required": ["a", "b"]}, "JSON")
    assert "cannot be null" in failure(flink.batch, "INSERT INTO needy (b) VALUES (1)")
    flink.batch("INSERT INTO needy (a) VALUES (1)")
    assert [each[3][5:] for each in stored(flink.api, "needy")] == [b'{"a":1,"b":null}']
    row = {f"a_column_with_quite_a_long_name_{n}": n for n in range(200)}
    Topic(flink.api, "wide", dict.fromkeys(row, "long")).write([row])
    assert flink.batch("SELECT * FROM wide") == [list(row.values())]
