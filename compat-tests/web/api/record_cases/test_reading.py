"""Pages, cursors, large records and following."""

import glob
import json
import random
import re
import tempfile
import time

import pytest
from confluent_kafka import Producer
from lib.api import Api
from lib.cluster import until
from lib.commands import strom
from lib.records import base64_of, column, create, event, read_all, request, served, stored, write


@pytest.fixture(scope="module")
def api():
    with tempfile.TemporaryDirectory(prefix="strom-test-") as folder, served(
        f"strom.tier=file://{folder}", "log.cleaner.backoff.ms=50", "log.retention.check.interval.ms=100",
        "remote.log.manager.task.interval.ms=100", "log.initial.task.delay.ms=0", "log.retention.ms=-1",
        "transaction.state.log.num.partitions=1", "offsets.topic.num.partitions=1",
    ) as api:
        yield api


def check_both_ways(api, path, expected, name="value", limits=(1, 7, 1000), **query):
    for limit in limits:
        assert column(read_all(api, path, limit=limit, **query), name) == expected, limit
        assert column(read_all(api, path, limit=limit, direction="backward", **query), name) == expected[::-1], limit


def held(api):
    with request(api, "/metrics") as answer:
        return int(re.search(r'account="api"} (\d+)', answer.read().decode())[1])


def test_partitions_are_merged_by_time_from_any_place(api):
    path = create(api, "merged", 4)
    write(api, "merged", [{"value": str(n), "timestamp": 1000 + n, "partition": n % 3} for n in range(60)])
    check_both_ways(api, path, [str(n) for n in range(60)])
    for place, first in {"@1030": 30, "5": 15, "-2": 54, "end": 60, "beginning": 0, "2999-01-01": 60, "99": 60}.items():
        assert column(api.get(path, **{"from": place})["records"]) == [str(n) for n in range(first, 60)], place
        before = read_all(api, path, direction="backward", **{"from": place})
        assert column(before) == [str(n) for n in reversed(range(first))], place
    page = api.get(path, partitions="2,0", limit=3)
    assert column(page["records"]) == ["0", "2", "3"] and (page["stopped"], page["progress"]["remaining"]) == ("limit", 37)
    assert column(read_all(api, path, partitions="0,2", cursor=page["cursor"], direction="backward")) == ["3", "2", "0"]


def test_no_limit_makes_a_cursor_skip_or_repeat(api, seed):
    path, records, dice = create(api, "mixed", 3), [], random.Random(seed)
    for codec in ("none", "gzip", "snappy", "lz4", "zstd"):
        more = [{"key": str(dice.randrange(10)), "value": "x" * dice.choice([0, 9, 300, 300, 70_000]),
                 "timestamp": dice.randrange(1, 50), "partition": dice.randrange(3)} for _ in range(60)]
        write(api, "mixed", more, compression_type=codec, batch_num_messages=dice.choice([1, 5, 50]))
        records += more
    for query in ({"limit": 11}, {"maxBytes": 1}, {"maxBytes": 200_000}, {"timeoutMs": 1}):
        for direction, step in (("forward", 1), ("backward", -1)):
            found = read_all(api, path, filter="key < 3", direction=direction, previewBytes=16, **query)
            for partition in range(3):
                keys = [each["key"] for each in records if each["partition"] == partition]
                offsets = [each["offset"] for each in found if each["partition"] == partition]
                assert offsets[::step] == [n for n, key in enumerate(keys) if key < "3"], (query, direction)
    assert api.get(path, search="absent", maxBytes=1000)["stopped"] == "bytes"


def test_transactions_are_left_out_unless_they_are_asked_for(api):
    path = create(api, "paid")
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "transactional.id": "t", "log_level": 0})
    producer.init_transactions(60)
    for values, end in (("ab", "commit"), ("cdefg", "abort"), ("h", "commit"), ("i", "abort"), ("j", None)):
        producer.begin_transaction()
        for value in values:
            producer.produce("paid", value)
        producer.flush(30)
        if end:
            getattr(producer, f"{end}_transaction")(30)
    check_both_ways(api, path, list("abh"))
    check_both_ways(api, path, list("abcdefghij"), isolation="read_uncommitted")
    api.get("/topics/paid/partitions/0/records/2", status=404)
    marks = [None] * 2 + ["aborted"] * 5 + [None, "aborted", "pending"]
    for direction, step in ("forward", 1), ("backward", -1):
        for limit in 1, 100:
            records = read_all(api, path, limit=limit, direction=direction, isolation="read_uncommitted")
            assert [each.get("transaction") for each in records] == marks[::step]
    aborted = api.get("/topics/paid/partitions/0/records/5")
    api.post(create(api, "paid-again"), aborted, status=400)


