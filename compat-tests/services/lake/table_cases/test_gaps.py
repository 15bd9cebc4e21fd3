"""A table gets the last records of a deleted topic, and tells of whatever it or a follower has missed."""

import concurrent.futures
import itertools
import os
import signal
import tempfile
import time

import pytest
from confluent_kafka import KafkaException, Producer
from confluent_kafka.admin import AdminClient
from lib.cluster import Cluster, until
from lib.commands import run
from lib.lake_tables.judges import CLUSTER, NEVER, create, http, status, strom
from lib.strom import Broker
from strom import lake

from .keyed import TEXTS, write


def test_no_gap_ends_a_topic_that_is_deleted_under_its_producers():
    def fill(name, settings):
        """Writes to all partitions until that fails, in transactions if the settings ask for them."""
        producer = Producer({"bootstrap.servers": cluster.bootstrap, "log_level": 0, "topic.metadata.propagation.max.ms": 1, **settings})
        if settings:
            producer.init_transactions(120)
        for turn in itertools.count():
            values = [f"{name}{turn}-{partition}" for partition in range(3)]
            try:
                if settings:
                    producer.begin_transaction()
                for partition, value in enumerate(values):
                    producer.produce("t", value, partition=partition, on_delivery=None if settings else confirm)
                if settings and completes(producer.commit_transaction):
                    confirmed.update(values)
            except KafkaException as error:
                if settings and error.args[0].txn_requires_abort():
                    aborted.update(values)
                    completes(producer.abort_transaction)
                break
            producer.poll(0.005)
            if ended:
                break
        producer.purge()
        producer.poll(0)

    def completes(call):
        """The end of a transaction can wait for minutes for a topic that is gone."""
        while not ended:
            try:
                call(1)
                return True
            except KafkaException as error:
                if not error.args[0].retriable():
                    raise
        return False

    def confirm(error, record):
        if not error:
            confirmed.add(record.value().decode())

    def is_deleted():
        # On a busy machine the table can be too late, and the topic is then kept.
        error = admin.delete_topics(["t"], request_timeout=120)["t"].exception()
        assert not error or "The topic is kept" in str(error), error
        return not error

    confirmed, aborted, ended = set(), set(), False
    common = [*CLUSTER, "auto.create.topics.enable=false"]
    with tempfile.TemporaryDirectory() as folder, Cluster.configured(3, [f"strom.lake.store=file://{folder}", *common]) as cluster:
        until(lambda: len(strom(cluster, "cluster", "info")["brokers"]) == 3, "three brokers", 60)
        create(cluster, "t", *NEVER, "strom.lake.value=string", partitions=3)
        until(lambda: all(strom(node, "lake", "flush", "t") for node in cluster.nodes), "the table", 120)
        with AdminClient({"bootstrap.servers": cluster.bootstrap}) as admin, concurrent.futures.ThreadPoolExecutor() as pool:
            fillers = [pool.submit(fill, "plain", {}), pool.submit(fill, "whole", {"transactional.id": "a"})]
            try:
                until(lambda: {"plain9-2", "whole2-2"} <= confirmed, "records", 120)
                until(is_deleted, "the deletion", 120)
            finally:
                ended = True
        for filler in fillers:
            filler.result()
        until(lambda: status(cluster.node(1), "t")["state"] == "ended", "the end", 60)
        rows = set(lake.read(f"http://{cluster.node(1).admin}", "t", live=False)["value"].to_pylist())
        assert not confirmed - rows, sorted(confirmed - rows)[:20]
        assert not rows & aborted


