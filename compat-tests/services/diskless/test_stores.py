"""The store is away, is the wrong one, or is not needed."""

import os
import time
import urllib.request
from contextlib import suppress
from pathlib import Path

import pytest
from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from lib import commands
from lib.api import SERVED, Api
from lib.cluster import until
from lib.diskless import WITHOUT_VOLUMES, Nodes, small_disk, through
from lib.stores import BUCKET

from services.tier.link import Link

UNUSABLE = "diskless topics cannot use the object store"


def flood(cluster):
    """Sends 309 MiB in requests that time out. Returns how many MiB the broker took before it refused them."""
    producer = Producer({"bootstrap.servers": cluster.bootstrap, "acks": 1, "request.timeout.ms": 1, "retries": 0,
                         "log_level": 0})
    errors = []
    for _ in range(360):
        producer.produce("flood", bytes(900_000), on_delivery=lambda error, _: errors.append(error and error.code()))
    assert producer.flush(60) == 0 and set(errors) == {KafkaError.REQUEST_TIMED_OUT, KafkaError.NOT_ENOUGH_REPLICAS}, errors
    return errors.count(KafkaError.REQUEST_TIMED_OUT) * 900_000 >> 20


def test_store_away(store):
    """Producers wait even with acks=1, the backlog is bounded, and consumers and classic topics go on."""
    with Link(store.port) as link, Nodes(*through(link, store)) as cluster:
        node = cluster.add("request.timeout.ms=3000").start()
        cluster.strom("topic create flood waiting -c diskless.enable=true")
        cluster.create()
        before, link.refuses, errors = node.memory()[1], True, []
        producer = Producer({"bootstrap.servers": cluster.bootstrap, "enable.idempotence": True, "log_level": 0})
        producer.produce("waiting", "patient", on_delivery=lambda error, _: errors.append(error))
        assert 250 < (taken := flood(cluster)) < 300, taken
        cluster.await_problem(UNUSABLE)
        assert node.memory()[1] < before + 100, (before, node.memory())
        assert producer.flush(0) == 1 and cluster.strom("consume waiting") == ""
        assert len(cluster.strom("consume t").split()) == len(cluster.written)
        cluster.strom("produce classic", text="a\n")
        assert cluster.strom("consume classic") == "a\n"
        cluster.strom("topic delete flood")
        link.refuses = False
        assert producer.flush(60) == 0 and errors == [None], errors
        assert cluster.strom("consume waiting") == "patient\n"
        cluster.check()
        cluster.await_health()


def test_broker_cut_off(store):
    """The partitions of the only broker that cannot use the store fail over, and return."""
    with Link(store.port) as link, Nodes(*store.settings(), f"strom.tier=s3://{BUCKET}/cut") as cluster:
        cluster.add().start()
        cluster.add(f"strom.tier.endpoint=http://127.0.0.1:{link.port}").start()
        cluster.create()
        cluster.await_leaders({1: 3, 2: 3})
        link.refuses = True
        cluster.write()
        cluster.await_leaders({1: 6})
        cluster.await_problem(UNUSABLE)
        link.refuses = False
        cluster.await_leaders({1: 3, 2: 3})


def test_wrong_store():
    """A broker with another store than its cluster says so, leads nothing, and writes no records to it."""
    with Nodes() as cluster:
        cluster.add().start()
        cluster.create()
        second = cluster.add(f"strom.tier=file://{cluster.bucket}/wrong").start()
        cluster.write()
        cluster.await_problem("/wal/home")
        cluster.await_leaders({1: 6})
        assert not (found := list(cluster.bucket.glob("wrong/**/0*"))), found
        second.settings.pop()
        second.restart()
        cluster.await_leaders({1: 3, 2: 3})


def test_idle(store):
    """ZD8: a cluster without diskless topics asks for nothing under wal/, and an idle one with them uploads nothing."""
    with Link(store.port) as link, Nodes(*through(link, store), f"strom.tier=s3://{BUCKET}/idle") as cluster:
        node = cluster.add().start()
        cluster.strom("topic create classic -c remote.storage.enable=true -c segment.ms=1")
        until(lambda: cluster.strom("produce classic", text="a\n") or b".segment" in b"".join(link.requests), "the tier", pause=0.3)
        node.restart()
        cluster.strom("consume classic")
        assert not wal_requests(link), link.requests
        cluster.create()
        assert wal_requests(link)
        link.requests.clear()
        # Only time shows that nothing happens. These are 150 intervals between uploads.
        time.sleep(3)
        assert not wal_requests(link), link.requests


