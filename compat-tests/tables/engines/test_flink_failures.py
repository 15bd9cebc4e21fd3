"""What Flink's jobs and statements do when something goes wrong."""

import json
import random

import pytest
from lib.commands import strom
from lib.records import request
from lib.rows import CHANGES, Topic

from .shells import BOUNDED, failure
from .test_flink_jobs import exactly_once, rows

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]
SKIPPING = "/*+ OPTIONS('scan.bad-records' = 'skip') */"


def schemas(flink, topic):
    with request(flink.api, f"/subjects/{topic}-value/versions") as answer:
        versions = json.load(answer)
    with request(flink.api, f"/subjects/{topic}-value/versions/latest") as answer:
        return len(versions), json.loads(json.load(answer)["schema"])


def test_rows_that_fit_the_schema_but_not_the_table_are_skipped_and_counted(flink):
    topic = Topic(flink.api, "narrow", {"id": ["null", "long"], "n": "long"})
    topic.write([{"id": 1, "n": 1}, {"id": None, "n": 1}, {"id": 2, "n": 300}, {"deleted": True}, {"id": 3, "n": 1}])
    flink.sql("ALTER TABLE narrow MODIFY (id INT NOT NULL, n TINYINT)", "CREATE TABLE narrow_copy LIKE narrow")
    assert "offset 1 of narrow" in failure(flink.batch, "SELECT * FROM narrow")
    assert flink.batch(f"SELECT * FROM narrow {SKIPPING} LIMIT 2") == [[1, 1], [3, 1]]
    with flink.start(f"INSERT INTO narrow_copy SELECT * FROM narrow {SKIPPING}") as job:
        job.until(lambda: rows(flink, "narrow_copy", "id") == [(1,), (3,)] and job.metric("numRecordsInErrors") == 3, "the rows and the count")


def test_a_sum_and_a_look_up_leave_out_a_row_for_as_long_as_it_does_not_fit(flink):
    topic = Topic(flink.api, "levels", {"id": "long", "n": "long"}, *CHANGES, key=["id"])
    topic.write([{"id": 1, "n": 1}, {"id": 2, "n": 300}, {"id": 3, "n": 10}])
    flink.sql("ALTER TABLE levels MODIFY n TINYINT", "ALTER TABLE levels SET ('scan.bad-records' = 'skip')",
              "CREATE TABLE level (id INT PRIMARY KEY NOT ENFORCED, total INT)")
    with flink.start("INSERT INTO level SELECT 0, SUM(CAST(n AS INT)) FROM levels") as job:
        for change, total in ({"id": 1, "n": 2}, 12), ({"id": 2, "n": 5}, 17), ({"id": 3, "n": 999}, 7), ({"id": 3, "deleted": True}, 7), ({"id": 1, "n": 128}, 5):
            topic.write([change])
            job.until(lambda: rows(flink, "level", "total") == [(total,)], f"the sum after {change}")
    probes = "(SELECT CAST(k AS BIGINT) AS k, PROCTIME() AS t FROM (VALUES (1), (2)) AS v(k)) AS p"
    assert flink.sql(f"SELECT id, n FROM {probes} JOIN levels FOR SYSTEM_TIME AS OF p.t ON k = id") == [[2, 5]]


def test_a_refused_row_fails_a_job_that_has_no_further_row_or_checkpoint(flink):
    source = Topic(flink.api, "notes", {"note": "string"})
    flink.sql("CREATE TABLE short_notes (note STRING) WITH ('topic.max.message.bytes' = '2000')")
    source.write([{"note": "long" * 2000}])
    with flink.start("INSERT INTO short_notes SELECT * FROM notes", has_checkpoints=False) as job:
        assert "Cannot write to short_notes" in failure(job.until, lambda: False, "the failure")


