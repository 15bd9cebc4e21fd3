"""Many topics, a key in many partitions, and little room."""

import json
import pathlib
import shutil
import subprocess
import time
from contextlib import ExitStack

import pytest
from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import run
from lib.lookups import command, index_of, indexed, metric, put, table
from lib.records import register, write
from lib.strom import Broker

SETTINGS = ["strom.durability=async"]


def newest_file(api):
    """RocksDB numbers its files, so this grows with each flush."""
    return max((int(path.stem) for path in pathlib.Path(api.broker.data, "key-index").glob("*.sst")), default=0)


def test_a_removed_index_gives_its_room_back(api):
    indexed(api, "other")
    index = indexed(api, "dropped")
    put(api, "dropped", {f"{n}": "x" * 900 for n in range(20_000)})
    assert index.get("0")
    until(lambda: metric(api, "size_bytes") > 5 << 20, "the files")
    command(api, "config", "delete", "--topic", "dropped", "strom.index")
    until(lambda: metric(api, "size_bytes") < 1 << 20, "the room")


def test_a_key_in_many_partitions_is_not_rewritten_for_each_record(api):
    index, before = indexed(api, "beat", 100, "key,value.n"), newest_file(api)
    write(api, "beat", [{"key": "k", "value": json.dumps({"n": n // 100, "more": "x" * 800}), "partition": n % 100}
                        for n in range(9000)])
    assert table(index.find("value.n", 89)) and not table(index.find("value.n", 88))
    # A record that loses must not take the winner's posting away.
    put(api, "beat", {"k": {"n": 0}}, partition=0, timestamp=index.get("k")["timestamp"] - 60_000)
    assert table(index.find("value.n", 89)) and not table(index.find("value.n", 0))
    assert newest_file(api) - before < 20


def test_get_waits_for_an_index_that_is_being_built(api):
    """A leader refuses a lookup at once while its index lacks more than 200,000 offsets."""
    command(api, "topic", "create", "late")
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "queue.buffering.max.messages": 1_000_000})
    for n in range(400_000):
        producer.produce("late", "v", f"{n}")
    assert producer.flush(120) == 0
    command(api, "config", "set", "--topic", "late", "strom.index=key")
    assert run(api.broker, "get", "late", "399999", "--timeout", "100s", code=0, seconds=120).stdout == "v\n"
    command(api, "topic", "delete", "late")


def test_many_indexes_are_removed_together(api):
    index, names = indexed(api, "stays"), [f"t{n}" for n in range(100)]
    command(api, "topic", "create", *names, "--config", "strom.index=key")
    assert not any(index_of(api, name).get("k") for name in names)
    before = newest_file(api)
    admin = AdminClient({"bootstrap.servers": api.broker.bootstrap})
    for deletion in admin.delete_topics(names).values():
        deletion.result(120)
    put(api, "stays", {"k": "v"})
    assert index.get("k") and newest_file(api) - before < 60


def test_a_look_up_does_not_wait_for_the_indexes_of_other_topics(api):
    index, names = indexed(api, "asked"), [f"built{n}" for n in range(100)]
    command(api, "topic", "create", *names)
    producer, value = Producer({"bootstrap.servers": api.broker.bootstrap}), json.dumps({"n": list(range(1000))})
    for name in names:
        for key in range(50):
            producer.produce(name, value, f"{key}")
    producer.produce("asked", "first", "k")
    assert producer.flush(120) == 0
    before, admin = metric(api, "records_total"), AdminClient({"bootstrap.servers": api.broker.bootstrap})
    entry = ConfigEntry("strom.index", "key,value.n", incremental_operation=AlterConfigOpType.SET)
    changes = [ConfigResource("topic", name, incremental_configs=[entry]) for name in names]
    for change in admin.incremental_alter_configs(changes).values():
        change.result(120)
    for value in "ab":
        producer.produce("asked", value, "k")
        assert producer.flush(120) == 0 and index.get("k")["value"] == value
    entered = metric(api, "records_total") - before
    for deletion in admin.delete_topics(names).values():
        deletion.result(120)
    assert entered < 5000


def test_one_question_to_the_registry_serves_all_partitions(cluster_of):
    def read_bytes():
        return sum(int(pathlib.Path(f"/proc/{node.pid}/io").read_text().split()[1]) for node in cluster.nodes)

    cluster = cluster_of(2, [*SERVED, "strom.durability=async"])
    api, value = Api(cluster.nodes[0]), b"\0\0\0\1\0" + bytes(5000)
    api.post("/topics", {"topic": "foreign", "partitions": 300, "replicas": 2}, status=201)
    until(lambda: register(api, "another", '"long"'), "the registry")
    write(api, "foreign", [{"key": f"{n}", "value": value, "partition": n} for n in range(300)])
    before, begun = read_bytes(), time.monotonic()
    command(api, "config", "set", "--topic", "foreign", "strom.index=key,value.n")
    until(lambda: all(metric(Api(node), "records_total") >= 300 for node in cluster.nodes), "the indexes", 120, pause=0.1)
    readings = (read_bytes() - before) / (2 * 300 * len(value))
    # While the registry has not answered, five passes a second read the records again.
    assert readings < 10 + 5 * (time.monotonic() - begun), readings


@pytest.mark.root
def test_the_last_room_of_the_disk_is_left_to_the_logs():
    with ExitStack() as stack:
        broker = Broker(SERVED)
        stack.callback(shutil.rmtree, broker.home, ignore_errors=True)
        ballast = pathlib.Path(broker.data, "ballast")
        ballast.parent.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=128m", "strom-test", broker.data], capture_output=True).returncode:
            pytest.skip("needs root, to mount a small disk")
        stack.callback(subprocess.run, ["umount", "--lazy", broker.data])
        api = Api(stack.enter_context(broker))
        busy, quiet = indexed(api, "busy"), indexed(api, "quiet")
        ballast.write_bytes(bytes(shutil.disk_usage(broker.data).free - (5 << 20)))
        put(api, "busy", {"k": "v"})
        until(lambda: "nearly full" in api.get("/topics/busy/keys/k", status=503)["message"], "the refusal")
        assert metric(api, "failing") == 1 and quiet.get("k") is None
        ballast.unlink()
        assert busy.get("k")["value"] == "v" and metric(api, "failing") == 0
