"""The old rows of `strom.changes`, and `strom.deletes`."""

import json
import os
import random
import shutil
import tempfile

import pytest
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import strom
from lib.lookups import wrapped
from lib.records import read_all, served, write
from lib.rows import CHANGES, COMPACTING, EAGER, Topic, apply, read, record, tuples, updates
from lib.strom import Broker

FIELDS = {"id": "long", "n": "long"}
SHOWN = "__change,id,n"


@pytest.fixture(scope="module")
def api():
    with tempfile.TemporaryDirectory() as tier, served(*EAGER, f"strom.tier=file://{tier}", "remote.log.manager.task.interval.ms=100") as api:
        yield api


def lose_index(api):
    api.broker.end()
    shutil.rmtree(f"{api.broker.data}/key-index")
    api.broker.start()


def test_a_snapshot_at_any_offset_leads_into_the_changes(api):
    topic, dice = Topic(api, "any", FIELDS | {"pad": "string"}, *CHANGES, key=["id"]), random.Random(1)
    rows = [row | {"pad": "x" * dice.choice([0] * 30 + [2000])} for row in updates(dice, 9000, 500)]
    topic.write(rows, batch_num_messages=50)
    for offset in 0, 1, 4096, 7777, 9000:
        apply(rows[:offset], model := {})
        snapshot = [("+I", *row) for row in model.items()]
        assert topic.pages(snapshotOffset=offset, columns=SHOWN) == snapshot + apply(rows[offset:], model), offset
    assert dict(tuples(read(api, "any", "id", "n"))) == model


def check_compaction(api, name, *settings):
    topic, dice, model = Topic(api, name, FIELDS, *CHANGES, *settings, key=["id"]), random.Random(2), {}
    early = updates(dice, 500, 40) + [{"id": -1, "n": 0, "deleted": False}]
    apply(early, model)
    topic.write(early)
    topic.compact(early[-1])
    offset, late = topic.describe()["partitions"][0]["endOffset"], updates(dice, 300, 40)
    expected = [("+I", *row) for row in model.items()] + apply(late, model)
    topic.write(late)
    for _ in "with the index", "after its loss":
        assert topic.pages(snapshotOffset=offset, columns=SHOWN) == expected
        assert "compaction has removed" in topic.page(410, changes="true", **{"from": 100})
        assert "compaction has removed" in topic.page(410, snapshotOffset=100)
        until(lambda: min(topic.page(changes="true", columns="__change_offset")[0][0].to_pylist()) >= 500, "the first change")
        lose_index(api)


def test_changes_survive_compaction_and_a_lost_index_but_tell_an_overtaken_reader(api):
    check_compaction(api, "local", "remote.storage.enable=false")


def test_the_same_holds_for_compaction_in_the_tier(api):
    check_compaction(api, "tiered", "remote.storage.enable=true", "local.retention.ms=1")


def test_settings_that_would_lose_changes_are_refused(api):
    topic = Topic(api, "strict", FIELDS, *CHANGES, "strom.deletes=refuse", key=["id"])
    assert "cleanup.policy=compact" in api.patch("/topics/strict/configs", {"configs": {"cleanup.policy": "compact,delete"}}, 400)["message"]
    assert "old rows" in api.post("/topics/strict/partitions", {"partitions": 2}, 400)["message"]
    assert "strom.deletes=refuse" in str(api.send("POST", "/topics/strict/records", {"key": "k", "value": None}))
    topic.write([{"id": 1, "n": 1}])
    api.send("POST", "/topics/strict/delete-records", {"before": "end"})
    assert topic.pages(changes="true", columns=SHOWN) == [("+I", 1, 1)]
    lines = strom(api.broker, "config", "get", "--topic", "strict", "--all").splitlines()
    assert any("min.compaction.lag.ms" in line and "86400000" in line for line in lines)


def check_spellings(topic, rows):
    """The changes and the snapshots equal the model's, and each old row has the key with which it was written."""
    for offset in 0, len(rows) // 2, len(rows):
        apply(rows[:offset], model := {})
        snapshot = [("+I", *row) for row in model.items()]
        assert topic.pages(snapshotOffset=offset, columns=SHOWN) == snapshot + apply(rows[offset:], model), offset
    for key, offset in topic.pages(changes="true", columns="__key,__offset"):
        assert key == topic.key(rows[offset])


def test_a_second_schema_of_keys_finds_the_old_rows_of_the_first(api):
    topic, dice = Topic(api, "respelled", {"id": "int", "n": "long"}, *CHANGES, key=["id"]), random.Random(3)
    encoders = [topic.key]
    topic.key = lambda row: encoders[row.get("schema", 0)](row)
    topic.write(rows := updates(dice, 100, 30))
    assert topic.pages(changes="true", columns=SHOWN) == apply(rows, {})
    encoders.append(topic.encoder("key", record("Key", id="long")))
    for count in 1, 20, 300:
        topic.write(more := [row | {"schema": dice.randrange(2)} for row in updates(dice, count, 30)])
        check_spellings(topic, rows := rows + more)
    lose_index(api)
    check_spellings(topic, rows)


