"""What a job needs besides rows: how far it is behind, its group's offsets, a way past lost offsets, and statistics."""

import random

from lib.rows import CHANGES, Topic, arrow, request, tuples, updates

SETTINGS = ["log.cleaner.backoff.ms=100", "strom.api.masked.fields=secrets:value.pin"]


def headers(topic, **query):
    with request(topic.api, f"/api/v1/topics/{topic.name}/partitions/0/rows", **query) as answer:
        assert answer.status == 200, answer.read()
        return {name.removeprefix("Strom-"): value for name, value in answer.getheaders()}


def test_a_page_tells_where_its_partition_ends(api):
    for name, settings, query in ("plain", (), {}), ("changing", CHANGES, {"changes": "true"}):
        topic = Topic(api, name, {"id": "long"}, *settings, key=["id"])
        topic.write({"id": n} for n in range(10))
        assert [headers(topic, **{"from": start, "to": start + 2}, **query)["End-Offset"] for start in (0, 8)] == ["10", "10"]


def test_a_reader_who_asks_for_it_is_led_past_offsets_that_are_gone(api):
    topic = Topic(api, "trimmed", {"n": "long"})
    topic.write({"n": n} for n in range(10))
    api.post("/topics/trimmed/delete-records", {"before": "offset", "value": 7})
    assert "no longer has offset 2" in topic.page(410, **{"from": 2})
    for query, after, missed in ({"from": 2}, "7", "5"), ({"from": 2, "to": 4}, "4", "2"), ({"from": 50}, "10", "0"):
        told = headers(topic, lostOffsets="skip", **query)
        assert (told["Next-Offset"], told["Missed-Offsets"]) == (after, missed) and f"goes on at offset {after}" in told["Warning"]
    assert tuples(topic.page(lostOffsets="skip", columns="n", **{"from": 7})[0]) == [(7,), (8,), (9,)]
    assert "created again" in topic.page(410, lostOffsets="skip", topicId=Topic(api, "other", {"n": "long"}).describe()["topicId"], **{"from": 2})


def test_a_reader_of_changes_is_led_past_compaction_but_a_snapshot_is_not(api):
    topic = Topic(api, "compacted", {"id": "long", "n": "long"}, *CHANGES, key=["id"])
    topic.write(updates(random.Random(1), 200, 10))
    topic.compact({"id": 99, "n": 0})
    told = headers(topic, changes="true", lostOffsets="skip", **{"from": 5})
    assert int(told["Next-Offset"]) >= 200 and int(told["Missed-Offsets"]) == int(told["Next-Offset"]) - 5
    arrow(api, "/topics/compacted/partitions/0/rows", None, 410, lostOffsets="skip", snapshotOffset=20, **{"from": 5})


def test_offsets_are_committed_for_a_group_without_members(api):
    Topic(api, "followed", {"n": "long"}, partitions=2).write({"n": n, "partition": 1} for n in range(5))
    assert api.get("/groups/job/offsets") == {"offsets": []}
    offsets = {"offsets": [{"topic": "followed", "partition": 1, "offset": 3, "metadata": "a note"}]}
    api.post("/groups/job/offsets", offsets)
    assert api.get("/groups/job/offsets") == offsets and api.get("/groups/job")["lag"] == 2
    assert "offsets[0].offset" in api.post("/groups/job/offsets", {"offsets": [{"topic": "followed", "partition": 0, "offset": -1}]}, status=400)["message"]


def test_statistics_estimate_nulls_widths_and_distinct_values_of_unmasked_columns(api):
    fields = {"id": "long", "kind": "long", "word": ["null", "string"], "pin": "long", "tags": {"type": "array", "items": "long"}}
    topic, dice = Topic(api, "secrets", fields, key=["id"], partitions=3), random.Random(1)
    assert topic.describe(statistics=True)["statistics"] == [] and topic.describe()["statistics"] is None
    topic.write({"id": n, "kind": dice.randrange(50), "word": "four" if n % 4 == 0 else None, "pin": n, "tags": []} for n in range(40000))
    found = {each.pop("column"): each for each in topic.describe(statistics=True)["statistics"]}
    assert sorted(found) == ["__key_decoded.id", "id", "kind", "word"]
    assert found["id"] == {"nulls": 0, "distinct": 40000, "averageBytes": 8, "maxBytes": 8}
    assert (found["kind"]["distinct"], found["word"]["distinct"], found["word"]["maxBytes"]) == (50, 1, 4)
    assert 28000 < found["word"]["nulls"] < 32000