def test_shared_uploads():
    """The waiting requests of one connection share their uploads: one after the other, they would take minutes."""
    with Nodes("log.diskless.enable=true", "diskless.append.commit.interval.ms=1000") as cluster:
        cluster.add().start()
        cluster.create(partitions=1)
        client = {"bootstrap.servers": cluster.bootstrap, "log_level": 0}
        producer, consumer = Producer(client | {"batch.num.messages": 1}), Consumer(client | {"group.id": "g"})
        for offset in range(201):
            consumer.commit(offsets=[TopicPartition("t", 0, offset)], asynchronous=offset % 200 > 0)
        consumer.close()
        for _ in range(4000):
            producer.produce("t", "a")
        assert producer.flush(60) == 0
        assert (count := len(list(cluster.bucket.glob("*/wal/*/0*")))) < 25, count


@pytest.mark.root
def test_small_cache():
    """A disk that is smaller than one segment takes three times its size."""
    with Nodes(*WITHOUT_VOLUMES) as cluster, small_disk((node := cluster.add()).data):
        node.start()
        cluster.create()
        producer = Producer({"bootstrap.servers": cluster.bootstrap, "enable.idempotence": True, "log_level": 0})
        for _ in range(1800):
            producer.produce("large", bytes(100_000))
        assert producer.flush(120) == 0
        assert " 1800 " in cluster.strom("tier status large")
        cluster.check()


@pytest.mark.root
def test_replay_that_exceeds_the_disk():
    """A broker with a disk of 60 MiB takes over 95 MiB that the tier lacks."""
    with Nodes() as cluster, small_disk((small := (cluster.add(), cluster.add())[0]).data):
        cluster.start()
        cluster.strom("topic create t -p 2 -c diskless.enable=true -c strom.pinned=true")
        cluster.strom("topic reassign t --to 2 --wait")
        producer = Producer({"bootstrap.servers": cluster.bootstrap, "enable.idempotence": True, "log_level": 0})
        for number in range(1000):
            producer.produce("t", bytes(100_000), key=str(number), partition=number % 2)
        assert producer.flush(120) == 0
        assert not list(cluster.bucket.glob("*/*/*/*.segment"))
        cluster.wipe(cluster.nodes[1])
        keys = until(lambda: commands.strom(small, "consume", "t", "--format", "%k\\n"), "the replay", 180, pause=0.5).split()
        assert sorted(map(int, keys)) == list(range(1000))
        assert "out of service" not in Path(small.home, "log").read_text()


@pytest.mark.root
def test_voter_starts_in_a_full_bucket():
    """It deletes the write-ahead logs that nobody needs, because it must store its claim."""
    with Nodes(*WITHOUT_VOLUMES) as cluster, small_disk(cluster.bucket, 8):
        node = cluster.add().start()
        cluster.create()
        cluster.strom("produce gone", text=f"{'x' * 100_000}\n" * 20)
        spent = list(cluster.bucket.glob("*/wal/*/0*"))
        cluster.strom("topic delete gone")
        node.restart()
        until(lambda: not any(row["waitingRecords"] for row in cluster.json("tier status t")), "the tier", pause=0.3)
        node.restart()
        cluster.check()
        cluster.wipe()
        for path in spent:
            os.utime(path, (0, time.time() - 120))
        with suppress(OSError), open(cluster.bucket / "ballast", "wb", buffering=0) as ballast:
            while ballast.write(bytes(4096)):
                pass
        node.start()
        cluster.check()


@pytest.mark.root
def test_open_transaction_stops_only_its_partition():
    with Nodes(*WITHOUT_VOLUMES) as cluster, small_disk((node := cluster.add()).data):
        node.start()
        cluster.create()
        client = {"bootstrap.servers": cluster.bootstrap, "log_level": 0}
        forgetful = Producer(client | {"transactional.id": "a", "transaction.timeout.ms": 600_000})
        forgetful.init_transactions()
        forgetful.begin_transaction()
        forgetful.produce("large", "open", partition=0)
        assert forgetful.flush(60) == 0
        steady, megabytes = Producer(client | {"enable.idempotence": True}), []

        def is_stopped():
            if not steady.flush(0.2):
                for _ in range(10):
                    steady.produce("large", bytes(100_000), partition=0)
                megabytes.append(1)
            return "keeps too many records of large-0" in str(cluster.json("cluster status")["problems"])

        until(is_stopped, "the alert", 180)
        assert len(megabytes) < 22, "the partition has taken more than a quarter of the disk"
        cluster.check()
        forgetful.commit_transaction()
        assert steady.flush(120) == 0
        cluster.await_health()


