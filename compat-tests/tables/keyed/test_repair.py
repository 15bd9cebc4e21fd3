"""`strom topic repair-keys` leaves each key its newest row, and nothing that hides a later one."""

import json
from pathlib import Path

import pytest
from confluent_kafka import Producer
from lib.api import SERVED, Api
from lib.cluster import Cluster, Node, until
from lib.commands import run
from lib.keyed import alerts, connect_json, repair, rows, trim
from lib.programs import passes
from lib.records import base64_of, create, stored, write
from lib.rows import COMPACTING, INDEXED, Topic, arrow, record, tuples

from tables.engines.producers import encoder

COMPACT = "cleanup.policy=compact"
RETAINED = ("strom.lake=iceberg", "strom.lake.mode=upsert", "strom.index=key")


def looked_up(api, topic, *keys):
    question = json.dumps({"by": ["__key"], "values": [[base64_of(key)] for key in keys]})
    return sorted(tuples(arrow(api, f"/topics/{topic}/lookups", question, 200, columns="__key,__value")[0]))


def test_a_repair_keeps_headers_and_removes_every_old_place(api):
    create(api, "scattered", 4, COMPACT)
    for partition in range(4):
        write(api, "scattered", [{"key": key, "value": None if (key, partition) == ("gone", 3) else f"v{partition}", "partition": partition,
                                  "timestamp": 1000 + partition, "headers": [("by", str(partition))]} for key in ("kept", "gone")])
    assert repair(api, "scattered", "--dry-run") == {"topic": "scattered", "splitKeys": 2, "respelledKeys": 0, "repairedKeys": 2}
    assert len(rows(api, "scattered", "__key")[0]) == 7
    api.patch("/topics/scattered/configs", {"configs": {"strom.deletes": "refuse"}})
    assert "a repair writes tombstones" in run(api.broker, "topic", "repair-keys", "scattered", code=1).stderr
    api.patch("/topics/scattered/configs", {"configs": {"strom.deletes": None}})
    assert repair(api, "scattered")["repairedKeys"] == 2
    assert rows(api, "scattered", "__key", "__value", "__headers") == ([(b"kept", b"v3", [{"key": "by", "value": b"3"}])], "")
    assert repair(api, "scattered")["repairedKeys"] == 0
    create(api, "events")
    assert "not compacted" in run(api.broker, "topic", "repair-keys", "events", code=1).stderr


@pytest.mark.parametrize("name, key, partition", [("encoding", '{"id":1}', 0), ("partition", '{"id": 1}', 1)])
def test_a_tombstone_in_another_place_stays_until_the_repair(api, name, key, partition):
    topic = Topic(api, name, {"n": "long"}, COMPACT, "delete.retention.ms=0", partitions=partition + 1)
    topic.key = lambda row: row["key"]
    topic.write([{"key": key, "n": 1, "partition": partition, "timestamp": 1000}, {"key": '{"id": 1}', "deleted": True, "partition": 0}])
    assert f"1 key in more than one {name}" in rows(api, name, "n")[1]
    topic.configure(COMPACTING)

    def keys_after_compaction():
        end = topic.describe()["partitions"][0]["endOffset"]
        until(lambda: topic.write([{"key": "filler", "n": 0, "partition": 0}]) or topic.describe()["partitions"][0]["compactedOffset"] > end, "compaction", 120, 0.1)
        return {each[2] for each in stored(api, name)}

    for _ in range(4):
        assert b'{"id": 1}' in keys_after_compaction()
    repair(api, name)
    until(lambda: keys_after_compaction() <= {b"filler"}, "the purge", 120)


def test_a_later_record_with_an_old_timestamp_is_not_hidden(api):
    create(api, "backlog", 2, *INDEXED)
    write(api, "backlog", [{"key": "a", "value": f"v{n}", "partition": n, "timestamp": 5000 + n} for n in range(2)])
    repair(api, "backlog")
    [(partition, _)] = rows(api, "backlog", "__partition", "__value")[0]
    write(api, "backlog", [{"key": "a", "value": "late", "partition": partition, "timestamp": 1000}])
    assert looked_up(api, "backlog", b"a") == [(b"a", b"late")]
    assert "partitions" not in run(api.broker, "get", "backlog", "a", code=0).stderr
    assert repair(api, "backlog")["repairedKeys"] == 0