def test_not_null_reaches_the_schema_and_leaves_it_again(flink):
    def required(topic):
        schema = schemas(flink, topic)[1]
        return schema.get("required", [field["name"] for field in schema.get("fields", []) if "default" not in field])

    for name in "avro", "json":
        flink.sql(f"CREATE TABLE strict_{name} (a INT NOT NULL, b INT NOT NULL, c INT) WITH ('format' = '{name}')")
        assert required(f"strict_{name}") == ["a", "b"]
        definition = flink.api.get(f"/topics/strict_{name}/table")["definition"]
        flink.api.patch(f"/topics/strict_{name}/configs", {"configs": {"strom.table.definition": None}})
        flink.sql(f"ALTER TABLE strict_{name} SET ('scan.start' = 'latest')")
        assert required(f"strict_{name}") == ["a", "b"], "a table that Spark has made has no definition"
        flink.api.patch(f"/topics/strict_{name}/configs", {"configs": {"strom.table.definition": definition}})
        assert "cannot become NOT NULL" in failure(flink.sql, f"ALTER TABLE strict_{name} MODIFY c INT NOT NULL")
        flink.sql(f"ALTER TABLE strict_{name} ADD d INT")
        assert required(f"strict_{name}") == ["a", "b"], "older records may lack c"
        flink.batch(f"ALTER TABLE strict_{name} MODIFY a INT", f"INSERT INTO strict_{name} (b, c) VALUES (1, 2)")
        assert required(f"strict_{name}") == ["b"] and rows(flink, f"strict_{name}", "a", "b") == [(None, 1)]


def test_a_table_has_2000_columns_and_a_refused_change_leaves_no_schema(flink):
    dice, words = random.Random(1), "order customer total net gross count mean last first day week month item shop price share".split()
    names = [f"{'_'.join(dice.sample(words, 3))}_{n}" for n in range(1999)]
    columns = ", ".join(f"{name} {dice.choice(['INT', 'DOUBLE', 'STRING', 'DECIMAL(9, 2)', 'TIMESTAMP(3)'])}" for name in names[:-1])
    flink.sql(f"CREATE TABLE wide (id INT PRIMARY KEY NOT ENFORCED, {columns})", f"ALTER TABLE wide ADD {names[-1]} INT")
    flink.batch(f"INSERT INTO wide (id, {names[-1]}) VALUES (1, 2)")
    assert flink.batch("SELECT * FROM wide") == [[1, *[None] * 1998, 2]]
    assert "2000 columns" in failure(flink.sql, "ALTER TABLE wide ADD more INT")
    flink.sql("CREATE TABLE thin (a INT)")
    assert "Shorten" in failure(flink.sql, f"ALTER TABLE thin ADD more INT COMMENT '{dice.randbytes(30000).hex()}'")
    assert [schemas(flink, name)[0] for name in ("wide", "thin")] == [2, 1]


def test_old_rows_do_not_change_the_answer_of_a_temporal_join(flink):
    times = "ts AS TO_TIMESTAMP_LTZ(ms, 3), WATERMARK FOR ts AS ts"
    rates = Topic(flink.api, "rates", {"currency": "string", "rate": "long", "ms": "long"}, *CHANGES, key=["currency"])
    rates.write({"currency": currency, "rate": rate, "ms": ms} for currency, rate, ms in [("EUR", 1, 1000), ("EUR", 2, 10000), ("CHF", 9, 50000)])
    Topic(flink.api, "payments", {"currency": "string", "ms": "long"}).write({"currency": "EUR", "ms": ms} for ms in (5000, 15000, 55000))
    flink.sql(f"ALTER TABLE rates ADD ({times})", f"ALTER TABLE payments ADD ({times})", "CREATE TABLE paid (ms BIGINT, rate BIGINT)")
    with flink.start("INSERT INTO paid SELECT p.ms, rate FROM payments AS p LEFT JOIN rates FOR SYSTEM_TIME AS OF p.ts AS r ON p.currency = r.currency") as job:
        job.until(lambda: len(rows(flink, "paid", "ms")) >= 2, "two payments")
    assert rows(flink, "paid", "ms", "rate") == [(5000, 1), (15000, 2)]


