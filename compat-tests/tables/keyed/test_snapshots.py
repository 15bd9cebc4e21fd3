"""The current rows of a topic that keeps no old ones."""

import json
import random
import shutil
import subprocess
from contextlib import ExitStack
from pathlib import Path

import pytest
import strom
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import run
from lib.keyed import connect_json, rows
from lib.records import create, register, request, served, write
from lib.rows import CHANGES, COMPACTING, INDEXED, Topic, apply, read, record, tuples, updates
from lib.strom import Broker

FIELDS = {"id": "long", "n": "long"}
COMPACT = "cleanup.policy=compact"


def test_a_snapshot_at_any_offset_leads_into_the_records(api):
    topic, written = Topic(api, "any", FIELDS, COMPACT, key=["id"]), updates(random.Random(1), 40_000, 3000)
    topic.write(written, batch_num_messages=500)
    for offset in 0, 1, 16_384, 33_333, 40_000:
        apply(written[:offset], model := {})
        later = [("-D", row["id"], None) if row["deleted"] else ("+U", row["id"], row["n"]) for row in written[offset:]]
        assert topic.pages(snapshotOffset=offset, columns="__change,__key_decoded.id,n") == [("+I", *row) for row in model.items()] + later, offset
    assert "ends at offset" in topic.page(410, snapshotOffset=40_001)
    assert "no old rows" in topic.page(409, changes="true")


def test_only_a_current_row_can_fail_a_read(api):
    topic = Topic(api, "mended", FIELDS, COMPACT)
    write(api, "mended", [{"key": "a", "value": "bad"}, {"key": "a", "value": topic.value({"id": 1, "n": 1})}, {"key": "b", "value": "bad"}])
    with pytest.raises(strom.ApiError, match="offset 2"):
        read(api, "mended", "n")
    write(api, "mended", [{"key": "b"}])
    assert rows(api, "mended", "n") == ([(1,)], "")


@pytest.mark.parametrize("settings", [[COMPACT], CHANGES], ids=["compacted", "changes"])
def test_a_record_without_a_key_is_a_row_of_its_own(api, settings):
    topic = Topic(api, f"keyless{len(settings)}", FIELDS)
    topic.write({"id": 1, "n": n} for n in (1, 2))
    write(api, topic.name, [{}, {"key": "a", "value": topic.value({"id": 1, "n": 3})}])
    topic.configure(dict(each.split("=") for each in settings))
    assert rows(api, topic.name, "n")[0] == [(1,), (2,), (3,), (None,)]


def test_keys_that_differ_outside_their_columns_have_their_own_rows(api):
    topic = Topic(api, "alike", FIELDS, *INDEXED, "strom.lake=iceberg")
    with request(api, "/config/alike-key", json.dumps({"compatibility": "NONE"}), method="PUT") as answer:
        assert answer.status == 200
    keys = [topic.encoder("key", record(name, id="long"))({"id": 1}) for name in ("CustomerKey", "SupplierKey")]
    keys += [connect_json(name, id=1) for name in ("customers.Key", "suppliers.Key")]
    write(api, "alike", [{"key": key, "value": topic.value({"id": 1, "n": n})} for n, key in enumerate(keys)])
    expected = [(0,), (1,), (2,), (3,)]
    assert rows(api, "alike", "n")[0] == rows(api, "alike", "n", filter="__key_decoded.id = 1")[0] == expected
    run(api.broker, "lake", "flush", "alike", code=0)
    assert json.loads(run(api.broker, "lake", "verify", "alike", "--json", code=0).stdout)[0]["rows"] == 4


def test_an_open_json_schema_is_not_looked_up_by_its_columns(api):
    topic = Topic(api, "open", FIELDS, *INDEXED)
    _, frame = register(api, "open-key", {"type": "object", "properties": {"id": {"type": "integer"}}}, "JSON")
    write(api, "open", [{"key": frame + json.dumps({"id": 1, "tenant": n}).encode(), "value": topic.value({"id": 1, "n": n})} for n in range(2)])
    assert rows(api, "open", "n", filter="__key_decoded.id = 1")[0] == [(0,), (1,)]


def test_a_key_without_its_schema_is_the_same_as_with_it(api):
    topic = Topic(api, "bare", FIELDS, COMPACT, "strom.lake=iceberg")
    write(api, "bare", [{"key": key, "value": topic.value({"id": 1, "n": n})} for n, key in enumerate([connect_json("shop.Key", id=1), '{"id":1}'])])
    assert rows(api, "bare", "n")[0] == [(1,)]
    run(api.broker, "lake", "flush", "bare", code=0)
    assert json.loads(run(api.broker, "lake", "verify", "bare", "--json", code=0).stdout)[0]["rows"] == 1


