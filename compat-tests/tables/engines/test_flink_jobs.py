"""Flink's jobs that run on, while tasks, JVMs and brokers are killed."""

import contextlib
import random
import shutil
import signal
from pathlib import Path

import pytest
from confluent_kafka import Producer
from lib.cluster import until
from lib.commands import strom
from lib.records import create, register, write
from lib.rows import CHANGES, Topic, apply, lake_of, read, tuples, updates
from lib.strom import ROOT

from .shells import FORCE, REGULAR, failure

pytestmark = [pytest.mark.long, pytest.mark.timeout(1200)]
RESTARTS = {"restart-strategy.type": "fixed-delay", "restart-strategy.fixed-delay.attempts": "1"}


def rows(flink, topic, *columns):
    return sorted(tuples(read(flink.api, topic, *columns)))


def exactly_once(prefix):
    return f"'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = '{prefix}'"


def test_2_a_delta_join_equals_the_regular_join_while_a_task_and_a_leader_are_killed(flink):
    api, dice, settings = flink.api, random.Random(2), (*CHANGES, "strom.deletes=refuse")
    sales = Topic(api, "sales", {"buyer": "long", "id": "long", "n": "long"}, *settings, "strom.index=key,key.buyer", key=["buyer", "id"], partitions=3)
    buyers = Topic(api, "buyers", {"buyer": "long", "m": "long"}, *settings, key=["buyer"], partitions=3)
    left, right = {}, {}

    def change():
        for topic, model, new in [
            (sales, left, [{"buyer": dice.randrange(300), "id": dice.randrange(8), "n": dice.randrange(99)} for _ in range(500)]),
            (buyers, right, [{"buyer": dice.randrange(300), "m": dice.randrange(99)} for _ in range(50)]),
        ]:
            topic.write(new)
            model |= {tuple(row.values())[:-1]: tuple(row.values())[-1] for row in new}

    def is_joined(name):
        return rows(flink, name, "buyer", "id", "n", "m") == sorted((*key, n, right[key[:1]]) for key, n in left.items() if key[:1] in right)

    ways = {"regular": REGULAR}
    if flink.version >= "2.2":
        ways |= {name: FORCE | {"table.exec.delta-join.cache-enabled": cache} for name, cache in (("cached", "true"), ("uncached", "false"))}
    change()
    with contextlib.ExitStack() as running:
        jobs = {}
        for name, way in ways.items():
            flink.sql(f"CREATE TABLE {name} (buyer BIGINT, id BIGINT, n BIGINT, m BIGINT, PRIMARY KEY (buyer, id) NOT ENFORCED)")
            join = f"INSERT INTO {name} SELECT s.buyer, id, fragile(n, '{flink.home / name}'), m FROM sales s JOIN buyers b ON s.buyer = b.buyer"
            assert ("DeltaJoin" in flink.plan(join, way)) == (name != "regular")
            jobs[name] = running.enter_context(flink.start(join, settings=way | RESTARTS))
        for name, job in jobs.items():
            job.until(lambda: is_joined(name) and job.checkpoint(), f"the first rows of {name}")
            (flink.home / name).touch()
            job.until(lambda: change() or not (flink.home / name).exists(), "the end of a task")
        leader = flink.cluster.node(max(each["leader"] for each in sales.describe()["partitions"]))
        for step in change, lambda: leader.end(signal.SIGKILL), change, change, leader.start, change:
            step()
        for name, job in jobs.items():
            job.until(lambda: is_joined(name), f"all rows of {name}")


def test_an_immutable_column_allows_a_delta_join_outside_the_key(flink):
    options = "'strom.changes' = 'true', 'strom.deletes' = 'refuse'"
    flink.sql(f"CREATE TABLE pets (id INT PRIMARY KEY NOT ENFORCED, keeper INT) WITH ({options}, 'index' = 'keeper', 'immutable' = 'keeper')",
              f"CREATE TABLE keepers (id INT PRIMARY KEY NOT ENFORCED, name STRING) WITH ({options})",
              "CREATE TABLE kept (id INT PRIMARY KEY NOT ENFORCED, keeper INT, name STRING)")
    join = "INSERT INTO kept SELECT p.id, keeper, name FROM pets p JOIN keepers k ON keeper = k.id"
    assert ("DeltaJoin" in flink.plan(join)) == (flink.version >= "2.3")