def test_the_tombstones_are_as_young_as_the_topic_demands(api):
    create(api, "punctual", 2, COMPACT, "message.timestamp.before.max.ms=600000")
    write(api, "punctual", [{"key": "a", "value": f"v{n}", "partition": n} for n in range(2)])
    repair(api, "punctual")
    assert rows(api, "punctual", "__value") == ([(b"v1",)], "")


@pytest.mark.parametrize("name", ["avro", "avro_text", "connect"])
def test_a_stray_key_does_not_change_how_the_others_are_serialized(api, name):
    topic = Topic(api, name, {"n": "long"}, COMPACT, "strom.keys.partitioner=crc32", partitions=2)
    avro = topic.encoder("key", {"type": "string"} if name == "avro_text" else record("Key", id="long"))
    keys = [{"avro": lambda n: avro({"id": n}), "avro_text": lambda n: avro(str(n)), "connect": lambda n: connect_json("Key", id=n)}[name](n) for n in range(5)]
    for stray in "test", '{"id": 99}':
        write(api, name, [{"key": key, "value": "v", "timestamp": 1000} for key in keys] + [{"key": stray, "value": "v"}])
        assert repair(api, name)["repairedKeys"] == 0


def test_a_key_whose_record_lacks_a_large_value_is_left_with_an_error(api):
    create(api, "toast", 2, COMPACT, "strom.lake=iceberg", "strom.lake.unwrap=debezium")
    event = encoder(api, "toast-value", record("Envelope", after=["null", record("Row", doc="string")], op="string"))
    write(api, "toast", [{"key": key, "value": event({"op": "u", "after": {"doc": doc}}), "partition": partition} for key, doc, partition in (
        ("large", "text", 0), ("small", "old", 0), ("large", "__debezium_unavailable_value", 1), ("small", "new", 1))])
    done = run(api.broker, "topic", "repair-keys", "toast", "--registry", f"http://{api.broker.admin}", code=1)
    assert "1 key repaired" in done.stdout and "1 key cannot be repaired" in done.stderr
    assert [each[2] for each in stored(api, "toast")].count(b"large") == 1


def test_an_interrupted_repair_is_repeated_at_once(api):
    create(api, "interrupted", 2, COMPACT)
    write(api, "interrupted", [{"key": "a", "value": f"v{n}", "partition": n} for n in range(2)])
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "log_level": 0, "transaction.timeout.ms": 900_000,
                         "transactional.id": f"strom-repair-{api.get('/topics/interrupted/table')['topicId']}-earlier"})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("interrupted", key="a", partition=0)
    assert producer.flush(60) == 0
    repair(api, "interrupted")
    assert rows(api, "interrupted", "__value") == ([(b"v1",)], "")


def test_the_rows_that_only_the_lake_has_are_counted_and_repaired(api):
    create(api, "retired", 2, *RETAINED, "retention.ms=-1")
    write(api, "retired", [{"key": key, "value": "lake", "partition": 1, "timestamp": 2000} for key in ("newer", "older", "deleted")])
    trim(api, "retired")
    write(api, "retired", [{"key": key, "value": value, "partition": 0, "timestamp": time} for key, value, time in (
        ("newer", "log", 1000), ("older", "log", 3000), ("deleted", None, 3000))])
    assert "3 keys in more than one partition" in rows(api, "retired", "__key")[1]
    until(lambda: any("topic retired has 3" in line for line in alerts(api)), "the alert")
    assert repair(api, "retired")["repairedKeys"] == 3
    expected = [(b"newer", b"lake"), (b"older", b"log")]
    assert rows(api, "retired", "__key", "__value") == (expected, "")
    assert looked_up(api, "retired", b"newer", b"older", b"deleted") == expected


