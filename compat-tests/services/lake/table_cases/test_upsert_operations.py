"""Upsert tables through what operators do: moves, restores, backups and pauses."""

import json
import pathlib
import random
import shutil
import signal
import subprocess
import tempfile
import urllib.request

import pytest
from confluent_kafka import Producer, TopicPartition
from confluent_kafka.admin import AdminClient
from lib.cluster import Cluster, Node, until
from lib.lake import attached, catalog
from lib.lake_tables.judges import CLUSTER, FORMATS, NEVER, OFTEN, create, http, restore, status, strom
from lib.strom import Broker, binary
from strom import lake

from services.tier.records import SETTINGS

from .keyed import TEXTS, all_read, folder_of, indexes_of, readings, write


def all_replay(broker, changes, s3=None, name="t"):
    """`changes` is like "+Ia1 -Da1", partition after partition."""
    for reader, table in readings(broker, f"{name}__changelog", s3):
        rows = sorted(table.to_pylist(), key=lambda row: (row["__partition"], row["__commit"], row["__offset"], row["__change"] == "+U"))
        found = [f"{row['__change']}{row['__key'].decode()}{row['value']}" for row in rows]
        assert found == changes.split(), (reader, found)


@pytest.mark.long
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("s3", ["folder", "bucket"], indirect=True)
def test_operated_upserts_move_with_their_partitions(s3):
    """Partitions are added and moved, and the committer leaves. The store is a folder, or a bucket."""
    def all_see(replicas):
        def seen(node):
            return [each["replicas"] for each in strom(node, "topic", "describe", "t")[0]["partitions"]]

        until(lambda: all(seen(node) == replicas for node in cluster.nodes), "the replicas", 60, pause=0.2)

    with tempfile.TemporaryDirectory() as folder:
        store = s3.settings if s3 else [f"strom.lake.store=file://{folder}"]
        with Cluster.configured(3, [*store, *CLUSTER]) as cluster:
            first, settings = cluster.node(1), [word for line in TEXTS for word in ("--config", line)]
            until(lambda: strom(first, "topic", "create", "t", "--replica-assignment", "2", *settings), "the topic", 60)
            all_see([[2]])
            for pairs in ("a:1 b:1 c:1 d:1", "a:2"):
                write(first, pairs)
            assert indexes_of(cluster.node(2))
            strom(first, "topic", "alter", "--yes", "t", "--partitions", "2")
            until(lambda: [strom(first, "topic", "reassign", "t:0,1", "--to", "3")], "the move", 60)
            all_see([[3], [3]])
            write(first, "a:3 c: e:3 f:3 g:3", 1)
            write(first, "b:")
            until(lambda: not indexes_of(cluster.node(2)), "the index goes with the last replica", 60)
            subprocess.run([binary(), "cluster", "drain", "3", "-b", first.bootstrap], check=True, stdout=subprocess.DEVNULL)
            write(first, "a:4 b:4")
            write(first, "e:", 1)
            all_read(first, "a:4 b:4 c:1 d:1 a:3 f:3 g:3", s3)
            all_replay(first, "+Ia1 +Ib1 +Ic1 +Id1 -Ua1 +Ua2 -Db1 -Ua2 +Ua4 +Ib4 +Ia3 +Ie3 +If3 +Ig3 -De3", s3)
            assert [key["key"] for key in strom(first, "lake", "verify", "t", code=1)[0]["splitKeys"]] == ["c", "a"]
            strom(first, "lake", "settle", "t")
            assert len(strom(first, "lake", "verify")) == 3


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_operated_upserts_come_back_with_a_restore():
    """The old tables are read at their last commit, beside three new ones."""
    def is_in_the_tier():
        write(broker, "none:")
        return strom(broker, "tier", "status")[0]["localStartOffset"] >= 6

    with tempfile.TemporaryDirectory() as folder:
        settings = [*SETTINGS, f"strom.tier=file://{folder}"]
        with Broker([*settings, *http()], seconds=60) as broker:
            create(broker, "t", *TEXTS, "remote.storage.enable=true", "segment.ms=100", "local.retention.bytes=1", partitions=1)
            for pairs in ("a:1 b:1 c:1 d:1", "a:2 b:"):
                write(broker, pairs)
            until(is_in_the_tier, "the records are only in the tier", 120, pause=0.2)
            create(broker, "later", "remote.storage.enable=true")
            until(lambda: "later" in json.dumps(restore(settings, "--dry-run")), "the tier's catalog has the table", 60, pause=0.2)
            broker.end(signal.SIGKILL)
        restored = Node([*settings, *http()])
        restore(settings, "--data-dir", restored.data)
        with Cluster([restored.start()]):
            write(restored, "c:3")
            write(restored, "d:")
            (old,) = (told["table"] for told in strom(restored, "lake", "status") if (told["state"], told["mode"]) == ("inherited", "upsert"))
            all_read(restored, "a:2 c:3")
            all_read(restored, "a:2 c:1 d:1", name=old)
            all_replay(restored, "+Ia1 +Ib1 +Ic1 +Id1 -Ua1 +Ua2 -Db1", name=old)
            assert len(strom(restored, "lake", "verify")) == 6


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_operated_upserts_go_on_from_a_backup():
    """The backup takes the tables over as the manual says. The index is still that of the commits which it lacks."""
    with tempfile.TemporaryDirectory() as home, Broker([*http(), f"strom.lake.store=file://{home}"], seconds=60) as broker:
        create(broker, "t", *TEXTS, partitions=1)
        write(broker, "a:1 b:1")
        folder = folder_of(broker, "t")
        broker.end()
        backup = shutil.copytree(broker.data, f"{broker.home}/backup")
        broker.start()
        for pairs in ("a:lost", "b:lost", "c:lost"):
            write(broker, pairs)
        broker.end()
        shutil.move(f"{broker.data}/lake-keys", backup)
        shutil.rmtree(broker.data)
        shutil.move(backup, broker.data)
        broker.start()
        strom(broker, "config", "set", "--topic", "t", "strom.lake=iceberg")
        for name in ("_delta_log", "changelog/_delta_log", "binlog/_delta_log", "commits"):
            shutil.rmtree(f"{folder}/{name}")
        write(broker, "b:2")
        strom(broker, "config", "set", "--topic", "t", FORMATS)
        write(broker, "a:")
        all_read(broker, "b:2")
        all_replay(broker, "+Ia1 +Ib1 -Ub1 +Ub2 -Da1")