def test_an_import_is_committed_whole_or_not_at_all(api: Api) -> None:
    path = create(api, "imported", 2)
    for values, commit in ("abc", False), ("def", True):
        text = api.post("/imports")["transaction"]
        for value in values:
            records = [{"value": value, "partition": n} for n in (0, 0, 1)]
            text = api.post(path, {"records": records, "transaction": text})["transaction"]
        assert read_all(api, path, isolation="read_committed") == []
        api.post("/imports/end", {"transaction": text, "commit": commit})
    until(lambda: b"".join(column(stored(api, "imported"), 3)) == b"ddeeff", "the commit")
    api.post(path, {"records": records, "transaction": "checkout.1.0"}, status=400)


def test_an_import_confirms_only_what_has_happened(api: Api) -> None:
    path = create(api, "confirmed")
    first = api.post("/imports")
    api.post(path, first | {"records": [{"value": "a"}]})
    api.post(path, first | {"records": [{"value": "b"}]}, status=409)
    assert api.send("POST", "/imports/end", first | {"commit": True})[0] >= 400
    text = api.post(path, api.post("/imports") | {"records": [{"value": "c"}]})["transaction"]
    api.post("/imports/end", {"transaction": text, "commit": True})
    api.post("/imports/end", {"transaction": text, "commit": False}, status=409)
    assert api.post("/imports/end", api.post("/imports") | {"commit": True})["committed"]
    until(lambda: column(stored(api, "confirmed"), 3) == [b"c"], "the commit")


def test_the_records_of_groups_are_decoded(api: Api) -> None:
    api.post(create(api, "watched"), {"value": "x"})
    strom("consume", "watched", "--group", "watcher", "-b", api.broker.bootstrap)
    path, condition = "/topics/__consumer_offsets/records", "key.group = 'watcher' and value.offset = 1"
    commit = read_all(api, path, filter=condition)[0]
    assert commit["key"] == {"type": "OffsetCommit", "group": "watcher", "topic": "watched", "partition": 0}
    assert set(column(read_all(api, path), "keyEncoding")) == {"json"}
    assert read_all(api, path, filter=condition, keyEncoding="base64")[0]["key"] == base64_of(b"\0\1\0\7watcher\0\7watched\0\0\0\0")
    words = ["consume", "__consumer_offsets", "--decode", "--where", condition, "-n", "1", "-b", api.broker.bootstrap]
    assert json.loads(strom(*words)) == commit["value"]


def test_gaps_of_compaction_and_retention_are_passed(api):
    path = create(api, "compacted", 1, "cleanup.policy=compact,delete", "segment.ms=1000", "min.cleanable.dirty.ratio=0")
    records = [{"key": str(n if n < 5 or n % 900 == 0 else "same"), "value": "v", "timestamp": 1} for n in range(3000)]
    write(api, "compacted", records, batch_num_messages=100)
    write(api, "compacted", [{"key": "last", "value": "v"}])
    until(lambda: len(stored(api, "compacted")) == 10, "compaction", pause=0.2)
    check_both_ways(api, path, [0, 1, 2, 3, 4, 900, 1800, 2700, 2999, 3000], "offset")
    api.get("/topics/compacted/partitions/0/records/5", status=404)
    cursor = api.get(path, limit=1)["cursor"]
    strom("topic", "delete-records", "compacted", "--before", "2000", "-b", api.broker.bootstrap)
    assert column(read_all(api, path, cursor=cursor), "offset") == [2700, 2999, 3000]


def test_the_tier_is_read(api):
    path = create(api, "tiered", 1, "remote.storage.enable=true", "segment.ms=1000", "local.retention.bytes=1")
    begin = int(time.time() * 1000) - 60_000
    write(api, "tiered", [{"value": str(n), "timestamp": begin + 200 * n} for n in range(40)], batch_num_messages=3)
    until(lambda: int(min(glob.glob(f"{api.broker.data}/tiered-0/*.log"))[-24:-4]) > 20, "uploads", 60)
    check_both_ways(api, path, [str(n) for n in range(40)])
    assert api.get("/topics/tiered/partitions/0/records/4")["value"] == "4"