def test_a_change_of_an_immutable_column_is_logged_and_counted(flink):
    topic = Topic(flink.api, "owned", {"id": "long", "owner": "long", "n": "long"}, *CHANGES, "strom.deletes=refuse", key=["id"])
    topic.write([{"id": 1, "owner": 1, "n": 0}])
    flink.sql("ALTER TABLE owned SET ('immutable' = 'owner')", "CREATE TABLE owners (id BIGINT PRIMARY KEY NOT ENFORCED, owner BIGINT, n BIGINT)")
    with flink.start("INSERT INTO owners SELECT * FROM owned") as job:
        job.until(lambda: rows(flink, "owners", "n"), "the snapshot")
        topic.write([{"id": 1, "owner": 1, "n": 1}, {"id": 1, "owner": 2, "n": 2}])
        job.until(lambda: rows(flink, "owners", "n") == [(2,)] and job.metric("numImmutableChanges") == 1, "the count")
    assert [line for line in flink.warnings() if "owner has changed" in line]


def test_a_job_goes_on_behind_lost_offsets_with_its_state_if_it_is_asked_to(flink):
    topic = Topic(flink.api, "fleeting", {"n": "long"})
    topic.write({"n": 1} for _ in range(10))
    flink.sql("CREATE TABLE tally (id INT PRIMARY KEY NOT ENFORCED, total BIGINT)")
    counting = "INSERT INTO tally SELECT 0, SUM(n) FROM fleeting"
    with flink.start(counting) as job:
        job.until(lambda: rows(flink, "tally", "total") == [(10,)], "the sum")
        saved = job.stop()
    topic.write({"n": 1} for _ in range(30))
    flink.api.post("/topics/fleeting/delete-records", {"before": "offset", "value": 35})
    with flink.start(counting, restored=saved) as job:
        assert "scan.lost-offsets=skip" in failure(job.until, lambda: False, "the failure")
    with flink.start("ALTER TABLE fleeting SET ('scan.lost-offsets' = 'skip')", counting, restored=saved) as job:
        job.until(lambda: rows(flink, "tally", "total") == [(15,)] and job.metric("numOffsetsMissed") == 25, "the sum and the count")


def test_an_older_savepoint_restores_if_its_transactions_were_committed(flink):
    topic = Topic(flink.api, "again", {"n": "long"})
    flink.sql(f"CREATE TABLE again_once (n BIGINT) WITH ({exactly_once('again')})")
    copying, rarely = "INSERT INTO again_once SELECT n FROM again", {"execution.checkpointing.interval": "1 h", "execution.checkpointing.min-pause": "1 h"}

    def saved_with(n, restored):
        """Returns a savepoint whose transaction has one row, and is still prepared."""
        with flink.start(copying, settings=rarely, restored=restored) as job:
            topic.write([{"n": n}])
            job.until(lambda: job.metric("numRecordsSend") == 1, "the row")
            return job.save()

    old = saved_with(0, None)
    with flink.start(copying, restored=old) as job:
        for n in range(1, 5):
            topic.write([{"n": n}])
            job.until(lambda: len(rows(flink, "again_once", "n")) == n + 1, "the commit")
    with flink.start(copying, restored=old) as job:
        job.until(lambda: len(rows(flink, "again_once", "n")) == 9, "the later rows once more")
        newer = job.stop()
    abandoned = saved_with(5, newer)
    assert "transaction aborted" in strom(flink.api.broker, "txn", "abort", "--prefix", "again", "--yes")
    with flink.start(copying, restored=abandoned) as job:
        assert "may be lost" in failure(job.until, lambda: False, "the failure")


def test_only_a_stream_that_ends_replaces_a_table(flink):
    Topic(flink.api, "fresh", {"n": "long"}).write([{"n": 2}])
    flink.batch("CREATE TABLE stale AS SELECT 1 AS n")
    assert "DROP TABLE and CREATE TABLE" in failure(flink.start, "REPLACE TABLE stale AS SELECT n AS m FROM fresh")
    flink.sql(f"REPLACE TABLE stale AS SELECT n + 10 AS n FROM stale {BOUNDED}")
    assert rows(flink, "stale", "n") == [(11,)]
    assert [name for [name] in flink.sql("SHOW TABLES") if name.startswith("stale")] == ["stale"]
