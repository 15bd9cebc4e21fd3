"""Many topics, a key in many partitions, and little room."""

import json
import pathlib
import shutil
import subprocess
from contextlib import ExitStack

from confluent_kafka.admin import AdminClient
from lib.api import SERVED, Api
from lib.cluster import until
from lib.strom import Broker
from record_cases import served, write

from . import command, index_of, indexed, metric, put, table


def world():
    return served("strom.durability=async")


def newest_file(api):
    """RocksDB numbers its files, so this grows with each flush."""
    return max((int(path.stem) for path in pathlib.Path(api.broker.data, "key-index").glob("*.sst")), default=0)


def test_a_key_in_many_partitions_is_not_rewritten_for_each_record(api):
    index, before = indexed(api, "beat", 100, "key,value.n"), newest_file(api)
    write(api, "beat", [{"key": "k", "value": json.dumps({"n": n // 100, "more": "x" * 800}), "partition": n % 100}
                        for n in range(9000)])
    assert table(index.find("value.n", 89)) and not table(index.find("value.n", 88))
    # A record that loses must not take the winner's posting away.
    put(api, "beat", {"k": {"n": 0}}, partition=0, timestamp=index.get("k")["timestamp"] - 60_000)
    assert table(index.find("value.n", 89)) and not table(index.find("value.n", 0))
    assert newest_file(api) - before < 20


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


def test_the_last_room_of_the_disk_is_left_to_the_logs(_):
    with ExitStack() as stack:
        broker = Broker(SERVED)
        stack.callback(shutil.rmtree, broker.home, ignore_errors=True)
        ballast = pathlib.Path(broker.data, "ballast")
        ballast.parent.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=128m", "strom-test", broker.data], capture_output=True).returncode:
            print("  skipped: needs root, to mount a small disk")
            return
        stack.callback(subprocess.run, ["umount", "--lazy", broker.data])
        api = Api(stack.enter_context(broker))
        busy, quiet = indexed(api, "busy"), indexed(api, "quiet")
        ballast.write_bytes(bytes(shutil.disk_usage(broker.data).free - (5 << 20)))
        put(api, "busy", {"k": "v"})
        until(lambda: "nearly full" in api.get("/topics/busy/keys/k", status=503)["message"], "the refusal")
        assert metric(api, "failing") == 1 and quiet.get("k") is None
        ballast.unlink()
        assert busy.get("k")["value"] == "v" and metric(api, "failing") == 0
