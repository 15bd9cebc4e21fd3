"""The index is a cache: it follows the log, and is built again from it."""

import pathlib
import shutil
import signal
import tempfile

import pytest
from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.lookups import command, index_of, indexed, metric, put, table
from lib.records import column, create, read_all, register, served

VALUES = {f"k{n}": f"v{n}" for n in range(300)}
QUICK = ["remote.log.manager.task.interval.ms=100", "log.cleaner.backoff.ms=100", "log.retention.check.interval.ms=100",
         "log.initial.task.delay.ms=0"]


@pytest.fixture(scope="module")
def api():
    with tempfile.TemporaryDirectory() as tier, served(f"strom.tier=file://{tier}", *QUICK) as api:
        yield api


def folder(api):
    return pathlib.Path(api.broker.data, "key-index")


def test_an_existing_topic_gets_an_index_and_loses_it(api):
    create(api, "late")
    put(api, "late", {"k": {"n": 1}})
    assert not folder(api).exists() and "rocksdb" not in pathlib.Path(f"/proc/{api.broker.process.pid}/maps").read_text()
    command(api, "config", "set", "--topic", "late", "strom.index=key")
    assert index_of(api, "late").get("k")["offset"] == 0
    command(api, "config", "set", "--topic", "late", "strom.index=key,value.n")
    assert list(table(index_of(api, "late").find("value.n", 1))) == ["k"]
    command(api, "config", "delete", "--topic", "late", "strom.index")
    until(lambda: not folder(api).exists(), "the removal of the files")


def test_an_index_that_is_being_built_tells_its_progress(api):
    create(api, "large")
    for _ in range(3):
        put(api, "large", {f"{n}": "" for n in range(90_000)})

    def progress():
        for setting in None, "key,headers.h":
            api.patch("/topics/large/configs", {"configs": {"strom.index": setting}})
        return api.send("GET", "/topics/large/keys/1")[1].get("building")

    told = until(progress, "an answer before the index is ready")
    assert 0 <= told["indexed"] < told["total"] == 270_000
    command(api, "topic", "delete", "large")


