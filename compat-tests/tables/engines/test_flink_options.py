"""What people know from Flink's own connectors: metrics, groups, metadata, caches, parallelism and compiled plans."""

import re

import pytest
from lib.records import stored
from lib.rows import CHANGES, INDEXED, Topic

from .shells import BOUNDED, FORCE, failure
from .test_flink_jobs import rows

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]


def committed(flink, group):
    return {each["partition"]: each["offset"] for each in flink.api.get(f"/groups/{group}/offsets")["offsets"]}


def test_a_job_has_the_standard_metrics_and_shows_its_lag(flink):
    topic = Topic(flink.api, "metered", {"n": "long", "pad": "string"})
    topic.write({"n": n, "pad": "x" * 1000} for n in range(3000))
    flink.sql("CREATE TABLE metered_copy (n BIGINT)")
    (gate := flink.home / "gate").touch()
    with flink.start(f"INSERT INTO metered_copy SELECT held(n, '{gate}') FROM metered", has_checkpoints=False) as job:
        job.until(lambda: job.metric("pendingRecords") == 3000, "the lag of a job that is held up")
        gate.unlink()
        wanted = {"pendingRecords": 0, "Source__metered[^.]*.numRecordsIn": 3000, "Write_metered_copy.numRecordsSend": 3000, "numRecordsSendErrors": 0}
        job.until(lambda: {name: job.metric(name) for name in wanted} == wanted, "the counts")
        assert all(job.metric(name) > 3000 for name in ("Source__metered[^.]*.numBytesIn", "Write_metered_copy.numBytesSend"))
        assert job.metric("currentFetchEventTimeLag") > 0 and job.metric("Write_metered_copy.currentSendTime") > 0


@pytest.mark.parametrize("has_checkpoints, option", [(True, "group.id"), (False, "properties.group.id")])
def test_a_job_commits_its_offsets_and_another_starts_from_them(flink, has_checkpoints, option):
    name = f"grouped_{has_checkpoints}"
    topic = Topic(flink.api, name, {"n": "long"}, partitions=2)
    topic.write({"n": n, "partition": n % 2} for n in range(5))
    flink.sql(f"CREATE TABLE {name}_copy (n BIGINT)", f"ALTER TABLE {name} SET ('{option}' = '{name}', 'scan.start' = 'group-offsets')")
    with flink.start(f"INSERT INTO {name}_copy SELECT n FROM {name}", has_checkpoints=has_checkpoints) as job:
        job.until(lambda: committed(flink, name) == {0: 3, 1: 2}, "the commit")
    topic.write([{"n": 5, "partition": 1}])
    assert flink.api.get(f"/groups/{name}")["lag"] == 1
    assert flink.batch(f"SELECT n FROM {name}") == [[5]]
    assert "needs a group.id" in failure(flink.batch, f"SELECT n FROM {name}_copy /*+ OPTIONS('scan.start' = 'group-offsets') */")


def test_a_table_without_a_primary_key_writes_keys_headers_and_timestamps(flink):
    parts = "k BYTES METADATA FROM 'key', t TIMESTAMP_LTZ(3) METADATA FROM 'timestamp'"
    flink.batch(f"CREATE TABLE stamped (n INT, {parts}, headers MAP<STRING, BYTES> METADATA) WITH ('partitions' = '1')",
                "INSERT INTO stamped VALUES (1, x'61', TO_TIMESTAMP_LTZ(1790000000123, 3), MAP['h', x'62'])")
    assert flink.batch("SELECT k, headers['h'] FROM stamped") == [["61", "62"]]
    flink.batch("ALTER TABLE stamped MODIFY headers ARRAY<ROW<`key` STRING, `value` BYTES>> METADATA", "INSERT INTO stamped SELECT * FROM stamped")
    if flink.version >= "2.1":
        flink.batch(f"REPLACE TABLE stamped ({parts}, headers ARRAY<ROW<`key` STRING, `value` BYTES>> METADATA) WITH ('partitions' = '1') AS SELECT * FROM stamped")
    assert [(time, key, headers) for _, time, key, _, headers in stored(flink.api, "stamped")] == [(1790000000123, b"a", [("h", b"b")])] * 2


def test_a_cache_answers_a_repeated_look_up(flink):
    names, asks = Topic(flink.api, "names", {"id": "long", "n": "long"}, *INDEXED, key=["id"]), Topic(flink.api, "asks", {"id": "long"})
    names.write([{"id": 1, "n": 1}])
    flink.sql("ALTER TABLE asks ADD t AS PROCTIME()", "CREATE TABLE answers (n BIGINT)",
              "ALTER TABLE names SET ('lookup.cache' = 'PARTIAL', 'lookup.partial-cache.max-rows' = '10')")
    with flink.start("INSERT INTO answers SELECT n FROM asks JOIN names FOR SYSTEM_TIME AS OF t ON asks.id = names.id", settings={"parallelism.default": "1"}) as job:
        for count in 1, 2:
            asks.write([{"id": 1}])
            job.until(lambda: len(rows(flink, "answers", "n")) == count, "the answer")
            names.write([{"id": 1, "n": 2}])
    assert rows(flink, "answers", "n") == [(1,), (1,)]
    assert "PARTIAL" in failure(flink.sql, "ALTER TABLE names SET ('lookup.cache' = 'FULL')")