def test_a_condition_on_the_key_reads_only_its_rows(api):
    """A bad row fails each page that has it, whatever the filter says."""
    for name, settings in ("sought", INDEXED), ("scanned", [COMPACT]):
        topic = Topic(api, name, FIELDS, *settings, key=["id"])
        topic.write({"id": n, "n": n} for n in range(5))
        write(api, name, [{"key": topic.key({"id": 2}), "value": "bad"}])
    condition = "(__key_decoded.id = 1 or __key_decoded.id in (4, 9)) and n < 100"
    assert rows(api, "sought", "n", filter=condition)[0] == [(1,), (4,)]
    with pytest.raises(strom.ApiError, match="cannot be decoded"):
        read(api, "scanned", "n", filter=condition)
    # The index has only the newest record of a key, so an earlier snapshot is found without it.
    topic = Topic(api, "moved_on", FIELDS, *INDEXED, key=["id"])
    topic.write({"id": 1, "n": n} for n in range(3))
    assert tuples(topic.page(snapshotOffset=2, to=2, filter="__key_decoded.id = 1", columns="n")[0]) == [(1,)]


def test_a_reader_is_told_when_compaction_has_overtaken_it(api):
    topic = Topic(api, "overtaken", FIELDS, COMPACT, "delete.retention.ms=0", key=["id"])
    topic.write({"id": n, "n": n} for n in range(3))
    origin = topic.describe()["partitions"][0]["origin"]
    assert len(topic.page(snapshotOffset=3, to=1)[0]) == 1
    topic.write([{"id": 0, "deleted": True}, {"id": 1, "n": 5}])
    topic.configure(COMPACTING)

    def is_purged():
        topic.write([{"id": 9, "n": 9}])
        return "-D" not in topic.page(columns="__change")[0][0].to_pylist()

    until(is_purged, "the purge", 120, 0.2, ignored=())
    assert "may have removed rows" in topic.page(410, snapshotOffset=3, **{"from": 1})
    assert "may have removed rows" in topic.page(410, snapshotOffset=2)
    assert "purged deletes" in topic.page(410, origin=origin, **{"from": 3})
    assert len(topic.page(origin=topic.describe()["partitions"][0]["origin"], **{"from": 3})[0]) > 0


def test_an_update_to_or_from_a_skipped_record_is_a_delete_or_an_insert(api):
    topic = Topic(api, "skipping", FIELDS, *CHANGES)
    write(api, "skipping", [{"key": "a", "value": value} for value in (topic.value({"id": 1, "n": 1}), "bad", topic.value({"id": 1, "n": 2}))])
    assert topic.pages(changes="true", badRecords="skip", columns="__change,n") == [("+I", 1), ("-D", 1), ("+I", 2)]


def test_a_merged_table_stays_keyed_with_the_mode_append(api):
    created = run(api.broker, "topic", "create", "summed", "--config", "strom.merge=last", "--config", "strom.lake.mode=append", code=0)
    assert "is a row" not in created.stderr
    assert api.get("/topics/summed/table")["key"] == ["__key"]


def test_the_mode_append_on_a_compacted_topic_warns(api):
    assert "each of its records is a row" in run(api.broker, "topic", "create", "appended", "--config", COMPACT, "--config", "strom.lake.mode=append", code=0).stderr
    assert run(api.broker, "config", "set", "--topic", "appended", "strom.lake.mode=auto", code=0).stderr.count("\n") == 1
    assert "each of its records is a row" in run(api.broker, "config", "set", "--topic", "appended", "strom.lake.mode=append", code=0).stderr


@pytest.mark.parametrize("count", [300_000, pytest.param(10_000_000, marks=[pytest.mark.long, pytest.mark.timeout(1800)])])
def test_more_keys_than_fit_into_memory_are_read(count):
    with served(f"strom.memory.bytes={64 << 20}") as api:
        create(api, "many", 1, COMPACT)
        lines = "".join(f"{n}:old\n" for n in range(0, count, 10)) + "".join(f"{n}:new\n" for n in range(count))
        run(api.broker, "produce", "many", "-K", ":", text=lines, code=0, seconds=600)
        assert read(api, "many", "__offset", filter="__value = 'old'").num_rows == 0
        assert sum(batch.num_rows for batch in read(api, "many", "__offset", stream=True)) == count
        with open(f"/proc/{api.broker.process.pid}/status") as status:
            assert int(dict(line.split(":") for line in status)["RssAnon"].split()[0]) < 64 << 10


@pytest.mark.root
def test_the_files_of_queries_leave_the_room_of_the_disk_to_the_logs():
    with ExitStack() as stack:
        broker = Broker(SERVED)
        stack.callback(shutil.rmtree, broker.home, ignore_errors=True)
        ballast = Path(broker.data, "ballast")
        ballast.parent.mkdir()
        if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=32m", "strom-test", broker.data], capture_output=True).returncode:
            pytest.skip("needs root, to mount a small disk")
        stack.callback(subprocess.run, ["umount", "--lazy", broker.data])
        topic = Topic(Api(stack.enter_context(broker)), "stock", FIELDS, COMPACT, key=["id"])
        topic.write({"id": n, "n": n} for n in range(10_000))

        def leave(room):
            ballast.write_bytes(b"")
            ballast.write_bytes(bytes(shutil.disk_usage(broker.data).free - room))

        # Each query keeps 80 KB.
        leave(100_000)
        assert "their share of the free room" in topic.page(507, snapshotOffset=10_000)
        leave(400_000)
        for end in range(9997, 10_000):
            assert tuples(topic.page(snapshotOffset=end, to=2, columns="id")[0]) == [(0,), (1,)]
        assert shutil.disk_usage(broker.data).free > 280_000