def test_operated_upserts_tell_of_a_missed_tombstone(broker_with):
    """Compaction waits for the table, but not without `strom.lake`."""
    def compacts(key, left):
        def is_gone():
            write(broker, "none:", flushes=False)
            keys = subprocess.check_output([binary(), "consume", "t", "--format", "%k ", "-b", broker.bootstrap], text=True)
            return keys.split().count(key) <= left

        until(is_gone, "compaction", 60, pause=0.3)

    # Each write needs a segment of its own, because compaction spares a whole segment if the table lacks a part of it.
    eager = ("cleanup.policy=compact", "segment.ms=1", "delete.retention.ms=1", "min.cleanable.dirty.ratio=0")
    broker = broker_with([*http(), "log.cleaner.backoff.ms=100"], seconds=60)
    create(broker, "t", *TEXTS, *eager, partitions=1)
    write(broker, "x:1 a:1 b:1 c:1 x:")
    write(broker, "b:2 b:3 c:", flushes=False)
    compacts("x", left=1)
    write(broker, "d:1")
    all_replay(broker, "+Ix1 +Ia1 +Ib1 +Ic1 -Dx1 -Ub1 +Ub2 -Ub2 +Ub3 -Dc1 +Id1")
    assert len(strom(broker, "lake", "verify")) == 3
    strom(broker, "config", "delete", "--topic", "t", "strom.lake")
    write(broker, "a: b:4", flushes=False)
    compacts("a", left=0)
    strom(broker, "config", "set", "--topic", "t", FORMATS)
    write(broker, "d:2")
    assert "keys may keep old rows" in status(broker, "t")["error"]
    strom(broker, "lake", "settle", "t")
    (found,) = strom(broker, "lake", "verify", "t", code=1)
    assert lake.read(f"http://{broker.admin}", "t", where="__partition = 0 and __offset = 1")["__key"].to_pylist() == [b"a"]
    write(broker, "a:")
    assert strom(broker, "lake", "verify", "t")[0]["comparedRows"] == status(broker, "t")["rows"] == 2
    assert found["surplusRows"] == 1 and "(partition:offset 0:1)" in found["problems"][0], found