def test_a_restart_keeps_the_index_and_harm_has_it_built_again(api):
    def overwrite(pattern):
        for path in folder(api).glob(pattern):
            with path.open("r+b") as file:
                file.seek(path.stat().st_size // 3)
                file.write(b"damage" * 20)

    indexed(api, "kept", 2)
    put(api, "kept", VALUES)
    assert table(index_of(api, "kept").scan()) == VALUES
    for harm, read in [(lambda: None, 0), (lambda: shutil.rmtree(folder(api)), 300), (lambda: overwrite("*.sst"), 300),
                       (lambda: overwrite("CURRENT"), 300), (lambda: max(folder(api).glob("*.sst")).unlink(), 300)]:
        api.broker.end()
        harm()
        api.broker.start()
        assert table(index_of(api, "kept").scan()) == VALUES
        until(lambda: metric(api, "records_total") == read, f"{read} records are read again")
    put(api, "kept", {"k1": None})
    assert index_of(api, "kept").get("k1") is None
    api.broker.restart(signal.SIGKILL)
    assert table(index_of(api, "kept").scan()).keys() == VALUES.keys() - {"k1"}


def test_a_store_that_cannot_be_opened_is_an_alert_until_it_can(api):
    def has_alert():
        return "failingIndex" in str(api.get("/cluster")["problems"])

    indexed(api, "blocked")
    api.broker.end()
    shutil.rmtree(folder(api))
    folder(api).touch()
    api.broker.start()
    put(api, "blocked", {"k": "v"})
    until(has_alert, "the alert")
    assert metric(api, "failing") == 1
    assert "key-index" in api.get("/topics/blocked/keys/k", status=503)["message"]
    folder(api).unlink()
    assert index_of(api, "blocked").get("k")["value"] == "v"
    until(lambda: not has_alert(), "the end of the alert")


def test_retention_and_deletion_take_keys_away(api):
    index = indexed(api, "short", 1, "key", "segment.ms=100")
    put(api, "short", VALUES)
    assert index.get("k1")
    command(api, "config", "set", "--yes", "--topic", "short", "retention.ms=1")
    until(lambda: not read_all(api, "/topics/short/records"), "retention")
    assert index.get("k1") is None and not table(index.scan())
    command(api, "config", "delete", "--topic", "short", "retention.ms")
    put(api, "short", VALUES)
    assert index.get("k1")
    command(api, "topic", "delete", "short")
    assert not table(indexed(api, "short").scan())


def test_an_old_index_does_not_keep_a_key_whose_tombstone_was_purged(api):
    def is_purged():
        put(api, "purged", {"other": "v"})
        return "k" not in column(read_all(api, "/topics/purged/records"), "key")

    index = indexed(api, "purged", 1, "key", "cleanup.policy=compact", "segment.ms=100", "delete.retention.ms=1",
                    "min.cleanable.dirty.ratio=0")
    put(api, "purged", {"k": "v"})
    assert index.get("k")
    api.broker.end()
    backup = shutil.copytree(folder(api), pathlib.Path(api.broker.home, "backup"))
    api.broker.start()
    put(api, "purged", {"k": None})
    until(is_purged, "compaction", 60, pause=0.2)
    assert metric(api, "rebuilds_total") == 0
    api.broker.end()
    shutil.rmtree(folder(api))
    shutil.move(backup, folder(api))
    api.broker.start()
    assert table(index_of(api, "purged").scan()) == {"other": "v"}


def test_records_in_the_tier_are_indexed_and_read(api):
    def has_left_the_disk():
        put(api, "cold", {"other": "v"})
        return not pathlib.Path(api.broker.data, "cold-0", "0" * 20 + ".log").exists()

    create(api, "cold", 1, "remote.storage.enable=true", "segment.ms=100", "local.retention.ms=1")
    put(api, "cold", {"k": "x" * 5000})
    until(has_left_the_disk, "the upload", 60, pause=0.2)
    command(api, "config", "set", "--topic", "cold", "strom.index=key")
    assert index_of(api, "cold").get("k")["value"] == "x" * 5000


def test_a_build_that_has_waited_keeps_no_key_whose_tombstone_the_tier_has_purged():
    def is_purged():
        put(api, "t", {"other": "{}"})
        return "gone" not in column(read_all(api, "/topics/t/records"), "key")

    with tempfile.TemporaryDirectory() as tier, Cluster.joined(
            2, [*SERVED, *QUICK, f"strom.tier=file://{tier}", "strom.quorum.growth.enable=false"]) as cluster:
        api, registry = Api(cluster.nodes[0]), cluster.nodes[1]
        command(api, "topic", "create", "_schemas", "--replica-assignment", str(registry.node), "--config", "cleanup.policy=compact")
        command(api, "topic", "create", "t", "--replica-assignment", str(api.broker.node), "--config", "cleanup.policy=compact")
        _, avro = until(lambda: register(api, "t-value", '"int"'), "the registry")
        put(api, "t", {"gone": {"n": 1}})
        put(api, "t", {"avro": avro + b"\2"})
        # The build enters the first record, and then waits for the second one's schema.
        registry.end()
        command(api, "config", "set", "--topic", "t", "strom.index=key,value.n", "remote.storage.enable=true", "segment.ms=100",
                "delete.retention.ms=500", "min.cleanable.dirty.ratio=0")
        until(lambda: metric(api, "records") > 0, "the first record")
        put(api, "t", {"gone": None})
        until(is_purged, "the purge", 120, pause=0.3)
        registry.start()
        assert index_of(api, "t").get("avro") and index_of(api, "t").get("gone") is None


def test_one_look_up_reads_from_many_objects_of_the_tier(api):
    values = {f"k{n}": f"{n:04}" * 1000 for n in range(60)}
    index = indexed(api, "far", 1, "key", "remote.storage.enable=true", "segment.ms=1")
    for key, value in values.items():
        put(api, "far", {key: value})
    assert index.get("k59")
    command(api, "config", "set", "--topic", "far", "local.retention.ms=1")
    until(lambda: len(list(pathlib.Path(api.broker.data, "far-0").glob("*.log"))) < 3, "the uploads", 60, pause=0.2)
    assert table(api.post("/topics/far/keys", {"keys": list(values)})["records"]) == values


def test_the_lower_levels_of_the_index_are_compressed():
    with served("strom.memory.bytes=67108864") as api:
        index, values = indexed(api, "packed"), {f"k{n}": f"{n:09}" * 100 for n in range(30_000)}
        put(api, "packed", values)
        assert index.get("k29999")["value"] == values["k29999"]
        until(lambda: 0 < metric(api, "size_bytes") < 12 << 20, "the merging of the files")
        assert index.get("k7")["value"] == values["k7"]