def test_4_a_sum_is_right_through_compaction_a_lost_index_and_a_restore(flink):
    topic = Topic(flink.api, "stock", {"id": "long", "n": "long"}, *CHANGES, "strom.lake=iceberg", "strom.lake.history=changelog", key=["id"])
    dice, model, filler = random.Random(4), {}, {"id": 99, "n": 0, "deleted": False}

    def change():
        apply(new := updates(dice, 500, 60) + [filler], model)
        topic.write(new)
        strom(flink.api.broker, "lake", "flush", "stock")

    def is_summed():
        return dict(rows(flink, "sums", "g", "total")) == {k % 20: sum(n for own, n in model.items() if own % 20 == k % 20) for k in model}

    flink.sql("CREATE TABLE sums (g BIGINT PRIMARY KEY NOT ENFORCED, total BIGINT)")
    summing = "INSERT INTO sums SELECT id % 20, SUM(n) FROM stock GROUP BY id % 20"
    assert "ChangelogNormalize" not in flink.plan(summing)
    change()
    with flink.start(summing) as job:
        job.until(lambda: is_summed() and job.checkpoint(), "the sum of the snapshot")
        outdated = job.stop()
    change()
    with flink.start(summing, restored=outdated) as job:
        job.until(is_summed, "the sum of the changes")
        topic.configure({"segment.ms": "1"})
        topic.write([filler])
        change()
        topic.configure({"segment.ms": None})
        job.until(lambda: is_summed() and job.checkpoint(), "the sum before compaction")
        topic.configure({"min.compaction.lag.ms": "0", "min.cleanable.dirty.ratio": "0"})
        job.until(lambda: len(topic.page(to=1002)[0]) <= 61, "compaction")
        topic.configure({"min.compaction.lag.ms": None})
        saved = job.stop()
    change()
    for node in flink.cluster.nodes:
        node.end()
        shutil.rmtree(f"{node.data}/key-index")
    flink.cluster.start()
    with flink.start(summing, restored=saved) as job:
        change()
        job.until(is_summed, "the sum after the restore")
    with flink.start(summing, restored=outdated) as job:
        assert "compaction has removed" in failure(job.until, lambda: False, "the failure")
    check_histories(flink, "stock")


def check_histories(flink, topic):
    found = flink.batch(f"SELECT _log_offset, _change_type, id, n FROM `{topic}$changelog`")
    words = {"+I": "insert", "-U": "update_before", "+U": "update_after", "-D": "delete"}
    query = f"SELECT __offset, __change, id, n FROM lake.strom.{topic}__changelog WHERE __offset >= {found[0][0]} ORDER BY 1, 2 DESC"
    assert len(found) > 1000 and found == [[offset, words[change], *row] for offset, change, *row in lake_of(flink.api).execute(query).fetchall()]
    halves = [[offset, change + (suffix if change == "update" else ""), *row]
              for change, offset, _, *both in flink.batch(f"SELECT * FROM `{topic}$binlog`") for suffix, row in zip(("_before", "_after"), both) if row]
    assert halves == found


def test_a_compacted_topic_is_copied_with_its_deletes_and_without_state(flink):
    topic, model = Topic(flink.api, "upserts", {"id": "long", "n": "long"}, "cleanup.policy=compact", key=["id"], partitions=20), {}
    apply(new := updates(random.Random(1), 2000, 300), model)
    topic.write(new)
    flink.sql("CREATE TABLE twin (id BIGINT PRIMARY KEY NOT ENFORCED, n BIGINT)", "CREATE TABLE few LIKE twin",
              "CREATE TABLE filled (id BIGINT PRIMARY KEY NOT ENFORCED, n BIGINT NOT NULL)")
    assert ("ChangelogNormalize" in flink.plan("INSERT INTO twin SELECT * FROM upserts")) == (flink.version < "2.1")
    for name, condition, least in ("twin", "", 0), ("filled", "", 0), ("few", "WHERE n >= 500", 500):
        with flink.start(f"INSERT INTO {name} SELECT * FROM upserts {condition}") as job:
            job.until(lambda: dict(rows(flink, name, "id", "n")) == {k: n for k, n in model.items() if n >= least}, name)