def test_abort_soon_after_a_commit():
    """The markers of the commit take several uploads, during which librdkafka must not be refused its next partition."""
    with Nodes("log.diskless.enable=true", "diskless.append.commit.interval.ms=250") as cluster:
        cluster.add().start()
        cluster.strom("topic create t -p 2")
        producer = Producer({"bootstrap.servers": cluster.bootstrap, "transactional.id": "a", "log_level": 0})
        producer.init_transactions()
        producer.begin_transaction()
        producer.produce("t", "kept", partition=0)
        producer.commit_transaction()
        producer.begin_transaction()
        producer.produce("t", "dropped", partition=1)
        # This is long enough for the client to ask for the partition, and too short for the markers.
        producer.flush(0.02)
        producer.abort_transaction()
        assert cluster.strom("consume t --isolation-level read_committed") == "kept\n"


@pytest.mark.parametrize(("software", "size", "count", "advice"), [
    ("apache-kafka-java", 15_000, 250, "batch.size=1000000"), ("confluent-kafka-go", 950_000, 110, "batch.size=4000000"),
])
def test_small_batches_get_advice_once(software, size, count, advice):
    with Nodes() as cluster:
        node = cluster.add().start()
        cluster.create(partitions=1)
        for topic in "classic", "t":
            producer = Producer({"bootstrap.servers": cluster.bootstrap, "client.software.name": software, "log_level": 0,
                                 "client.id": f"to-{topic}", "batch.size": size + 1000, "enable.idempotence": True})
            for _ in range(count):
                producer.produce(topic, bytes(size), partition=0)
            assert producer.flush(120) == 0
        lines = until(lambda: [line for line in Path(node.home, "log").read_text().splitlines() if advice in line], "advice")
        assert len(lines) == 1 and "client=to-t" in lines[0], lines


def test_five_waiting_requests_hurry_the_upload():
    """librdkafka needs three uploads for 11 partitions. The store's times show how far apart they are."""
    with Nodes("diskless.append.commit.interval.ms=5000") as cluster:
        cluster.add().start()
        cluster.strom("topic create t -p 11 -c diskless.enable=true")
        producer = Producer({"bootstrap.servers": cluster.bootstrap, "enable.idempotence": True, "log_level": 0})
        for partition in range(11):
            producer.produce("t", "a", partition=partition)
        assert producer.flush(60) == 0
        times = sorted(path.stat().st_mtime for path in cluster.bucket.glob("*/wal/*/0*"))
        assert min(later - earlier for earlier, later in zip(times, times[1:], strict=False)) < 4.7, times


def test_commands_know_a_diskless_topic():
    with Nodes("min.insync.replicas=2", *SERVED) as cluster:
        node = cluster.add().start()
        cluster.add().start()
        done = commands.run(cluster, "topic", "create", "t", "--replicas", "2", "-c", "diskless.enable=true")
        assert done.returncode == 0 and "t is diskless, so it gets one replica" in done.stderr, done
        cluster.strom("topic create classic --replicas 1 -c min.insync.replicas=2")
        cluster.write()
        assert [each["topic"] for each in cluster.json("topic describe --under-min-isr")] == ["classic"]
        assert "the object store has every acknowledged record" in cluster.strom("topic describe t")
        assert [each["diskless"] for each in cluster.json("tier status")] == [True]
        stored = {each["topic"]: each["storedBytes"] for each in cluster.json("topic list --long")}
        assert stored["classic"] is None and stored["t"] > 300, stored
        assert {each["topic"]: each["storedBytes"] for each in Api(node).get("/topics", sort="stored")["topics"]} == stored
        assert Api(node).get("/topics/t")["storedBytes"] == stored["t"] and "STORED" in cluster.strom("topic list --long")
        pages = "".join(urllib.request.urlopen(f"http://{each.admin}/metrics").read().decode() for each in cluster.nodes)
        assert f'strom_log_stored_bytes{{topic="t",partition="0"}} {stored["t"]}\n' in pages
        assert 'strom_alerts{kind="fullCache"} 0\n' in pages


def wal_requests(link):
    return [line for line in link.requests if b"/wal/" in line.replace(b"%2F", b"/")]