def test_only_the_last_record_of_a_partition_competes_with_other_partitions(api):
    create(api, "unordered", 2, COMPACT)
    for n in range(20):
        first, second = f'{{"id":{n}}}', f'{{"id": {n}}}'
        write(api, "unordered", [{"key": first, "value": "v", "partition": 0, "timestamp": 2000},
                                 {"key": first, "partition": 1, "timestamp": 3000}, {"key": second, "partition": 1, "timestamp": 1000}])
    repair(api, "unordered")
    assert rows(api, "unordered", "__value") == ([(b"v",)] * 20, "")


def test_no_tombstone_with_the_brokers_time_outranks_a_row_that_only_the_lake_has(api):
    create(api, "stamped", 2, *RETAINED, "message.timestamp.type=LogAppendTime")
    for partition in range(2):
        write(api, "stamped", [{"key": "a", "value": f"v{partition}", "partition": partition}])
    trim(api, "stamped")
    done = run(api.broker, "topic", "repair-keys", "stamped")
    assert (b"v1",) in rows(api, "stamped", "__value")[0]
    assert done.returncode == 1 and "Write these keys again" in done.stderr


def test_a_record_that_fits_its_topic_only_compressed_is_copied(api):
    create(api, "zipped", 2, COMPACT)
    write(api, "zipped", [{"key": "k", "value": "old", "partition": 0, "timestamp": 1000}])
    write(api, "zipped", [{"key": "k", "value": (large := b"abc " * 400_000), "partition": 1}], compression_type="zstd")
    assert repair(api, "zipped")["repairedKeys"] == 1
    assert rows(api, "zipped", "__value")[0] == [(large,)]


def test_retention_keeps_a_delete_in_another_partition_until_the_repair(api):
    def is_empty(topic):
        run(api.broker, "lake", "flush", topic)
        return all(each["first"] == each["end"] for each in api.get(f"/topics/{topic}")["partitions"])

    for topic, last in ("held", 1), ("released", 0):
        create(api, topic, 2, *RETAINED)
        write(api, topic, [{"key": "k", "value": "secret", "partition": 0, "timestamp": 1000}, {"key": "k", "partition": last, "timestamp": 2000}])
    until(lambda: rows(api, "held", "__key") and any("topic held " in line for line in alerts(api)), "the alert")
    for topic in "held", "released":
        until(lambda: run(api.broker, "lake", "flush", topic).returncode == 0, "a flush")
        api.patch(f"/topics/{topic}/configs", {"configs": {"retention.ms": "1"}})
    until(lambda: is_empty("released"), "retention", 120, 0.2)
    assert not is_empty("held") and looked_up(api, "held", b"k") == []
    repair(api, "held")
    until(lambda: is_empty("held"), "retention after the repair", 120, 0.2)
    assert rows(api, "held", "__key")[0] == looked_up(api, "held", b"k") == []


def test_a_leader_whose_clock_is_ahead_does_not_make_a_tombstone_win(enter, tmp_path):
    passes("cc", "-shared", "-fPIC", "-o", library := tmp_path / "ahead.so", Path(__file__).with_name("ahead.c"))
    cluster = enter(Cluster.joined(1, SERVED))
    ahead = Node(SERVED, ["--join", cluster.bootstrap])
    command = ahead.command
    ahead.command = lambda: ["env", f"LD_PRELOAD={library}", *command()]
    ahead.start()
    cluster.nodes.append(ahead)
    api = Api(cluster.nodes[0])
    api.post("/topics", {"topic": "skewed", "partitions": 2, "replicas": 1, "configs": {"cleanup.policy": "compact", "message.timestamp.type": "LogAppendTime"}}, 201)
    first, second = (each["partition"] for each in sorted(api.get("/topics/skewed")["partitions"], key=lambda each: each["leader"] != ahead.node))
    write(api, "skewed", [{"key": "k", "value": "old", "partition": first}])

    def is_newest():
        write(api, "skewed", [{"key": "k", "value": "new", "partition": second}])
        return max(rows(api, "skewed", "__timestamp", "__value")[0])[1] == b"new"

    until(is_newest, "a later record", pause=0.5)
    assert repair(api, "skewed")["repairedKeys"] == 1
    assert rows(api, "skewed", "__value")[0] == [(b"new",)]