def test_6_a_stream_from_the_lake_into_the_log_has_each_offset_once(flink):
    topic = Topic(flink.api, "events", {"n": "long"}, "strom.lake=iceberg")
    flink.sql(f"CREATE TABLE seen (n BIGINT) WITH ({exactly_once('seen')})")
    copying, saved = "INSERT INTO seen SELECT n FROM events", None
    for first in 0, 60000, 120000:
        topic.write({"n": n, "timestamp": 1_790_000_000_000 + n % 3 * 86_400_000} for n in range(first, first + 60000))
        strom(flink.api.broker, "lake", "flush", "events")
        flink.api.post("/topics/events/delete-records", {"before": "offset", "value": first + 55000})
        if first < 120000:
            with flink.start(copying, restored=saved) as job:
                job.until(lambda: len(read(flink.api, "seen", "n")) >= first + 60000, "all rows")
                saved = job.stop()
    assert rows(flink, "seen", "n") == [(n,) for n in range(120000)]
    topic.configure({"strom.lake": None})
    until(lambda: strom(flink.api.broker, "lake", "drop", "events"), "the drop")
    with flink.start(copying, restored=saved) as job:
        assert "no longer has offset 120000" in failure(job.until, lambda: False, "the failure")
    flink.api.delete("/topics/events")
    Topic(flink.api, "events", {"n": "long"})
    with flink.start(copying, restored=saved) as job:
        assert "created again" in failure(job.until, lambda: False, "the failure")


def test_7_exactly_once_survives_an_outage_beyond_the_timeout_and_rescaling(flink):
    api, count = flink.api, 0
    topic = Topic(api, "numbers", {"n": "long"}, partitions=3)
    flink.sql(f"CREATE TABLE once (n BIGINT) WITH ({exactly_once('once')})")

    def start(parallelism, restored, interval="1 s"):
        settings = {"parallelism.default": str(parallelism), "execution.checkpointing.interval": interval, "execution.checkpointing.min-pause": interval}
        return flink.start("INSERT INTO once SELECT n FROM numbers", settings=settings, restored=restored, access={"properties.transaction.timeout.ms": "15000"})

    def add():
        nonlocal count
        topic.write({"n": n, "partition": n % 3} for n in range(count, count + 300))
        count += 300

    def ids(**query):
        return [each for each in api.get("/transactions", **query)["transactions"] if each["transactionalId"].startswith("once-")]

    # Nothing is committed after a savepoint that does not end its job, as after a crash between a checkpoint and its commit.
    add()
    job = start(3, None, "1 h")
    job.until(lambda: len(ids(state="Ongoing")) == 3, "three transactions")
    saved = job.save()
    add()
    job.until(lambda: len(ids(state="Ongoing")) == 6, "three more")
    lost = job.save()
    flink.kill()
    flink.cluster.nodes[1].restart(signal.SIGKILL)
    wait_for_timeout(api, 16000)
    assert [each["prepared"] for each in ids(state="Ongoing")] == [True] * 6 and not rows(flink, "once", "n")
    for parallelism in 1, 2:
        job = start(parallelism, saved)
        for _ in range(6):
            add()
            job.until(lambda: len(rows(flink, "once", "n")) >= count, "the commit")
        add()
        flink.kill()
        saved = job.checkpoint()
    with start(4, saved) as job:
        job.until(lambda: len(rows(flink, "once", "n")) >= count and not ids(state="Ongoing"), "the last commit")
    assert rows(flink, "once", "n") == [(n,) for n in range(count)]
    assert len(ids()) <= 12
    with start(1, lost) as job:
        assert "may be lost" in failure(job.until, lambda: False, "the failure")


def wait_for_timeout(api, milliseconds):
    """Waits until a transaction that is not prepared has timed out."""
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "transactional.id": "clock", "transaction.timeout.ms": milliseconds, "log_level": 0})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("once", "aborted")
    producer.flush()
    until(lambda: api.get("/transactions/clock")["state"] == "CompleteAbort", "the timeout", 120, 0.5)