def test_a_materialized_table_gets_a_delta_join(flink):
    options = "'strom.changes' = 'true', 'strom.deletes' = 'refuse'"
    flink.sql(f"CREATE TABLE plain (id BIGINT PRIMARY KEY NOT ENFORCED, name STRING) WITH ({options})",
              f"CREATE MATERIALIZED TABLE derived (PRIMARY KEY (id) NOT ENFORCED) WITH ({options}) FRESHNESS = INTERVAL '5' SECOND AS SELECT id, name FROM plain",
              "CREATE TABLE both_ (id BIGINT PRIMARY KEY NOT ENFORCED, a STRING, b STRING)")
    assert [line for line in flink.warnings() if "No job fills the materialized table derived" in line]
    assert ("DeltaJoin" in flink.plan("INSERT INTO both_ SELECT p.id, p.name, o.name FROM plain p JOIN derived o ON p.id = o.id")) == (flink.version >= "2.2")


def test_a_delta_join_ignores_the_cache_of_a_table_and_that_of_a_hint(flink):
    near, far = (Topic(flink.api, name, {"id": "long", "n": "long"}, *CHANGES, "strom.deletes=refuse", key=["id"]) for name in ("near", "far"))
    cache = "'lookup.cache' = 'PARTIAL', 'lookup.partial-cache.max-rows' = '9'"
    flink.sql(f"ALTER TABLE near SET ({cache})", "CREATE TABLE met (id BIGINT PRIMARY KEY NOT ENFORCED, a BIGINT, b BIGINT)")
    join = f"INSERT INTO met SELECT near.id, near.n, far.n FROM near JOIN far /*+ OPTIONS({cache}) */ ON near.id = far.id"
    far.write([{"id": 1, "n": 0}])
    with flink.start(join, settings={"table.exec.delta-join.cache-enabled": "false"} | (FORCE if flink.version >= "2.2" else {})) as job:
        for topic, n, joined in (near, 0, (0, 0)), (far, 1, (0, 1)), (near, 1, (1, 1)), (far, 2, (1, 2)):
            topic.write([{"id": 1, "n": n}])
            job.until(lambda: rows(flink, "met", "a", "b") == [joined], f"the row {joined}")


def test_another_parallelism_keeps_the_order_of_each_key(flink):
    Topic(flink.api, "ordered", {"id": "long", "n": "long"}).write({"id": n % 7, "n": n} for n in range(7000))
    flink.sql("CREATE TABLE newest (id BIGINT PRIMARY KEY NOT ENFORCED, n BIGINT) WITH ('sink.parallelism' = '3')")
    statement = "INSERT INTO newest SELECT * FROM ordered /*+ OPTIONS('scan.parallelism' = '1') */" + " ON CONFLICT DO DEDUPLICATE" * (flink.version >= "2.3")
    with flink.start(statement, settings={"parallelism.default": "1"}) as job:
        job.until(lambda: job.metric("Write_newest.numRecordsSend") == 7000, "all rows")
        assert sorted(each["parallelism"] for each in flink.servers.get(f"/jobs/{job.name}")["vertices"]) == [1, 3]
        job.stop()
    assert rows(flink, "newest", "id", "n") == [(n, 6993 + n) for n in range(7)]


def test_a_compiled_plan_writes_to_a_table_of_the_catalog(flink):
    Topic(flink.api, "planned", {"n": "long"}).write([{"n": 1}])
    plan = flink.home / "plan.json"
    flink.sql("CREATE TABLE executed (n BIGINT)", f"COMPILE PLAN '{plan}' FOR INSERT INTO executed SELECT n FROM planned {BOUNDED}")
    assert "password" not in plan.read_text()
    flink.sql(f"EXECUTE PLAN '{plan}'")
    assert rows(flink, "executed", "n") == [(1,)]


def test_statistics_of_columns_put_the_selective_join_first(flink):
    """The tables have the same size. Only their numbers of values tell that one join keeps 2,000 rows, and the other makes two million."""
    Topic(flink.api, "facts", {"varied": "long", "uniform": "long"}).write({"varied": n, "uniform": n % 2} for n in range(2000))
    for name, count in {"varied": 2000, "uniform": 2}.items():
        Topic(flink.api, name, {"k": "long"}).write({"k": n % count} for n in range(2000))
    for order in "varied a, uniform b", "uniform b, varied a":
        plan = flink.plan(f"SELECT * FROM facts f, {order} WHERE f.varied = a.k AND f.uniform = b.k", {"table.optimizer.join-reorder-enabled": "true"})
        depths = {name: len(indent) for indent, name in re.findall(r"^(.*)TableSourceScan\(table=\[\[strom, strom, (\w+)", plan, re.M)}
        assert depths["varied"] > depths["uniform"], plan