def test_operated_upserts_tell_of_deleted_records(broker):
    create(broker, "t", *TEXTS, "cleanup.policy=compact,delete", partitions=1)
    write(broker, "a:1 b:1")
    write(broker, "a: b:2", flushes=False)
    strom(broker, "topic", "delete-records", "t:0", "--before", "4")
    write(broker, "b: d:1", flushes=False)
    with AdminClient({"bootstrap.servers": broker.bootstrap}) as admin:
        for deletion in admin.delete_records([TopicPartition("t", 0, 6)]).values():
            deletion.result()
    write(broker, "c:1")
    all_read(broker, "b:2 c:1")
    assert "keys may keep old rows" in status(broker, "t")["error"]
    assert "2 offsets were removed" in strom(broker, "lake", "verify", "t", code=1)[0]["problems"][0]
    assert [told["lostOffsets"] for told in strom(broker, "lake", "status")] == [2, 2, 2]


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_operated_upserts_gain_many_columns_in_little_memory(seed, broker):
    """The history copies one row of an old file of over 1 MiB, and a rewrite all others. Their nulls would take 90 MB."""
    def put(pairs):
        for key, value in pairs:
            producer.produce("t", key=key, value=value)
        assert producer.flush(60) == 0
        strom(broker, "lake", "flush", "t", "--timeout", "5m")

    def peak_megabytes():
        return int(pathlib.Path(f"/proc/{broker.process.pid}/status").read_text().partition("VmHWM:")[2].split()[0]) >> 10

    def is_rewritten():
        return catalog(broker).load_table("strom.t").current_snapshot().summary["total-delete-files"] == "0"

    chance = random.Random(seed)
    keys = sorted(chance.randbytes(48) for _ in range(30_000))
    schema = {"type": "record", "name": "Wide", "fields": [{"name": f"f{number}", "type": "int"} for number in range(1500)]}
    producer = Producer({"bootstrap.servers": broker.bootstrap, "enable.idempotence": True, "log_level": 0})
    create(broker, "t", *NEVER, "cleanup.policy=compact", "strom.lake.key=bytes", "strom.lake.history=changelog", partitions=1)
    put((key, "x") for key in keys)
    body = json.dumps({"schema": json.dumps(schema)}).encode()
    request = urllib.request.Request(f"http://{broker.admin}/subjects/t-value/versions", body, {"Content-Type": "application/json"})
    ones = until(lambda: json.load(urllib.request.urlopen(request))["id"], "the registry", 60).to_bytes(5, "big") + b"\2" * 1500
    before = peak_megabytes()
    put([(keys[7], ones)])
    strom(broker, "config", "set", "--topic", "t", "strom.lake.delete.lag.ms=1", OFTEN)
    until(is_rewritten, "a rewrite", 300, pause=1)
    grown, sql = peak_megabytes() - before, attached(broker)
    assert sql.execute("SELECT __key, f1499 FROM lake.strom.t ORDER BY 1").fetchall() == [(key, 1 if key == keys[7] else None) for key in keys]
    changes = sql.execute("SELECT __change, f1499 FROM lake.strom.t__changelog WHERE __offset = 30000 ORDER BY 1").fetchall()
    assert changes == [("+U", 1), ("-U", None)], changes
    assert grown < 55, grown