def test_9_the_definitions_that_released_jars_have_stored_give_the_same_table(flink):
    """Each file has the strom.table.definition that the jar of its commit has stored for this statement."""
    flink.sql("CREATE TABLE defined (n BIGINT COMMENT 'a number', seen TIMESTAMP(3), twice AS 2 * n, "
              f"WATERMARK FOR seen AS seen - INTERVAL '5' SECOND) COMMENT 'numbers' WITH ({exactly_once('defined')})")
    shown, paths = flink.sql("SHOW CREATE TABLE defined"), list(Path(ROOT, "Tests/Golden/definitions").iterdir())
    assert paths
    for path in paths:
        flink.api.patch("/topics/defined/configs", {"configs": {"strom.table.definition": path.read_text().strip()}})
        assert flink.sql("SHOW CREATE TABLE defined") == shown, path


def test_9_another_catalog_finds_a_materialized_table_with_its_status(flink):
    Topic(flink.api, "visits", {"page": "long"}).write({"page": n % 2} for n in range(7))
    flink.sql("CREATE MATERIALIZED TABLE counts (PRIMARY KEY (page) NOT ENFORCED) FRESHNESS = INTERVAL '5' SECOND "
              "AS SELECT COALESCE(page, -1) AS page, COUNT(*) AS total FROM visits GROUP BY COALESCE(page, -1)")
    status, _, query = flink.run("activate", ["counts"])
    assert status == "INITIALIZING"
    assert flink.run("activate", ["counts"]) == ["ACTIVATED", "00ff07", query]
    with flink.start(f"INSERT INTO counts {query}") as job:
        job.until(lambda: rows(flink, "counts", "page", "total") == [(0, 4), (1, 3)], "the rows")
    assert sorted(flink.batch("SELECT * FROM counts")) == [[0, 4], [1, 3]]


def test_watermarks_wait_for_each_partition_and_new_partitions_are_read_from_their_start(flink):
    topic = Topic(flink.api, "ticks", {"ms": "long"}, partitions=2)
    topic.write({"ms": n, "partition": partition} for partition in (0, 1) for n in range(0, 10001, 10))
    flink.sql("ALTER TABLE ticks ADD (t AS TO_TIMESTAMP_LTZ(ms, 3), WATERMARK FOR t AS t)", "CREATE TABLE seconds_ (n BIGINT)", "CREATE TABLE later (ms BIGINT)",
              "ALTER TABLE ticks SET ('scan.watermark.emit.strategy' = 'on-event', 'scan.watermark.alignment.group' = 'g',"
              " 'scan.watermark.alignment.max-drift' = '5s', 'scan.partition-discovery.interval' = '1s')")
    windows = "INSERT INTO seconds_ SELECT COUNT(*) FROM TABLE(TUMBLE(TABLE ticks, DESCRIPTOR(t), INTERVAL '1' SECOND)) GROUP BY window_start, window_end"
    for runs, parallelism in enumerate("13", 1):
        with flink.start(windows, settings={"parallelism.default": parallelism}) as job:
            job.until(lambda: len(rows(flink, "seconds_", "n")) >= 10 * runs, "the windows")
        assert rows(flink, "seconds_", "n") == [(200,)] * 10 * runs
    with flink.start("INSERT INTO seconds_ SELECT COUNT(*) FROM ticks WHERE ms = 0 GROUP BY TUMBLE(t, INTERVAL '1' SECOND)") as job:
        job.until(lambda: (2,) in rows(flink, "seconds_", "n"), "the window that only filtered rows close")
    with flink.start("ALTER TABLE ticks DROP WATERMARK", "INSERT INTO later SELECT ms FROM ticks /*+ OPTIONS('scan.start' = 'latest') */") as job:
        job.until(lambda: topic.write([{"ms": 1}]) or rows(flink, "later", "ms"), "a new row")
        flink.api.post("/topics/ticks/partitions", {"partitions": 3})
        topic.write([{"ms": 2, "partition": 2}])
        job.until(lambda: set(rows(flink, "later", "ms")) == {(1,), (2,)}, "the new partition")


def test_a_reader_of_bytes_is_told_when_its_topic_gets_a_schema(flink):
    create(flink.api, "opaque")
    write(flink.api, "opaque", ["hello"])
    with flink.start("CREATE TABLE blobs AS SELECT __value AS b FROM opaque") as job:
        job.until(lambda: rows(flink, "blobs", "b") == [(b"hello",)], "the bytes")
        write(flink.api, "opaque", [register(flink.api, "opaque-value", '"long"')[1] + b"\2"])
        assert "now have a schema" in failure(job.until, lambda: False, "the failure")