def test_a_large_record_is_cut_and_can_be_had_whole(api):
    for codec, value in (("none", "grüße " * 6_250_000), ("zstd", "grüße " * 625_000)):
        path = create(api, codec, 1, "max.message.bytes=60000000")
        write(api, codec, ["before", value, "after"], compression_type=codec)
        check_both_ways(api, path, ["before", "grüße grüße gr", "after"], limits=[5], previewBytes=19)
        cut = api.get(path)["records"][1]
        assert (cut["truncated"], cut["valueSize"]) == (["value"], len(value.encode()))
        assert "truncated" in api.post(path, cut, status=400)["message"]
        with request(api, f"/api/v1/topics/{codec}/partitions/0/records/1/value") as answer:
            assert answer.headers["Content-Disposition"].startswith("attachment")
            assert answer.headers["X-Content-Type-Options"] == "nosniff" and answer.read() == value.encode()
    assert api.get("/topics/zstd/partitions/0/records/1")["value"] == value
    page = api.get(path, filter="value matches 'g.{900}x'")
    assert "too large for this filter" in page["unavailable"][0]["message"]
    until(lambda: held(api) < 1 << 20, "the memory to be given back")


def test_full_pages_keep_their_order(api):
    path = create(api, "full", 12)
    write(api, "full", [{"value": "x" * 500_000, "timestamp": n + 1, "partition": n * 5 % 12} for n in range(24)])
    check_both_ways(api, path, list(range(1, 25)), "timestamp", limits=[100], previewBytes=1 << 20)
    assert api.get(path, previewBytes=1 << 20)["stopped"] == "bytes"


def test_following_resumes_and_ends_with_its_client(api):
    path = "/api/v1" + create(api, "live")
    write(api, "live", ["old match"])
    with request(api, path, follow="true", search="match") as stream:
        assert stream.headers["Content-Type"] == "text/event-stream"
        assert json.loads(event(stream)["data"])["records"] == [] and held(api) >= 1 << 20
        assert event(stream) == {"": "heartbeat"}
        write(api, "live", ['{\n"match": "a\\nb"\r\n}'])
        last = until(lambda: (one := event(stream)).get("id") and one, "an event")
        assert column(json.loads(last["data"])["records"]) == [{"match": "a\nb"}]
    until(lambda: held(api) < 1 << 20, "the stream to end")
    strom("topic", "alter", "live", "--partitions", "2", "-b", api.broker.bootstrap)
    write(api, "live", [{"value": "missed", "partition": 1}])
    with request(api, path, headers={"Last-Event-ID": last["id"]}, follow="true") as stream:
        assert column(json.loads(event(stream)["data"])["records"]) == ["missed"]
        strom("topic", "delete", "live", "-b", api.broker.bootstrap)
        failure = until(lambda: (one := event(stream)).get("event") and one, "the failure")
        assert json.loads(failure["data"])["error"]["status"] == 404
    api.get(create(api, "live"), cursor=last["id"], status=409)


def test_bad_parameters_are_refused(api):
    path = create(api, "strict")
    write(api, "strict", ["a"])
    for name, value in (("cursor", "AQ"), ("from", "soon"), ("direction", "up"), ("partitions", "0,"), ("limit", "0"),
                        ("valueEncoding", "hex"), ("isolation", ""), ("fields", "a,")):
        assert name in api.get(path, status=400, **{name: value})["message"]
    assert api.get(path, filter="größe > and", status=400)["position"] == 9
    api.get(path, partitions="-1", status=404)
    api.get("/topics/absent/records", status=404)
    for number in (2**63 - 1, -(2**63)):
        api.get(f"/topics/strict/partitions/0/records/{number}", status=404)
        both = [read_all(api, path, direction=way, **{"from": number}) for way in ("forward", "backward")]
        assert column(both[0] + both[1]) == ["a"]


def test_a_thousand_partitions(api):
    path = create(api, "wide", 1000, "strom.durability=async")
    write(api, "wide", [{"value": str(n), "timestamp": n + 1, "partition": n * 7 % 1000} for n in range(1500)])
    check_both_ways(api, path, [str(n) for n in range(1500)], limits=[800], timeoutMs=30_000)