def test_no_gap_hides_the_keys_that_have_moved(broker):
    create(broker, "t", *TEXTS, partitions=1)
    write(broker, "stays:1 deleted:1 up\x1bdated:1")
    assert "keep their old rows" in run(broker, "topic", "alter", "--yes", "t", "--partitions", "2", code=0).stderr
    write(broker, "deleted: up\x1bdated:2 new:1", 1)
    for (told,) in (strom(broker, "lake", "verify", "t", code=1), strom(broker, "lake", "status", "t")):
        keys = [(key["key"], key["partition"], key["offset"], key["newerPartition"]) for key in told["splitKeys"]]
        assert keys == [("deleted", 0, 1, 1), ("up\\x1bdated", 0, 2, 1)], told
    assert 'the key "up\\x1bdated" has an old row' in run(broker, "lake", "status", "t", code=0).stdout
    broker.restart(signal.SIGKILL)
    until(lambda: "more partitions" in run(broker, "cluster", "status").stdout, "the alert", 60, pause=0.2)
    write(broker, "deleted: up\x1bdated:", flushes=False)
    write(broker, "up\x1bdated:2", 1)
    assert strom(broker, "lake", "verify", "t")[0]["splitKeyCount"] == 0
    strom(broker, "lake", "settle", "t")
    strom(broker, "lake", "status", "--check")
    # Without records, the rows' own timestamps say which is old.
    write(broker, "new:2")
    strom(broker, "topic", "delete", "t")
    assert [(key["key"], key["partition"]) for key in strom(broker, "lake", "verify", "t")[0]["splitKeys"]] == [("new", 1)]


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_no_gap_of_compaction_goes_uncounted(broker_with):
    """Replaced records are no loss before the table was made, nor for an upsert table without a history."""
    def fill_and_compact(topic):
        def is_compacted():
            run(broker, "produce", topic, "-K", ":", text=f"{next(numbers)}:x\n", code=0)
            return "old" not in run(broker, "consume", topic, code=0).stdout

        run(broker, "produce", topic, "-K", ":", text="a:old\nb:old\na:new\nb:new\n", code=0)
        until(is_compacted, "compaction", 60, pause=0.2)
        strom(broker, "config", "set", "--topic", topic, NEVER[0])
        strom(broker, "lake", "flush", topic)
        told = status(broker, topic)
        strom(broker, "config", "delete", "--topic", topic, "strom.lake")
        return told["lostOffsets"], "before it had them" in (told["error"] or "")

    numbers = itertools.count()
    broker = broker_with([*http(), "log.cleaner.backoff.ms=100"], seconds=60)
    for topic, setting, lost in [("all", "mode=append", 2), ("history", "history=changelog", 2), ("latest", "mode=upsert", 0)]:
        create(broker, topic, "cleanup.policy=compact", "segment.ms=1", "min.cleanable.dirty.ratio=0", f"strom.lake.{setting}", partitions=1)
        assert [fill_and_compact(topic), fill_and_compact(topic)] == [(0, False), (lost, lost > 0)], topic


def test_no_gap_is_hidden_from_a_follower(broker):
    def put(value, days):
        producer.produce("t", value, timestamp=int(time.time() - days * 86400) * 1000)
        assert producer.flush(60) == 0

    def read(start):
        (batch,) = lake.follow(f"http://{broker.admin}", "t", start=start and lake.Position.from_properties(start.to_properties()), wait=False)
        return batch.rows["value"].to_pylist(), batch.position

    def missed(start, words):
        try:
            raise AssertionError(read(start))
        except lake.MissedRows as error:
            assert words in str(error), error
            return error.position

    create(broker, "t", *NEVER, "strom.lake.value=string", partitions=1)
    producer = Producer({"bootstrap.servers": broker.bootstrap, "log_level": 0})
    put("a", 4)
    _, lagging = read(None)
    put("b", 3)
    _, current = read(lagging)
    put("c", 0)
    strom(broker, "config", "set", "--yes", "--topic", "t", "strom.lake.retention.ms=86400000")
    until(lambda: strom(broker, "lake", "flush", "t") and status(broker, "t")["rows"] == 1, "retention", 60, pause=0.2)
    assert read(current)[0] == read(None)[0] == ["c"]
    values, current = read(missed(lagging, "1 rows of t have expired"))
    assert values == ["c"]
    put("d", 0)
    strom(broker, "topic", "delete-records", "t:0", "--before", "4", "--skip-lake-flush")
    put("e", 0)
    assert read(missed(current, "1 offsets were removed"))[0] == ["e"]


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_no_gap_comes_from_a_store_that_is_not_mounted():
    with tempfile.TemporaryDirectory() as home, Broker([*http(), f"strom.lake.store=file://{home}/store"], seconds=60) as broker:
        create(broker, "old", *NEVER)
        strom(broker, "lake", "flush", "old")
        broker.end()
        os.remove(f"{home}/store/strom-store")
        os.rename(f"{home}/store", f"{home}/disk")
        create(broker.start(), "t", *NEVER)
        assert "mount that folder" in " ".join(run(broker, "lake", "flush", "t", code=1).stderr.split())
        broker.end()
        assert not [name for name in os.listdir(f"{home}/store") if name.startswith("t-")]
        os.rename(f"{home}/store", f"{home}/beneath")
        os.rename(f"{home}/disk", f"{home}/store")
        write(broker.start(), "a:1")
        assert os.path.exists(f"{home}/store/strom-store")