@pytest.mark.parametrize(("name", "spellings"), [
    ("objects", [lambda n: f'{{"id":{n}}}', lambda n: f'{{"id": {n}}}', lambda n: wrapped("Key", id=n),
                 lambda n: f'{{"id":{" " * 5000}{n}}}']),
    ("strings", [lambda n: f"k{n}", lambda n: json.dumps({"schema": {"type": "string"}, "payload": f"k{n}"})])])
def test_so_does_a_second_spelling_in_json(api, name, spellings):
    topic, dice = Topic(api, name, FIELDS, *CHANGES), random.Random(4)
    topic.key, rows = lambda row: row["spelling"](row["id"]).encode(), []
    for count in 3, 30, 200:
        topic.write(more := [row | {"spelling": dice.choice(spellings)} for row in updates(dice, count, 12)])
        check_spellings(topic, rows := rows + more)


def test_structs_of_two_names_are_two_rows(api):
    topic = Topic(api, "named", FIELDS, *CHANGES)
    topic.key = lambda row: wrapped(row["name"], id=1) if row["name"] else '{"id":1}'
    topic.write({"id": 1, "n": n, "name": name} for n, name in enumerate(["a.Key", "b.Key", "a.Key", None, "b.Key"]))
    assert topic.pages(changes="true", columns="__change,n") == [
        ("+I", 0), ("+I", 1), ("-U", 0), ("+U", 2), ("-U", 2), ("+U", 3), ("-U", 1), ("+U", 4)]


def test_a_schema_that_arrives_late_joins_the_rows_of_its_keys(api):
    topic = Topic(api, "late", {"id": "int", "n": "long"}, *CHANGES, key=["id"])
    topic.write([{"id": 1, "n": 1}])
    first = topic.key({"id": 1})
    newest = max(int.from_bytes(frame[:5], "big") for frame in (first, topic.value({"id": 1, "n": 1})))
    write(api, "late", [{"key": (newest + 1).to_bytes(5, "big") + first[5:], "value": topic.value({"id": 1, "n": 2})}])
    assert topic.pages(changes="true", columns="__change", badRecords="skip")[0] == ("+I",)
    topic.encoder("key", record("Key", id="long") | {"doc": "late"})
    until(lambda: topic.pages(changes="true", columns="__change,n") == [("+I", 1), ("-U", 1), ("+U", 2)], "the review")


def test_compaction_keeps_a_tombstone_that_hides_another_spelling(api):
    def keys():
        topic.write([{"id": 0, "n": 0, "key": "filler"}])
        return [each["key"] for each in read_all(api, "/topics/hidden/records", keyEncoding="text")]

    topic = Topic(api, "hidden", FIELDS, *CHANGES, "remote.storage.enable=false")
    topic.key = lambda row: row["key"]
    topic.write([{"id": 1, "n": 1, "key": '{"id":1}'}, {"key": '{"id": 1}', "deleted": True}])
    topic.pages(changes="true")
    topic.configure(COMPACTING | {"delete.retention.ms": "1"})
    # A purge needs two passes.
    for _ in range(4):
        end = topic.describe()["partitions"][0]["endOffset"]
        until(lambda end=end: keys() and topic.describe()["partitions"][0]["compactedOffset"] > end, "compaction", 120, 0.1)
    assert '{"id": 1}' in keys()
    topic.configure(dict.fromkeys(COMPACTING))
    lose_index(api)
    assert topic.pages(snapshotOffset=topic.describe()["partitions"][0]["endOffset"], columns="id") == [(0,)]


def write_without_keys(api, name):
    topic = Topic(api, name, FIELDS)
    topic.key = lambda row: row.get("key")
    topic.write([{"id": 1, "n": 1}, {"id": 2, "n": 2}, {"deleted": True}, {"id": 3, "n": 3, "key": "k"}])
    topic.configure(dict(setting.split("=") for setting in CHANGES))
    return topic


def check_without_keys(topic):
    for query in {"changes": "true"}, {"snapshotOffset": 4}:
        assert topic.pages(columns="__change,__key,n", **query) == [("+I", None, 1), ("+I", None, 2), ("+I", None, None), ("+I", b"k", 3)]


def test_a_record_without_a_key_is_a_row_of_its_own(api):
    check_without_keys(write_without_keys(api, "keyless"))


@pytest.mark.upgrade
def test_the_index_of_an_earlier_build_gets_the_new_links_and_terms():
    broker = Broker(SERVED)
    broker.program = os.environ["STROM_BEFORE"]
    with broker:
        strom(broker, "topic", "create", "fields", "--config", "strom.index=key,value.n")
        write(api := Api(broker), "fields", [{"key": "k", "value": "no JSON"}])
        until(lambda: api.get("/topics/fields/keys/k"), "the index")
        (topic := write_without_keys(api, "keyless")).pages(changes="true")
        broker.end()
        broker.program = None
        broker.start()
        check_without_keys(topic)
        assert api.get("/topics/fields/keys", field="value.n", value=1)["undecodable"] == 1
