"""The old rows of `strom.changes`, and `strom.deletes`."""

import random
import shutil
import tempfile

import pytest
from lib.cluster import until
from lib.commands import strom

from ..record_cases import served
from . import CHANGES, EAGER, Topic, apply, read, record, tuples, updates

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


def test_a_second_schema_of_keys_is_an_error_and_no_second_row(api):
    topic = Topic(api, "respelled", {"id": "int", "n": "long"}, *CHANGES, key=["id"])
    topic.write([{"id": 1, "n": 1}])
    topic.key = topic.encoder("key", record("Key", id="long"))
    topic.write([{"id": 1, "n": 2}])
    assert "several schemas" in topic.page(409, changes="true")


def test_so_is_a_second_spelling_of_a_key_in_json(api):
    topic = Topic(api, "spaced", FIELDS, *CHANGES)
    topic.key = lambda row: row["key"]
    topic.write({"id": 1, "n": 1, "key": key} for key in ('{"id":1}', '{"id": 2}', '{"id":1}'))
    assert len(topic.pages(changes="true")) == 4
    topic.write([{"id": 1, "n": 1, "key": '{"id": 1}'}])
    assert "spellings" in topic.page(409, changes="true")
